/* SPDX-License-Identifier: Apache-2.0
 *
 * Libraries that few sites need.  They are loaded when a setting asks for them, so that other sites
 * need not install them and their daemons stay small. */
#ifndef DAEMON_OPTIONAL_H
#define DAEMON_OPTIONAL_H

#include <stddef.h>

#include "wire/base/err.h"

struct optional_symbol {
	const char *name;
	void *pointer;                  /* the variable that gets its address */
};

/* For a list of functions, X(f) X(g): the members of a structure, and its symbols if the variable is called "lib". */
#define OPTIONAL_MEMBER(f) typeof(&f) f;
#define OPTIONAL_SYMBOL(f) { #f, &lib.f },

/* Load the first of the files that is installed, for the rest of the process's life.  Both lists end with NULL. */
enum err optional_load(const char *const *files, const struct optional_symbol *symbols, struct err_text *why);

#endif
