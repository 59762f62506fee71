/*
 * pg/catalog/show.c: see show.h.
 */
#include "pg/catalog/show.h"

#include "catalog/pg_inherits.h"
#include "funcapi.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"
#include "utils/tuplestore.h"

#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

void
bifang_show_or_null(BifangShow *r, Datum value, bool isnull)
{
	Assert(r->n < BIFANG_SHOW_COLUMNS_MAX);
	r->nulls[r->n] = isnull;
	r->values[r->n++] = isnull ? (Datum) 0 : value;
}

void
bifang_show(BifangShow *r, Datum value)
{
	bifang_show_or_null(r, value, false);
}

void
bifang_show_null(BifangShow *r)
{
	bifang_show_or_null(r, (Datum) 0, true);
}

void
bifang_show_text(BifangShow *r, const char *text)
{
	if (text == NULL)
		bifang_show_null(r);
	else if (pg_verify_mbstr(PG_UTF8, text, (int) strlen(text), true))
		bifang_show(r, CStringGetTextDatum(bifang_shown(text)));
	else
		bifang_show(r, CStringGetTextDatum("(not valid text)"));
}

void
bifang_show_count(BifangShow *r, int64 n)
{
	bifang_show_or_null(r, Int64GetDatum(n), n < 0);
}

void
bifang_show_time_ms(BifangShow *r, int64 ms)
{
	if (ms < 0 || ms > PG_INT64_MAX / 1000)
		bifang_show_null(r);
	else
		bifang_show(r, TimestampTzGetDatum((ms - BIFANG_UNIX_MSECS) * 1000));
}

void
bifang_show_end_row(BifangShow *r)
{
	Assert(r->n == r->rsinfo->setDesc->natts);
	tuplestore_putvalues(r->rsinfo->setResult, r->rsinfo->setDesc, r->values, r->nulls);
	r->n = 0;
}

BifangShow
bifang_show_begin(FunctionCallInfo fcinfo)
{
	BifangShow r = {0};

	InitMaterializedSRF(fcinfo, 0);
	r.rsinfo = (ReturnSetInfo *) fcinfo->resultinfo;
	Assert(r.rsinfo->setDesc->natts <= BIFANG_SHOW_COLUMNS_MAX);
	return r;
}

void
bifang_show_ranges(BifangShow *r, const BfRangeSet *ranges)
{
	StringInfoData s;

	Assert(ranges->n > 0);
	initStringInfo(&s);
	for (int32 i = 0; i < ranges->n; i++)
		appendStringInfo(&s, "%s" INT64_FORMAT "-" INT64_FORMAT, i == 0 ? "" : "_",
						 ranges->ranges[i].first, ranges->ranges[i].last);
	bifang_show(r, CStringGetTextDatum(s.data));
}

static BifangOptions *
readable_lake_table(Oid relid)
{
	BifangOptions *o = palloc(sizeof *o);
	AclResult acl = pg_class_aclcheck(relid, GetUserId(), ACL_SELECT);

	if (get_rel_relkind(relid) != RELKIND_FOREIGN_TABLE)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is not a foreign table", get_rel_name(relid))));
	if (acl != ACLCHECK_OK)
		aclcheck_error(acl, OBJECT_FOREIGN_TABLE, get_rel_name(relid));
	bifang_options_get(relid, o);
	if (!o->format->lake)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("foreign table \"%s\" is of format %s, not a lake table",
							   get_rel_name(relid), o->format->name)));
	bifang_options_check_read(o);
	return o;
}

static bool
is_lake_table(Oid relid)
{
	BifangOptions o;

	if (!bifang_table_is_ours(relid))
		return false;
	bifang_options_get(relid, &o);
	return o.format->lake;
}

List *
bifang_show_lake_tables(Oid relid)
{
	List *tables = NIL;

	if (get_rel_relkind(relid) != RELKIND_PARTITIONED_TABLE)
		return list_make1(readable_lake_table(relid));
	if (pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_TABLE, get_rel_name(relid));
	LockRelationOid(relid, AccessShareLock);
	bifang_foreach_oid (member, find_all_inheritors(relid, AccessShareLock, NULL))
		if (is_lake_table(member))
			tables = lappend(tables, readable_lake_table(member));
	if (tables == NIL)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("no partition of \"%s\" is a lake table", get_rel_name(relid))));
	return tables;
}

Datum
bifang_show_each(FunctionCallInfo fcinfo, void (*show)(BifangShow *r, const BifangOptions *o))
{
	List *tables = bifang_show_lake_tables(PG_GETARG_OID(0));
	BifangShow r = bifang_show_begin(fcinfo);
	const BifangScratch scratch = bifang_scratch_begin("bifang show");

	bifang_foreach (BifangOptions, table, tables)
	{
		CHECK_FOR_INTERRUPTS();
		show(&r, table);
		MemoryContextReset(scratch.cxt);
	}
	bifang_scratch_end(scratch);
	return (Datum) 0;
}
