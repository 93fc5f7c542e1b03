/* SPDX-License-Identifier: Apache-2.0
 *
 * May a new job have the burst buffer that it asks for? */
#include "slurmctld/core/submit/submit_i.h"
#include "wire/proto/job.h"

static bool is_among(const struct conf_users *users, uint32_t uid)
{
	for (uint32_t i = 0; i < users->count; i++)
		if (users->uid[i] == uid)
			return true;
	return false;
}

enum err submit_burst(const struct core *c, struct draft *t)
{
	const struct conf_burst *conf = &c->conf->burst;
	enum err rc;

	/* Without a BurstBufferType the request is a note, as in stock */
	if (!t->d->burst_buffer || !*t->d->burst_buffer || !c->conf->burstbuffertype)
		return E_OK;
	if (!c->burst || !t->ev->caller.buffer_vetted || !t->min_nodes)
		return E_INVALID_BURST_BUFFER_REQUEST;
	rc = burst_size_read(c, t->d->burst_buffer, true, &t->buffer, t->why);
	if (rc != E_OK)
		return rc;
	if (!t->uid)
		return err_set(t->why, E_BURST_BUFFER_PERMISSION, "User root can not allocate burst buffers");
	if (conf->allow.text && !is_among(&conf->allow, t->uid))
		return err_set(t->why, E_BURST_BUFFER_PERMISSION, "User not found in AllowUsers");
	if (is_among(&conf->deny, t->uid))
		return err_set(t->why, E_BURST_BUFFER_PERMISSION, "User found in DenyUsers");
	t->has_buffer = true;
	return E_OK;
}
