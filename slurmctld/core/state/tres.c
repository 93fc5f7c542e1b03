/* SPDX-License-Identifier: Apache-2.0
 *
 * See tres.h.  Lists of resources are kept as the text that users see; limits, billing and the
 * accounting database want numbers. */
#include "slurmctld/core/state/license.h"
#include "slurmctld/core/state/tres.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "slurmctld/core/state/burst.h"
#include "slurmctld/core/state/records.h"
#include "wire/base/strbuf.h"

#define MAX_TRES BIT(1)                 /* PriorityFlags */
#define MAX_TRES_GRES BIT(11)

void tres_free(struct core *c)
{
	for (uint32_t i = 0; i < c->tres_count; i++)
		free(c->tres[i]);
	free(c->tres);
	c->tres = NULL;
	c->tres_count = 0;
}

static int name_cmp(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

void tres_build(struct core *c)
{
	static const char fixed[] = "cpu,mem,energy,node,billing,fs/disk,vmem,pages";
	const char *list = c->conf->accountingstoragetres, *next;
	uint32_t n = 1;

	tres_free(c);
	/* The configuration puts the fixed ones first. */
	if (!list || strncmp(list, fixed, sizeof(fixed) - 1) != 0)
		list = fixed;
	for (const char *p = list; *p; p++)
		n += *p == ',';
	c->tres = mem_zalloc(n * sizeof(*c->tres));
	for (const char *p = list; *p; p = next) {
		size_t len = strcspn(p, ",");

		next = p + len + (p[len] == ',');
		if (len)
			c->tres[c->tres_count++] = mem_strndup(p, len);
	}
	qsort(c->tres + TRES_FIXED, c->tres_count - TRES_FIXED, sizeof(*c->tres), name_cmp);    /* as Slurm lists them */
}

uint32_t tres_find(const struct core *c, const char *name, size_t len)
{
	if (len == 1 && *name >= '1' && *name <= '8')
		return (uint32_t)(*name - '1');
	for (uint32_t i = 0; i < c->tres_count; i++)
		if (strncasecmp(c->tres[i], name, len) == 0 && !c->tres[i][len])
			return i;
	return NO_VAL;
}

bool tres_is_megabytes(const struct core *c, uint32_t tres)
{
	return tres == TRES_MEM || (tres >= TRES_FIXED && strncasecmp(c->tres[tres], "bb/", 3) == 0);
}

/* Memory counts in megabytes; it may have a unit, and then a fraction: 62.50G. */
static uint64_t tres_number(const char *p, bool memory)
{
	static const char unit[] = "MGTPE";
	char *end;
	uint64_t v = strtoull(p, &end, 10);
	double part = *end == '.' ? strtod(end, &end) : 0;
	const char *u = *end ? strchr(unit, *end) : NULL;

	if (!memory)
		return v;
	if (*end == 'K')
		return v / 1024;
	if (!u)
		return v;
	return (v << 10 * (u - unit)) + (uint64_t)(part * (double)(1ULL << 10 * (u - unit)));
}

void tres_parse(const struct core *c, const char *text, uint64_t dflt, uint64_t *v)
{
	for (uint32_t i = 0; i < c->tres_count; i++)
		v[i] = dflt;
	for (const char *p = text; p && *p; p += strcspn(p, ","), p += *p == ',') {
		size_t len = strcspn(p, "=,");
		uint32_t i = tres_find(c, p, len);

		if (i != NO_VAL && p[len] == '=')
			v[i] = tres_number(p + len + 1, tres_is_megabytes(c, i));
	}
}

#define GRES_NUMBER_FIRST 1000000000u
#define GRES_NUMBERS 1000000007u

uint32_t tres_gres_number(const struct core *c, uint32_t tres)
{
	const char *name = c->tres[tres];
	uint64_t n = 0;

	if (strncmp(name, "gres/", 5) || streq(name, tres_node_name(TRES_GPU_MEM_ID)) || streq(name, tres_node_name(TRES_GPU_UTIL_ID)))
		return 0;
	for (; *name; name++)
		n = (n * 256 + (unsigned char)*name) % GRES_NUMBERS;
	return GRES_NUMBER_FIRST + (uint32_t)n;
}

const char *tres_gres_named(const struct core *c, const char *list, struct arena *mem)
{
	struct strbuf b = { 0 };

	for (const char *p = list; p && *p; p += strcspn(p, ","), p += *p == ',') {
		char *rest;
		uint64_t id = strtoull(p, &rest, 10);

		if (id < GRES_NUMBER_FIRST || id >= GRES_NUMBER_FIRST + GRES_NUMBERS) {
			strbuf_sep(&b, ",");
			strbuf_addn(&b, p, strcspn(p, ","));
			continue;
		}
		for (uint32_t t = TRES_FIXED; t < c->tres_count; t++)
			if (tres_gres_number(c, t) == id)
				strbuf_printf(&b, "%s%s%.*s", b.len ? "," : "", c->tres[t], (int)strcspn(rest, ","), rest);
	}
	list = b.len ? arena_strdup(mem, b.s) : NULL;
	strbuf_fini(&b);
	return list;
}

const char *tres_node_name(uint32_t id)
{
	static const char *const names[] = { "gres/gpumem", "gres/gpuutil", "fs/lustre", "ic/ofed", "ic/sysfs" };

	return id >= TRES_GPU_MEM_ID && id <= TRES_SYSFS_ID ? names[id - TRES_GPU_MEM_ID] : NULL;
}

const char *tres_numbers(const struct core *c, const uint64_t *v, bool zeros, struct arena *mem)
{
	struct strbuf b = { 0 };
	const char *text;

	for (uint32_t i = 0; i < c->tres_count; i++) {
		if (!v[i] && !zeros)
			continue;
		strbuf_sep(&b, ",");
		if (i < TRES_FIXED)
			strbuf_printf(&b, "%u", i + 1);
		else
			strbuf_printf(&b, "%s", c->tres[i]);
		strbuf_printf(&b, "=%llu", (unsigned long long)v[i]);
	}
	text = b.len ? arena_strdup(mem, b.s) : NULL;
	strbuf_fini(&b);
	return text;
}

uint32_t tres_of_gres(const struct core *c, const char *gres)
{
	char name[256];

	(void)snprintf(name, sizeof(name), "gres/%s", gres);
	return tres_find(c, name, strlen(name));
}

uint32_t tres_of_buffers(const struct core *c)
{
	return c->conf->burst.directive ? tres_find(c, "bb/lua", 6) : NO_VAL;
}

void tres_add_gres(const struct core *c, uint32_t type, uint64_t units, uint64_t *v)
{
	uint32_t i;

	if (!units)
		return;
	i = tres_of_gres(c, c->gres_type[type]);
	if (i != NO_VAL)
		v[i] += units;
	if (streq(c->gres_type[type], c->gres_name[type]))
		return;
	i = tres_of_gres(c, c->gres_name[type]);
	if (i != NO_VAL)
		v[i] += units;
}

/* "0.25G" is a quarter for each gigabyte.  As in stock, no unit is smaller than that in which the resource is counted. */
static double weight_read(const struct core *c, const char *text, uint32_t tres)
{
	char *end;
	double w = strtod(text, &end);
	const char *unit = tres_is_megabytes(c, tres) ? "GTPE" : "KMGTPE";
	const char *u = *end >= 'A' ? strchr(unit, *end >= 'a' ? *end - 'a' + 'A' : *end) : NULL;

	for (; u && unit <= u; unit++)
		w /= 1024;
	return w;
}

double tres_weight(const struct core *c, const char *list, uint32_t tres)
{
	const char *last = NULL;

	for (; *list; list += strcspn(list, ","), list += *list == ',') {
		size_t len = strcspn(list, "=,");

		if (list[len] == '=' && !strncasecmp(c->tres[tres], list, len) && !c->tres[tres][len])
			last = list + len + 1;
	}
	return last ? weight_read(c, last, tres) : 0;
}

/* The sum is cut to a whole number later, so the order of its terms counts: it is that of the resources, as in stock. */
double tres_cost(const struct core *c, const struct part *p, const uint64_t *v)
{
	const char *list = p ? p->billing_weights : NULL;
	uint32_t flags = c->conf->priorityflags;
	double most = 0, sum = 0;

	if (!list || !*list)
		return (double)v[TRES_CPU];
	for (uint32_t i = 0; i < c->tres_count; i++) {
		double cost = v[i] && i != TRES_BILLING ? (double)v[i] * tres_weight(c, list, i) : 0;

		/* of a node's own resources the dearest, if so configured, with its gres or without */
		if ((flags & (MAX_TRES | MAX_TRES_GRES) &&
		     (i == TRES_CPU || i == TRES_MEM || i == TRES_NODE)) ||
		    (flags & MAX_TRES && strncasecmp(c->tres[i], "gres/", 5) == 0))
			most = cost > most ? cost : most;
		else
			sum += cost;
	}
	return most + sum > 0 ? most + sum : 0;         /* weights may be negative */
}

uint64_t tres_billing(const struct core *c, const struct part *p, const uint64_t *v)
{
	return (uint64_t)tres_cost(c, p, v);
}

uint64_t tres_billing_of(struct core *c, const struct part *p, const char *text)
{
	uint64_t *v = mem_alloc(c->tres_count * sizeof(*v)), cost;

	tres_parse(c, text, 0, v);
	cost = tres_billing(c, p, v);
	free(v);
	return cost;
}

/* Megabytes with the largest unit that keeps them a whole number or a half:
 * 1500M, 1.50G, 4G. */
void tres_megabytes(struct strbuf *b, const char *name, uint64_t mb)
{
	static const char unit[] = "MGTPE";
	const char *u = unit;
	uint64_t whole = mb;
	bool half = false;

	for (; whole >= 1024 && whole % 512 == 0 && !half && u[1]; u++) {
		half = whole % 1024;
		whole /= 1024;
	}
	strbuf_add(b, name);
	strbuf_addc(b, '=');
	strbuf_addu(b, whole);
	if (half)
		strbuf_add(b, ".50");
	strbuf_addc(b, *u);
}

const char *tres_show(const struct core *c, const uint64_t *v, struct arena *mem)
{
	struct strbuf b = { 0 };
	const char *text;

	for (uint32_t i = 0; i < c->tres_count; i++) {
		if (!v[i])
			continue;
		strbuf_sep(&b, ",");
		if (tres_is_megabytes(c, i))
			tres_megabytes(&b, c->tres[i], v[i]);
		else
			strbuf_printf(&b, "%s=%llu", c->tres[i], (unsigned long long)v[i]);
	}
	text = b.len ? arena_strdup(mem, b.s) : NULL;
	strbuf_fini(&b);
	return text;
}

/* The dearest of its partitions takes this for a node that has v. */
static uint64_t node_price(const struct core *c, const struct node *n, const uint64_t *v)
{
	uint64_t most = 0;

	bitset_foreach(i, n->parts) {
		const struct part *p = c->part[i];
		uint64_t cost = p && p->billing_weights ? tres_billing(c, p, v) : 0;

		most = cost > most ? cost : most;
	}
	return most ? most : v[TRES_CPU];
}

void tres_of_node(const struct core *c, const struct node *n, bool used, uint64_t *v)
{
	memset(v, 0, c->tres_count * sizeof(*v));
	v[TRES_CPU] = used ? node_cpus_held(n) : core_spec_cpus_left(n);
	v[TRES_MEM] = used ? n->mem_alloc_mb : n->real_memory_mb;
	for (uint32_t t = 0; n->gres && t < c->gres_type_count; t++)
		tres_add_gres(c, t, used ? n->gres[t].used : n->gres[t].total, v);
	if (!used)
		v[TRES_BILLING] = node_price(c, n, v);
}

static bool has_prices(const struct core *c)
{
	for (uint32_t i = 0; i < c->part_count; i++)
		if (c->part[i] && c->part[i]->billing_weights)
			return true;
	return false;
}

/* A partition knows what its nodes have, but for gres, which may come and go. */
static void count_nodes(const struct core *c, const struct bitset *set, const struct part *p,
			uint64_t *v)
{
	if (p && set == p->nodes) {
		v[TRES_CPU] += p->total_cpus;
		v[TRES_MEM] += p->all_memory_mb;
		v[TRES_NODE] += p->total_nodes;
		return;
	}
	bitset_foreach(i, set) {
		const struct node *n = c->node[i];

		if (!n)
			continue;
		v[TRES_CPU] += core_spec_cpus_left(n);
		v[TRES_MEM] += n->real_memory_mb;
		v[TRES_NODE]++;
	}
}

static void count_gres(const struct core *c, const struct bitset *set, uint64_t *v)
{
	uint64_t *sum = mem_zalloc((c->gres_type_count + 1) * sizeof(*sum));

	if (c->gres_type_count)
		bitset_foreach(i, set)
			for (uint32_t t = 0; c->node[i] && c->node[i]->gres && t < c->gres_type_count; t++)
				sum[t] += c->node[i]->gres[t].total;
	for (uint32_t t = 0; t < c->gres_type_count; t++)
		tres_add_gres(c, t, sum[t], v);
	free(sum);
}

/* Each node at the price of the dearest of its partitions. */
static uint64_t prices_of(const struct core *c, const struct bitset *set)
{
	uint64_t *one = mem_alloc(c->tres_count * sizeof(*one)), sum = 0;

	bitset_foreach(i, set) {
		if (!c->node[i])
			continue;
		tres_of_node(c, c->node[i], false, one);
		sum += one[TRES_BILLING];
	}
	free(one);
	return sum;
}

void tres_of_nodes(const struct core *c, const struct bitset *set, const struct part *p, uint64_t *v)
{
	char *licenses = licenses_tres(c, c->conf->licenses, NULL);

	tres_parse(c, licenses, 0, v);
	for (uint32_t i = 0; i < c->license_part_count; i++) {
		char *name = mem_printf("license/%s", c->license_parts[i].name);
		uint32_t t = tres_find(c, name, strlen(name));

		if (t != NO_VAL)
			v[t] = c->license_parts[i].total;
		free(name);
	}
	for (const struct burst_pool *k = c->burst && tres_of_buffers(c) != NO_VAL ? c->burst->pools : NULL; k; k = k->next)
		v[tres_of_buffers(c)] += k->total >> 20;
	count_nodes(c, set, p, v);
	count_gres(c, set, v);
	v[TRES_BILLING] = !p && has_prices(c) ? prices_of(c, set) : tres_billing(c, p, v);
	free(licenses);
}
