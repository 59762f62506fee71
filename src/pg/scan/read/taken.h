/*
 * pg/scan/read/taken.h: rows that DELETE, UPDATE and TRUNCATE have taken and Iceberg's deletes
 * lack.
 *
 * These are pending changes (catalog/changes/changes.h) and the vectors of ledgers
 * (iceberg/table/ledger_deletes.h). The rows of a file or ledger are read when it is first asked
 * for.
 */
#ifndef BIFANG_PG_SCAN_TAKEN_H
#define BIFANG_PG_SCAN_TAKEN_H

#include "postgres.h"

#include "exec/filter/deletes.h"
#include "iceberg/table/ledger_deletes.h"
#include "pg/catalog/changes/changes.h"

typedef struct BifangKeptSource BifangKeptSource;

/* The changes of one file or ledger. */
typedef struct BifangTouched
{
	BifangSource source;
	List *changes;
	const BifangChange *truncated; /* the one of them that reaches furthest; NULL = none is */
	/* In place of `changes`: the first n_kept of those that the session keeps (pending.h). */
	BifangKeptSource *kept;
	int64 n_kept;
	void (*add_kept_rows)(const struct BifangTouched *of, Snapshot snap, BfRows *out);
	/* Rows of changes that name another file (follow/follow.h); NULL = none. */
	const BfRows *followed;
} BifangTouched;

extern int bifang_source_compare(BifangSource a, BifangSource b);
/* BifangTouched *, by key: files, then ledgers in their order. */
extern List *bifang_touched(const List *changes);
/* Adds a list whose members have only `followed` or `truncated`, and may change those of `touched`.
 */
extern List *bifang_touched_with(List *touched, const List *followed);
/* NULL = it has no change. */
extern BifangTouched *bifang_touched_find(const List *touched, BifangSource source);
/* The rows that pending changes take of it. A change of another database brings them along, as its
 * detail. */
extern BfRows *bifang_touched_rows(BfArena *a, const BifangTouched *of, Snapshot snap);
/* The entries that were rows until a TRUNCATE of their ledger. */
extern BfRows *bifang_truncated_entries(BfArena *a, const BifangChange *c, Snapshot snap);

/* Raises nothing. */
extern BfStatus
bifang_read_ledger_vector(BfArena *a, const BfIceTable *t, const BfIceLedgerVector *v, BfRows *out,
						  BfError *err) BF_MUST_CHECK;

typedef struct BifangTaken BifangTaken;

/* `then`: the snapshot whose vectors count, NULL = the table's. All is borrowed; lives in cxt. */
extern BifangTaken *bifang_taken_new(MemoryContext cxt, const BfIceTable *t,
									 const BfIceSnapshot *then, const List *touched, Snapshot snap);
/* Is anything taken of it? Reads nothing. */
extern bool bifang_taken_touches(const BifangTaken *t, BifangSource source);
/* NULL = none. */
extern BfDeletes *bifang_taken_of_ledger(BifangTaken *t, int64 ledger_id);
/* Added to the file's other deletes, which may be NULL. Not for one that is truncated. */
extern BfDeletes *
bifang_taken_of_file(BifangTaken *t, BfArena *a, const BfIceDataFile *f, BfDeletes *deletes);

#endif
