/* SPDX-License-Identifier: Apache-2.0
 *
 * sbcast: files that arrive in blocks and are written with the user's rights.
 * And data for sockets of a user's processes (PMI).
 *
 * Keeps: all that is done to a file is done as the user who sends it, in a
 * thread of his: opening, writing, its mode and times.  A file is opened once;
 * later blocks go to that descriptor.  A transfer that stalls, or whose job ends, is closed. */
#include <dirent.h>
#include <errno.h>
#include <event2/event.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <lz4.h>
#include <malloc.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "daemon/clock.h"
#include "slurmd/job/asuser.h"
#include "slurmd/job/mpi_door.h"
#include "slurmd/job/steps.h"
#include "slurmd/rpc/rpc.h"
#include "wire/base/log.h"
#include "wire/proto/base.h"
#include "wire/proto/cred.h"
#include "wire/proto/step.h"

#define BCAST_FORCE      0x01u
#define BCAST_LAST_BLOCK 0x02u
#define BCAST_SO         0x04u          /* a library of the executable sent before */
#define BCAST_EXE        0x08u

#define COMPRESS_NONE 0
#define COMPRESS_LZ4  2
#define BLOCK_MAX (UINT32_C(512) << 20) /* after unpacking */
#define STALLED_SEC 300
#define PROGRAMS_KEPT 256
#define COMPONENTS_MAX 128              /* of a heterogeneous job */

struct file {
	struct file *next;
	uint32_t uid, job_id, step_id;  /* the sender, and what his credential names */
	uint32_t for_job;               /* the job that gets it on this node */
	char *name;
	int fd;
	bool busy;
	bool given_up;                  /* the transfer was abandoned while a block was being written; block_done() closes it */
	time_t used;
};

struct bcast {
	struct file *files;
	/* Clients before 24.05 do not say which program a library belongs to: the last that its step has sent. */
	struct file programs[PROGRAMS_KEPT];
	uint32_t programs_seen;
	bool watched;                   /* on_watch will come */
};

static struct bcast *bcast_of(struct daemon *d)
{
	if (!d->bcast)
		d->bcast = mem_zalloc(sizeof *d->bcast);
	return d->bcast;
}

/* The first block's credential is looked at in full.  Later ones too where it
 * is a token, which says nothing until it was opened. */
void node_rpc_bcast_check(struct req *q)
{
	struct file_bcast *m = q->body;
	const struct sbcast_cred *c = &m->cred.cred;
	struct err_text why = { "" };
	enum err e;

	if (m->block_no != 1 && !auth_cred_tokens(q->site->auth))
		return;
	e = cred_sbcast_verify(q->site->auth, &m->cred, q->site->conf->slurm_uid, &q->mem, &why);
	if (!e && c->expiration < time(NULL))
		e = err_set(&why, E_D_INVALID_JOB_CREDENTIAL, "it has expired");
	if (!e && c->id.uid != q->who.uid && !site_trusts(q->site, q->who.uid))
		e = err_set(&why, E_D_INVALID_JOB_CREDENTIAL, "it is for uid %u", c->id.uid);
	if (!e && !hostlist_has(c->nodes, q->site->name))
		e = err_set(&why, E_D_INVALID_JOB_CREDENTIAL, "it is for nodes %s",
			    c->nodes ? c->nodes : "(none)");
	if (!e)
		return;
	log_error("sbcast credential of uid %u refused: %s", q->who.uid, why.text);
	req_answer_rc(q, E_D_INVALID_JOB_CREDENTIAL);
}

static bool is_of_sender(const struct file *f, const struct req *q)
{
	const struct step_id_members *id = &((const struct file_bcast *)q->body)->cred.cred.step_id;

	return f->uid == q->who.uid && f->job_id == id->job_id && f->step_id == id->step_id;
}

static void program_note(struct bcast *b, const struct file *f)
{
	struct file *kept = &b->programs[b->programs_seen++ % PROGRAMS_KEPT];

	free(kept->name);
	*kept = (struct file){ .uid = f->uid, .job_id = f->job_id, .step_id = f->step_id, .name = mem_strndup(f->name, strnlen(f->name, PATH_MAX)) };
}

static const char *program_of(const struct req *q, const struct file_bcast *m)
{
	const struct bcast *b = bcast_of(q->d);

	for (uint32_t back = 1; !m->exe_fname && back <= PROGRAMS_KEPT; back++) {
		const struct file *f = &b->programs[(b->programs_seen - back) % PROGRAMS_KEPT];

		if (is_of_sender(f, q))
			return f->name;
	}
	return m->exe_fname;
}

/* Where the file goes. */
static const char *file_name(struct req *q, const struct file_bcast *m)
{
	const struct sbcast_cred *c = &m->cred.cred;
	const char *name = m->flags & BCAST_SO ? program_of(q, m) : m->fname;

	if (!name || !*name)
		return NULL;
	if (name[strlen(name) - 1] == '/')
		name = arena_printf(&q->mem, "%sslurm_bcast_%u.%u_%s", name,
				    c->step_id.job_id, c->step_id.step_id, q->site->name);
	if (m->flags & BCAST_SO) {
		if (!m->fname || !*m->fname || strchr(m->fname, '/'))
			return NULL;
		name = arena_printf(&q->mem, "%s_libs/%s", name, m->fname);
	}
	return *name == '/' ? name : NULL;
}

static struct file *file_find(struct daemon *d, const struct req *q, const char *name)
{
	for (struct file *f = bcast_of(d)->files; f; f = f->next)
		if (is_of_sender(f, q) && streq(f->name, name))
			return f;
	return NULL;
}

/* slurmd gives large memory back at once.  While blocks of 8 MB follow each other that
 * would cost more, in new pages, than all the rest. */
static void memory_keep(bool keep)
{
	mallopt(M_MMAP_THRESHOLD, keep ? 32 << 20 : DAEMON_MMAP_BYTES);
	mallopt(M_TRIM_THRESHOLD, keep ? 64 << 20 : DAEMON_TRIM_BYTES);
	if (!keep)
		malloc_trim(0);
}

static void file_free(struct daemon *d, struct file *f)
{
	struct file **p = &bcast_of(d)->files;

	while (*p && *p != f)
		p = &(*p)->next;
	if (*p)
		*p = f->next;
	if (f->fd >= 0)
		close(f->fd);
	free(f->name);
	free(f);
	if (!bcast_of(d)->files)
		memory_keep(false);
}

static void stalled_close(struct daemon *d)
{
	struct file *next;

	for (struct file *f = bcast_of(d)->files; f; f = next) {
		next = f->next;
		if (!f->busy && f->used + STALLED_SEC < time(NULL)) {
			log_error("sbcast: transfer of %s for uid %u has stalled", f->name,
				  f->uid);
			file_free(d, f);
		}
	}
}

static void file_give_up(struct daemon *d, struct file *f)
{
	if (f->busy)
		f->given_up = true;
	else
		file_free(d, f);
}

/* A program that is still open for writing cannot be run, not even after the next job has sent it anew. */
void bcast_job_ended(struct daemon *d, uint32_t job_id)
{
	struct file *next;

	for (struct file *f = d->bcast ? d->bcast->files : NULL; f; f = next) {
		next = f->next;
		if (f->for_job == job_id)
			file_give_up(d, f);
	}
}

/* Close unfinished transfers of other steps to the same file: a program that is open for writing cannot be run. */
static void earlier_give_up(struct daemon *d, const struct file *later)
{
	struct file *next;

	for (struct file *f = bcast_of(d)->files; f; f = next) {
		next = f->next;
		if (f != later && f->uid == later->uid && f->for_job == later->for_job && streq(f->name, later->name))
			file_give_up(d, f);
	}
}

static void files_watch(struct daemon *d);

static void on_watch(evutil_socket_t fd, short what, void *arg)
{
	struct daemon *d = arg;

	(void)fd, (void)what;
	bcast_of(d)->watched = false;
	stalled_close(d);
	files_watch(d);
}

/* Nobody tells us that an sbcast was killed. */
static void files_watch(struct daemon *d)
{
	struct bcast *b = bcast_of(d);

	if (b->files && !b->watched)
		b->watched = event_base_once(d->base, -1, EV_TIMEOUT, on_watch, d,
					     &(struct timeval){ .tv_sec = STALLED_SEC / 5 }) == 0;
}

struct block {
	struct work work;
	struct req *q;
	struct file *file;
	uint32_t code;
};

/* A path through /proc/self would mean slurmd's own entries there. */
static bool file_is_ours(int fd)
{
	struct statfs s;

	return fstatfs(fd, &s) == 0 && s.f_type == PROC_SUPER_MAGIC;
}

/* An earlier program's libraries would be found before those of the system.  The marks of jobs stay. */
static void libs_clear(const char *path)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *dir = fd < 0 ? NULL : fdopendir(fd);

	for (const struct dirent *e; dir && (e = readdir(dir)); )
		if (e->d_name[0] != '.')
			(void)unlinkat(fd, e->d_name, 0);
	if (dir)
		closedir(dir);
	else if (fd >= 0)
		close(fd);
}

/* Opens block->file; we are the sender.  A FIFO that nobody reads is an error
 * (ENXIO) instead of a wait without end. */
static uint32_t file_open(struct block *b, const struct file_bcast *m)
{
	int flags = O_WRONLY | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK;
	uint32_t code = 0;

	flags |= m->flags & BCAST_FORCE ? O_TRUNC : O_EXCL;
	b->file->fd = open(b->file->name, flags, 0700);
	if (b->file->fd < 0) {
		code = (uint32_t)errno;
	} else if (file_is_ours(b->file->fd)) {
		code = EACCES;
	} else if (m->flags & BCAST_EXE) {
		char *libs = mem_printf("%s_libs", b->file->name);
		char *mark = mem_printf(BCAST_LIBS_MARK, b->file->name, b->file->for_job);

		if (m->flags & BCAST_FORCE)
			libs_clear(libs);
		if (mkdir(libs, 0700) && (errno != EEXIST || !(m->flags & BCAST_FORCE)))
			code = (uint32_t)errno;
		else if (mknod(mark, S_IFREG | 0600, 0) && errno != EEXIST)
			code = (uint32_t)errno;
		free(mark);
		free(libs);
	}
	if (code)
		log_error("sbcast: uid %u: unable to open %s: %s", b->q->who.uid, b->file->name,
			  strerror((int)code));
	return code;
}

/* limit_ms: how long a reader at the other end of a FIFO may keep us waiting. */
static uint32_t data_write(int fd, const uint8_t *p, size_t n, int limit_ms)
{
	while (n) {
		struct pollfd room = { .fd = fd, .events = POLLOUT };
		ssize_t k = write(fd, p, n);

		if (k > 0) {
			p += k;
			n -= (size_t)k;
		} else if (k < 0 && errno == EAGAIN) {
			if (poll(&room, 1, limit_ms) == 0)
				return ETIMEDOUT;
		} else if (k < 0 && errno != EINTR) {
			return (uint32_t)errno;
		}
	}
	return 0;
}

static uint32_t block_write(int fd, const struct file_bcast *m, int limit_ms)
{
	uint8_t *plain;
	uint32_t code;
	int n;

	if (m->compress == COMPRESS_NONE)
		return data_write(fd, m->block.p, m->block.len, limit_ms);
	if (m->compress != COMPRESS_LZ4 || m->uncomp_len > BLOCK_MAX)
		return (uint32_t)E_FAIL;
	plain = mem_alloc(m->uncomp_len ? m->uncomp_len : 1);
	n = LZ4_decompress_safe((const char *)m->block.p, (char *)plain, (int)m->block.len,
				(int)m->uncomp_len);
	code = n < 0 ? (uint32_t)E_FAIL : data_write(fd, plain, (size_t)n, limit_ms);
	free(plain);
	return code;
}

static void last_touches(const struct req *q, const struct file *f, const struct file_bcast *m)
{
	struct timespec t[2] = { { .tv_sec = m->atime }, { .tv_sec = m->mtime } };

	if (fchmod(f->fd, m->modes & 0777))
		log_error("sbcast: uid:%u can't chmod `%s`: %m", f->uid, f->name);
	if (fchown(f->fd, q->who.uid, q->who.gid))
		log_error("sbcast: uid:%u can't chown `%s`: %m", f->uid, f->name);
	if (m->atime && futimens(f->fd, t))
		log_error("sbcast: uid:%u can't set times of `%s`: %m", f->uid, f->name);
}

static void block_run(struct work *w)
{
	struct block *b = work_of(w, struct block, work);
	const struct file_bcast *m = b->q->body;
	const struct identity *id = &m->cred.cred.id;
	struct asuser u;
	int back = -1;
	enum err e;

	/* where the job's tasks will look for it */
	if (b->file->fd < 0)
		back = namespace_visit(&b->q->site->ns, b->file->for_job);
	/* without groups in the credential (disable_send_gids): this node's */
	e = asuser_begin(&u, b->q->who.uid, b->q->who.gid, id->gids, id->gids_count);
	if (e) {
		b->code = (uint32_t)e;
		namespace_return(back);
		return;
	}
	if (b->file->fd < 0)
		b->code = file_open(b, m);
	if (!b->code)
		b->code = block_write(b->file->fd, m, (int)b->q->site->conf->messagetimeout * 1000);
	if (!b->code && m->flags & BCAST_LAST_BLOCK) {
		last_touches(b->q, b->file, m);
		/* a file server says only now that it has no room */
		if (close(b->file->fd) < 0 && errno != EINTR)
			b->code = (uint32_t)errno;
		b->file->fd = -1;
	}
	asuser_end(&u);
	namespace_return(back);
}

static void block_done(struct work *w)
{
	struct block *b = work_of(w, struct block, work);
	struct req *q = b->q;
	const struct file_bcast *m = q->body;

	b->file->busy = false;
	b->file->used = time(NULL);
	if (b->code || m->flags & BCAST_LAST_BLOCK || b->file->given_up)
		file_free(q->d, b->file);
	req_answer_rc(q, b->code);
	req_flush(q);
	req_unref(q);
	free(b);
}

/* sbcast before 25.05 names only the leader, on the nodes of all components.  Their numbers follow the leader's, so the
 * component of this node is the first of the user's jobs from there on. */
static uint32_t job_here(const struct req *q, const struct sbcast_cred *c)
{
	uint32_t leader = c->step_id.job_id, offset = COMPONENTS_MAX;

	if (!leader || c->het_job_id != leader || wire_version_in(q->frame.header.version, SINCE(25_05)))
		return leader;
	for (const struct step *s = steps_first(q->d); s; s = s->next)
		if (s->uid == c->id.uid && s->job_id - leader < offset)
			offset = s->job_id - leader;
	return offset < COMPONENTS_MAX ? leader + offset : leader;
}

static struct file *file_new(struct req *q, const char *name)
{
	const struct file_bcast *m = q->body;
	struct file *f = mem_zalloc(sizeof *f);

	f->uid = q->who.uid;
	f->job_id = m->cred.cred.step_id.job_id;
	f->step_id = m->cred.cred.step_id.step_id;
	f->for_job = job_here(q, &m->cred.cred);
	f->name = mem_strdup(name);
	f->fd = -1;
	if (!bcast_of(q->d)->files)
		memory_keep(true);
	f->next = bcast_of(q->d)->files;
	bcast_of(q->d)->files = f;
	log_info("sbcast req_uid=%u job_id=%u fname=%s block_no=1", f->uid, f->job_id, name);
	return f;
}

void node_rpc_bcast(struct req *q)
{
	const struct file_bcast *m = q->body;
	const char *name = file_name(q, m);
	struct daemon *d = q->d;
	struct file *f;
	struct block *b;
	time_t now = time(NULL);

	if (m->block_no == 1) {
		cred_cache_sbcast_add(d->creds, &m->cred, now);
	} else if (!cred_cache_sbcast_known(d->creds, &m->cred, now)) {
		req_answer_rc(q, E_D_INVALID_JOB_CREDENTIAL);
		return;
	}
	if (!name) {
		req_answer_rc(q, EINVAL);
		return;
	}
	f = file_find(d, q, name);
	if (f && m->block_no == 1 && !f->busy) {
		file_free(d, f);                /* it begins anew */
		f = NULL;
	}
	if (!f && m->block_no == 1) {
		f = file_new(q, name);
		if (m->flags & BCAST_FORCE)
			earlier_give_up(d, f);
		files_watch(d);
		if (f && m->flags & BCAST_EXE)
			program_note(bcast_of(d), f);
	}
	if (!f || f->busy) {
		log_error("No registered file transfer for uid %u file `%s`.", q->who.uid, name);
		req_answer_rc(q, (uint32_t)E_FAIL);
		return;
	}
	f->busy = true;
	b = mem_zalloc(sizeof *b);
	b->q = req_ref(q);
	b->file = f;
	b->work = (struct work){ .run = block_run, .done = block_done };
	lanes_submit(d->files, &b->work, q->who.uid);
}

/* ---- data for a user's socket ------------------------------------------ */

struct letter {
	struct work work;
	struct req *q;
	uint32_t code;
};

/* As the user, who may not reach everybody's sockets; and the receiver sees who
 * it is.  A socket that never accepts costs the time limit, no more. */
static uint32_t socket_connect(const struct req *q, const char *path, int *fd)
{
	struct timeval limit = { .tv_sec = q->site->conf->messagetimeout };
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	struct asuser u;
	enum err e;
	uint32_t code = 0;

	if (strlen(path) >= sizeof a.sun_path)
		return EINVAL;
	strcpy(a.sun_path, path);
	e = asuser_begin(&u, q->who.uid, q->who.gid, NULL, 0);
	if (e)
		return (uint32_t)e;
	*fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (*fd < 0 || setsockopt(*fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) ||
	    connect(*fd, (struct sockaddr *)&a, sizeof a))
		code = (uint32_t)errno;
	asuser_end(&u);
	return code;
}

static void letter_run(struct work *w)
{
	struct letter *l = work_of(w, struct letter, work);
	struct req *q = l->q;
	const struct forward_data_msg *m = q->body;
	struct wire_out o = { 0 };
	time_t end = clock_mono_sec() + q->site->conf->messagetimeout;
	int fd = -1;

	if (!strncmp(m->address, MPI_DOOR_PREFIX, strlen(MPI_DOOR_PREFIX))) {
		l->code = mpi_deliver(q, m->address);
		return;
	}
	l->code = socket_connect(q, site_expand(&q->mem, m->address, q->site->name,
						q->site->name), &fd);
	if (!l->code) {
		wire_put(&o, q->who.uid, 4);
		wire_put(&o, m->data.len, 4);
		wire_put_bytes(&o, m->data.p, m->data.len);
	}
	for (size_t at = 0; !l->code && at < o.len;) {
		ssize_t n = send(fd, o.base + at, o.len - at, MSG_NOSIGNAL);

		if (n > 0)
			at += (size_t)n;
		else if (errno != EINTR)
			l->code = (uint32_t)errno;
		/* nor does one that takes a byte now and then */
		if (at < o.len && clock_mono_sec() > end)
			l->code = ETIMEDOUT;
	}
	if (fd >= 0)
		close(fd);
	wire_out_fini(&o);
}

static void letter_done(struct work *w)
{
	struct letter *l = work_of(w, struct letter, work);

	req_answer_rc(l->q, l->code);
	req_flush(l->q);
	req_unref(l->q);
	free(l);
}

void node_rpc_forward_data(struct req *q)
{
	const struct forward_data_msg *m = q->body;
	struct letter *l;

	if (!m->address) {
		req_answer_rc(q, EINVAL);
		return;
	}
	l = mem_zalloc(sizeof *l);
	l->q = req_ref(q);
	l->work = (struct work){ .run = letter_run, .done = letter_done };
	lanes_submit(q->d->lanes, &l->work, q->who.uid);
}
