/*
 * pg/mirror/mirror.h: tables of outside catalogs.
 *
 * Such a table has a mirror (iceberg/mirror/mirror.h) in this database's catalog, and all writing
 * and maintenance works on that. README.md has the protocol.
 */
#ifndef BIFANG_PG_MIRROR_MIRROR_H
#define BIFANG_PG_MIRROR_MIRROR_H

#include "postgres.h"

#include "pg/commit/catalogs.h"
#include "pg/commit/intents.h"
#include "pg/write/table.h"

/* What bifang.sync() may give up. */
typedef enum BifangDiscard
{
	BIFANG_DISCARD_NOTHING,
	BIFANG_DISCARD_CONFLICTS,
	BIFANG_DISCARD_ALL
} BifangDiscard;

/* load.c */

/* The table of that name in the options' catalog. False: there is none, or a drop or rename that is
 * not delivered yet has taken it from that name. */
extern bool bifang_outside_find(const BifangOptions *o, BfArena *a, BfIceOutside *out);
/* For work on a row without a foreign table: the options of its server, with the user whose mapping
 * opens its store. Raises if that server has no outside catalog. */
extern BifangOptions bifang_mirror_options(const BifangLakeTable *row);
/* Do we compact the table, expire its snapshots and remove its files? True unless it is a mirror.
 */
extern bool bifang_mirror_is_maintained(const BifangOptions *o, const BfIceMetadata *m);

/* view.c */

/* The metadata file that shows the mirror's table under the snapshot, with the commits of other
 * engines. With `newest`, raises if one of those conflicts with a pending change. */
extern const char *
bifang_mirror_view(const BifangOptions *o, const BifangLakeTable *row, Snapshot snap, bool newest);
extern void bifang_mirror_init(void);

/* follow.c. All of these do nothing for a table that is no mirror. */

/* Brings the commits of other engines into the mirror, in the caller's transaction. If there are
 * any, it locks the table for maintenance and returns true. */
extern bool bifang_mirror_follow(const BifangOptions *o);
/* The same for a foreign table. */
extern void bifang_mirror_follow_table(Oid relid);
/* The same where the catalog may be down, or in conflict with the mirror. */
extern void bifang_mirror_try_to_follow(Oid relid);
/* A registered snapshot under which the mirror has the data files of all pending changes. Raises if
 * another engine has changed them meanwhile. The table is locked for maintenance. */
extern Snapshot bifang_mirror_snapshot_to_publish(Oid relid);
/* Follows whatever conflicts there are, and lets this transaction publish the pending changes all
 * the same. Returns how many of the mirror's changes were given up. */
extern int32 bifang_mirror_give_up(const BifangOptions *o, BifangDiscard discard);

/* deliver.c */

/* Delivers the intent, with its role's user mapping, and deletes it together with those that it
 * settles. Raises if the catalog refuses, or if the outcome stays unknown. */
extern void bifang_mirror_deliver(const BifangIntent *intent);

#endif
