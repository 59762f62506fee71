/*
 * pg/ddl/columns/rewrite.c: see rewrite.h.
 */
#include "pg/ddl/columns/rewrite.h"

#include "access/sysattr.h"
#include "access/table.h"
#include "access/xact.h"
#include "commands/event_trigger.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "rewrite/rewriteHandler.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/tuplestore.h"

#include "iceberg/commit/commit.h"
#include "iceberg/table/history.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/position.h"
#include "pg/ddl/columns/constraints.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/probe.h"
#include "pg/dml/apply/writer.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/server/columns.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/version.h"

/* What a row is made of: another row, and expressions that refer to that. */
typedef struct Projection
{
	EState *estate;
	ExprState **values; /* by column; NULL: the other row's value, if it has the column */
	TupleTableSlot *row;
} Projection;

struct BifangRewrite
{
	Oid relid;
	Projection kept; /* of the rows in the file */
	Tuplestorestate *rows;
	int64 n_rows;
	BifangIdentitySwitch caller;
	Bitmapset *changed; /* the columns with new values, as pull_varattnos has them */
	/* The table's state when they were read. */
	const char *position;
	int64 head_id;
};

static Projection
begin_projection(TupleDesc desc, const List *entries)
{
	const Projection p = {CreateExecutorState(), palloc0(sizeof(void *) * (Size) desc->natts),
						  MakeSingleTupleTableSlot(desc, &TTSOpsVirtual)};

	bifang_foreach_node (TargetEntry, e, entries)
		p.values[e->resno - 1] = ExecPrepareExpr(e->expr, p.estate);
	return p;
}

/* The result lives until the next call. */
static TupleTableSlot *
project(const Projection *p, TupleTableSlot *from)
{
	ExprContext *context = GetPerTupleExprContext(p->estate);
	TupleTableSlot *row = ExecClearTuple(p->row);

	CHECK_FOR_INTERRUPTS();
	ResetExprContext(context);
	slot_getallattrs(from);
	context->ecxt_scantuple = from;
	for (int i = 0; i < row->tts_tupleDescriptor->natts; i++)
		if (p->values[i] != NULL)
			row->tts_values[i] =
				ExecEvalExprSwitchContext(p->values[i], context, &row->tts_isnull[i]);
		else
		{
			row->tts_isnull[i] = i >= from->tts_nvalid || from->tts_isnull[i] ||
								 TupleDescAttr(row->tts_tupleDescriptor, i)->attisdropped;
			row->tts_values[i] = row->tts_isnull[i] ? (Datum) 0 : from->tts_values[i];
		}
	bifang_progress_add(1, 0);
	return ExecStoreVirtualTuple(row);
}

/* ---- the table's state ---- */

/* The command may also have changed the table's options. */
static const char *
position_now(Oid relid)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	bifang_table_check_managed(&o, "rewrite");
	bifang_modify_check_writable(&o, &bifang_user_writes, "rewrite");
	return bifang_position_under(&o, GetLatestSnapshot());
}

static int64
head_now(Oid relid)
{
	BifangTable t;

	bifang_open_newest(relid, &t);
	return bf_ice_head_id(t.ice->metadata, BF_ICE_BRANCH_MAIN);
}

static void
check_unchanged(Oid relid, bool is_unchanged)
{
	if (!is_unchanged)
		ereport(ERROR,
				(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
				 errmsg("the lake table of \"%s\" has changed while its rows were written again",
						get_rel_name(relid)),
				 errhint("Stop the other engines that write it, and run the command again.")));
}

/* An outside catalog would get the schema and the rows in separate commits, after ours, when a
 * conflict could no longer undo the command. A mirror has rows that the table does not
 * store yet, and would go on with old values. */
static void
lock_alone(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (bifang_options_outside(&o))
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot write the rows of foreign table \"%s\" again", get_rel_name(relid)),
			 errdetail("Its outside catalog cannot get the new columns and the new rows at once."),
			 errhint("Add a column without a default, fill it by UPDATE, and then SET DEFAULT or "
					 "drop the old column. Or copy the rows with CREATE TABLE ... AS.")));
	bifang_table_lock(&o, BIFANG_TABLE_DROP, &row);
	bifang_foreach_oid (member, bifang_bound_tables(&row))
		if (bifang_is_mirror(member))
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("cannot write the rows of foreign table \"%s\" again",
								   get_rel_name(relid)),
							errdetail("The table follows a mirror's source."),
							errhint("Change the source, or compute the column in a view.")));
	(void) bifang_table_begin_work(relid, "ALTER FOREIGN TABLE");
}

void
bifang_rewrite_check(Relation rel)
{
	lock_alone(RelationGetRelid(rel));
	(void) position_now(RelationGetRelid(rel));
	bifang_check_rows_are_whole(rel, true);
}

/* ---- the steps ---- */

/* The scan begins as a probe does. New values are computed as the caller, as in the heap. */
static void
keep_row(void *rewrite, TupleTableSlot *row)
{
	BifangRewrite *r = rewrite;

	if (r->n_rows++ == 0)
		bifang_become_again(r->caller);
	tuplestore_puttupleslot(r->rows, project(&r->kept, row));
}

/* Begins a file for rows with the columns of `desc`, and the types of their new values. A copy of
 * the whole descriptor would keep the columns' cached offsets. */
static void
begin_file(BifangRewrite *r, TupleDesc desc, const List *values)
{
	TupleDesc kept = CreateTemplateTupleDesc(desc->natts);

	for (int attnum = 1; attnum <= desc->natts; attnum++)
		TupleDescCopyEntry(kept, (AttrNumber) attnum, desc, (AttrNumber) attnum);
	bifang_foreach_node (TargetEntry, e, values)
	{
		TupleDescInitEntry(kept, e->resno, NULL, exprType((Node *) e->expr), -1, 0);
		r->changed = bms_add_member(r->changed, e->resno - FirstLowInvalidHeapAttributeNumber);
	}
	bifang_finish_descriptor(kept);
	r->kept = begin_projection(kept, values);
	r->rows = tuplestore_begin_heap(false, false, maintenance_work_mem);
	bifang_progress_begin(BIFANG_COMMAND_ALTER, r->relid);
	bifang_progress_phase(BIFANG_PHASE_OLD_ROWS);
}

static void
end_file(const BifangRewrite *r)
{
	FreeExecutorState(r->kept.estate);
	bifang_progress_end();
}

BifangRewrite *
bifang_rewrite_begin(const AlterTableStmt *command, Oid relid, const List *values,
					 const List *unread)
{
	Relation rel = table_open(relid, NoLock);
	TupleDesc read = CreateTupleDescCopy(RelationGetDescr(rel));
	BifangRewrite *r = palloc(sizeof *r);
	AlterTableStmt plain = *command;
	int level;

	plain.objtype = OBJECT_TABLE; /* the event does not take the tag ALTER FOREIGN TABLE */
	EventTriggerTableRewrite((Node *) &plain, relid,
							 unread != NIL ? AT_REWRITE_DEFAULT_VAL : AT_REWRITE_COLUMN_REWRITE);
	lock_alone(relid);
	(void) position_now(relid); /* which checks that the table can be written */
	/* Incremental readers skip the rewritten rows, so the new ones reach them first. */
	bifang_flush_own_rows(relid);
	*r = (BifangRewrite){.relid = relid, .head_id = head_now(relid)};
	r->position = position_now(relid);
	level = NewGUCNestLevel();
	bifang_read_newest_rows();
	begin_file(r, read, values);
	bifang_check_rows_are_whole(rel, true);
	table_close(rel, NoLock);
	bifang_foreach_int (attnum, unread)
		TupleDescAttr(read, attnum - 1)->attisdropped = true;
	r->caller = bifang_probe_begin(relid);
	bifang_each_row(relid, read, GetLatestSnapshot(), "true", keep_row, r);
	if (r->n_rows == 0)
		bifang_become_again(r->caller);
	end_file(r);
	AtEOXact_GUC(true, level);
	return r;
}

static TupleTableSlot *
slot_of_file(const BifangRewrite *r)
{
	return MakeSingleTupleTableSlot(r->kept.row->tts_tupleDescriptor, &TTSOpsMinimalTuple);
}

void
bifang_rewrite_extend(BifangRewrite *r, const List *values)
{
	Relation rel = table_open(r->relid, NoLock);
	Tuplestorestate *rows = r->rows;
	TupleTableSlot *row = slot_of_file(r);

	begin_file(r, RelationGetDescr(rel), values);
	table_close(rel, NoLock);
	while (tuplestore_gettupleslot(rows, true, false, row))
		tuplestore_puttupleslot(r->rows, project(&r->kept, row));
	tuplestore_end(rows);
	end_file(r);
}

void
bifang_rewrite_empty(const BifangRewrite *r)
{
	Relation rel = table_open(r->relid, NoLock);

	check_unchanged(r->relid, strcmp(position_now(r->relid), r->position) == 0);
	bifang_delete_all_rows(rel, &bifang_user_writes);
	table_close(rel, NoLock);
}

static const char *
write_note(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_note_rewrite, a, t->ice);
}

static void
write_rows(BifangRewrite *r, Relation rel, const List *computed)
{
	TupleTableSlot *kept = slot_of_file(r);
	const Projection p = begin_projection(CreateTupleDescCopy(RelationGetDescr(rel)), computed);
	BifangRowWriter *w = bifang_row_writer_begin(rel, &bifang_user_writes, BIFANG_WRITING_COPY);

	bifang_row_writer_allow_load(w, (double) r->n_rows);
	p.row->tts_tableOid = kept->tts_tableOid = r->relid;
	while (tuplestore_gettupleslot(r->rows, true, false, kept))
	{
		TupleTableSlot *row = project(&p, kept);

		for (int i = 0; i < row->tts_nvalid; i++)
			if (row->tts_isnull[i] && bifang_has_no_nulls(rel, (AttrNumber) (i + 1)))
				ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
								errmsg("column \"%s\" of relation \"%s\" contains null values",
									   get_attname(r->relid, (AttrNumber) (i + 1), false),
									   RelationGetRelationName(rel))));
		bifang_row_writer_put_again(w, row);
	}
	bifang_row_writer_end(w);
	FreeExecutorState(p.estate);
}

static void
warn_of_consumers(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	bifang_options_get(relid, &o);
	bifang_table_lock(&o, BIFANG_TABLE_DROP, &row);
	bifang_consumers_warn_of_loss(relid, row.id);
}

/* The command may have dropped a column that stays in the lake table. No lock keeps other engines
 * away, so the last step before the flush looks for their commits. */
void
bifang_rewrite_end(BifangRewrite *r, const List *generated)
{
	Relation rel = table_open(r->relid, NoLock);
	List *computed = NIL;

	bifang_foreach_int (attnum, generated)
	{
		computed = lappend(computed, makeTargetEntry((Expr *) build_column_default(rel, attnum),
													 (AttrNumber) attnum, NULL, false));
		r->changed = bms_add_member(r->changed, attnum - FirstLowInvalidHeapAttributeNumber);
	}
	bifang_check_rows_are_whole(rel, false);
	bifang_progress_begin(BIFANG_COMMAND_ALTER, r->relid);
	bifang_progress_phase(BIFANG_PHASE_NEW_ROWS);
	bifang_progress_total(r->n_rows, 0);
	write_rows(r, rel, computed);
	bifang_progress_end();
	tuplestore_end(r->rows);
	table_close(rel, NoLock);
	if (r->changed != NULL)
		bifang_validate_checks(r->relid, r->changed);
	check_unchanged(r->relid, head_now(r->relid) == r->head_id);
	bifang_flush_rewritten_rows(r->relid);
	(void) bifang_amend(r->relid, &(BifangAmendment){.write = write_note});
	CommandCounterIncrement();
	ereport(NOTICE, (errmsg("rows of \"%s\" are written again", get_rel_name(r->relid)),
					 errdetail("Incremental reads of other engines skip them, and Spark's streams "
							   "have to start again.")));
	warn_of_consumers(r->relid);
}
