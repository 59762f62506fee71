/*
 * pg/catalog/changes/changes.h: rows of bifang.change: what one statement did to one file or
 * ledger.
 *
 *   pending --bifang.commit--> published --its snapshot has expired--> forgotten
 *
 * Scans apply pending changes; published ones are in the lake's files, and stay here for writers
 * with older snapshots and for who asks what has changed. A transaction has a lane of the table to
 * itself, as a writer has a ledger: so one number per lane tells which changes a snapshot shows.
 *
 * Changes that follow each other in a lane and are published together share the row of the last
 * one, whose column `earlier` has the others (scan/change_pack.h). Callers get them one by one.
 *
 * When a worker moves rows that a pending change has taken, the change stays as it is, and gets a
 * copy for each new file (change/moves.h). A copy has no life of its own: it counts exactly when
 * its origin does, which may be uncommitted yet, and the two are published together. It is stored
 * in lane -1 - (the origin's lane), with the origin's id as its statement_id, and as its
 * first_ordinal the id of the change that it was made from, which may be an earlier copy.
 *
 * The rows of a file that another engine has rewritten get copies too
 * (dml/change/displaced_rows.c). If that engine has deleted them all, the only copy is of kind
 * AFTER, and has no ledger and no entries.
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_CHANGES_H
#define BIFANG_PG_CATALOG_CHANGES_CHANGES_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

#include "read/delete/row_batch.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/table.h"
#include "scan/change_row.h"

#define BIFANG_CHANGE_DELETE BF_CHANGE_KIND_DELETE /* rows: deleted.h */
#define BIFANG_CHANGE_BEFORE BF_CHANGE_KIND_BEFORE /* likewise, by an UPDATE */
#define BIFANG_CHANGE_AFTER BF_CHANGE_KIND_AFTER   /* entries that an UPDATE added */
#define BIFANG_CHANGE_TRUNCATE \
	BF_CHANGE_KIND_TRUNCATE /* a whole file, or a ledger up to end_entry */

typedef BfRowSource BifangSource;

/* Points into the path. */
extern BifangSource bifang_source_of_file(const BfIceTable *t, const char *path);

typedef BfChangeRow BifangChange;

/* What a pending change has in place of a snapshot_id: the sequence number of the outside catalog
 * that its statement saw (pg/outside/conflict.c), or -1 for any other table. */
static inline int64
bifang_change_seen(const BfIceMetadata *m)
{
	return bf_ice_is_local_copy(m) ? bf_ice_local_sequence(m) : -1;
}

/* Gives it its id, and a statement_id where that is 0. Commands after `cid` see it. */
extern void bifang_changes_insert(BifangChange *c, CommandId cid);

/* Was the snapshot taken after the last command of this transaction that has made a change? */
extern bool bifang_changes_sees_own(Snapshot snap);

/* Lists are of BifangChange *, palloc'd, without details. */

/* `reads`: the caller reads the table's rows, and has read its ledgers (conflicts.h). */
extern List *bifang_changes_pending(int64 table_id, Snapshot snap, bool reads);
/* The same for a reader. *awaited: the greatest id of a change that has a copy but that the
 * snapshot does not show; 0 = there is none. */
extern List *bifang_changes_pending_awaited(int64 table_id, Snapshot snap, int64 *awaited);
/* Published with that sequence number or a later one. */
extern List *bifang_changes_published(int64 table_id, int64 from, Snapshot snap);
/* Those that were published together with a snapshot of main, whose sequence number was at most
 * that one then. */
extern List *
bifang_changes_of_snapshot(int64 table_id, int64 snapshot_id, int64 sequence_number, Snapshot snap);
/* The last one of each lane, lanes ascending. */
extern List *bifang_changes_last(int64 table_id, Snapshot snap);
/* The id of a lane's last one; 0 = it has none. */
extern int64 bifang_changes_lane_end(int64 table_id, int64 lane, Snapshot snap);
/* A lane's last one with at most that id; NULL = it has none. */
extern BifangChange *bifang_changes_up_to(int64 table_id, int64 lane, int64 id, Snapshot snap);
/* Those of a lane with ids in (after, up_to]. */
extern List *
bifang_changes_of_lane(int64 table_id, int64 lane, int64 after, int64 up_to, Snapshot snap);
/* Those that `now` shows and `then` does not. */
extern List *bifang_changes_between(int64 table_id, Snapshot then, Snapshot now);
extern BfView bifang_changes_detail(const BifangChange *c, Snapshot snap);
/* The entries of the last AFTER change that was asked for. Zeroed at first, but for `cxt`. */
typedef struct BifangSuccessors
{
	MemoryContext cxt;
	int64 change_id;
	int32 *entries; /* by ordinal, both less the change's first; NULL: they are equal */
} BifangSuccessors;

/* Where the statement of that change has put its new row of that ordinal. */
extern void bifang_changes_successor(const BifangChange *before, int64 ordinal, Snapshot snap,
									 BifangSuccessors *known, int64 *ledger_id, int64 *entry);

/* What follows is for who maintains or drops the table. */

/* With the sequence number 0 they are pending again. Changes that were published together must then
 * all be in the list. */
extern void bifang_changes_publish(const List *changes, int64 sequence_number, int64 snapshot_id,
								   Snapshot snap);
/* By their sequence numbers; `known_to_all`: only those that every snapshot sees as they are. */
typedef void (*BifangChangeGoes)(int64 change_id, Snapshot snap);
extern void bifang_changes_delete(int64 table_id, int64 low, int64 high, bool known_to_all,
								  BifangChangeGoes goes);
/* The copies of changes that were rolled back. */
extern void bifang_changes_delete_void(int64 table_id, BifangChangeGoes goes);

/* ---- withdrawn changes ---- */

/* Published changes that a query has to apply like pending ones.
 *
 * A query's view of an outside table leaves out undelivered snapshots that have lost their files.
 * It cannot make their changes pending again (outside/withdraw.c), so it names them in a property:
 * the sequence number of the local copy's base and the ids of those snapshots, with commas between.
 */

#define BIFANG_WITHDRAWN "bifang.mirror.withdrawn"

static inline bool
bifang_has_withdrawn(const BfIceMetadata *m)
{
	return bf_ice_property(m, BIFANG_WITHDRAWN) != NULL;
}

/* The changes, as they would be if they were pending. NIL for any other metadata. */
extern List *bifang_changes_withdrawn(const BfIceMetadata *m, int64 table_id, Snapshot snap);

#endif
