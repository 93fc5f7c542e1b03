/* SPDX-License-Identifier: Apache-2.0
 *
 * What a daemon makes of its process before it serves: limits, the user it
 * runs as, and the files that this user will need; the same for programs that it starts.
 * Start-up only: these functions may end the program. */
#ifndef DAEMON_PROCESS_H
#define DAEMON_PROCESS_H

#include <stdint.h>
#include <sys/types.h>

#include "wire/base/err.h"

/* First of all: undoes what a careless parent has left behind.  Closed standard streams would give their numbers to
 * our files, and with SIGCHLD ignored or signals blocked no child's end, nor an order to stop, would be noticed. */
void process_begin(void);
/* As many files and as large a core file as allowed; harmless signals are ignored, and
 * those that the loop will serve until it does; umask 022. */
void process_limits_raise(void);
/* Told to end before it is up, a daemon has nothing to give back: SIGTERM and SIGINT end it without a failure. */
void process_end_early(void);
/* From when its port is open clients wait there: the start then gets three more seconds, so that they are answered.
 * process_end_pass_on() gives such a signal to the handlers that the daemon has set since. */
void process_end_soon(void);
void process_end_pass_on(void);
/* Change to the directory of the log, or without one to otherwise; to /var/tmp if that fails. */
void process_work_dir(const char *log_path, const char *otherwise);
/* Run as that user (SlurmUser) from here on.  Fatal when we are neither root
 * nor him. */
void process_become(const char *name, uid_t uid);
/* Started as root: make the log file where the user could not, and his. */
void process_own_log(const char *path, uid_t owner);
/* mkdir() of a directory that every user can pass, whatever the umask. */
int process_mkdir(const char *path);
/* Make the last component of dir when it is missing, owned by owner.  key: the
 * configuration key that names it, for *why. */
enum err process_own_dir(const char *key, const char *dir, uid_t owner, struct err_text *why);
/* Sets this process's oom_score_adj to the value of an environment variable, or else to usual; either may be
 * NULL.  Only root of the machine can lower the score. */
void process_oom_adjust(const char *variable, const char *usual);
/* Drops the variables that are too long for execve(), each with an error in the log.  Returns how many are left. */
uint32_t process_env_fit(char **env);
/* A user says how many SPANK variables a job has, and must not keep a site's program from starting by that.  They get three
 * quarters of what execve() takes, the first ones first; the rest are dropped, with an error in the log. */
void process_spank_fit(char **env, uint32_t job_id);

#endif
