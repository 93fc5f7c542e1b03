/* SPDX-License-Identifier: Apache-2.0
 *
 * The numbers that stand for the words of --cpu-freq; any other is in kHz.  Governors are bits of a set, too. */
#ifndef WIRE_CPU_FREQ_H
#define WIRE_CPU_FREQ_H

#include <stddef.h>
#include <stdint.h>

#define FREQ_WORD         0x80000000u
#define FREQ_LOW          0x80000001u
#define FREQ_MEDIUM       0x80000002u
#define FREQ_HIGH         0x80000003u
#define FREQ_BELOW_HIGH   0x80000004u
#define FREQ_CONSERVATIVE 0x88000000u
#define FREQ_ONDEMAND     0x84000000u
#define FREQ_PERFORMANCE  0x82000000u
#define FREQ_POWERSAVE    0x81000000u
#define FREQ_USERSPACE    0x80800000u
#define FREQ_SCHEDUTIL    0x80400000u

/* The word that a number stands for; NULL if it stands for none. */
static inline const char *cpu_freq_word(uint32_t v)
{
	static const struct { uint32_t v; const char *word; } all[] = {
		{ FREQ_LOW, "Low" }, { FREQ_MEDIUM, "Medium" }, { FREQ_HIGH, "High" }, { FREQ_BELOW_HIGH, "Highm1" },
		{ FREQ_CONSERVATIVE, "Conservative" }, { FREQ_ONDEMAND, "OnDemand" }, { FREQ_PERFORMANCE, "Performance" },
		{ FREQ_POWERSAVE, "PowerSave" }, { FREQ_USERSPACE, "UserSpace" }, { FREQ_SCHEDUTIL, "SchedUtil" },
	};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		if (all[i].v == v)
			return all[i].word;
	return NULL;
}

/* What tasks have measured travels as the sum of their kHz.  A sum that is too large for its field stays UINT32_MAX. */
static inline uint32_t cpu_freq_sum(uint32_t a, uint32_t b)
{
	return a > UINT32_MAX - b ? UINT32_MAX : a + b;
}

#endif
