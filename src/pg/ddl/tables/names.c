/*
 * pg/ddl/tables/names.c: see names.h.
 */
#include "pg/ddl/tables/names.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/catalog.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"

BifangName
bifang_name_of_relation(Oid relid)
{
	return (BifangName){get_namespace_name(get_rel_namespace(relid)), get_rel_name(relid)};
}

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

bool
bifang_name_find(const char *catalog, BifangName name, BifangLakeTable *row)
{
	*row = (BifangLakeTable){.id = bifang_alias_holder(catalog, name)};
	if (row->id != 0)
		(void) bifang_catalog_table_by_id(row->id, NULL, row);
	/* Another engine may have dropped the holder of the alias. */
	return row->metadata_location != NULL ||
		   (find_in_catalog(catalog, name, row) && bifang_name_equal(bifang_alias_of(row), name));
}

/* The table `except` keeps the name, if it has it. */
static void
take_name(const char *catalog, BifangName name, int64 except)
{
	int64 holder = bifang_alias_holder(catalog, name);
	BifangLakeTable row;

	if (holder != 0 && holder != except)
		bifang_alias_set(holder, catalog, (BifangName){0});
	if (find_in_catalog(catalog, name, &row) && row.id != except &&
		bifang_name_equal(bifang_alias_of(&row), name))
		bifang_alias_set(row.id, catalog, (BifangName){0});
}

void
bifang_name_give_up(const char *catalog, BifangName name)
{
	take_name(catalog, name, 0);
}

void
bifang_name_give(const BifangLakeTable *row, BifangName name)
{
	take_name(row->catalog, name, row->id);
	if (bifang_name_equal(name, (BifangName){row->ns, row->name}))
		bifang_alias_delete(row->id);
	else
		bifang_alias_set(row->id, row->catalog, name);
}

const char *
bifang_name_unused(const char *catalog, BifangName wanted)
{
	BifangName name = wanted;
	BifangLakeTable row;

	for (int n = 2;
		 find_in_catalog(catalog, name, &row) || (n > 2 && bifang_alias_holder(catalog, name) != 0);
		 n++)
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

static bool
is_bound_to(Oid relid, const BifangLakeTable *row)
{
	const ForeignTable *table = GetForeignTable(relid);
	BifangOptions o = {0};

	bifang_option_take(table->options, BF_ON_TABLE, &o);
	if (o.table == NULL || strcmp(o.table, row->name) != 0)
		return false;
	bifang_server_options_get(table->serverid, &o);
	bifang_option_take(table->options, BF_ON_TABLE, &o);
	return bifang_options_own(&o) && o.ns != NULL &&
		   bifang_name_equal((BifangName){o.ns, o.table}, (BifangName){row->ns, row->name}) &&
		   strcmp(bifang_catalog_of(&o).name, row->catalog) == 0;
}

List *
bifang_bound_tables(const BifangLakeTable *row)
{
	List *bound = NIL;

	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		CHECK_FOR_INTERRUPTS();
		if (bifang_table_is_ours(relid) && is_bound_to(relid, row))
			bound = lappend_oid(bound, relid);
	}
	return bound;
}
