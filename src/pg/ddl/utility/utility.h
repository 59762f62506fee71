/*
 * pg/ddl/utility/utility.h: ordinary SQL statements on lake tables; see README.md.
 */
#ifndef BIFANG_PG_DDL_UTILITY_UTILITY_H
#define BIFANG_PG_DDL_UTILITY_UTILITY_H

#include "postgres.h"

#include "tcop/utility.h"

/* The arguments of ProcessUtility(). */
typedef struct BifangUtility
{
	ProcessUtility_hook_type next;
	bool next_is_module; /* `next` is another module's hook, and not the server's own */
	const PlannedStmt *planned;
	const char *text;
	ProcessUtilityContext context;
	ParamListInfo params;
	QueryEnvironment *env;
	DestReceiver *dest;
	QueryCompletion *completion; /* receives the command tag and row count; may be NULL */
} BifangUtility;

/*
 * A handler that runs a utility statement for lake tables. It gets a copy of the statement, which
 * it may change. Returns false, without running it, if it concerns no table of this wrapper.
 */
typedef bool (*BifangTranslation)(const BifangUtility *u, Node *stmt);

/* Raises an error for DDL on a lake table if the library is not preloaded. */
extern void bifang_utility_check_preloading(const Node *stmt);
/* Returns the handler for this kind of utility statement, or NULL if there is none. */
extern BifangTranslation bifang_utility_translation(const Node *stmt);
/*
 * Passes `stmt` to the next ProcessUtility hook in place of the user's statement. Other hooks
 * expect one such call.
 */
extern void bifang_utility_pass(const BifangUtility *u, void *stmt);

/*
 * Rewrites a lake table's INSERT ... ON CONFLICT (key) into a form that the planner accepts. Adds
 * the partitions on which that depends to *seen.
 */
extern void bifang_utility_translate_conflict(Query *query, List **seen);

/* Returns the lake table whose rows the running statement dumps, or InvalidOid. */
extern Oid bifang_utility_dumped_table(void);

#endif
