/* SPDX-License-Identifier: Apache-2.0
 *
 * scontrol update NodeName= Gres=: the text is all that the node has from then on.  Counts can be changed.  Devices
 * cannot: a node offers all of a name, or none. */
#include "slurmctld/core/node/nodes.h"
#include "slurmctld/core/place/node_view.h"

static uint64_t *units_new(struct core *c)
{
	return arena_zalloc(&c->scratch, (c->gres_type_count + 1) * sizeof(uint64_t));
}

static bool item_add(struct core *c, const char *item, uint64_t *units)
{
	uint64_t *one = units_new(c);

	if (gres_parse(c, item, one, NULL) != E_OK)
		return false;
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		units[t] += one[t];
	return true;
}

/* "gpu:a100:no_consume:4"; a type that no node has counts for its name, and so does a last word that is no number
 * ("gpu:x" is one GPU).  Other names are only shown. */
static void item_read(struct core *c, char *item, uint64_t *units)
{
	char *word = strstr(item, ":no_consume"), *count;

	if (word)
		memmove(word, word + 11, strlen(word + 11) + 1);
	word = strchr(item, ':');
	count = strrchr(item, ':');
	if (item_add(c, item, units) || !word)
		return;
	memmove(word, count, strlen(count) + 1);
	if (item_add(c, item, units))
		return;
	*word = '\0';
	(void)item_add(c, item, units);
}

uint64_t *gres_update_read(struct core *c, const char *text)
{
	uint64_t *units = units_new(c);

	for (const char *p = text; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, ",(");

		item_read(c, arena_strndup(&c->scratch, p, len), units);
		if (p[len] == '(')      /* (S:0,1) */
			p += strcspn(p, ")");
	}
	return units;
}

static bool is_device(const struct core *c, const struct node *n, uint32_t t)
{
	for (uint32_t i = 0; n->devices && i < n->devices->place_count; i++)
		if (gres_same_name(c, n->devices->place[i].type, t))
			return !conf_gres_shared(c->gres_name[t]);
	return streq(c->gres_name[t], "gpu");
}

static uint64_t *units_configured(struct core *c, const struct node *n)
{
	return gres_update_read(c, n->conf->gres);
}

enum err gres_update_check(struct core *c, const struct node *n, const uint64_t *units)
{
	const uint64_t *has = units_configured(c, n);

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		uint64_t want = gres_sum(c, t, units);

		if (want && is_device(c, n, t) && want != gres_sum(c, t, has))
			return E_INVALID_GRES;
		if (!want && n->gres[t].used)
			return E_NODES_BUSY;
	}
	return E_OK;
}

void gres_update_apply(struct core *c, struct node *n, const uint64_t *units)
{
	uint64_t *has = units_configured(c, n), *total = units_new(c);

	for (uint32_t t = 0; t < c->gres_type_count; t++) {
		/* "shard:8" means the node's shards, which may have the type of its GPUs */
		bool untyped = conf_gres_shared(c->gres_name[t]) && gres_is_bare(c, t);

		if (is_device(c, n, t))
			total[t] = gres_sum(c, t, units) ? has[t] : 0;
		else if (units[t])
			total[untyped ? gres_type_on(c, n, t, 0) : t] = units[t];
	}
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		n->gres[t].total = total[t];
	node_gres_apply(c, n);
	(void)node_devices_away(c, n);
}

void gres_update_again(struct core *c, struct node *n)
{
	const uint64_t *units;

	if (!n->gres_updated || streq(n->gres_text, n->conf->gres))
		return;
	units = gres_update_read(c, n->gres_text);
	if (gres_update_check(c, n, units) == E_OK)
		gres_update_apply(c, n, units);
}
