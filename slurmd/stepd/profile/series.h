/* SPDX-License-Identifier: Apache-2.0
 *
 * The time series of --profile, with the names that sh5util and dashboards know from Slurm, and where they are kept. */
#ifndef SLURMD_STEPD_PROFILE_SERIES_H
#define SLURMD_STEPD_PROFILE_SERIES_H

#include "slurmd/stepd/step.h"

enum series { SERIES_TASK, SERIES_ENERGY, SERIES_NETWORK, SERIES_FILESYSTEM, SERIES_COUNT };
#define SERIES_COLUMNS 10

struct series_table {
	const char *name, *word;        /* word: in --acctg-freq, and for InfluxDB */
	struct series_column {
		const char *name;       /* NULL: there are no more */
		bool whole;
	} column[SERIES_COLUMNS + 1];
};
extern const struct series_table series_tables[SERIES_COUNT];

struct series_row {
	enum series series;
	uint32_t task;                  /* index in step.tasks */
	int64_t time;
	double v[SERIES_COLUMNS];
};

/* Where rows are kept.  These functions run in the writer, a process of its own, and may block. */
struct series_store {
	enum err (*open)(const struct step *s, struct err_text *why);
	enum err (*add)(const struct step *s, const struct series_row *row, struct err_text *why);
	/* No more rows are there for now, or (last) will come.  *again_ms: call again so soon; it comes as -1, for never. */
	enum err (*flush)(const struct step *s, bool last, int *again_ms, struct err_text *why);
};
extern const struct series_store series_hdf5, series_influxdb;

/* Fork the writer and return its pid, or -1 with errno.  Rows go to *fd, which does not block; closing *fd ends the writer. */
pid_t series_writer_start(const struct step *s, const struct series_store *store, int *fd);

#endif
