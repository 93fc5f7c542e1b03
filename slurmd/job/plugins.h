/* SPDX-License-Identifier: Apache-2.0
 *
 * SPANK plugins in slurmd itself, and around prolog and epilog. */
#ifndef SLURMD_PLUGINS_H
#define SLURMD_PLUGINS_H

#include "slurmd/site/site.h"

/* Load the plugins into slurmd and let them begin.  E_PLUGIN_NAME_INVALID: a required one
 * failed (said in the log); slurmd goes on without it, as its jobs will fail. */
enum err plugins_slurmd_begin(const struct site *s);
void plugins_slurmd_end(void);
/* After a reconfigure: end them and begin again, unless the same ones are loaded. */
enum err plugins_slurmd_follow(const struct site *s);
/* Does any of them take part in the prolog (epilog) of jobs?  They do so in a process of
 * their own: slurmstepd with these arguments, NULL terminated, in mem. */
bool plugins_in_script(bool epilog);
char **plugins_script_argv(const struct site *s, bool epilog, struct arena *mem);

#endif
