/*
 * pg/server/built_in.h: does an expression run only the server's own functions?
 */
#ifndef BIFANG_PG_SERVER_BUILT_IN_H
#define BIFANG_PG_SERVER_BUILT_IN_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* True if the expression calls only built-in functions, which need no cleanup after an error. */
extern bool bifang_is_built_in(const Node *e);
/* True if an error of the expression can be caught and reported later (bifang_defer_error). */
extern bool bifang_may_defer_errors(const Node *e);
/*
 * True if the node itself can fail for ordinary values, so that queries often guard it with a
 * condition. Examples are a division, a cast of text and a user's function.
 */
extern bool bifang_is_often_guarded(Node *node);
/*
 * True for a volatile function that only generates a value, such as nextval() or random(), and
 * cannot see the statement's changes.
 */
extern bool bifang_is_generator(Oid function);
/*
 * Returns the CHECK expressions that a cast to a domain runs, or NIL for any other node. They live
 * as long as the current context.
 */
extern List *bifang_domain_checks_in(const Node *node);

#endif
