/*
 * pg/catalog/rows/rows.h: tuples of the extension's own tables. Most files use mapper.h instead.
 *
 * Reads go through BifangRows under the snapshot given by the caller; writes form a tuple, insert
 * it and its index entries. Constraints other than unique indexes are not run by these paths, so
 * what is written here must obey them. Column numbers follow the CREATE TABLE statements of the
 * extension script.
 *
 * Who has written keeps the table's lock to the end of the transaction, as SQL does: by that lock
 * REINDEX CONCURRENTLY and VACUUM FULL know whom to wait for.
 */
#ifndef BIFANG_PG_CATALOG_ROWS_ROWS_H
#define BIFANG_PG_CATALOG_ROWS_ROWS_H

#include "postgres.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "storage/lockdefs.h"
#include "utils/rel.h"

#include "pg/server/error.h"

#define BIFANG_SLOT(att) ((att) -1)

/* A table, index or sequence of the extension in schema bifang; InvalidOid where there is none, and
 * where somebody else's has that name. */
extern Oid bifang_rows_find(const char *name);
/* The same, known once found; raises when the extension is not there. `name` is a literal. */
extern Oid bifang_rows_relid(const char *name);
extern Relation bifang_rows_open(const char *name, LOCKMODE mode);

/* A table and one of its indexes, open for many scans. */
typedef struct BifangIndexed
{
	Relation rel;
	Relation index;
} BifangIndexed;

extern BifangIndexed bifang_indexed_open(const char *table, const char *index);
extern void bifang_indexed_close(BifangIndexed t);

extern void bifang_rows_key_text(ScanKey key, AttrNumber att, const char *value);
extern void bifang_rows_key_int8(ScanKey key, AttrNumber att, int64 value);
/* Fills two keys. */
extern void bifang_rows_key_between(ScanKey keys, AttrNumber att, int64 low, int64 high);

/* The row's columns; raises unless the table has as many as this library knows. */
extern void bifang_rows_read(Relation rel, HeapTuple tuple, int natts, Datum *values, bool *nulls);

/* A scan of rows that the snapshot shows: those that match the keys in the order of the index, or
 * all of them where that is NULL. A row lives until the next one. To a SERIALIZABLE transaction it
 * is no read of data (conflicts.h): PostgreSQL is asked for all versions then, which it takes no
 * notice of, and the snapshot is looked at here. */
typedef struct BifangRows
{
	SysScanDesc scan;
	Relation index;
	bool close_index;	 /* opened by bifang_rows_begin */
	Snapshot shown_by;	 /* NULL = the scan's own */
	bool tell_conflicts; /* set by who reads data: rows that are not shown were written by others */
} BifangRows;

extern BifangRows
bifang_rows_begin(Relation rel, const char *index, Snapshot snap, int n_keys, ScanKey keys);
/* The same on an index that the caller has opened, for many scans. */
extern BifangRows
bifang_rows_begin_on(Relation rel, Relation index, Snapshot snap, int n_keys, ScanKey keys);
/* NULL: there are no more. */
extern HeapTuple bifang_rows_next(BifangRows *r);
/* From the end of the index; not mixed with the other direction. */
extern HeapTuple bifang_rows_previous(BifangRows *r);
extern void bifang_rows_end(BifangRows *r);

extern void bifang_rows_insert(Relation rel, Datum *values, bool *nulls);
/* Visible to commands after `cid`, which may be older than the current one: a statement's rows are
 * visible to whatever comes after that statement began. */
extern void bifang_rows_insert_at(Relation rel, Datum *values, bool *nulls, CommandId cid);
/* The same for many, with the indexes opened once. */
typedef struct BifangInserter BifangInserter;
extern BifangInserter *bifang_inserter_begin(Relation rel);
extern ItemPointerData
bifang_inserter_put(BifangInserter *in, Datum *values, bool *nulls, CommandId cid);
/* Frees the tuple. */
extern ItemPointerData
bifang_inserter_put_tuple(BifangInserter *in, HeapTuple tuple, CommandId cid);
/* Frees the tuples. From PostgreSQL 16 on the table grows by all their pages in one step. */
extern void bifang_inserter_put_tuples(BifangInserter *in, HeapTuple *tuples, int n, CommandId cid);
/* As bifang_rows_update. */
extern void bifang_inserter_replace(BifangInserter *in, ItemPointer old, HeapTuple tuple);
extern void bifang_inserter_end(BifangInserter *in);

/* Both raise an error if another transaction has changed the row. Use these and not the server's
 * routines for system catalogs, which cannot maintain partial or expression indexes. */
extern void bifang_rows_update(Relation rel, ItemPointer old, HeapTuple tuple);
extern void bifang_rows_delete(Relation rel, ItemPointer row);
/* The committed rows, and those of earlier commands, whose first column has the number. */
extern void bifang_rows_delete_of(const char *table, const char *index, int64 id);

/* Locks the row version so that it can be changed or deleted without surprise. False: somebody
 * changed it since the snapshot under which it was found. */
extern bool bifang_rows_lock(Relation rel, HeapTuple tuple);
/* The same without waiting: false also if somebody has locked it. */
extern bool bifang_rows_try_lock(Relation rel, HeapTuple tuple);
/* The same as FOR KEY SHARE. */
extern bool bifang_rows_share(Relation rel, HeapTuple tuple);
/* Has the current transaction written this visible tuple? */
extern bool bifang_rows_is_own(HeapTuple tuple);
/* Raises 40001: the transaction's snapshot does not show the newest version. */
extern void bifang_rows_refuse(void) BIFANG_NORETURN;

extern bool bifang_rows_has_id(const char *table, const char *index, AttrNumber att, int64 id);
/* The sequence's next value that no row has in the indexed column. A restore loads rows before it
 * sets sequences, and may then set them back behind numbers that were given meanwhile. */
extern int64
bifang_rows_new_id(const char *sequence, const char *table, const char *index, AttrNumber att);

/* Paths. A copy of the cluster at another place, say a restored base backup, must find its own
 * files and leave the first one's alone. So paths below the data directory are kept without it, and
 * those in the embedded warehouse without the database's directory. */
extern const char *bifang_rows_stored_path(const char *path);
extern char *bifang_rows_full_path(char *stored);
/* Paths are UTF-8, rows are text of the database. */
extern Datum bifang_rows_path_datum(const char *path);

#endif
