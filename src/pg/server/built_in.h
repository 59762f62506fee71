/*
 * pg/server/built_in.h: does an expression run only the server's own functions?
 */
#ifndef BIFANG_PG_SERVER_BUILT_IN_H
#define BIFANG_PG_SERVER_BUILT_IN_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* Does the expression call only built-in functions? Those leave nothing behind after an error. */
extern bool bifang_is_built_in(const Node *e);
/* Can an error of the expression be kept for later (bifang_defer_error)? */
extern bool bifang_may_defer_errors(const Node *e);
/* Does the node itself fail for ordinary values, as a division, a cast of text or a user's function
 * does? */
extern bool bifang_is_often_guarded(Node *node);
/* Is it a volatile function that only makes a value, and cannot notice what a statement has done?
 */
extern bool bifang_is_generator(Oid function);
/* The checks that the node runs as a cast to a domain. They live as long as the current context. */
extern List *bifang_domain_checks_in(const Node *node);

#endif
