/*
 * pg/catalog/tables/archive.h: rows of bifang.archived_snapshot (iceberg/table/archive.h).
 *
 * The transaction that takes a snapshot out of the metadata inserts its row, so a reader finds it
 * in one of the two places. Garbage removal spares its files while the row exists
 * (pg/maintain/gc/file_queue.c). Before ALTER EXTENSION UPDATE there is no archive, and nothing is
 * found in it.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_ARCHIVE_H
#define BIFANG_PG_CATALOG_TABLES_ARCHIVE_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "iceberg/table/archive.h"

extern bool bifang_archive_exists(void);
extern void bifang_archive_insert(int64 table_id, const BfIceArchived *snapshot);

/* These return a palloc'd snapshot, or NULL. With `snap` NULL they see the latest rows. */

extern const BfIceArchived *bifang_archive_by_id(int64 table_id, int64 id, Snapshot snap);
/* The first one from that sequence number on. */
extern const BfIceArchived *
bifang_archive_from(int64 table_id, int64 sequence_number, Snapshot snap);
/* The last state of the table up to that time. */
extern const BfIceArchived *bifang_archive_at(int64 table_id, int64 ms, Snapshot snap);

/* All of a table, oldest first; BfIceArchived *. */
extern List *bifang_archive_list(int64 table_id, Snapshot snap);
/* Deletes those that were replaced more than `age_ms` ago, and that lie before all of main's
 * snapshots in the metadata. Returns their number. */
extern int32 bifang_archive_expire(int64 table_id, const BfIceMetadata *m, int64 age_ms);
/* Deletes those of tables that have left the catalog, and that bifang.undrop_table() cannot bring
 * back. */
extern void bifang_archive_forget_tables(void);

#endif
