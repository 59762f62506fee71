/*
 * pg/table/write/modify.h: statements that add rows to a foreign table: INSERT, COPY, half of
 * UPDATE.
 */
#ifndef BIFANG_PG_TABLE_WRITE_MODIFY_H
#define BIFANG_PG_TABLE_WRITE_MODIFY_H

#include "postgres.h"

#include "access/xact.h"
#include "foreign/fdwapi.h"
#include "nodes/execnodes.h"

#include "pg/server/version.h"
#include "pg/table/binding.h"
#include "lake/write/partition_groups.h"

/* ---- buffer.c: rows as column vectors, until they go to a ledger or a load ---- */

/* Setting a buffer up costs more than filling it with a few rows, so a binding keeps the last one
 * for the next statement. While a statement has it, it goes with that statement's memory. */

/* Of strings; a larger row makes a batch of its own. */
#define BIFANG_BUFFER_BYTES ((size_t) 1 << 20)

typedef struct BifangBuffer
{
	MemoryContext cxt;	   /* has all of this */
	MemoryContext row_cxt; /* what a conversion leaves behind */
	BfArena *arena;		   /* the batch */
	BfArena *bytes;		   /* its strings */
	BfBatch *batch;
	int32 room;				   /* rows */
	BfPartitionGroups *groups; /* of its rows, by partition; NULL = there is one */
} BifangBuffer;

/* An empty one, under the current context. */
extern BifangBuffer *bifang_buffer_take(const BifangBinding *to);
/* Converts the slot's values, which are all there. true: the buffer is full now. */
extern bool bifang_buffer_add(BifangBuffer *b, const BifangBinding *to, const TupleTableSlot *slot);
/* For a caller that fills the vectors itself: gives them room for a whole batch. */
extern void bifang_buffer_make_room(BifangBuffer *b);

static inline bool
bifang_buffer_is_full(const BifangBuffer *b)
{
	return b->batch->n_rows == BF_BATCH_ROWS || bf_arena_used(b->bytes) >= BIFANG_BUFFER_BYTES;
}

extern void bifang_buffer_clear(BifangBuffer *b);
/* It is empty, and not the caller's any more. */
extern void bifang_buffer_leave(BifangBuffer *b, const BifangBinding *to);

/* ---- statements ---- */

typedef struct BifangModify BifangModify;

/* A statement that takes rows away (pg/dml/change/), as far as this folder knows it. */
typedef struct BifangChanger BifangChanger;
struct BifangChanger
{
	CmdType operation;
	/* The next n of its rows are entries now: first + i is the order[i]-th of them, the i-th
	 * without an order. This may be in the subtransaction of a function that the statement calls.
	 */
	void (*written)(BifangChanger *c, int64 ledger_id, int64 first, const int32 *order, int32 n);
	/* All of them are. */
	void (*ended)(BifangChanger *c);
};

/* What keeps a primary key unique while a statement adds rows (pg/dml/keys/unique.c). */
typedef struct BifangKeyGuard BifangKeyGuard;
struct BifangKeyGuard
{
	/* May wait or raise. Returns the statement's next row, or NULL if this one is skipped. */
	TupleTableSlot *(*admit)(BifangKeyGuard *g, TupleTableSlot *slot);
	/* As those of a BifangChanger. */
	void (*written)(BifangKeyGuard *g, int64 ledger_id, int64 first, const int32 *order, int32 n);
	/* Makes the index entries that admitted rows lack, because they were put off or made in a
	 * subtransaction that was rolled back. May wait or raise. */
	void (*place_again)(BifangKeyGuard *g);
	void (*ended)(BifangKeyGuard *g);
	bool only_refuses; /* it neither skips nor replaces rows, so a load can check keys afterwards */
	List *columns;	   /* the attribute numbers of the key */
};

typedef enum BifangKeyUse
{
	BIFANG_KEY_INSERT, /* as the option on_conflict says */
	BIFANG_KEY_DO_NOTHING,
	BIFANG_KEY_DO_UPDATE, /* its row gets a new version */
	BIFANG_KEY_UNIQUE,	  /* a key that exists is an error, whatever that option says */
	BIFANG_KEY_UPDATE,	  /* a key that exists is an error */
	BIFANG_KEY_APPLY	  /* its row is replaced */
} BifangKeyUse;

/* Rows of a statement on their way straight into Parquet (pg/dml/load/load.c). */
typedef struct BifangLoad BifangLoad;
struct BifangLoad
{
	void (*put)(BifangLoad *l, const BfBatch *batch);
	/* Completes its files; it takes no more rows. */
	void (*complete)(BifangLoad *l);
	/* Completes it, and makes its rows visible to commands after the statement's. Repeats what was
	 * done in a subtransaction that has been rolled back. */
	void (*seal)(BifangLoad *l);
	/* Removes the files too, unless the load is sealed. */
	void (*free)(BifangLoad *l);
	int64 n_rows;
	int64 ledger_id; /* once it is sealed */
	/* Of a complete load that was asked for it: entry i is the order[i]-th row. NULL: the i-th. */
	const int32 *order;
};

/* What a load does about the table's primary key. */
typedef enum BifangLoadKeys
{
	BIFANG_KEYS_NONE, /* there is none, or the load's user indexes it */
	BIFANG_KEYS_NEW,  /* it indexes its keys, and refuses those that exist */
	BIFANG_KEYS_KEPT  /* it indexes them; each is that of a row which the statement has deleted */
} BifangLoadKeys;

typedef struct BifangLoadSpec
{
	const BifangBinding *to;
	ResultRelInfo *rri;
	CommandId cid;
	BifangLoadKeys keys;
	bool wants_order; /* then it must have fewer than 2^31 rows */
} BifangLoadSpec;

/* The work of higher folders that a write needs. Whoever begins the write hands it down; see
 * pg/maintain/write_rules.c. */
typedef struct BifangWriteRules
{
	/* Returns NULL if the table has no primary key. */
	BifangKeyGuard *(*new_guard)(BifangModify *m, EState *estate, ResultRelInfo *rri,
								 BifangKeyUse use);
	/* Returns NULL if the table's rows must go through the log. */
	BifangLoad *(*new_load)(const BifangLoadSpec *spec);
	/* Runs before the first row that a transaction writes into a table, and may wait or raise. */
	void (*before_rows)(Oid relid, const BifangTable *t);
	bool for_mirror; /* tables with the option read_only are written */
} BifangWriteRules;

/* "insert into", "update" or "delete from", for messages. */
extern const char *bifang_modify_verb(CmdType operation);
extern void bifang_modify_check_writable(const BifangOptions *o, const BifangWriteRules *rules,
										 const char *verb);

/* Checks and locks the table; what comes out is the relation's ri_FdwState. `changer`: NULL for
 * INSERT. */
extern BifangModify *bifang_modify_begin(EState *estate, Relation rel,
										 const BifangWriteRules *rules, BifangChanger *changer);
/* An INSERT whose rows go to the sink and to no lake table, in the current memory context. */
extern BifangModify *bifang_modify_of_sink(EState *estate, BifangSink *sink);
/* Makes an INSERT the relation's ri_FdwState, or a part of the UPDATE that routes rows there. */
extern void bifang_modify_attach(BifangModify *m, ResultRelInfo *rri);
/* Gives the statement its guard, which may be NULL, before its first row. */
extern BifangKeyGuard *
bifang_modify_guard(BifangModify *m, EState *estate, ResultRelInfo *rri, BifangKeyUse use);
/* The statement may become a load once it has proved large, or if so many rows are expected. `node`
 * may be NULL. */
extern void bifang_modify_allow_load(BifangModify *m, ResultRelInfo *rri, ModifyTableState *node,
									 double expected_rows);
/* A load whose rows and keys the caller takes care of. NULL: the rows must go through the log. */
extern BifangLoad *bifang_modify_new_load(BifangModify *m, ResultRelInfo *rri);
/* Counts the rows of such a load, which is sealed. */
extern void bifang_modify_count_load(BifangModify *m, const BifangLoad *load);
/* Is no other statement, and no other part of this one, writing the lake table? With
 * `only_own_rows`, only parts of this statement that add rows count. */
extern bool bifang_modify_writes_alone(const BifangModify *m, bool only_own_rows);
/* Should so many rows be a load? `sample` has some of them, and may be NULL. */
extern bool
bifang_modify_wants_load(const BifangModify *m, double n_rows, const BifangBuffer *sample);
/* How many rows a load may have whose order is kept in memory. */
extern int32 bifang_modify_ordered_rows_max(void);
/* That node, once the statement has filled a buffer and can take batches; else NULL. */
extern ModifyTableState *bifang_modify_takes_batches(const BifangModify *m);
/* The buffer, for a caller that adds checked rows to its vectors. NULL: each row needs the guard.
 */
extern BifangBuffer *bifang_modify_buffer(BifangModify *m);
/* The caller has added n rows. `borrows`: their bytes are about to go. */
extern void bifang_modify_added(BifangModify *m, int32 n, bool borrows);

/* Raises if the row cannot be inserted. It has all its values afterwards. */
extern void
bifang_modify_check_row(const BifangModify *m, ResultRelInfo *rri, TupleTableSlot *slot);
/* Sets the metadata columns, which told where an old version was, to NULL. */
extern void bifang_modify_clear_meta(const BifangModify *m, TupleTableSlot *slot);
/* Have both rows the same bytes in the primary key, if there is one? */
extern bool
bifang_modify_keeps_key(const BifangModify *m, const TupleTableSlot *slot, TupleTableSlot *old);
/* Checks the row's constraints and adds it. Returns NULL if its key exists and it is skipped. */
extern TupleTableSlot *
bifang_modify_insert(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot);
/* The new version of a row. What told where the old one was becomes NULL. */
extern void bifang_modify_add_version(BifangModify *m, TupleTableSlot *slot, TupleTableSlot *old);
/* A statement's end, also of one that inserted nothing. */
extern void bifang_modify_end(BifangModify *m);
/* The counters of EXPLAIN ANALYZE. */
extern void bifang_modify_explain(BifangModify *m, ExplainState *es);

extern BifangChanger *bifang_modify_changer(const BifangModify *m);
extern const BifangBinding *bifang_modify_binding(const BifangModify *m);
extern CommandId bifang_modify_cid(const BifangModify *m);
/* The place that the next row will get. False: it is not known, because the table has partitions.
 */
extern bool bifang_modify_next_place(BifangModify *m, int64 *ledger_id, int64 *entry);
/* Writes out the buffered rows of the table, so that all their keys have entries with places. */
extern void bifang_modify_place_keys(int64 table_id);
/* Raises while a statement of this backend has done a part of an UPDATE or DELETE of the table. */
extern void bifang_modify_check_settled(int64 table_id, const char *what);

/* Rows that statements of this backend have buffered for the table go into its ledger and become
 * visible to commands after those statements'. table_id 0: of all tables. */
extern void bifang_modify_flush(int64 table_id);
/* Does a statement of this backend write the table? */
extern bool bifang_modify_is_running(int64 table_id);
/* Raises if so. */
extern void bifang_refuse_running_insert(const BifangLakeTable *row);
/* Buffered statements of the subtransaction pass to its parent, or are forgotten on abort. */
extern void bifang_modify_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);
extern void bifang_modify_forget(void);

/* ---- the end of the transaction ---- */

/* pg/entry/xact.c calls these, and has their order. */

/* Once, when the library is loaded: readers of ledgers write out buffered rows from then on. */
extern void bifang_write_init(void);

/* Writes out buffered rows, closes full ledgers and syncs every writer. An error aborts. */
extern void bifang_writes_make_durable(void);
/* The transaction is being prepared, so its files stay even if this backend fails from here on. */
extern void bifang_writes_hand_over(void);
/* Forgets the writers. After COMMIT, files may stay open (log_cache.c), and directories are told
 * which metadata counts now (witness.h). After ABORT, what was written is cut off as far as that
 * is possible; the ledger's next writer cuts too. */
extern void bifang_writes_end(XactEvent event);
/* Marks and writers pass to the parent. On abort, writers opened inside are dropped with their
 * locks, and the others go back to their end at the start of the subtransaction. */
extern void bifang_writes_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);

#endif
