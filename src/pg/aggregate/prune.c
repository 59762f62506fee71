/*
 * pg/aggregate/prune.c: drops whole groups that HAVING or LIMIT would drop; see internal.h.
 *
 * The server still tests and sorts what is left, so any group may be kept. Conditions and sort keys
 * are compiled over a row of the node's outputs, in which an aggregate is its result.
 */
#include "pg/aggregate/internal.h"

#include "catalog/pg_type.h"
#include "lib/binaryheap.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "optimizer/planner.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/server/error.h"
#include "pg/server/version.h"

#define LIMIT_MAX 100000
#define SORT_KEYS_MAX 4
#define NUMERIC_DIGITS 38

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

/* Two words for each sort key, the first for NULL. Less is better. */
typedef struct Rank
{
	int64 words[2 * SORT_KEYS_MAX];
} Rank;

struct BifangPrune
{
	const BifangOutputs *outputs;
	BifangCompiler *compiler;
	int32 condition;
	int n_keys;
	int32 keys[SORT_KEYS_MAX];
	int orders[SORT_KEYS_MAX];
	int limit;
	bool any_ties;
	BfLaneRoom *rooms; /* by input */
	BfLane *lanes;
	Rank *ranks;
	binaryheap *best; /* Rank *, the worst first */
};

/* Planning ------------------------------------------------------------------------------------ */

/* What is no output gets the number 0, which does not compile. */
static Node *
over_outputs(Node *node, List *outputs)
{
	Node *sought = node;
	int number = 0;

	if (node == NULL)
		return NULL;
	if (IsA(node, Aggref))
	{
		sought = copyObject(node);
		mark_partial_aggref((Aggref *) sought, AGGSPLIT_INITIAL_SERIAL);
	}
	for (int i = 0; i < list_length(outputs); i++)
		number = equal(list_nth(outputs, i), sought) ? i + 1 : number;
	if (number > 0 || IsA(node, Aggref) || IsA(node, Var) || IsA(node, SubPlan) ||
		IsA(node, AlternativeSubPlan) || IsA(node, PlaceHolderVar))
		return (Node *) makeVar(1, (AttrNumber) number, exprType(node), -1, exprCollation(node), 0);
	return expression_tree_mutator(node, over_outputs, outputs);
}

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
	return list_make5(over_outputs((Node *) bifang_below_grouping(root, having), outputs),
					  over_outputs((Node *) bifang_below_grouping(root, keys), outputs), orders,
					  makeInteger(limit_of(q)),
					  makeBoolean(list_length(keys) == list_length(q->sortClause) &&
								  q->limitOption != LIMIT_OPTION_WITH_TIES));
}

/* Compiling ----------------------------------------------------------------------------------- */

/* Averages and variances have no result before the server has divided. */
static bool
has_result(const BifangOutput *o)
{
	return o->function == NULL || o->function->state <= BIFANG_STATE_SUM ||
		   strcmp(o->function->name, "sum") == 0;
}

static Node *
with_scales(Node *node, const BifangOutputs *all)
{
	Var *v;

	if (node == NULL || !IsA(node, Var))
		return node == NULL ? NULL : expression_tree_mutator(node, with_scales, (void *) all);
	v = copyObject((Var *) node);
	if (v->varattno > 0 && !has_result(&all->list[v->varattno - 1]))
		v->varattno = 0;
	if (v->varattno > 0 && getBaseType(v->vartype) == NUMERICOID)
		v->vartypmod = (NUMERIC_DIGITS << 16 | all->list[v->varattno - 1].form.scale) + VARHDRSZ;
	return (Node *) v;
}

/* Returns whether all clauses are compiled. */
static bool
compile_having(BifangPrune *p, const List *having)
{
	bool all = true;
	ListCell *lc;

	p->condition = BF_EXPR_NONE;
	foreach (lc, having)
	{
		const int32 both = bifang_compile_clause(p->compiler, p->condition,
												 (Expr *) with_scales(lfirst(lc), p->outputs));

		all &= both != BF_EXPR_NONE;
		p->condition = both != BF_EXPR_NONE ? both : p->condition;
	}
	return all;
}

static void
compile_order(BifangPrune *p, const List *plan)
{
	const List *keys = list_nth(plan, PLAN_KEYS);

	for (; p->n_keys < Min(list_length(keys), SORT_KEYS_MAX); p->n_keys++)
	{
		const BifangTerm t = bifang_compile(
			p->compiler, (Expr *) with_scales(list_nth(keys, p->n_keys), p->outputs));

		if (t.expr == BF_EXPR_NONE || t.form.kind != BF_LANE_INT ||
			!bifang_form_orders(&t.form, InvalidOid))
			break;
		p->keys[p->n_keys] = t.expr;
		p->orders[p->n_keys] = list_nth_int(list_nth(plan, PLAN_ORDERS), p->n_keys);
	}
	p->any_ties = boolVal(list_nth(plan, PLAN_ANY_TIES)) && p->n_keys == list_length(keys);
	p->limit = p->n_keys > 0 || p->any_ties ? intVal(list_nth(plan, PLAN_LIMIT)) : 0;
}

static int
compare_ranks(Datum x, Datum y, void *arg)
{
	const Rank *a = (const Rank *) DatumGetPointer(x);
	const Rank *b = (const Rank *) DatumGetPointer(y);

	for (int i = 0; i < 2 * ((const BifangPrune *) arg)->n_keys; i++)
		if (a->words[i] != b->words[i])
			return a->words[i] < b->words[i] ? -1 : 1;
	return 0;
}

BifangPrune *
bifang_prune_new(const List *plan, const BifangOutputs *all)
{
	BifangPrune *p = palloc0(sizeof *p);
	BfError err = {0};

	p->outputs = all;
	p->compiler = bifang_compiler_new(NULL, false);
	if (compile_having(p, list_nth(plan, PLAN_HAVING)) && intVal(list_nth(plan, PLAN_LIMIT)) > 0)
		compile_order(p, plan);
	if (p->condition == BF_EXPR_NONE && p->limit == 0)
		return NULL;
	p->rooms = palloc(sizeof *p->rooms * (Size) list_length(p->compiler->inputs));
	p->lanes = palloc(sizeof *p->lanes * (Size) list_length(p->compiler->inputs));
	for (int i = 0; i < list_length(p->compiler->inputs); i++)
		BIFANG_CHECK(bf_lane_room(p->compiler->arena, BF_LANE_BYTES, &p->rooms[i], &err), &err);
	p->ranks = palloc(sizeof *p->ranks * (Size) p->limit);
	p->best = binaryheap_allocate(p->limit, compare_ranks, p);
	return p;
}

/* Running ------------------------------------------------------------------------------------- */

/* Returns false if a sum needs more than 64 bits. */
static bool
load_output(const BifangOutput *o, const BfAggregate *g, uint32 first, int32 n, BfLaneRoom *room,
			BfLane *out)
{
	const BfLaneKind kind = o->function == NULL ? o->form.kind : BF_LANE_INT;

	for (int32 i = 0; i < n; i++)
	{
		BfFolded r = {0};
		const int64 count =
			o->function == NULL ? 0 : bf_aggregate_result(g, first + i, o->fold, &r);
		BfCell cell = {.is_null = count == 0, .v.i = r.i};

		if (o->function == NULL)
			cell = bf_aggregate_key(g, first + i, o->key);
		else if (o->function->fold == BF_FOLD_COUNT)
			cell = (BfCell){.v.i = count};
		else if (o->function->fold == BF_FOLD_SUM && (cell.v.i = (int64) r.sum) != r.sum)
			return false;
		bf_lane_put(room, kind, i, cell);
	}
	*out = bf_lane_close(room, kind, n);
	return true;
}

/* Sets the rows that pass HAVING, and computes their keys. Returns false if that is not possible.
 */
static bool
compute(BifangPrune *p, const BfAggregate *g, uint32 first, int32 n, uint64 *rows,
		const BfLane **keys)
{
	BfProgram *program = p->compiler->program;
	BfStatus status;
	BfError err;

	CHECK_FOR_INTERRUPTS();
	for (int i = 0; i < list_length(p->compiler->inputs); i++)
		if (!load_output(&p->outputs->list[list_nth_int(p->compiler->inputs, i) - 1], g, first, n,
						 &p->rooms[i], &p->lanes[i]))
			return false;
	bf_error_clear(&err);
	bf_program_begin(program, p->lanes, n);
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	status = bf_program_narrow(program, p->condition, rows, &err);
	for (int k = 0; status == BF_OK && k < p->n_keys; k++)
		status = bf_program_compute(program, p->keys[k], rows, &keys[k], &err);
	if (status != BF_ERR_VALUE)
		BIFANG_CHECK(status, &err);
	return status == BF_OK;
}

static inline void
rank_row(const BifangPrune *p, const BfLane **keys, int32 row, Rank *out)
{
	for (int k = 0; k < p->n_keys; k++)
	{
		const bool valid = bf_valid(keys[k]->valid, row);
		const int64 value = valid ? keys[k]->data.ints[row] : 0;

		out->words[2 * k] = valid == ((p->orders[k] & NULLS_FIRST) != 0);
		out->words[2 * k + 1] = (p->orders[k] & DESCENDING) != 0 ? ~value : value;
	}
}

/* Returns whether the group is as good as the worst of the best so far. */
static inline bool
offer(BifangPrune *p, const BfLane **keys, int32 row)
{
	Rank rank = {0};
	int order;

	rank_row(p, keys, row, &rank);
	if (p->best->bh_size < p->limit)
	{
		p->ranks[p->best->bh_size] = rank;
		binaryheap_add(p->best, PointerGetDatum(&p->ranks[p->best->bh_size]));
		return true;
	}
	order = compare_ranks(PointerGetDatum(&rank), p->best->bh_nodes[0], p);
	if (order < 0)
	{
		*(Rank *) DatumGetPointer(p->best->bh_nodes[0]) = rank;
		binaryheap_replace_first(p->best, p->best->bh_nodes[0]);
	}
	return order < 0 || (order == 0 && !p->any_ties);
}

/* The best groups of one call also bound those of the next, which are other groups. */
void
bifang_prune_groups(BifangPrune *p, const BfAggregate *g, uint32 first, int32 n, uint64 *rows)
{
	const BfLane *keys[SORT_KEYS_MAX];
	uint64 passed[BF_VALIDITY_WORDS];

	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	if (!compute(p, g, first, n, passed, keys))
		return;
	memcpy(rows, passed, sizeof passed);
	if (p->limit > 0)
		BF_EACH_ROW(passed, n, rows[i / 64] ^= (uint64) !offer(p, keys, (int32) i) << i % 64);
}

void
bifang_prune_reset(BifangPrune *p)
{
	binaryheap_reset(p->best);
}
