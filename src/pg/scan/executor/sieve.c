/*
 * pg/scan/executor/sieve.c: see sieve.h.
 */
#include "pg/scan/executor/sieve.h"

#include "executor/executor.h"
#include "executor/hashjoin.h"
#include "miscadmin.h"
#include "utils/fmgroids.h"

#include "exec/compute/firsts.h"
#include "exec/compute/key_set.h"
#include "exec/compute/top.h"
#include "pg/scan/executor/collated.h"
#include "pg/scan/read/lanes.h"
#include "pg/scan/planner/plan.h"
#include "pg/scan/planner/top.h"
#include "pg/server/error.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

/* The executor is done with fewer rows before a program is compiled, or its lanes loaded. */
#define SCAN_ROWS_MIN 1024
#define BATCH_ROWS_MIN 16
/* What passes an incomplete sieve is tested twice. So one that drops less than one row of eight,
 * and keys that drop none, rest for some batches. */
#define DROPS_ONE_OF 8
#define REST_BATCHES 15

typedef struct JoinKeys
{
	Var *column;
	HashJoinState *join;
	Var *key;
	int32 expr;	  /* of the column */
	BfKeySet set; /* bits NULL: the hash table has not been read */
	int rest;
} JoinKeys;

struct BifangSieve
{
	ForeignScanState *node;
	BifangScan *scan;
	int64 rows_seen;
	int rest;
	List *joins;			  /* JoinKeys * */
	BifangCompiler *compiler; /* NULL: not yet */
	BifangLanes *lanes;		  /* NULL: there is nothing to do */
	int32 condition;
	bool complete;	/* that is all of the node's */
	int first_left; /* of the conditions, from 1; 0: none */
	Expr *top_expr; /* NULL: all rows are wanted */
	BifangTerm top_key;
	bool top_ties;
	BfTop top;
	Oid top_collation;
	BifangCollated *collated; /* NULL unless there is one */
	List *groups;			  /* Expr * */
	int32 *group_keys;
	BfFirsts *firsts; /* NULL unless there are groups */
};

BifangSieve *
bifang_sieve_new(ForeignScanState *node, BifangScan *s)
{
	BifangSieve *v = MemoryContextAllocZero(s->cxt, sizeof *v);
	List *top = list_nth(((ForeignScan *) node->ss.ps.plan)->fdw_private, BIFANG_PLAN_TOP);

	v->node = node;
	v->scan = s;
	if (top != NIL)
	{
		v->top_expr = list_nth(top, BIFANG_TOP_KEY);
		v->top.descending = intVal(list_nth(top, BIFANG_TOP_DESCENDING));
		v->top.nulls_first = intVal(list_nth(top, BIFANG_TOP_NULLS_FIRST));
		v->top.limit = intVal(list_nth(top, BIFANG_TOP_LIMIT));
		v->top_ties = intVal(list_nth(top, BIFANG_TOP_TIES));
		v->top_collation = (Oid) intVal(list_nth(top, BIFANG_TOP_COLLATION));
		v->groups = list_nth(top, BIFANG_TOP_GROUPS);
	}
	if (top != NIL && IsA(v->top_expr, Var))
	{
		s->pred.bound.attnum = ((Var *) v->top_expr)->varattno;
		s->pred.bound.last_first = v->top.descending;
		if (bifang_footer_answers && intVal(list_nth(top, BIFANG_TOP_OF_ALL)))
			s->pred.bound.n_best = v->top.limit;
		s->use.extremes =
			bifang_footer_answers && intVal(list_nth(top, BIFANG_TOP_EXTREME)) && s->cols.n == 1;
	}
	return v;
}

void
bifang_sieve_add_join(BifangSieve *v, Var *column, HashJoinState *join, Var *key)
{
	MemoryContext old = MemoryContextSwitchTo(v->scan->cxt);
	JoinKeys *j = palloc(sizeof *j);

	Assert(v->compiler == NULL && v->top_expr == NULL);
	*j = (JoinKeys){column, join, key};
	v->joins = lappend(v->joins, j);
	MemoryContextSwitchTo(old);
}

void
bifang_sieve_restart(BifangSieve *v)
{
	v->top.n = 0;
	if (v->collated != NULL)
		bifang_collated_forget(v->collated);
	if (v->firsts != NULL)
		bf_firsts_forget(v->firsts);
	if (v->compiler != NULL)
		bf_program_forget(v->compiler->program);
}

/* ---- compiling ---- */

/* A guess, by which nothing is lost but time. */
static bool
predicate_suffices(const ForeignScan *plan, const Node *clause)
{
	return list_member(plan->fdw_exprs, clause) && !IsA(clause, BoolExpr) &&
		   !(IsA(clause, OpExpr) && ((const OpExpr *) clause)->opfuncid == F_TEXTLIKE);
}

static bool
compile_top(BifangSieve *v)
{
	ListCell *lc;

	v->group_keys = palloc(sizeof(int32) * (Size) list_length(v->groups));
	foreach (lc, v->groups)
	{
		v->group_keys[foreach_current_index(lc)] = bifang_compile(v->compiler, lfirst(lc)).expr;
		if (v->group_keys[foreach_current_index(lc)] == BF_EXPR_NONE)
			return false;
	}
	v->top_key = bifang_compile(v->compiler, v->top_expr);
	return v->top_key.expr != BF_EXPR_NONE;
}

static void
begin_top(BifangSieve *v)
{
	BfError err = {0};

	v->top.heap = palloc(v->top.limit * sizeof *v->top.heap);
	if (OidIsValid(v->top_collation))
		v->collated = bifang_collated_new(&v->top, v->top_collation);
	if (v->groups != NIL)
		BIFANG_CHECK(bf_firsts_new(v->compiler->arena, &v->top, list_length(v->groups),
								   get_hash_memory_limit(), &v->firsts, &err),
					 &err);
}

/* Only rows that pass all conditions may push others out of the best N. A sort reads to the end
 * before it gives a row, so there calls come no earlier than the executor's would. */
static bool
compile(BifangSieve *v, bool top)
{
	const ForeignScan *plan = (ForeignScan *) v->node->ss.ps.plan;
	List *clauses = plan->scan.plan.qual;
	int n = top || bifang_vector_filters ? list_length(clauses) : 0;
	BifangCompiler *c = v->compiler = bifang_compiler_new(&v->node->ss, top);
	ListCell *lc;

	while (!top && n > 0 && predicate_suffices(plan, list_nth(clauses, n - 1)))
		n--;
	v->condition = BF_EXPR_NONE;
	v->complete = false;
	for (int i = 0; i < n; i++)
	{
		int32 longer = bifang_compile_clause(c, v->condition, list_nth(clauses, i));

		if (longer == BF_EXPR_NONE && top)
			return false;
		if (longer == BF_EXPR_NONE)
		{
			v->first_left = i + 1;
			break;
		}
		v->condition = longer;
		v->complete = i + 1 == list_length(clauses);
	}
	foreach (lc, v->joins)
	{
		JoinKeys *j = lfirst(lc);

		j->expr = bifang_compile(c, (Expr *) j->column).expr;
		if (j->expr == BF_EXPR_NONE)
			v->joins = foreach_delete_current(v->joins, lc);
	}
	return !top || compile_top(v);
}

static void
prepare(BifangSieve *v)
{
	MemoryContext old = MemoryContextSwitchTo(v->scan->cxt);
	bool top = v->top_expr != NULL && compile(v, true);

	if (top)
		begin_top(v);
	else
		compile(v, false);
	if (top || v->condition != BF_EXPR_NONE || v->joins != NIL)
		v->lanes = bifang_lanes_new(v->scan, v->compiler, top);
	MemoryContextSwitchTo(old);
}

int
bifang_sieve_first_left(const BifangSieve *v)
{
	return v->first_left;
}

/* ---- joins ---- */

/* A join builds its table in one go, so one that is there when its other side runs is complete. Of
 * one that has spilled to disk, or that processes share, only a part is at hand. */
static void
read_keys(BifangSieve *v, JoinKeys *j)
{
	HashJoinTable table = j->join->hj_HashTable;
	TupleTableSlot *slot;
	BifangForm form;
	int64 *keys;
	int32 n = 0;
	BfError err;

	if (!BIFANG_KNOWS_EXECUTOR || table == NULL || table->nbatch != 1 ||
		table->parallel_state != NULL ||
		table->totalTuples > Min(v->rows_seen * 16, MaxAllocSize / sizeof *keys))
		return;
	form = bifang_form(j->key->vartype, -1);
	slot = MakeSingleTupleTableSlot(j->join->hj_HashTupleSlot->tts_tupleDescriptor,
									&TTSOpsMinimalTuple);
	keys = palloc((Size) table->totalTuples * sizeof *keys);
	for (int bucket = 0; bucket < table->nbuckets; bucket++)
		for (HashJoinTuple t = table->buckets.unshared[bucket]; t != NULL; t = t->next.unshared)
		{
			NullableDatum d;
			BfCell cell;

			CHECK_FOR_INTERRUPTS();
			Assert(n < table->totalTuples);
			ExecStoreMinimalTuple(HJTUPLE_MINTUPLE(t), slot, false);
			d.value = slot_getattr(slot, j->key->varattno, &d.isnull);
			if (!d.isnull && bifang_form_cell(&form, d, &cell))
				keys[n++] = cell.v.i;
		}
	ExecDropSingleTupleTableSlot(slot);
	bf_error_clear(&err);
	BIFANG_CHECK(bf_key_set_init(v->compiler->arena, keys, n, &j->set, &err), &err);
	pfree(keys);
}

static const BfLane *
column_lane(BifangSieve *v, int32 expr, const uint64 *rows)
{
	const BfLane *l;
	BfError err;

	BIFANG_CHECK(bf_program_compute(v->compiler->program, expr, rows, &l, &err), &err);
	return l;
}

static void
narrow_by_join(BifangSieve *v, JoinKeys *j, int32 n, uint64 *rows)
{
	int32 before = bf_validity_count(rows, n);
	int32 dropped;

	if (j->set.bits == NULL)
		read_keys(v, j);
	if (j->set.bits == NULL || before == 0 || j->rest-- > 0)
		return;
	bf_key_set_narrow(&j->set, column_lane(v, j->expr, rows), n, rows);
	dropped = before - bf_validity_count(rows, n);
	v->scan->count.sieve.by_join += dropped;
	j->rest = dropped == 0 ? REST_BATCHES : 0;
}

/* ---- the best N ---- */

static void
narrow_to_top(BifangSieve *v, int32 n, uint64 *rows)
{
	BfRowBound *b = &v->scan->pred.bound.rows;
	int32 before = bf_validity_count(rows, n);
	const BfLane *groups[BF_GROUPS_KEYS_MAX];
	const BfLane *key;
	BfValue value;
	int64 worst;
	BfError err = {0};
	BfStatus status = bf_program_compute(v->compiler->program, v->top_key.expr, rows, &key, &err);

	for (int i = 0; status == BF_OK && i < list_length(v->groups); i++)
		status = bf_program_compute(v->compiler->program, v->group_keys[i], rows, &groups[i], &err);
	if (status == BF_ERR_VALUE) /* the executor has the value, or the error */
		return;
	BIFANG_CHECK(status, &err);
	if (v->firsts != NULL)
		BIFANG_CHECK(bf_firsts_narrow(v->firsts, groups, key, n, rows, &err), &err);
	else if (v->collated != NULL)
		bifang_collated_narrow(v->collated, key, n, rows);
	else
		bf_top_narrow(&v->top, key, n, rows);
	v->scan->count.sieve.by_limit += before - bf_validity_count(rows, n);
	if (!IsA(v->top_expr, Var) || v->top_key.form.kind != BF_LANE_INT ||
		!bf_top_bound(&v->top, &worst) ||
		!bifang_lane_value(&v->top_key.form, worst, b->value.type, &value))
		return;
	b->value = value;
	if (v->top_ties)
		b->values.kind = v->top.descending ? BF_PRED_GE : BF_PRED_LE;
	else
		b->values.kind = v->top.descending ? BF_PRED_GT : BF_PRED_LT;
	b->nulls.kind = v->top.nulls_first ? BF_PRED_IS_NULL : BF_PRED_FALSE;
}

bool
bifang_sieve_batch(BifangSieve *v)
{
	int32 n = bf_batch_n(v->scan->open.batch);
	BfFeed *f;
	BfStatus status;
	BfError err;
	ListCell *lc;

	v->rows_seen += n;
	if (v->top_expr == NULL &&
		(v->rows_seen < SCAN_ROWS_MIN || n < BATCH_ROWS_MIN || v->rest-- > 0))
		return false;
	v->rest = REST_BATCHES;
	if (v->compiler == NULL)
		prepare(v);
	f = v->lanes == NULL ? NULL : bifang_lanes_load(v->lanes);
	if (f == NULL)
		return false;
	bf_error_clear(&err);
	status = bf_program_narrow(v->compiler->program, v->condition, f->rows, &err);
	if (status == BF_ERR_VALUE)
		return false;
	BIFANG_CHECK(status, &err);
	v->scan->count.sieve.by_filter += n - bf_validity_count(f->rows, f->n);
	foreach (lc, v->joins)
		narrow_by_join(v, lfirst(lc), f->n, f->rows);
	if (v->top.heap != NULL)
		narrow_to_top(v, f->n, f->rows);
	bifang_scan_narrow_batch(v->scan, f);
	if (v->complete || n - bf_batch_n(v->scan->open.batch) >= n / DROPS_ONE_OF)
		v->rest = 0;
	return v->complete;
}
