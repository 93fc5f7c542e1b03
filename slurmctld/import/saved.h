/* SPDX-License-Identifier: Apache-2.0
 *
 * Files of a stock slurmctld's StateSaveLocation, read and written by the tables
 * of wire/proto/saved.def. */
#ifndef SLURMCTLD_IMPORT_SAVED_H
#define SLURMCTLD_IMPORT_SAVED_H

#include "wire/base/err.h"
#include "wire/types.h"

/* The text with which a file of the kind SAVED_HEAD begins, in every release. */
#define SAVED_MARK "PROTOCOL_VERSION"

enum saved_head_kind { SAVED_HEAD, SAVED_SHORT_HEAD, SAVED_NO_HEAD };

struct saved_file {
	char *path;
	uint8_t *bytes;                 /* NULL: there is no such file */
	size_t len;
	enum wire_version release;
	int64_t written;                /* seconds since 1970 */
	struct wire_in in;              /* past the head; what was read last lies in mem */
	struct arena mem;
	uint32_t count;                 /* records read */
};

/* Read dir/name.  A file that is not there is E_OK with bytes NULL.  E_FAIL with *why: it cannot
 * be read, is cut, or of a release that is not known.  Without a head, release is the caller's
 * to set. */
enum err saved_open(const char *dir, const char *name, enum saved_head_kind kind,
		    struct saved_file *f, struct err_text *why);
/* The next record, whose texts are valid until the one after it.  False at the end, and where
 * the file is cut or damaged: *e is E_FAIL then, with *why. */
bool saved_next(struct saved_file *f, const struct wire_desc *d, void *record, enum err *e,
		struct err_text *why);
void saved_close(struct saved_file *f);

/* A file as it is, with a NUL behind it; NULL: it cannot be read, see errno. */
uint8_t *saved_read(const char *path, size_t *len);
/* A new file, readable for its owner alone.  It is on the disk after saved_sync(). */
enum err saved_write(const char *dir, const char *name, const void *bytes, size_t len,
		     struct err_text *why);
enum err saved_sync(const char *dir, struct err_text *why);

#endif
