/*
 * pg/dml/change/batch.c: see batch.h.
 */
#include "pg/dml/change/batch.h"

#include "access/htup_details.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/dml/change/internal.h"
#include "pg/scan/read/ctid.h"
#include "pg/server/custom.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define BATCH_ROWS_MIN 16
#define BATCH_ROWS_MAX 65536

typedef struct Target
{
	Oid relid;
	BifangRowDeleter *deleter;
	const int64 *n_added;
} Target;

typedef struct Buffered
{
	MinimalTuple tuple;
	const Target *target; /* NULL: the row is of another kind of table */
	ItemPointerData ctid;
	bool taken;
	bool is_repeated; /* the statement has taken it before, since a join found it twice */
} Buffered;

/* The input of a ModifyTable node. Without targets it reads no row ahead. */
struct BifangBatch
{
	CustomScanState css;
	ModifyTableState *node;
	BifangRowOrder order;
	AttrNumber whole_row;
	BifangRowSource *source; /* may be NULL */
	List *targets;			 /* Target * */
	List *with_triggers;	 /* Target *: the tables of bifang_batch_drop_changed */
	const Target *last;		 /* the table of the row that was read last */
	int streak;				 /* rows since the last conflict or other table */
	bool has_taken;
	bool may_read_ahead;

	MemoryContext rows_cxt; /* NULL before the first batch */
	Buffered *rows;
	int n_rows;
	int next;
	int n_tried; /* rows before this one are not part of another batch */
	bool at_end;
};

/* ---- reading ahead ---- */

static const Target *
target_of(const BifangBatch *b, const List *targets, const Target *likely, TupleTableSlot *slot)
{
	bool isnull;
	Oid relid;

	if (!AttributeNumberIsValid(b->node->mt_resultOidAttno))
		return linitial(targets);
	relid = DatumGetObjectId(ExecGetJunkAttribute(slot, b->node->mt_resultOidAttno, &isnull));
	if (likely != NULL && likely->relid == relid)
		return likely;
	bifang_foreach (const Target, known, targets)
		if (known->relid == relid)
			return known;
	return NULL;
}

/* Returns the plan's next row, or NULL at its end. */
static TupleTableSlot *
read_row(BifangBatch *b)
{
	TupleTableSlot *slot = bifang_row_order_next(&b->order, outerPlanState(b));
	const Target *target;

	b->at_end = TupIsNull(slot);
	if (b->at_end)
		return NULL;
	target = target_of(b, b->targets, b->last, slot);
	if (target != NULL)
		bifang_row_order_watch(&b->order, slot);
	if (target == NULL || target != b->last)
		b->streak = 0;
	b->last = target;
	return slot;
}

/* Reading ahead ends after the first row of another table, whose triggers may look at this one. */
static void
fill_buffer(BifangBatch *b)
{
	TupleTableSlot *slot;
	Size bytes = 0;

	if (b->rows_cxt == NULL)
		b->rows_cxt = AllocSetContextCreate(b->css.ss.ps.state->es_query_cxt, "bifang batch",
											ALLOCSET_DEFAULT_SIZES);
	MemoryContextReset(b->rows_cxt);
	b->rows = MemoryContextAlloc(b->rows_cxt, sizeof *b->rows * (Size) b->streak);
	b->n_rows = b->next = b->n_tried = 0;
	while (b->n_rows < b->streak && bytes < (Size) work_mem * 1024 && (slot = read_row(b)) != NULL)
	{
		MemoryContext caller = MemoryContextSwitchTo(b->rows_cxt);
		Buffered *row = &b->rows[b->n_rows++];
		bool isnull;
		Datum ctid = ExecGetJunkAttribute(slot, b->order.ctid, &isnull);

		*row = (Buffered){ExecCopySlotMinimalTuple(slot), b->last};
		if (!isnull)
			row->ctid = *(ItemPointer) DatumGetPointer(ctid);
		bytes += row->tuple->t_len;
		MemoryContextSwitchTo(caller);
	}
}

/* ---- taking ---- */

/* Deletes at most `most` buffered rows from the next one on, and none of another table. */
static void
take_rows(BifangBatch *b, int most)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang taken batch");
	Buffered *rows = &b->rows[b->next];
	const Target *target = rows->target;
	BifangRowToDelete *wanted = palloc0(sizeof *wanted * (Size) most);
	int n = 0;
	int n_tried = 0;

	while (target != NULL && n < Min(most, b->n_rows - b->next) && rows[n].target == target &&
		   bifang_ctid_row(&rows[n].ctid, &wanted[n].source, &wanted[n].row))
		n++;
	if (n >= BATCH_ROWS_MIN)
		n_tried = bifang_deleter_try_all(target->deleter, wanted, n,
										 target->n_added != NULL ? *target->n_added : -1,
										 b->node->ps.state->es_snapshot);
	for (int i = 0; i < n_tried; i++)
	{
		rows[i].taken = wanted[i].taken;
		rows[i].is_repeated = !wanted[i].taken;
	}
	if (n_tried < n)
		b->streak = 0;
	b->n_tried = b->next + Max(n_tried, 1);
	bifang_scratch_end(scratch);
}

/* A short row is packed in a tuple. The executor would unpack it into the statement's memory. */
static void
unpack_whole_row(BifangBatch *b, TupleTableSlot *slot)
{
	ExprContext *context = b->css.ss.ps.ps_ExprContext;
	MemoryContext caller = MemoryContextSwitchTo(context->ecxt_per_tuple_memory);
	Datum *row = &slot->tts_values[b->whole_row - 1];

	ResetExprContext(context);
	if (!slot_attisnull(slot, b->whole_row))
		*row = PointerGetDatum(PG_DETOAST_DATUM(*row));
	MemoryContextSwitchTo(caller);
}

static TupleTableSlot *
next_buffered(BifangBatch *b, int most)
{
	TupleTableSlot *slot = b->css.ss.ss_ScanTupleSlot;

	if (b->next >= b->n_tried && most >= BATCH_ROWS_MIN)
		take_rows(b, most);
	while (b->rows[b->next].is_repeated && b->next + 1 < b->n_tried)
		b->next++;
	b->has_taken = b->rows[b->next].taken;
	ExecForceStoreMinimalTuple(b->rows[b->next++].tuple, slot, false);
	if (AttributeNumberIsValid(b->whole_row))
		unpack_whole_row(b, slot);
	return slot;
}

/* ---- the node ---- */

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	outerPlanState(node) = ExecInitNode(outerPlan(node->ss.ps.plan), estate, eflags);
}

static TupleTableSlot *
next_candidate(CustomScanState *node)
{
	BifangBatch *b = (BifangBatch *) node;
	const int most = b->streak;
	TupleTableSlot *slot;

	if (b->source != NULL)
		return bifang_custom_pass(node, b->source->next(b->source, outerPlanState(node)));
	if (b->targets == NIL)
		return bifang_custom_pass(node, ExecProcNode(outerPlanState(node)));
	b->has_taken = false;
	if (b->next == b->n_rows && !b->at_end && most >= BATCH_ROWS_MIN)
		fill_buffer(b);
	if (b->next < b->n_rows)
		slot = next_buffered(b, most);
	else
		slot = bifang_custom_pass(node, b->at_end ? NULL : read_row(b));
	b->streak = Min(b->streak + 1, BATCH_ROWS_MAX);
	return slot;
}

/* A row that its trigger has kept was not taken, so the next match fires again, as in a heap. */
static bool
is_changed(const BifangBatch *b, TupleTableSlot *slot)
{
	const Target *target = target_of(b, b->with_triggers, NULL, slot);
	bool isnull;
	Datum ctid = ExecGetJunkAttribute(slot, b->order.ctid, &isnull);
	BifangSource source;
	int64 row;
	BifangTaker taker;
	MemoryContext caller;
	bool found;

	if (target == NULL || isnull ||
		!bifang_ctid_row((ItemPointer) DatumGetPointer(ctid), &source, &row))
		return false;
	bifang_deleter_open(target->deleter);
	caller = MemoryContextSwitchTo(b->css.ss.ps.ps_ExprContext->ecxt_per_tuple_memory);
	found = bifang_deleted_find(target->deleter->deleted, target->deleter->like.table_id,
								source.key, row, b->node->ps.state->es_snapshot, &taker);
	MemoryContextSwitchTo(caller);
	return found && bifang_taker_is_statement(&taker, target->deleter->cid, b->node->operation);
}

static TupleTableSlot *
next_row(CustomScanState *node)
{
	const BifangBatch *b = (BifangBatch *) node;
	TupleTableSlot *slot = next_candidate(node);

	while (b->with_triggers != NIL && !TupIsNull(slot) && is_changed(b, slot))
		slot = next_candidate(node);
	return slot;
}

static void
end(CustomScanState *node)
{
	if (((BifangBatch *) node)->order.sorted != NULL)
		tuplesort_end(((BifangBatch *) node)->order.sorted);
	ExecEndNode(outerPlanState(node));
}

/* Only the copy of the plan that rechecks a heap's changed row runs again, and it has no targets.
 */
static void
rescan(CustomScanState *node)
{
	Assert(((BifangBatch *) node)->targets == NIL);
	if (outerPlanState(node)->chgParam == NULL)
		ExecReScan(outerPlanState(node));
}

static Node *
new_state(CustomScan *plan)
{
	static const CustomExecMethods methods = {"bifang", begin, next_row, end, rescan};
	BifangBatch *b = (BifangBatch *) newNode(sizeof *b, T_CustomScanState);

	b->css.methods = &methods;
	b->may_read_ahead = linitial_int(plan->custom_private);
	b->order.ctid = ExecFindJunkAttributeInTlist(plan->scan.plan.targetlist, "ctid");
	b->order.table = ExecFindJunkAttributeInTlist(plan->scan.plan.targetlist, "tableoid");
	b->whole_row = ExecFindJunkAttributeInTlist(plan->scan.plan.targetlist, "wholerow");
	return (Node *) b;
}

const CustomScanMethods bifang_batch_methods = {"Row Batches", new_state};

/* ---- the statement ---- */

static BifangBatch *
batch_of(const ModifyTableState *node)
{
	const Plan *input = outerPlan(node->ps.plan);

	return IsA(input, CustomScan) && ((const CustomScan *) input)->methods == &bifang_batch_methods
			   ? (BifangBatch *) outerPlanState(node)
			   : NULL;
}

BifangBatch *
bifang_batch_begin(ModifyTableState *node, Oid relid, BifangRowDeleter *deleter,
				   const int64 *n_added)
{
	BifangBatch *b = batch_of(node);

	Assert(CurrentMemoryContext == node->ps.state->es_query_cxt);
	if (b == NULL || !b->may_read_ahead)
		return NULL;
	b->node = node;
	b->targets = lappend(b->targets, BIFANG_NEW(Target, relid, deleter, n_added));
	return b;
}

void
bifang_batch_drop_changed(ModifyTableState *node, Oid relid, BifangRowDeleter *deleter)
{
	BifangBatch *b = batch_of(node);

	if (b == NULL)
		elog(ERROR, "the plan of a change lacks the node for its row triggers");
	b->node = node;
	b->with_triggers = lappend(b->with_triggers, BIFANG_NEW(Target, relid, deleter));
}

bool
bifang_batch_hand_over(ModifyTableState *node, BifangRowSource *source)
{
	BifangBatch *b = batch_of(node);

	if (b == NULL || !b->may_read_ahead)
		return false;
	b->source = source;
	b->targets = NIL;
	return true;
}

bool
bifang_batch_has_taken(const BifangBatch *b)
{
	return b != NULL && b->has_taken;
}
