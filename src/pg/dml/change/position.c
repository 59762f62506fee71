/*
 * pg/dml/change/position.c: bifang.position(), under the snapshot of the statement that calls it.
 */
#include "postgres.h"

#include "access/relation.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/position.h"
#include "pg/catalog/waiting_records.h"
#include "pg/server/lists.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_position);

static BfPosition
position_of(Oid relid, Snapshot snap)
{
	bool ours = bifang_table_is_ours(relid);
	BifangOptions o;
	BifangPoint point;
	BfPosition now;

	if (ours)
		bifang_options_get(relid, &o);
	if (!ours || !o.format->lake)
		ereport(ERROR,
				(errcode(ERRCODE_WRONG_OBJECT_TYPE),
				 errmsg("\"%s\" is not a lake table, so it has no position", get_rel_name(relid))));
	bifang_options_check_read(&o);
	bifang_point_open(CurrentMemoryContext, &o, snap, &point);
	if (!point.newest || (point.table_id != 0 && !point.current))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot take a position of \"%s\" while it is read at an earlier state",
						get_rel_name(relid))));
	bifang_modify_check_settled(point.table_id, "bifang.position()");
	bifang_waiting_records_exclude(relid, snap);
	now = bifang_position_now(&o, &point, snap);
	bf_position_describe_history(&now, point.table->metadata);
	if (bifang_writer_exists(point.table_id))
	{
		/* None can be assigned under a Gather. */
		bool top = IsInParallelMode() && !TransactionIdIsValid(GetCurrentTransactionIdIfAny());

		now.cluster = (int64) GetSystemIdentifier();
		now.xid = (int64) U64FromFullTransactionId(top ? GetTopFullTransactionIdIfAny()
													   : GetCurrentFullTransactionId());
	}
	return now;
}

Datum
bifang_position(PG_FUNCTION_ARGS)
{
	Oid relid = PG_GETARG_OID(0);
	List *relids;
	BfPosition *tables;
	int32 n = 0;

	if (pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_TABLE, get_rel_name(relid));
	relation_close(relation_open(relid, AccessShareLock), NoLock);
	relids = find_all_inheritors(relid, AccessShareLock, NULL);
	Assert(linitial_oid(relids) == relid);
	tables = palloc(sizeof *tables * (Size) list_length(relids));
	/* A feed's records are changes of its parent once that has ingested them. */
	bifang_foreach_oid (table, relids)
		if (get_rel_relkind(table) != RELKIND_PARTITIONED_TABLE &&
			(table == relid || !bifang_is_feed(table)))
			tables[n++] = position_of(table, GetActiveSnapshot());
	bifang_position_make_durable();
	PG_RETURN_TEXT_P(cstring_to_text(bifang_position_text(tables, n)));
}
