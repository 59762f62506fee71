/*
 * pg/catalog/dropped.c: see dropped.h.
 */
#include "pg/catalog/dropped.h"

#include "access/xact.h"
#include "foreign/foreign.h"
#include "utils/builtins.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/server/lists.h"

#define AT(member) BIFANG_MEMBER(BifangDropped, member)
static const Size columns[] = {AT(table.id),	  AT(table.uuid),
							   AT(table.catalog), AT(table.ns),
							   AT(table.name),	  AT(table.metadata_location) | BIFANG_AS_PATH,
							   AT(dropped_at),	  AT(keeps_files)};
static const BifangFields fields =
	BIFANG_FIELDS("dropped_table", BifangDropped, offsetof(BifangDropped, row), columns);

void
bifang_dropped_insert(const BifangLakeTable *t, bool keeps_files)
{
	bifang_fields_insert(&fields, &(BifangDropped){*t, GetCurrentTimestamp(), keeps_files});
}

List *
bifang_dropped_tables(void)
{
	/* The lock stays, so that the rows keep their places. */
	return bifang_fields_list(&fields, &(BifangLookup){.lock = AccessShareLock});
}

bool
bifang_dropped_take(const BifangDropped *d)
{
	const bool taken = bifang_fields_take(&fields, d, true);

	CommandCounterIncrement();
	if (taken)
		bifang_ownership_forget(d->table.id);
	return taken;
}

const BifangDropped *
bifang_dropped_last(const char *catalog, BifangName name)
{
	List *all = bifang_dropped_tables();
	const BifangDropped *last = NULL;

	bifang_foreach (const BifangDropped, d, all)
		if (strcmp(d->table.catalog, catalog) == 0 && strcmp(d->table.ns, name.ns) == 0 &&
			strcmp(d->table.name, name.name) == 0 &&
			(last == NULL || d->dropped_at > last->dropped_at))
			last = d;
	return last;
}

const char *
bifang_dropped_hint(const BifangOptions *o, const char *catalog)
{
	if (!bifang_options_own(o) || bifang_options_outside(o) || o->ns == NULL || o->table == NULL ||
		IsInParallelMode() || bifang_dropped_last(catalog, (BifangName){o->ns, o->table}) == NULL)
		return NULL;
	return psprintf("It was dropped. bifang.undrop_table(%s, %s, %s) brings it back.",
					quote_literal_cstr(GetForeignServer(o->serverid)->servername),
					quote_literal_cstr(o->ns), quote_literal_cstr(o->table));
}
