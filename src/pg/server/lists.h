/*
 * pg/server/lists.h: loops over a List that declare their own variable, and lists of C strings.
 *
 *   bifang_foreach (const BifangLedger, l, ledgers)
 *       rows += l->end_entry;
 *
 * PostgreSQL has such loops only from version 17 on. As with foreach, the list is evaluated once,
 * the body may append to it, and foreach_current_index() takes the variable. A loop that deletes
 * its current element needs foreach.
 */
#ifndef BIFANG_PG_SERVER_LISTS_H
#define BIFANG_PG_SERVER_LISTS_H

#include "postgres.h"

#include "nodes/pg_list.h"

/*
 * Implements the bifang_foreach loops: `var` takes the value `element` for each cell. The outer
 * loop runs once. It exists because a `for` declares variables of only one type.
 */
#define bifang_foreach_as(type, var, list, element)                                         \
	for (ForEachState var##__state = {(list), 0}; var##__state.i == 0; var##__state.i = -1) \
		for (type var = 0;                                                                  \
			 var##__state.i < list_length(var##__state.l) && ((var) = (element), true);     \
			 var##__state.i++)
#define bifang_foreach_cell(var) list_nth_cell(var##__state.l, var##__state.i)

/* Loops over a List of pointers. `var` is a pointer to `type`. */
#define bifang_foreach(type, var, list) \
	bifang_foreach_as(__typeof__(type) *, var, list, lfirst(bifang_foreach_cell(var)))
/* Loops over a List of nodes, and asserts that each is of node type `type`. */
#define bifang_foreach_node(type, var, list) \
	bifang_foreach_as(__typeof__(type) *, var, list, lfirst_node(type, bifang_foreach_cell(var)))
#define bifang_foreach_oid(var, list) \
	bifang_foreach_as(Oid, var, list, lfirst_oid(bifang_foreach_cell(var)))
#define bifang_foreach_int(var, list) \
	bifang_foreach_as(int, var, list, lfirst_int(bifang_foreach_cell(var)))

/* Compares two C strings bytewise, for list_sort(). */
static inline int
bifang_compare_texts(const ListCell *a, const ListCell *b)
{
	return strcmp(lfirst(a), lfirst(b));
}

static inline bool
bifang_has_text(const List *texts, const char *text)
{
	bifang_foreach (const char, other, texts)
		if (strcmp(other, text) == 0)
			return true;
	return false;
}

#endif
