/*
 * pg/ddl/tables/probe.c: see probe.h.
 */
#include "pg/ddl/tables/probe.h"

#include "access/htup_details.h"
#include "access/relation.h"
#include "catalog/pg_statistic_ext.h"
#include "executor/spi.h"
#include "utils/guc.h"
#include "utils/relcache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/server/roles.h"

static void
set_for_query(const char *name, const char *value)
{
	(void) set_config_option(name, value, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0,
							 false);
}

/* The first row's first column; "" if it is NULL or there is none. */
static char *
first_value(MemoryContext cxt)
{
	const char *value = SPI_tuptable->tupdesc->natts > 0
							? SPI_getvalue(SPI_tuptable->vals[0], SPI_tuptable->tupdesc, 1)
							: NULL;

	return MemoryContextStrdup(cxt, value != NULL ? value : "");
}

void
bifang_read_newest_rows(void)
{
	static const char *const points[] = {"bifang.as_of_snapshot", "bifang.as_of_timestamp",
										 "bifang.ref", "bifang.changes_since"};

	for (int i = 0; i < (int) lengthof(points); i++)
		set_for_query(points[i], "");
	set_for_query("constraint_exclusion", "off");
}

static char *
first_text(const char *query)
{
	int level = NewGUCNestLevel();
	MemoryContext caller = CurrentMemoryContext;
	char *found;

	bifang_read_newest_rows();
	PushActiveSnapshot(GetLatestSnapshot());
	SPI_connect();
	if (SPI_execute(query, true, 1) != SPI_OK_SELECT)
		elog(ERROR, "cannot look for rows");
	found = SPI_processed > 0 ? first_value(caller) : NULL;
	SPI_finish();
	PopActiveSnapshot();
	AtEOXact_GUC(true, level);
	return found;
}

static bool
has_statistics_of_expressions(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	const List *objects = RelationGetStatExtList(rel);
	bool has = false;
	ListCell *lc;

	relation_close(rel, NoLock);
	foreach (lc, objects)
	{
		HeapTuple tuple = SearchSysCache1(STATEXTOID, ObjectIdGetDatum(lfirst_oid(lc)));

		if (!HeapTupleIsValid(tuple))
			continue;
		has |= !heap_attisnull(tuple, Anum_pg_statistic_ext_stxexprs, NULL);
		ReleaseSysCache(tuple);
	}
	return has;
}

/* The planner calls the immutable functions of a statistics object, which are the owner's code.
 * Other tables are read as the caller, because an owner may have no right to the table's schema. */
char *
bifang_first_text(Oid relid, const char *query)
{
	BifangIdentitySwitch caller;
	char *found;

	if (!has_statistics_of_expressions(relid))
		return first_text(query);
	caller = bifang_become_owner(relid);
	found = first_text(query);
	bifang_become_again(caller);
	return found;
}

bool
bifang_has_row(Oid relid, const char *query)
{
	return bifang_first_text(relid, query) != NULL;
}

bool
bifang_field_is_in_all_files(const BifangTable *t, int32 id)
{
	const BfIceMetadata *m = t->ice->metadata;
	bool always = id > 0;

	for (int32 i = 0; always && i < m->schemas.n; i++)
		always = bf_schema_find_id(&m->schemas.all[i], id) >= 0;
	if (always || m->snapshots.n > 0)
		return always;
	PushActiveSnapshot(GetLatestSnapshot());
	always = bifang_catalog_ledgers(t->row.id, GetActiveSnapshot()) == NIL;
	PopActiveSnapshot();
	return always;
}
