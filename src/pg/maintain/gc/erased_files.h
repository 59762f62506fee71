/*
 * pg/maintain/gc/erased_files.h: removes one table's garbage at once, for an erasure.
 *
 * The files pass no queue and have no grace period. They are found in one transaction. Once all
 * transactions of that time have ended, those that are still unreferenced are removed. Unlike a
 * sweep, both steps raise an error for whatever they cannot read or remove.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_ERASED_FILES_H
#define BIFANG_PG_MAINTAIN_GC_ERASED_FILES_H

#include "postgres.h"

#include "access/transam.h"

#include "pg/table/table.h"

typedef struct BifangErasedFiles
{
	char **paths; /* sorted */
	int n;
	/* Until then, a file may belong to a commit that another engine is about to make. */
	TimestampTz in_doubt_until;
	BifangWriters writers; /* transactions that may be about to reference a file */
} BifangErasedFiles;

/* Raises unless this database may remove the table's files. */
extern void bifang_erased_files_check(const BifangTable *t);
/* Finds the unreferenced files, in `cxt`. The table is locked for maintenance, and has no archived
 * snapshot. */
extern BifangErasedFiles bifang_erased_files_find(MemoryContext cxt, const BifangTable *t);
/* True while another engine or a transaction may still be about to reference one of the files. */
extern bool bifang_erased_files_in_doubt(const BifangErasedFiles *found, int64 table_id);
/*
 * Removes the files, the directories of the table's former ledgers, and what it has left in an
 * earlier warehouse. No snapshot is older than the commit of the transaction that found the files.
 * Returns one of the files, or NULL if none was there.
 */
extern const char *bifang_erased_files_remove(const BifangErasedFiles *found, const BifangTable *t);

/* True if no snapshot of the database can see a state from before that transaction. */
extern bool bifang_horizon_has_reached(FullTransactionId xid);

#endif
