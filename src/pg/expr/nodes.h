/*
 * pg/expr/nodes.h: reads and makes the server's expression nodes.
 */
#ifndef BIFANG_PG_EXPR_NODES_H
#define BIFANG_PG_EXPR_NODES_H

#include "postgres.h"

#include "catalog/pg_type_d.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "utils/lsyscache.h"

#include "base/bytes.h"
#include "pg/server/version.h"

static inline Oid
bifang_type_of(const Expr *e)
{
	return exprType((const Node *) e);
}

static inline bool
bifang_is_integer(Oid type)
{
	return type == INT2OID || type == INT4OID || type == INT8OID;
}

static inline bool
bifang_equals_bytewise(Oid collation)
{
	return OidIsValid(collation) && get_collation_isdeterministic(collation);
}

static inline BfView
bifang_view_of_varlena(Datum d)
{
	const struct varlena *v = PG_DETOAST_DATUM_PACKED(d);

	return (BfView){(const uint8 *) VARDATA_ANY(v), VARSIZE_ANY_EXHDR(v)};
}

/*
 * Return the expression as a Const, or the value of a text constant. Both return NULL unless it is
 * a non-null constant.
 */
extern const Const *bifang_constant(const Expr *e);
extern const char *bifang_constant_text(const Expr *e);
/*
 * Return the function and the arguments of a function call or an operator. For other nodes they
 * return InvalidOid and NIL.
 */
extern Oid bifang_function_of(const Expr *e);
extern List *bifang_arguments_of(const Expr *e);

/* Makes a constant of any numeric type. */
extern Expr *bifang_number(Oid type, int64 value);
extern Expr *bifang_null_like(const Expr *e);
extern Expr *bifang_function_call(Oid function, List *args);
/* Makes a call of pg_catalog's operator `name` on two values of one type. */
extern Expr *bifang_operation(const char *name, Expr *x, Expr *y);
/*
 * Makes an explicit cast of `e` to `type`. Returns NULL if there is no such cast, or if it would
 * check a domain.
 */
extern Expr *bifang_cast(Expr *e, Oid type);
extern Expr *bifang_null_check(Expr *e, NullTestType test);
extern Expr *bifang_truth_check(Expr *e, BoolTestType test);
/*
 * Makes CASE WHEN condition THEN then ELSE otherwise END. Returns `then` if `condition` is NULL.
 * `otherwise` may be NULL.
 */
extern Expr *bifang_case_when(Expr *condition, Expr *then, Expr *otherwise);
extern Expr *bifang_coalesce(Expr *x, Expr *y);
/* Returns the expression without its outer binary-compatible casts (RelabelType). */
extern Expr *bifang_strip_relabel(const Expr *e);
/* Sets *out to the value of a non-null integer constant. Returns false for any other expression. */
extern bool bifang_integer_of(const Expr *e, int64 *out);
extern bool bifang_has_lateral_subquery(const Query *q);

#endif
