/* SPDX-License-Identifier: Apache-2.0
 *
 * slurmdbd.conf and dumps as they come from other systems: read right, or refused with the
 * cause and its line. */
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "slurmdbd/import/dump.h"
#include "slurmdbd/settings.h"
#include "wire/base/tap.h"

static char path[] = "/tmp/t_files.XXXXXX";

static void put(const char *text, size_t len)
{
	FILE *f = fopen(path, "w");

	if (!f || fwrite(text, 1, len, f) != len || fclose(f))
		abort();
}

static void settings_is(const char *text, const char *host, const char *wrong, const char *name)
{
	struct err_text why = { "" };
	struct settings s;
	enum err e;

	put(text, strlen(text));
	e = settings_read(&s, path, &why);
	ok(wrong ? e && strstr(why.text, wrong) : !e && streq(s.dbd_host, host), "%s: %s", name,
	   e ? why.text : s.dbd_host);
	settings_fini(&s);
}

static void test_settings(void)
{
	settings_is("# x\nDbdHost=db\n", "db", NULL, "as it should be");
	settings_is("\xef\xbb\xbf" "DbdHost=db\r\n", "db", NULL, "a byte order mark, CR LF");
	settings_is("DbdHost = \"db\" # ours\n", "db", NULL, "blanks and quotes");
	settings_is("DbdHost=db\nStoragePass='x7Gq\nStoragePass='ab'cd\n", "db", NULL, "passwords with quotes in them");
	settings_is("# x\rDbdHost=db\r", NULL, ":1: ends in CR alone", "CR alone");
	settings_is("DbdHost=db\nArchiveDir=/none\nArchiveScript=/none\n", "db", NULL,
		    "places for what is never archived");
	settings_is("DbdHost=db\nArchiveDir=/none\nArchiveJobs=yes\nPurgeJobAfter=1\n", NULL,
		    "ArchiveDir=/none is no directory", "an archive without a place");
	settings_is("DbdHost=db\nArchiveScript=/none\nPurgeJobAfter=1\n", NULL,
		    "ArchiveScript=/none is no program", "a script that is not there");
	settings_is("DbdHost=db\nDbdPort=-5\n", NULL, ":2: invalid value for DbdPort", "a number");
	settings_is("DbdAddr=x\nDbdHost= \n", NULL, ":2: DbdHost= has no value", "an empty value");
	settings_is("DbdHost=\"\"\n", "", NULL, "one that is empty on purpose");
	settings_is("DbdHost=db DbdPort=7\n", NULL, ":1: more than one value for DbdHost: 'DbdPort=7'",
		    "two keys in a line");
	settings_is("DbdHost=\\\n  db\nLogFile=a\\#b\n", "db", NULL, "a line that goes on, an escape");
	settings_is("DbdHost=db\nDisableArchiveAnalyze=yes\nHttpAuthParameters=jwks=/k\nSerializerParameters=pretty\nSerializerPlugins=json\n",
		    "db", NULL, "the keys of 26.11");
	settings_is("Include /none\n", NULL, ":1: Include /none: No such file", "a file that is not there");
}

static void test_include(void)
{
	char *outer = mem_printf("%s.outer", path);
	struct err_text why = { "" };
	struct settings s;
	FILE *f = fopen(outer, "w");

	put("DbdHost=db\n", 11);
	if (!f || fprintf(f, "DbdHost=no\nInclude %s\n", strrchr(path, '/') + 1) < 0 || fclose(f) ||
	    chmod(outer, 0600))
		abort();
	ok(!settings_read(&s, outer, &why) && streq(s.dbd_host, "db"), "Include: %s", why.text);
	settings_fini(&s);
	unlink(outer);
	free(outer);
}

#define TABLE "CREATE TABLE `t` (%s  `a` int,%s  `b` text%s);%sINSERT INTO `t` VALUES%s(1,'x'),%s(2,'y');%s"

static void dump_is(const char *text, size_t len, int rows, const char *wrong, const char *name)
{
	struct err_text why = { "" };
	struct dump d;
	int n = 0;

	put(text, len);
	if (!dump_open(&d, path, &why))
		while (dump_next(&d, &why))
			n += dump_value(&d, "b", 1).text != NULL;
	ok(n == rows && (wrong ? strstr(why.text, wrong) != NULL : !why.text[0]), "%s: %d rows, %s",
	   name, n, why.text);
	dump_close(&d);
}

static void test_dump(void)
{
	char text[512];

	for (int i = 0; i < 2; i++) {
		const char *n = i ? "\r\n" : "\n";

		snprintf(text, sizeof text, TABLE, n, n, n, n, n, n, n);
		dump_is(text, strlen(text), 2, NULL, i ? "Windows" : "Unix");
	}
	for (int i = 0; i < 4; i++) {
		static const char *const ends[] = {
			"-- MariaDB dump 10.19\n%s\n-- Dump completed on 2026\n",
			"/*!40111 SET @OLD_SQL_NOTES=@@SQL_NOTES */;\n%s\n/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;\n\n",
			"-- MySQL dump 10.13\n%s\n",
			"/*!40111 SET @OLD_SQL_NOTES=@@SQL_NOTES */;\n%s\n",
		};
		char all[1024];

		snprintf(all, sizeof all, ends[i], text);
		dump_is(all, strlen(all), 2, i < 2 ? NULL : "ends early",
			i < 2 ? "with its last line" : "cut short between two statements");
	}
	dump_is("\x1f\x8b\x08", 3, 0, "compressed", "gzip");
	dump_is("\xff\xfe-\0-\0", 6, 0, "UTF-16", "PowerShell");
	text[strlen(text) - 6] = '\0';
	dump_is(text, strlen(text), 1, "not as mysqldump writes it", "cut short");
}

int main(void)
{
	int fd = mkstemp(path);

	if (fd < 0 || fchmod(fd, 0600) || close(fd))
		return 1;
	test_settings();
	test_include();
	test_dump();
	unlink(path);
	return tap_done();
}
