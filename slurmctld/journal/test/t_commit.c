/* SPDX-License-Identifier: Apache-2.0
 *
 * The queue of commits without the daemon around it: effects are carried out, by a function of this
 * test, in the order of events and after the disk has their rows. */
#include <stdlib.h>
#include <unistd.h>

#include "slurmctld/core/internal.h"
#include "slurmctld/journal/commit.h"
#include "slurmctld/journal/journal.h"
#include "slurmctld/journal/lease.h"
#include "slurmctld/stats/stats.h"
#include "wire/base/tap.h"

#define JOBS 5

static const char conf_text[] =
	"ClusterName=t\nSlurmctldHost=h\nSlurmUser=root\n"
	"NodeName=n1 CPUs=2\nPartitionName=p Nodes=ALL Default=YES\n";

static struct ctld ctld;
static const char mark[] = "of this test";
static unsigned count, wrong;

static void carry_out(struct ctld *c, struct commit *o)
{
	if (o->eff.count && o->eff.v[0].text == mark) {
		wrong += o->eff.v[0].level != (int)count++;
		if (count == JOBS)
			loop_break(c->loop);
	}
	commit_drop(o);
}

static void after_mail(void *arg)
{
	commit_flush(arg);
}

static const struct ctld_above above = { .carry_out = carry_out };

static void job_make(uint32_t id)
{
	struct job *j = job_new();

	j->id = id;
	j->uid = 1000;
	job_str_set(j, JS_PARTITION, "p");
	job_str_set(j, JS_NAME, "kept");
	job_add(ctld.core, j);
	job_dirty(ctld.core, j);
}

/* One commit each, all but the first while the journal is busy. */
static void jobs_make(void)
{
	for (unsigned i = 0; i < JOBS; i++) {
		struct effects eff = { 0 };
		struct core_event ev = { .kind = EV_TICK };
		struct effect *e = effects_add(&eff, EFF_LOG);

		e->level = (int)i;
		e->text = mark;
		job_make(100 + i);
		commit_run(&ctld, &ev, NULL);
		commit_take(&ctld, &eff);
		commit_flush(&ctld);
	}
}

/* The journal's answer waits in the mailbox while the loop stands still. */
static void stall(void)
{
	sleep(3);
	ctld.core->wants_sched = true;
	commit_flush(&ctld);
	ok(ctld.core->wants_sched, "nothing is scheduled while the journal is stalled");
}

static enum err state_open(const char *dir, bool fresh, struct err_text *why)
{
	enum err e = core_new(ctld.conf, 1000, 1, &ctld.core, why);

	if (!e)
		e = journal_open(&ctld, dir, fresh, &ctld.journal, why);
	return e ? e : journal_load(ctld.journal, ctld.core, false, why);
}

int main(void)
{
	char dir[] = "/tmp/t_commit-XXXXXX", command[64];
	struct err_text why = { "" };
	struct conf_problems problems = { 0 };

	ok(mkdtemp(dir) && !conf_parse(conf_text, NULL, NULL, &ctld.conf, &problems),
	   "the configuration is read");
	ctld.above = &above;
	ctld.loop = loop_new();
	ctld.home = mailbox_new(ctld.loop, after_mail, &ctld);
	ctld.stats = stats_new();
	ok(!lease_open(dir, "h", 0, &ctld.lease, &why) && !lease_take_alone(ctld.lease, &why),
	   "the right to write is ours %s", why.text);
	ok(!state_open(dir, true, &why), "an empty journal is there %s", why.text);
	ctld.commits = commit_new(&ctld);
	ctld.active = true;
	jobs_make();
	ok(!count && !commit_idle(&ctld), "nothing is carried out before the disk has it");
	stall();
	loop_run(ctld.loop);
	ok(!ctld.core->wants_sched, "the scheduler goes on when the journal does");
	ok(count == JOBS && !wrong, "all %u are carried out in the order of events", JOBS);
	journal_close(ctld.journal);
	core_free(ctld.core);
	ok(!state_open(dir, false, &why) && ctld.core->job_count == JOBS,
	   "their jobs are in the journal (%u) %s", ctld.core->job_count, why.text);
	journal_close(ctld.journal);
	commit_free(ctld.commits);
	core_free(ctld.core);
	lease_close(ctld.lease);
	stats_free(ctld.stats);
	mailbox_free(ctld.home);
	loop_free(ctld.loop);
	conf_unref(ctld.conf);
	snprintf(command, sizeof command, "rm -r %s", dir);
	return system(command) || tap_done();
}
