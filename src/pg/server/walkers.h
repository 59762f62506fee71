/*
 * pg/server/walkers.h: the server's walkers and mutators of trees, for any callback.
 *
 * PostgreSQL 15 declares their callbacks with "()", which in C23 means no parameters. From 16 on,
 * the server's own macros cast the callback.
 */
#ifndef BIFANG_PG_SERVER_WALKERS_H
#define BIFANG_PG_SERVER_WALKERS_H

#include "postgres.h"

#include "nodes/nodeFuncs.h"

#if PG_VERSION_NUM < 160000
#define BIFANG_WALKER(f) ((bool (*)(void))(pg_funcptr_t) (f))
#define BIFANG_MUTATOR(f) ((Node * (*) (void) )(pg_funcptr_t) (f))

#define expression_tree_walker(node, f, ...) \
	expression_tree_walker(node, BIFANG_WALKER(f), __VA_ARGS__)
#define query_tree_walker(node, f, ...) query_tree_walker(node, BIFANG_WALKER(f), __VA_ARGS__)
#define range_table_entry_walker(node, f, ...) \
	range_table_entry_walker(node, BIFANG_WALKER(f), __VA_ARGS__)
#define raw_expression_tree_walker(node, f, ...) \
	raw_expression_tree_walker(node, BIFANG_WALKER(f), __VA_ARGS__)
#define expression_tree_mutator(node, f, ...) \
	expression_tree_mutator(node, BIFANG_MUTATOR(f), __VA_ARGS__)
#define query_tree_mutator(node, f, ...) query_tree_mutator(node, BIFANG_MUTATOR(f), __VA_ARGS__)
#define range_table_mutator(node, f, ...) range_table_mutator(node, BIFANG_MUTATOR(f), __VA_ARGS__)
#endif

#endif
