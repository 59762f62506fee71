/*
 * pg/catalog/key/entries.h: the part of a primary key's index that is about rows of the log.
 *
 * bifang.key_entry has a row for each row of a ledger, written by the same command. It is what a
 * second writer of the key waits for. It may go once its row is deleted or has moved to Parquet.
 *
 * bifang.key_index has a row for a table whose entries are complete. Dumps contain neither table.
 */
#ifndef BIFANG_PG_CATALOG_KEY_ENTRIES_H
#define BIFANG_PG_CATALOG_KEY_ENTRIES_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"
#include "utils/snapshot.h"

#include "log/rangeset.h"
#include "pg/catalog/key/key.h"

/* In place of a ledger, while the row is buffered and its entry number is not known. */
#define BIFANG_KEY_UNPLACED 0

typedef struct BifangKeyEntry
{
	int64 ledger_id;
	int64 entry;
	ItemPointerData tid;
	TransactionId xmin;
	TransactionId running; /* another transaction that is inserting it; else invalid */
} BifangKeyEntry;

/* The table and its index, open for one statement. */
typedef struct BifangKeyEntries BifangKeyEntries;

extern BifangKeyEntries *bifang_key_entries_open(int64 table_id, bool writes);
extern void bifang_key_entries_close(BifangKeyEntries *e);
/* BifangKeyEntry *, palloc'd. With a NULL snapshot: those of running transactions too. */
extern List *bifang_key_entries_find(BifangKeyEntries *e, const BfPkKey *key, Snapshot snap);
extern ItemPointerData bifang_key_entries_put(BifangKeyEntries *e, const BfPkKey *key,
											  int64 ledger_id, int64 entry, CommandId cid);
/* Does nothing if another transaction is deleting it, or has. */
extern void bifang_key_entries_remove(BifangKeyEntries *e, ItemPointer tid);
/* Removes the entries of the covered rows that the snapshot shows. */
extern void bifang_key_entries_prune(int64 table_id, const BfCoverage *covered, Snapshot snap);

/* A row of bifang.key_index. */
typedef struct BifangKeyState
{
	int64 generation; /* no other version of any such row has this number */
	int64 format;
	const char *moved; /* a coverage as text: the only rows that may lack an entry */
} BifangKeyState;

extern bool bifang_key_state_find(int64 table_id, Snapshot snap, BifangKeyState *out);
/* The caller has the lock of the index, or the table's exclusive lock. */
extern void bifang_key_state_set(const BifangKey *key, const BfCoverage *moved);
/* Removes the entries and the state, under the table's exclusive lock. */
extern void bifang_key_entries_drop(int64 table_id);

/* A bytea in the caller's memory. */
typedef union BifangKeyDatum
{
	int32 align;
	char bytes[sizeof(int32) + BF_PK_BYTES_MAX];
} BifangKeyDatum;

extern Datum bifang_key_datum(const BfPkKey *key, BifangKeyDatum *room);

#endif
