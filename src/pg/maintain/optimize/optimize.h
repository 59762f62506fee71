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
	int64 target_bytes; /* target size of new files; 0 = the table's setting */
	BfRewrite rewrite;
	bool flush; /* all rows are committed first, and the table is never skipped */
	/*
	 * True for routine work, as in a worker: in another engine's table, that engine's files are not
	 * rewritten.
	 */
	bool is_routine;
	/* Gets the result of the commit that `flush` asks for; may be NULL. */
	struct BifangCommitResult *committed;
	bool is_rewrite; /* the log has only old rows that ALTER TABLE has written again */
} BifangOptimizeRequest;

typedef struct BifangOptimizeResult
{
	int32 tables;	   /* number of tables that have changed */
	int64 snapshot_id; /* new snapshot of the last changed table */
	int32 files;
	int64 rows;
	int64 bytes;
	int32 rewritten;
	int32 rewritten_to;
} BifangOptimizeResult;

/*
 * Optimizes one table, and adds the counts to `sum`. Checks privileges and takes the locks itself.
 */
extern void
bifang_optimize_table(Oid relid, const BifangOptimizeRequest *request, BifangOptimizeResult *sum);
/*
 * Builds the result row of bifang.optimize(), or of bifang.flush(), which has only the first
 * columns.
 */
extern Datum bifang_optimize_row(FunctionCallInfo fcinfo, const BifangOptimizeResult *r);
/*
 * Flushes all rows and deletes to branch main, including this transaction's. Raises if the table's
 * directory belongs to another database.
 */
extern void bifang_flush_own_rows(Oid relid);
/* The same for the rows that ALTER TABLE has written again, which incremental readers skip. */
extern void bifang_flush_rewritten_rows(Oid relid);

#endif
