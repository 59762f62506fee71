/*
 * pg/query/vector/executor/internal.h: what the files of this folder share.
 *
 *   rewrite.c --> statement.c, jit.c      before the plan starts
 *   custom_scan.c   --> explain.c               while it runs
 */
#ifndef BIFANG_PG_QUERY_VECTOR_EXECUTOR_INTERNAL_H
#define BIFANG_PG_QUERY_VECTOR_EXECUTOR_INTERNAL_H

#include "pg/query/vector/node/node.h"

/* statement.c: finds the parameters that never change, and the CTEs that vectors can share. */
extern BifangStatement *bifang_statement_new(PlannedStmt *stmt, int eflags);
/* jit.c: the flags that the executor's own part of the plan is worth. */
extern int bifang_jit_flags(const PlannedStmt *stmt);
/* custom_scan.c */
extern Node *bifang_substitute_state(CustomScan *plan);

/* explain.c */
/* Gives the operators' counts to the nodes that the executor has not run. */
extern void bifang_count_nodes(const BifangEngine *e);
extern void
bifang_explain_substitute(CustomScanState *node, List *ancestors, struct ExplainState *es);

#endif
