/* SPDX-License-Identifier: Apache-2.0
 *
 * scancel and scontrol take a list of jobs one by one, and scripts send such orders in a row.  A pass between two of them
 * would start jobs that are about to be cancelled or held, the first that is released before a more important one, or any
 * on the nodes of a reservation that is deleted and made anew.  So the scheduler waits for a lull.  Times are monotonic. */
#ifndef SLURMCTLD_JOURNAL_LULL_H
#define SLURMCTLD_JOURNAL_LULL_H

#include <stdint.h>

#define LULL_USEC 250000                /* a list has ended when no order has come for so long */
#define LULL_WAIT_MOST_USEC 5000000     /* orders that go on for longer are no list, but a busy site's traffic ... */
#define LULL_OFF_USEC 60000000          /* ... and are not waited for during this time */

/* Zero-initialised: there was no order yet. */
struct lull {
	int64_t since;                  /* the first order of the list */
	int64_t until;                  /* no pass before */
	int64_t off_until;
};

/* Is the request an order about jobs, nodes, partitions or reservations, of the kind that comes in lists? */
bool lull_is_order(uint16_t type, const void *body);
/* Such an order was carried out. */
void lull_put_off(struct lull *l, int64_t now_usec);

#endif
