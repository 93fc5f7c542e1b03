/* SPDX-License-Identifier: Apache-2.0
 *
 * Files of /sys, each of which holds one short line. */
#ifndef SLURMD_SITE_SYSFILE_H
#define SLURMD_SITE_SYSFILE_H

#include <stddef.h>
#include <stdint.h>

/* The first line of the file dir/name, without its newline.  False: the file cannot be read, and errno says why. */
bool sysfile_text(const char *dir, const char *name, char *text, size_t size);
/* The number with which that file begins. */
bool sysfile_number(const char *dir, const char *name, uint64_t *out);
/* The kernel judges a line when it is written: false, with errno, if it refuses. */
bool sysfile_write(const char *dir, const char *name, const char *line);

#endif
