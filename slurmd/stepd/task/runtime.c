/* SPDX-License-Identifier: Apache-2.0
 *
 * See runtime.h.  Letters of patterns are those of oci.conf(5). */
#include "slurmd/stepd/task/runtime.h"

#include <errno.h>
#include <fcntl.h>
#include <json-c/json.h>
#include <regex.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "daemon/descriptors.h"
#include "wire/base/log.h"

#define LETTERS "%@bejmnprstuUZ"
#define KILL_TRIES 10
#define WAIT_FIRST_US 2500
#define WAIT_MAX_US 1000000

extern char **environ;

/* --- oci.conf --- */

static bool pattern_good(const char *name, const char *p)
{
	for (; p && (p = strchr(p, '%')); p += 2)
		if (!p[1] || !strchr(LETTERS, p[1])) {
			log_info("oci.conf: %s: there is no %%%c", name, p[1]);
			return false;
		}
	return true;
}

static bool expression_good(const char *name, const char *text)
{
	char why[256];
	regex_t re;
	int rc = text ? regcomp(&re, text, REG_EXTENDED | REG_NOSUB) : 0;

	if (rc) {
		(void)regerror(rc, &re, why, sizeof why);
		log_info("oci.conf: %s=%s: %s", name, text, why);
	} else if (text) {
		regfree(&re);
	}
	return !rc;
}

static bool word_of(const char *const *words, const char *word)
{
	while (*words && strcasecmp(*words, word) != 0)
		words++;
	return *words;
}

static const char *const file_on[] = { "null", "newline", "true", "y", "yes", "1", NULL };
static const char *const file_off[] = { "disabled", "false", "n", "no", "0", NULL };

bool runtime_env_file(const struct conf_oci *o)
{
	return o->createenvfile && word_of(file_on, o->createenvfile);
}

bool runtime_config(const struct conf_oci *o)
{
	if (o->createenvfile && !runtime_env_file(o) && !word_of(file_off, o->createenvfile)) {
		log_info("oci.conf: CreateEnvFile=%s is not valid", o->createenvfile);
		return false;
	}
	return pattern_good("ContainerPath", o->containerpath) &&
		pattern_good("MountSpoolDir", o->mountspooldir) &&
		pattern_good("RunTimeCreate", o->runtimecreate) &&
		pattern_good("RunTimeDelete", o->runtimedelete) &&
		pattern_good("RunTimeKill", o->runtimekill) &&
		pattern_good("RunTimeQuery", o->runtimequery) &&
		pattern_good("RunTimeRun", o->runtimerun) &&
		pattern_good("RunTimeStart", o->runtimestart) &&
		expression_good("EnvExclude", o->envexclude) &&
		expression_good("RunTimeEnvExclude", o->runtimeenvexclude);
}

void runtime_env_exclude(struct envv *e, const char *expression)
{
	uint32_t n = 0;
	regex_t re;

	if (!expression || regcomp(&re, expression, REG_EXTENDED | REG_NOSUB) != 0)
		return;
	for (uint32_t i = 0; i < e->n; i++) {
		if (regexec(&re, e->v[i], 0, NULL, 0) == 0)
			free(e->v[i]);
		else
			e->v[n++] = e->v[i];
	}
	e->n = n;
	if (e->v)
		e->v[n] = NULL;
	regfree(&re);
}

/* --- patterns --- */

/* Each argument in single quotes, for a shell. */
static void words_add(struct strbuf *b, char *const *argv)
{
	for (char *const *a = argv; a && *a; a++) {
		strbuf_add(b, a == argv ? "'" : " '");
		for (const char *c = *a; *c; c++)
			if (*c == '\'')
				strbuf_add(b, "'\\''");
			else
				strbuf_addc(b, *c);
		strbuf_addc(b, '\'');
	}
}

char *runtime_task_dir(const struct runtime_step *r, const struct task *t)
{
	return mem_printf("%s/task-%u", r->dir, t->ltid);
}

static void letter_add(struct strbuf *b, char letter, const struct runtime_step *r,
		       const struct task *t)
{
	const struct step *s = r->step;
	char *dir = t ? runtime_task_dir(r, t) : mem_strdup(r->dir);

	switch (letter) {
	case '@': words_add(b, t ? t->argv : NULL); break;
	case 'b': strbuf_add(b, t && r->written ? dir : r->bundle); break;
	case 'e': strbuf_printf(b, "%s/" RUNTIME_ENV_FILE, dir); break;
	case 'j': strbuf_printf(b, "%u", s->id.job_id); break;
	case 'm': strbuf_add(b, r->dir ? r->dir : r->spool); break;
	case 'n': strbuf_add(b, s->start.node_name); break;
	case 'p': strbuf_printf(b, "%u", t ? (uint32_t)t->pid : INFINITE); break;
	case 'r': strbuf_add(b, r->root); break;
	case 's': strbuf_printf(b, "%u", s->id.step_id); break;
	case 't': strbuf_printf(b, "%d", t ? (int)t->ltid : -1); break;
	case 'u': strbuf_add(b, s->user); break;
	case 'U': strbuf_printf(b, "%u", s->uid); break;
	case 'Z': strbuf_add(b, s->cwd); break;
	default: strbuf_addc(b, letter);
	}
	free(dir);
}

char *runtime_text(const struct runtime_step *r, const struct task *t, const char *pattern)
{
	struct strbuf b = {0};

	for (const char *p = pattern; *p; p++)
		if (*p == '%' && p[1])
			letter_add(&b, *++p, r, t);
		else
			strbuf_addc(&b, *p);
	return strbuf_take(&b);
}

/* --- commands --- */

/* A runtime has slurmd's environment, as in stock, but the home of who it works for; and
 * nobody here listens to what it would tell to systemd. */
static void shell_exec(const struct runtime_step *r, const char *text)
{
	const struct step *s = r->step;
	char *argv[] = { "sh", "-c", (char *)text, NULL };
	struct envv e = {0};

	for (char **v = environ; v && *v; v++)
		envv_put(&e, *v);
	envv_unset(&e, "NOTIFY_SOCKET");
	envv_unset_prefix(&e, "LISTEN_");
	if (s->home)
		envv_set(&e, "HOME", "%s", s->home);
	envv_set(&e, "USER", "%s", s->user);
	envv_set(&e, "LOGNAME", "%s", s->user);
	envv_set(&e, "SLURMD_NODENAME", "%s", s->start.node_name);
	envv_set(&e, "SLURM_CONF", "%s", s->conf->path);
	runtime_env_exclude(&e, s->conf->oci.runtimeenvexclude);
	execve("/bin/sh", argv, e.v);
	log_error("container: /bin/sh: %s", strerror(errno));
	_exit(127);
}

/* Its exit status as of wait(); out: what it prints, else that goes where ours goes. */
static int command(const struct runtime_step *r, const struct task *t, const char *pattern,
		   struct strbuf *out)
{
	char *text = runtime_text(r, t, pattern ? pattern : "false");
	int fds[2] = { -1, -1 }, status = -1;
	pid_t pid;

	if (!out || pipe2(fds, O_CLOEXEC) == 0) {
		pid = fork();
		if (pid == 0) {
			for (int sig = 1; sig < NSIG; sig++)
				(void)signal(sig, SIG_DFL);
			if (out)
				(void)dup2(fds[1], 1);
			shell_exec(r, text);
		}
		if (out)
			close(fds[1]);
		if (pid > 0 && out)
			status = step_child_wait(fds[0], pid, 0, out);
		else if (pid > 0)
			while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
				;
		if (out)
			close(fds[0]);
	}
	free(text);
	return status;
}

enum box_state { BOX_NONE, BOX_CREATING, BOX_CREATED, BOX_RUNNING, BOX_STOPPED };

static enum box_state query(const struct runtime_step *r, const struct task *t, pid_t *pid)
{
	static const char *const names[] = { "", "creating", "created", "running", "stopped" };
	struct json_object *o, *v = NULL;
	struct strbuf out = {0};
	enum box_state state = BOX_NONE;

	if (command(r, t, r->step->conf->oci.runtimequery, &out) != 0 || !out.len) {
		strbuf_fini(&out);
		return BOX_NONE;
	}
	o = json_tokener_parse(out.s);
	if (json_object_is_type(o, json_type_object) && json_object_object_get_ex(o, "status", &v))
		for (int i = BOX_CREATING; i <= BOX_STOPPED; i++)
			if (streq(json_object_get_string(v), names[i]))
				state = (enum box_state)i;
	if (pid && json_object_is_type(o, json_type_object) &&
	    json_object_object_get_ex(o, "pid", &v))
		*pid = json_object_get_int(v);
	json_object_put(o);
	strbuf_fini(&out);
	return state;
}

static void pause_longer(unsigned *us)
{
	usleep(*us);
	*us = *us * 2 < WAIT_MAX_US ? *us * 2 : WAIT_MAX_US;
}

void runtime_end(const struct runtime_step *r, const struct task *t)
{
	const struct conf_oci *o = &r->step->conf->oci;
	unsigned wait = WAIT_FIRST_US;
	enum box_state state;

	if (!o->runtimequery)
		return;
	state = query(r, t, NULL);
	for (int i = 0; i < KILL_TRIES && state != BOX_NONE && state != BOX_STOPPED; i++) {
		(void)command(r, t, o->runtimekill, NULL);
		pause_longer(&wait);
		state = query(r, t, NULL);
	}
	if (state != BOX_NONE)
		(void)command(r, t, o->runtimedelete, NULL);
}

/* The container's first process is ours to wait for when its runtime has left it behind;
 * one that belongs to somebody else is asked about. */
static int container_wait(const struct runtime_step *r, const struct task *t, pid_t first)
{
	unsigned wait = WAIT_FIRST_US;
	int status = 0;
	pid_t pid;

	while ((pid = waitpid(-1, &status, 0)) > 0 || errno == EINTR)
		if (pid == first)
			return status;
	while (query(r, t, NULL) == BOX_RUNNING)
		pause_longer(&wait);
	return 0;
}

static int code_of(int status)
{
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

void runtime_start(const struct runtime_step *r, struct task *t)
{
	const struct conf_oci *o = &r->step->conf->oci;
	unsigned wait = WAIT_FIRST_US;
	enum box_state state;
	pid_t first = 0;
	int status;

	if (o->runtimerun)
		shell_exec(r, runtime_text(r, t, o->runtimerun));
	/* signals for the step reach the container's processes themselves */
	for (int sig = 1; sig < NSIG; sig++)
		if (sig != SIGCHLD)
			(void)signal(sig, SIG_IGN);
	/* what other tasks read from and write to must not stay open here */
	(void)log_open_file(NULL);
	descriptors_close(3, NULL, 0);
	(void)prctl(PR_SET_DUMPABLE, 0);
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1);
	if ((status = command(r, t, o->runtimecreate, NULL)) != 0) {
		log_error("container: RunTimeCreate ended with %d", code_of(status));
		_exit(1);
	}
	while ((state = query(r, t, &first)) == BOX_CREATING)
		pause_longer(&wait);
	if (state != BOX_CREATED || (status = command(r, t, o->runtimestart, NULL)) != 0) {
		log_error("container: it was created and does not start");
		runtime_end(r, t);
		_exit(1);
	}
	status = container_wait(r, t, first);
	runtime_end(r, t);
	_exit(code_of(status));
}
