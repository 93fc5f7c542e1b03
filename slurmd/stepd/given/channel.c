/* SPDX-License-Identifier: Apache-2.0
 *
 * SwitchType=switch/nvidia_imex: the step sees the device of its job's channel, and no other. */
#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "conf/suboptions.h"
#include "slurmd/stepd/step.h"
#include "wire/base/log.h"
#include "wire/imex.h"
#include "wire/proto/cred.h"

#define DRIVER "nvidia-caps-imex-channels"
#define CHANNELS "/dev/" DRIVER

/* 0: this node has no such driver. */
static unsigned driver_major(const struct conf *conf)
{
	unsigned found = (unsigned)conf_sub_number(conf, CONF_SUB(switchparameters, imex_dev_major));
	FILE *f = found ? NULL : fopen("/proc/devices", "re");
	char line[128], *name;

	if (!f)
		return found;
	while (!found && fgets(line, sizeof line, f)) {
		unsigned number = (unsigned)strtoul(line, &name, 10);

		found = streq(name, " " DRIVER "\n") ? number : 0;
	}
	(void)fclose(f);
	return found;
}

enum err step_channel_open(const struct step *s)
{
	uint32_t channel = s->cred ? imex_channel_in(s->cred->switch_step, s->start.node_name) : 0;
	unsigned driver = channel ? driver_major(s->conf) : 0;
	char path[sizeof CHANNELS + 20];

	if (!driver)
		return E_OK;
	(void)snprintf(path, sizeof path, CHANNELS "/channel%u", channel);
	if ((mkdir(CHANNELS, 0755) && errno != EEXIST) || unshare(CLONE_NEWNS) || mount(NULL, "/dev", NULL, MS_SLAVE | MS_REC, NULL) ||
	    mount("tmpfs", CHANNELS, "tmpfs", MS_NOSUID | MS_NOEXEC, "size=4k,mode=0755") ||
	    mknod(path, S_IFCHR, makedev(driver, channel)) || chmod(path, 0666)) {
		log_error("switch/nvidia_imex: %s cannot be made on %s: %m", path, s->start.node_name);
		return E_D_SETUP_ENVIRONMENT_ERROR;
	}
	return E_OK;
}
