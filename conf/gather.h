/* SPDX-License-Identifier: Apache-2.0
 *
 * What the values of acct_gather.conf mean. */
#ifndef CONF_GATHER_H
#define CONF_GATHER_H

#include "conf/conf.h"

/* --profile, as messages have it; 0: it was not given. */
enum { PROFILE_NONE = 1, PROFILE_ENERGY = 2, PROFILE_TASK = 4, PROFILE_LUSTRE = 8, PROFILE_NETWORK = 16 };

/* The PROFILE_ bits for a text such as "Energy,Task", "All" or "None"; 0: the text names no series. */
uint32_t gather_profile_bits(const char *text);

/* Where the board's management controller has the node's power. */
#define BMC_PLUGINS "acct_gather_energy/ipmi,acct_gather_energy/xcc"
#define BMC_SENSORS_MOST 16
struct bmc_source {
	enum { BMC_NONE, BMC_FIRST_SENSOR, BMC_SENSORS, BMC_DCMI, BMC_DCMI_ENHANCED, BMC_XCC } kind;
	char ids[BMC_SENSORS_MOST * sizeof "65535"];    /* BMC_SENSORS: "16,19", to be added up */
};
/* BMC_NONE also where EnergyIPMIPowerSensors is not understood, of which gather_check() tells. */
struct bmc_source gather_bmc_source(const struct conf *c);

/* Tell of plugins that lack a setting, and of values that have no effect.  None keeps a daemon from starting. */
typedef void gather_tell(void *arg, const struct conf_origin *at, const char *text);
void gather_check(struct conf *c, gather_tell *tell, void *arg);

#endif
