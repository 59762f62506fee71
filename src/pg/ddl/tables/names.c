/*
 * pg/ddl/tables/names.c: see names.h.
 */
#include "pg/ddl/tables/names.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "pg/catalog/catalog.h"
#include "pg/catalog/option/options.h"
#include "pg/server/attempt.h"

bool
bifang_lookup_now(const BifangOptions *o, BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	bool found = bifang_catalog_lookup(o, snap, row);

	UnregisterSnapshot(snap);
	return found;
}

static bool
find_in_catalog(const char *catalog, BifangName name, BifangLakeTable *row)
{
	const BifangOptions o = {.ns = name.ns, .table = name.name};

	return bifang_catalog_find_table(catalog, &o, NULL, row);
}

const char *
bifang_name_unused(const char *catalog, BifangName wanted)
{
	BifangName name = wanted;
	BifangLakeTable row;

	for (int n = 2; find_in_catalog(catalog, name, &row); n++)
	{
		CHECK_FOR_INTERRUPTS();
		name.name = psprintf("%s_%d", wanted.name, n);
	}
	return name.name;
}

typedef struct Lookup
{
	Oid relid;
	BifangOptions *o;
	BifangLakeTable *row;
	MemoryContext cxt;
	bool found;
} Lookup;

static void
look_up(void *arg)
{
	Lookup *l = arg;
	MemoryContext old = MemoryContextSwitchTo(l->cxt);

	bifang_options_get(l->relid, l->o);
	l->found = bifang_options_own(l->o) && bifang_lookup_now(l->o, l->row);
	MemoryContextSwitchTo(old);
}

bool
bifang_find_bound(Oid relid, BifangOptions *o, BifangLakeTable *row)
{
	Lookup l = {relid, o, row, CurrentMemoryContext, false};

	return bifang_attempt(look_up, &l) == NULL && l.found;
}
