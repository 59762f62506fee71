/*
 * pg/query/executor/sieve.c: rows that fail a scan's conditions never become Datums.
 *
 *   batch -> conditions that predicates can't say -> slices
 *
 * The executor still filters what is left. So a sieve may let any row pass, and does when a batch
 * can't be computed. Conditions are taken in the executor's order, up to the first that could raise
 * an error or have an effect: no row is spared such a one.
 */
#include "pg/query/executor/internal.h"

#include "executor/tuptable.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"

#include "pg/expr/json/use.h"
#include "pg/query/planner/members.h"
#include "pg/scan/read/vectors.h"
#include "pg/server/settings.h"

/* The executor is done with fewer rows before a program is compiled, or its lanes loaded. */
#define SCAN_ROWS_MIN 1024
#define BATCH_ROWS_MIN 16
/* What passes is tested twice. So a sieve that drops less than one row of eight rests for some
 * batches. */
#define DROPS_ONE_OF 8
#define REST_BATCHES 15

struct BifangSieve
{
	ForeignScanState *node;
	BifangScan *scan;
	int64 rows_seen;
	int rest;
	BifangCompiler *compiler; /* NULL: not yet */
	BifangLanes *lanes;		  /* NULL: there is nothing to do */
	int32 condition;
	bool complete;		  /* that is all of the node's */
	int first_left;		  /* of the conditions, from 1; 0: none */
	bool reads_settings;  /* its condition does */
	bool spares_settings; /* it must not */
	bool spares_time;	  /* it must not call statement_timestamp() */
};

BifangSieve *
bifang_sieve_new(ForeignScanState *node, BifangScan *s)
{
	BifangSieve *v = MemoryContextAllocZero(bifang_scan_context(s), sizeof *v);

	v->node = node;
	v->scan = s;
	return v;
}

/* A guess, by which nothing is lost but time. */
static bool
predicate_suffices(const ForeignScan *plan, const Node *clause)
{
	return list_member(plan->fdw_exprs, clause) && !bifang_json_is_used(clause) &&
		   !IsA(clause, BoolExpr) &&
		   !(IsA(clause, OpExpr) && ((const OpExpr *) clause)->opfuncid == F_TEXTLIKE);
}

/* Returns the members that stand for each column, by attribute number. */
static List *
trees_of(const BifangSieve *v, List *clauses)
{
	List *trees = NIL;

	while (list_length(trees) < v->node->ss.ss_ScanTupleSlot->tts_tupleDescriptor->natts)
	{
		const BifangColumn *c = bifang_scan_column(v->scan, (AttrNumber) (list_length(trees) + 1));

		trees = lappend(trees, c == NULL
								   ? NULL
								   : unconstify(BfMemberTree *, bifang_members_tested(c, clauses)));
	}
	return trees;
}

static void
prepare(BifangSieve *v)
{
	MemoryContext old = MemoryContextSwitchTo(bifang_scan_context(v->scan));
	const ForeignScan *plan = (ForeignScan *) v->node->ss.ps.plan;
	List *clauses = plan->scan.plan.qual;
	int n = bifang_vector_filters ? list_length(clauses) : 0;

	v->compiler = bifang_compiler_new(NULL, false);
	v->compiler->trees = trees_of(v, clauses);
	while (n > 0 && predicate_suffices(plan, list_nth(clauses, n - 1)))
		n--;
	v->condition = BF_EXPR_NONE;
	for (int i = 0; i < n && v->first_left == 0; i++)
	{
		Expr *clause = list_nth(clauses, i);
		const bool reads = contain_mutable_functions((Node *) clause);
		const bool is_spared = v->spares_settings
								   ? reads
								   : v->spares_time && bifang_reads_statement_time((Node *) clause);
		const int32 longer =
			is_spared ? BF_EXPR_NONE : bifang_compile_clause(v->compiler, v->condition, clause);

		v->reads_settings |= reads && longer != BF_EXPR_NONE;
		v->first_left = longer == BF_EXPR_NONE ? i + 1 : 0;
		v->condition = longer == BF_EXPR_NONE ? v->condition : longer;
	}
	v->complete = v->first_left == 0 && n == list_length(clauses);
	if (v->condition != BF_EXPR_NONE)
		v->lanes = bifang_lanes_new(v->scan, v->compiler);
	MemoryContextSwitchTo(old);
}

int
bifang_sieve_first_left(const BifangSieve *v)
{
	return v->first_left;
}

bool
bifang_sieve_is_current(const BifangSieve *v)
{
	return !v->reads_settings || bifang_compiler_is_current(v->compiler);
}

void
bifang_sieve_drop_changing(BifangSieve *v, bool only_time)
{
	*v = (BifangSieve){v->node, v->scan, v->rows_seen, .spares_settings = !only_time,
					   .spares_time = true};
}

void
bifang_sieve_batch(BifangSieve *v)
{
	const int32 n = bf_batch_n(bifang_scan_batch(v->scan));

	v->rows_seen += n;
	if (v->rows_seen < SCAN_ROWS_MIN || n < BATCH_ROWS_MIN || v->rest-- > 0)
		return;
	v->rest = REST_BATCHES;
	if (v->compiler == NULL)
		prepare(v);
	if (v->lanes == NULL || !bifang_compiler_is_current(v->compiler) ||
		!bifang_lanes_narrow(v->lanes, v->condition))
		return;
	if (v->complete || n - bf_batch_n(bifang_scan_batch(v->scan)) >= n / DROPS_ONE_OF)
		v->rest = 0;
}
