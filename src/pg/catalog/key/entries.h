/*
 * pg/catalog/key/entries.h: the part of a primary key's index that is about rows of the log.
 *
 * bifang.key_entry has a row for each row of a ledger, written by the same command. It is what a
 * second writer of the key waits for. It may go once its row is deleted or has moved to Parquet.
 *
 * Consecutive rows of a ledger whose keys ascend within one group (read/key_index/group.h) can
 * share an entry. Its key is the group's last, `members` is the set of the rows' keys, and `entry`
 * is the first row's. A shared entry stays until all its rows have moved to Parquet.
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

/* The ledger id in the index entry of a row that is still buffered, and so has no position yet. */
#define BIFANG_KEY_UNPLACED 0

typedef struct BifangKeyEntry
{
	int64 ledger_id;
	int64 entry;
	ItemPointerData tid; /* invalid if other keys share the entry */
	TransactionId xmin;
	CommandId cmin;		   /* the inserting command, if of this transaction; else invalid */
	TransactionId running; /* another transaction that is still inserting the entry, if any */
	bool is_remembered;	   /* the entry comes from its writer's memory, not from an index search */
} BifangKeyEntry;

/* A handle of bifang.key_entry and its index, open for one statement. */
typedef struct BifangKeyEntries BifangKeyEntries;

extern BifangKeyEntries *bifang_key_entries_open(int64 table_id, bool writes);
extern void bifang_key_entries_close(BifangKeyEntries *e);
/*
 * Returns a key's index entries (BifangKeyEntry *) that `snap` sees and `except` does not. A NULL
 * `snap` also finds uncommitted ones, and `except` may be NULL.
 */
extern List *
bifang_key_entries_find(BifangKeyEntries *e, const BfPkKey *key, Snapshot snap, Snapshot except);
/* Returns the keys of a group, from `key` on, that have an entry, committed or not. */
extern uint64 bifang_key_entries_of_group(BifangKeyEntries *e, const BfPkKey *key);
/*
 * Advances *key to the next group with an entry that `snap` sees and `except` does not, unless its
 * own group has one. `except` may be NULL. Returns false if there is no such entry from *key on.
 */
extern bool
bifang_key_entries_next(BifangKeyEntries *e, BfPkKey *key, Snapshot snap, Snapshot except);
extern ItemPointerData bifang_key_entries_put(BifangKeyEntries *e, const BfPkKey *key,
											  int64 ledger_id, int64 entry, CommandId cid);
/* False until the extension is updated from 0.6, whose library may still read the entries. */
extern bool bifang_key_entries_can_share(const BifangKeyEntries *e);
/* Adds one entry for `members`, which are keys of the group of `key`. */
extern ItemPointerData
bifang_key_entries_put_shared(BifangKeyEntries *e, const BfPkKey *key, uint64 members,
							  int64 ledger_id, int64 first_entry, CommandId cid);
/* Deletes an index entry, unless `tid` is invalid, or the entry is being deleted or has been. */
extern void bifang_key_entries_remove(BifangKeyEntries *e, ItemPointer tid);
/* Deletes the visible index entries of the log rows in `covered`, or of all rows if it is NULL. */
extern void bifang_key_entries_prune(int64 table_id, const BfCoverage *covered, Snapshot snap);

/* The state of a table's primary key index: a row of bifang.key_index. */
typedef struct BifangKeyState
{
	int64 generation; /* the row's version number, never used twice in bifang.key_index */
	int64 format;
	const char *moved; /* the log rows that may lack an index entry, as the text of a BfCoverage */
} BifangKeyState;

extern bool bifang_key_state_find(int64 table_id, Snapshot snap, BifangKeyState *out);
/*
 * Replaces the table's row of bifang.key_index. The caller has the index's lock, or the table's
 * exclusive lock.
 */
extern void bifang_key_state_set(const BifangKey *key, const BfCoverage *moved);
/*
 * Deletes the table's rows of bifang.key_entry and bifang.key_index. It needs the exclusive lock.
 */
extern void bifang_key_entries_drop(int64 table_id);

/* Room for a key as a bytea, so that it needs no allocation. */
typedef union BifangKeyDatum
{
	int32 align;
	char bytes[sizeof(int32) + BF_PK_BYTES_MAX];
} BifangKeyDatum;

extern Datum bifang_key_datum(const BfPkKey *key, BifangKeyDatum *room);

#endif
