/*
 * pg/maintain/lake.h: work on the lake side of a table.
 */
#ifndef BIFANG_PG_LAKE_LAKE_H
#define BIFANG_PG_LAKE_LAKE_H

#include "postgres.h"

#include "fmgr.h"

#include "pg/table/table.h"

typedef struct BifangCommitResult
{
	int64 snapshot_id; /* -1 = nothing to commit */
	int32 files;
	int64 rows;
	/* Rows of data files are deleted, and that may reach branch main only in a transaction that
	 * moves all committed rows there (commit_call.c). */
	bool needs_move;
} BifangCommitResult;

/* Checks that the caller may maintain the foreign table's lake table and that the transaction may
 * write, and takes the locks for it, held to the end of the transaction unless bifang_unlock_table
 * is called with the table's id, which is returned. `function` is for messages. */
extern int64 bifang_table_begin_work(Oid relid, const char *function);
/* The same for work that only runs statements, which claim the directory if they need it. It writes
 * nothing, so a mirror in a copy of the database can still make its slot. */
extern int64 bifang_table_begin_writes(Oid relid, const char *function);
/* The same for work that can be left undone. Returns 0, after a WARNING and without the table's
 * lock, if another database would delete the files of a commit. */
extern int64 bifang_table_begin_commit(Oid relid, const char *function);
/* Names every acknowledged row in the lake; the table's lock is held. Unless the caller `will_move`
 * the rows, it may take only a portion (portion.h), and commits nothing if that needs a move. */
extern void bifang_commit_table(Oid relid, bool will_move, BifangCommitResult *result);

/* The one row of a function whose type is a row type. */
extern Datum bifang_lake_row(FunctionCallInfo fcinfo, Datum *values, bool *nulls);

/* ---- partitions.c: the lake tables that a function on a table works on ---- */

/* Foreign tables, by oid: the partitions of a partitioned table at any depth that are lake tables
 * and can be changed, at least one; else the relation itself, which the caller checks. The
 * partitioned table must be the caller's, the partitions are checked one by one. All stay until the
 * end of the transaction. */
extern List *bifang_tables_of(Oid relid);
/*
 * Calls `work` for each of those tables. The locks of the finished tables keep writers out, so if a
 * later table stays locked, all work is rolled back and begins again with that table. The `bytes`
 * of `state` are then restored.
 */
extern void
bifang_maintain_tables_of(Oid relid, void (*work)(Oid relid, void *state), void *state, Size bytes);
/* Is it a foreign table of ours whose lake table this database maintains? */
extern bool bifang_relation_is_managed(Oid relid);
/* Raises if the relation is a second name for a lake table. */
extern void bifang_relation_check_writer(Oid relid, const char *verb);
/* The name that regclass shows. */
extern char *bifang_relation_text(Oid relid);

#endif
