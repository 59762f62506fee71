/*
 * pg/scan/source/old_location.c: see old_location.h.
 */
#include "pg/scan/source/old_location.h"

#include "lib/stringinfo.h"

#include "pg/catalog/store/access.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/tree.h"
#include "read/format/patterns.h"

static char *
of_one_depth(const BifangOptions *o)
{
	return bf_pattern_of_one_depth(pstrdup(o->location));
}

const char *
bifang_old_location(const BifangOptions *o)
{
	const char *location = of_one_depth(o);
	StringInfoData pattern;

	if (bifang_path_kind(bifang_listing(bifang_store_of(o)), location) != BF_PATH_DIR)
		return location;
	initStringInfo(&pattern);
	for (const char *c = location; *c != '\0'; c++)
		appendStringInfo(&pattern, strchr(BF_PATTERN_WILDCARDS, *c) != NULL ? "\\%c" : "%c", *c);
	appendStringInfo(&pattern, "/*%s", o->format->file_format->extensions[0]);
	return pattern.data;
}

bool
bifang_old_location_equals(const BifangOptions *o, const char *location)
{
	BifangListing *listing = bifang_listing(bifang_store_of(o));
	const List *before = bifang_expand_location(listing, of_one_depth(o),
												o->format->file_format->extensions[0], ERROR);
	BifangOptions changed = *o;
	const List *after;

	changed.location = location;
	after = bifang_files_of(listing, &changed);
	if (list_length(before) != list_length(after))
		return false;
	for (int i = 0; i < list_length(before); i++)
		if (strcmp(list_nth(before, i), list_nth(after, i)) != 0)
			return false;
	return true;
}
