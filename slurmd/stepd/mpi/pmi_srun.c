/* SPDX-License-Identifier: Apache-2.0
 *
 * Requests of the server of pmi2 to srun, one connection each.  May not: speak with tasks. */
#include "slurmd/stepd/mpi/pmi_srun.h"

#include <stdlib.h>
#include <unistd.h>

#include "slurmd/stepd/mpi/server.h"
#include "wire/proto/mpi.h"

enum pmi_srun_kind { SRUN_SPAWN = 2, SRUN_PUBLISH = 4, SRUN_UNPUBLISH, SRUN_LOOKUP };

/* Sends *body, and frees it.  The answer's texts are in mem. */
static enum err srun_ask(const struct step *s, enum pmi_srun_kind kind, struct wire_out *body, const struct wire_desc *desc,
			 void *answer, struct arena *mem)
{
	const struct pmi_srun_request m = { .kind = (uint16_t)kind, .body = { body->base, (uint32_t)body->len } };
	int fd = server_srun_connect(s, "SLURM_PMI2_SRUN_PORT");
	enum err e = fd < 0 ? E_COMMUNICATIONS_CONNECTION_ERROR : stepd_send(fd, &pmi_srun_request_desc, &m);

	if (!e)
		e = stepd_recv(fd, desc, answer, mem, (int)s->conf->messagetimeout * 1000);
	if (fd >= 0)
		close(fd);
	wire_out_fini(body);
	return e;
}

enum err pmi_srun_spawn(const struct step *s, const struct pmi_spawn *m, uint32_t *number, struct err_text *why)
{
	struct pmi_spawn_answer answer;
	struct wire_out body = { 0 };
	struct arena mem = { 0 };
	char *cred;
	enum err e = auth_sign(s->auth, s->uid, 0, 0, "", 0, &cred, why);

	if (e)
		return e;
	wire_cred_put(&body, auth_plugin(s->auth), cred);
	free(cred);
	wire_pack(&body, &pmi_spawn_desc, m, s->version);
	e = srun_ask(s, SRUN_SPAWN, &body, &pmi_spawn_answer_desc, &answer, &mem);
	arena_fini(&mem);
	if (e)
		return err_set(why, e, "no answer of srun: %s", err_str((int)e));
	if (answer.rc)
		return err_set(why, E_FAIL, "srun cannot start another srun");
	*number = answer.number;
	return E_OK;
}

enum err pmi_srun_publish(const struct step *s, const char *name, const char *port)
{
	struct pmi_name_answer answer;
	struct wire_out body = { 0 };
	struct arena mem = { 0 };
	enum err e;

	if (port)
		wire_pack(&body, &pmi_pair_desc, &(struct pmi_pair){ name, port }, s->version);
	else
		wire_pack(&body, &pmi_name_desc, &(struct pmi_name){ name }, s->version);
	e = srun_ask(s, port ? SRUN_PUBLISH : SRUN_UNPUBLISH, &body, &pmi_name_answer_desc, &answer, &mem);
	arena_fini(&mem);
	return e ? e : answer.rc ? E_FAIL : E_OK;
}

enum err pmi_srun_lookup(const struct step *s, const char *name, char **port)
{
	struct wire_out body = { 0 };
	struct arena mem = { 0 };
	struct pmi_name answer;
	enum err e;

	wire_pack(&body, &pmi_name_desc, &(struct pmi_name){ name }, s->version);
	e = srun_ask(s, SRUN_LOOKUP, &body, &pmi_name_desc, &answer, &mem);
	*port = e ? NULL : mem_strdup(answer.text);
	arena_fini(&mem);
	return e;
}
