/*
 * pg/maintain/gc/internal.h: declarations shared by the files that remove unreferenced files.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_INTERNAL_H
#define BIFANG_PG_MAINTAIN_GC_INTERNAL_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "nodes/pg_list.h"
#include "utils/hsearch.h"

#include "iceberg/table/table.h"
#include "lake/maintain/commit_files.h"
#include "pg/catalog/tables/tables.h"
#include "pg/maintain/gc/run.h"
#include "pg/server/remove.h"
#include "pg/table/ledger/locks.h"
#include "store/store.h"

/* ---- paths that catalog rows reference (named.c) ---- */

/*
 * Returns the set of files that the catalog references: the ledgers' offload files and directories,
 * and the tables' metadata and directories. An offloaded ledger does not need its live files, so
 * they count only with `all`.
 */
extern HTAB *bifang_named(List *ledgers, bool all);
/*
 * True if the file is in `named`, the set of files that the catalog references. Implements
 * BifangIsNamed.
 */
extern bool bifang_is_named(void *named, BifangFileId id);

/* ---- files that no snapshot needs (unnamed.c) ---- */

/* State of one search for orphan files in a table's directory. */
typedef struct BifangFileSearch
{
	BfFileSearch core;
	BifangGarbageRun *run;
	const BifangLakeTable *row;
	bool is_ours;		/* this database may remove the table's files; else nothing is searched */
	List *offload_dirs; /* the directories of offload files, as char * */
	List *kept_loads;	/* char *: load files that stay, although the catalog lacks their ledgers */
	bool complete;		/* cleared if something could not be read, so that files may be missed */
} BifangFileSearch;

extern BifangFileSearch
bifang_file_search(BifangGarbageRun *run, const BifangLakeTable *row, const BfIceTable *t);
/* Returns the names in a directory, or NIL and a warning if it cannot be read. */
extern List *bifang_names_to_sweep(BifangFileSearch *files, const char *dir);
/*
 * Returns the unreferenced files in a table directory that we own, in the order of removal, as
 * palloc'd char *. A running transaction may be about to reference them.
 */
extern List *bifang_unnamed_files(BifangFileSearch *files);
/* Returns the directories in which this database wrote as a copy, before it adopted the table. */
extern List *bifang_former_directories(const BfIceTable *t);

/* A table's files that are queued for removal. See file_queue.c. */
typedef struct BifangFileQueue
{
	List *rows;			   /* BifangGarbage *: the queued files */
	BifangWriters writers; /* the table's writers before its metadata pointer was read */
} BifangFileQueue;

/*
 * Reads a slice of the table's removal queue. Must be called before the table's metadata pointer is
 * read.
 */
extern BifangFileQueue bifang_file_queue_of(int64 table_id, BfSlice slice);
/*
 * Searches the table for unreferenced files, and advances each one step towards its removal.
 * Returns the beginning of the earliest grace period that has not led to a removal yet; DT_NOEND =
 * there is none.
 */
extern TimestampTz bifang_file_queue_advance(BifangFileQueue *waiting, BifangFileSearch *files);
/* Returns the queued files of no table, which earlier releases have left; BifangGarbage *. */
extern List *bifang_stray_files(void);

/* ---- ledgers and offload files left by lost transactions (orphans.c) ---- */

/* Remove the ledger directories, and the offload files, that lost transactions have left behind. */
extern void bifang_remove_orphan_ledgers(BifangGarbageRun *run);
extern void bifang_remove_orphan_offloads(BifangFileSearch *files);

/* Purges the managed tables that were dropped more than bifang.garbage_grace ago. See purge.c. */
extern void bifang_purge_dropped_tables(BifangGarbageRun *run);

/* ---- removing one garbage path (remove_path.c) ---- */

/* Removes the path. Returns true if nothing of ours is there any more. Raises a store's errors. */
extern bool
bifang_remove_garbage_path(BifangGarbageRun *run, BfStore *store, const BifangGarbage *g);
/* Reports in a NOTICE why a path is not removed. */
extern void bifang_notice_path_stays(const char *path, const char *fmt, ...) BF_PRINTF(2, 3);

/*
 * Removes the objects below `part` of a table's directory that no catalog row references, if their
 * names look like ours or another Iceberg writer's. If only the ownership marker is left of the
 * table then, it goes too. The caller has checked the marker. Raises the store's errors. See
 * store_objects.c.
 */
extern void
bifang_remove_table_part(BfStore *store, const char *part, HTAB *named, BifangRemoved *out);

#endif
