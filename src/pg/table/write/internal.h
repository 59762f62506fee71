/*
 * pg/table/write/internal.h: a statement that writes a table, for modify.c and output.c.
 */
#ifndef BIFANG_PG_TABLE_WRITE_INTERNAL_H
#define BIFANG_PG_TABLE_WRITE_INTERNAL_H

#include "postgres.h"

#include "lib/ilist.h"

#include "pg/table/write/modify.h"

/*
 * State that decides when a statement switches from writing the log to direct loads. Its clock
 * counts the buffers that all statements have filled.
 */
typedef struct BifangLoading
{
	BifangLoadSpec spec; /* how to begin a load; if spec.to is NULL, the rows stay in the log */
	ModifyTableState *node;
	double expected_rows;
	/*
	 * Rows logged since the last attempt to begin a load; a full buffer of wide rows counts as a
	 * batch.
	 */
	int64 n_logged;
	int64 logs_since; /* the clock when n_logged was last 0 */
	int64 filled_at;  /* the clock when the statement last filled a buffer; 0: never */
	BifangLoad *open; /* the load that receives rows; NULL: rows go to the log */
	List *all;		  /* BifangLoad *: the open direct load and the completed ones */
} BifangLoading;

/* A statement that writes a table. */
struct BifangModify
{
	dlist_node node;
	bool linked; /* the statement is in bifang_running_writes */
	MemoryContextCallback unlink_on_reset;
	const BifangWriteRules *rules;
	EState *estate;
	BifangChanger *changer; /* state of an UPDATE or DELETE; NULL: the statement only inserts */
	/* Enforces the primary key; NULL if there is none, or the statement only deletes. */
	BifangKeyGuard *guard;
	/* A direct load has ended the key guard; writing to the log needs a new guard. */
	bool guard_rests;
	List *key_columns;
	List *domains;		  /* the columns that have a domain as their type; see modify.c */
	bool does_update;	  /* the statement has ON CONFLICT DO UPDATE that uses old values */
	BifangModify *routed; /* writes the rows that an UPDATE moves here from other partitions */

	/* Where the rows go. */
	/* Receives the rows if the target is not a lake table; then nothing else is set. */
	BifangSink *sink;
	Oid relid;
	const BifangBinding *to;
	CommandId cid;
	SubTransactionId subid;
	BifangWriter *writer; /* appends to the log; NULL before the first row */
	/* Rows not yet written; NULL for a DELETE, or after the statement's end. */
	BifangBuffer *buffer;

	BifangLoading loading;

	/* Counters for EXPLAIN. */
	int64 n_loaded;
	int64 n_in_chunks;
	int64 n_rows;
	int64 n_batches;
};

/* The statements that are running in this backend, outermost first. */
extern dlist_head bifang_running_writes;

/*
 * Returns the running write statement after `m`, or the first if `m` is NULL. Returns NULL after
 * the last.
 */
static inline BifangModify *
bifang_next_write(const BifangModify *m)
{
	dlist_node *next = m != NULL ? m->node.next : bifang_running_writes.head.next;

	return next != &bifang_running_writes.head ? dlist_container(BifangModify, node, next) : NULL;
}

/* Writes the buffered rows to the open direct load, or into the log. */
extern void bifang_modify_write_out(BifangModify *m);
/* Writes out a full buffer, which counts as `rows` rows, and may switch to a direct load first. */
extern void bifang_modify_write_full(BifangModify *m, int32 rows);
extern void bifang_modify_seal_loads(BifangModify *m);
/*
 * Completes and frees the statement's direct loads. Call it in the statement's own subtransaction,
 * where they cannot be lost.
 */
extern void bifang_modify_end_loads(BifangModify *m);

#endif
