/*
 * pg/catalog/option/removed.c: see removed.h.
 */
#include "pg/catalog/option/removed.h"

#include "commands/defrem.h"

#include "base/version.h"
#include "pg/server/lists.h"

static const char *const removed[] = {"check_commits", "compatibility", "logical_files", NULL};

bool
bifang_option_is_removed(const char *name)
{
	for (const char *const *option = removed; *option != NULL; option++)
		if (strcmp(*option, name) == 0)
			return true;
	return false;
}

BifangRelease
bifang_rules_in(const List *options, BifangRelease otherwise)
{
	bifang_foreach (DefElem, option, options)
		if (strcmp(option->defname, "compatibility") == 0)
		{
			const int release = bf_release_of_version(defGetString(option));

			return release != BIFANG_RELEASE_UNKNOWN ? release : BIFANG_RELEASE_CURRENT;
		}
	return otherwise;
}
