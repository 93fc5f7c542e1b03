/* SPDX-License-Identifier: Apache-2.0
 *
 * See settings.h. */
#include "slurmdbd/settings.h"

#include <ctype.h>
#include <errno.h>
#include <pwd.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "wire/base/log.h"
#include "wire/base/words.h"
#include "wire/base/typed.h"
#include "wire/consts.h"

#define DEFAULT_DIR "/var/log/slurm"
#define FILE_NAME "slurm_acct_db.sqlite"
#define INCLUDES 10                     /* one in the other */

enum kind { K_text, K_yes, K_num, K_secs, K_purge, K_months, K_level, K_mysql, K_inert };

static const struct key {
	const char *name;
	enum kind kind;
	size_t off;
} keys[] = {
#define SETTING(name, kind, member) { #name, K_##kind, offsetof(struct settings, member) },
#define MYSQL(name) { #name, K_mysql, 0 },
#define INERT(name) { #name, K_inert, 0 },
#include "slurmdbd/settings.def"
#undef SETTING
#undef MYSQL
#undef INERT
};

void settings_init(struct settings *s)
{
	*s = (struct settings){ .dbd_host = "localhost",
				.dbd_port = 6819,
				.debug_level = LVL_INFO,
				.syslog_level = NO_VAL,
				.max_purge_limit = 50000,
				.max_time_range = INFINITE,
				.message_timeout = 10,
				.archive_dir = "/tmp",
				.pid_file = "/var/run/slurmdbd.pid",
				.slurm_user = "root",
				.storage_type = "accounting_storage/mysql",
				.storage_loc = "slurm_acct_db" };
}

void settings_fini(struct settings *s)
{
	arena_fini(&s->mem);
	*s = (struct settings){ 0 };
}

enum err settings_purge_parse(const char *text, uint32_t *age)
{
	static const struct {
		const char *name;
		uint32_t unit;
	} units[] = {
		{ "hours", PURGE_HOURS },
		{ "days", PURGE_DAYS },
		{ "months", PURGE_MONTHS },
	};
	char *end;
	long n = strtol(text, &end, 10);
	size_t len = strlen(end);

	if (end == text || n <= 0 || n > (long)PURGE_NUMBER)
		return E_FAIL;
	*age = (uint32_t)n | PURGE_MONTHS;
	if (!len)
		return E_OK;
	for (int i = 0; i < 3; i++)
		if (!strncasecmp(end, units[i].name, len)) {
			*age = (uint32_t)n | units[i].unit;
			return E_OK;
		}
	return E_FAIL;
}

/* "days-hours:minutes:seconds" and its shorter forms. */
static bool span_parse(const char *text, uint32_t *out)
{
	unsigned long d = 0, part[3] = { 0 };
	const char *dash = strchr(text, '-');
	int n = 0;

	if (!strcasecmp(text, "INFINITE") || !strcasecmp(text, "UNLIMITED")) {
		*out = INFINITE;
		return true;
	}
	if (dash) {
		d = strtoul(text, NULL, 10);
		text = dash + 1;
	}
	for (const char *p = text; n < 3; p++) {
		char *end;

		part[n++] = strtoul(p, &end, 10);
		if (end == p)
			return false;
		p = end;
		if (!*p)
			break;
		if (*p != ':')
			return false;
	}
	if (dash) /* hours first */
		*out = (uint32_t)(d * 86400 + part[0] * 3600 + part[1] * 60 + part[2]);
	else if (n == 3)
		*out = (uint32_t)(part[0] * 3600 + part[1] * 60 + part[2]);
	else
		*out = (uint32_t)(part[0] * 60 + part[1]);
	return true;
}

static bool level_parse(const char *text, uint32_t *out)
{
	static const char *const names[] = { "quiet", "fatal",  "error",  "info",   "verbose",
					     "debug", "debug2", "debug3", "debug4", "debug5" };
	char *end;
	unsigned long n = strtoul(text, &end, 10);

	if (end != text && !*end && n < 10) {
		*out = (uint32_t)n;
		return true;
	}
	for (uint32_t i = 0; i < 10; i++)
		if (!strcasecmp(text, names[i])) {
			*out = i;
			return true;
		}
	return false;
}

static bool yes_parse(const char *text, bool *out)
{
	*out = !strcasecmp(text, "yes") || !strcasecmp(text, "up") || !strcasecmp(text, "true") ||
	       !strcmp(text, "1");
	return *out || !strcasecmp(text, "no") || !strcasecmp(text, "down") ||
	       !strcasecmp(text, "false") || !strcmp(text, "0");
}

static bool number_parse(const char *text, uint32_t *out)
{
	char *end;
	unsigned long long n = strtoull(text, &end, 10);

	*out = (uint32_t)n;
	return end != text && !*end && n < INFINITE;
}

static bool value_store(struct settings *s, const struct key *k, const char *value)
{
	void *p = (char *)s + k->off;

	switch (k->kind) {
	case K_text:
		*(const char **)p = arena_strdup(&s->mem, value);
		return true;
	case K_yes:
		return yes_parse(value, p);
	case K_num:
		return number_parse(value, p);
	case K_secs:
		return span_parse(value, p);
	case K_purge:
		return !settings_purge_parse(value, p);
	case K_months: {
		uint32_t n;

		if (!number_parse(value, &n) || n > PURGE_NUMBER)
			return false;
		*(uint32_t *)p = n ? n | PURGE_MONTHS : 0;
		return true;
	}
	case K_level:
		return level_parse(value, p);
	case K_mysql:
		log_info("slurmdbd.conf: %s belongs to MySQL and is ignored: the database is a "
			 "file of our own",
			 k->name);
		return true;
	default:
		log_info("slurmdbd.conf: %s has no effect here", k->name);
		return true;
	}
}

/* A word, or words in quotes (a shell may read the file too); NULL: nothing is there.
 * any_word: a quote that is not closed at the end of a word is a letter. */
static char *value_take(char *p, bool any_word, char **rest)
{
	char quote;

	p += strspn(p, " \t");
	quote = *p == '"' || *p == '\'' ? *p : '\0';
	*rest = quote ? strchr(p + 1, quote) : NULL;
	if (any_word && (!*rest || ((*rest)[1] && !strchr(" \t", (*rest)[1]))))
		quote = '\0';
	if (!quote)
		*rest = p + strcspn(p, " \t");
	if (!*p || !*rest)
		return NULL;
	if (**rest)
		*(*rest)++ = '\0';
	*rest += strspn(*rest, " \t");
	return quote ? p + 1 : p;
}

static enum err line_read(struct settings *s, char *line, const char *path, unsigned number,
			  struct err_text *why)
{
	char *value = strchr(line, '='), *end;
	struct typed_odd odd;
	bool secret;

	if (typed_odd(line, &odd))
		log_error("%s:%u: has a character U+%04X, which is taken as a letter and not as "
			  "'%c'", path, number, odd.code, odd.meant);

	line += strspn(line, " \t");
	if (!*line)
		return E_OK;
	if (!value)
		return err_set(why, E_FAIL, "%s:%u: no key=value: %s", path, number, line);
	for (end = value; end > line && isspace((unsigned char)end[-1]); end--)
		;
	*end = '\0';
	secret = !strcasecmp(line, "StoragePass");
	value = value_take(value + 1, secret, &end);
	if (!value)
		return err_set(why, E_FAIL, "%s:%u: %s= has no value: leave the line out, or write "
			       "%s=\"\"", path, number, line, line);
	if (*end)
		return err_set(why, E_FAIL, "%s:%u: more than one value for %s: '%s'", path, number,
			       line, secret ? "..." : end);
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (!strcasecmp(line, keys[i].name))
			return value_store(s, &keys[i], value)
				   ? E_OK
				   : err_set(why, E_FAIL, "%s:%u: invalid value for %s: '%s'", path,
					     number, keys[i].name, value);
	return err_set(why, E_FAIL, "%s:%u: Parsing error at unrecognized key: %s", path, number,
		       line);
}

static void private_data(struct settings *s)
{
	static const struct {
		const char *name;
		uint32_t bit;
	} words[] = {
		{ "account", PRIVATE_ACCOUNTS }, { "job", PRIVATE_JOBS },
		{ "event", PRIVATE_EVENTS },     { "reservation", PRIVATE_RESERVATIONS },
		{ "usage", PRIVATE_USAGE },      { "user", PRIVATE_USERS },
		{ "all", UINT32_MAX },
	};

	for (size_t i = 0; s->private_data && i < sizeof words / sizeof words[0]; i++)
		if (strcasestr(s->private_data, words[i].name))
			s->hide |= words[i].bit;
}

static void archive_flags(struct settings *s)
{
	uint32_t *age[] = { &s->purge_event,   &s->purge_job,  &s->purge_jobscript,
			    &s->purge_jobenv,  &s->purge_resv, &s->purge_step,
			    &s->purge_suspend, &s->purge_txn,  &s->purge_usage };
	bool yes[] = { s->archive_event,   s->archive_job,  s->archive_jobscript,
		       s->archive_jobenv,  s->archive_resv, s->archive_step,
		       s->archive_suspend, s->archive_txn,  s->archive_usage };

	for (int i = 0; i < 9; i++)
		if (*age[i] && yes[i])
			*age[i] |= PURGE_ARCHIVE;
}

/* Told at start, not at night when the first records are old.  Where none ever is, a place that
 * was not made yet keeps nobody from his accounts. */
static enum err archive_places(struct settings *s, struct err_text *why)
{
	uint32_t ages = s->purge_event | s->purge_job | s->purge_jobscript | s->purge_jobenv |
			s->purge_resv | s->purge_step | s->purge_suspend | s->purge_txn |
			s->purge_usage;
	struct stat st;

	if (s->archive_script && (stat(s->archive_script, &st) < 0 || !S_ISREG(st.st_mode) ||
				  access(s->archive_script, X_OK) < 0)) {
		if (ages)
			return err_set(why, E_FAIL, "ArchiveScript=%s is no program that can be run",
				       s->archive_script);
		log_error("ArchiveScript=%s is no program that can be run, and is not called",
			  s->archive_script);
		s->archive_script = NULL;
	}
	if (!stat(s->archive_dir, &st) && S_ISDIR(st.st_mode))
		return E_OK;
	if (ages & PURGE_ARCHIVE && !s->archive_script)
		return err_set(why, E_FAIL, "ArchiveDir=%s is no directory", s->archive_dir);
	log_error("ArchiveDir=%s is no directory: \"sacctmgr archive dump\" needs one",
		  s->archive_dir);
	return E_OK;
}

static const char *database_path(struct settings *s)
{
	const char *slash = s->log_file ? strrchr(s->log_file, '/') : NULL;

	if (s->storage_loc[0] == '/')
		return s->storage_loc;
	if (slash)
		return arena_printf(&s->mem, "%.*s/" FILE_NAME, (int)(slash - s->log_file),
				    s->log_file);
	return DEFAULT_DIR "/" FILE_NAME;
}

static enum err settings_settle(struct settings *s, const struct stat *st, const char *path,
				struct err_text *why)
{
	struct passwd *pw = getpwnam(s->slurm_user);
	char *end;

	s->slurm_uid = pw ? pw->pw_uid : (uid_t)strtoul(s->slurm_user, &end, 10);
	if (!pw && (end == s->slurm_user || *end))
		return err_set(why, E_FAIL, "Invalid user for SlurmUser %s", s->slurm_user);
	if (st->st_uid && st->st_uid != s->slurm_uid)
		return err_set(why, E_FAIL, "%s owned by %u not SlurmUser(%u) or root", path,
			       (unsigned)st->st_uid, (unsigned)s->slurm_uid);
	if (!strcmp(s->storage_type, "accounting_storage/slurmdbd"))
		return err_set(why, E_FAIL, "StorageType=%s is invalid in slurmdbd.conf",
			       s->storage_type);
	if (words_have(s->parameters, "replicate"))
		return err_set(why, E_FAIL, "Parameters=replicate is not served: several slurmctld keep the "
			       "accounts together where there is no slurmdbd.conf");
	if (!s->dbd_addr)
		s->dbd_addr = s->dbd_host;
	private_data(s);
	archive_flags(s);
	s->database = database_path(s);
	return archive_places(s, why);
}

/* Without the comment and the line's end; false: it goes on with the next one.  A backslash makes
 * the character behind it an ordinary one. */
static bool line_clean(char *text)
{
	char *to = text, *end;

	for (const char *p = text; *p && *p != '#' && *p != '\r' && *p != '\n'; p++) {
		if (*p == '\\' && p[1 + strspn(p + 1, " \t\r\n")] == '\0') {
			*to = '\0';
			return false;
		}
		p += *p == '\\';
		*to++ = *p;
	}
	for (end = to; end > text && isspace((unsigned char)end[-1]); end--)
		;
	*end = '\0';
	return true;
}

static enum err file_read(struct settings *s, const char *path, FILE *in, int depth,
			  struct err_text *why);

static enum err file_include(struct settings *s, const char *from, unsigned number, const char *name,
			     int depth, struct err_text *why)
{
	const char *slash = strrchr(from, '/'), *path = name;
	enum err e;
	FILE *in;

	if (*name != '/' && slash)
		path = arena_printf(&s->mem, "%.*s/%s", (int)(slash - from), from, name);
	in = depth < INCLUDES ? fopen(path, "re") : NULL;
	if (!in)
		return err_set(why, E_FAIL, "%s:%u: Include %s: %s", from, number, name,
			       depth < INCLUDES ? strerror(errno) : "too many, one in the other");
	e = file_read(s, path, in, depth + 1, why);
	fclose(in);
	return e;
}

static enum err file_read(struct settings *s, const char *path, FILE *in, int depth,
			  struct err_text *why)
{
	char *line = NULL, *whole = mem_strdup("");
	unsigned number = 0;
	size_t cap = 0;
	enum err e = E_OK;

	while (!e && getline(&line, &cap, in) > 0) {
		char *text = (char *)(uintptr_t)typed_begin(line), *all;
		bool ends;

		number++;
		if (typed_lone_cr(text)) {
			e = err_set(why, E_FAIL, "%s:%u: ends in CR alone: save the file with line "
				    "ends of Unix", path, number);
			break;
		}
		ends = line_clean(text);
		all = mem_printf("%s%s", whole, text);
		free(whole);
		whole = all;
		if (!ends)
			continue;
		if (!strncasecmp(whole, "include", 7) && (whole[7] == ' ' || whole[7] == '\t'))
			e = file_include(s, path, number, whole + 7 + strspn(whole + 7, " \t"), depth, why);
		else
			e = line_read(s, whole, path, number, why);
		*whole = '\0';
	}
	free(line);
	free(whole);
	return e;
}

enum err settings_read(struct settings *s, const char *path, struct err_text *why)
{
	FILE *in = fopen(path, "re");
	struct stat st;
	enum err e = E_OK;

	settings_init(s);
	s->file = arena_strdup(&s->mem, path);
	if (!in || fstat(fileno(in), &st) < 0) {
		err_set(why, (enum err)errno, "unable to read \"%s\": %m", path);
		if (in)
			fclose(in);
		return E_FAIL;
	}
	if ((st.st_mode & 0777) != 0600 && (st.st_mode & 0777) != 0640)
		e = err_set(why, E_FAIL, "slurmdbd.conf file %s should be 600 or 640 but is %o",
			    path, st.st_mode & 0777);
	e = e ? e : file_read(s, path, in, 0, why);
	fclose(in);
	return e ? e : settings_settle(s, &st, path, why);
}
