/*
 * pg/join/rows.c: takes single rows through the joins, with the server's expressions; see
 * pipeline.h.
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/scan/executor/node.h"

typedef struct Joining
{
	const BifangPipeline *pipeline;
	BifangJoinedRow take;
	void *arg;
} Joining;

static void join_from(const Joining *j, int32 at);

/* A lane of one row, which borrows the cell. */
static BfLane
lane_of_cell(BfLaneKind kind, const BfCell *cell)
{
	static const uint64 none = 0;

	return (BfLane){kind, .valid = cell->is_null ? &none : NULL, .data.raw = &cell->v};
}

/* Returns false if the row belongs to another pass. */
static bool
find_match(const BifangBuild *b, ExprContext *econtext, uint32 *match)
{
	BfCell cells[BF_JOIN_KEYS_MAX];
	BfLane lanes[BF_JOIN_KEYS_MAX];
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	uint64 rows = 1;
	uint64 found;

	for (int k = 0; k < list_length(b->keys); k++)
	{
		NullableDatum d;

		d.value = ExecEvalExpr(list_nth(b->keys, k), econtext, &d.isnull);
		cells[k] = bifang_key_cell(&b->key_forms[k], d);
		lanes[k] = lane_of_cell(b->key_forms[k].kind, &cells[k]);
		keys[k] = &lanes[k];
	}
	bf_join_table_find(b->table, keys, &rows, 1, match, &found);
	return rows != 0;
}

static void
put_match(const BifangBuild *b, uint32 match, TupleTableSlot *row)
{
	const BfJoinTable *t = b->table;

	for (int32 i = t->n_keys; i < t->n_columns; i++)
	{
		BfCell cell;
		const bool odd = bf_join_cell(&t->columns[i], match, &cell) == BF_JOIN_ODD;
		const NullableDatum d = bifang_join_source_datum(&b->source, i, cell, odd);

		row->tts_values[b->first_column + i - t->n_keys] = d.value;
		row->tts_isnull[b->first_column + i - t->n_keys] = d.isnull;
	}
}

static void
go_on(const Joining *j, int32 at)
{
	if (ExecQual(j->pipeline->builds[at].after, j->pipeline->econtext))
		join_from(j, at + 1);
}

/* Each match has memory of its own, since a row can have very many. */
static bool
try_matches(const Joining *j, int32 at, uint32 match)
{
	const BifangBuild *b = &j->pipeline->builds[at];
	const BfJoinKind kind = j->pipeline->joins[at].kind;
	ExprContext *econtext = j->pipeline->econtext;
	MemoryContext outer = CurrentMemoryContext;
	bool matched = false;

	econtext->ecxt_per_tuple_memory = AllocSetContextCreate(outer, "match", ALLOCSET_SMALL_SIZES);
	MemoryContextSwitchTo(econtext->ecxt_per_tuple_memory);
	for (; match != 0; match = b->table->next == NULL ? 0 : b->table->next[match])
	{
		CHECK_FOR_INTERRUPTS();
		ResetExprContext(econtext);
		put_match(b, match, econtext->ecxt_scantuple);
		if (!ExecQual(b->on, econtext))
			continue;
		matched = true;
		if (b->table->notes_matches)
			bf_join_table_note(b->table, match);
		if (kind != BF_JOIN_ANTI)
			go_on(j, at);
		if (kind == BF_JOIN_ANTI || kind == BF_JOIN_SEMI)
			break;
	}
	MemoryContextDelete(MemoryContextSwitchTo(outer));
	econtext->ecxt_per_tuple_memory = outer;
	return matched;
}

static void
join_from(const Joining *j, int32 at)
{
	const BifangPipeline *p = j->pipeline;
	uint32 match;

	if (at == p->n_joins)
	{
		j->take(j->arg, p->econtext);
		return;
	}
	if (!find_match(&p->builds[at], p->econtext, &match) ||
		(match != 0 && try_matches(j, at, match)) || !bf_join_keeps_unmatched(p->joins[at].kind))
		return;
	put_match(&p->builds[at], 0, p->econtext->ecxt_scantuple);
	go_on(j, at);
}

void
bifang_join_wide_row(const BifangPipeline *p, BifangJoinedRow take, void *arg)
{
	join_from(&(Joining){p, take, arg}, p->first_join);
}

void
bifang_join_unmatched_row(const BifangPipeline *p, int32 join, uint32 row, BifangJoinedRow take,
						  void *arg)
{
	ExecStoreAllNullTuple(p->econtext->ecxt_scantuple);
	put_match(&p->builds[join], row, p->econtext->ecxt_scantuple);
	go_on(&(Joining){p, take, arg}, join);
}

void
bifang_pipeline_join_row(BifangPipeline *p, BifangJoinedRow take, void *arg)
{
	const int32 at = p->scan->slice.row++;
	TupleTableSlot *row = p->econtext->ecxt_scantuple;
	MemoryContext old;
	bool passes;

	for (const BifangColumn *c = p->scan->cols.list; c < p->scan->cols.list + p->scan->cols.n; c++)
	{
		row->tts_values[c->attnum - 1] = c->values[at];
		row->tts_isnull[c->attnum - 1] = c->isnull[at];
	}
	ResetExprContext(p->econtext);
	old = MemoryContextSwitchTo(p->econtext->ecxt_per_tuple_memory);
	passes = ExecQual(p->child->ss.ps.qual, p->econtext);
	if (passes)
		bifang_join_wide_row(p, take, arg);
	MemoryContextSwitchTo(old);
	p->scan->count.aggregated.one_by_one++;
	bifang_node_count(p->child, 1, passes);
}
