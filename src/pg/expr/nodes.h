/*
 * pg/expr/nodes.h: constants and calls among the server's expression nodes.
 */
#ifndef BIFANG_PG_EXPR_NODES_H
#define BIFANG_PG_EXPR_NODES_H

#include "postgres.h"

#include "nodes/primnodes.h"

/* These return NULL if the expression is no constant, or is NULL. */
extern const Const *bifang_constant(const Expr *e);
extern const char *bifang_constant_text(const Expr *e);
/* These take a call or an operator. For other nodes they return InvalidOid and NIL. */
extern Oid bifang_function_of(const Expr *e);
extern List *bifang_arguments_of(const Expr *e);

#endif
