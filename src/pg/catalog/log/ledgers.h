/*
 * pg/catalog/log/ledgers.h: rows of bifang.ledger, one per ledger, and of bifang.append,
 * insert-only: a ledger's visible end is the maximum under the snapshot.
 */
#ifndef BIFANG_PG_CATALOG_LEDGERS_H
#define BIFANG_PG_CATALOG_LEDGERS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "log/ledger/live.h"
#include "log/ledger/row.h"
#include "log/ledger/writer.h"

#define BIFANG_LEDGER_OPEN BF_LEDGER_STATE_OPEN
#define BIFANG_LEDGER_CLOSED BF_LEDGER_STATE_CLOSED
#define BIFANG_LEDGER_OFFLOADED BF_LEDGER_STATE_OFFLOADED
#define BIFANG_LEDGER_TRIMMED BF_LEDGER_STATE_TRIMMED

typedef BfLedgerRow BifangLedger;

/* Called before the ledgers of a table are read: rows that a running statement of this backend has
 * buffered are written out (they stay invisible to that statement itself, but must be seen by a
 * function that it calls). Set by those who buffer rows. */
extern void (*bifang_catalog_before_ledgers)(int64 table_id);
/* All ledgers of a table in ascending id, as List of BifangLedger *, palloc'd. */
extern List *bifang_catalog_ledgers(int64 table_id, Snapshot snap);
/* Those with at least that id. The caller has called the hook. */
extern List *bifang_catalog_ledgers_from(int64 table_id, int64 first_id, Snapshot snap);
/* The first n_max of them, without the offloaded ones below an id. Five days of history keep
 * hundreds of those, and looking up their ends would be most of what a flush costs. */
extern List *
bifang_catalog_some_ledgers(int64 table_id, int64 done_below, int n_max, Snapshot snap);
/* The same for who reads the table's rows (conflicts.h). */
extern List *bifang_catalog_read_ledgers(int64 table_id, Snapshot snap);
/* The open ones alone, without their ends: a table may have many ledgers, few of them open. */
extern List *bifang_catalog_open_ledgers(int64 table_id, Snapshot snap);
/* One ledger; NULL when not visible. Without a snapshot, these two take the latest. */
extern BifangLedger *bifang_catalog_ledger(int64 ledger_id, Snapshot snap);

/* Every version of the ledger's row that counts or may come to count, without ends, as of now: one
 * that a running transaction made, one that it replaced or deleted. */
extern List *bifang_catalog_ledger_versions(int64 ledger_id);
/* The ledger as of now, without ends; NULL where there is none, or another transaction is at it. */
extern BifangLedger *bifang_catalog_ledger_at_rest(int64 ledger_id);
/* Locks the row of such a ledger without changing it. A session that still runs the library of 0.2
 * assumes that its last ledger ends where it left it, until somebody has locked that row. */
extern void bifang_catalog_sign_ledger(int64 ledger_id);
/* Fills in the ends of a ledger that was read without. */
extern void bifang_catalog_ledger_ends(BifangLedger *l, Snapshot snap);
/* Ids of open ledgers of the table, those included that running transactions are making. */
extern List *bifang_catalog_open_or_coming(int64 table_id);

/* Ledgers of all tables, without their ends. Without a snapshot, as they are now. */
extern List *bifang_catalog_all_ledgers(Snapshot snap);

extern int64 bifang_catalog_new_ledger_id(void);
/* The greatest number that a ledger has, or 0. */
extern int64 bifang_catalog_last_ledger_id(void);
/* Ids up to and including `id` are not given out any more. */
extern void bifang_catalog_reserve_ledger_ids(int64 id);
/* schema_json: of a ledger that is in_wal, else NULL. */
extern void
bifang_catalog_insert_ledger(const BifangLedger *l, const char *schema_json, CommandId cid);
/* Changes state, offload path and times of the ledger row. 40001 when the transaction's snapshot
 * does not show its newest version. */
extern void bifang_catalog_update_ledger(const BifangLedger *l);
/* From now on the ledger's entries `lost` (text, ranges) are not read. One that was open is closed:
 * nobody may append to bytes that are not what they should be. */
extern void bifang_catalog_set_lost(const BifangLedger *l, const char *lost);
/* The set that l->lost says; in `a`. */
extern BfRangeSet bifang_ledger_lost(BfArena *a, const BifangLedger *l);
/* The ledger is this database's from now on. One that was open is closed: who had it before may
 * have the same files, and append to them. */
extern void bifang_catalog_adopt_ledger(const BifangLedger *l);
/* Records another path of an offloaded ledger's file. */
extern void bifang_catalog_set_offload_path(int64 ledger_id, const char *path);
/* From any state. */
extern void bifang_catalog_release_ledger(int64 ledger_id);
/* Raises when a table's ledgers were released further than its metadata says (`released`): it is
 * from before, and lacks their rows. */
extern void bifang_ledgers_check_released(const List *ledgers, int64 released);
/* Without ends, as of now: those included that running transactions are making. */
extern List *bifang_catalog_there_or_coming(int64 table_id);
extern void bifang_catalog_delete_ledger(int64 ledger_id);
/* Where the ledger's files end. */
static inline BfLedgerEnd
bifang_ledger_files_end(const BifangLedger *l)
{
	return (BfLedgerEnd){l->files_entry, l->end_segment, l->end_position};
}

/* The tail from entry `first` on, which the files don't have, for readers of the core; palloc'd.
 * The snapshot must live as long. */
extern const BfLogTail *bifang_tail_of(int64 ledger_id, int64 first, Snapshot snap);
/* What is in bifang.tail (tail.h) under the snapshot, which must live as long; NULL = nothing. */
extern const BfLogTail *bifang_ledger_tail(const BifangLedger *l, Snapshot snap);

/* Acknowledges entries up to `end`, all of them in files, visible to commands after `cid`. */
/* `written_at` is when the last entry was acknowledged; PG_INT64_MAX = now. */
extern void bifang_catalog_insert_append(const BifangLedger *l, BfLedgerEnd end, int64 written_at,
										 CommandId cid);
/* When the first entries from `entry` on were acknowledged, as far as that was kept: a later time
 * where it was not; PG_INT64_MAX where there are none. */
extern int64 bifang_catalog_written_at(int64 ledger_id, int64 entry, Snapshot snap);
/* The ends that were acknowledged, ascending, as far as they were kept; *n of them, palloc'd. */
extern BfLedgerEnd *bifang_catalog_appends(int64 ledger_id, Snapshot snap, int32 *n);
/* Deletes the append rows below keep_end, which itself must be visible under the snapshot. */
extern int64 bifang_catalog_prune_appends(int64 ledger_id, int64 keep_end, Snapshot snap);

/* "<system identifier>/<database oid>" of this database. */
extern const char *bifang_catalog_origin(void);

#endif
