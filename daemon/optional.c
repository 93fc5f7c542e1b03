/* SPDX-License-Identifier: Apache-2.0
 *
 * See optional.h. */
#include "daemon/optional.h"

#include <dlfcn.h>
#include <string.h>

enum err optional_load(const char *const *files, const struct optional_symbol *symbols, struct err_text *why)
{
	void *library;

	while (!(library = dlopen(*files, RTLD_NOW | RTLD_LOCAL)))
		if (!*++files)
			return err_set(why, E_FAIL, "%s", dlerror());
	for (; symbols->name; symbols++) {
		void *address = dlsym(library, symbols->name);

		if (!address) {
			dlclose(library);
			return err_set(why, E_FAIL, "%s has no %s", *files, symbols->name);
		}
		memcpy(symbols->pointer, &address, sizeof address);
	}
	return E_OK;
}
