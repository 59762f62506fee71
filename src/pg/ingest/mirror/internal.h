/*
 * pg/ingest/mirror/internal.h: private declarations of the code that copies and updates mirrors.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_INTERNAL_H
#define BIFANG_PG_INGEST_MIRROR_INTERNAL_H

#include "postgres.h"

#include "access/attnum.h"
#include "catalog/pg_attribute.h"
#include "nodes/execnodes.h"
#include "nodes/pg_list.h"

#include "mirror/dropped_partitions.h"
#include "pg/catalog/option/options.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/redefine.h"
#include "pg/ingest/capture/set.h"
#include "pg/ingest/capture/state.h"
#include "pg/ingest/mirror/run.h"
#include "pg/server/spi.h"

/* Partition bounds as conditions on a mirror's rows. See bounds.c. */

/*
 * Returns the condition that selects a leaf partition's rows in the mirror. Returns NULL if the
 * mirror's values cannot identify them, as with a hash or an expression key. The shape's columns
 * must be mapped to the mirror's.
 */
extern char *bifang_bounds_of(const BfSourceShape *shape, const BfSourceLeaf *leaf, Oid target);
/*
 * Returns the condition for the rows of the leaves with these OIDs, from their bounds or by
 * negating the bounds of all other leaves. Returns NULL if neither works.
 */
extern char *bifang_bounds_of_some(const BfSourceShape *shape, const List *leaves, Oid target);
/* Returns the condition for these leaves' rows by their own bounds; NULL if any is unusable. */
extern char *bifang_bounds_of_all(const BfSourceShape *shape, const List *leaves, Oid target);
/*
 * Returns the leaves in `together` whose own bounds do not identify their rows, such as a default
 * partition.
 */
extern List *
bifang_leaves_without_bounds(const BfSourceShape *shape, const List *together, Oid target);

/*
 * Returns a stored partition condition as executable SQL, with the names of the mirror's columns.
 */
extern char *bifang_bounds_sql(const char *condition, const BfSourceShape *shape, Oid target);
/* Deletes the mirror's rows that meet the condition. */
extern void bifang_bounds_delete(const char *condition, const BfSourceShape *shape, Oid target);
/* Compiles the condition for ExecQual(), with a row of the mirror as the scan tuple. */
extern ExprState *
bifang_bounds_compile(const char *condition, const BfSourceShape *shape, Relation target);
/*
 * Returns a partition's condition with its attribute numbers translated from `old` to `now`, or
 * NULL for NULL. Raises if `now` has lost one of its columns.
 */
extern char *
bifang_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now);

/* Planning a mirror's columns and key. See plan.c. */

/* Value of BfSourceColumn.target for an excluded column that is to be mirrored from now on. */
#define BIFANG_TARGET_ADMITTED (-1)

typedef struct BifangPlannedColumn
{
	AttrNumber attnum;	  /* the column's number in the mirror; 0 for a new column */
	const char *old_name; /* the column's present name; NULL for a new column */
	const char *name;
	BifangColumnType type;
	BfSourceColumn *source; /* the source column that fills it, or NULL */
	const char *initial;	/* a new column's value in the mirror's existing rows, or NULL */
	bool is_dropped;
	bool is_retyped;
	bool is_variant;	  /* the owner has set lake_type 'variant', and the column stays jsonb */
	bool is_computed;	  /* the column is generated, or a metadata column */
	BifangRedefined lake; /* the change to the Iceberg field; set by target.c */
} BifangPlannedColumn;

/* The columns and the key that a mirror is to have, and the work needed to get there. */
typedef struct BifangPlan
{
	BfSourceShape *shape; /* the source's new definition; target.c maps its columns */
	List *columns;		  /* the mirror's present and new columns (BifangPlannedColumn *) */
	List *key;			  /* the elements of `columns` that form the primary key */
	List *left_out;
	const char *kept;
	/* the Iceberg field id of each source column; see bifang_target_find_fields() */
	List *fields;
	const char *name; /* the foreign table's new name; NULL: it keeps its name */
	bool alters;	  /* the mirror's columns or its key change */
	bool needs_copy;
	bool types_go;	  /* the columns' former types are about to be dropped */
	bool needs_empty; /* the lake table must be emptied before this change */
} BifangPlan;

/*
 * Plans the changes that make a mirror's definition match that of its source, `json`, without
 * applying them. The mirror's foreign table must be locked, if it has one.
 */
extern BifangPlan *bifang_plan(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json);
/* Returns the planned key as the value of the option primary_key, or NULL without a key. */
extern char *bifang_plan_key(const BifangPlan *p);

/* The connection to the source, and failures of one mirror. See run.c. */

/* Connects to the mirrors' source. The result's memory context is a child of `parent`. */
extern BifangUpstream *bifang_upstream_new(const BifangMirrorSet *set, MemoryContext parent);
/*
 * Checks the replication slot before a new connection's first read. Returns NULL if it is usable,
 * "" if the mirrors have no slot yet, or else the reason why the slot is lost.
 */
extern const char *bifang_round_open(BifangRun *r);
/*
 * Records a mirror's failure, and schedules a retry after a pause that grows with its failures and
 * with the time since `began`. Raises the error instead if the caller has named this mirror
 * (r->asked).
 */
extern void bifang_round_note_failure(const BifangRun *r, BifangMirror *m, const ErrorData *error,
									  TimestampTz began);
/* True if the error is transient: a lock timeout, a transaction conflict or a lost connection. */
extern bool bifang_error_is_transient(const ErrorData *error);
/* True if the error is of a server, a store or a lock, so that a copy can go on where it was. */
extern bool bifang_error_is_outage(const ErrorData *error);
/*
 * Counts a failure, and sets the time of the next attempt. Pass a NULL `error` when work begins, so
 * that it counts as failed until it has ended.
 */
extern void bifang_failures_add(BifangFailures *t, const ErrorData *error, TimestampTz began);
/* Brings the source's publication up to date with the mirrors. */
extern void bifang_round_publish(BifangRun *r);
/*
 * Adds the table to the static list `told`, and returns true if it was new. A process uses this to
 * warn only once for each table.
 */
extern bool bifang_is_first_time(List **told, Oid relid);
/* Calls `work`, and stores its warnings for the mirror `target`, to be shown in bifang.lag. */
extern void bifang_mirror_work(const BifangRun *r, Oid target, void (*work)(void *arg), void *arg);
/*
 * Calls `work` in a subtransaction, and stores its warnings for the mirror `target`. Returns the
 * error, or NULL.
 */
extern ErrorData *
bifang_mirror_attempt(const BifangRun *r, Oid target, void (*work)(void *arg), void *arg);

/* True if each role has the privileges of the other, as two superusers have. */
extern bool bifang_is_same_role(Oid role, Oid other);
/*
 * Runs a statement that changes a mirror's rows. Like logical replication, it fires no ordinary
 * trigger or rule: any role with the privilege TRIGGER could run code as the mirror's owner.
 */
extern BifangSpiRows bifang_mirror_change(const BifangSpiQuery *query);

/* Matching a set's mirrors to the source's tables. See members.c. */

/*
 * Adds, renames and ends the set's mirrors to match the source's tables. `is_same` says that
 * neither the source's catalog nor the exclude patterns have changed since the last call.
 */
extern void
bifang_members_reconcile(BifangMirrorSet *set, const BifangSourceTables *tables, bool is_same);
/*
 * Finds the mirrors whose foreign tables were dropped, and marks them to be created again, unless
 * their sources are gone or excluded.
 */
extern void bifang_members_check_targets(BifangMirrorSet *set);
/*
 * Turns an existing lake table into the mirror of `t`, if the set's schema has one of that name.
 * The next copy replaces its rows. Raises if its owner would get rows that it may not read.
 */
extern void bifang_members_take_over(BifangMirrorSet *set, const BifangSourceTable *t);

/*
 * Gives a schema's set of an earlier release today's rules, and names the mirrors whose types
 * change. The caller stores the set. See migration.c.
 */
extern void bifang_set_migrate(BifangMirrorSet *set);

/* Excluded tables and columns. See exclude.c. */

/* True if an exclude pattern matches the column, or the whole table if `column` is NULL. */
extern bool bifang_is_excluded(const BifangMirrorSet *set, const char *table, const char *column);
/* Checks the exclude patterns: raises if one is malformed, or is new and matches nothing. */
extern void bifang_exclude_check(const BifangMirrorSet *set, BifangUpstream *u);
/*
 * Warns that a new column is left out, although no pattern names it, because other columns of its
 * table are excluded.
 */
extern void bifang_exclude_warn(Oid target, const BfSourceColumn *c);
/* Records in m->seen which columns of `now` are excluded. Call it before m->source is updated. */
extern void
bifang_exclude_note(const BifangMirrorSet *set, BifangMirror *m, const BfSourceShape *now);
/* True if m->seen marks the column as excluded, or was recorded before the column existed. */
extern bool bifang_column_is_marked_excluded(const BifangMirror *m, int attnum);
/* Returns the names (String) of the columns that the mirror leaves out, apart from the patterns. */
extern List *bifang_exclude_left_out(BifangMirror *m);
/*
 * Includes the left-out table and columns that bifang.mirror_schema()'s argument `admit` names,
 * unless a pattern excludes them.
 */
extern void bifang_exclude_admit(const BifangMirrorSet *set, BifangMirror *m);

/* Applying one mirror's changes. See follow.c. */

/* Applies the mirror's changes. If it cannot, it stores them for later or asks for a new copy. */
extern void bifang_follow_source(BifangRun *r, BifangMirror *m);
/* Alters the foreign tables in r->deferred, which waited until all mirrors had their changes. */
extern void bifang_follow_finish(BifangRun *r);

/* The defaults of added columns. See initial_values.c. */

/*
 * Fills the plan's new columns with their defaults in the existing rows; the table already has
 * those columns. Returns whether it has written rows.
 */
extern bool bifang_initial_values_write(const BifangRun *r, const BifangPlan *p, Oid relid);

/* Scheduling table copies. See copies.c. */

/*
 * Copies the source tables whose mirrors need a copy, or leaves large tables to a background
 * worker. Returns true if the caller must read and apply changes once more.
 */
extern bool bifang_copies_make(BifangRun *r);
/*
 * Does one transaction's part of the background copy of large source tables, and returns true when
 * that copy is complete. The caller then holds BIFANG_SET_STREAM, and r->set has been read again.
 */
extern bool bifang_copies_make_large(BifangRun *r);
/* Marks the mirror as needing a new copy, and leaves that copy to a later transaction. */
extern void bifang_copy_later(const BifangMirrorSet *set, BifangMirror *m);
/* Abandons the background table copies of all these mirrors, so that they start over. */
extern void bifang_copies_cancel(const BifangMirrorSet *set);

/* Scanning a source table. See read.c. */

/* Reads a range of the source's pages. It waits up to r->patience_ms for a locked table. */
extern void bifang_read_pages(const BifangRun *r, BifangPageRange *f);

/* The position and the limits of a scan of a source table. bifang_read_source() advances it. */
typedef struct BifangSourceCursor
{
	const List *leaves;
	BifangRowAge age;
	int leaf; /* index of the current leaf; the length of `leaves` at the end */
	BlockNumber page;
	int64 bytes; /* bytes of the table scanned so far */
	/*
	 * The scan stops at the next page past `bytes_min` once `until` has come, or past `bytes_max`.
	 */
	int64 bytes_min; /* the least value of `bytes` at which to stop; 0: scan to the end */
	TimestampTz until;
	int64 bytes_max;
	int64 n_replaced; /* values that the option bad_values has replaced so far */
} BifangSourceCursor;

/*
 * Scans the source under its open snapshot, and calls `take` with each row converted for `target`.
 * The shape's columns must be mapped to that table. Returns the number of rows.
 */
extern int64
bifang_read_source(const BifangRun *r, const BfSourceShape *shape, BifangSourceCursor *at,
				   Relation target, BifangRowFn take, void *arg);
/*
 * Runs query->query_head on each range of these leaves' pages, under the open snapshot of another
 * server. `take` gets the results as Insert messages.
 */
extern void bifang_read_query(const BifangRun *r, const BifangPageRange *query, const List *leaves,
							  BifangChunkFn take, void *arg);

/*
 * Calls `take` for each row that is queued in `rows` for the table shape->relid, converted for
 * `target`. The values must be in the text form of the mirror's types.
 */
extern void bifang_read_rows(const BifangRun *r, const BfSourceShape *shape, BifangInbox *rows,
							 Relation target, BifangRowFn take, void *arg);

/* The SQL functions for mirrored schemas. See schema_calls.c. */

/*
 * Locks a mirrored schema against all other work, and returns its state. Raises unless the user may
 * change it.
 */
extern BifangMirrorSet *bifang_set_take(Oid schema);
/*
 * Stops mirroring a schema: deletes its stored state, and drops its slot and publication on the
 * source. If a remote source fails, they stay, with a warning.
 */
extern void bifang_set_end(BifangMirrorSet *set);
/*
 * Applies the pending changes of a mirrored schema, and returns the number of changes and copied
 * rows. `target` is the mirror that the user has named, or InvalidOid for all. With `reload`, the
 * named mirror's source is copied again.
 */
extern int64 bifang_set_ingest(Oid schema, Oid target, int64 at_most, bool reload);

/* The SQL functions for single mirrors. See single_calls.c. */

/* Returns `set`. If that is NULL, raises the error that the table is no mirror. */
extern BifangMirrorSet *bifang_set_required(BifangMirrorSet *set, Oid relid);
/* Returns the state of a mirror from bifang.create_mirror(). Raises for any other table. */
extern BifangMirrorSet *bifang_single_existing(Oid relid);

/* Waiting for the source's older transactions. See writers.c. */

/*
 * Waits, up to r->patience_ms, for the source's transactions that must end before these mirrors are
 * copied (mirror/older_writers.h). Returns true if this call has completed such a wait.
 */
extern bool bifang_writers_await(const BifangRun *r, const List *mirrors);
/* Returns the OIDs of the leaves whose copy must still wait for older writing transactions. */
extern List *
bifang_writers_left(const BifangRun *r, const BifangMirror *m, const BfSourceShape *shape);
/*
 * Records that the source's types have new enum labels or composite members, because older
 * transactions may have written the former text form. Call it before `shape` is stored in the
 * mirror.
 */
extern void
bifang_writers_note_types(const BifangRun *r, BifangMirror *m, const BfSourceShape *shape);
/*
 * True if this transaction has altered an enum or composite type of the mirror's source. Until it
 * commits, even new transactions write the former text form.
 */
extern bool bifang_writers_need_commit(const BifangRun *r, BifangMirror *m);

/* The rows that are kept of dropped partitions. See dropped_partitions.c. */

/*
 * Forgets the rows kept of dropped partitions, unless the option dropped_partitions is 'keep' or a
 * new partition still awaits its copy.
 */
extern void bifang_kept_rows_choose(BifangMirror *m);
/* Notes that changes of a dropped partition may be missing, if the mirror keeps such rows. */
extern void bifang_kept_rows_note_loss(Oid target);
extern bool bifang_mirror_keeps_rows(Oid target);
/*
 * Saves the rows kept of dropped partitions before a copy, with the source's new columns.
 * Partitions that were dropped since the mirror last stored its source's definition are added to
 * p->kept first. Returns NULL if no rows are kept.
 */
extern BifangInbox *bifang_kept_rows_take(BifangMirror *m, BifangPlan *p);
/*
 * Updates p->kept, the condition for the rows of dropped partitions, before a partition that is new
 * to the mirror is copied. A partition that was attached again replaces the rows that were kept of
 * it.
 */
extern void bifang_kept_rows_admit(BifangPlan *p, Oid target, Oid leaf);
/*
 * Writes the saved rows of dropped partitions back after a copy. A row is left out if the source
 * has its key, or without a key an equal row. `relid` is the mirror `target`, or its shadow table.
 */
extern void bifang_kept_rows_restore(const BifangRun *r, BifangInbox *rows, const BifangPlan *p,
									 Oid target, Oid relid);

/* Substitutes for values that the lake cannot hold. See limits.c. */
typedef struct BifangValueLimits BifangValueLimits;

/*
 * Prepares the replacement of a column's values that the lake cannot hold (option bad_values).
 * Returns NULL if no value is replaced.
 */
extern BifangValueLimits *bifang_value_limits(Form_pg_attribute att, BfBadValues how);
/* Returns the value itself if the lake can hold it, and otherwise its substitute. */
extern Datum bifang_value_map(const BifangValueLimits *l, Datum value, bool *isnull);
/* True if a finite value collides with the substitute for another value, such as infinity. */
extern bool bifang_value_is_limit(const BifangValueLimits *l, Datum value);

/* Views that depend on a mirror. See views.c. */

/*
 * Returns the views that read the table, directly or through other views. Each comes after the
 * views that it reads.
 */
extern List *bifang_views_on(Oid relid);
/* Removes the dependencies of the views, which the caller has locked. Returns their definitions. */
extern List *bifang_views_detach(const List *views);
/*
 * Restores the views that bifang_views_detach() has detached. `retyped` has two OIDs for each
 * changed column: its former type and its new type.
 */
extern void bifang_views_attach(Oid relid, const List *views, const List *definitions,
								const List *retyped, const BifangPlan *p);
/* Returns the views, also materialized ones, that name the column, or with 0 the table. */
extern List *bifang_views_using(Oid relid, AttrNumber attnum);
/* True if other objects depend on the column, so that DROP COLUMN would need CASCADE. */
extern bool bifang_column_is_used(Oid relid, AttrNumber attnum);

/* The types and collations of a mirror's columns. See types.c. */

/* Creates and alters the enums and collations that the columns of a schema's mirror need. Returns
 * whether a label was renamed. */
extern bool bifang_types_provide(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json);
/* Warns if the mirror lacks the column's type or collation, and so may compare differently. */
extern void bifang_types_warn(const BifangMirrorSet *set, const BfSourceColumn *c);
/*
 * True if the source table uses any enum, or a collation that this database lacks. Their local
 * copies may then have to be created or altered.
 */
extern bool bifang_types_may_change(const BifangMirrorSet *set, const BfSourceShape *shape);
/* True if Iceberg has a type of its own for this one, which can be part of a key if `is_key`. */
extern bool bifang_type_is_native(BifangColumnType type, bool is_key);
/* True if the column has a user-defined range or composite type. */
extern bool bifang_type_is_range_or_composite(const BfSourceColumn *c);
/* Chooses the mirror's type for a source column. `had` is its type so far, or InvalidOid. */
extern BifangColumnType
bifang_mirror_type(const BifangMirrorSet *set, const BfSourceColumn *c, bool is_key, Oid had);
/*
 * Returns a built-in substitute for a local column's type, when the mirror's use of it blocks DDL.
 */
extern BifangColumnType bifang_builtin_type(const BfSourceColumn *c);
/* True if `typid` is the type of the stored source column `old`, even if a restore changed OIDs. */
extern bool bifang_type_was_of_source(const BifangMirror *m, const BfSourceColumn *old, Oid typid);
/* Returns the element type of an array type, and any other type unchanged. */
extern Oid bifang_element_of(Oid typid);
/* Returns a representative of the types that convert and compare alike, such as bigint for int. */
extern Oid bifang_type_family(Oid typid);

/* Local copies of the source's enums. See enums.c. */

/* True if the type is the copy of some enum, which mirrors of that owner keep up to date. */
extern bool bifang_enum_is_copy(Oid typid, Oid owner);
/* Returns the schema's type that has the name meant for the enum's local copy, or InvalidOid. */
extern Oid bifang_enum_named(const BifangMirrorSet *set, const BfSourceType *type);
/*
 * Returns a local enum with all labels of the source's: the schema's copy, or else the type `had`.
 * Returns InvalidOid if neither fits.
 */
extern Oid bifang_enum_find(const BifangMirrorSet *set, const BfSourceType *type, Oid had);
/*
 * Creates or updates the schema's copy of the column's enum. `had` is the local type used so far,
 * or InvalidOid. Returns whether a label was renamed.
 */
extern bool bifang_enum_provide(const BifangMirrorSet *set, const BfSourceColumn *c, Oid had);
/* True if the source has passed the name of one of the table's enum labels to another label. */
extern bool bifang_labels_are_reused(const BifangRun *r, const BfSourceShape *shape);
extern void bifang_enum_rename_label(Oid typid, const char *from, const char *to);
/* Frees `name` in the schema, by renaming the local copy of an enum that has this name. */
extern void bifang_enum_make_room(Oid schema, const char *name);
/* Updates a local enum's labels to match the source column's. Returns whether one was renamed. */
extern bool bifang_enum_follow(const BifangMirrorSet *set, Oid typid, const BfSourceColumn *c);

/* Renaming enum labels in stored rows. See relabel.c. */

/*
 * Rewrites renamed enum labels in a mirror's column. `old` is the source column as the mirror has
 * stored it, and `now` is its current state.
 */
extern void bifang_enum_relabel(Oid target, AttrNumber attnum, const BfSourceColumn *old,
								const BfSourceColumn *now);
/* Rewrites a label in the single mirrors that use this enum, before ALTER TYPE renames it. */
extern void bifang_enum_relabel_singles(Oid typid, const AlterEnumStmt *command);
/*
 * Rewrites renamed enum labels in the mirrors that apply no changes, because their views get a new
 * label at once. `is_same` says that the source's catalog has not changed since changes were last
 * applied. Returns false if a lock has postponed the rename for both rows and views. Raises if it
 * would be postponed only for the rows.
 */
extern bool bifang_enums_relabel_idle(const BifangRun *r, bool is_same);

#endif
