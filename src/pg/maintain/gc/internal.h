/*
 * pg/maintain/gc/internal.h: what the files of this folder share.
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

/* named.c */

/* Offload files and directories of the ledgers, metadata and directories of tables. The live files
 * of an offloaded ledger are in its row but are not needed for it: they count only if `all`. */
extern HTAB *bifang_named(List *ledgers, bool all);
/* A BifangIsNamed; `named` is what bifang_named gave. */
extern bool bifang_is_named(void *named, BifangFileId id);

/* unnamed.c */

/* One search through a table's directory. */
typedef struct BifangFileSearch
{
	BfFileSearch core;
	BifangGarbageRun *run;
	const BifangLakeTable *row;
	bool is_ours;		/* else nothing is searched */
	List *offload_dirs; /* char * */
	List *kept_loads;	/* char *: load files that stay, although the catalog lacks their ledgers */
	bool complete;		/* cleared if something could not be read, so that files may be missed */
} BifangFileSearch;

extern BifangFileSearch
bifang_file_search(BifangGarbageRun *run, const BifangLakeTable *row, const BfIceTable *t);
/* The names in a directory. Where it cannot be read: none, and a warning. */
extern List *bifang_names_to_sweep(BifangFileSearch *files, const char *dir);
/* In a table's directory that is ours, in the order in which they are to go; char *, palloc'd. A
 * transaction that still runs may be about to name them. */
extern List *bifang_unnamed_files(BifangFileSearch *files);
/* The directories in which this database wrote as a copy, before it adopted the table. */
extern List *bifang_former_directories(const BfIceTable *t);

/* file_queue.c */
typedef struct BifangFileQueue
{
	List *rows;			   /* BifangGarbage * */
	BifangWriters writers; /* the table's writers before its pointer was read */
} BifangFileQueue;

/* Reads a slice of the table's queue. Must be called before the table's pointer is read. */
extern BifangFileQueue bifang_file_queue_of(int64 table_id, BfSlice slice);
/* Searches the table, and moves each file one step on. Returns the beginning of the earliest grace
 * period that has not led to a removal yet; DT_NOEND = there is none. */
extern TimestampTz bifang_file_queue_advance(BifangFileQueue *waiting, BifangFileSearch *files);
/* The queued files of no table, which earlier releases have left; BifangGarbage *. */
extern List *bifang_stray_files(void);

/* orphans.c */

/* These remove what bifang_orphan_ledgers and bifang_orphan_offloads find. */
extern void bifang_remove_orphan_ledgers(BifangGarbageRun *run);
extern void bifang_remove_orphan_offloads(BifangFileSearch *files);

/* purge.c */

/* Purges the managed tables that were dropped more than bifang.garbage_grace ago. */
extern void bifang_purge_dropped_tables(BifangGarbageRun *run);

/* remove_path.c */

/* Removes the path. Returns true if nothing of ours is there any more. Raises a store's errors. */
extern bool
bifang_remove_garbage_path(BifangGarbageRun *run, BfStore *store, const BifangGarbage *g);
/* Tells why a path stays. */
extern void bifang_notice_path_stays(const char *path, const char *fmt, ...) BF_PRINTF(2, 3);

/* store_objects.c */

/* Removes the objects below a part of a table's directory that have a name which we or other
 * Iceberg writers make, and that no row names. If only the ownership marker is left of the table
 * then, it goes too. The caller has checked the marker. Raises the store's errors. */
extern void
bifang_remove_table_part(BfStore *store, const char *part, HTAB *named, BifangRemoved *out);

#endif
