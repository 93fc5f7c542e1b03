/* SPDX-License-Identifier: Apache-2.0
 *
 * The lines in which a job asks for a buffer. */
#include <ctype.h>

#include "slurmctld/burst/calls.h"
#include "slurmctld/net/user_names.h"

static const char *kept(struct strbuf *b, struct arena *mem)
{
	const char *text = arena_strdup(mem, b->s);

	strbuf_fini(b);
	return text;
}

static bool begins_component(const char *line, size_t len)
{
	size_t head = !strncmp(line, "#SBATCH", 7) ? 7 : !strncmp(line, "#SLURM", 6) ? 6 : len;
	const char *word = line + head + strspn(line + head, " \t");

	return !strncasecmp(word, "hetjob", 6) || !strncasecmp(word, "packjob", 7);
}

const char *lines_of_script(const char *script, const char *directive, const char **rest, struct arena *mem)
{
	size_t head = strlen(directive), len;
	struct strbuf b = { 0 };
	bool goes_on = false;           /* the line before has ended in a backslash */
	bool over = false;
	const char *s;

	for (s = script; !over && *(s += strspn(s, "\n")) == '#'; s += len) {
		size_t from = goes_on ? head : 0;

		len = strcspn(s, "\n");
		over = rest && begins_component(s, len);
		if (strncmp(s, directive, head) != 0) {
			goes_on = false;
			continue;
		}
		if (!goes_on)
			strbuf_sep(&b, "\n");
		else if (isspace((unsigned char)b.s[b.len - 1]))
			from += strspn(s + from, " \t");
		goes_on = len > head && s[len - 1] == '\\';
		strbuf_addn(&b, s + from, len - from - goes_on);
	}
	if (rest)
		*rest = s;
	return kept(&b, mem);
}

const char *lines_into_script(const char *script, const char *lines, struct arena *mem)
{
	size_t first = strcspn(script, "\n");

	return arena_printf(mem, "%.*s\n%s%s", (int)first, script, lines, script + first);
}

/* slurm_bb_job_process has not seen these texts in the lines, so they must not begin another. */
static void text_add(struct strbuf *b, const char *text)
{
	for (; text && *text; text++)
		strbuf_addn(b, iscntrl((unsigned char)*text) ? "_" : text, 1);
}

static void value_add(struct strbuf *b, const struct job *j, char letter)
{
	char user[256];

	switch (letter) {
	case '%':
		strbuf_addc(b, '%');
		break;
	case 'A':
		strbuf_addu(b, j->array_job_id);
		break;
	case 'a':
		strbuf_addu(b, j->array_task_id);
		break;
	case 'b':
		strbuf_addu(b, j->array_task_id % 10);
		break;
	case 'd':
		text_add(b, job_str(j, JS_WORK_DIR));
		break;
	case 'j':
		strbuf_addu(b, j->id);
		break;
	case 'u':
		uname_of(j->uid, user, sizeof user);
		text_add(b, user);
		break;
	case 'x':
		text_add(b, job_str(j, JS_NAME));
		break;
	default:
		break;
	}
}

const char *lines_as_script(const struct job *j, bool filled, struct arena *mem)
{
	struct strbuf b = { 0 };

	strbuf_add(&b, filled ? "#!/bin/sh\n" : "#!/bin/bash\n");
	for (const char *s = job_str(j, JS_BURST_BUFFER); s && *s; s++) {
		filled &= strncmp(s, "\\\\", 2) != 0;   /* what follows two backslashes stays */
		if (filled && *s == '%' && s[1] && s[1] != '\n')
			value_add(&b, j, *++s);
		else
			strbuf_addc(&b, *s);
	}
	strbuf_addc(&b, '\n');
	return kept(&b, mem);
}
