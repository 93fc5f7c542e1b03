/* SPDX-License-Identifier: Apache-2.0
 *
 * The form of a job's TresFreq, as in "gpu:high,memory=877,verbose".  sbatch checks --gpu-freq itself; scontrol does not. */
#include "slurmctld/core/submit/submit_i.h"

static bool skip(const char **p, const char *word)
{
	bool found = strncmp(*p, word, strlen(word)) == 0;

	*p += found ? strlen(word) : 0;
	return found;
}

/* Moves *p behind one setting, and returns false if none begins there. */
static bool skip_setting(const char **p)
{
	size_t digits;

	if (skip(p, "verbose"))
		return true;
	(void)skip(p, "memory=");
	digits = strspn(*p, "0123456789");
	*p += digits;
	return digits || skip(p, "low") || skip(p, "medium") || skip(p, "highm1") || skip(p, "high");
}

bool tres_freq_valid(const char *text)
{
	for (const char *p = text; p && *p; p += strspn(p, ";")) {
		if (!skip(&p, "gpu:"))
			return false;
		p += strspn(p, ",");
		do {
			if (!skip_setting(&p) || strcspn(p, ",;"))
				return false;
			p += strspn(p, ",");
		} while (*p && *p != ';');
	}
	return true;
}
