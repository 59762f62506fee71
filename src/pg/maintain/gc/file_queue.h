/*
 * pg/maintain/gc/file_queue.h: a table's unreferenced files on their way through the queue.
 *
 *   found   --> suspect   another transaction was at the table, and may be about to name the file
 *   found   --> queued    nobody was, and the table's pointer stood
 *   suspect --> queued    those transactions have ended, and it is still not named
 *   queued  --> removed   no snapshot is as old as its row, and bifang.garbage_grace has passed
 *   any     --> (no row)  a complete search finds it named, or gone
 *
 * A running scan may stand at metadata that named the file, and other engines and standbys hold
 * back no horizon. The file's age says nothing of this: what a snapshot named for years is garbage
 * only since it expired. A suspect's wait begins anew, since it may have been named in between.
 *
 * No lock is held or waited for. Of two sweeps that queue a file at once, a later one keeps the
 * newer row.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_FILE_QUEUE_H
#define BIFANG_PG_MAINTAIN_GC_FILE_QUEUE_H

#include "postgres.h"

#include "pg/maintain/gc/unnamed.h"
#include "pg/table/ledger/locks.h"

typedef struct BifangFileQueue
{
	List *rows;			   /* BifangGarbage * */
	BifangWriters writers; /* the table's writers before its pointer was read */
} BifangFileQueue;

/* Reads the table's queue. Must be called before the table's pointer is read. */
extern BifangFileQueue bifang_file_queue_of(int64 table_id);
/* Searches the table, and moves each file one step on. Returns the beginning of the earliest grace
 * period that has not led to a removal yet; DT_NOEND = there is none. */
extern TimestampTz bifang_file_queue_advance(BifangFileQueue *waiting, BifangFileSearch *files);
/* The queued files of no table, which earlier releases have left; BifangGarbage *. */
extern List *bifang_stray_files(void);

#endif
