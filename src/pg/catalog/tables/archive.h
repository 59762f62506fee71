/*
 * pg/catalog/tables/archive.h: rows of bifang.archived_snapshot (iceberg/table/archive.h).
 *
 * The transaction that takes a snapshot out of the metadata inserts its row, so a reader finds it
 * in one of the two places. Garbage removal spares its files while the row exists
 * (pg/maintain/gc/file_queue.c).
 */
#ifndef BIFANG_PG_CATALOG_TABLES_ARCHIVE_H
#define BIFANG_PG_CATALOG_TABLES_ARCHIVE_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "iceberg/table/archive.h"

extern void bifang_archive_insert(int64 table_id, const BfIceArchived *snapshot);

/*
 * Returns the archived Iceberg snapshot with this id, palloc'd, or NULL. In all look-ups of the
 * archive, a NULL `snap` reads the latest rows.
 */

extern const BfIceArchived *bifang_archive_by_id(int64 table_id, int64 id, Snapshot snap);
/* Returns the first archived snapshot from this sequence number on, palloc'd, or NULL. */
extern const BfIceArchived *
bifang_archive_from(int64 table_id, int64 sequence_number, Snapshot snap);
/* Returns the archived snapshot with the table's last state up to time `ms`, palloc'd, or NULL. */
extern const BfIceArchived *bifang_archive_at(int64 table_id, int64 ms, Snapshot snap);

/* Returns all archived snapshots of a table (BfIceArchived *), oldest first. */
extern List *bifang_archive_list(int64 table_id, Snapshot snap);
/* Calls `visit` for a table's archived snapshots, newest first, until it returns false. */
extern void
bifang_archive_visit(int64 table_id, bool (*visit)(void *arg, const BfIceArchived *s), void *arg);

/* Deletes an archived snapshot that the table's metadata lists again. */
extern void bifang_archive_delete(int64 table_id, int64 id);
/* Deletes the snapshots that only incremental readers needed, up to a barrier beyond the horizon.
 */
extern void bifang_archive_trim(int64 table_id, const BfIceMetadata *m);
/*
 * Deletes the archived snapshots that were superseded more than `age_ms` ago, and that precede all
 * of main's snapshots in the metadata. Returns their number.
 */
extern int32 bifang_archive_expire(int64 table_id, const BfIceMetadata *m, int64 age_ms);
/* Deletes the archived snapshots of dropped tables that bifang.undrop_table() cannot bring back. */
extern void bifang_archive_forget_tables(void);

#endif
