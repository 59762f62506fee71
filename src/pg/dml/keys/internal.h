/*
 * pg/dml/keys/internal.h: declarations shared by the files that enforce and index primary keys.
 */
#ifndef BIFANG_PG_DML_KEYS_INTERNAL_H
#define BIFANG_PG_DML_KEYS_INTERNAL_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "utils/tuplesort.h"

#include "base/map.h"
#include "read/key_index/block.h"
#include "read/key_index/group.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/dml/change/fetch.h"
#include "pg/dml/change/row_deleter.h"
#include "pg/dml/change/kept_values.h"
#include "pg/scan/source/key_index.h"
#include "pg/server/error.h"
#include "pg/table/binding.h"
#include "pg/table/write/modify.h"

/*
 * Merges sorted runs of the key index. The caller must have locked the index before it opened `x`,
 * which is out of date afterwards. With `purge`, no key of a file that is gone stays. See merge.c.
 */
extern void bifang_keys_merge(const BifangKeyIndex *x, bool purge);

/* ---- privilege checks and errors for key violations (rights.c) ---- */

/*
 * Raises unless the user may replace rows. An INSERT that replaces rows needs the UPDATE privilege
 * on the table itself, also through a view. It is refused under row-level security, because no
 * policy is applied to the old row.
 */
extern void bifang_keys_check_may_replace(EState *estate, ResultRelInfo *rri);
/* Raises if the old row fails a WITH CHECK OPTION. */
extern void bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old);

/*
 * Raises a unique violation (23505) for the slot's key. As for a heap, it shows the values only to
 * a user who may read their columns.
 */
extern void
bifang_keys_refuse_duplicate(ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
							 const TupleTableSlot *slot) BIFANG_NORETURN;
extern void bifang_keys_refuse_null(ResultRelInfo *rri, AttrNumber attnum) BIFANG_NORETURN;

/* ---- reading the keys of stored rows (rows.c) ---- */

/*
 * Callback that receives the key and the position of each row. `ledger_id` is 0 for a row of a data
 * file. Rows with a NULL in their key are left out.
 */
typedef void (*BifangKeyVisit)(void *arg, const BfPkKey *key, int64 ledger_id, int64 row);

/* Calls `visit` with the key of each row of a data file. `file` is an index into the plan. */
extern void
bifang_keys_visit_file(const BifangKeyIndex *x, int32 file, BifangKeyVisit visit, void *arg);
/* Visits the entries of all ledgers that are neither in Parquet, nor lost, nor truncated. */
extern void bifang_keys_visit_log(const BifangKeyIndex *x, BifangKeyVisit visit, void *arg);
/*
 * Calls `visit` with the keys of one ledger's entries that are not in Parquet, lost or truncated.
 * `touched` has the pending changes, and may be NIL for a new load.
 */
extern void bifang_keys_visit_ledger(const BifangKeyIndex *x, const BifangLedger *l,
									 const List *touched, BifangKeyVisit visit, void *arg);

/* A sort of primary keys that can spill to disk. See sort.c. */
typedef struct BifangKeySort BifangKeySort;

/* Begins a sort of keys that may use maintenance_work_mem / shares. Equal keys keep their order. */
extern BifangKeySort *bifang_key_sort_begin(int shares);
extern void bifang_key_sort_put(BifangKeySort *s, const BfPkItem *item);
/* Positions the sort at its first key. Call it after all keys are added. */
extern void bifang_key_sort_rewind(BifangKeySort *s);
/* Returns the next item. False: there are no more. */
extern bool bifang_key_sort_next(BifangKeySort *s, BfPkItem *out);
extern void bifang_key_sort_end(BifangKeySort *s);

/*
 * The lake table's columns that the foreign table lacks, which an upsert would erase. See
 * unbound_columns.c.
 */
typedef struct BifangUnbound BifangUnbound;

/*
 * Finds the lake table's columns that the foreign table lacks, or returns NULL if there are none.
 * The result lives in the current memory context.
 */
extern BifangUnbound *bifang_unbound_find(const BifangBinding *to, const BifangKeyIndex *x);
/*
 * Raises if the row has a value in a column that the foreign table lacks, which an upsert would
 * erase.
 */
extern void bifang_unbound_check(BifangUnbound *u, const BifangKeyPlace *p);

/* Execution state of ON CONFLICT DO UPDATE. See do_update.c. */
typedef struct BifangDoUpdate
{
	ModifyTableState *node;
	ResultRelInfo *rri;
	/* The old row must be locked before the clause runs, which may keep it or have effects. */
	bool locks_first;
	bool has_insert_triggers;
	/* Slot for a returned row with its xmax; NULL: RETURNING needs no xmax. */
	TupleTableSlot *returned;
} BifangDoUpdate;

/* Creates the state of ON CONFLICT DO UPDATE, in the executor's memory. */
extern BifangDoUpdate *bifang_do_update_new(ModifyTableState *node, ResultRelInfo *rri);

/* Returns the slot that the caller fills with the old row. */
static inline TupleTableSlot *
bifang_do_update_old(const BifangDoUpdate *d)
{
	return d->rri->ri_onConflict->oc_Existing;
}

/*
 * Evaluates DO UPDATE for a proposed row and the old row. Returns the new version, or NULL if the
 * old row stays.
 */
extern TupleTableSlot *bifang_do_update_apply(BifangDoUpdate *d, TupleTableSlot *proposed);
/*
 * Finishes an inserted or updated row, and arranges the matching AFTER triggers. Returns the slot
 * for the executor, with xmax set if RETURNING needs it.
 */
extern TupleTableSlot *
bifang_do_update_done(BifangDoUpdate *d, TupleTableSlot *row, bool is_updated);

/* ---- keeping the primary key unique (unique.c) ---- */

/* A buffered row of a table with partitions. */
typedef struct BifangClaimedKey
{
	BfPkKey key;
	ItemPointerData tid;
	int64 ledger_id;
	int64 entry;
	TransactionId placer; /* the subtransaction that has given the key its place */
} BifangClaimedKey;

/* The key index's bookkeeping for the rows in the statement's write buffer. */
typedef struct BifangBuffered
{
	int32 n;
	int64 first_entry; /* the first buffered row's entry, if the table has no partitions */
	/* Index entries (BifangClaimedKey *) of the buffered rows, if the table has partitions. */
	List *claims;
	/* Index entries (BifangClaimedKey *) whose row positions were set in another subtransaction. */
	List *placed;
	bool replaces[BF_BATCH_ROWS];
} BifangBuffered;

/* Consecutive new rows whose keys ascend within one group, and that are to share an index entry. */
typedef struct BifangNeighbours
{
	BfPkKey last;	  /* the key of the statement's last row */
	uint64 unused;	  /* keys above it in its group that may join */
	bool is_searched; /* `unused` is known */
	int32 n;
	BfPkKey first;
	uint64 members;
	int64 ledger_id; /* BIFANG_KEY_UNPLACED if the table has partitions */
	int64 first_entry;
	BifangClaimedKey *claims[BF_PK_GROUP_KEYS]; /* of the rows, if the table has partitions */
	Datum *values;		  /* the key's columns of each row, for an error message */
	MemoryContext cxt;	  /* has `values`; NULL before the first neighbour */
	TransactionId placer; /* the subtransaction that has made the entries */
} BifangNeighbours;

typedef struct BifangGuard
{
	BifangKeyGuard guard;
	BifangModify *modify;
	const BifangBinding *to;
	EState *estate;
	ResultRelInfo *rri;
	BifangKey key;
	BfOnConflict action;
	BifangDoUpdate *do_update; /* state of DO UPDATE; NULL: no old row is read */
	SubTransactionId subid;
	BifangRowDeleter deleter;
	List *own_loads;   /* int64 *: the ledgers of the statement's bulk upserts */
	bool is_do_update; /* of the statement, even if it replaces rows without reading them */

	/* These members are set while the guard is open. */
	BifangKeyIndex *index;
	BifangUnbound *unbound; /* columns that the foreign table lacks; NULL: no value can be erased */
	BifangKeptValues *kept;
	MemoryContext row_cxt;
	BfArena *bytes;
	BfVector *values; /* one row of each column of the key */
	const BfIcePlan
		*shown; /* the files that the transaction's snapshot shows; NULL: not needed yet */
	/* Maps a repeated key to its newest BifangKeyEntry *, with an invalid tid if unknown. */
	BfMap newest;
	bool repeats;	/* the current row's index entry is to be remembered in `newest` */
	bool *is_shown; /* by file of the index's plan: is it known to be in `shown`? */
	BifangFetch fetch;
	BifangKeyPlace fetched; /* position of the row in do_update's old-row slot; source 0: none */

	BifangBuffered buffered;
	BifangNeighbours neighbours;
} BifangGuard;

/*
 * Blocks jobs that move rows, and opens the primary key index of the table's newest state, unless
 * it is open.
 */
extern void bifang_guard_open(BifangGuard *u);
/*
 * Closes the key index, and lets rows move again. `has_changed`: rows were deleted without the
 * guard's own deleter.
 */
extern void bifang_guard_close(BifangGuard *u, bool has_changed);
/* Encodes the slot's key. Returns a column of the key that is NULL, or else InvalidAttrNumber. */
extern AttrNumber bifang_guard_key(BifangGuard *u, const TupleTableSlot *slot, BfPkKey *out);

/* ---- searching a key (search.c) ---- */

/* Returns the number by which the key's group is locked. */
extern uint32 bifang_keys_group_hash(const BfPkKey *key);
/* Takes the key's short-term lock, without a search. */
extern void bifang_keys_latch_only(const BifangKeyIndex *x, const BfPkKey *key);
/*
 * Takes the key's short-term lock once no other transaction inserts or deletes a row of it, and
 * returns the positions of its rows, as BifangKeyPlace *. `newest` is the statement's own entry of
 * the key, and may be NULL.
 */
extern List *bifang_keys_latch(BifangKeyIndex *x, const BfPkKey *key, BifangKeyEntry *newest);
/* Releases the key's latch, and then waits for transaction `running`, if that is valid. */
extern void bifang_keys_unlatch(const BifangKeyIndex *x, const BfPkKey *key, TransactionId running);
/* Returns the entry that the statement remembers for the key, or NULL. */
extern BifangKeyEntry *bifang_guard_newest(const BifangGuard *u, const BfPkKey *key);
/* Returns the rows that have the key, which is latched then. The entry of a row that is gone is
 * removed, unless the transaction's snapshot may show the row. */
extern List *bifang_guard_search(BifangGuard *u, const BfPkKey *key);

/* ---- the rows that a search has found (found_rows.c) ---- */

/* Returns the statement's snapshot. */
extern Snapshot bifang_guard_snapshot(const BifangGuard *u);
/* Has this very statement added the row, and not a trigger or another part of WITH? */
extern bool bifang_guard_has_added(const BifangGuard *u, const BifangKeyPlace *p);
/* Can another transaction have added the row since the index was opened? */
extern bool bifang_guard_may_be_late(const BifangGuard *u, const BifangKeyPlace *p);
/*
 * Raises if an upsert may not act on the existing rows of one key (BifangKeyPlace *): DO UPDATE
 * would affect a row twice, or the transaction's snapshot does not show a row.
 */
extern void bifang_guard_check_found(BifangGuard *u, const List *rows);
/* Raises 23505 for the slot's key, or 40001 if the other row may be a moved one. */
extern void bifang_guard_refuse_duplicate(const BifangGuard *u, const TupleTableSlot *slot);
/* Raises 21000 for a key that DO UPDATE meets twice. */
extern void bifang_guard_refuse_repeat(void) BIFANG_NORETURN;
/* Raises if the row cannot be deleted, or replaced. */
extern void bifang_guard_check_taken(BifangGuard *u, const BifangKeyPlace *p, bool is_replaced);

/* ---- the entries of buffered rows (buffered_rows.c) ---- */

/* Counts the row as buffered, and gets its place. Returns its claim if that is not known yet. */
extern BifangClaimedKey *bifang_guard_buffer_row(BifangGuard *u, const BfPkKey *key, bool replaces,
												 int64 *ledger_id, int64 *entry);
/* Adds an entry of a latched key. With `repeats`, the statement remembers it. */
extern ItemPointerData bifang_guard_put_entry(BifangGuard *u, const BfPkKey *key, int64 ledger_id,
											  int64 entry, bool repeats);
/* Does both for the next row. */
extern void bifang_guard_make_entry(BifangGuard *u, const BfPkKey *key, bool replaces);
/* Takes note that the buffer is written out. Implements BifangKeyGuard.written. */
extern void bifang_guard_note_written(BifangKeyGuard *guard, int64 ledger_id, int64 first,
									  const int32 *order, int32 n);
/* Replaces the claims of written rows by entries with their places. */
extern void bifang_guard_place_claims(BifangGuard *u);

/* ---- rows that share an entry (neighbours.c) ---- */

/* May the next row, which has this key, wait for a shared entry? */
extern bool bifang_neighbours_may_take(BifangGuard *u, const BfPkKey *key);
extern void bifang_neighbours_add(BifangGuard *u, const BfPkKey *key, const TupleTableSlot *slot);
/* Makes the entry of the rows that wait. Raises if another transaction has taken one of their keys.
 */
extern void bifang_neighbours_enter(BifangGuard *u);

/* ---- matching an upsert's proposed rows with old rows (upsert_set.c) ---- */

/* The outcome for a row that an upsert proposes. */
typedef enum BifangProposedFate
{
	BIFANG_PROPOSED_SKIPPED = -1,
	BIFANG_PROPOSED_NEW = -2,
	BIFANG_PROPOSED_MATCHES = -3
} BifangProposedFate;

typedef struct BifangUpsertSet
{
	BifangGuard *guard;
	Tuplestorestate *proposed;
	int32 n;
	TupleTableSlot *stored;
	TupleTableSlot *row; /* the proposed row that was read last, as the table has it */

	/* These members are set by the search, and live in `cxt`. */
	MemoryContext cxt;
	/*
	 * Rows must be handled one by one, for example because a key is NULL, has several rows or is
	 * changed by DO UPDATE, or because a load does not pay.
	 */
	bool needs_rows;
	/* BifangProposedFate of each proposed row; for a written row, its ordinal in the load. */
	int32 *fates;
	BifangKeySort *keys; /* the proposed keys; an item's `row` is the proposed row's number */
	/* Existing rows with a proposed key, for bifang_upsert_set_next_match. */
	BifangKeySort *matches;
	Tuplesortstate *old; /* the old rows for DO UPDATE; else NULL */
	TupleTableSlot *old_row;
} BifangUpsertSet;

/* Opens the primary key index, and finds the existing rows that have the proposed keys. */
extern void bifang_upsert_set_search(BifangUpsertSet *s);
/* Frees the sorted keys and the matching old rows of a bulk upsert, if any. */
extern void bifang_upsert_set_forget(BifangUpsertSet *s);

/* Rewinds a bulk upsert to its first proposed row and its first matching old row. */
extern void bifang_upsert_set_rewind(BifangUpsertSet *s);
/* Reads the next proposed row into s->row. */
extern void bifang_upsert_set_next_row(BifangUpsertSet *s);
/*
 * Fills DO UPDATE's old-row slot with the match of proposed row `number`, if there is one. Calls
 * must have ascending numbers.
 */
extern void bifang_upsert_set_offer_old(BifangUpsertSet *s, int32 number);
/*
 * Gets the next matched old row, in position order, and the number of its proposed row. Returns
 * false at the end. Source 0 means that the match is itself a proposed row, whose number is p->row.
 */
extern bool bifang_upsert_set_next_match(BifangUpsertSet *s, BifangKeyPlace *p, int32 *number);

#endif
