/*
 * pg/join/replay.c: keeps the scan's rows that pass the first joins, and joins them from there; see
 * pipeline.h.
 *
 * Its lanes are the inputs of the program, and then the columns of the joins before p->first_join.
 * Only those that are still needed have values. A replay of the scan runs the first joins again:
 * they are those that give a row at most once and need no passes. The keys of the next join choose
 * a row's partition.
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"

#include "pg/server/error.h"
#include "pg/server/spool.h"

/* A filter pays for a build side of so many times the replay's rows. */
#define FILTERED_FACTOR 2

/* Threads that have had no room get another try, once the backend has made some. */
#define SHARES_MAX 2

struct BifangReplay
{
	BifangSide *side;
	int32 n_first; /* joins that the rows have passed */
	Var **columns; /* by lane; NULL: it is not kept */
	BifangForm *forms;
	BfPartial **partials; /* of the sink that reads it; NULL before the first batch */
	int32 n_partials;
	int n_shares; /* how often threads have been started in this pass */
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
needed_column(const BifangPipeline *p, int attno, int32 first_join)
{
	List *exprs = list_make1(bifang_spec_list(p->spec, BIFANG_SPEC_RESULTS));
	ListCell *lc;

	for (int32 i = first_join; i < p->n_joins; i++)
		exprs = lappend(exprs, list_make3(bifang_spec_list(join_at(p, i), BIFANG_JOIN_KEYS),
										  bifang_spec_list(join_at(p, i), BIFANG_JOIN_ON),
										  bifang_spec_list(join_at(p, i), BIFANG_JOIN_AFTER)));
	foreach (lc, pull_var_clause((Node *) exprs, PVC_RECURSE_AGGREGATES))
		if (lfirst_node(Var, lc)->varattno == attno)
			return lfirst(lc);
	return NULL;
}

/* The replay lives in memory that the side takes with it. */
static BifangReplay *
new_replay(BifangPipeline *p, int32 first_join, int32 n_first)
{
	MemoryContext cxt = AllocSetContextCreate(p->scan->cxt, "bifang replay", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	const int n_scanned = p->builds->first_column;
	const int n_inputs = list_length(p->compiler->inputs);
	const int n = n_inputs + p->builds[first_join].first_column - n_scanned;
	BfLaneKind *kinds = palloc(sizeof *kinds * (Size) n);
	int32 *values = palloc(sizeof *values * (Size) n);
	BifangReplay *r = palloc(sizeof *r);

	*r = (BifangReplay){NULL, n_first, palloc(sizeof(Var *) * (Size) n),
						palloc(sizeof(BifangForm) * (Size) n)};
	for (int i = 0; i < n; i++)
	{
		Var *v = r->columns[i] = needed_column(
			p, i < n_inputs ? list_nth_int(p->compiler->inputs, i) : n_scanned + i - n_inputs + 1,
			first_join);

		r->forms[i] = v == NULL ? (BifangForm){BF_LANE_INT} : bifang_form(v->vartype, v->vartypmod);
		kinds[i] = r->forms[i].kind;
		values[i] = v == NULL ? BF_EXPR_NONE : bifang_compile(p->compiler, (Expr *) v).expr;
	}
	r->side = bifang_side_new(p->scan->cxt, p->compiler->program, kinds, n,
							  bifang_side_parts(p->joins[n_first].table->passes));
	r->side->how.values = values;
	r->side->how.n_keys = p->joins[n_first].table->n_keys;
	memcpy(r->side->how.keys, p->joins[n_first].keys, sizeof r->side->how.keys);
	MemoryContextSwitchTo(old);
	MemoryContextSetParent(cxt, r->side->cxt);
	return r;
}

void
bifang_replay_record(BifangPipeline *p, int32 join)
{
	int32 n_first = 0;

	while (n_first < join && p->joins[n_first].table->passes == 1 &&
		   !bf_join_multiplies(&p->joins[n_first]))
		n_first++;
	p->replay = new_replay(p, 0, n_first);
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
bifang_replay_is_for(const BifangPipeline *p, int32 join)
{
	return p->replay->n_first == join;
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
	p->first_join = 0;
	bf_probe_skip(p->probe, 0, NULL);
	bifang_side_free(&side);
}

/* Replaying ----------------------------------------------------------------------------------- */

void
bifang_replay_rewind(BifangPipeline *p)
{
	const BfJoinTable *t = p->joins[p->replay->n_first].table;

	bifang_side_seek(p->replay->side, t->pass, t->passes);
	p->replay->n_shares = 0;
}

static void
make_partials(BifangReplay *r, const BifangJoinedSink *sink, int32 n)
{
	r->partials = MemoryContextAlloc(r->side->cxt, sizeof(BfPartial *) * (Size) n);
	for (; r->n_partials < n; r->n_partials++)
		r->partials[r->n_partials] = (BfPartial *) (void *) sink->new_taker(sink->arg, n);
}

/* Lets threads take what they can of the pass, and reads the next batch of the rest. */
static int32
read_batch(BifangPipeline *p, const BifangJoinedSink *sink, const BfLane **inputs)
{
	BifangReplay *r = p->replay;
	const BfThreads *threads = bf_arena_host(r->side->arena)->threads;
	const int32 n = r->n_shares == SHARES_MAX || threads == NULL || sink->new_taker == NULL ||
							!bifang_pipeline_allows_threads(p)
						? 1
						: 1 + threads->spare(r->side->rows);
	BfError err;

	r->n_shares = Min(r->n_shares + 1, SHARES_MAX);
	if (n > 1 && r->side->rows > 0)
	{
		if (r->partials == NULL)
			make_partials(r, sink, n);
		bf_error_clear(&err);
		BIFANG_CHECK(bf_range_share(r->side->reader, r->partials, Min(n, r->n_partials),
									p->first_join, &err),
					 &err);
		p->replayed_on_threads = true;
	}
	return bifang_side_read(r->side, inputs);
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
	bf_probe_skip(p->probe, p->first_join, inputs + list_length(p->compiler->inputs));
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
	for (int i = 0; i < r->side->how.shape.n_lanes; i++)
		if (r->columns[i] != NULL)
		{
			const NullableDatum d = bifang_form_datum(&r->forms[i], bf_lane_cell(&inputs[i], at));

			row->tts_values[r->columns[i]->varattno - 1] = d.value;
			row->tts_isnull[r->columns[i]->varattno - 1] = d.isnull;
		}
	bifang_join_wide_row(p, sink->take, sink->arg);
	MemoryContextSwitchTo(old);
}

bool
bifang_replay_join(BifangPipeline *p, const BifangJoinedSink *sink)
{
	const BfLane *inputs;
	const int32 n = read_batch(p, sink, &inputs);

	if (n > 0 && join_batch(p, p->n_joins, inputs, n, sink->visit, sink->visit_arg) != BF_OK)
		for (int32 i = 0; i < n; i++)
			join_row(p, inputs, i, sink);
	return n > 0;
}

/* Advancing ----------------------------------------------------------------------------------- */

typedef struct Advance
{
	BifangPipeline *pipeline;
	BifangReplay *to;
} Advance;

static BfTaker *
new_partial(void *arg, int n)
{
	const Advance *a = arg;

	return bifang_side_taker(a->to->side, a->pipeline, a->to->n_first);
}

BifangReplay *
bifang_replay_next(BifangPipeline *p, int32 join)
{
	return new_replay(p, join, join);
}

bool
bifang_replay_pass_on(BifangPipeline *p, BifangReplay *next)
{
	const BifangJoinedSink sink = {.new_taker = new_partial, .arg = &(Advance){p, next}};

	bifang_replay_rewind(p);
	for (;;)
	{
		const BfLane *inputs;
		const int32 n = read_batch(p, &sink, &inputs);

		bifang_spool_tend(next->side->how.shape.spool, 1);
		if (n == 0 ||
			join_batch(p, next->n_first, inputs, n, bf_spooler_visit, next->side->own) != BF_OK)
			return n == 0;
	}
}

void
bifang_replay_hand_over(BifangPipeline *p, BifangReplay *next, bool whole)
{
	BifangSide *side = next->side;

	p->replay->partials = NULL;
	p->replay->n_partials = 0;
	if (!whole)
	{
		bifang_side_free(&side);
		return;
	}
	bifang_replay_free(p);
	bifang_side_close(side);
	p->replay = next;
	p->first_join = next->n_first;
	p->builds[p->first_join].rows_advanced = side->rows;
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
	Filtering f = {p->compiler->program, &p->joins[join], &b->source.side->how.filter};
	const BfLane *inputs;
	int32 n_before = p->first_join;
	int32 n;
	BfError err = {0};

	while (n_before < join && p->joins[n_before].table->passes == 1)
		n_before++;
	if (b->rows_expected < (double) side->rows * FILTERED_FACTOR ||
		(n_before < join && !keys_are_columns(p, join, n_before)))
		return;
	BIFANG_CHECK(bf_hash_filter_init(b->source.side->arena, side->rows, get_hash_memory_limit() / 2,
									 f.filter, &err),
				 &err);
	bifang_side_seek(side, 0, 1);
	while (f.filter->words != NULL && (n = bifang_side_read(side, &inputs)) > 0)
		if (join_batch(p, n_before, inputs, n, add_keys, &f) != BF_OK)
			f.filter->words = NULL;
	b->filtered = f.filter->words != NULL;
}
