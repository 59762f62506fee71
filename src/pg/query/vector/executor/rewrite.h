/*
 * pg/query/vector/executor/rewrite.h: puts shells (pg/query/vector/node/node.h) into a plan when it
 * starts.
 *
 * The plan may be a cached one, so a copy is changed. That way each execution follows the settings
 * and privileges of its own moment, and a session's first query needs no preloading.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_EXECUTOR_REWRITE_H
#define BIFANG_PG_QUERY_VECTOR_EXECUTOR_REWRITE_H

/* Once, when the library is loaded. */
extern void bifang_rewrite_init(void);

#endif
