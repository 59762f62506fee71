/*
 * pg/query/subquery/first_rows.c: finds the first rows by members, before their whole documents are
 * read; see internal.h.
 *
 *   SELECT doc FROM t WHERE c ORDER BY (doc->>'n')::int LIMIT 10
 *
 * gets this condition, which the first rows fulfil, and which cannot fail:
 *
 *   (doc->>'n' = ANY (ARRAY(SELECT doc->>'n' FROM t WHERE c ORDER BY (doc->>'n')::int LIMIT 10)))
 *   IS NOT FALSE
 *
 * The array is outside work_mem. So it has NULL in place of a long text, and then every row passes.
 */
#include "pg/query/subquery/internal.h"

#include "catalog/pg_collation.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_proc.h"
#include "utils/acl.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "pg/expr/json/use.h"
#include "pg/expr/push/pushdown.h"
#include "pg/query/planner/members.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/settings.h"
#include "pg/server/walkers.h"

#define TEXT_BYTES_MAX 8192

/* No expression is computed here, since the planner may drop this query, and its errors with it. */
int64
bifang_row_count(Node *clause)
{
	Node *count = clause != NULL ? clause : (Node *) bifang_number(INT8OID, 0);
	const Oid function = bifang_function_of((Expr *) count);
	const Node *plain = function == F_INT8_INT4 || function == F_INT8_INT2
							? linitial(((FuncExpr *) count)->args)
							: count;
	const Const *k =
		IsA(plain, Const) ? bifang_constant((Expr *) eval_const_expressions(NULL, count)) : NULL;

	return k == NULL || (uint64) DatumGetInt64(k->constvalue) > PG_INT32_MAX
			   ? PG_INT32_MAX
			   : DatumGetInt64(k->constvalue);
}

/* Finds the outermost member of a jsonb column, as a text or as a jsonb. */
static bool
find_member(Node *node, Expr **found)
{
	BifangJsonUse use;

	if (node == NULL)
		return false;
	if (!bifang_json_use((Expr *) node, &use) || use.call.is_lax || use.steps == NIL ||
		(use.call.function != BF_JSON_AS_TEXT && use.call.function != BF_JSON_VALUE) ||
		IsA(node, CoerceViaIO) || !IsA(use.source, Var) ||
		((const Var *) use.source)->varlevelsup != 0 || exprType((Node *) use.source) != JSONBOID)
		return expression_tree_walker(node, find_member, found);
	*found = (Expr *) node;
	return true;
}

static Expr *
text_of(Expr *member)
{
	Const *path = makeConst(TEXTARRAYOID, -1, DEFAULT_COLLATION_OID, -1,
							PointerGetDatum(construct_empty_array(TEXTOID)), false, false);

	return exprType((Node *) member) == TEXTOID
			   ? copyObject(member)
			   : (Expr *) makeFuncExpr(F_JSONB_EXTRACT_PATH_TEXT, TEXTOID,
									   list_make2(copyObject(member), path), DEFAULT_COLLATION_OID,
									   DEFAULT_COLLATION_OID, COERCE_EXPLICIT_CALL);
}

/* CASE WHEN text IS NULL THEN '' WHEN octet_length(text) < TEXT_BYTES_MAX THEN text END */
static Expr *
short_text_of(Expr *member)
{
	Const *most = makeConst(INT4OID, -1, InvalidOid, 4, Int32GetDatum(TEXT_BYTES_MAX), false, true);
	Expr *fits = bifang_operation(
		"<", bifang_function_call(F_OCTET_LENGTH_TEXT, list_make1(text_of(member))), (Expr *) most);
	Const *empty =
		makeConst(TEXTOID, -1, DEFAULT_COLLATION_OID, -1, CStringGetTextDatum(""), false, false);

	return bifang_case_when(bifang_null_check(text_of(member), IS_NULL), (Expr *) empty,
							bifang_case_when(fits, text_of(member), NULL));
}

/* Returns NULL unless only the query's results need the whole document. */
static Expr *
ordering_member(const Query *q)
{
	List *keys = get_sortgrouplist_exprs(q->sortClause, q->targetList);
	Expr *member = NULL;
	BifangJsonUse use;

	if (!find_member(linitial(keys), &member) || !bifang_json_use(member, &use))
		return NULL;
	return bifang_members_suffice((Node *) list_make2(keys, q->jointree), (Var *) use.source) &&
				   !bifang_members_suffice((Node *) q->targetList, (Var *) use.source)
			   ? member
			   : NULL;
}

bool
bifang_wants_first_documents(const Query *q)
{
	return q->commandType == CMD_SELECT && q->sortClause != NIL && q->limitCount != NULL &&
		   bifang_top_n && bifang_member_columns && list_length(q->rtable) == 1 &&
		   linitial_node(RangeTblEntry, q->rtable)->rtekind == RTE_RELATION &&
		   linitial_node(RangeTblEntry, q->rtable)->tablesample == NULL &&
		   bifang_query_streams(q) && !q->hasWindowFuncs && !q->hasTargetSRFs && !q->hasSubLinks &&
		   q->rowMarks == NIL && q->cteList == NIL && q->limitOption == LIMIT_OPTION_COUNT &&
		   ordering_member(q) != NULL;
}

/* Returns the text of the member in each of the first `n` rows, as an array. */
static Node *
first_texts(const Query *q, Expr *member, int64 n)
{
	Query *first = copyObject(unconstify(Query *, q));
	List *targets = list_make1(makeTargetEntry(short_text_of(member), 1, pstrdup("member"), false));

	bifang_foreach (TargetEntry, key, first->targetList)
	{
		if (key->ressortgroupref == 0)
			continue;
		key->resno = (AttrNumber) (list_length(targets) + 1);
		key->resjunk = true;
		targets = lappend(targets, key);
	}
	first->targetList = targets;
	first->limitOffset = NULL;
	first->limitCount = (Node *) bifang_number(INT8OID, n);
	return bifang_sublink(ARRAY_SUBLINK, first);
}

static bool
is_correlated(const Query *q)
{
	Node *moved = copyObjectImpl(q);

	IncrementVarSublevelsUp(moved, 1, 1);
	return !equal(moved, q);
}

void
bifang_find_first_documents(Query *q, BifangRewritePass *pass)
{
	ScalarArrayOpExpr *among;
	Expr *member;
	int64 n;

	if (!bifang_wants_first_documents(q) || !bifang_entry_is_stable_lake(linitial(q->rtable)) ||
		contain_volatile_functions((Node *) q) || is_correlated(q) ||
		!bifang_may_execute(F_TEXTEQ) || !bifang_may_execute(F_HASHTEXT) ||
		!bifang_may_execute(F_JSONB_EXTRACT_PATH_TEXT) ||
		!bifang_may_execute(F_OCTET_LENGTH_TEXT) || !bifang_may_execute(F_INT4LT))
		return;
	n = bifang_row_count(q->limitCount) + bifang_row_count(q->limitOffset);
	if (n > BIFANG_MEMBER_VALUES_MAX)
		return;
	member = ordering_member(q);
	among = makeNode(ScalarArrayOpExpr);
	among->opno = TextEqualOperator;
	among->opfuncid = F_TEXTEQ;
	among->hashfuncid = F_HASHTEXT; /* the array stays the same in a whole execution */
	among->useOr = true;
	among->inputcollid = DEFAULT_COLLATION_OID;
	among->args = list_make2(text_of(member), first_texts(q, member, n));
	among->location = -1;
	q->jointree->quals = make_and_qual(q->jointree->quals,
									   (Node *) bifang_truth_check((Expr *) among, IS_NOT_FALSE));
	q->hasSubLinks = true;
	pass->changed = true;
}
