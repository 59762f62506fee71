/*
 * pg/ingest/mirror/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_INTERNAL_H
#define BIFANG_PG_INGEST_MIRROR_INTERNAL_H

#include "postgres.h"

#include "access/attnum.h"
#include "catalog/pg_attribute.h"
#include "nodes/execnodes.h"
#include "nodes/pg_list.h"

#include "mirror/kept.h"
#include "pg/catalog/option/options.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/redefine.h"
#include "pg/ingest/capture/set.h"
#include "pg/ingest/capture/state.h"
#include "pg/ingest/mirror/run.h"

/* bounds.c */

/* The condition for a leaf's rows. NULL: the mirror's values do not tell them, as for a hash or an
 * expression. The shape must have its targets. */
extern char *bifang_bounds_of(const BfSourceShape *shape, const BfSourceLeaf *leaf, Oid target);
/* The same for the leaves with these OIDs. */
extern char *bifang_bounds_of_some(const BfSourceShape *shape, const List *leaves, Oid target);
/* The same, but NULL if one of them is vague. */
extern char *bifang_bounds_of_all(const BfSourceShape *shape, const List *leaves, Oid target);
/* Those of the leaves whose own bounds do not tell their rows from those of other leaves, such as a
 * default partition. */
extern List *bifang_bounds_vague(const BfSourceShape *shape, const List *together, Oid target);

/* The condition as SQL, with the names of the mirror's columns. */
extern char *bifang_bounds_sql(const char *condition, const BfSourceShape *shape, Oid target);
/* Deletes the mirror's rows that meet the condition. */
extern void bifang_bounds_delete(const char *condition, const BfSourceShape *shape, Oid target);
/* Compiles the condition for ExecQual(), with a row of the mirror as the scan tuple. */
extern ExprState *
bifang_bounds_compile(const char *condition, const BfSourceShape *shape, Relation target);
/* Gives the columns of the condition their numbers in another shape. NULL gives NULL. */
extern char *
bifang_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now);

/* plan.c */

/* The target of a column that was left out, and is to be mirrored from now on. */
#define BIFANG_TARGET_ADMITTED (-1)

typedef struct BifangPlannedColumn
{
	AttrNumber attnum;	  /* 0: it is new */
	const char *old_name; /* NULL likewise */
	const char *name;
	BifangColumnType type;
	BfSourceColumn *source; /* NULL: it has none */
	const char *initial;	/* of a new column: the value that the mirror's rows have, or NULL */
	bool is_dropped;
	bool is_retyped;
	bool is_variant;	  /* its owner has given it lake_type 'variant', and it stays jsonb */
	bool is_computed;	  /* generated, or a metadata column */
	BifangRedefined lake; /* target.c */
} BifangPlannedColumn;

typedef struct BifangPlan
{
	BfSourceShape *shape; /* target.c sets its targets */
	List *columns;		  /* BifangPlannedColumn * */
	List *key;			  /* the columns of the key */
	List *left_out;
	const char *kept;
	List *fields;	  /* as in BifangMirrored; bifang_target_find_fields() brings them up to date */
	const char *name; /* the foreign table's new name; NULL: it keeps its name */
	bool alters;	  /* the mirror's columns or its key change */
	bool needs_copy;
	bool types_go;	  /* the former types of its columns are about to be dropped */
	bool needs_empty; /* the lake table can change so only without rows */
} BifangPlan;

/* Makes the plan, and changes nothing. The mirror's foreign table must be locked, if it has one. */
extern BifangPlan *bifang_plan(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json);
/* The key as the value of the option primary_key; NULL: there is none. */
extern char *bifang_plan_key(const BifangPlan *p);

/* run.c */

/* Connects to the set's source. The upstream's memory is a child of `parent`. */
extern BifangUpstream *bifang_upstream_new(const BifangMirrorSet *set, MemoryContext parent);
/* Checks the slot when the upstream is new. Returns why it is lost, "" if there is none yet, or
 * NULL. */
extern const char *bifang_round_open(BifangRun *r);
/* Raises the error if the runner has asked for this mirror. Otherwise the mirror is tried again
 * later, after a pause that grows with its failures and with the time since `began`. */
extern void bifang_round_note_failure(const BifangRun *r, BifangMirror *m, const ErrorData *error,
									  TimestampTz began);
/* Is it of a lock, a conflict or a connection, so that another attempt may succeed? */
extern bool bifang_error_is_passing(const ErrorData *error);
/* Counts a failure, and sets the time of the next attempt. With `error` NULL the work begins, and
 * counts as failed until it has ended. */
extern void bifang_failures_add(BifangFailures *t, const ErrorData *error, TimestampTz began);
/* Brings the source's publication up to date with the mirrors. */
extern void bifang_round_publish(BifangRun *r);
/* For a warning that a process gives once for each table. `told` is a static list. */
extern bool bifang_is_first_time(List **told, Oid relid);
/* Calls `work`, and keeps its warnings for the mirror. */
extern void bifang_mirror_work(const BifangRun *r, Oid target, void (*work)(void *arg), void *arg);
/* The same in a subtransaction. Returns its error, or NULL. */
extern ErrorData *
bifang_mirror_attempt(const BifangRun *r, Oid target, void (*work)(void *arg), void *arg);

/* members.c */

/* `is_same`: neither the source's catalog nor the patterns have changed since the last time. */
extern void
bifang_members_reconcile(BifangMirrorSet *set, const BifangSourceTables *tables, bool is_same);
/* A mirror whose foreign table was dropped is made again. */
extern void bifang_members_check_targets(BifangMirrorSet *set);
/* Makes the lake table that has the source's name in the set's schema its mirror, if there is one.
 * The next copy replaces its rows. Raises if its owner would get rows that it may not read. */
extern void bifang_members_take_over(BifangMirrorSet *set, const BifangSourceTable *t);

/* exclude.c */

/* `column` is NULL to ask for the whole table. */
extern bool bifang_is_excluded(const BifangMirrorSet *set, const char *table, const char *column);
/* Raises for a pattern that is malformed, and warns of one that matches nothing. */
extern void bifang_exclude_check(const BifangMirrorSet *set, const BifangSourceTables *tables);
/* Warns of the excluded columns of a mirror that no round will alter. */
extern void bifang_exclude_check_ended(const BifangMirrorSet *set, const BifangMirror *m);
/* Warns of a column that no pattern names, and that stays out because others do. */
extern void bifang_exclude_warn(Oid target, const BfSourceColumn *c);
/* Marks the columns of the table that stay out. The mirror still has its former source. */
extern void
bifang_exclude_note(const BifangMirrorSet *set, BifangMirror *m, const BfSourceShape *now);
/* Is the column marked so, or newer than the marks? */
extern bool bifang_exclude_has_seen_out(const BifangMirror *m, int attnum);
/* String: the names of the columns that the mirror leaves out, apart from the set's patterns. */
extern List *bifang_exclude_left_out(BifangMirror *m);
/* Lets in the table and the columns that the call admits, unless a pattern excludes them. */
extern void bifang_exclude_admit(const BifangMirrorSet *set, BifangMirror *m);

/* follow.c */

/* Applies the mirror's changes, or holds them, or finds that it needs a copy. */
extern void bifang_follow_source(BifangRun *r, BifangMirror *m);
/* The mirror's source is gone. */
extern void bifang_follow_end(BifangRun *r, BifangMirror *m);
/* Alters the foreign tables for which the run has deferred that. */
extern void bifang_follow_finish(BifangRun *r);

/* initial_values.c */

/* Writes the initial values of the plan's new columns into the table, which has those columns.
 * Returns whether it has written rows. */
extern bool bifang_initial_values_write(const BifangRun *r, const BifangPlan *p, Oid relid);

/* copies.c */

/* Makes the copies that are due and are the runner's. False: no further pass is needed. */
extern bool bifang_copies_make(BifangRun *r);
/* Makes a step of the copier's copies. True: they are complete. Then the run holds
 * BIFANG_SET_STREAM, and has read the set again. */
extern bool bifang_copies_make_large(BifangRun *r);
/* The mirror needs a copy, which this run does not make. */
extern void bifang_copy_later(const BifangMirrorSet *set, BifangMirror *m);
/* The copier's mirrors begin again. */
extern void bifang_copies_cancel(const BifangMirrorSet *set);

/* read.c */

/* Reads a range of pages, and waits for a locked leaf as long as the runner may. */
extern void bifang_read_pages(const BifangRun *r, BifangPageRange *f);

/* Which rows of a source are read. Reading moves it on. */
typedef struct BifangSourceCursor
{
	const List *leaves;
	BifangRowAge age;
	int leaf; /* an index into the leaves; their number at the end */
	BlockNumber page;
	int64 bytes; /* of the table, that it has passed */
	/* It stops at the next page beyond `bytes_min` once that time has come, or beyond `bytes_max`.
	 */
	int64 bytes_min; /* 0: it stops only at the end */
	TimestampTz until;
	int64 bytes_max;
} BifangSourceCursor;

/* Calls `take` for each row under the upstream's snapshot. The columns of `shape` have their
 * targets. Returns the number of rows. */
extern int64
bifang_read_source(const BifangRun *r, const BfSourceShape *shape, BifangSourceCursor *at,
				   Relation target, BifangRowFn take, void *arg);

/* The same for rows in an inbox, under the shape's OID. Their texts are of the mirror's types. */
extern void bifang_read_rows(const BifangRun *r, const BfSourceShape *shape, BifangInbox *rows,
							 Relation target, BifangRowFn take, void *arg);

/* schema_calls.c */

/* Raises unless the current user may change the schema's set. Takes all its locks. */
extern BifangMirrorSet *bifang_set_take(Oid schema);
/* Deletes the set, and its slot and publication on the source. */
extern void bifang_set_end(BifangMirrorSet *set);
/* bifang.ingest() of one of its mirrors; `reload`: after a new copy. */
extern int64 bifang_set_ingest(Oid schema, Oid target, int64 at_most, bool reload);

/* single_calls.c */

/* Returns the table's set, and raises if the table is no single mirror. */
extern BifangMirrorSet *bifang_single_existing(Oid relid);

/* writers.c */

/* Waits as long as the runner may. Returns whether the writers of some entry have ended just now.
 */
extern bool bifang_writers_await(const BifangRun *r, const List *mirrors);
/* Returns the OIDs of the shape's leaves whose writers have not ended. */
extern List *
bifang_writers_left(const BifangRun *r, const BifangMirror *m, const BfSourceShape *shape);
/* Call it before the mirror takes the shape. Writers that are older may have its types' former
 * texts. */
extern void
bifang_writers_note_types(const BifangRun *r, BifangMirror *m, const BfSourceShape *shape);
/* Has this transaction changed the texts of a type of the mirror's source? Until its commit, new
 * writers have the former texts too. */
extern bool bifang_writers_need_commit(const BifangRun *r, BifangMirror *m);

/* dropped_partitions.c */

/* Forgets the kept rows if the mirror's option does not ask for them. */
extern void bifang_kept_rows_choose(BifangMirror *m);
/* Warns that changes of a dropped partition were not applied, if the mirror keeps such rows. */
extern void bifang_kept_rows_warn(Oid target);
extern bool bifang_mirror_keeps_rows(Oid target);
/* Reads the kept rows as rows of the plan's shape. Partitions that were dropped since the mirror's
 * shape are added to the plan's kept rows first. NULL: there are none. */
extern BifangInbox *bifang_kept_rows_take(BifangMirror *m, BifangPlan *p);
/* Call it before a leaf that is new to the mirror is copied. A leaf that comes back replaces its
 * kept rows. */
extern void bifang_kept_rows_admit(BifangPlan *p, Oid target, Oid leaf);
/* Writes the kept rows back after a copy. A row is left out if the source has its key, or without a
 * key an equal row. */
extern void
bifang_kept_rows_restore(const BifangRun *r, BifangInbox *rows, const BifangPlan *p, Oid relid);

/* limits.c */
typedef struct BifangValueLimits BifangValueLimits;

/* Prepares the mapping of a column's values. NULL: none of them is mapped. */
extern BifangValueLimits *bifang_value_limits(Form_pg_attribute att, BfBadValues how);
/* Returns the value itself if the lake can hold it, and otherwise its substitute. */
extern Datum bifang_value_map(const BifangValueLimits *l, Datum value, bool *isnull);
/* Is it a finite value that gets, or already is, the substitute of another value? */
extern bool bifang_value_is_limit(const BifangValueLimits *l, Datum value);

/* views.c */

/* The views that read the table, directly or through other views. Each comes after the views that
 * it reads. */
extern List *bifang_views_on(Oid relid);
/* Removes the dependencies of the views, which the caller has locked. Returns their definitions. */
extern List *bifang_views_detach(const List *views);
/* `retyped` has two OIDs for each column that has changed: its former type, and its new one. */
extern void bifang_views_attach(const List *views, const List *definitions, const List *retyped,
								const BifangPlan *p);
/* Would DROP COLUMN need CASCADE? */
extern bool bifang_column_is_used(Oid relid, AttrNumber attnum);

/* types.c */

/* Creates and alters the enums and collations that the columns of a schema's mirror need. Returns
 * whether a label was renamed. */
extern bool bifang_types_provide(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json);
/* Warns if the mirror lacks the column's type or collation, and so compares otherwise. */
extern void bifang_types_warn(const BifangMirrorSet *set, const BfSourceColumn *c);
/* Returns false if bifang_types_provide() would have nothing to do. */
extern bool bifang_types_may_change(const BifangMirrorSet *set, const BfSourceShape *shape);
/* Is it a user's own range or composite type? */
extern bool bifang_type_is_made_of_others(const BfSourceColumn *c);
/* `had` is the column's type so far, or InvalidOid. */
extern BifangColumnType
bifang_mirror_type(const BifangMirrorSet *set, const BfSourceColumn *c, bool is_key, Oid had);
/* The built-in type for a column of this database whose own type is in the way of a command. */
extern BifangColumnType bifang_builtin_type(const BifangMirrorSet *set, const BfSourceColumn *c);
/* Is it the type that a column of the mirror's stored shape has had? */
extern bool bifang_type_was_of_source(const BifangMirror *m, const BfSourceColumn *old, Oid typid);
/* Returns the type itself if it is no array. */
extern Oid bifang_element_of(Oid typid);
/* Returns one type for all whose values convert and compare alike, such as int and bigint. */
extern Oid bifang_type_family(Oid typid);

/* enums.c */

extern bool bifang_enum_is_copy(Oid typid);
/* The type with the name that the schema's copy of the enum is to have, or InvalidOid. */
extern Oid bifang_enum_named(Oid schema, const BfSourceType *type);
/* The schema's copy of the enum, or else `had` if that has its labels. InvalidOid: neither is
 * there. */
extern Oid bifang_enum_find(Oid schema, const BfSourceType *type, Oid had);
/* `had` has stood for the type so far, or is InvalidOid. Returns whether a label was renamed. */
extern bool bifang_enum_provide(Oid schema, const BfSourceColumn *c, Oid had, bool is_restored);
/* Has the source given the name that a label has in the shape to another label? */
extern bool bifang_labels_are_reused(const BifangRun *r, const BfSourceShape *shape);
extern void bifang_enum_rename_label(Oid typid, const char *from, const char *to);
/* Renames a copy that has the name which a table is to get. */
extern void bifang_enum_make_room(Oid schema, const char *name);
/* Gives a copy the column's labels. Returns whether one was renamed. */
extern bool bifang_enum_follow(Oid typid, const BfSourceColumn *c);

/* relabel.c */

/* Gives the rows the new names of their labels. The two columns are as in mirror/labels.h. */
extern void bifang_enum_relabel(Oid target, AttrNumber attnum, const BfSourceColumn *old,
								const BfSourceColumn *now);
/* Does so for the single mirrors that store the enum itself, before the command renames a label. */
extern void bifang_enum_relabel_singles(Oid typid, const AlterEnumStmt *command);
/* Does so for the mirrors that apply no changes, because their views get a new label at once.
 * `is_same`: the source's catalog has not changed since the last pass. False: a lock has put that
 * off, also for the views. Raises if it would be put off only for the rows. */
extern bool bifang_enums_relabel_idle(const BifangRun *r, bool is_same);

#endif
