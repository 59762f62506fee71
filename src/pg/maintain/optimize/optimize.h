/*
 * pg/maintain/optimize/optimize.h: bifang.optimize() of one table.
 */
#ifndef BIFANG_PG_MAINTAIN_OPTIMIZE_OPTIMIZE_H
#define BIFANG_PG_MAINTAIN_OPTIMIZE_OPTIMIZE_H

#include "postgres.h"

#include "fmgr.h"

#include "lake/policy/compact.h"

typedef struct BifangOptimizeRequest
{
	int64 target_bytes; /* 0 = as the table says */
	BfRewrite rewrite;
	bool flush;		 /* all rows are committed first, and the table is never skipped */
	bool is_routine; /* as in a worker, another engine's table keeps that engine's files */
	struct BifangCommitResult *committed; /* gets the result of that commit; may be NULL */
	bool is_thinned; /* the caller has begun a job's history (jobs.h), as a worker always has */
} BifangOptimizeRequest;

typedef struct BifangOptimizeResult
{
	int32 tables;	   /* that have changed */
	int64 snapshot_id; /* of the last of them */
	int32 files;
	int64 rows;
	int64 bytes;
	int32 rewritten;
	int32 rewritten_to;
} BifangOptimizeResult;

/* Checks rights, takes the locks, and adds to `sum`. */
extern void
bifang_optimize_table(Oid relid, const BifangOptimizeRequest *request, BifangOptimizeResult *sum);
/* The row that bifang.optimize() returns. That of bifang.flush() has its first columns. */
extern Datum bifang_optimize_row(FunctionCallInfo fcinfo, const BifangOptimizeResult *r);
/* Puts all rows and deletes on main, those of this transaction too. Raises for a guest. */
extern void bifang_flush_own_rows(Oid relid);

#endif
