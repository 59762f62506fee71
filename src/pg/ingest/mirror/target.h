/*
 * pg/ingest/mirror/target.h: creates, alters and locks the foreign table of a mirror.
 *
 * Altering a foreign table keeps its queries out until the commit, which long work must not.
 * Such work changes the lake table, and writes its rows, through a shadow table: a second foreign
 * table that no other transaction ever sees. The mirror gets the shadow table's columns at the end.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_TARGET_H
#define BIFANG_PG_INGEST_MIRROR_TARGET_H

#include "postgres.h"

#include "storage/lockdefs.h"

#include "pg/ingest/mirror/internal.h"

/* The functions that create or alter a table also map the columns of the plan's shape to it. */

/* Creates the foreign table. `options` are DefElem. */
extern Oid
bifang_target_create(BifangPlan *p, Oid schema, const char *name, Oid server, List *options);
/*
 * Alters the foreign table and its lake table by the plan. With p->needs_empty, the caller must
 * have emptied the lake table.
 */
extern void bifang_target_alter(const BifangRun *r, BifangPlan *p, Oid relid);
/*
 * True if the current user can write the table through a transient second foreign table (shadow
 * table), which has no constraints or generated columns.
 */
extern bool bifang_shadow_is_possible(Oid relid, bool needs_checks);
/* Alters only the lake table, and returns a new foreign table (the shadow) to write it through. */
extern Oid bifang_shadow_begin(BifangPlan *p, Oid relid);

/* Drops the transient table `shadow`, and gives the mirror's foreign table the planned columns. */
extern void bifang_shadow_end(const BifangRun *r, BifangPlan *p, Oid relid, Oid shadow);
extern void bifang_target_rename(Oid relid, const char *name);

/* Locks tables. Background work never stands in a lock's queue for long, because queries would wait
 * behind it. */
extern void bifang_target_lock(const BifangRun *r, const List *relids, LOCKMODE mode);
/*
 * Waits up to r->patience_ms for the transactions that are using the table, and raises a lock
 * timeout if one remains. It takes no lock.
 */
extern void bifang_target_await_users(const BifangRun *r, Oid relid);
/* Returns the options (DefElem) that the user has given for the mirrors' foreign tables. */
extern List *bifang_set_options(const BifangMirrorSet *set);
/*
 * Adds or sets options of a mirror's foreign table; a DefElem without a value drops one. The option
 * namespace is left unchanged.
 */
extern void bifang_target_set_options(Oid relid, const List *options);
/* Looks up the Iceberg field ids for p->fields. The foreign table must have the planned columns. */
extern void bifang_target_find_fields(BifangPlan *p, Oid relid);
/* Raises if the table has a Kafka feed or a retention, and so cannot become a mirror. */
extern void bifang_target_check_idle(Oid relid);

#endif
