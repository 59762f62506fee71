/*
 * pg/ddl/tables/probe.c: see probe.h.
 */
#include "pg/ddl/tables/probe.h"

#include "access/htup_details.h"
#include "access/relation.h"
#include "catalog/pg_statistic_ext.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/relcache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "iceberg/table/columns.h"
#include "pg/convert/literal.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"

/* The table of the innermost bifang_each_row(). */
static Oid being_read;

static bool
has_statistics_of_expressions(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	const List *objects = RelationGetStatExtList(rel);
	bool has = false;

	relation_close(rel, NoLock);
	bifang_foreach_oid (statistics, objects)
	{
		HeapTuple tuple = SearchSysCache1(STATEXTOID, ObjectIdGetDatum(statistics));

		if (!HeapTupleIsValid(tuple))
			continue;
		has |= !heap_attisnull(tuple, Anum_pg_statistic_ext_stxexprs, NULL);
		ReleaseSysCache(tuple);
	}
	return has;
}

/* The planner calls the immutable functions of a statistics object, which are the owner's code.
 * Other tables are read as the caller, because an owner may have no right to the table's schema. */
BifangIdentitySwitch
bifang_probe_begin(Oid relid)
{
	BifangIdentitySwitch caller;

	if (has_statistics_of_expressions(relid))
		caller = bifang_become_owner(relid);
	else
	{
		GetUserIdAndSecContext(&caller.user, &caller.context);
		caller.settings_level = NewGUCNestLevel();
	}
	bifang_read_newest_rows();
	(void) bifang_literal_begin(BIFANG_LITERAL_INPUT);
	return caller;
}

typedef struct Probe
{
	const char *query;
	BifangSpiRows rows;
} Probe;

static void
run_probe(void *arg)
{
	Probe *p = arg;

	p->rows = bifang_spi_run(&(BifangSpiQuery){.sql = p->query, .read_only = true, .rows_max = 1});
}

/* A first value that is null or missing gives "". A probe may be looking for a violation. */
char *
bifang_first_text(Oid relid, const char *query)
{
	const BifangIdentitySwitch caller = bifang_probe_begin(relid);
	Probe p = {query};
	char *found;

	PushActiveSnapshot(GetLatestSnapshot());
	bifang_with_unchecked_rows(run_probe, &p);
	found = p.rows.n > 0 && p.rows.desc->natts > 0 ? bifang_spi_text(&p.rows, 0, 1) : NULL;
	PopActiveSnapshot();
	bifang_become_again(caller);
	return found == NULL && p.rows.n > 0 ? pstrdup("") : found;
}

bool
bifang_has_row(Oid relid, const char *clause)
{
	return bifang_first_text(relid, psprintf("SELECT FROM ONLY %s %s", bifang_qualified_name(relid),
											 clause)) != NULL;
}

void
bifang_open_newest(Oid relid, BifangTable *t)
{
	PushActiveSnapshot(GetLatestSnapshot());
	bifang_table_open(relid, GetActiveSnapshot(), CurrentMemoryContext, t);
	PopActiveSnapshot();
}

bool
bifang_has_any_row(Oid relid)
{
	return bifang_has_row(relid, "");
}

/* A dropped column keeps its place, so that a result has the table's attribute numbers. */
static char *
select_sql(Oid relid, TupleDesc desc, const char *condition)
{
	StringInfoData list;

	initStringInfo(&list);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);

		appendStringInfo(&list, "%s%s", i > 0 ? ", " : "",
						 att->attisdropped ? "NULL" : quote_identifier(NameStr(att->attname)));
	}
	return psprintf("SELECT %s FROM ONLY %s WHERE %s", list.data, bifang_qualified_name(relid),
					condition);
}

typedef struct Reading
{
	TupleTableSlot *row;
	BifangRowFn take;
	void *arg;
} Reading;

static void
take_tuple(void *arg, HeapTuple tuple, TupleDesc desc)
{
	const Reading *r = arg;

	ExecClearTuple(r->row);
	heap_deform_tuple(tuple, desc, r->row->tts_values, r->row->tts_isnull);
	r->take(r->arg, ExecStoreVirtualTuple(r->row));
}

void
bifang_each_row(Oid relid, TupleDesc desc, Snapshot snap, const char *condition, BifangRowFn take,
				void *arg)
{
	Reading r = {MakeSingleTupleTableSlot(CreateTupleDescCopy(desc), &TTSOpsVirtual), take, arg};
	const Oid outer = being_read;

	r.row->tts_tableOid = relid;
	PushActiveSnapshot(snap);
	being_read = relid;
	PG_TRY();
	{
		bifang_spi_each(select_sql(relid, desc, condition), take_tuple, &r);
	}
	PG_FINALLY();
	{
		being_read = outer;
	}
	PG_END_TRY();
	PopActiveSnapshot();
}

bool
bifang_is_reading_each_row(Oid relid)
{
	return relid == being_read;
}

bool
bifang_field_is_in_all_files(const BifangTable *t, int32 id)
{
	bool always = id > 0 && bf_ice_all_files_have(t->ice->metadata, id);

	if (always || t->ice->metadata->snapshots.n > 0)
		return always;
	PushActiveSnapshot(GetLatestSnapshot());
	always = bifang_catalog_ledgers(t->row.id, GetActiveSnapshot()) == NIL;
	PopActiveSnapshot();
	return always;
}
