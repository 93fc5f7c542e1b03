/* SPDX-License-Identifier: Apache-2.0
 *
 * Changing identity.  Nothing of the user's is opened or run with ours. */
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemon/descriptors.h"
#include "daemon/process.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"
#include "wire/base/people.h"
#include "wire/proto/cred.h"

static gid_t *saved_groups;
static int saved_count;

/* The groups to take: those of the credential, else the node's own data (the
 * cluster may have LaunchParameters=disable_send_gids).  Never those of the
 * message around the credential, which are what its sender liked to write. */
enum err user_groups(struct step *s)
{
	const struct identity *id = &s->cred->id;
	/* the directory service of a large site is asked only for what the credential lacks */
	struct passwd *pw = id->pw_name && id->pw_dir && id->gids_count ? NULL : getpwuid(s->uid);
	const uint32_t *gids = id->gids;
	uint32_t n = id->gids_count;
	gid_t *own = NULL;
	struct group *gr;

	if (id->pw_name)
		s->user = arena_strdup(&s->mem, id->pw_name);
	else if (pw)
		s->user = arena_strdup(&s->mem, pw->pw_name);
	if (id->pw_dir)
		s->home = arena_strdup(&s->mem, id->pw_dir);
	else if (pw)
		s->home = arena_strdup(&s->mem, pw->pw_dir);
	gr = getgrgid(s->gid);
	s->group = gr ? arena_strdup(&s->mem, gr->gr_name) : NULL;
	if (!s->user)
		return E_USER_ID_MISSING;
	if (!n)
		gids = own = people_groups_of(pw ? pw : &(struct passwd){ .pw_name = s->user, .pw_gid = s->gid }, s->gid, &n);
	s->gids = memcpy(arena_alloc(&s->mem, n * sizeof *s->gids), gids, n * sizeof *s->gids);
	s->gid_count = n;
	free(own);
	return E_OK;
}

static void saved_load(void)
{
	if (saved_groups)
		return;
	saved_count = getgroups(0, NULL);
	saved_groups = mem_alloc(((size_t)saved_count + 1) * sizeof *saved_groups);
	saved_count = getgroups(saved_count, saved_groups);
}

enum err user_enter(const struct step *s)
{
	if (geteuid() != 0)
		return E_OK;    /* a slurmd that is not root serves its own user */
	saved_load();
	if (setgroups(s->gid_count, s->gids) < 0 || setegid(s->gid) < 0 ||
	    seteuid(s->uid) < 0) {
		log_error("cannot act as uid %u: %s", s->uid, strerror(errno));
		user_leave();
		return E_D_SET_UID_OR_GID_ERROR;
	}
	return E_OK;
}

void user_leave(void)
{
	if (getuid() != 0)
		return;
	/* Going on with the wrong identity would be worse than ending. */
	if (seteuid(0) < 0 || setegid(getgid()) < 0 ||
	    setgroups((size_t)(saved_count > 0 ? saved_count : 0), saved_groups) < 0) {
		log_error("cannot become root again: %s", strerror(errno));
		_exit(1);
	}
}

enum err user_become(const struct step *s)
{
	process_oom_adjust(NULL, "0");
	if (getuid() == 0 &&
	    (setgroups(s->gid_count, s->gids) < 0 || setgid(s->gid) < 0 ||
	     setuid(s->uid) < 0))
		return E_D_SET_UID_OR_GID_ERROR;
	if (getuid() != s->uid || geteuid() != s->uid || getegid() != s->gid)
		return E_D_SET_UID_OR_GID_ERROR;
	if (s->uid != 0 && setuid(0) == 0)
		return E_D_SET_UID_OR_GID_ERROR;
	return E_OK;
}

void user_server(const struct step *s, const int *keep, uint32_t n)
{
	int null;

	(void)log_open_file(NULL);      /* the log is not the user's */
	log_set_levels(LVL_QUIET, LVL_QUIET);
	descriptors_close(0, keep, n);
	null = open("/dev/null", O_RDWR);
	for (int fd = 0; fd < 3; fd++)
		if (fd != null)
			(void)dup2(null, fd);
	if (null > 2)
		close(null);
	(void)setpgid(0, 0);
	if (user_become(s) != E_OK)
		_exit(1);
	/* its memory holds what the user may not read, as a core file neither */
	(void)prctl(PR_SET_DUMPABLE, 0);
}

/* Nobody but us can put anything else in the place of what is made here. */
enum err user_directory_make(const struct step *s, const char *dir)
{
	if ((mkdir(dir, 0700) < 0 && errno != EEXIST) ||
	    (getuid() == 0 && lchown(dir, s->uid, s->gid) < 0))
		return E_D_SETUP_ENVIRONMENT_ERROR;
	return E_OK;
}

static int entry_remove(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
	(void)st, (void)type, (void)ftw;
	(void)remove(path);
	return 0;
}

void user_directory_clear(const char *dir)
{
	/* a runtime that failed may have left something mounted there, a home directory perhaps */
	(void)nftw(dir, entry_remove, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
}
