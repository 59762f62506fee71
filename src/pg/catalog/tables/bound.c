/*
 * pg/catalog/tables/bound.c: see bound.h.
 */
#include "pg/catalog/tables/bound.h"

#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "base/sort.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/cache.h"
#include "pg/server/lists.h"

/* A foreign table with its options "namespace" and "table", or "" for one that it lacks. */
typedef struct Bound
{
	Oid relid;
	const char *ns;
	const char *table;
} Bound;

bool
bifang_binding_options(Oid relid, BifangOptions *o)
{
	const ForeignTable *table;

	if (!bifang_table_is_ours(relid))
		return false;
	table = GetForeignTable(relid);
	bifang_server_options_get(table->serverid, o);
	o->managed = false; /* the server's is only a default for new tables */
	bifang_option_take(table->options, BF_ON_TABLE, o);
	o->relid = relid;
	return bifang_options_own(o) && o->ns != NULL && o->table != NULL;
}

bool
bifang_names_lake_table(Oid relid, const BifangLakeTable *row)
{
	BifangOptions o;
	BifangCatalog c;

	if (!bifang_binding_options(relid, &o) || strcmp(o.table, row->name) != 0 ||
		strcmp(o.ns, row->ns) != 0)
		return false;
	c = bifang_catalog_of(&o);
	return strcmp(c.name, row->catalog) == 0 && c.standing != BIFANG_CATALOG_OTHERS;
}

bool
bifang_find_named(const BifangOptions *o, BifangLakeTable *row)
{
	const BifangCatalog c = bifang_catalog_of(o);
	Snapshot snap;
	bool found;

	if (c.standing != BIFANG_CATALOG_OWN && c.standing != BIFANG_CATALOG_SHARED)
		return false;
	snap = RegisterSnapshot(GetCatalogSnapshot(bifang_rows_relid("iceberg_tables")));
	found = bifang_catalog_table_by_name(c.name, (BifangName){o->ns, o->table}, snap, row);
	UnregisterSnapshot(snap);
	return found;
}

static Bound *
bound_of(Oid relid, MemoryContext cxt)
{
	Bound *b = MemoryContextAlloc(cxt, sizeof *b);

	*b = (Bound){relid, "", ""};
	bifang_foreach (DefElem, option, GetForeignTable(relid)->options)
		if (strcmp(option->defname, "namespace") == 0)
			b->ns = MemoryContextStrdup(cxt, defGetString(option));
		else if (strcmp(option->defname, "table") == 0)
			b->table = MemoryContextStrdup(cxt, defGetString(option));
	return b;
}

static int
compare_names(const Bound *a, const Bound *b)
{
	const int order = strcmp(a->table, b->table);

	return order != 0 ? order : strcmp(a->ns, b->ns);
}

static int
compare_bound(const ListCell *x, const ListCell *y)
{
	const Bound *a = lfirst(x);
	const Bound *b = lfirst(y);
	const int order = compare_names(a, b);

	return order != 0 ? order : (a->relid > b->relid) - (a->relid < b->relid);
}

/* All foreign tables, sorted by lake name. Garbage removal asks for every row of the catalog. */
static const List *
all_tables(void)
{
	static BifangCache cache = {BIFANG_WATCH_FOREIGN_TABLES, 1};
	const uint64 version = bifang_cache_version(BIFANG_WATCH_FOREIGN_TABLES);
	const BifangCacheEntry *entry = bifang_cache_find(&cache, "");
	List *bound = NIL;
	MemoryContext cxt;

	if (entry != NULL)
		return entry->value;
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang bound tables", ALLOCSET_SMALL_SIZES);
	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
	{
		Bound *b;
		MemoryContext old;

		if (!SearchSysCacheExists1(FOREIGNTABLEREL, ObjectIdGetDatum(relid)))
			continue; /* dropped just now */
		b = bound_of(relid, cxt);
		old = MemoryContextSwitchTo(cxt);
		bound = lappend(bound, b);
		MemoryContextSwitchTo(old);
	}
	list_sort(bound, compare_bound);
	return bifang_cache_put(&cache, "", version, bound, cxt)->value;
}

List *
bifang_tables_naming(const BifangLakeTable *row)
{
	const Bound key = {.ns = row->ns, .table = row->name};
	const List *all = all_tables();
	List *namesakes = NIL;
	List *relids = NIL;
	int at;

	BF_SEARCH(int, at, list_length(all), i, compare_names(list_nth(all, i), &key) < 0);
	for (; at < list_length(all) && compare_names(list_nth(all, at), &key) == 0; at++)
		namesakes = lappend_oid(namesakes, ((const Bound *) list_nth(all, at))->relid);
	bifang_foreach_oid (relid, namesakes)
		if (bifang_names_lake_table(relid, row))
			relids = lappend_oid(relids, relid);
	return relids;
}
