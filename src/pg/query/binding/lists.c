/*
 * pg/query/binding/lists.c: turns column IN (SELECT ...) into a comparison with an array.
 *
 * In a policy, under NOT and under OR, the server makes no join of such a subquery. As a constant,
 * a short list skips files and is part of the aggregate cache's key.
 */
#include "pg/query/binding/internal.h"

#include "utils/array.h"

#include "pg/expr/nodes.h"

#define LIST_ROWS_MAX 200

SubLink *
bifang_list_as_array(const SubLink *in)
{
	const OpExpr *test = (const OpExpr *) in->testexpr;
	const Expr *element;
	SubLink *array;
	Query *rows;

	if (in->subLinkType != ANY_SUBLINK || !IsA(test, OpExpr) ||
		!IsA(bifang_strip_relabel(linitial(test->args)), Var))
		return NULL;
	element = bifang_strip_relabel(lsecond(test->args));
	if (!IsA(element, Param) || !OidIsValid(get_array_type(bifang_type_of(element))) ||
		type_is_rowtype(bifang_type_of(element)) || ((Query *) in->subselect)->limitCount != NULL)
		return NULL;
	rows = copyObjectImpl(in->subselect);
	rows->limitCount = (Node *) bifang_number(INT8OID, LIST_ROWS_MAX + 1);
	rows->limitOption = LIMIT_OPTION_COUNT;
	array = makeNode(SubLink);
	array->subLinkType = ARRAY_SUBLINK;
	array->subselect = (Node *) rows;
	array->location = -1;
	return array;
}

Expr *
bifang_list_as_constant(const SubLink *in, const Const *array)
{
	const OpExpr *test = (const OpExpr *) in->testexpr;
	const Oid type = get_array_type(exprType(lsecond(test->args)));
	ArrayType *values = DatumGetArrayTypeP(array->constvalue);
	Expr *list = OidIsValid(type) ? bifang_cast(copyObjectImpl(array), type) : NULL;
	ScalarArrayOpExpr *any;

	if (list == NULL || ArrayGetNItems(ARR_NDIM(values), ARR_DIMS(values)) > LIST_ROWS_MAX)
		return NULL;
	any = makeNode(ScalarArrayOpExpr);
	any->opno = test->opno;
	any->opfuncid = test->opfuncid;
	any->useOr = true;
	any->inputcollid = test->inputcollid;
	any->args = list_make2(linitial(test->args), list);
	any->location = -1;
	return (Expr *) any;
}
