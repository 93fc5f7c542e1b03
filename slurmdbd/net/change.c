/* SPDX-License-Identifier: Apache-2.0
 *
 * See change.h.  Records of one type go into one object, in the order in which types
 * were first met: a user before his associations, as stock sends them. */
#include "slurmdbd/net/change.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "auth/rpc.h"
#include "slurmdbd/net/service_i.h"
#include "wire/base/log.h"
#include "wire/proto/assoc.h"
#include "wire/proto/base.h"
#include "wire/proto/dbd_rec.h"

#define PUSH_MS 5000

/* Where records of a type are inside an update object. */
static const struct place {
	const struct wire_desc *desc;
	size_t list, count;
} places[] = {
#define AT(desc, list)                                                                             \
	{                                                                                          \
		&desc##_desc, offsetof(struct slurmdb_update_object, list),                        \
		    offsetof(struct slurmdb_update_object, list##_count)                           \
	}
	[CHANGE_ADD_USER] = AT(slurmdb_user_rec, users),
	[CHANGE_ADD_ASSOC] = AT(slurmdb_assoc_rec, assocs),
	[CHANGE_ADD_COORD] = AT(slurmdb_user_rec, users),
	[CHANGE_MODIFY_USER] = AT(slurmdb_user_rec, users),
	[CHANGE_MODIFY_ASSOC] = AT(slurmdb_assoc_rec, assocs),
	[CHANGE_REMOVE_USER] = AT(slurmdb_user_rec, users),
	[CHANGE_REMOVE_ASSOC] = AT(slurmdb_assoc_rec, assocs),
	[CHANGE_REMOVE_COORD] = AT(slurmdb_user_rec, users),
	[CHANGE_ADD_QOS] = AT(slurmdb_qos_rec, qos),
	[CHANGE_REMOVE_QOS] = AT(slurmdb_qos_rec, qos),
	[CHANGE_MODIFY_QOS] = AT(slurmdb_qos_rec, qos),
	[CHANGE_ADD_WCKEY] = AT(slurmdb_wckey_rec, wckeys),
	[CHANGE_REMOVE_WCKEY] = AT(slurmdb_wckey_rec, wckeys),
	[CHANGE_MODIFY_WCKEY] = AT(slurmdb_wckey_rec, wckeys),
	[CHANGE_REMOVE_ASSOC_USAGE] = AT(slurmdb_assoc_rec, assocs),
	[CHANGE_ADD_RES] = AT(slurmdb_res_rec, res),
	[CHANGE_REMOVE_RES] = AT(slurmdb_res_rec, res),
	[CHANGE_MODIFY_RES] = AT(slurmdb_res_rec, res),
	[CHANGE_ADD_TRES] = AT(slurmdb_tres_rec, tres),
	[CHANGE_FEDERATIONS] = { NULL, 0, 0 },
#undef AT
};

static struct slurmdb_update_object *object_of(struct changes *c, enum change_type type)
{
	struct slurmdb_update_object *o;

	for (uint32_t i = 0; i < c->count; i++)
		if (c->object[i].type == type)
			return &c->object[i];
	c->object = mem_realloc(c->object, (c->count + 1) * sizeof *c->object);
	o = &c->object[c->count++];
	wire_init(&slurmdb_update_object_desc, o);
	o->type = (uint16_t)type;
	return o;
}

void change_add(struct changes *c, enum change_type type, const void *rec)
{
	struct slurmdb_update_object *o = object_of(c, type);
	const struct place *p = &places[type];
	uint32_t *count;
	char **list, *more;

	if (!p->desc || !rec)
		return;
	list = (char **)((char *)o + p->list);
	count = (uint32_t *)((char *)o + p->count);
	/* grows by doubling: a load of ten thousand users is one object */
	if (!(*count & (*count - 1))) {
		more = arena_alloc(&c->mem, (*count ? *count * 2 : 1) * p->desc->size);
		if (*count)
			memcpy(more, *list, *count * p->desc->size);
		*list = more;
	}
	wire_copy(p->desc, *list + *count * p->desc->size, rec, &c->mem);
	++*count;
}

void changes_clear(struct changes *c)
{
	arena_fini(&c->mem);
	free(c->object);
	*c = (struct changes){ 0 };
}

void changes_move(struct changes *c, struct changes *from)
{
	if (!c->count) {
		changes_clear(c);
		*c = *from;
		*from = (struct changes){ 0 };
		return;
	}
	for (uint32_t i = 0; i < from->count; i++) {
		const struct slurmdb_update_object *o = &from->object[i];
		const struct place *p = &places[o->type];
		uint32_t n = p->desc ? *(const uint32_t *)((const char *)o + p->count) : 0;

		if (!n)
			change_add(c, (enum change_type)o->type, NULL);
		for (uint32_t k = 0; k < n; k++)
			change_add(c, (enum change_type)o->type,
				   *(char *const *)((const char *)o + p->list) + k * p->desc->size);
	}
	changes_clear(from);
}

struct target {
	const char *host, *cluster;
	uint16_t port;
	enum wire_version version;
};

static void target_push(struct service *s, const struct target *t, const struct changes *c)
{
	struct accounting_update_msg m = { .count = c->count, .objects = c->object };
	struct wire_header h = { .flags = WIRE_FLAG_GLOBAL_AUTH_KEY };
	struct err_text why = { "" };
	struct wire_out o = { 0 };
	struct arena mem = { 0 };
	struct wire_addr addr;
	uint8_t *bytes;
	size_t len;
	int fd = -1;
	enum err e = rpc_resolve(t->host, t->port, &addr);

	if (!e)
		e = rpc_frame_build(s->auth, &h, t->version, AUTH_ANY_UID, ACCOUNTING_UPDATE_MSG,
				    &m, &o, &why);
	if (!e && (fd = rpc_connect(&addr, PUSH_MS)) < 0)
		e = E_COMMUNICATIONS_CONNECTION_ERROR;
	if (!e)
		e = rpc_send(fd, o.base, o.len, PUSH_MS);
	if (!e)
		e = rpc_recv(fd, &mem, &bytes, &len, PUSH_MS);
	if (e)
		log_error("update cluster: %s to %s at %s(%u)", why.text[0] ? why.text : err_str(e),
			  t->cluster, t->host, t->port);
	if (fd >= 0)
		close(fd);
	arena_fini(&mem);
	wire_out_fini(&o);
}

/* As stock: every controller that has registered and not said good-bye, also when its
 * connection is gone since we were started anew. */
static uint32_t targets_find(struct service *s, struct target **out, struct arena *mem)
{
	struct db *db = service_reader_take(s, NULL);
	uint32_t n = 0, cap = 0;
	struct query q;

	*out = NULL;
	if (!db)
		return 0;
	query_begin(&q, db,
		    "SELECT name, control_host, control_port, rpc_version FROM cluster WHERE"
		    " deleted=0 AND control_port<>0");
	query_int(&q, " AND NOT flags & ", CLUSTER_FLAG_EXTERNAL);      /* it would take our accounts for its own */
	while (query_next(&q)) {
		struct target *t;

		if (n == cap) {
			cap = cap ? cap * 2 : 4;
			*out = mem_realloc(*out, cap * sizeof **out);
		}
		t = &(*out)[n];
		t->cluster = arena_strdup(mem, query_text(&q, 0));
		t->host = arena_strdup(mem, query_text(&q, 1));
		t->port = (uint16_t)query_col(&q, 2);
		if (wire_version_of_daemon((uint16_t)query_col(&q, 3), &t->version))
			n++;
	}
	query_end(&q);
	service_reader_give(s, db, NULL);
	return n;
}

void changes_push(struct service *s, const struct changes *c)
{
	struct arena mem = { 0 };
	struct target *t;
	uint32_t n;

	if (!c->count)
		return;
	n = targets_find(s, &t, &mem);
	for (uint32_t i = 0; i < n; i++)
		target_push(s, &t[i], c);
	free(t);
	arena_fini(&mem);
}
