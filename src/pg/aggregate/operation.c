/*
 * pg/aggregate/operation.c: calls of built-in operators, by name; see internal.h.
 */
#include "pg/aggregate/internal.h"

#include "catalog/namespace.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"

Node *
bifang_operation(char *operator, Oid type, Node *x, Node *y)
{
	Expr *e;

	if (x == NULL || y == NULL)
		return NULL;
	e = make_opclause(OpernameGetOprid(list_make2(makeString("pg_catalog"), makeString(operator)),
									   exprType(x), exprType(y)),
					  type, false, (Expr *) x, (Expr *) y, InvalidOid, InvalidOid);
	set_opfuncid((OpExpr *) e);
	return (Node *) e;
}
