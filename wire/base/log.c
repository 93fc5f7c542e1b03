/* SPDX-License-Identifier: Apache-2.0
 *
 * Log lines.  The only globals that change at run time are behind one mutex
 * (the file) or atomic (the levels).  Never allocates.
 *
 * Keeps: a process that was forked while another thread wrote a line can log:
 * the mutex is ours at that moment, and with it the C library's own lock of the
 * time zone, which is only taken by those who have it. */
#include "wire/base/log.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static char prog_name[64] = "sluice";
static char tag[64];
static char file_path[4096];
static int file_fd = -1, dir_fd = -1;
static pid_t follower;          /* who has opened dir_fd; its children close what they like */
static pthread_mutex_t file_lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic int level_stderr = LVL_INFO;
static _Atomic int level_file = LVL_QUIET;
static _Atomic int level_syslog = LVL_QUIET;
static _Atomic bool stderr_stamped;
static _Atomic(enum log_time) time_format;

/* Lines between log_keep() and log_kept_write(), each behind a byte with its level. */
static struct {
	_Atomic bool on;
	size_t len;
	unsigned lost;
	char text[64 << 10];
} kept;

static const char *const prefix[] = {
	[LVL_FATAL] = "fatal: ", [LVL_ERROR] = "error: ", [LVL_INFO] = "",
	[LVL_VERBOSE] = "", [LVL_DEBUG] = "debug:  ", [LVL_DEBUG2] = "debug2: ",
	[LVL_DEBUG3] = "debug3: ", [LVL_DEBUG4] = "debug4: ",
	[LVL_DEBUG5] = "debug5: ",
};

static void log_hold(void)
{
	pthread_mutex_lock(&file_lock);
}

static void log_release(void)
{
	pthread_mutex_unlock(&file_lock);
}

void log_init(const char *prog)
{
	static bool once;

	if (!once)
		(void)pthread_atfork(log_hold, log_release, log_release);
	once = true;
	(void)snprintf(prog_name, sizeof prog_name, "%s", prog);
}

const char *log_name(void)
{
	return prog_name;
}

void log_set_tag(const char *t)
{
	tag[0] = 0;
	if (t)
		(void)snprintf(tag, sizeof tag, "[%s] ", t);
}

void log_set_levels(enum log_level to_stderr, enum log_level to_file)
{
	level_stderr = to_stderr;
	level_file = to_file;
}

enum log_level log_level_file(void)
{
	return (enum log_level)level_file;
}

void log_use_syslog(unsigned asked, enum log_level otherwise)
{
	level_syslog = asked <= LVL_DEBUG5 ? (int)asked : (int)otherwise;
}

void log_stamp_stderr(bool on)
{
	stderr_stamped = on;
}

static int file_open(const char *path)
{
	return open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
}

int log_open_file(const char *path)
{
	int fd = -1;

	if (path && (fd = file_open(path)) < 0)
		return errno;
	pthread_mutex_lock(&file_lock);
	if (file_fd >= 0)
		close(file_fd);
	file_fd = fd;
	(void)snprintf(file_path, sizeof file_path, "%s", path ? path : "");
	pthread_mutex_unlock(&file_lock);
	return 0;
}

void log_reopen(void)
{
	pthread_mutex_lock(&file_lock);
	if (file_path[0]) {
		int fd = file_open(file_path);

		if (fd >= 0) {
			close(file_fd);
			file_fd = fd;
		}
	}
	pthread_mutex_unlock(&file_lock);
}

/* The directory is held open: the process may go where a user decides what the path means (a job's own /tmp). */
int log_file_fd(void)
{
	return file_fd;
}

void log_follow_rotation(void)
{
	char *slash = strrchr(file_path, '/'), dir[sizeof file_path];

	if (!slash)
		return;
	(void)snprintf(dir, sizeof dir, "%.*s", (int)(slash - file_path + 1), file_path);
	dir_fd = open(dir, O_PATH | O_DIRECTORY | O_CLOEXEC);
	follower = getpid();
}

static void file_follow(void)
{
	const char *slash = strrchr(file_path, '/');
	struct stat named, ours;
	int fd;

	if (!slash || getpid() != follower || fstatat(dir_fd, slash + 1, &named, AT_SYMLINK_NOFOLLOW) || fstat(file_fd, &ours) ||
	    named.st_ino == ours.st_ino || !S_ISREG(named.st_mode))
		return;
	fd = openat(dir_fd, slash + 1, O_WRONLY | O_APPEND | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (fd >= 0) {
		(void)dup3(fd, file_fd, O_CLOEXEC);
		close(fd);
	}
}

void log_set_time_format(enum log_time how)
{
	time_format = how < LOG_TIME_FORMATS ? how : LOG_TIME_ISO8601_MS;
}

bool log_wanted(enum log_level level)
{
	return (int)level <= level_stderr || (int)level <= level_file || (int)level <= level_syslog;
}

/* "[2026-11-20T14:00:00.123] " or as LogTimeFormat wants it; size is enough for all. */
static size_t log_stamp(char *out, size_t size)
{
	static const char *const format[] = {
		[LOG_TIME_ISO8601_MS] = "%Y-%m-%dT%H:%M:%S", [LOG_TIME_ISO8601] = "%Y-%m-%dT%H:%M:%S",
		[LOG_TIME_RFC5424_MS] = "%Y-%m-%dT%H:%M:%S", [LOG_TIME_RFC5424] = "%Y-%m-%dT%H:%M:%S",
		[LOG_TIME_SHORT] = "%b %d %H:%M:%S", [LOG_TIME_RFC3339] = "%Y-%m-%dT%H:%M:%SZ",
		[LOG_TIME_RFC5424_US] = "%Y-%m-%dT%H:%M:%S",
	};
	enum log_time how = time_format;
	struct timespec now;
	struct tm tm;
	size_t n = 1;
	char zone[8];

	if (how == LOG_TIME_OMIT)
		return 0;
	clock_gettime(CLOCK_REALTIME, &now);
	pthread_mutex_lock(&file_lock);
	if (how == LOG_TIME_RFC3339)
		gmtime_r(&now.tv_sec, &tm);
	else
		localtime_r(&now.tv_sec, &tm);
	pthread_mutex_unlock(&file_lock);
	out[0] = '[';
	if (how == LOG_TIME_CLOCK)
		n += (size_t)snprintf(out + n, size - n, "%ld", (long)clock());
	else if (how == LOG_TIME_THREAD_ID)
		n += (size_t)snprintf(out + n, size - n, "%d", (int)gettid());
	else
		n += strftime(out + n, size - n, format[how], &tm);
	if (how == LOG_TIME_ISO8601_MS || how == LOG_TIME_RFC5424_MS)
		n += (size_t)snprintf(out + n, size - n, ".%03ld", now.tv_nsec / 1000000);
	if (how == LOG_TIME_RFC5424_US)
		n += (size_t)snprintf(out + n, size - n, ".%06ld", now.tv_nsec / 1000);
	if ((how == LOG_TIME_RFC5424 || how == LOG_TIME_RFC5424_MS || how == LOG_TIME_RFC5424_US) &&
	    strftime(zone, sizeof zone, "%z", &tm) == 5)
		n += (size_t)snprintf(out + n, size - n, "%.3s:%s", zone, zone + 3);
	return n + (size_t)snprintf(out + n, size - n, "] ");
}

/* The socket does not stay open: children close descriptors, and their numbers are used again. */
static void syslog_line(enum log_level level, const char *text, size_t len)
{
	int priority = level == LVL_FATAL ? LOG_CRIT : level == LVL_ERROR ? LOG_ERR : level < LVL_DEBUG ? LOG_INFO : LOG_DEBUG;

	pthread_mutex_lock(&file_lock);
	openlog(prog_name, LOG_PID, LOG_DAEMON);
	syslog(priority, "%.*s", (int)len, text);
	closelog();
	pthread_mutex_unlock(&file_lock);
}

/* What others wrote from n on, a job's name for example, stays on its line.  Returns the length with the newline. */
static size_t line_finish(char *line, size_t n)
{
	for (; line[n]; n++)
		if (((unsigned char)line[n] < ' ' && line[n] != '\t') || line[n] == 0x7f)
			line[n] = '?';
	line[n] = '\n';
	return n + 1;
}

void log_aside(int fd, const char *text)
{
	char line[2048];
	size_t n = log_stamp(line, 64);

	(void)snprintf(line + n, sizeof line - n, "%s", text);
	if (write(fd, line, line_finish(line, n)) < 0)
		errno = 0;      /* a full disk must not stop us */
}

void log_keep(void)
{
	kept.on = true;
}

static void kept_add(enum log_level level, const char *text, size_t len)
{
	pthread_mutex_lock(&file_lock);
	if (kept.len + len + 2 > sizeof kept.text) {
		kept.lost++;
	} else {
		kept.text[kept.len] = (char)level;
		memcpy(kept.text + kept.len + 1, text, len);
		kept.len += len + 2;
	}
	pthread_mutex_unlock(&file_lock);
}

void log_kept_write(void)
{
	char more[80];

	if (!atomic_exchange(&kept.on, false) || file_fd < 0)
		return;
	for (const char *p = kept.text; p < kept.text + kept.len; p += strlen(p + 1) + 2)
		if (*p <= level_file)
			log_aside(file_fd, p + 1);
	(void)snprintf(more, sizeof more, "%u more lines of the start went to stderr alone", kept.lost);
	if (kept.lost && level_file >= LVL_ERROR)
		log_aside(file_fd, more);
}

static void log_vline(enum log_level level, const char *fmt, va_list ap)
{
	char line[8192];
	size_t n, head, body;
	int saved = errno;

	head = log_stamp(line, 64);
	body = head + (size_t)snprintf(line + head, sizeof tag, "%s", tag);
	n = body + (size_t)snprintf(line + body, 32, "%s", prefix[level]);
	errno = saved;
	(void)vsnprintf(line + n, sizeof line - n - 1, fmt, ap);
	n = line_finish(line, n);

	if (kept.on && ((int)level > level_file || file_fd < 0))
		kept_add(level, line + head, n - head - 1);
	if ((int)level <= level_file) {
		pthread_mutex_lock(&file_lock);
		if (dir_fd >= 0)
			file_follow();
		if (file_fd >= 0 && write(file_fd, line, n) < 0)
			errno = 0;      /* a full disk must not stop us */
		pthread_mutex_unlock(&file_lock);
	}
	if ((int)level <= level_stderr) {
		char out[sizeof line + 64];
		int k = stderr_stamped ?
			snprintf(out, sizeof out, "%.*s%.*s", (int)head, line,
				 (int)(n - body), line + body) :
			snprintf(out, sizeof out, "%s: %.*s", prog_name,
				 (int)(n - body), line + body);

		if (k > 0 && write(STDERR_FILENO, out, (size_t)k) < 0)
			errno = 0;
	}
	if ((int)level <= level_syslog)
		syslog_line(level, line + head, n - head - 1);
	errno = saved;
}

void log_line(enum log_level level, const char *fmt, ...)
{
	va_list ap;

	if (!log_wanted(level))
		return;
	va_start(ap, fmt);
	log_vline(level, fmt, ap);
	va_end(ap);
}

void log_user(const char *fmt, ...)
{
	char text[8192];
	va_list ap;
	size_t n;

	va_start(ap, fmt);
	(void)vsnprintf(text, sizeof text - 1, fmt, ap);
	va_end(ap);
	log_line(LVL_INFO, "%s", text);
	n = strlen(text);
	text[n] = '\n';
	if (level_stderr == LVL_ERROR && write(STDERR_FILENO, text, n + 1) < 0)
		errno = 0;
}

void log_fatal(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	log_vline(LVL_FATAL, fmt, ap);
	va_end(ap);
	exit(1);
}
