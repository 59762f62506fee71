/*
 * pg/expr/push/parse.c: clauses taken apart into conditions; see pushdown.h.
 *
 * A clause becomes a tree of conditions once, in negation normal form: the planner asks whether
 * there is anything useful in it, the executor evaluates the values and builds a BfPred of it. What
 * is not understood is BIFANG_COND_UNKNOWN, which may always be true.
 */
#include "pg/expr/push/internal.h"

#include "access/stratnum.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/expr/nodes.h"
#include "pg/expr/push/monotonic.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

static BifangCond *
cond_new(BifangCondKind kind)
{
	BifangCond *c = palloc0(sizeof *c);

	c->kind = kind;
	c->value = -1;
	return c;
}

static BifangCond *
unknown(void)
{
	return cond_new(BIFANG_COND_UNKNOWN);
}

/* Can it be evaluated before the first row? */
static bool
is_value(const BifangPushParse *p, Node *node)
{
	return !bms_is_member((int) p->varno, pull_varnos(NULL, node)) &&
		   !contain_volatile_functions(node) && !contain_subplans(node);
}

static int
add_value(BifangPushParse *p, Expr *expr)
{
	BifangPushValue *v = palloc0(sizeof *v);

	Assert(is_value(p, (Node *) expr));
	v->expr = expr;
	p->values = lappend(p->values, v);
	return list_length(p->values) - 1;
}

/* The units and zones of the steps. */
static List *
names_of(const List *steps)
{
	List *names = NIL;

	bifang_foreach (BifangMonotonicStep, step, steps)
		if (step->name != NULL)
			names = lappend(names, step->name);
	return names;
}

static bool
is_own_column(const BifangPushParse *p, const Node *node)
{
	return IsA(node, Var) && ((const Var *) node)->varno == (int) p->varno &&
		   ((const Var *) node)->varlevelsup == 0 && ((const Var *) node)->varattno > 0;
}

/* If the node is a use of a jsonb column, sets c->member and c->attnum. */
static bool
match_member(const BifangPushParse *p, Node *node, BifangCond *c)
{
	BifangJsonUse use;

	/* COLLATE and casts between text and varchar change no value. */
	while (IsA(node, RelabelType) && (exprType(node) == TEXTOID || exprType(node) == VARCHAROID))
		node = (Node *) ((RelabelType *) node)->arg;
	if (!bifang_json_use((Expr *) node, &use) || !is_own_column(p, (Node *) use.source) ||
		exprType((Node *) use.source) != JSONBOID)
		return false;
	c->member = memcpy(palloc(sizeof use), &use, sizeof use);
	c->attnum = ((Var *) use.source)->varattno;
	return true;
}

/* A column of the relation, perhaps in casts and monotonic functions: its number and the type that
 * is compared. */
static bool
match_column(const BifangPushParse *p, Node *node, AttrNumber *attnum, Oid *domain, List **steps)
{
	*steps = NIL;
	*domain = getBaseType(exprType(node));
	if (*domain == VARCHAROID)
		*domain = TEXTOID;
	for (;;)
	{
		if (IsA(node, RelabelType))
		{
			Node *arg = (Node *) ((RelabelType *) node)->arg;
			Oid from = getBaseType(exprType(arg));
			Oid to = getBaseType(exprType(node));

			if (from != to && !(from == VARCHAROID && to == TEXTOID))
				return false;
			node = arg;
		}
		else if (bifang_push_is_exact_cast(bifang_function_of((Expr *) node)))
			node = linitial(bifang_arguments_of((Expr *) node));
		else if (IsA(node, Var))
			break;
		else if ((node = bifang_steps_add(steps, (Expr *) node)) == NULL)
			return false;
	}
	/* Only times have thresholds. */
	if (!is_own_column(p, node) ||
		(*steps != NIL && ((BifangMonotonicStep *) llast(*steps))->is.kind == BF_STEP_NUMBER))
		return false;
	bifang_foreach (BifangPushValue, name, names_of(*steps))
		if (!is_value(p, (Node *) name->expr))
			return false;
	if (getBaseType(exprType(node)) == DATEOID)
		*steps = lappend(*steps, bifang_step_new(BF_STEP_DAY, NULL));
	*attnum = ((Var *) node)->varattno;
	return true;
}

/* Or a function of it that is NULL for no other value. */
static bool
is_column(const BifangPushParse *p, Node *node, AttrNumber *attnum)
{
	Oid domain;
	List *steps;

	return match_column(p, node, attnum, &domain, &steps) && names_of(steps) == NIL;
}

/* The side of a comparison that has a column or a member. */
static bool
match_side(const BifangPushParse *p, Node *node, BifangCond *c)
{
	c->by_parts = is_own_column(p, node) && exprType(node) == NUMERICOID && exprTypmod(node) < 0;
	if (match_column(p, node, &c->attnum, &c->cmp.domain, &c->cmp.steps))
		return true;
	c->cmp.steps = NIL;
	while (IsA(node, FuncExpr) && bifang_push_is_exact_cast(((FuncExpr *) node)->funcid))
		node = linitial(((FuncExpr *) node)->args);
	return match_member(p, node, c);
}

static bool
bytewise_order(Oid collation)
{
	return OidIsValid(collation) && bifang_collation_is_c(collation);
}

/* The operator as one of the column's order, the column at its left; FALSE: something else. */
static BfPredKind
operator_kind(Oid op, Oid domain, Oid collation)
{
	static const BfPredKind of_strategy[BTMaxStrategyNumber + 1] = {
		BF_PRED_FALSE, BF_PRED_LT, BF_PRED_LE, BF_PRED_EQ, BF_PRED_GE, BF_PRED_GT};
	Oid family = lookup_type_cache(domain, TYPECACHE_BTREE_OPFAMILY)->btree_opf;
	BfPredKind kind;

	if (!OidIsValid(op) || !OidIsValid(family))
		return BF_PRED_FALSE;
	kind = of_strategy[get_op_opfamily_strategy(op, family)];
	if (kind == BF_PRED_FALSE && OidIsValid(get_negator(op)) &&
		get_op_opfamily_strategy(get_negator(op), family) == BTEqualStrategyNumber)
		kind = BF_PRED_NE;
	if (domain != TEXTOID || kind == BF_PRED_FALSE)
		return kind;
	return (kind == BF_PRED_EQ || kind == BF_PRED_NE ? bifang_equals_bytewise
													 : bytewise_order)(collation)
			   ? kind
			   : BF_PRED_FALSE;
}

/* column op value in a BifangCond without kind; NULL when it is something else. */
static BifangCond *
parse_comparison(BifangPushParse *p, Oid op, Oid collation, Node *left, Node *right, bool negate,
				 bool is_array)
{
	BifangCond *c = cond_new(BIFANG_COND_COMPARE);
	Oid type;

	if (!match_side(p, left, c))
	{
		Node *swap = left;

		if (is_array)
			return NULL;
		left = right;
		right = swap;
		op = get_commutator(op);
		if (!match_side(p, left, c))
			return NULL;
	}
	if (!is_value(p, right))
		return NULL;
	type = getBaseType(exprType(right));
	if (is_array)
		type = getBaseType(get_element_type(type));
	if (type == VARCHAROID)
		type = TEXTOID;
	c->cmp.value_type = type;
	if (!bifang_push_comparable(c->cmp.domain, type))
		return NULL;
	c->cmp.op = operator_kind(op, c->cmp.domain, collation);
	if (c->cmp.op == BF_PRED_FALSE)
		return NULL;
	if (negate)
		c->cmp.op = bf_pred_negated(c->cmp.op);
	Assert(c->cmp.op >= BF_PRED_EQ && c->cmp.op <= BF_PRED_GE);
	/* The operator converts the column's side. */
	if (type == TIMESTAMPTZOID && c->cmp.domain != TIMESTAMPTZOID)
		c->cmp.steps = lcons(bifang_step_new(BF_STEP_FROM_LOCAL, NULL), c->cmp.steps);
	c->names = names_of(c->cmp.steps);
	p->values = list_concat(p->values, c->names);
	c->value = add_value(p, (Expr *) right);
	return c;
}

static BifangCond *
parse_like(BifangPushParse *p, Node *left, Node *right, Oid collation, BifangCondKind kind)
{
	BifangCond *c = cond_new(kind);

	if (!match_side(p, left, c) || c->cmp.domain != TEXTOID || exprType(right) != TEXTOID ||
		!is_value(p, right) || !bifang_equals_bytewise(collation))
		return unknown();
	c->value = add_value(p, (Expr *) right);
	return c;
}

/* `texts` is one of that type, or an array of them. */
static BifangCond *
parse_has(BifangPushParse *p, Node *list, Node *texts, Oid type, Oid collation, bool any)
{
	BifangCond *c = cond_new(BIFANG_COND_HAS);

	if (!match_column(p, list, &c->attnum, &c->cmp.domain, &c->cmp.steps) ||
		c->cmp.domain != TEXTARRAYOID || exprType(texts) != type || !is_value(p, texts) ||
		!bifang_equals_bytewise(collation))
		return unknown();
	c->cmp.value_type = type;
	c->any = any;
	c->value = add_value(p, (Expr *) texts);
	return c;
}

static BifangCond *
parse_between_arrays(BifangPushParse *p, OpExpr *e)
{
	bool overlap = e->opno == OID_ARRAY_OVERLAP_OP;
	Node *left = linitial(e->args);
	Node *right = lsecond(e->args);

	if (e->opno == OID_ARRAY_CONTAINED_OP || (overlap && is_value(p, left)))
		return parse_has(p, right, left, TEXTARRAYOID, e->inputcollid, overlap);
	return parse_has(p, left, right, TEXTARRAYOID, e->inputcollid, overlap);
}

static BifangCond *
parse_operator(BifangPushParse *p, OpExpr *e, bool negate)
{
	BifangCond *c;

	if (list_length(e->args) != 2)
		return unknown();
	if (e->opno == OID_TEXT_LIKE_OP && !negate)
		return parse_like(p, linitial(e->args), lsecond(e->args), e->inputcollid, BIFANG_COND_LIKE);
	if (!negate && (e->opno == OID_ARRAY_CONTAINS_OP || e->opno == OID_ARRAY_CONTAINED_OP ||
					e->opno == OID_ARRAY_OVERLAP_OP))
		return parse_between_arrays(p, e);
	if (e->opfuncid == F_STARTS_WITH && !negate)
		return parse_like(p, linitial(e->args), lsecond(e->args), e->inputcollid,
						  BIFANG_COND_PREFIX);
	c = parse_comparison(p, e->opno, e->inputcollid, linitial(e->args), lsecond(e->args), negate,
						 false);
	return c == NULL ? unknown() : c;
}

static BifangCond *
parse_distinct(BifangPushParse *p, OpExpr *e, bool negate)
{
	/* The operator is the equality; without NOT its negation is meant. */
	BifangCond *c = parse_comparison(p, e->opno, e->inputcollid, linitial(e->args),
									 lsecond(e->args), !negate, false);

	if (c == NULL || (c->cmp.op != BF_PRED_EQ && c->cmp.op != BF_PRED_NE))
		return unknown();
	c->kind = BIFANG_COND_DISTINCT;
	return c;
}

static BifangCond *
parse_array(BifangPushParse *p, ScalarArrayOpExpr *e, bool negate)
{
	BifangCond *c = parse_comparison(p, e->opno, e->inputcollid, linitial(e->args),
									 lsecond(e->args), negate, true);

	if (c == NULL && e->opno == TextEqualOperator && e->useOr && !negate)
		return parse_has(p, lsecond(e->args), linitial(e->args), TEXTOID, e->inputcollid, true);
	if (c == NULL)
		return unknown();
	c->kind = BIFANG_COND_ARRAY;
	c->any = e->useOr != negate;
	return c;
}

/* (a, b) < (1, 2) needs a <= 1 at least. */
static BifangCond *
parse_row_compare(BifangPushParse *p, RowCompareExpr *e, bool negate)
{
	BifangCond *c = parse_comparison(p, linitial_oid(e->opnos), linitial_oid(e->inputcollids),
									 linitial(e->largs), linitial(e->rargs), negate, false);

	if (c == NULL)
		return unknown();
	switch (c->cmp.op)
	{
		case BF_PRED_LT: c->cmp.op = BF_PRED_LE; break;
		case BF_PRED_GT: c->cmp.op = BF_PRED_GE; break;
		case BF_PRED_LE:
		case BF_PRED_GE: break;
		default: return unknown();
	}
	c->loose = true;
	return c;
}

static BifangCond *
parse_connective(BifangPushParse *p, BoolExpr *e, bool negate)
{
	BifangCond *c;

	if (e->boolop == NOT_EXPR)
		return bifang_push_parse(p, linitial(e->args), !negate);
	c = cond_new((e->boolop == AND_EXPR) != negate ? BIFANG_COND_AND : BIFANG_COND_OR);
	bifang_foreach (Node, arg, e->args)
		c->children = lappend(c->children, bifang_push_parse(p, arg, negate));
	return c;
}

/* A boolean column as a condition of its own. */
static BifangCond *
column_is(BifangPushParse *p, AttrNumber attnum, bool value)
{
	BifangCond *c = cond_new(BIFANG_COND_COMPARE);

	c->attnum = attnum;
	c->cmp = (BifangComparison){BOOLOID, BF_PRED_EQ, NIL, BOOLOID};
	c->value = add_value(p, (Expr *) makeBoolConst(value, false));
	return c;
}

static BifangCond *
null_test(AttrNumber attnum, bool is_null)
{
	BifangCond *c = cond_new(is_null ? BIFANG_COND_NULL : BIFANG_COND_NOT_NULL);

	c->attnum = attnum;
	return c;
}

static BifangCond *
parse_bool_test(BifangPushParse *p, BooleanTest *e, bool negate)
{
	AttrNumber attnum;
	bool column = is_column(p, (Node *) e->arg, &attnum);
	BoolTestType type = e->booltesttype;
	BifangCond *c;

	if (negate) /* these are never NULL: each has its opposite */
		switch (type)
		{
			case IS_TRUE: type = IS_NOT_TRUE; break;
			case IS_NOT_TRUE: type = IS_TRUE; break;
			case IS_FALSE: type = IS_NOT_FALSE; break;
			case IS_NOT_FALSE: type = IS_FALSE; break;
			case IS_UNKNOWN: type = IS_NOT_UNKNOWN; break;
			case IS_NOT_UNKNOWN: type = IS_UNKNOWN; break;
		}
	if (type == IS_TRUE || type == IS_FALSE)
		return bifang_push_parse(p, (Node *) e->arg, type == IS_FALSE);
	if (type == IS_NOT_FALSE && IsA(e->arg, ScalarArrayOpExpr))
	{
		c = parse_array(p, (ScalarArrayOpExpr *) e->arg, false);
		c->or_null = c->loose = true;
		return c->kind == BIFANG_COND_ARRAY ? c : unknown();
	}
	if (!column)
		return unknown();
	if (type == IS_UNKNOWN || type == IS_NOT_UNKNOWN)
		return null_test(attnum, type == IS_UNKNOWN);
	c = cond_new(BIFANG_COND_OR);
	c->children = list_make2(null_test(attnum, true), column_is(p, attnum, type == IS_NOT_FALSE));
	return c;
}

/* A use that is a boolean, or a test of a use for NULL. Returns NULL for other nodes. */
static BifangCond *
parse_member(BifangPushParse *p, Node *node, bool negate)
{
	const NullTest *test = IsA(node, NullTest) ? (const NullTest *) node : NULL;
	BifangCond found = {0};
	BifangCond *c;

	if (!match_member(p, test != NULL ? (Node *) test->arg : node, &found))
		return NULL;
	if (test != NULL)
		c = null_test(found.attnum, (test->nulltesttype == IS_NULL) != negate);
	else if (found.member->call.function == BF_JSON_TEST)
		c = negate ? unknown() : cond_new(BIFANG_COND_TEST);
	else
		c = column_is(p, found.attnum, !negate);
	c->attnum = found.attnum;
	c->member = found.member;
	return c;
}

BifangCond *
bifang_push_parse(BifangPushParse *p, Node *node, bool negate)
{
	BifangCond *member;
	AttrNumber attnum;

	check_stack_depth();
	if (!IsA(node, BoolExpr) && exprType(node) == BOOLOID && is_value(p, node))
	{
		BifangCond *c = cond_new(BIFANG_COND_VALUE);

		c->negate = negate;
		c->value = add_value(p, (Expr *) node);
		return c;
	}
	if ((member = parse_member(p, node, negate)) != NULL)
		return member;
	switch (nodeTag(node))
	{
		case T_BoolExpr: return parse_connective(p, (BoolExpr *) node, negate);
		case T_OpExpr: return parse_operator(p, (OpExpr *) node, negate);
		case T_DistinctExpr: return parse_distinct(p, (OpExpr *) node, negate);
		case T_ScalarArrayOpExpr: return parse_array(p, (ScalarArrayOpExpr *) node, negate);
		case T_RowCompareExpr: return parse_row_compare(p, (RowCompareExpr *) node, negate);
		case T_BooleanTest: return parse_bool_test(p, (BooleanTest *) node, negate);
		case T_NullTest:
		{
			NullTest *e = (NullTest *) node;

			if (e->argisrow || !is_column(p, (Node *) e->arg, &attnum))
				return unknown();
			return null_test(attnum, (e->nulltesttype == IS_NULL) != negate);
		}
		case T_FuncExpr:
		{
			FuncExpr *e = (FuncExpr *) node;

			if (e->funcid == F_STARTS_WITH && !negate)
				return parse_like(p, linitial(e->args), lsecond(e->args), e->inputcollid,
								  BIFANG_COND_PREFIX);
			return unknown();
		}
		default:
			if (exprType(node) == BOOLOID && is_column(p, node, &attnum))
				return column_is(p, attnum, !negate);
			return unknown();
	}
}

bool
bifang_push_is_useful(const BifangCond *c, bool lists, bool members)
{
	switch (c->kind)
	{
		case BIFANG_COND_UNKNOWN: return false;
		case BIFANG_COND_HAS: return lists;
		case BIFANG_COND_AND:
			bifang_foreach (BifangCond, child, c->children)
				if (bifang_push_is_useful(child, lists, members))
					return true;
			return false;
		case BIFANG_COND_OR:
			bifang_foreach (BifangCond, child, c->children)
				if (!bifang_push_is_useful(child, lists, members))
					return false;
			return true;
		case BIFANG_COND_VALUE: return true;
		default: return (c->member != NULL) == members || c->by_parts;
	}
}

static bool
is_pushed(RelOptInfo *rel, RestrictInfo *rinfo, bool lists, bool members)
{
	BifangPushParse p = {.varno = rel->relid};

	if (rinfo->pseudoconstant)
		return false;
	return bifang_push_is_useful(bifang_push_parse(&p, (Node *) rinfo->clause, false), lists,
								 members);
}

bool
bifang_push_clause(RelOptInfo *rel, RestrictInfo *rinfo, bool lists)
{
	return is_pushed(rel, rinfo, lists, false);
}

bool
bifang_push_member_clause(RelOptInfo *rel, RestrictInfo *rinfo)
{
	return GetDatabaseEncoding() == PG_UTF8 && is_pushed(rel, rinfo, false, true);
}
