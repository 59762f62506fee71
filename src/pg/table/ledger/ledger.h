/*
 * pg/table/ledger/ledger.h: who writes which ledger.
 *
 * A transaction has one writer per table, schema and depth of nested statements. The writer holds
 * the ledger's lock until the transaction ends (a prepared transaction keeps holding it), so a
 * ledger has one writer at a time and its acknowledged entries are a contiguous prefix.
 *
 *   rows --bifang_writer_append--> bytes in the ledger (end moves in memory)
 *        --bifang_writer_record--> a row in bifang.append (visible to later commands)
 *        --PRE_COMMIT-----------> bytes durable, then PostgreSQL commits the append row
 *
 * or, for a transaction that writes little and in a ledger without files (ledger_tail.c), batches
 * in memory, and rows of bifang.tail that have them.
 */
#ifndef BIFANG_PG_TABLE_LEDGER_LEDGER_H
#define BIFANG_PG_TABLE_LEDGER_LEDGER_H

#include "postgres.h"

#include "lake/write/ledger_append.h"
#include "pg/catalog/catalog.h"

typedef struct BifangWriter BifangWriter;

/* What a writer writes: identity and names of the table, and where its new ledgers are made. */
typedef struct BifangTarget
{
	int64 table_id;
	const char *table_uuid;
	const char *catalog;
	const char *ns;
	const char *table;
	const char *live_dir;
	bool in_wal;		/* its ledgers are all in bifang.tail */
	bool keeps_batches; /* they are not merged: each is of one partition, or small for look-ups */
	const BfSchema *schema; /* borrowed: the caller's statement */
	int64 first_ledger;		/* the least id of a new one */
	int32 key_id;			/* field id of its key; 0 = it has none */
} BifangTarget;

/* Called before a subtransaction's first change to a writer: what statements of other ones have
 * buffered for it is written out, so that it lies below the mark. */
typedef void (*BifangBeforeMark)(BifangWriter *w, SubTransactionId subid);
/* A statement of `subid` calls this before it buffers a row, which an inner subtransaction may
 * write out. An abort of `subid` then takes that row back. */
extern void
bifang_writer_join(BifangWriter *w, SubTransactionId subid, BifangBeforeMark before_mark);

/* The transaction's writer for this table and schema: the one it has, else on a free ledger, else
 * on a new one, which commands after `cid` see. */
extern BifangWriter *bifang_writer_get(const BifangTarget *target, CommandId cid);
/* The ledger of a direct load, which has no writer: it is offloaded from the start, and locked to
 * the end of the transaction. The caller writes the load file that it names in `dir`. */
extern BifangLedger *bifang_ledger_of_load(const BifangTarget *target, const char *dir, int64 rows,
										   int64 bytes, CommandId cid);
/* Has the transaction a writer for the table? */
extern bool bifang_writer_exists(int64 table_id);
/* Rows of one partition as one log batch. rows = NULL: the first n_rows. cid and subid are those of
 * the statement that the rows belong to; a statement of an outer subtransaction may be written out
 * while an inner one runs, which must not cut it when it aborts. */
extern void
bifang_writer_append(BifangWriter *w, const BfSchema *schema, const BfBatch *batch,
					 const int32_t *rows, int32_t n_rows, CommandId cid, SubTransactionId subid);
/* Single rows will be looked up, so later batches are stored in short ranges of the tail. */
extern void bifang_writer_expect_lookups(BifangWriter *w);
/* Makes what was appended visible to later commands; nothing to do when nothing was. A ledger that
 * is full takes no more rows and is closed when the transaction commits. */
extern void bifang_writer_record(BifangWriter *w);
/* False: the statement needs another writer. This one takes no more rows, or it has those of an
 * inner statement, behind which a cursor from before that statement would not see them. */
extern bool bifang_writer_takes(const BifangWriter *w, CommandId cid);
extern int64 bifang_writer_ledger_id(const BifangWriter *w);
/* An UPDATE that has written to the ledger has ended. May increment the command counter. */
extern void bifang_writer_updated(int64 ledger_id);
/* The entry that the next row will be. */
extern int64 bifang_writer_end(const BifangWriter *w);

/* The current transaction's own writer on this ledger, if any, takes no more rows (roll, offload)
 * and everything it appended is on disk, readable by path. False: it has none. */
extern bool bifang_writer_retire(int64 ledger_id);

/* What the ledger has in bifang.tail goes to its files, in this transaction, which writes the
 * ledger from now on. False: somebody else has it, this transaction doesn't see its end, or it is
 * damaged or has no files; then it stays as it is. */
extern bool bifang_writer_settle(const BifangTarget *target, const BifangLedger *seen);
/* Who did nothing but settle the ledger, in this very call, and has changed its row, needs its lock
 * no more. */
extern void bifang_writer_leave(int64 ledger_id);
/* Returns the number of entries that the ledger had when this transaction began to write it, all of
 * them committed; 0 if it has no writer of it. */
extern int64 bifang_writer_start(int64 ledger_id);
/* Has the ledger rows of this transaction? */
extern bool bifang_writer_has_added(int64 ledger_id);

/* What follows is for the transaction's events (xact.h). */

/* Full ledgers are closed, all that was recorded is synced, key indexes follow. Raises. */
extern void bifang_writers_sync(void);

typedef enum BifangFate
{
	BIFANG_FATE_KEEP,  /* committed: the log may stay open for the next transaction */
	BIFANG_FATE_CLOSE, /* the files stay as they are */
	BIFANG_FATE_CUT	   /* aborted: what was written goes */
} BifangFate;

/* There are no writers any more. Raises nothing. */
extern void bifang_writers_end(BifangFate fate);
/* Marks and writers of the subtransaction pass to its parent; or writers that it opened go, others
 * go back to their marks. Raises nothing. */
extern void bifang_writers_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);

#endif
