/*
 * pg/join/replay.c: keeps the scan's rows that pass the first joins, and joins them from there; see
 * pipeline.h.
 *
 * It keeps the inputs of the program that are needed after the scan's conditions, so the first
 * joins run again. They are those that give a row at most once and need no passes. The keys of the
 * next join choose a row's partition.
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"

#include "pg/server/error.h"

/* A filter pays for a build side of so many times the replay's rows. */
#define FILTERED_FACTOR 2

struct BifangReplay
{
	BifangSide *side;
	int32 n_first; /* joins that the rows have passed */
	Var **columns; /* by input; NULL: it is not kept */
	BifangForm *forms;
};

typedef struct Filtering
{
	BfProgram *program;
	const BfJoin *join;
	BfHashFilter *filter;
} Filtering;

static List *
join_at(const BifangPipeline *p, int32 i)
{
	return list_nth(bifang_spec_list(p->spec, BIFANG_SPEC_JOINS), i);
}

static Var *
needed_column(const BifangPipeline *p, int attno)
{
	List *exprs = list_make1(bifang_spec_list(p->spec, BIFANG_SPEC_RESULTS));
	ListCell *lc;

	for (int32 i = 0; i < p->n_joins; i++)
		exprs = lappend(exprs, list_make3(bifang_spec_list(join_at(p, i), BIFANG_JOIN_KEYS),
										  bifang_spec_list(join_at(p, i), BIFANG_JOIN_ON),
										  bifang_spec_list(join_at(p, i), BIFANG_JOIN_AFTER)));
	foreach (lc, pull_var_clause((Node *) exprs, PVC_RECURSE_AGGREGATES))
		if (lfirst_node(Var, lc)->varattno == attno)
			return lfirst(lc);
	return NULL;
}

static BifangReplay *
new_replay(BifangPipeline *p, int32 n_first)
{
	const Size n = (Size) list_length(p->compiler->inputs);
	BfLaneKind *kinds = palloc0(sizeof *kinds * n);
	BifangReplay made = {NULL, n_first, palloc(sizeof(Var *) * n), palloc(sizeof(BifangForm) * n)};
	int32 *values;

	for (Size i = 0; i < n; i++)
	{
		const Var *v = made.columns[i] =
			needed_column(p, list_nth_int(p->compiler->inputs, (int) i));

		made.forms[i] =
			v == NULL ? (BifangForm){BF_LANE_INT} : bifang_form(v->vartype, v->vartypmod);
		kinds[i] = made.forms[i].kind;
	}
	made.side =
		bifang_side_new(p->scan->cxt, p->compiler->program, kinds, (int32) n, BIFANG_SIDE_PARTS);
	made.side->how.values = values = MemoryContextAlloc(made.side->cxt, sizeof *values * n);
	for (Size i = 0; i < n; i++)
		values[i] = made.columns[i] == NULL
						? BF_EXPR_NONE
						: bifang_compile(p->compiler, (Expr *) made.columns[i]).expr;
	made.side->how.n_keys = p->joins[n_first].table->n_keys;
	memcpy(made.side->how.keys, p->joins[n_first].keys, sizeof made.side->how.keys);
	return memcpy(palloc(sizeof made), &made, sizeof made);
}

/* The replay lives in memory that the side takes with it. */
void
bifang_replay_record(BifangPipeline *p, int32 join)
{
	MemoryContext cxt = AllocSetContextCreate(p->scan->cxt, "bifang replay", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	int32 n_first = 0;

	while (n_first < join && p->joins[n_first].table->passes == 1 &&
		   !bf_join_multiplies(&p->joins[n_first]))
		n_first++;
	p->replay = new_replay(p, n_first);
	MemoryContextSwitchTo(old);
	MemoryContextSetParent(cxt, p->replay->side->cxt);
	if (bifang_side_scan(p->replay->side, p, n_first, NULL, NULL))
	{
		bifang_side_close(p->replay->side);
		p->rows_replayed = Max(p->rows_replayed, p->replay->side->rows);
		return;
	}
	bifang_replay_free(p);
	p->scan->use.passes = true;
	ExecReScan(&p->child->ss.ps);
}

bool
bifang_replay_is_empty(const BifangPipeline *p)
{
	return p->replay->side->rows == 0;
}

void
bifang_replay_free(BifangPipeline *p)
{
	BifangSide *side = p->replay == NULL ? NULL : p->replay->side;

	p->replay = NULL;
	bifang_side_free(&side);
}

/* Replaying ----------------------------------------------------------------------------------- */

void
bifang_replay_rewind(BifangPipeline *p)
{
	const BfJoinTable *t = p->joins[p->replay->n_first].table;

	bifang_side_seek(p->replay->side, t->pass, t->passes);
}

static BfStatus
join_batch(BifangPipeline *p, int32 n_joins, const BfLane *inputs, int32 n, BfJoinedVisit visit,
		   void *arg)
{
	uint64 rows[BF_VALIDITY_WORDS];
	BfStatus status;
	BfError err;

	bf_error_clear(&err);
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	bf_program_begin(p->compiler->program, inputs, n);
	status = bf_probe_first(p->probe, n_joins, rows, n, visit, arg, &err);
	if (status != BF_ERR_VALUE)
		BIFANG_CHECK(status, &err);
	return status;
}

static void
join_row(BifangPipeline *p, const BfLane *inputs, int32 at, const BifangJoinedSink *sink)
{
	const BifangReplay *r = p->replay;
	TupleTableSlot *row = p->econtext->ecxt_scantuple;
	MemoryContext old = MemoryContextSwitchTo(p->econtext->ecxt_per_tuple_memory);

	ResetExprContext(p->econtext);
	for (int i = 0; i < list_length(p->compiler->inputs); i++)
		if (r->columns[i] != NULL)
		{
			const NullableDatum d = bifang_form_datum(&r->forms[i], bf_lane_cell(&inputs[i], at));

			row->tts_values[r->columns[i]->varattno - 1] = d.value;
			row->tts_isnull[r->columns[i]->varattno - 1] = d.isnull;
		}
	bifang_join_wide_row(p, sink->take, sink->take_arg);
	MemoryContextSwitchTo(old);
}

bool
bifang_replay_join(BifangPipeline *p, const BifangJoinedSink *sink)
{
	const BfLane *inputs;
	const int32 n = bifang_side_read(p->replay->side, &inputs);

	if (n > 0 && join_batch(p, p->n_joins, inputs, n, sink->visit, sink->visit_arg) != BF_OK)
		for (int32 i = 0; i < n; i++)
			join_row(p, inputs, i, sink);
	return n > 0;
}

/* Filters ------------------------------------------------------------------------------------- */

static BfStatus
add_keys(void *arg, const uint64_t *rows, int32_t n, bool trial, BfError *err)
{
	const Filtering *f = arg;
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	int64_t hashes[BF_BATCH_ROWS];

	for (int32 k = 0; k < f->join->table->n_keys; k++)
		BF_TRY(bf_program_compute(f->program, f->join->keys[k], rows, &keys[k], err));
	bf_hash_rows(keys, f->join->table->n_keys, BF_HASH_SEED, rows, n, hashes);
	bf_hash_filter_add(f->filter, hashes, rows, n);
	return BF_OK;
}

/* Then they raise no error for rows that the joins in between would drop. */
static bool
keys_are_columns(const BifangPipeline *p, int32 join, int32 n_before)
{
	ListCell *lc;

	foreach (lc, bifang_spec_list(join_at(p, join), BIFANG_JOIN_KEYS))
	{
		const Node *key = strip_implicit_coercions(lfirst(lc));

		if (!IsA(key, Var) || ((const Var *) key)->varattno > p->builds[n_before].first_column ||
			(key != lfirst(lc) && !IsA(lfirst(lc), RelabelType)))
			return false;
	}
	return true;
}

void
bifang_replay_filter(BifangPipeline *p, int32 join)
{
	BifangBuild *b = &p->builds[join];
	BifangSide *side = p->replay->side;
	Filtering f = {p->compiler->program, &p->joins[join], &b->side->how.filter};
	const BfLane *inputs;
	int32 n_before = 0;
	int32 n;
	BfError err = {0};

	while (n_before < join && p->joins[n_before].table->passes == 1)
		n_before++;
	if (b->rows_expected < (double) side->rows * FILTERED_FACTOR ||
		(n_before < join && !keys_are_columns(p, join, n_before)))
		return;
	BIFANG_CHECK(bf_hash_filter_init(b->side->arena, side->rows, get_hash_memory_limit() / 2,
									 f.filter, &err),
				 &err);
	bifang_side_seek(side, 0, 1);
	while (f.filter->words != NULL && (n = bifang_side_read(side, &inputs)) > 0)
		if (join_batch(p, n_before, inputs, n, add_keys, &f) != BF_OK)
			f.filter->words = NULL;
	b->filtered = f.filter->words != NULL;
}
