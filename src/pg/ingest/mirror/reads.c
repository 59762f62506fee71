/*
 * pg/ingest/mirror/reads.c: a mirror may be late, but gives no state that its source did not have.
 *
 * The check runs when a statement starts, and so before any scan, cache or look-up can answer. It
 * reads the mirrors' recorded states under the statement's snapshot, which also selects their rows.
 */
#include "postgres.h"

#include "access/sysattr.h"
#include "catalog/pg_class.h"
#include "utils/lsyscache.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/ddl/options/table_options.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/hooks.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/mirror/positions.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

/* ---- one mirror ---- */

static void
refuse(Oid target, const BifangCause *cause)
{
	ereport(ERROR,
			(errcode(cause->passes ? ERRCODE_T_R_SERIALIZATION_FAILURE
								   : ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("cannot read mirror \"%s\": %s", get_rel_name(target), cause->alert.message),
			 errdetail("The result could differ from the source's."),
			 errhint("%s", cause->alert.hint)));
}

static void
refuse_snapshot(Oid target)
{
	refuse(target,
		   &(BifangCause){
			   .alert = {NULL, "it was not in step with its source when the snapshot was taken",
						 "Try again in a new transaction."},
			   .passes = true});
}

/* A plan names no columns of a partition, so all count. */
static bool
reads_column(const PlannedStmt *stmt, Oid relid, AttrNumber attnum)
{
	bool is_named = false;

	bifang_foreach (const BifangNeededPrivileges, p, bifang_needed_privileges(stmt))
	{
		if (p->relid != relid)
			continue;
		if (bms_is_member(attnum - FirstLowInvalidHeapAttributeNumber, p->selectedCols) ||
			bms_is_member(InvalidAttrNumber - FirstLowInvalidHeapAttributeNumber, p->selectedCols))
			return true;
		is_named = true;
	}
	return !is_named;
}

/* A second name has columns of its own. One whose field is not known counts. */
static bool
reads_through(const PlannedStmt *stmt, Oid relid, Oid target, AttrNumber attnum)
{
	const char *name;

	if (relid == target)
		return reads_column(stmt, relid, attnum);
	for (AttrNumber i = 1; (name = get_attname(relid, i, true)) != NULL; i++)
	{
		int32 field;

		if (get_attnum(relid, name) != i || !reads_column(stmt, relid, i))
			continue;
		field = bifang_field_of_column(relid, i);
		if (field == 0 || field == bifang_field_of_column(target, attnum))
			return true;
	}
	return false;
}

/* Returns the first cause that concerns the statement's reads of `relid`, or NULL. */
static const BifangCause *
cause_for(const PlannedStmt *stmt, Oid relid, BifangMirror *m)
{
	bifang_foreach (const BifangCause, cause, m != NULL ? bifang_open_causes(m) : NIL)
		if (OidIsValid(cause->view) ? list_member_oid(stmt->relationOids, cause->view)
									: cause->attnum == InvalidAttrNumber ||
										  reads_through(stmt, relid, m->target, cause->attnum))
			return cause;
	return NULL;
}

/* Returns the mirror whose rows the foreign table shows, or NULL. Every mirror is read-only, and so
 * is a second name for its lake table. */
static BifangMirror *
mirror_behind(Oid relid, Snapshot snap)
{
	BifangMirror *m;
	BifangOptions o;
	Oid writer;

	if (bifang_table_option(relid, "read_only") == NULL || !bifang_binding_options(relid, &o) ||
		!bifang_options_show_present(&o))
		return NULL;
	if ((m = bifang_mirror_seen(relid, snap)) != NULL)
		return m;
	if (bifang_is_mirror(relid))
		refuse_snapshot(relid);
	writer = bifang_writer_behind(relid);
	return OidIsValid(writer) ? bifang_mirror_seen(writer, snap) : NULL;
}

/* ---- readers ---- */

static void
check_tables(const PlannedStmt *stmt, Snapshot snap, const List *relids)
{
	List *mirrors = NIL;

	bifang_foreach_oid (relid, relids)
	{
		BifangMirror *m = mirror_behind(relid, snap);
		const BifangCause *cause = cause_for(stmt, relid, m);

		if (cause != NULL && cause_for(stmt, relid, bifang_mirror_of(m->target)) == NULL)
			refuse_snapshot(m->target);
		if (cause != NULL)
			refuse(m->target, cause);
		if (m != NULL)
			mirrors = lappend(mirrors, m);
	}
	if (mirrors != NIL)
		bifang_positions_check(snap, mirrors);
}

/* A backup must not fail. It has the recorded states too, so its mirrors fail in the same way. */
void
bifang_mirrors_check_statement(const PlannedStmt *stmt, Snapshot snap)
{
	BifangScratch scratch;
	List *relids = NIL;

	bifang_foreach (const RangeTblEntry, rte, stmt->rtable)
		if (rte->rtekind == RTE_RELATION && rte->relkind == RELKIND_FOREIGN_TABLE)
			relids = lappend_oid(relids, rte->relid);
	if (relids == NIL || bifang_mirrors_are_running() || bifang_reads_unchecked_rows() ||
		bifang_is_dumping())
		return;
	scratch = bifang_scratch_begin("bifang mirror states");
	list_sort(relids, list_oid_cmp);
	list_deduplicate_oid(relids);
	check_tables(stmt, snap, relids);
	bifang_scratch_end(scratch);
	list_free(relids);
}

/* An engine may read any column, and none of this database's views. */
void
bifang_mirror_check_load(Oid relid)
{
	const BifangCause *cause =
		OidIsValid(relid) ? cause_for(&(PlannedStmt){T_PlannedStmt}, relid, bifang_mirror_of(relid))
						  : NULL;

	if (cause != NULL)
		refuse(relid, cause);
}
