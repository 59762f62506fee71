/*
 * pg/scan/source/lake/consume.c: bifang.consume(), which reads a consumer's changes and advances
 * it.
 *
 * The consumer's row, the changes and the new position are all read under the snapshot of the
 * calling statement. So the rest of that statement, which applies the changes, sees what the
 * consumer's last reader has written. A statement whose snapshot is older than that reader's commit
 * cannot apply anything safely, and gets no rows.
 */
#include "pg/scan/source/lake/internal.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "funcapi.h"
#include "storage/lmgr.h"
#include "tcop/utility.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/show.h"
#include "pg/scan/read/scan.h"
#include "pg/scan/source/lake/net_changes.h"
#include "pg/scan/source/lake/lake.h"
#include "pg/server/attempt.h"
#include "pg/server/columns.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_dumped_position);

typedef struct Reading
{
	Relation rel;
	Snapshot snap;
	BifangScan *scan;
	ReturnSetInfo *result;
	Datum inserted; /* the texts of the column `change` */
	Datum deleted;
} Reading;

/* Metadata columns stay NULL. They differ between a row's insert and its delete. */
static List *
stored_columns(Relation rel)
{
	List *attrs = NIL;

	bifang_refuse_virtual_columns(rel);
	for (int attnum = 1; attnum <= RelationGetNumberOfAttributes(rel); attnum++)
	{
		BifangColumnOptions options;

		if (TupleDescAttr(RelationGetDescr(rel), attnum - 1)->attisdropped)
			continue;
		bifang_column_options_get(RelationGetRelid(rel), (AttrNumber) attnum, &options);
		if (options.meta == BF_FACT_NONE)
			attrs = lappend_int(attrs, attnum);
	}
	return attrs;
}

static int32
weight_of(const BfScanUnit *u)
{
	const BfChange change = u->part != NULL ? u->part->change : BF_CHANGE_INSERT;

	return change == BF_CHANGE_DELETE || change == BF_CHANGE_BEFORE ? -1 : 1;
}

static bool
has_removals(const BfScanList *list)
{
	for (int32 i = 0; i < list->n_units; i++)
		if (weight_of(&list->units[i]) < 0)
			return true;
	return false;
}

static void
return_change(void *arg, Datum row, int32 weight)
{
	const Reading *r = arg;

	tuplestore_putvalues(
		r->result->setResult, r->result->setDesc,
		(Datum[]){weight < 0 ? r->deleted : r->inserted, Int32GetDatum(weight), row},
		(bool[]){false, false, false});
}

static void
read_rows(const Reading *r, BifangChangeSink sink, void *arg)
{
	TupleDesc desc = RelationGetDescr(r->rel);
	Datum *values = palloc0(sizeof *values * (Size) desc->natts);
	bool *nulls = memset(palloc(sizeof *nulls * (Size) desc->natts), true, (Size) desc->natts);
	BifangSlice *slice = bifang_scan_slice(r->scan);

	while (bifang_scan_fill(r->scan, r->snap))
		for (; slice->row < slice->n; slice->row++)
		{
			HeapTuple row;

			bifang_scan_copy_row(r->scan, values, nulls);
			row = heap_form_tuple(desc, values, nulls);
			sink(arg, HeapTupleGetDatum(row), weight_of(bifang_scan_unit(r->scan)));
			heap_freetuple(row);
		}
}

/* Without removals nothing can cancel, and the rows need no sort. */
static void
return_changes(Reading *r)
{
	BifangNetChanges *net;

	if (!has_removals(&bifang_scan_work(r->scan, r->snap)->list))
	{
		read_rows(r, return_change, r);
		return;
	}
	net = bifang_net_changes_begin();
	read_rows(r, bifang_net_changes_put, net);
	bifang_net_changes_end(net, return_change, r);
}

/* Waits for another transaction that is reading the consumer. False: that one has committed. */
static bool
take_consumer(const BifangConsumer *c)
{
	if (bifang_consumer_take(c))
		return true;
	if (IsolationUsesXactSnapshot())
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("could not serialize access due to concurrent update"),
						errdetail("Consumer \"%s\" was read or dropped meanwhile.", c->name),
						errhint("Run the transaction again.")));
	return false;
}

/* A consumer whose table has not changed writes nothing. */
static void
consume(Reading *r, const BifangOptions *o, const char *name)
{
	BifangWorklist *w = bifang_scan_pin(r->scan, r->snap);
	const BifangPoint *point = &bifang_lake_work(w)->point;
	BifangConsumer *c = bifang_consumer_get(o->relid, point->table_id, name, r->snap);
	const char *end;

	bifang_modify_check_settled(point->table_id, "bifang.consume()");
	end = bifang_consumer_end(o, point, r->snap);
	if ((c->position != NULL && strcmp(c->position, end) == 0) || !take_consumer(c))
		return;
	if (c->position != NULL)
		bifang_lake_open_consumer(w, o, c);
	return_changes(r);
	c->position = end;
	c->advanced_at = GetCurrentTimestamp();
	bifang_consumer_store(c);
	bifang_position_make_durable();
}

static Oid
table_of_call(FunctionCallInfo fcinfo)
{
	const Oid relid = get_typ_typrelid(get_fn_expr_argtype(fcinfo->flinfo, 0));

	if (!OidIsValid(relid))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("the first argument must have the row type of a lake table"),
						errhint("Write NULL::events for the table events.")));
	if (PG_ARGISNULL(1))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
						errmsg("only the first argument of bifang.consume() can be NULL")));
	return relid;
}

Oid
bifang_lake_consume(FunctionCallInfo fcinfo)
{
	const Oid relid = table_of_call(fcinfo);
	Reading r = {.result = (ReturnSetInfo *) fcinfo->resultinfo,
				 .inserted = CStringGetTextDatum("insert"),
				 .deleted = CStringGetTextDatum("delete")};
	const BifangOptions *o;

	PreventCommandIfReadOnly("bifang.consume()");
	LockRelationOid(relid, AccessShareLock);
	o = bifang_consumed_table(relid);
	InitMaterializedSRF(fcinfo, 0);
	r.rel = table_open(relid, NoLock);
	r.snap = GetActiveSnapshot();
	r.scan = bifang_scan_new(CurrentMemoryContext, r.rel, stored_columns(r.rel), NULL, o);
	consume(&r, o, text_to_cstring(PG_GETARG_TEXT_PP(1)));
	bifang_scan_stop(r.scan);
	bifang_scan_free(r.scan);
	table_close(r.rel, NoLock);
	return relid;
}

/* ---- in a dump ---- */

typedef struct Dumping
{
	Relation rel;
	const char *name;
	int64 rows; /* of the table; -1: the consumer has changes to read */
} Dumping;

/* Counts the table's rows, or for a consumer only the first of its changes. */
static int64
count_rows(Relation rel, const char *consumer)
{
	const BifangOptions *o = bifang_consumed_table(RelationGetRelid(rel));
	Snapshot snap = GetActiveSnapshot();
	BifangScan *scan = bifang_scan_new(CurrentMemoryContext, rel, NIL, NULL, o);
	BifangWorklist *w = bifang_scan_pin(scan, snap);
	const BifangPoint *point = &bifang_lake_work(w)->point;
	const BifangConsumer *c =
		consumer != NULL ? bifang_consumer_find(point->table_id, consumer, snap) : NULL;
	BifangSlice *slice;
	int64 n = 0;

	if (c != NULL && c->position != NULL)
		bifang_lake_open_consumer(w, o, c);
	slice = bifang_scan_slice(scan);
	while ((consumer == NULL || n == 0) && bifang_scan_fill(scan, snap))
	{
		n += slice->n - slice->row;
		slice->row = slice->n;
	}
	bifang_scan_stop(scan);
	bifang_scan_free(scan);
	return n;
}

static void
count_if_caught_up(void *arg)
{
	Dumping *d = arg;

	if (count_rows(d->rel, d->name) == 0)
		d->rows = count_rows(d->rel, NULL);
}

/* A consumer that is lost, or cannot be read by this role, must not fail the dump. */
Datum
bifang_dumped_position(PG_FUNCTION_ARGS)
{
	Dumping d = {.name = text_to_cstring(PG_GETARG_TEXT_PP(1)), .rows = -1};
	ErrorData *error;

	(void) bifang_show_lake_tables(PG_GETARG_OID(0));
	d.rel = table_open(PG_GETARG_OID(0), AccessShareLock);
	error = bifang_attempt(count_if_caught_up, &d);
	if (error != NULL && bifang_error_may_pass(error))
		ReThrowError(error);
	table_close(d.rel, NoLock);
	PG_RETURN_TEXT_P(cstring_to_text(d.rows < 0
										 ? BIFANG_DUMPED_POSITION
										 : psprintf(BIFANG_DUMPED_POSITION INT64_FORMAT, d.rows)));
}
