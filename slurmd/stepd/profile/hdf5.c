/* SPDX-License-Identifier: Apache-2.0
 *
 * acct_gather_profile/hdf5: a file for each step and node, ProfileHDF5Dir/USER/JOB_STEP_NODE.h5, which sh5util merges.
 *
 * The functions are those of HDF5 1.10 and later, as its manual describes them.  Objects are not closed one by one:
 * H5close() does that, and the process ends. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "daemon/optional.h"
#include "slurmd/stepd/profile/series.h"
#include "wire/proto/alloc.h"

typedef int64_t hid;            /* below 0: an error, which every call passes on */
enum { H5P_DEFAULT = 0, H5F_ACC_TRUNC = 2, H5F_SCOPE_LOCAL = 0, H5T_COMPOUND = 6, UNCOMPRESSED = -1, CHUNK_ROWS = 16 };

static struct {
	int (*H5open)(void), (*H5close)(void);
	hid (*H5Fcreate)(const char *name, unsigned flags, hid creation, hid access);
	int (*H5Fflush)(hid object, int scope);
	hid (*H5Gcreate2)(hid parent, const char *name, hid link, hid creation, hid access);
	hid (*H5Tcreate)(int kind, size_t size);
	int (*H5Tinsert)(hid compound, const char *name, size_t offset, hid type);
	int (*H5LTset_attribute_int)(hid parent, const char *object, const char *name, const int *v, size_t count);
	int (*H5LTset_attribute_string)(hid parent, const char *object, const char *name, const char *text);
	hid (*H5PTcreate_fl)(hid parent, const char *name, hid type, uint64_t chunk, int compression);
	int (*H5PTappend)(hid table, size_t rows, const void *data);
	const hid *H5T_NATIVE_UINT64_g, *H5T_NATIVE_DOUBLE_g;
} lib;

/* 0: not made yet. */
static struct {
	char *path;
	hid node, tasks;                /* groups */
	hid table[SERIES_COUNT], *task_table;
} h5;

struct stored_row {
	uint64_t elapsed, epoch;
	union { uint64_t whole; double real; } v[SERIES_COLUMNS];
};

static enum err library_load(struct err_text *why)
{
	/* 2.x, 1.14, 1.12 and 1.10, as Debian and as others name them */
#define RELEASE(n) "libhdf5_serial_hl.so." #n, "libhdf5_hl.so." #n,
	static const char *const files[] = { RELEASE(320) RELEASE(310) RELEASE(200) RELEASE(100) NULL };
#define X OPTIONAL_SYMBOL
	static const struct optional_symbol symbols[] = {
		X(H5open) X(H5close) X(H5Fcreate) X(H5Fflush) X(H5Gcreate2) X(H5Tcreate) X(H5Tinsert) X(H5LTset_attribute_int)
		X(H5LTset_attribute_string) X(H5PTcreate_fl) X(H5PTappend) X(H5T_NATIVE_UINT64_g) X(H5T_NATIVE_DOUBLE_g) { NULL, NULL }
	};

	return optional_load(files, symbols, why);
}

static bool is_empty(int fd)
{
	DIR *dir = fdopendir(dup(fd));
	const struct dirent *e = NULL;

	while (dir && (e = readdir(dir)) && (streq(e->d_name, ".") || streq(e->d_name, "..")))
		;
	if (dir)
		closedir(dir);
	return dir && !e;
}

/* Whichever node finds the user's directory as mkdir() has left it gives it away: the one that made it may be slow, or
 * have ended since. */
static bool directory_give(int top, const struct step *s)
{
	struct stat st;
	bool good = true;
	int fd;

	if (mkdirat(top, s->user, 0700) && errno != EEXIST)
		return false;
	fd = openat(top, s->user, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd < 0)             /* a link of the site's, or closed to root by a file server: it is not new */
		return true;
	if (!fstat(fd, &st) && st.st_uid == 0 && !(st.st_mode & 077) && is_empty(fd))
		good = !fchown(fd, s->uid, s->gid);
	close(fd);
	return good;
}

/* The user can put links into his directory, so the file is written with his rights alone. */
static bool directory_enter(const struct step *s, const char *dir)
{
	bool good;
	int top;

	umask(022);
	top = !mkdir(dir, 0755) || errno == EEXIST ? open(dir, O_PATH | O_DIRECTORY | O_NOFOLLOW) : -1;
	if (top < 0)
		return false;
	good = directory_give(top, s) && user_become(s) == E_OK && !prctl(PR_SET_DUMPABLE, 0);
	close(top);
	return good;
}

static bool attribute_put(const char *name, uint32_t number)
{
	return lib.H5LTset_attribute_int(h5.node, ".", name, &(int){ (int)number }, 1) >= 0;
}

static bool file_make(const struct step *s)
{
	hid file = lib.H5Fcreate(h5.path, H5F_ACC_TRUNC, H5P_DEFAULT, H5P_DEFAULT);
	char began[64];
	struct tm tm;

	if (file < 0)
		return false;
	strftime(began, sizeof began, "%a %b %d %T %Y", localtime_r(&(time_t){ (time_t)s->start_time }, &tm));
	h5.node = lib.H5Gcreate2(file, s->start.node_name, H5P_DEFAULT, H5P_DEFAULT, H5P_DEFAULT);
	return attribute_put("Node Index", s->node_id) && attribute_put("Number of Tasks", s->task_count) &&
		attribute_put("CPUs per Task", s->batch ? s->batch->cpus_per_task : s->cpus_per_task) &&
		lib.H5LTset_attribute_string(h5.node, ".", "Node Name", s->start.node_name) >= 0 &&
		lib.H5LTset_attribute_string(h5.node, ".", "Start Time", began) >= 0;
}

static enum err outcome(bool good, struct err_text *why)
{
	return good ? E_OK : err_set(why, E_FAIL, "cannot write %s: %s", h5.path, strerror(errno));
}

static enum err hdf5_open(const struct step *s, struct err_text *why)
{
	const char *dir = s->conf->gather.profilehdf5dir;
	char step[16] = "batch";

	if (!dir)
		return err_set(why, E_FAIL, "acct_gather.conf lacks ProfileHDF5Dir");
	if (strchr(s->user, '/'))
		return err_set(why, E_FAIL, "no directory can have the name of user %u", (unsigned)s->uid);
	if (library_load(why))
		return E_FAIL;
	if (s->kind != KIND_BATCH)
		snprintf(step, sizeof step, "%u", s->id.step_id);
	h5.path = mem_printf("%s/%s/%u_%s_%s.h5", dir, s->user, s->id.job_id, step, s->start.node_name);
	h5.task_table = mem_zalloc((s->task_count + 1) * sizeof *h5.task_table);
	return outcome(directory_enter(s, dir) && lib.H5open() >= 0 && file_make(s), why);
}

static hid row_type(const struct series_table *t)
{
	const size_t first = offsetof(struct stored_row, v), each = sizeof(uint64_t);
	const hid whole = *lib.H5T_NATIVE_UINT64_g, real = *lib.H5T_NATIVE_DOUBLE_g;
	size_t count = 0;
	bool good;
	hid type;

	while (t->column[count].name)
		count++;
	type = lib.H5Tcreate(H5T_COMPOUND, first + count * each);
	good = lib.H5Tinsert(type, "ElapsedTime", offsetof(struct stored_row, elapsed), whole) >= 0 &&
		lib.H5Tinsert(type, "EpochTime", offsetof(struct stored_row, epoch), whole) >= 0;
	for (size_t i = 0; good && i < count; i++)
		good = lib.H5Tinsert(type, t->column[i].name, first + i * each, t->column[i].whole ? whole : real) >= 0;
	return good ? type : -1;
}

static hid table_make(const struct step *s, const struct series_row *row)
{
	const struct series_table *t = &series_tables[row->series];
	char task[16];

	if (row->series != SERIES_TASK)
		return lib.H5PTcreate_fl(h5.node, t->name, row_type(t), CHUNK_ROWS, UNCOMPRESSED);
	if (!h5.tasks)
		h5.tasks = lib.H5Gcreate2(h5.node, t->name, H5P_DEFAULT, H5P_DEFAULT, H5P_DEFAULT);
	snprintf(task, sizeof task, "%u", s->tasks[row->task].gtid + s->task_offset);
	return lib.H5PTcreate_fl(h5.tasks, task, row_type(t), CHUNK_ROWS, UNCOMPRESSED);
}

static enum err hdf5_add(const struct step *s, const struct series_row *row, struct err_text *why)
{
	const struct series_column *column = series_tables[row->series].column;
	hid *table = row->series == SERIES_TASK ? &h5.task_table[row->task] : &h5.table[row->series];
	struct stored_row r = { .elapsed = (uint64_t)(row->time - s->start_time), .epoch = (uint64_t)row->time };

	for (int i = 0; column[i].name; i++)
		if (column[i].whole)
			r.v[i].whole = (uint64_t)row->v[i];
		else
			r.v[i].real = row->v[i];
	if (!*table)
		*table = table_make(s, row);
	return outcome(lib.H5PTappend(*table, 1, &r) >= 0, why);
}

/* After every sample, so that the file is of use if the step is killed with its node. */
static enum err hdf5_flush(const struct step *s, bool last, int *again_ms, struct err_text *why)
{
	(void)s, (void)again_ms;
	return outcome(lib.H5Fflush(h5.node, H5F_SCOPE_LOCAL) >= 0 && (!last || lib.H5close() >= 0), why);
}

const struct series_store series_hdf5 = { hdf5_open, hdf5_add, hdf5_flush };
