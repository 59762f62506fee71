/*
 * pg/aggregate/prune.c: tells the core which whole groups HAVING or LIMIT would drop; see
 * internal.h.
 *
 * The server still tests and sorts what is left, so any group may be kept.
 */
#include "pg/aggregate/internal.h"

#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "utils/typcache.h"

#include "pg/server/version.h"

#define LIMIT_MAX 100000

enum
{
	PLAN_HAVING,   /* List of Expr * */
	PLAN_KEYS,	   /* likewise: the first keys of ORDER BY */
	PLAN_ORDERS,   /* IntList by key: the bits below */
	PLAN_LIMIT,	   /* Integer; 0: none */
	PLAN_ANY_TIES, /* Boolean: the keys are all, and it is open which of equal rows are returned */
};

#define DESCENDING 1
#define NULLS_FIRST 2

typedef struct Prune
{
	const BifangOutputs *outputs;
	BifangCompiler *compiler;
	BfPruning *made;
} Prune;

/* Planning ------------------------------------------------------------------------------------ */

static int64
constant_count(const Node *e)
{
	const Const *k = (const Const *) e;

	return e != NULL && IsA(e, Const) && !k->constisnull ? DatumGetInt64(k->constvalue) : -1;
}

static int
limit_of(const Query *q)
{
	const int64 count = constant_count(q->limitCount);
	const int64 offset = q->limitOffset == NULL ? 0 : constant_count(q->limitOffset);

	if (q->hasWindowFuncs || q->distinctClause != NIL || count <= 0 || offset < 0 ||
		count > LIMIT_MAX || offset > LIMIT_MAX)
		return 0;
	return (int) (count + offset);
}

List *
bifang_prune_plan(PlannerInfo *root, List *outputs, List *having)
{
	const Query *q = root->parse;
	List *keys = NIL;
	List *orders = NIL;
	ListCell *lc;

	foreach (lc, q->sortClause)
	{
		SortGroupClause *clause = lfirst(lc);
		Node *e = get_sortgroupclause_expr(clause, root->processed_tlist);
		const TypeCacheEntry *type =
			lookup_type_cache(exprType(e), TYPECACHE_LT_OPR | TYPECACHE_GT_OPR);

		if (clause->sortop != type->lt_opr && clause->sortop != type->gt_opr)
			break;
		keys = lappend(keys, e);
		orders = lappend_int(orders, (clause->sortop == type->gt_opr ? DESCENDING : 0) |
										 (clause->nulls_first ? NULLS_FIRST : 0));
	}
	return list_make5(bifang_over_outputs((Node *) bifang_below_grouping(root, having), outputs),
					  bifang_over_outputs((Node *) bifang_below_grouping(root, keys), outputs),
					  orders, makeInteger(limit_of(q)),
					  makeBoolean(list_length(keys) == list_length(q->sortClause) &&
								  q->limitOption != LIMIT_OPTION_WITH_TIES));
}

/* Compiling ----------------------------------------------------------------------------------- */

/* Returns whether all clauses are compiled. */
static bool
compile_having(Prune *p, const List *having)
{
	bool all = true;
	ListCell *lc;

	p->made->condition = BF_EXPR_NONE;
	foreach (lc, having)
	{
		int32 both = bifang_compile_clause(p->compiler, p->made->condition,
										   (Expr *) bifang_results_scaled(lfirst(lc), p->outputs));
		Node *looser =
			both != BF_EXPR_NONE ? NULL : bifang_results_loosened(lfirst(lc), p->outputs);

		all &= both != BF_EXPR_NONE;
		if (looser != NULL)
			both = bifang_compile_clause(p->compiler, p->made->condition, (Expr *) looser);
		p->made->condition = both != BF_EXPR_NONE ? both : p->made->condition;
	}
	return all;
}

/* Returns whether the key is exact. Its expression is BF_EXPR_NONE if it is of no use. */
static bool
compile_key(const Prune *p, Node *e, BfSortKey *key)
{
	const BifangTerm t = bifang_compile(p->compiler, (Expr *) bifang_results_scaled(e, p->outputs));
	Node *estimate;

	key->expr = t.expr;
	if (t.expr != BF_EXPR_NONE && bifang_form_orders(&t.form, exprCollation(e)))
		return t.form.kind != BF_LANE_BYTES;
	estimate = bifang_results_estimated(e, p->outputs);
	key->expr =
		estimate == NULL ? BF_EXPR_NONE : bifang_compile(p->compiler, (Expr *) estimate).expr;
	key->slack = 2 * BIFANG_ESTIMATE_STEPS;
	return false;
}

/* No key can follow one that is not exact. */
static void
compile_order(Prune *p, const List *plan)
{
	const List *keys = list_nth(plan, PLAN_KEYS);
	BfPruning *made = p->made;
	bool exact = true;

	while (exact && made->n_keys < Min(list_length(keys), BF_PRUNE_KEYS_MAX))
	{
		const int order = list_nth_int(list_nth(plan, PLAN_ORDERS), made->n_keys);
		BfSortKey *key = &made->keys[made->n_keys];

		*key = (BfSortKey){BF_EXPR_NONE, (order & DESCENDING) != 0, (order & NULLS_FIRST) != 0};
		exact = compile_key(p, list_nth(keys, made->n_keys), key);
		made->n_keys += key->expr != BF_EXPR_NONE;
	}
	made->any_ties =
		exact && boolVal(list_nth(plan, PLAN_ANY_TIES)) && made->n_keys == list_length(keys);
	made->limit = made->n_keys > 0 || made->any_ties ? intVal(list_nth(plan, PLAN_LIMIT)) : 0;
}

const BfPruning *
bifang_prune_new(const List *plan, const BifangOutputs *all)
{
	Prune p = {all, bifang_compiler_new(NULL, false), palloc0(sizeof(BfPruning))};

	if (compile_having(&p, list_nth(plan, PLAN_HAVING)) && intVal(list_nth(plan, PLAN_LIMIT)) > 0)
		compile_order(&p, plan);
	if (p.made->condition == BF_EXPR_NONE && p.made->limit == 0)
		return NULL;
	p.made->program = p.compiler->program;
	p.made->n_inputs = list_length(p.compiler->inputs);
	p.made->inputs = bifang_results_inputs(p.compiler, all);
	return p.made;
}
