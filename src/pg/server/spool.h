/*
 * pg/server/spool.h: a spool (engine/spill/spool.h) whose file is one of the server's temporary
 * files. Its owner adds work_mem * hash_mem_multiplier to its budget for each node.
 */
#ifndef BIFANG_PG_SERVER_SPOOL_H
#define BIFANG_PG_SERVER_SPOOL_H

#include "postgres.h"

#include "engine/spill/spool.h"

/*
 * Creates a query's memory budget with its spill file (a spool). Threads may use the spool while
 * `cxt` exists. Its users' arenas must be freed before `cxt`.
 */
extern BfSpool *bifang_spool_new(MemoryContext cxt, int n_workers);
/*
 * Tells PostgreSQL how large the spool's temporary file has become, if it has grown by more than
 * one node's budget for each file since the last report.
 */
extern BfStatus bifang_spool_report_size(BfSpool *s, BfError *err) BF_MUST_CHECK;
/* Deletes the spool's temporary file. No thread may be using it. */
extern void bifang_spool_end(BfSpool *s);

#endif
