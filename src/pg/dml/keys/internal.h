/*
 * pg/dml/keys/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_DML_KEYS_INTERNAL_H
#define BIFANG_PG_DML_KEYS_INTERNAL_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "utils/tuplesort.h"

#include "base/map.h"
#include "read/key_index/block.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/dml/change/fetch.h"
#include "pg/dml/change/row_deleter.h"
#include "pg/dml/change/variant_types.h"
#include "pg/scan/source/key_index.h"
#include "pg/server/error.h"
#include "pg/table/binding.h"
#include "pg/table/write/modify.h"

/* merge.c */

/* The caller had the lock of the index before it opened `x`, which is out of date afterwards. With
 * `purge`, no key of a file that is gone stays. */
extern void bifang_keys_merge(const BifangKeyIndex *x, bool purge);

/* rights.c */

/* An INSERT that replaces rows needs the UPDATE privilege on the table that it names. It is refused
 * under row-level security, because no policy is applied to the old row. */
extern void bifang_keys_check_may_replace(EState *estate, ResultRelInfo *rri);
/* How many of its first check options may see the old row? The owner of their view, and of each
 * view inside that, must be allowed to read the table. */
extern int bifang_keys_options_of_readers(EState *estate, ResultRelInfo *rri);
/* Raises if the old row fails one of those. */
extern void
bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old, int n_options);

/* Raises 23505. As for a heap, it shows the values only to a user who may read their columns. */
extern void
bifang_keys_refuse_duplicate(ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
							 const TupleTableSlot *slot) BIFANG_NORETURN;
extern void bifang_keys_refuse_null(ResultRelInfo *rri, AttrNumber attnum) BIFANG_NORETURN;

/* rows.c */

/* `ledger_id` is 0 for a row of a data file. Rows with a NULL in their key are left out. */
typedef void (*BifangKeyVisit)(void *arg, const BfPkKey *key, int64 ledger_id, int64 row);

/* Visits the rows of a data file. `file` is an index into the plan. */
extern void
bifang_keys_visit_file(const BifangKeyIndex *x, int32 file, BifangKeyVisit visit, void *arg);
/* Visits the entries of all ledgers that are neither in Parquet, nor lost, nor truncated. */
extern void bifang_keys_visit_log(const BifangKeyIndex *x, BifangKeyVisit visit, void *arg);
/* The same for one ledger. A new load needs no list of what is touched. */
extern void bifang_keys_visit_ledger(const BifangKeyIndex *x, const BifangLedger *l,
									 const List *touched, BifangKeyVisit visit, void *arg);

/* sort.c */
typedef struct BifangKeySort BifangKeySort;

/* The sort gets one of so many equal shares of the memory. Equal keys keep their order. */
extern BifangKeySort *bifang_key_sort_begin(int shares);
extern void bifang_key_sort_put(BifangKeySort *s, const BfPkItem *item);
/* Goes to the first item, after the last put. */
extern void bifang_key_sort_rewind(BifangKeySort *s);
/* Returns the next item. False: there are no more. */
extern bool bifang_key_sort_next(BifangKeySort *s, BfPkItem *out);
extern void bifang_key_sort_end(BifangKeySort *s);

/* unbound_columns.c */
typedef struct BifangUnbound BifangUnbound;

/* Lives in the current memory context. NULL: the foreign table has all columns. */
extern BifangUnbound *bifang_unbound_find(const BifangBinding *to, const BifangKeyIndex *x);
/* Raises if that row has such a value. */
extern void bifang_unbound_check(BifangUnbound *u, const BifangKeyPlace *p);

/* do_update.c */
typedef struct BifangDoUpdate
{
	ModifyTableState *node;
	ResultRelInfo *rri;
	/* The old row must be locked before the clause runs, which may keep it or have effects. */
	bool locks_first;
	bool has_insert_triggers;
	TupleTableSlot *returned; /* NULL: RETURNING needs no xmax */
} BifangDoUpdate;

/* The result lives in the executor's memory. */
extern BifangDoUpdate *bifang_do_update_new(ModifyTableState *node, ResultRelInfo *rri);

/* The slot that the caller fills with the old row. */
static inline TupleTableSlot *
bifang_do_update_old(const BifangDoUpdate *d)
{
	return d->rri->ri_onConflict->oc_Existing;
}

/* Returns the new version, or NULL if the old row stays. */
extern TupleTableSlot *bifang_do_update_apply(BifangDoUpdate *d, TupleTableSlot *proposed);
/* The row is the statement's next one. Returns it as the executor is to get it. */
extern TupleTableSlot *
bifang_do_update_done(BifangDoUpdate *d, TupleTableSlot *row, bool is_updated);

/* unique.c */

/* Latches the key once no other transaction inserts or deletes a row of it, and returns its
 * BifangKeyPlace *. `newest` is the statement's own entry of the key, and may be NULL. */
extern List *bifang_keys_latch(BifangKeyIndex *x, const BfPkKey *key, BifangKeyEntry *newest);
/* Then waits for `running`, if that is valid. */
extern void bifang_keys_unlatch(const BifangKeyIndex *x, const BfPkKey *key, TransactionId running);

/* What unique.c, which admits single rows, shares with upsert_set.c. */

/* The rows in the statement's buffer. */
typedef struct BifangBuffered
{
	int32 n;
	int64 first_entry; /* the first buffered row's entry, if the table has no partitions */
	List *claims;	   /* Claim * of the buffered rows, if the table has partitions */
	List *placed;	   /* Claim * that got their places in another subtransaction */
	bool replaces[BF_BATCH_ROWS];
} BifangBuffered;

typedef struct BifangGuard
{
	BifangKeyGuard guard;
	BifangModify *modify;
	const BifangBinding *to;
	EState *estate;
	ResultRelInfo *rri;
	BifangKey key;
	BfOnConflict action;
	BifangDoUpdate *do_update; /* NULL: no old row is looked at */
	SubTransactionId subid;
	BifangRowDeleter deleter;
	List *own_loads; /* int64 *: the ledgers of the statement's sets */

	/* These members are set while the guard is open. */
	BifangKeyIndex *index;
	BifangUnbound *unbound; /* NULL: no value can be erased */
	BifangVariantGuard *variants;
	MemoryContext row_cxt;
	BfArena *bytes;
	BfVector *values; /* one row of each column of the key */
	const BfIcePlan
		*shown;		/* the files that the transaction's snapshot shows; NULL: not needed yet */
	BfMap newest;	/* a repeated key -> BifangKeyEntry *, with an invalid tid if unknown */
	bool repeats;	/* the entry of the row at hand is to be remembered */
	bool *is_shown; /* by file of the index's plan: is it known to be in `shown`? */
	BifangFetch fetch;
	BifangKeyPlace fetched; /* the row that do_update's slot for old rows has; source 0: none */

	BifangBuffered buffered;
} BifangGuard;

/* Keeps rows from moving, and opens the index of the table's newest state, unless it is open. */
extern void bifang_guard_open(BifangGuard *u);
/* `has_changed`: rows were deleted without the guard's own deleter. */
extern void bifang_guard_close(BifangGuard *u, bool has_changed);
/* Encodes the slot's key. Returns a column of the key that is NULL, or else InvalidAttrNumber. */
extern AttrNumber bifang_guard_key(BifangGuard *u, const TupleTableSlot *slot, BfPkKey *out);
/* Raises if the statement may not act on these BifangKeyPlace *, which have one key. */
extern void bifang_guard_check_found(BifangGuard *u, const List *rows);
/* Raises if the row cannot be deleted, or replaced. */
extern void bifang_guard_check_taken(BifangGuard *u, const BifangKeyPlace *p, bool is_replaced);

/* upsert_set.c */

/* What becomes of a proposed row. */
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
	bool needs_rows;		/* a key is NULL or has several rows, or a load does not pay */
	int32 *fates;			/* by number; for a row that was written, its ordinal in the load */
	BifangKeySort *keys;	/* the items' rows are numbers */
	BifangKeySort *matches; /* read by bifang_upsert_set_next_match */
	Tuplesortstate *old;	/* of DO UPDATE; else NULL */
	TupleTableSlot *old_row;
} BifangUpsertSet;

/* Opens the guard, and finds the old rows. */
extern void bifang_upsert_set_search(BifangUpsertSet *s);
/* Drops what the search has found, if anything. */
extern void bifang_upsert_set_forget(BifangUpsertSet *s);

/* Goes to the first proposed row and to the first old one. */
extern void bifang_upsert_set_rewind(BifangUpsertSet *s);
/* Reads the next proposed row into s->row. */
extern void bifang_upsert_set_next_row(BifangUpsertSet *s);
/* Gives DO UPDATE and its guard the old row of that number, if there is one. Numbers ascend. */
extern void bifang_upsert_set_offer_old(BifangUpsertSet *s, int32 number);
/* The next old row by place, and the number that meets it. Source 0 stands for the set itself, with
 * numbers as rows. */
extern bool bifang_upsert_set_next_match(BifangUpsertSet *s, BifangKeyPlace *p, int32 *number);

#endif
