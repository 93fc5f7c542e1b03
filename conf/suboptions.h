/* SPDX-License-Identifier: Apache-2.0
 *
 * The words inside keys such as SchedulerParameters, a row each in
 * suboptions.def: CONF_SUB(schedulerparameters, bf_window).  They are read once,
 * with the file; nobody else looks for words in these keys. */
#ifndef CONF_SUBOPTIONS_H
#define CONF_SUBOPTIONS_H

#include "conf/conf.h"

enum conf_sub {
#define SUB(key, word, ...) CONF_SUB_##key##_##word,
#include "conf/suboptions.def"
#undef SUB
	CONF_SUB_COUNT
};
#define CONF_SUB(key, word) CONF_SUB_##key##_##word

/* What slurm.conf says of a word. */
struct conf_sub_value {
	bool set;               /* it is there, a number with a good value */
	int64_t number;         /* or the table's default */
	double real;
	const char *text;       /* behind "=", or NULL */
};

static inline bool conf_sub_set(const struct conf *c, enum conf_sub s)
{
	return c->subs[s].set;
}

/* Its number, or the table's default when it has none. */
static inline int64_t conf_sub_number(const struct conf *c, enum conf_sub s)
{
	return c->subs[s].number;
}

/* Of a REAL. */
static inline double conf_sub_real(const struct conf *c, enum conf_sub s)
{
	return c->subs[s].real;
}

/* Of a TEXT; "" when nothing is behind the word, NULL when it is not there. */
static inline const char *conf_sub_text(const struct conf *c, enum conf_sub s)
{
	return c->subs[s].text;
}

/* Is a refusal followed by a line that says what to change? */
static inline bool conf_hints(const struct conf *c)
{
	return conf_sub_set(c, CONF_SUB(slurmctldparameters, hints)) ||
	       !conf_sub_set(c, CONF_SUB(slurmctldparameters, no_hints));
}

static inline bool conf_has_imex(const struct conf *c)
{
	return c->switchtype && strstr(c->switchtype, "nvidia_imex");
}

/* MpiParams=ports=FIRST-LAST; false: not given, or no such range. */
bool conf_mpi_ports(const struct conf *c, uint32_t *first, uint32_t *last);

/* Reads the words of all keys into c->subs.  Tells, with the key's index in keys.def, of each
 * that nobody knows (and the nearest known one), that has no effect in our daemons, or whose
 * value is not what counts. */
typedef void conf_sub_tell(void *arg, uint32_t key, const char *text);
void conf_subs_read(struct conf *c, conf_sub_tell *tell, void *arg);

/* For the manual: the words of a key, in the table's order. */
struct conf_sub_row {
	const char *word, *unit;        /* unit NULL: it has no number */
	int64_t dflt;
	bool here, users;               /* has an effect in our daemons; user commands read it */
};
/* Row s when it belongs to that index in keys.def. */
bool conf_sub_row(uint32_t key, enum conf_sub s, struct conf_sub_row *out);

#endif
