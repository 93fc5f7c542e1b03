/* SPDX-License-Identifier: Apache-2.0
 *
 * See own_dir.h. */
#include "slurmd/site/own_dir.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "wire/base/log.h"
#include "wire/base/sluid.h"
#include "wire/base/strbuf.h"

/* The words of options that are flags; the others, which tmpfs reads, go to *data. */
static unsigned long flags_of(const char *options, struct strbuf *data)
{
	static const struct { const char *word; unsigned long flag; } known[] = {
		{ "noatime", MS_NOATIME }, { "nodev", MS_NODEV }, { "nodiratime", MS_NODIRATIME }, { "noexec", MS_NOEXEC },
		{ "nosuid", MS_NOSUID }, { "relatime", MS_RELATIME }, { "ro", MS_RDONLY }, { NULL, 0 },
	};
	char *words = mem_strdup(options ? options : ""), *save = NULL;
	unsigned long flags = 0;

	for (const char *w = strtok_r(words, ", ", &save); w; w = strtok_r(NULL, ", ", &save)) {
		size_t i = 0;

		while (known[i].word && strcasecmp(known[i].word, w))
			i++;
		flags |= known[i].flag;
		if (!known[i].word) {
			strbuf_sep(data, ",");
			strbuf_add(data, w);
		}
	}
	free(words);
	return flags;
}

static char *name_expand(const char *name, const struct namespace_job *j)
{
	struct strbuf b = { 0 };
	char sluid[SLUID_TEXT];

	for (const char *p = name; *p; p++)
		if (*p != '%' || !p[1] || !strchr("jSu", p[1]))
			strbuf_addc(&b, *p);
		else if (*++p == 'j')
			strbuf_printf(&b, "%u", j->job_id);
		else
			strbuf_add(&b, *p == 'u' ? j->user : sluid_text(j->sluid, sluid));
	return strbuf_take(&b);
}

/* From the first name with a % on the path may be the user's to change, and no link is followed: with a directory of
 * his own over /etc he would be root. */
static int target_open(const char *path, const struct namespace_job *j)
{
	int flags = O_PATH | O_DIRECTORY | O_CLOEXEC, fd = open("/", flags);
	char *names = mem_strdup(path), *save = NULL;

	for (const char *w = strtok_r(names, "/", &save); w && fd >= 0; w = strtok_r(NULL, "/", &save)) {
		char *name = name_expand(w, j);
		int above = fd;

		flags |= strchr(w, '%') ? O_NOFOLLOW : 0;
		fd = openat(above, name, flags);
		close(above);
		free(name);
	}
	free(names);
	return fd;
}

/* A bind mount has the flags of its source.  What the node's file system forbids stays forbidden. */
static bool source_restrict(const char *source, unsigned long flags)
{
	struct statvfs v;

	if (statvfs(source, &v) || mount(source, source, NULL, MS_BIND, NULL))
		return false;
	flags |= (v.f_flag & ST_NOSUID ? MS_NOSUID : 0) | (v.f_flag & ST_NODEV ? MS_NODEV : 0) | (v.f_flag & ST_NOEXEC ? MS_NOEXEC : 0);
	return mount(NULL, source, NULL, MS_BIND | MS_REMOUNT | flags, NULL) == 0;
}

bool own_dir_mount(const struct conf_own_dir *d, const char *source, const struct namespace_job *j)
{
	struct strbuf data = { 0 };
	int fd = target_open(d->path, j);
	unsigned long flags;
	char target[40];
	bool good;

	if (fd < 0)
		return false;
	flags = flags_of(d->options, &data);
	if (data.s && !d->tmpfs)
		log_error("namespace.yaml: the options %s have no effect on %s, which is no tmpfs", data.s, d->path);
	(void)snprintf(target, sizeof target, "/proc/self/fd/%d", fd);
	if (d->tmpfs)
		good = mount("tmpfs", target, "tmpfs", flags | MS_NOSUID | MS_NODEV, data.s) == 0;
	else
		good = (!flags || source_restrict(source, flags)) && mount(source, target, NULL, MS_BIND, NULL) == 0;
	strbuf_fini(&data);
	close(fd);
	return good;
}
