/* SPDX-License-Identifier: Apache-2.0
 *
 * See saved.h. */
#include "slurmctld/import/saved.h"
#include "wire/proto/saved.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX ((off_t)4 << 30)

uint8_t *saved_read(const char *path, size_t *len)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct stat st;
	uint8_t *bytes = NULL;
	size_t n = 0;

	if (fd < 0)
		return NULL;
	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_size > FILE_MAX) {
		close(fd);
		errno = EINVAL;
		return NULL;
	}
	bytes = mem_alloc((size_t)st.st_size + 1);
	while (n < (size_t)st.st_size) {
		ssize_t got = read(fd, bytes + n, (size_t)st.st_size - n);

		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			break;
		n += (size_t)got;
	}
	close(fd);
	bytes[n] = '\0';
	*len = n;
	return bytes;
}

/* Its release, by the number in its head. */
static enum err release_find(struct saved_file *f, uint16_t number, struct err_text *why)
{
	if (wire_version_find(number, &f->release) && wire_saved_known(f->release))
		return E_OK;
	return err_set(why, E_FAIL, "%s: written by a release that is not known here (its number is "
		       "%u; %s to %s are known)", f->path, number,
		       wire_version_name(WIRE_VERSION_OLDEST),
		       wire_version_name(WIRE_SAVED_NEWEST));
}

static enum err head_read(struct saved_file *f, enum saved_head_kind kind, struct err_text *why)
{
	struct saved_short_head s = { 0 };
	struct saved_head h = { 0 };

	if (kind == SAVED_NO_HEAD)
		return E_OK;
	if (kind == SAVED_SHORT_HEAD) {
		wire_unpack(&f->in, &saved_short_head_desc, &s, WIRE_VERSION_NEWEST);
		h.release = s.release;
		h.written = s.written;
	} else {
		wire_unpack(&f->in, &saved_head_desc, &h, WIRE_VERSION_NEWEST);
	}
	if (f->in.failed || (kind == SAVED_HEAD && !streq(h.mark, SAVED_MARK)))
		return err_set(why, E_FAIL, "%s: not a file of slurmctld's, or cut", f->path);
	f->written = h.written;
	return release_find(f, h.release, why);
}

enum err saved_open(const char *dir, const char *name, enum saved_head_kind kind,
		    struct saved_file *f, struct err_text *why)
{
	enum err e;

	*f = (struct saved_file){ .path = mem_printf("%s/%s", dir, name) };
	errno = 0;
	f->bytes = saved_read(f->path, &f->len);
	if (!f->bytes)
		return errno == ENOENT ? E_OK :
		       err_set(why, E_FAIL, "%s: %s", f->path, strerror(errno));
	f->in = (struct wire_in){ .p = f->bytes, .end = f->bytes + f->len, .mem = &f->mem };
	e = head_read(f, kind, why);
	f->in.budget = 0;
	return e;
}

bool saved_next(struct saved_file *f, const struct wire_desc *d, void *record, enum err *e,
		struct err_text *why)
{
	const uint8_t *at = f->in.p;

	if (*e || !f->bytes || at == f->in.end)
		return false;
	arena_reset(&f->mem);
	f->in.budget = 0;
	wire_unpack(&f->in, d, record, f->release);
	if (f->in.failed) {
		*e = err_set(why, E_FAIL, "%s: cut or damaged at byte %zu of %zu, after %u records "
			     "(%s.old is the one before)", f->path, (size_t)(at - f->bytes), f->len,
			     f->count, f->path);
		return false;
	}
	f->count++;
	return true;
}

void saved_close(struct saved_file *f)
{
	arena_fini(&f->mem);
	free(f->bytes);
	free(f->path);
	*f = (struct saved_file){ 0 };
}

enum err saved_write(const char *dir, const char *name, const void *bytes, size_t len,
		     struct err_text *why)
{
	char *path = mem_printf("%s/%s", dir, name);
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	const char *p = bytes;
	enum err e = E_OK;

	while (fd >= 0 && len) {
		ssize_t n = write(fd, p, len);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		p += n;
		len -= (size_t)n;
	}
	if (fd < 0 || len)
		e = err_set(why, E_FAIL, "%s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	free(path);
	return e;
}

/* One by one, the scripts of ten thousand jobs take a minute. */
enum err saved_sync(const char *dir, struct err_text *why)
{
	int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	enum err e = E_OK;

	if (fd < 0 || syncfs(fd) < 0)
		e = err_set(why, E_FAIL, "%s: %s", dir, strerror(errno));
	if (fd >= 0)
		close(fd);
	return e;
}
