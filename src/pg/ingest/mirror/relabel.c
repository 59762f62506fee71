/*
 * pg/ingest/mirror/relabel.c: gives the rows of mirrors the new names of an enum's labels.
 */
#include "pg/ingest/mirror/target.h"

#include "access/table.h"
#include "access/transam.h"
#include "catalog/objectaddress.h"
#include "catalog/pg_cast.h"
#include "catalog/pg_type.h"
#include "commands/comment.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"
#include "utils/tuplestore.h"

#include "iceberg/commit/relabeled.h"
#include "mirror/labels.h"
#include "pg/catalog/feeds.h"
#include "pg/ddl/columns/types_used.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/apply/writer.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/ingest/capture/shape.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/server/attempt.h"
#include "pg/server/cache.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"

static const char *
write_note(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_note_relabeled, a, t->ice);
}

/* Publishes the rows with the new names, so that time travel can tell earlier snapshots. */
static void
note_relabeled(Oid target)
{
	bifang_flush_own_rows(target);
	bifang_amend_all(target, "RENAME VALUE", &(BifangAmendment){.write = write_note});
}

/* The statement casts the column, and a mirror can have another owner than its enum. */
static void
check_casts(Oid target, Oid typid)
{
	bifang_foreach (const FormData_pg_cast, cast,
					bifang_system_rows(CastRelationId, InvalidOid, InvalidAttrNumber, InvalidOid))
		if ((bifang_element_of(cast->castsource) == typid ||
			 bifang_element_of(cast->casttarget) == typid) &&
			!has_privs_of_role(
				GetSysCacheOid1(TYPEOID, Anum_pg_type_typowner, ObjectIdGetDatum(typid)),
				bifang_relation_owner(target)))
			ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
							errmsg("cannot rename a label in mirror \"%s\", because another role's "
								   "type %s has a cast",
								   get_rel_name(target), format_type_be(typid)),
							errhint("Give the mirror and the type the same owner.")));
}

void
bifang_enum_relabel(Oid target, AttrNumber attnum, const BfSourceColumn *old,
					const BfSourceColumn *now)
{
	const BfLabeledColumn at = {
		bifang_qualified_name(target), quote_identifier(get_attname(target, attnum, false)),
		format_type_be_qualified(get_atttype(target, attnum)), bifang_written_columns(target)};
	const char *sql = BIFANG_TEXT(bf_labels_update_sql, old, now, &at);
	const Oid element = bifang_element_of(get_atttype(target, attnum));
	BifangIdentitySwitch before;

	if (sql[0] == '\0')
		return;
	if (element >= FirstNormalObjectId)
		check_casts(target, element);
	before = bifang_become_owner(target);
	(void) bifang_mirror_change(&(BifangSpiQuery){.sql = sql});
	if (type_is_enum(element))
		note_relabeled(target);
	bifang_become_again(before);
}

/* ---- single mirrors ---- */

static void
keep_row(void *rows, TupleTableSlot *row)
{
	tuplestore_puttupleslot(rows, row);
}

static void
write_rows(Relation rel, Tuplestorestate *rows)
{
	TupleDesc desc = CreateTupleDescCopy(RelationGetDescr(rel));
	TupleTableSlot *kept = MakeSingleTupleTableSlot(desc, &TTSOpsMinimalTuple);
	TupleTableSlot *row = MakeSingleTupleTableSlot(desc, &TTSOpsVirtual);
	BifangRowWriter *w = bifang_row_writer_begin(rel, &bifang_mirror_writes, BIFANG_WRITING_COPY);

	bifang_row_writer_allow_load(w, (double) tuplestore_tuple_count(rows));
	while (tuplestore_gettupleslot(rows, true, false, kept))
	{
		CHECK_FOR_INTERRUPTS();
		bifang_row_writer_put_again(w, ExecCopySlot(row, kept));
	}
	bifang_row_writer_end(w);
}

typedef struct Keeping
{
	Relation rel;
	Tuplestorestate *rows;
} Keeping;

static void
keep_rows(void *arg)
{
	const Keeping *k = arg;

	bifang_each_row(RelationGetRelid(k->rel), RelationGetDescr(k->rel), GetLatestSnapshot(), "true",
					keep_row, k->rows);
}

/* A value in memory has its label's OID. So the rows are read under the former name, and written
 * under the new one. Then the label gets the former name back, because the command expects it. */
static void
rewrite_single(Oid relid, Oid typid, const AlterEnumStmt *command)
{
	Relation rel = table_open(relid, AccessExclusiveLock);
	Tuplestorestate *rows = tuplestore_begin_heap(false, false, maintenance_work_mem);
	const BifangIdentitySwitch before = bifang_become_owner(relid);

	bifang_capture_fix_settings();
	bifang_read_newest_rows();
	bifang_with_unchecked_rows(keep_rows, &(Keeping){rel, rows});
	bifang_delete_all_rows(rel, &bifang_mirror_writes);
	bifang_enum_rename_label(typid, command->oldVal, command->newVal);
	write_rows(rel, rows);
	CacheInvalidateRelcache(rel); /* plans may have the label's text */
	bifang_enum_rename_label(typid, command->newVal, command->oldVal);
	note_relabeled(relid);
	bifang_become_again(before);
	tuplestore_end(rows);
	table_close(rel, NoLock);
}

void
bifang_enum_relabel_singles(Oid typid, const AlterEnumStmt *command)
{
	List *mirrors = NIL;

	bifang_foreach (const ObjectAddress, column,
					type_is_enum(typid) ? bifang_columns_of_type(typid, bifang_is_single_mirror)
										: NIL)
		mirrors = list_append_unique_oid(mirrors, column->objectId);
	bifang_foreach_oid (relid, mirrors)
		rewrite_single(relid, typid, command);
}

/* ---- the mirrors of a schema ---- */

typedef struct Relabeling
{
	const BifangRun *run;
	BifangMirror *mirror;
	List *shapes; /* of all the source's tables */
} Relabeling;

/* A column of the enum that the type of `old` is a copy of, or NULL. After a restore, the OIDs in
 * the comment may be those of another enum. */
static const BfSourceColumn *
original_of(const Relabeling *x, const BfSourceColumn *old, Oid typid)
{
	const BifangMirrorSet *set = x->run->set;
	const char *comment =
		bifang_enum_is_copy(typid, set->owner) ? GetComment(typid, TypeRelationId, 0) : NULL;

	bifang_foreach (const BfSourceShape, shape, comment != NULL ? x->shapes : NIL)
		for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
			if (bf_labels_are_of(comment, c) &&
				(!x->mirror->has.by_names || bf_labels_share_a_part(old, c) ||
				 bifang_enum_named(set, &c->own_type) == typid))
				return c;
	return NULL;
}

static AttrNumber
target_of(const BifangMirror *m, const BfSourceColumn *c)
{
	return (AttrNumber) (m->has.by_names ? get_attnum(m->target, c->name) : c->target);
}

/* Do the mirror's views have a new label that its rows lack? */
static bool
is_split(const BifangMirrorSet *set, BifangMirror *m)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);

	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
	{
		const Oid typid = bifang_element_of(get_atttype(m->target, target_of(m, c)));

		if (bifang_enum_is_copy(typid, set->owner) &&
			bf_labels_are_newer(GetComment(typid, TypeRelationId, 0), c))
			return true;
	}
	return false;
}

static void
relabel_mirror(void *arg)
{
	Relabeling *x = arg;
	BifangMirror *m = x->mirror;
	const BfSourceShape *shape = bifang_mirror_shape(m);
	Datum stored = m->has.stored;

	for (int i = 0; i < shape->n_columns; i++)
	{
		const BfSourceColumn *old = &shape->columns[i];
		const AttrNumber attnum = target_of(m, old);
		const Oid typid = bifang_element_of(get_atttype(m->target, attnum));
		const BfSourceColumn *now = old->own_type.is_enum ? original_of(x, old, typid) : NULL;

		if (now == NULL || bf_labels_are_current(old, now))
			continue;
		/* The copier may be replacing the rows already. */
		if (m->state == BIFANG_MIRROR_COPYING || x->run->runner == BIFANG_RUNNER_FOLLOWER)
			bifang_capture_set("lock_timeout", "100ms");
		(void) bifang_enum_follow(x->run->set, typid, now);
		bifang_target_lock(x->run, list_make1_oid(m->target), RowExclusiveLock);
		bifang_enum_relabel(m->target, attnum, old, now);
		stored = bifang_shape_with(stored, i, "row_facts", BIFANG_TEXT(bf_labels_json, now));
	}
	if (stored == m->has.stored)
		return;
	/* A copier knows only the former shape, and would rename the labels of kept rows once more.
	 * Held changes have the former labels. */
	if (bifang_mirror_takes_changes(m))
		bifang_mirror_set_state(x->run->set, m, BIFANG_MIRROR_OUTDATED);
	m->is_changed = true;
	m->has.stored = stored;
	m->has.shape = NULL;
}

/* Returns the error of a lock that is in the way, or NULL. After another failure, a mirror that is
 * still to be copied gets the labels from its copy. */
static const ErrorData *
try_mirror(Relabeling *x, BifangMirror *m, bool is_same)
{
	const TimestampTz now = GetCurrentTimestamp();
	const bool has_ended = m->state == BIFANG_MIRROR_DROPPED || m->state == BIFANG_MIRROR_LEFT_OUT;
	const bool is_retried = has_ended && m->trouble.failures > 0 && m->trouble.retry_at <= now;
	const ErrorData *error;

	if (m->state == BIFANG_MIRROR_FOLLOWING || (m->state == BIFANG_MIRROR_WAITING && m->ends) ||
		(is_same && !is_retried && (bifang_mirror_takes_changes(m) || !m->is_changed)) ||
		bifang_mirror_shape(m) == NULL)
		return NULL;
	bifang_foreach (const BifangSourceTable, t, x->shapes == NIL ? x->run->tables->all : NIL)
		x->shapes = lappend(x->shapes, bifang_shape_parse(t->json));
	x->mirror = m;
	error = bifang_attempt(relabel_mirror, x);
	if (error != NULL && (error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE ||
						  error->sqlerrcode == ERRCODE_T_R_DEADLOCK_DETECTED))
		return error;
	if (has_ended && error != NULL)
		bifang_round_note_failure(x->run, m, error, now);
	else if (is_retried)
		m->trouble = (BifangFailures){0};
	m->is_changed |= is_retried;
	return NULL;
}

/* A mirror that was locked is tried again when the others have given the enums their labels. */
bool
bifang_enums_relabel_idle(const BifangRun *r, bool is_same)
{
	Relabeling x = {r};
	List *locked = NIL;
	bool is_done = true;

	bifang_foreach (BifangMirror, m, r->set->mirrors)
		if (try_mirror(&x, m, is_same) != NULL)
			locked = lappend(locked, m);
	bifang_foreach (BifangMirror, m, locked)
	{
		const ErrorData *error = try_mirror(&x, m, false);

		if (error != NULL && is_split(r->set, m))
			ereport(ERROR,
					(errcode(error->sqlerrcode),
					 errmsg("mirror \"%s\" is locked, so its rows cannot get a renamed label",
							get_rel_name(m->target)),
					 errhint("The mirrors go on when its copy, or the transaction that has "
							 "changed it, has ended.")));
		is_done &= error == NULL;
	}
	return is_done;
}
