/*
 * pg/query/planner/analyze.c: ANALYZE of a foreign table.
 *
 * Rows are sampled with Vitter's reservoir, as the server does for heaps, and come back in reading
 * order, so that correlation means something. Of a table of many files every n-th is read, in full;
 * the total then is what manifests and ledgers say, or, where nobody counts rows, in proportion
 * to the bytes read.
 */
#include "pg/query/fdw.h"

#include "utils/memutils.h"
#include "utils/sampling.h"
#include "utils/snapmgr.h"

#include "pg/catalog/travel.h"
#include "pg/query/planner/sample_rows.h"
#include "pg/scan/read/scan.h"
#include "pg/server/authors.h"
#include "pg/server/columns.h"
#include "pg/server/version.h"
#include "scan/cost.h"

/* Units that are read at least, when there are more. */
#define UNITS_WANTED 64

typedef struct Numbered
{
	HeapTuple row;
	int64 order;
} Numbered;

typedef struct Sampler
{
	BifangScan *scan;
	BifangSampleRows *former;
	Datum *values;
	bool *isnull;
	Numbered *rows; /* the sample, with the number of each row */
	int n;
	int target;
	int32 step; /* between the units that are read */
	double seen;
	double skip; /* rows to pass over before the next one is taken; < 0 = not known */
	ReservoirStateData state;
} Sampler;

static Numbered
form_row(Sampler *sm)
{
	bifang_scan_copy_row(sm->scan, sm->values, sm->isnull);
	return (Numbered){bifang_sample_row_form(sm->former, sm->values, sm->isnull), (int64) sm->seen};
}

static void
sample_row(Sampler *sm)
{
	Assert(sm->n <= sm->target);
	if (sm->n < sm->target)
		sm->rows[sm->n++] = form_row(sm);
	else
	{
		if (sm->skip < 0)
			sm->skip = reservoir_get_next_S(&sm->state, sm->seen, sm->target);
		if (sm->skip <= 0)
		{
			int k = (int) (sm->target * sampler_random_fract(&sm->state.randstate));

			Assert(k >= 0 && k < sm->n);
			bifang_sample_row_free(sm->former, sm->rows[k].row);
			sm->rows[k] = form_row(sm);
		}
		sm->skip -= 1;
	}
	sm->seen += 1;
}

static int
compare_order(const void *a, const void *b)
{
	int64 x = ((const Numbered *) a)->order;
	int64 y = ((const Numbered *) b)->order;

	return (x > y) - (x < y);
}

/* Statistics are for all sessions, whichever past this one is looking at. The server
 * samples as the table's owner, also for a role that has only the privilege MAINTAIN. */
static BifangOptions
options_of(Relation relation)
{
	BifangOptions o;

	bifang_options_get(RelationGetRelid(relation), &o);
	bifang_travel_ignore(&o);
	o.userid = relation->rd_rel->relowner;
	return o;
}

/* The server calls a range type's function subtype_diff for the sampled values, as the table's
 * owner, who may have more rights than the type's author. */
static bool
may_be_sampled(const FormData_pg_attribute *column)
{
	return !bifang_exceeds_author(bifang_author_of_ranges(column->atttypid));
}

static int
acquire_rows(Relation relation, int elevel, HeapTuple *rows, int targrows, double *totalrows,
			 double *totaldeadrows)
{
	TupleDesc desc = RelationGetDescr(relation);
	Sampler sm = {.former = bifang_sample_rows_new(relation), .target = targrows, .skip = -1};
	Snapshot snapshot = RegisterSnapshot(GetTransactionSnapshot());
	BifangOptions o = options_of(relation);
	List *attrs = NIL;

	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped &&
			!bifang_is_virtual(TupleDescAttr(desc, i)->attgenerated) &&
			may_be_sampled(TupleDescAttr(desc, i)))
			attrs = lappend_int(attrs, i + 1);
	sm.scan = bifang_scan_new(CurrentMemoryContext, relation, attrs, NULL, &o);
	bifang_scan_set_purpose(sm.scan, BIFANG_SCAN_SAMPLE);
	sm.values = palloc0((Size) desc->natts * sizeof(Datum));
	sm.isnull = palloc((Size) desc->natts * sizeof(bool));
	sm.rows = palloc((Size) targrows * sizeof *sm.rows);
	memset(sm.isnull, true, (size_t) desc->natts);
	reservoir_init_selection_state(&sm.state, targrows);
	bifang_scan_restart(sm.scan);
	sm.step = Max(bifang_scan_work(sm.scan, snapshot)->list.n_units / UNITS_WANTED, 1);
	bifang_scan_sample(sm.scan, sm.step);
	while (bifang_scan_fill(sm.scan, snapshot))
	{
		bifang_vacuum_delay_point();
		for (BifangSlice *slice = bifang_scan_slice(sm.scan); slice->row < slice->n; slice->row++)
			sample_row(&sm);
	}
	qsort(sm.rows, (size_t) sm.n, sizeof *sm.rows, compare_order);
	for (int i = 0; i < sm.n; i++)
		rows[i] = sm.rows[i].row;
	*totalrows = bf_scan_rows_by_sample(&bifang_scan_worklist(sm.scan)->list, sm.step, sm.seen);
	*totaldeadrows = 0;
	bifang_scan_free(sm.scan);
	UnregisterSnapshot(snapshot);
	ereport(elevel, (errmsg("\"%s\": table contains %.0f rows; %d rows in sample",
							RelationGetRelationName(relation), *totalrows, sm.n)));
	return sm.n;
}

bool
bifangAnalyzeForeignTable(Relation relation, AcquireSampleRowsFunc *func, BlockNumber *totalpages)
{
	BifangOptions o = options_of(relation);
	BifangWorklist *w;
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang analyze", ALLOCSET_SMALL_SIZES);
	Snapshot snapshot = RegisterSnapshot(GetTransactionSnapshot());

	bifang_options_check_read(&o);
	w = bifang_worklist_open(cxt, &o, snapshot);
	bifang_worklist_plan(w, NULL, 0, BF_SCAN_UNITS);
	*totalpages = (BlockNumber) Min(w->list.totals.bytes / BLCKSZ + 1, MaxBlockNumber);
	*func = acquire_rows;
	MemoryContextDelete(cxt);
	UnregisterSnapshot(snapshot);
	return true;
}
