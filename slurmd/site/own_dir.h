/* SPDX-License-Identifier: Apache-2.0
 *
 * One directory that a job has for itself. */
#ifndef SLURMD_SITE_OWN_DIR_H
#define SLURMD_SITE_OWN_DIR_H

#include "slurmd/site/namespace.h"

/* Lay source, or a new tmpfs, over the directory, in the caller's mount namespace.  False and errno. */
bool own_dir_mount(const struct conf_own_dir *d, const char *source, const struct namespace_job *j);

#endif
