/* SPDX-License-Identifier: Apache-2.0
 *
 * See session.h.  PAM's library is loaded when it is asked for.  Its modules change the limits
 * of the process that asks: these are kept for the tasks, and slurmstepd goes on with its own. */
#include "slurmd/stepd/task/session.h"

#include <dlfcn.h>
#include <sys/resource.h>
#include <unistd.h>

#include "wire/base/log.h"

/* Numbers of Linux-PAM. */
enum { ITEM_USER = 2, ITEM_HOST = 4, ITEM_ASKER = 8 };
enum { CRED_MAKE = 2, CRED_DROP = 4 };
enum { NO_CONVERSATION = 19 };

struct conversation {
	int (*talk)(int count, const void **said, void **answers, void *arg);
	void *arg;
};

static struct {
	void *handle;
	bool open;
	struct rlimit limit[RLIM_NLIMITS];
	int (*start)(const char *service, const char *user, const struct conversation *c, void **handle);
	int (*set_item)(void *handle, int item, const void *value);
	int (*credentials)(void *handle, int flags);
	int (*session_open)(void *handle, int flags);
	int (*session_close)(void *handle, int flags);
	int (*end)(void *handle, int status);
	const char *(*text)(void *handle, int error);
} pam;

/* Nobody is there to be asked for a password. */
static int silent(int count, const void **said, void **answers, void *arg)
{
	(void)count, (void)said, (void)answers, (void)arg;
	return NO_CONVERSATION;
}

static bool library_load(void)
{
	void *lib = dlopen("libpam.so.0", RTLD_NOW | RTLD_GLOBAL);

	if (!lib) {
		log_error("UsePAM=1: %s", dlerror());
		return false;
	}
	*(void **)&pam.start = dlsym(lib, "pam_start");
	*(void **)&pam.set_item = dlsym(lib, "pam_set_item");
	*(void **)&pam.credentials = dlsym(lib, "pam_setcred");
	*(void **)&pam.session_open = dlsym(lib, "pam_open_session");
	*(void **)&pam.session_close = dlsym(lib, "pam_close_session");
	*(void **)&pam.end = dlsym(lib, "pam_end");
	*(void **)&pam.text = dlsym(lib, "pam_strerror");
	return pam.start && pam.set_item && pam.credentials && pam.session_open && pam.session_close &&
	       pam.end && pam.text;
}

static bool good(const char *what, int rc)
{
	if (rc)
		log_error("UsePAM=1: %s: %s", what, pam.text(pam.handle, rc));
	return !rc;
}

static bool session_begin(const char *user)
{
	static const struct conversation none = { .talk = silent };
	char host[256] = "";

	(void)gethostname(host, sizeof host - 1);
	if (!library_load() || !good("pam_start", pam.start("slurm", user, &none, &pam.handle)))
		return false;
	if (good("pam_set_item", pam.set_item(pam.handle, ITEM_ASKER, user)) &&
	    good("pam_set_item", pam.set_item(pam.handle, ITEM_HOST, host)) &&
	    good("pam_setcred", pam.credentials(pam.handle, CRED_MAKE))) {
		if (good("pam_open_session", pam.session_open(pam.handle, 0)))
			return true;
		(void)pam.credentials(pam.handle, CRED_DROP);
	}
	(void)pam.end(pam.handle, 0);
	return false;
}

enum err step_session_open(struct step *s)
{
	struct rlimit own[RLIM_NLIMITS];

	if (!s->conf->usepam)
		return E_OK;
	for (int i = 0; i < RLIM_NLIMITS; i++)
		(void)getrlimit((__rlimit_resource_t)i, &own[i]);
	(void)setrlimit(RLIMIT_NOFILE, &s->nofile);
	pam.open = session_begin(s->user);
	for (int i = 0; i < RLIM_NLIMITS; i++) {
		(void)getrlimit((__rlimit_resource_t)i, &pam.limit[i]);
		(void)setrlimit((__rlimit_resource_t)i, &own[i]);
	}
	s->nofile = pam.limit[RLIMIT_NOFILE];
	(void)getrlimit(RLIMIT_NOFILE, &s->nofile_own);
	return pam.open ? E_OK : E_D_EXECVE_FAILED;
}

void step_session_limits(void)
{
	for (int i = 0; pam.open && i < RLIM_NLIMITS; i++)
		if (i != RLIMIT_NOFILE)         /* s->nofile: when the task needs no more files */
			(void)setrlimit((__rlimit_resource_t)i, &pam.limit[i]);
}

void step_session_close(void)
{
	if (!pam.open)
		return;
	pam.open = false;
	(void)good("pam_close_session", pam.session_close(pam.handle, 0));
	(void)good("pam_setcred", pam.credentials(pam.handle, CRED_DROP));
	(void)pam.end(pam.handle, 0);
}
