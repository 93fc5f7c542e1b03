/* SPDX-License-Identifier: Apache-2.0
 *
 * A PMIx program that does nothing but what every MPI program begins with: for the
 * row `steps`.  Rank 0 tells how long that took, in microseconds. */
#include <pmix.h>
#include <stdio.h>
#include <time.h>

#define FENCES 20

static long now_usec(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

/* With data: without, stock's returns at once, whoever is missing (PMIxFenceBarrier). */
static bool fence(void)
{
	bool collect = true;
	pmix_info_t info;

	PMIX_INFO_LOAD(&info, PMIX_COLLECT_DATA, &collect, PMIX_BOOL);
	return PMIx_Fence(NULL, 0, &info, 1) == PMIX_SUCCESS;
}

int main(void)
{
	long begin = now_usec(), ready;
	pmix_proc_t me;

	if (PMIx_Init(&me, NULL, 0) != PMIX_SUCCESS)
		return 1;
	/* the first waits for the last to come */
	if (!fence())
		return 2;
	ready = now_usec();
	for (int i = 0; i < FENCES; i++)
		if (!fence())
			return 3;
	if (me.rank == 0)
		printf("init %ld fence %ld\n", ready - begin, (now_usec() - ready) / FENCES);
	return PMIx_Finalize(NULL, 0) != PMIX_SUCCESS;
}
