/*
 * pg/scan/source/copy_node.c: the files of a COPY FROM as rows or as vectors; see copy.h.
 */
#include "pg/scan/source/copy_files.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/extensible.h"
#include "nodes/makefuncs.h"
#include "utils/memutils.h"

#include "pg/scan/read/internal.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* ---- rows ---- */

typedef struct Rows
{
	CustomScanState css;
	BifangCopyFiles *files;
	const BfBatch *batch;	/* NULL before the first */
	BifangRowNumbers slice; /* of the batch: the rows that are converted */
	int32 n_given;			/* of the slice */
} Rows;

static bool
next_batch(Rows *r)
{
	BifangCopyFiles *c = r->files;

	do
	{
		r->batch = NULL;
		if (c->reader != NULL)
			BIFANG_CALL(c->reader->next, c->reader, &r->batch);
	} while (r->batch == NULL ? bifang_copy_next_file(c) : r->batch->n_rows == 0);
	r->slice = (BifangRowNumbers){0};
	return r->batch != NULL;
}

static bool
next_slice(Rows *r)
{
	BifangCopyFiles *c = r->files;

	c->row = 0;
	r->n_given = 0;
	bifang_copy_count(c, r->slice.n);
	r->slice.first += r->slice.n;
	if ((r->batch == NULL || r->slice.first == r->batch->n_rows) && !next_batch(r))
		return false;
	r->slice.n = r->batch->n_rows - r->slice.first;
	for (int i = 0; i < c->desc->natts; i++)
		r->slice.n = bifang_copy_fit(c, i, r->batch, &r->slice);
	for (int i = 0; i < c->desc->natts; i++)
		bifang_copy_convert(c, i, r->batch, &r->slice);
	return true;
}

static TupleTableSlot *
next_row(ScanState *node)
{
	Rows *r = (Rows *) node;
	BifangCopyFiles *c = r->files;
	TupleTableSlot *slot = ExecClearTuple(node->ss_ScanTupleSlot);

	if (r->n_given == r->slice.n && !next_slice(r))
		return slot;
	for (int i = 0; i < c->desc->natts; i++)
	{
		slot->tts_values[i] = c->columns[i].values[r->n_given];
		slot->tts_isnull[i] = c->columns[i].isnull[r->n_given];
	}
	c->row = r->batch->first_row + r->slice.first + ++r->n_given;
	return ExecStoreVirtualTuple(slot);
}

static TupleTableSlot *
execute(CustomScanState *node)
{
	return ExecScan(&node->ss, next_row, NULL);
}

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	((Rows *) node)->files = bifang_copy_files_of(node->ss.ps.plan);
}

/* The files belong to the statement, and a node below an INSERT is never scanned again. */
static void
do_nothing(CustomScanState *node)
{
}

static Node *
new_state(CustomScan *plan)
{
	static const CustomExecMethods methods = {"Parquet Files", begin, execute, do_nothing,
											  do_nothing};
	Rows *r = (Rows *) newNode(sizeof *r, T_CustomScanState);

	r->css.methods = &methods;
	return (Node *) r;
}

static const CustomScanMethods plan_methods = {"Parquet Files", new_state};

Plan *
bifang_copy_plan(BifangCopyFiles *c, const Scan *scan)
{
	CustomScan *node = makeNode(CustomScan);

	node->scan.plan = scan->plan;
	node->scan.plan.type = T_CustomScan;
	node->methods = &plan_methods;
	node->custom_relids = bms_make_singleton((int) scan->scanrelid);
	node->custom_private = list_make1(
		makeConst(INTERNALOID, -1, InvalidOid, sizeof(Datum), PointerGetDatum(c), false, true));
	for (int i = 1; i <= c->desc->natts; i++)
	{
		const FormData_pg_attribute *a = TupleDescAttr(c->desc, i - 1);
		Var *column = makeVar((int) scan->scanrelid, (AttrNumber) i, a->atttypid, a->atttypmod,
							  a->attcollation, 0);

		node->custom_scan_tlist = lappend(
			node->custom_scan_tlist, makeTargetEntry((Expr *) column, (AttrNumber) i, NULL, false));
	}
	return &node->scan.plan;
}

BifangCopyFiles *
bifang_copy_files_of(const Plan *plan)
{
	const CustomScan *node = (const CustomScan *) plan;

	return IsA(plan, CustomScan) && node->methods == &plan_methods
			   ? (BifangCopyFiles *) DatumGetPointer(
					 linitial_node(Const, node->custom_private)->constvalue)
			   : NULL;
}

/* ---- vectors ---- */

/* The backend reads one file after the other, while the threads of a load encode the rows. */
typedef struct Supply
{
	BfScanSupply core; /* first: it stands for the whole */
	BifangCopyFiles *files;
	const List *fields;
	BfFeedRule *rules;
	BfScanSplit split;
} Supply;

static BfStatus
start(BfScanSupply *core, const BfLaneFilter *filters, int32_t n_filters, const BfFeedRule **rules,
	  BfError *err)
{
	*rules = ((Supply *) core)->rules;
	return BF_OK;
}

static void
open_file(Supply *s, BfTask *task)
{
	task->later = s->split.reader != NULL;
	if (task->later || !bifang_copy_next_file(s->files))
		return;
	s->split.reader = s->files->reader;
	task->data = &s->split;
	task->owner_only = true;
}

static BfStatus
open_task(BfScanSupply *core, BfTaskHints demand, BfTask *task, BfError *err)
{
	return BIFANG_GUARD(open_file((Supply *) core, task), err);
}

static void
count_rows(const BfScanSupply *core, BfScanSplit *split)
{
	bifang_copy_count(((const Supply *) core)->files, split->rows - split->rows_before);
}

static void
convert_column(const Supply *s, BfScanConversion *to)
{
	BifangCopyFiles *c = s->files;
	const int column = s->rules[to->input].vector;
	const BifangRowNumbers rows = {.list = to->feed->list, .n = to->feed->n};
	MemoryContext caller;

	to->too_large = bifang_copy_fit(c, column, to->batch, &rows) < rows.n;
	if (to->too_large)
		return;
	bifang_copy_convert(c, column, to->batch, &rows);
	caller = MemoryContextSwitchTo(c->econtext->ecxt_per_tuple_memory);
	bifang_lanes_put(to, list_nth(s->fields, column), c->columns[column].values,
					 c->columns[column].isnull);
	MemoryContextSwitchTo(caller);
	ResetExprContext(c->econtext);
}

static BfStatus
convert(BfScanSupply *core, BfScanConversion *to, BfError *err)
{
	return BIFANG_GUARD(convert_column((Supply *) core, to), err);
}

static void
close_task(BfScanSupply *core, BfScanSplit *split)
{
	*split = (BfScanSplit){0};
}

static void
stop(BfScanSupply *core)
{
}

BfScanSupply *
bifang_copy_supply(BifangCopyFiles *c, const List *fields, int32 n_lanes)
{
	Supply *s = BIFANG_NEW(Supply, {start, open_task, count_rows, convert, close_task, stop}, c,
						   list_copy(fields), palloc(n_lanes * sizeof *s->rules));

	for (int i = 0; i < list_length(fields); i++)
	{
		const BifangField *f = list_nth(fields, i);

		bifang_lane_rules(
			&(BifangColumn){.typid = f->type,
							.typmod = f->typmod,
							.vector = i,
							.zone = session_timezone,
							.rounds_time = bifang_out_rounds_time(NULL, f->type, f->typmod)},
			f, &s->rules[f->lane]);
	}
	return &s->core;
}
