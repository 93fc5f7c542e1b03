/* SPDX-License-Identifier: Apache-2.0
 *
 * A program of known footprint.  Each word is done in turn:
 *
 *   m200    touch 200 MB more          f    give all of it back
 *   c500    compute for 500 ms         s3   sleep for 3 s
 *   v3      vfork a child that sleeps for 3 s
 *   t60     end the first thread, and leave one that sleeps for 60 s
 *   k4 ... . fork 4 children that do the words up to ".", and wait for them */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static struct { void *at; size_t size; } part[64];
static int parts;

static void touch(size_t mb)
{
	size_t size = mb << 20;
	void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (p == MAP_FAILED || parts == 64)
		_exit(3);
	memset(p, 1, size);
	part[parts].at = p;
	part[parts++].size = size;
}

static void compute(long ms)
{
	struct timespec t;

	do
		clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	while (t.tv_sec * 1000 + t.tv_nsec / 1000000 < ms);
}

/* Forks a child that has its parent's memory, as one of posix_spawn() has until it starts its program. */
static void lend(unsigned seconds)
{
	if (vfork() == 0) {
		sleep(seconds);
		_exit(0);
	}
	wait(NULL);
}

static void *sleeper(void *seconds)
{
	sleep((unsigned)(long)seconds);
	return NULL;
}

static void leave_thread(long seconds)
{
	pthread_t t;

	if (pthread_create(&t, NULL, sleeper, (void *)seconds) != 0)
		_exit(3);
	pthread_exit(NULL);
}

static int end_of(char **v, int i)
{
	for (int depth = 1; v[i]; i++)
		if (*v[i] == 'k')
			depth++;
		else if (*v[i] == '.' && !--depth)
			break;
	return i;
}

int main(int argc, char **v)
{
	for (int i = 1; i < argc; i++) {
		long n = atol(v[i] + 1);

		if (*v[i] == 'm')
			touch((size_t)n);
		else if (*v[i] == 'f')
			while (parts)
				parts--, munmap(part[parts].at, part[parts].size);
		else if (*v[i] == 'c')
			compute(n);
		else if (*v[i] == 's')
			sleep((unsigned)n);
		else if (*v[i] == 'v')
			lend((unsigned)n);
		else if (*v[i] == 't')
			leave_thread(n);
		else if (*v[i] == '.')
			return 0;
		else if (*v[i] == 'k') {
			while (n && fork())
				n--;
			if (n)          /* a child: do what follows */
				continue;
			while (wait(NULL) > 0)
				;
			i = end_of(v, i + 1);
		}
	}
	return 0;
}
