/* SPDX-License-Identifier: Apache-2.0
 *
 * A client's connection that another daemon serves. */
#ifndef AUTH_RELAY_H
#define AUTH_RELAY_H

#include <stddef.h>

/* Wait for the client's first bytes, so many, and send them on in one piece.  False: there are none. */
bool relay_first(int client, int server, size_t first);
/* Say to each side what the other says, as it is, until one of them ends.  Both sockets stay open. */
void relay_run(int client, int server);

#endif
