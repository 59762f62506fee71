/*
 * pg/table/ledger/ledger_internal.h: a writer's state, for ledger.c (which ledger, marks, the
 * transaction's end) and ledger_tail.c (rows that go to the tail, and out of it).
 */
#ifndef BIFANG_PG_TABLE_LEDGER_LEDGER_INTERNAL_H
#define BIFANG_PG_TABLE_LEDGER_LEDGER_INTERNAL_H

#include "postgres.h"

#include "lib/ilist.h"

#include "log/ledger/writer.h"
#include "pg/table/ledger/ledger.h"

/* log_cache.c */
typedef struct BifangLog
{
	int64 ledger_id;
	BfLedgerWriter *writer;
	MemoryContext cxt;
	const char *dir;
	int64 sizes[3]; /* of .log, .index, .timeindex when it was kept */
} BifangLog;

/* The caller holds the ledger's lock. Belongs to the current transaction: it is closed with it
 * unless kept. NULL: what was acknowledged is not there, says *err. */
extern BifangLog *bifang_log_open(int64 ledger_id, const char *dir, BfLedgerEnd end, BfError *err);
/* When the transaction has committed: nothing here raises. */
extern void bifang_log_keep(BifangLog *log);
extern void bifang_log_close(BifangLog *log);

/* ledger.c */

/* Where the next row goes. */
typedef struct BifangNextEntry
{
	BfLedgerEnd files; /* the end of the ledger's files */
	int64 entry;	   /* the next entry: beyond files.entry are those of the tail */
	int64 tail_bytes;  /* of batches in the tail */
} BifangNextEntry;

typedef struct BifangWriterMark
{
	SubTransactionId subid;
	BifangNextEntry end;
	BifangNextEntry recorded;
	bool in_files;
	CommandId cid;
	struct BifangWriterMark *outer;
} BifangWriterMark;

struct BifangWriter
{
	dlist_node node;
	MemoryContext cxt;
	BifangLog *log;		 /* owned; NULL = its files were not needed yet */
	BifangLedger ledger; /* strings in cxt */
	int32 key_id;
	bool updates;  /* an UPDATE has written to it */
	int64 indexed; /* its key index was brought up to this entry in this transaction; 0 = not yet */
	SubTransactionId subid; /* in which it was opened; gone when that aborts */
	bool in_files;			/* rows go to the files: the tail has none any more */
	BifangNextEntry start;	/* when it was opened */
	BifangNextEntry end;
	BifangNextEntry recorded; /* what rows of the catalog say */
	/* Batches of the tail, bytes tail_kept .. end.tail_bytes of it: those that are not recorded, or
	 * would not be any more if a subtransaction aborted. */
	BfBuffer batches;
	MemoryContextCallback free_batches;
	int64 tail_kept;
	int64 newest_ms; /* time of those batches */
	CommandId cid;	 /* of the youngest statement that took it or has rows in it */
	BifangWriterMark *marks;
	BifangBeforeMark before_mark; /* NULL: no statement buffers rows for it */
	bool created;				  /* by this transaction: its directory goes with it */
	bool merges;				  /* rows of its batches may be in one */
	bool retired;
	bool looked_up; /* the table has a primary key */
	bool broken;	/* an error left it in an unknown state: no more rows */
};

static inline bool
bifang_place_same(BifangNextEntry a, BifangNextEntry b)
{
	return a.entry == b.entry && a.files.entry == b.files.entry &&
		   a.files.segment == b.files.segment && a.files.position == b.files.position &&
		   a.tail_bytes == b.tail_bytes;
}

/* ledger_tail.c */

/* Its batches are kept from its end on, until its context goes. */
extern void bifang_tail_begin(BifangWriter *w);
/* Does a transaction that has written so much go on in the tail with `bytes` more? */
extern bool bifang_tail_takes(const BifangWriter *w, size_t bytes);
extern void bifang_tail_append(BifangWriter *w, const BfEncodedRows *rows, int64 timestamp_ms);
/* Batches that are not recorded become a row. */
extern void bifang_tail_record(BifangWriter *w);
/* The end went back to w->end. */
extern void bifang_tail_rewind(BifangWriter *w);
/* What the tail has goes to the files, which are open, and so do rows from now on. Changes are the
 * current subtransaction's: w is marked for it. False: what is in the tail is damaged, says *err,
 * and nothing has changed. */
extern bool bifang_tail_settle(BifangWriter *w, CommandId cid, BfError *err);

/* Now and then copies the rows of earlier transactions to the ledger's segment cache. */
extern void bifang_tail_fill_cache(const BifangWriter *w);

/* ledger_keys.c */

/* Of a writer that takes no more rows in this transaction, or whose ledger is in WAL. */
extern void bifang_writer_index_keys(BifangWriter *w);

#endif
