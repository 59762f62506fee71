/*
 * pg/admin/erase/internal.h: declarations shared by the steps of bifang.erase(). See erase.c.
 */
#ifndef BIFANG_PG_ADMIN_ERASE_INTERNAL_H
#define BIFANG_PG_ADMIN_ERASE_INTERNAL_H

#include "postgres.h"

#include "access/transam.h"
#include "fmgr.h"

#include "pg/maintain/gc/erased_files.h"

/* The state of one call. The members from `relid` on concern the lake table at hand. */
typedef struct BifangErasure
{
	FunctionCallInfo fcinfo;
	MemoryContext cxt;			/* lasts as long as the call */
	FullTransactionId next_xid; /* of the last wait for running transactions */
	List *todo;					/* OIDs of the lake tables, and later of the heap tables */
	List *readers;				/* OIDs of the relations whose statistics may have the rows */
	bool has_keys;				/* one of the tables has had a primary key */

	Oid relid;
	int64 table_id;
	int64 last_ledger;	  /* no later ledger has a row that was deleted before the call */
	int64 clean_sequence; /* no snapshot after this sequence number has one */
	const char *obstacle; /* why the last step is not done: a sentence, or a consumer's name */
	BifangErasedFiles files;
} BifangErasure;

/* A step runs in a transaction of its own, and returns whether it is done. */
typedef bool (*BifangEraseStep)(BifangErasure *e);

/* ---- history.c: the steps that leave the lake table without a state that has the rows ---- */

/* Raises if the table is one whose rows cannot be erased here. */
extern void bifang_erase_check(Oid relid);
extern bool bifang_erase_close_ledgers(BifangErasure *e);
extern bool bifang_erase_rewrite(BifangErasure *e);
/* Is not done while a consumer needs a state from before the rewrite. */
extern bool bifang_erase_pass_consumers(BifangErasure *e);
/* Is not done if something older has stayed. Otherwise it sets e->files. */
extern bool bifang_erase_expire(BifangErasure *e);
/* Opens the table at hand, and raises if another lake table has taken its place. */
extern void bifang_erase_open(const BifangErasure *e, BifangTable *t);

/* ---- records.c: values in PostgreSQL's tables ---- */

/* Deletes the table's bad records and the messages that may quote a value. Adds to e->readers. */
extern bool bifang_erase_records(BifangErasure *e);
/* Replaces the statistics of a relation, if it has any. */
extern void bifang_erase_statistics(Oid relid);
/* Returns the OIDs of the heap tables whose dead rows may have values. */
extern List *bifang_erase_heaps(void);

#endif
