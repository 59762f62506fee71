/*
 * pg/query/vector/node/join.c: HashJoin. Whichever input is expected to be smaller goes into the
 * table.
 */
#include "pg/query/vector/node/internal.h"

#include "miscadmin.h"

#include "engine/operator/digest.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* What a row of the table costs beside its columns, in bytes. */
#define ROW_BYTES 24
/* A table of fewer rows is too cheap to be given up. So is one that the aggregate cache can use. */
#define REVERSED_ROWS_MIN 8192

/* Returns the input of a semi join that gives no rows, and 0 for other joins. */
static int
hidden_side(JoinType type)
{
	return type == JOIN_SEMI ? INNER_VAR : bifang_is_right_semi(type) ? OUTER_VAR : 0;
}

typedef struct Replacing
{
	const HashJoin *join;
	bool failed;
} Replacing;

/* A join above may use a key of the hidden side in place of the one that equals it. */
static Node *
without_hidden(Node *node, Replacing *r)
{
	const int hidden = hidden_side(r->join->join.jointype);

	if (node == NULL || !IsA(node, Var) || ((Var *) node)->varno != hidden)
		return expression_tree_mutator(node, without_hidden, r);
	bifang_foreach (const OpExpr, op, r->join->hashclauses)
	{
		const Var *key =
			(const Var *) bifang_strip_relabel(list_nth(op->args, hidden == INNER_VAR));
		Expr *other = IsA(key, Var) && key->varattno == ((Var *) node)->varattno
						  ? bifang_cast(list_nth(op->args, hidden != INNER_VAR), exprType(node))
						  : NULL;

		if (other != NULL)
			return (Node *) other;
	}
	r->failed = true;
	return node;
}

static double
size_of(const Plan *plan)
{
	return plan->plan_rows * (plan->plan_width + ROW_BYTES);
}

/* A left join with a small second input is not worth swapping, which would shuffle stored rows. */
static bool
hashes_first_input(const BifangSubstitute *s)
{
	const Join *join = bifang_replaced_node(s);
	const double second = size_of(join->plan.righttree);

	if (s->top != NULL || bifang_keeps_input_order(s) || size_of(join->plan.lefttree) >= second)
		return false;
	return !s->place.ordered || join->jointype != JOIN_LEFT ||
		   second >= (double) get_hash_memory_limit();
}

/* The expressions that decide which rows are paired, before any condition. */
static List *
pairing_of(const BifangSubstitute *s)
{
	return list_make3(((const HashJoin *) bifang_replaced_node(s))->hashclauses, s->bound,
					  bifang_row_key_exprs(s->order));
}

/* The expressions by which a table of this side would be indexed. */
static List *
keys_of(const HashJoin *join, int side)
{
	List *keys = bifang_join_range_exprs(join->join.joinqual, side);

	bifang_foreach (OpExpr, op, join->hashclauses)
		keys = lappend(keys, list_nth(op->args, side));
	return keys;
}

bool
bifang_may_fail_behind_match(JoinType type, List *conditions)
{
	return (hidden_side(type) != 0 || type == JOIN_ANTI || bifang_is_right_anti(type)) &&
		   bifang_wants_guard((Node *) conditions, NULL);
}

static const char *
accept_node(BifangSubstitute *s)
{
	HashJoin *join = bifang_replaced_node(s);
	Plan *plan = &join->join.plan;
	const bool is_inner = join->join.jointype == JOIN_INNER;
	List *targets = bifang_targets(plan, bms_difference(bifang_all_columns(plan), s->place.unused));
	List *exprs = list_make4(targets, plan->qual, pairing_of(s), join->join.joinqual);
	Replacing replacing = {join};
	const char *refusal;

	if (!bifang_vector_joins || !(s->place.on_vectors || bifang_vector_join_rows))
		return "a setting has switched it off";
	if (bifang_may_fail_behind_match(join->join.jointype, join->join.joinqual))
		return "a condition might fail for rows behind the first match";
	if (s->top == NULL && join->join.jointype == JOIN_LEFT && bifang_keeps_input_order(s) &&
		(!join->join.inner_unique || join->join.joinqual != NIL))
		return "the rows without a match would leave their order";
	s->inputs[1] = s->top != NULL ? &plan->righttree : &plan->righttree->lefttree;
	s->swapped = hashes_first_input(s);
	s->below[0].ordered = bifang_keeps_input_order(s);
	s->below[1].ordered = false;
	s->below[!s->swapped].stops_early = false;
	s->below[!s->swapped].repeats &=
		s->top != NULL || !bifang_may_materialize(s->place.statement, *s->inputs[!s->swapped],
												  keys_of(join, !s->swapped));
	for (int side = 0; side < 2; side++)
		s->below[side].unused =
			bms_difference(bifang_all_columns(*s->inputs[side]),
						   bifang_columns_of(exprs, side == 0 ? OUTER_VAR : INNER_VAR, NULL));
	(void) without_hidden((Node *) targets, &replacing);
	if (replacing.failed)
		return "a join above needs a column of the subquery";
	refusal = bifang_expression_refusal(
		list_make2(pairing_of(s), is_inner ? NIL : join->join.joinqual), &s->place, false);
	return refusal != NULL ? refusal
						   : bifang_expression_refusal(
								 list_make3(join->join.joinqual, plan->qual, plan->targetlist),
								 &s->place, true);
}

/* Once the hashed side is twice as large as the other, that is hashed instead. It must be a scan,
 * whose estimate cannot be wrong by any factor, and it must be harmless to read either side first.
 */
static double
build_rows_max(const BifangNode *n)
{
	const BifangSubstitute *s = n->substitute;
	const Plan *probe = *s->inputs[s->swapped];

	if (!(IsA(probe, ForeignScan) || IsA(probe, SeqScan)) || s->place.stops_early ||
		bifang_plan_has_effects(s->place.statement, bifang_replaced_node(s)))
		return 0;
	return Max(n->cache != NULL ? BF_DIGEST_ROWS_MAX : REVERSED_ROWS_MIN,
			   2 * size_of(probe) / ((*s->inputs[!s->swapped])->plan_width + ROW_BYTES));
}

static void
set_type(BifangJoin *j, JoinType type)
{
	j->pairs = type == JOIN_INNER || type == JOIN_LEFT || type == JOIN_RIGHT || type == JOIN_FULL;
	if (type == JOIN_LEFT || type == JOIN_FULL || type == JOIN_ANTI)
		j->rows[0] = BF_JOIN_UNMATCHED;
	if (type == JOIN_RIGHT || type == JOIN_FULL || bifang_is_right_anti(type))
		j->rows[1] = BF_JOIN_UNMATCHED;
	if (hidden_side(type) != 0)
		j->rows[hidden_side(type) == OUTER_VAR] = BF_JOIN_MATCHED;
}

BifangFragment *
bifang_build_join_node(BifangNode *n, Bitmapset *columns)
{
	const BifangSubstitute *s = n->substitute;
	const HashJoin *join = bifang_replaced_node(s);
	List *targets = (List *) without_hidden((Node *) bifang_targets(&join->join.plan, columns),
											&(Replacing){join});
	BifangJoin j = {
		.build = !s->swapped, .equalities = join->hashclauses, .conditions = join->join.joinqual};
	List *later = join->join.plan.qual;
	BifangFragment *f;

	/* The conditions from the first subquery on are tested behind the join. */
	for (int i = 0; i < list_length(j.conditions); i++)
		if (bifang_has_subplan(list_nth(j.conditions, i)))
		{
			later = list_concat(list_copy_tail(j.conditions, i), later);
			j.conditions = list_truncate(list_copy(j.conditions), i);
		}
	set_type(&j, join->join.jointype);
	j.cache = n->cache;
	j.top = s->top != NULL ? s : NULL;
	j.keeps_order = s->below[0].ordered;
	j.keeps_table = n->cache != NULL || (s->below[!j.build].repeats && !s->below[j.build].repeats);
	j.build_rows = (*s->inputs[j.build])->plan_rows;
	j.build_rows_max = j.keeps_table && n->cache == NULL ? 0 : build_rows_max(n);
	for (int side = 0; side < 2; side++)
	{
		const int varno = side == 0 ? OUTER_VAR : INNER_VAR;

		j.columns[side] = bifang_columns_of(list_make2(later, targets), varno, NULL);
		j.sides[side] = bifang_input(
			n, side,
			bifang_columns_of(list_make2(pairing_of(s), j.conditions), varno, j.columns[side]));
	}
	f = bifang_build_join(&j);
	return bifang_finish(n, f, bifang_over_join(&j, later), bifang_over_join(&j, targets));
}

const BifangNodeKind bifang_join_kind = {"Vector Join", true, accept_node, bifang_build_join_node};
