/*
 * pg/scan/read/taken.h: the deleted rows of a lake table.
 *
 * Iceberg's delete files have some (scan/delete_set.h). The rows that DELETE, UPDATE and TRUNCATE
 * have taken and those files lack are in pending changes (catalog/changes/changes.h) and in the
 * vectors of ledgers (iceberg/table/ledger_deletes.h). The rows of a file or ledger are read when
 * it is first asked for.
 */
#ifndef BIFANG_PG_SCAN_TAKEN_H
#define BIFANG_PG_SCAN_TAKEN_H

#include "postgres.h"

#include "read/filter/deletes.h"
#include "pg/catalog/changes/changes.h"
#include "scan/delete_set.h"
#include "scan/ledger_entries.h"

/* ---- delete files: the functions of scan/delete_set.h, raising their errors ---- */

/* Lives in cxt. */
extern BfDeleteSet *
bifang_delete_set_new(MemoryContext cxt, const BfIceTable *table, bool verify_checksums,
					  BfIoCounters *io, BfDeleteCounters *count);
extern BfDeletes *
bifang_delete_set_of(BfDeleteSet *set, BfArena *a, const BfIceDataFile *f, bool count);
/* Adds the deleted positions of one file to `out`, without a set. */
extern void bifang_file_deleted_rows(const BfIceTable *t, const BfIceDataFile *f, BfRows *out);

/* ---- pending changes ---- */

typedef struct BifangCachedSource BifangCachedSource;

/* The changes of one file or ledger. */
typedef struct BifangTouched
{
	BifangSource source;
	List *changes;
	const BifangChange *truncated; /* the one of them that reaches furthest; NULL = none is */
	/* In place of `changes`: the first n_cached of those that the session caches (pending.c). */
	BifangCachedSource *cached;
	int64 n_cached;
	void (*add_cached_rows)(const struct BifangTouched *of, Snapshot snap, BfRows *out);
	/* Rows of changes that name another file (lake/moved_rows/follow.h); NULL = none. */
	const BfRows *followed;
} BifangTouched;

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
/* The entries that were deleted before it. NULL = the change does not tell. */
extern BfRows *bifang_deleted_before_truncate(BfArena *a, const BifangChange *c, Snapshot snap);

/* The same as bifang_touched(bifang_changes_pending(...)) for a reader, but perhaps without the
 * lists of changes. It lives in the current context. `metadata_path` is the table's pointer under
 * the snapshot. *n_changes: how many changes are pending. */
extern List *
bifang_pending_touched(int64 table_id, const char *metadata_path, Snapshot snap, int64 *n_changes);
/* A running statement adds a row to its change, which a nested scan may have cached already. */
extern void bifang_pending_grows(const BifangChange *c);

/* ---- vectors of ledgers ---- */

/* If the ledger's vector is missing or damaged, returns those of its entries that published changes
 * still name. NULL: the ledger has no vector, or it can be read. */
extern BfRows *bifang_recover_ledger_vector(BfArena *a, const BfIceTable *t, int64 table_id,
											int64 ledger_id, Snapshot snap);

/* ---- both, for a reader ---- */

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

/* The positions or entries that the deletes name, in the arena. `deletes` may be NULL. */
extern BfRows bifang_rows_of_deletes(BfArena *a, const BfDeletes *deletes);

#endif
