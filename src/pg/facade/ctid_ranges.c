/*
 * pg/facade/ctid_ranges.c: see ctid_ranges.h.
 */
#include "pg/facade/ctid_ranges.h"

#include "catalog/pg_operator.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"

#include "pg/facade/internal.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

PG_FUNCTION_INFO_V1(bifang_starts_at_first_row);

/* The scan whose conditions are resolved. */
typedef struct Resolving
{
	PlannerInfo *root;
	Oid relid;
} Resolving;

/* Stands for `ctid >= bound`, or for `ctid > bound` if the third argument is false. */
Datum
bifang_starts_at_first_row(PG_FUNCTION_ARGS)
{
	const ItemPointerData *bound = (const ItemPointerData *) PG_GETARG_POINTER(1);
	const int first = ItemPointerGetOffsetNumberNoCheck(bound) + (PG_GETARG_BOOL(2) ? 0 : 1);
	const char *name;

	if (ItemPointerGetBlockNumberNoCheck(bound) > 0 || first > BIFANG_PLACEHOLDER_OFFSET + 1)
		PG_RETURN_BOOL(false);
	if (first <= FirstOffsetNumber)
		PG_RETURN_BOOL(true);
	name = get_rel_name(PG_GETARG_OID(0));
	ereport(
		ERROR,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg("cannot resume reading foreign table \"%s\" at a ctid", name != NULL ? name : "?"),
		 errdetail(
			 "Its rows have no lasting ctid, so the rows that were read already are unknown."),
		 errhint(
			 "Empty the target and copy the table from its start, or resume by a key column.")));
}

static bool
is_ctid(const Node *node)
{
	return IsA(node, Var) && ((const Var *) node)->varattno == SelfItemPointerAttributeNumber;
}

/* Is it an inequality between ctid and a value that is the same for all rows? */
static bool
is_bound(const Node *node)
{
	const OpExpr *op = (const OpExpr *) node;
	Node *value;

	if (!IsA(node, OpExpr) || (op->opno != TIDLessOperator && op->opno != TIDLessEqOperator &&
							   op->opno != TIDGreaterOperator && op->opno != TIDGreaterEqOperator))
		return false;
	value = is_ctid(linitial(op->args)) ? lsecond(op->args) : linitial(op->args);
	return (is_ctid(linitial(op->args)) || is_ctid(lsecond(op->args))) &&
		   !contain_var_clause(value) && !contain_volatile_functions(value);
}

static bool
has_bound(Node *node, void *context)
{
	return node != NULL && (is_bound(node) || expression_tree_walker(node, has_bound, context));
}

static Node *
lower_bound(const Resolving *r, Node *bound, bool is_inclusive)
{
	const Oid function = bifang_facade_function("starts_at_first_row");
	Const *table = makeConst(REGCLASSOID, -1, InvalidOid, sizeof(Oid), ObjectIdGetDatum(r->relid),
							 false, true);

	/* So a constant bound works before the extension is updated too. */
	if (IsA(bound, Const) && !((Const *) bound)->constisnull)
		return makeBoolConst(DatumGetBool(DirectFunctionCall3(
								 bifang_starts_at_first_row, table->constvalue,
								 ((Const *) bound)->constvalue, BoolGetDatum(is_inclusive))),
							 false);
	if (!OidIsValid(function))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("a range of ctid of foreign table \"%s\" needs the function "
						"bifang.starts_at_first_row",
						get_rel_name(r->relid)),
				 errhint("Update the extension, or get the privilege EXECUTE on the function.")));
	r->root->glob->dependsOnRole = true;
	return (Node *) makeFuncExpr(function, BOOLOID,
								 list_make3(table, bound, makeBoolConst(is_inclusive, false)),
								 InvalidOid, InvalidOid, COERCE_EXPLICIT_CALL);
}

static Node *
at_first_ctid(Node *node, Resolving *r)
{
	ItemPointer first;
	OpExpr *op;
	Oid test;
	int side;

	if (node == NULL || !is_bound(node))
		return expression_tree_mutator(node, at_first_ctid, r);
	op = copyObjectImpl(node);
	side = is_ctid(linitial(op->args)) ? 0 : 1;
	test = side == 0 ? op->opno : get_commutator(op->opno);
	if (test == TIDGreaterOperator || test == TIDGreaterEqOperator)
		return lower_bound(r, list_nth(op->args, 1 - side), test == TIDGreaterEqOperator);
	first = palloc(sizeof *first);
	ItemPointerSet(first, 0, FirstOffsetNumber);
	lfirst(list_nth_cell(op->args, side)) =
		makeConst(TIDOID, -1, InvalidOid, sizeof *first, PointerGetDatum(first), false, false);
	return (Node *) op;
}

/* A DELETE of the first pages must not take all rows. An INSERT may copy a table range by range. */
static bool
only_reads(const PlannerInfo *root)
{
	const Query *q = root->parse;

	return (q->commandType == CMD_SELECT || q->commandType == CMD_INSERT) && !q->hasModifyingCTE &&
		   q->rowMarks == NIL && (root->parent_root == NULL || only_reads(root->parent_root));
}

/* A condition without columns is tested once, above the scan, so an empty range reads nothing. */
static List *
add_resolved(PlannerInfo *root, const RelOptInfo *rel, List *conditions, const RestrictInfo *typed)
{
	Resolving scan = {root, planner_rt_fetch(rel->relid, root)->relid};
	Node *resolved = eval_const_expressions(root, at_first_ctid((Node *) typed->clause, &scan));

	bifang_foreach (Node, clause, make_ands_implicit((Expr *) resolved))
	{
		RestrictInfo *r = make_simple_restrictinfo(root, (Expr *) clause);

		r->security_level = typed->security_level;
		r->pseudoconstant = !contain_var_clause(clause) && !contain_volatile_functions(clause);
		root->hasPseudoConstantQuals |= r->pseudoconstant;
		conditions = lappend(conditions, r);
	}
	return conditions;
}

void
bifang_resolve_ctid_ranges(PlannerInfo *root, RelOptInfo *rel)
{
	List *conditions = NIL;

	if (!only_reads(root))
		return;
	bifang_foreach (RestrictInfo, r, rel->baserestrictinfo)
		conditions = has_bound((Node *) r->clause, NULL) ? add_resolved(root, rel, conditions, r)
														 : lappend(conditions, r);
	rel->baserestrictinfo = conditions;
}

/* With LIMIT, a client would ask for the rows after its last ctid without end. */
bool
bifang_returns_ctid_range(const PlannerInfo *root)
{
	const Query *q = root->parse;

	return root->parent_root == NULL && q->commandType == CMD_SELECT && only_reads(root) &&
		   q->limitCount == NULL && q->limitOffset == NULL && q->groupClause == NIL &&
		   q->distinctClause == NIL && q->windowClause == NIL &&
		   bms_membership(root->all_baserels) == BMS_SINGLETON &&
		   has_bound((Node *) q->jointree, NULL);
}
