/* SPDX-License-Identifier: Apache-2.0
 *
 * Lists of resources with amounts: "CPU=1.0,Mem=0.25G", "matlab:10,ansys". */
#ifndef CONF_AMOUNTS_H
#define CONF_AMOUNTS_H

#include "wire/base/mem.h"

/* What is wrong with such a list, in words that go on a sentence that begins with it, in mem;
 * NULL: nothing.  NULL and "" are good. */
const char *amounts_weights_fault(const char *list, struct arena *mem);
const char *amounts_licenses_fault(const char *list, struct arena *mem);
/* The same for names alone (AccountingStorageTRES). */
const char *amounts_names_fault(const char *list, struct arena *mem);

/* The first name among weights that AccountingStorageTRES does not have, or NULL. */
const char *amounts_uncounted(const char *weights, const char *counted, struct arena *mem);

#endif
