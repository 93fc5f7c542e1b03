/* SPDX-License-Identifier: Apache-2.0
 *
 * Clients of other clusters: what is told them. */
#include <string.h>

#include "slurmctld/core/internal.h"
#include "wire/addr.h"
#include "wire/base/tap.h"

int main(void)
{
	static const char *const bad[] = { "", "1.2.3", "1.2.3.4.5", "256.1.1.1", "1..2.3", "c1",
					   "1.2.3.4 ", "0001.2.3.4", ":::1" };
	struct conf conf = { .clustername = "linux" };
	struct core c = { .conf = &conf };
	struct wire_addr a = { 0 };

	ok(wire_addr_parse("fd51::7", &a) && a.family == 10 && a.ip[15] == 7, "an address of IPv6 is read");
	ok(wire_addr_parse("192.168.4.160", &a) && a.family == 2 && !memcmp(a.ip, "\xc0\xa8\x04\xa0", 4),
	   "an address is read");
	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		ok(!wire_addr_parse(bad[i], &a), "'%s' is none", bad[i]);
	ok(streq(wire_host_port((char[]){ "[::1]" }, &a.port), "::1") && !a.port, "a host without a port");
	ok(streq(wire_host_port((char[]){ "fd51::7:6817" }, &a.port), "fd51::7") && a.port == 6817, "the last colon begins the port");
	ok(!wire_host_port((char[]){ "a:70000" }, &a.port) && !wire_host_port((char[]){ "a:x" }, &a.port), "what is no port is refused");
	ok(remote_cluster(&c, "other") && !remote_cluster(&c, "linux") &&
	   !remote_cluster(&c, NULL) && !remote_cluster(&c, ""), "another cluster is one with another name");
	return tap_done();
}
