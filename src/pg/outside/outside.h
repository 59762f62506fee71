/*
 * pg/outside/outside.h: tables of outside catalogs.
 *
 * Such a table has a local copy (iceberg/outside/outside.h) in this database's catalog, and all
 * writing and maintenance works on that. README.md has the protocol.
 */
#ifndef BIFANG_PG_OUTSIDE_OUTSIDE_H
#define BIFANG_PG_OUTSIDE_OUTSIDE_H

#include "postgres.h"

#include "pg/table/commit/catalogs.h"
#include "pg/catalog/work/intents.h"
#include "pg/table/table.h"

/* The changes that bifang.sync() may discard. */
typedef enum BifangDiscard
{
	BIFANG_DISCARD_NOTHING,
	BIFANG_DISCARD_CONFLICTS,
	BIFANG_DISCARD_ALL,
	BIFANG_DISCARD_LATER /* the catalog's snapshots of commits that a restore has lost */
} BifangDiscard;

/* ---- finding a table in its catalog (load.c) ---- */

/*
 * Loads the table that the options name from their outside catalog. False: there is none, or a drop
 * or rename that is not delivered yet has taken it from that name.
 */
extern bool bifang_outside_find(const BifangOptions *o, BfArena *a, BfIceOutside *out);
/*
 * Returns the options for a lake table without a foreign table: its server's options, with the user
 * whose mapping opens its store. Raises if that server has no outside catalog.
 */
extern BifangOptions bifang_outside_options(const BifangLakeTable *row);

/* ---- the version of a table that a query reads (view.c) ---- */

/*
 * Returns the metadata file that shows the local copy's table under the snapshot, with the commits
 * of other engines. With `newest`, raises if one of those commits conflicts with a pending change.
 */
extern const char *
bifang_outside_view(const BifangOptions *o, const BifangLakeTable *row, Snapshot snap, bool newest);
extern void bifang_outside_init(void);
/*
 * Removes the temporary metadata that no query needs any more. Called before a commit, when cursors
 * have been read to their ends.
 */
extern void bifang_outside_remove_old_views(void);

/*
 * The functions below bring other engines' commits into a local copy. They do nothing for a table
 * that is no local copy. See follow.c.
 */

/* Brings the commits of other engines into the local copy, in the caller's transaction. If there
 * are any, it locks the table for maintenance and returns true. */
extern bool bifang_outside_follow(const BifangOptions *o);
/*
 * Brings the commits of other engines into the local copy of a foreign table
 * (bifang_outside_follow).
 */
extern void bifang_outside_follow_table(Oid relid);
/*
 * Brings the commits of other engines into a foreign table's local copy, but only logs an error, as
 * when the catalog is down or in conflict.
 */
extern void bifang_outside_try_to_follow(Oid relid);
/*
 * Returns a registered snapshot under which the local copy has the data files of all pending
 * changes. Raises if another engine has changed them meanwhile. The table is locked for
 * maintenance.
 */
extern Snapshot bifang_outside_snapshot_to_publish(Oid relid);
/*
 * Removes the snapshots of commits that a restore has lost from the catalog's branch main, whatever
 * rows they have.
 */
extern void bifang_outside_discard_later(const BifangOptions *o);
/*
 * Merges the catalog's commits in spite of conflicts, and lets this transaction publish the pending
 * changes. Returns how many of the local copy's changes were discarded.
 */
extern int32 bifang_outside_force_merge(const BifangOptions *o, BifangDiscard discard);

/*
 * Counts the merges of this process that have put undelivered rows back into the log. See
 * withdraw.c.
 */
extern uint64 bifang_outside_withdrawals;

/*
 * Sends a queued operation to the outside catalog, with its role's user mapping. Then dequeues it,
 * and all other operations that it settles. Raises if the catalog refuses, or if the outcome stays
 * unknown. See deliver.c.
 */
extern void bifang_outside_deliver(const BifangIntent *intent);

#endif
