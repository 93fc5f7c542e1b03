/* SPDX-License-Identifier: Apache-2.0
 *
 * Text of the PMI protocols.  It comes from programs of the user: nothing about its
 * form is taken for granted. */
#include "slurmd/stepd/mpi/pmi_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "wire/base/mem.h"
#include "wire/proto/mpi.h"

static const char *text_find(const char *in, size_t len, const char *what)
{
	return memmem(in, len, what, strlen(what));
}

size_t pmi_text_cut(const char *in, size_t len, int version)
{
	const char *end;
	size_t n = 0;

	if (version == 2) {
		if (len < PMI_HEAD)
			return 0;
		for (size_t i = 0; i < PMI_HEAD && in[i] != ' '; i++) {
			if (in[i] < '0' || in[i] > '9')
				return (size_t)-1;
			n = n * 10 + (size_t)(in[i] - '0');
		}
		if (!n)
			return (size_t)-1;
		return len >= PMI_HEAD + n ? PMI_HEAD + n : 0;
	}
	/* a request of several lines says where it ends */
	if (len >= 5 && !memcmp(in, "mcmd=", 5))
		end = text_find(in, len, "endcmd\n");
	else
		end = memchr(in, '\n', len);
	if (!end)
		return len > PMI_REQUEST_MAX ? (size_t)-1 : 0;
	return (size_t)(end - in) + (*end == '\n' ? 1 : strlen("endcmd\n"));
}

char *pmi_text_get(const char *text, const char *name, int version)
{
	const char *between = version == 2 ? ";" : " \n";
	size_t n = strlen(name);

	while (*text) {
		size_t len = strcspn(text, between);

		if (len > n && text[n] == '=' && !strncmp(text, name, n))
			return mem_strndup(text + n + 1, len - n - 1);
		text += len;
		text += strspn(text, between);
	}
	return NULL;
}

/* --- MPI_Comm_spawn --- */

enum spawn_word { WORD_PATH, WORD_TASKS, WORD_ARG, WORD_KNOWN_NAME, WORD_KNOWN_VALUE, WORD_INFO_NAME, WORD_INFO_VALUE, WORD_OTHER };

/* In PMI-1 and in PMI-2.  From WORD_ARG on a number follows. */
static const char *const spawn_words[WORD_OTHER][2] = {
	{ "execname", "subcmd" }, { "nprocs", "maxprocs" }, { "arg", "argv" }, { "preput_key_", "ppkey" },
	{ "preput_val_", "ppval" }, { "info_key_", "infokey" }, { "info_val_", "infoval" },
};

static enum spawn_word spawn_word_of(const char *name, int version)
{
	for (enum spawn_word w = 0; w < WORD_OTHER; w++) {
		size_t n = strlen(spawn_words[w][version - 1]);

		if (!strncmp(name, spawn_words[w][version - 1], n) && (w < WORD_ARG ? !name[n] : name[n] >= '0' && name[n] <= '9'))
			return w;
	}
	return WORD_OTHER;
}

/* Ends the pair at *text, in place, and moves on to the next.  Values may have blanks; PMI-2 writes a semicolon twice. */
static char *spawn_pair_cut(char **text, int version)
{
	char end = version == 2 ? ';' : '\n', *pair = *text, *from = pair, *to = pair;

	for (; *from && (*from != end || (version == 2 && from[1] == end)); from++) {
		from += *from == end;
		*to++ = *from;
	}
	*text = from + (*from != '\0');
	*to = '\0';
	return pair;
}

static bool pairs_are_whole(const struct pmi_pair *v, uint32_t count)
{
	while (count && v[count - 1].value)
		count--;
	return !count;
}

static bool spawn_is_whole(const struct pmi_spawn *m)
{
	for (const struct pmi_program *p = m->programs; p < m->programs + m->programs_count; p++)
		if (!p->path || !*p->path || !p->tasks || p->tasks > INT32_MAX || !pairs_are_whole(p->info, p->info_count))
			return false;
	return m->programs_count && pairs_are_whole(m->known, m->known_count);
}

bool pmi_text_spawn_goes_on(const char *text)
{
	const char *all = strstr(text, "\ntotspawns="), *so_far = strstr(text, "\nspawnssofar=");

	return all && so_far && atol(strchr(so_far, '=') + 1) < atol(strchr(all, '=') + 1);
}

bool pmi_text_spawn(const char *text, int version, struct arena *mem, struct pmi_spawn *out)
{
	char *rest = arena_strdup(mem, text);
	size_t most = strlen(text) / strlen("arg1=") + 1;       /* of anything: no pair that counts is shorter */
	struct pmi_spawn m = { .programs = arena_zalloc(mem, (most + 1) * sizeof(*m.programs)), .known = arena_zalloc(mem, most * sizeof(*m.known)) };
	struct pmi_program *p = &m.programs[most];              /* takes what stands before the first program */

	p->args = arena_alloc(mem, most * sizeof(*p->args));
	p->info = arena_zalloc(mem, most * sizeof(*p->info));
	while (*rest) {
		char *name = spawn_pair_cut(&rest, version), *value = strchr(name, '=');

		if (!value)
			continue;
		*value++ = '\0';
		if (streq(name, version == 2 ? "subcmd" : "mcmd")) {
			m.programs[m.programs_count] = (struct pmi_program){ .args = p->args + p->args_count, .info = p->info + p->info_count };
			p = &m.programs[m.programs_count++];
		}
		switch (spawn_word_of(name, version)) {
		case WORD_PATH:
			p->path = value;
			break;
		case WORD_TASKS:
			p->tasks = (uint32_t)atoi(value);
			break;
		case WORD_ARG:
			p->args[p->args_count++] = value;
			break;
		case WORD_KNOWN_NAME:
			if (m.programs_count < 2)       /* PMI-1 repeats them for each program */
				m.known[m.known_count++].name = value;
			break;
		case WORD_KNOWN_VALUE:
			if (m.programs_count < 2 && m.known_count)
				m.known[m.known_count - 1].value = value;
			break;
		case WORD_INFO_NAME:
			p->info[p->info_count++].name = value;
			break;
		case WORD_INFO_VALUE:
			if (p->info_count)
				p->info[p->info_count - 1].value = value;
			break;
		case WORD_OTHER:
			break;
		}
	}
	if (!spawn_is_whole(&m))
		return false;
	*out = m;
	return true;
}

void pmi_text_put(struct strbuf *out, int version, const char *cmd, const char *const *pairs)
{
	const char *between = version == 2 ? ";" : " ";
	struct strbuf b = {0};

	strbuf_printf(&b, "cmd=%s", cmd);
	for (; pairs[0]; pairs += 2)
		if (pairs[1])
			strbuf_printf(&b, "%s%s=%s", between, pairs[0], pairs[1]);
	strbuf_add(&b, version == 2 ? ";" : "\n");
	if (version == 2)
		strbuf_printf(out, "%-6zu", b.len);
	strbuf_addn(out, b.s, b.len);
	strbuf_fini(&b);
}
