/*
 * pg/maintain/publish.h: pending changes (catalog/changes/changes.h) become files of the lake.
 *
 *   bifang_publish_begin    writes the files
 *   bf_ice_commit_changes   names them; the pointer moves
 *   bifang_publish_end      the changes are not pending any more
 *
 * All in one transaction, so a snapshot finds each deleted row in the one place or the other. Rows
 * stay where they are, so DELETE and UPDATE go on meanwhile.
 */
#ifndef BIFANG_PG_LAKE_PUBLISH_H
#define BIFANG_PG_LAKE_PUBLISH_H

#include "postgres.h"

#include "read/filter/rows.h"
#include "iceberg/commit/commit.h"
#include "pg/catalog/work/feed_states.h"
#include "pg/table/table.h"

typedef struct BifangPublish
{
	List *changes;
	Snapshot snap;
	BfStore *store;
	BfIceDeleting deleting;
} BifangPublish;

/* NULL = nothing is pending. The table is as the snapshot shows it, and nobody else maintains it.
 */
extern BifangPublish *bifang_publish_begin(BfArena *a, const BifangTable *t, Snapshot snap);
extern void bifang_publish_end(const BifangPublish *p, const char *metadata_path);

/* A new file, which goes if the transaction aborts. */
extern BfIceLedgerVector
bifang_write_ledger_vector(BfArena *a, const BfIceTable *t, int64 ledger_id, const BfRows *rows);

extern bool bifang_publish_is_due(int64 table_id);
/* All of it, for a table that is about to leave the catalog; *row follows the pointer. */
extern void bifang_publish_before_leaving(BifangLakeTable *row);
/* Forgets the changes whose snapshots have expired, and copies of those that were rolled back. */
extern void bifang_publish_forget(const BifangTable *t);

/* Copies a feed's mark into the table's property (catalog/feeds.h), under the maintenance lock. */
extern void bifang_publish_offsets(Oid relid, const BifangFeedState *state);
/* Copies all marks of a table that is about to leave the catalog. A failure is a WARNING. */
extern void bifang_publish_last_offsets(BifangLakeTable *row);

#endif
