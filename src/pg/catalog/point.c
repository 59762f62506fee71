/*
 * pg/catalog/point.c: see point.h.
 */
#include "pg/catalog/point.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "datatype/timestamp.h"
#include "optimizer/optimizer.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/table/history.h"
#include "io/identity.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/neighbours.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/archive.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/catalog_reads.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/travel.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"
#include "pg/server/preload.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/server/walkers.h"

#define PARQUET_HINT "To read plain Parquet files, add the option format 'parquet'."

/* With the commits of other engines, where an outside catalog has them. */
static const char *
view_of(const BifangOptions *o, const BifangLakeTable *row, Snapshot snap, bool newest)
{
	return bifang_options_outside(o) && !o->local_only
			   ? bifang_catalog_reads(o)->view(o, row, snap, newest)
			   : row->metadata_location;
}

static bool
may_name_files(const char *location)
{
	BifangFileId id;

	return strpbrk(location, "*?[") != NULL || bifang_file_id(location, &id);
}

static const char *
find_metadata(const BifangOptions *o, Snapshot snap)
{
	BifangLakeTable lake;
	BfArena *a;
	const char *found;
	BfError err;
	BfStatus status;

	if (o->location == NULL)
		return bifang_catalog_lookup(o, snap, &lake) ? lake.metadata_location : NULL;
	if (!bf_is_uri(o->location) && bifang_has_parquet_magic(bf_file_ref(NULL, o->location), DEBUG1))
		ereport(ERROR, (errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
						errmsg("\"%s\" is a Parquet file, not an Iceberg table",
							   bifang_shown(o->location)),
						errhint(PARQUET_HINT)));
	a = bifang_arena(CurrentMemoryContext, "metadata path", BIFANG_ARENA_MAX_METADATA);
	bf_error_clear(&err);
	status = bf_ice_find_metadata(a, bifang_store_of(o), o->location, &found, &err);
	if (status == BF_ERR_NOTFOUND)
		found = NULL;
	else
		BIFANG_CHECK(status, &err);
	found = found == NULL ? NULL : pstrdup(found);
	bifang_arena_free(a);
	return found;
}

const char *
bifang_metadata_path(const BifangOptions *o, Snapshot snap)
{
	BifangLakeTable row;
	const char *found;
	char *key;
	Size n;

	if (bifang_options_built_in(o))
		bifang_require_preloading("lake tables");
	/* The catalog of this database is read under the snapshot itself. */
	if (o->location == NULL && !o->remote_catalog)
		return bifang_catalog_lookup(o, snap, &row) ? view_of(o, &row, snap, false) : NULL;
	key = o->location != NULL
			  ? psprintf("lake %s",
						 bf_file_key_name(bifang_store_of(o), o->location, &(BfFileKey){0}))
			  : psprintf("lake %u %u %s.%s", o->serverid, o->userid, o->ns == NULL ? "" : o->ns,
						 o->table == NULL ? "" : o->table);
	found = bifang_pin_get(snap, key, &n);
	if (found != NULL)
		return pnstrdup(found, n);
	found = find_metadata(o, snap);
	if (found != NULL)
		bifang_pin_put(snap, key, found, strlen(found));
	return found;
}

BfIceAt
bifang_point_wanted(const BifangOptions *o)
{
	const BifangTravel travel = bifang_travel_of(o);
	const char *snapshot = o->as_of_snapshot != NULL ? o->as_of_snapshot : travel.snapshot;
	const char *timestamp = o->as_of_timestamp != NULL ? o->as_of_timestamp : travel.timestamp;
	const char *ref = o->ref != NULL ? o->ref : travel.ref;
	BfIceAt at = {.kind = BF_ICE_AT_CURRENT};

	if (bifang_travel_is_past(travel))
		bifang_travel_check_allowed(o);
	if ((travel.snapshot != NULL) + (travel.timestamp != NULL) + (travel.ref != NULL) > 1)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("more than one of bifang.as_of_snapshot, bifang.as_of_timestamp and "
							   "bifang.ref is set"),
						errhint("RESET all but one of them.")));
	if (ref != NULL)
	{
		at.kind = BF_ICE_AT_REF;
		at.ref = bifang_to_utf8(ref);
	}
	else if (snapshot != NULL)
	{
		at.kind = BF_ICE_AT_SNAPSHOT;
		at.snapshot_id = DatumGetInt64(DirectFunctionCall1(int8in, CStringGetDatum(snapshot)));
	}
	else if (timestamp != NULL)
	{
		TimestampTz t = DatumGetTimestampTz(
			DirectFunctionCall3(timestamptz_in, CStringGetDatum(timestamp),
								ObjectIdGetDatum(InvalidOid), Int32GetDatum(-1)));

		if (TIMESTAMP_IS_NOEND(t))
			return at;
		at.kind = BF_ICE_AT_TIME;
		at.time_ms =
			TIMESTAMP_IS_NOBEGIN(t) ? PG_INT64_MIN : t / 1000 - (t % 1000 < 0) + BIFANG_UNIX_MSECS;
	}
	return at;
}

/* Only such a test contradicts NOT NULL. */
static bool
tests_null(Node *node, void *arg)
{
	if (node == NULL || IsA(node, NullTest) || IsA(node, BooleanTest))
		return node != NULL;
	return IsA(node, Query) ? query_tree_walker((Query *) node, tests_null, arg, 0)
							: expression_tree_walker(node, tests_null, arg);
}

static bool
is_not_strict(Oid function, void *arg)
{
	return !func_strict(function);
}

/* Can a NULL in a column turn a condition from true to false, or from false to true? */
static bool
reacts_to_null(Node *node, void *arg)
{
	if (node == NULL)
		return false;
	switch (nodeTag(node))
	{
		case T_Query: return query_tree_walker((Query *) node, reacts_to_null, arg, 0);
		case T_NullTest:
		case T_BooleanTest:
		case T_DistinctExpr:
		case T_NullIfExpr:
		case T_CoalesceExpr:
		case T_MinMaxExpr:
		case T_CaseExpr:
		case T_RowExpr: return true;
		case T_ArrayExpr: return contain_var_clause(node);
		case T_Aggref:
		case T_WindowFunc: return expression_tree_walker(node, reacts_to_null, arg);
		default:
			return check_functions_in_node(node, is_not_strict, NULL) ||
				   expression_tree_walker(node, reacts_to_null, arg);
	}
}

/* Could the query ask for a row that breaks a constraint only because a value was read as NULL? */
static bool
nulls_may_break(const TupleConstr *c, List *query)
{
	if (c->has_not_null && (query == NIL || tests_null((Node *) query, NULL)))
		return true;
	for (int i = 0; i < c->num_check; i++)
		if (reacts_to_null(stringToNode(c->check[i].ccbin), NULL))
			return query == NIL || reacts_to_null((Node *) query, NULL);
	return false;
}

static bool
has_unchecked_rows(const BifangOptions *o)
{
	BifangLakeTable row;

	if (!bifang_options_show_present(o) || o->ns == NULL || o->table == NULL)
		return false;
	return bifang_options_outside(o) ||
		   (bifang_suspects_exist(SnapshotSelf) && bifang_find_named(o, &row) &&
			bifang_suspects(row.id, SnapshotSelf, &(int64){0}) != NIL);
}

bool
bifang_may_break_constraints(Oid relid, List *query)
{
	Relation rel = relation_open(relid, NoLock);
	const TupleConstr *c = CreateTupleDescCopyConstr(RelationGetDescr(rel))->constr;
	const bool has_constraint = c != NULL && (c->has_not_null || c->num_check > 0);
	const bool has_bounds = rel->rd_rel->relispartition;
	BifangOptions o;

	relation_close(rel, NoLock);
	if (!has_constraint && !has_bounds)
		return false;
	bifang_options_get(relid, &o);
	/* UPDATE and DELETE must find the violating rows that no commit's check has kept out. */
	if ((has_bounds || c->num_check > 0 || nulls_may_break(c, query)) && has_unchecked_rows(&o))
		return true;
	if (!has_constraint && !bifang_travel_is_on())
		return false;
	/* The writer does not check a second name's constraints. */
	if (has_constraint && bifang_is_second_name(&o, &(BifangLakeTable){0}))
		return true;
	return (has_constraint &&
			(o.bad_records == BF_BAD_NULL || o.out_of_range == BF_RANGE_NULL ||
			 o.invalid_text == BF_INVALID_TEXT_NULL || o.bad_members == BF_BAD_MEMBER_NULL ||
			 o.missing_columns != BF_MISSING_ERROR) &&
			nulls_may_break(c, query)) ||
		   (o.format->lake && (bifang_point_wanted(&o).kind != BF_ICE_AT_CURRENT ||
							   o.changes_since != NULL || bifang_travel_is_on()));
}

int64
bifang_point_table_id(const BifangOptions *o, const char *metadata_path, Snapshot snap)
{
	BifangLakeTable row;
	const bool is_known = bifang_options_own(o)
							  ? bifang_catalog_lookup(o, snap, &row)
							  : bifang_catalog_table_at(metadata_path, snap, &row);

	return is_known ? row.id : 0;
}

/* The archived snapshot for a point that the metadata lacks; NULL if there is no better one. */
static const BfIceArchived *
find_archived(const BifangOptions *o, const BfIceAt *at, const BifangPoint *p, bool is_thinned,
			  Snapshot snap)
{
	const int64 table_id = bifang_point_table_id(o, p->metadata_path, snap);
	const BfIceArchived *found;

	if (at->kind == BF_ICE_AT_SNAPSHOT)
		return bifang_archive_by_id(table_id, at->snapshot_id, snap);
	found = at->kind == BF_ICE_AT_TIME ? bifang_archive_at(table_id, at->time_ms, snap) : NULL;
	if (found == NULL || at->time_ms < found->replaced_ms)
		return found;
	return is_thinned && found->sequence_number > p->at.main->sequence_number &&
				   bf_ice_archived_is_on_main(p->table->metadata, found)
			   ? found
			   : NULL;
}

BIFANG_NORETURN static void
refuse_time(const BifangOptions *o, const BfIceMetadata *m, const char *why)
{
	int64 earliest = PG_INT64_MAX;

	for (int32 i = 0; i < m->snapshots.n; i++)
		if (!bf_ice_is_of_bifang(&m->snapshots.all[i]))
			earliest = Min(earliest, m->snapshots.all[i].timestamp_ms);
	ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
					errmsg("cannot travel back in table \"%s\": %s", get_rel_name(o->relid), why),
					earliest != PG_INT64_MAX
						? errdetail("Its earliest snapshot is of %s.", bifang_time_text(earliest))
						: errdetail("It has not been flushed yet."),
					errhint("bifang.history() lists the times that can be read.")));
}

void
bifang_point_refuse_unborn(const BifangOptions *o, const BifangPoint *p)
{
	refuse_time(o, p->table->metadata, "the table had no snapshot at that time");
}

/* True if main's first snapshot came after that time. One with a parent is not the first. */
static bool
begins_after(const BfIceMetadata *m, int64 ms)
{
	bool has_first = bf_ice_ref(m, BF_ICE_BRANCH_MAIN) == NULL && m->snapshot_log.n == 0;

	for (int32 i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];

		if (bf_ice_is_of_bifang(s))
			continue;
		if (s->timestamp_ms <= ms)
			return false;
		has_first |= s->parent_id == -1;
	}
	return has_first;
}

/* Only tables that can be read through a parent qualify. scan/read/past.c refuses them elsewhere.
 */
static bool
is_unborn_member(const BifangOptions *o, const BifangPoint *p, int64 ms, Snapshot snap)
{
	return bifang_travel_of(o).timestamp != NULL && bifang_options_own(o) &&
		   (has_superclass(o->relid) || has_subclass(o->relid)) &&
		   begins_after(p->table->metadata, ms) &&
		   bifang_archive_at(bifang_point_table_id(o, p->metadata_path, snap), ms, snap) == NULL;
}

static BifangHistory
history_of(const BifangOptions *o, const BifangPoint *p, Snapshot snap)
{
	return (BifangHistory){
		o->relid, p->table->metadata,
		bifang_archive_list(bifang_point_table_id(o, p->metadata_path, snap), snap)};
}

/* What was found for a point of the history. */
typedef struct Finding
{
	BfStatus status;
	BfError err;
	bool is_archived;
	bool is_thinned; /* the snapshot of the wanted time is gone, and an earlier one was found */
	bool is_half;	 /* the snapshot has the deletes of a flush without its new rows */
} Finding;

/* Looks for the point in the table's metadata, and then in its archive. */
static void
resolve(MemoryContext cxt, const BifangOptions *o, const BfIceAt *at, Snapshot snap, BifangPoint *p,
		Finding *f)
{
	const BfIceMetadata *m = p->table->metadata;
	const BfIceArchived *archived = NULL;

	f->status = bf_ice_at_resolve(p->table, at, &p->at, &f->err);
	if (f->status == BF_OK && at->kind == BF_ICE_AT_TIME)
		f->is_thinned = bf_ice_was_thinned(m, p->at.main, at->time_ms);
	if (f->status == BF_OK && p->at.past && !p->at.is_private && !f->is_thinned)
		f->is_half = bf_ice_is_half(m, p->at.main);
	if (f->status == BF_ERR_NOTFOUND || f->is_thinned)
		archived = find_archived(o, at, p, f->is_thinned, snap);
	if (archived == NULL)
		return;
	bf_error_clear(&f->err);
	f->status =
		bf_ice_archived_point(bifang_arena(cxt, "archived snapshot", BIFANG_ARENA_MAX_METADATA),
							  p->table, archived, &p->at, &f->err);
	f->is_archived = true;
	f->is_thinned = f->is_thinned && at->time_ms >= archived->replaced_ms;
	f->is_half = f->status == BF_OK && archived->is_step && bf_ice_changes(p->at.main) > 0;
}

BIFANG_NORETURN static void
refuse_point(const BifangOptions *o, const BfIceAt *at, Snapshot snap, const BifangPoint *p,
			 Finding *f)
{
	BifangHistory history;

	if (f->status == BF_ERR_NOTFOUND && !f->is_archived && at->kind == BF_ICE_AT_TIME)
		refuse_time(o, p->table->metadata, f->err.text);
	if (f->status != BF_OK)
		BIFANG_CHECK(bf_error_object(&f->err, p->metadata_path), &f->err);
	history = history_of(o, p, snap);
	if (f->is_half)
		bifang_refuse_half(&history, p->at.main);
	bifang_refuse_thinned(&history, p->at.main, at->time_ms);
}

/* Completes a point that has its metadata file, its table, and `current` of that file. Returns
 * false if the history lacks the point and `missing_ok` is set. */
static bool
find_point(MemoryContext cxt, const BifangOptions *o, Snapshot snap, bool missing_ok,
		   BifangPoint *p)
{
	const BfIceAt at = bifang_point_wanted(o);
	Finding f = {0};

	Assert(p->metadata_path != NULL);
	if (at.kind != BF_ICE_AT_CURRENT || o->changes_since != NULL)
		bifang_require_preloading("time travel");
	p->newest = at.kind == BF_ICE_AT_CURRENT;
	p->current = p->current && p->newest;
	if (p->table == NULL)
		p->table =
			bifang_lake_table_mapped(cxt, bifang_store_of(o), p->metadata_path, o->location_map);
	if (snap == NULL && !p->newest)
		snap = GetActiveSnapshot();
	resolve(cxt, o, &at, snap, p, &f);
	if (f.status == BF_OK && !f.is_thinned && !f.is_half)
		return true;
	if (f.status == BF_ERR_NOTFOUND && at.kind == BF_ICE_AT_TIME &&
		is_unborn_member(o, p, at.time_ms, snap))
	{
		p->at = (BfIcePoint){.schema = p->table->schema, .past = true};
		return true;
	}
	if (!missing_ok || (f.status != BF_OK && f.status != BF_ERR_NOTFOUND))
		refuse_point(o, &at, snap, p, &f);
	return false;
}

void
bifang_point_of(MemoryContext cxt, const BifangOptions *o, const char *metadata_path, bool current,
				BifangPoint *out)
{
	*out = (BifangPoint){.metadata_path = metadata_path, .current = current};
	(void) find_point(cxt, o, NULL, false, out);
}

/* The metadata file, NULL = there is none, and the row of this database's catalog. A table that is
 * found by its location, or in another catalog, may stand in this one all the same. */
static const char *
find_table(const BifangOptions *o, Snapshot snap, bool *known, BifangLakeTable *row)
{
	const char *path;

	if (bifang_options_built_in(o))
		bifang_require_preloading("lake tables");
	if (bifang_options_own(o))
	{
		*known = bifang_catalog_lookup(o, snap, row);
		return *known ? row->metadata_location : NULL;
	}
	path = bifang_metadata_path(o, snap);
	*known = path != NULL && bifang_catalog_table_at(path, snap, row);
	return path;
}

/* Other engines remove old metadata without asking who reads it. The newer one does not go with
 * this snapshot, so the second try is that of the transaction. A store is not asked, because that
 * would cost every query a request. */
static void
check_not_overtaken(const BifangOptions *o, const char *path)
{
	BfPathInfo info;
	BfError err = {0};
	Snapshot snap;
	const char *now;

	if (bf_is_uri(path) || bifang_host()->stat(bifang_host(), path, &info, &err) != BF_OK ||
		info.kind != BF_PATH_MISSING || IsInParallelMode())
		return;
	snap = RegisterSnapshot(GetLatestSnapshot());
	now = find_metadata(o, snap);
	UnregisterSnapshot(snap);
	if (now != NULL && strcmp(now, path) != 0)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("metadata file \"%s\" was replaced and removed meanwhile",
							   bifang_shown(path)),
						errhint("Run the transaction again.")));
}

BIFANG_NORETURN static void
refuse_missing(const BifangOptions *o, const char *catalog)
{
	const char *hint = bifang_dropped_hint(o, catalog);

	bifang_refuse_if_newer(o);
	if (hint == NULL)
		hint = bifang_restoring_hint(o->relid);
	ereport(ERROR, (errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
					errmsg("lake table \"%s.%s\" does not exist in catalog \"%s\"",
						   o->ns == NULL ? "" : o->ns, o->table == NULL ? "" : o->table, catalog),
					hint != NULL ? errhint("%s", hint) : 0));
}

static bool
open_point(MemoryContext cxt, const BifangOptions *o, Snapshot snap, bool missing_ok,
		   BifangPoint *out)
{
	MemoryContext old = MemoryContextSwitchTo(cxt);
	BifangLakeTable row = {0};
	bool known;
	bool current;
	bool is_found;
	const BfIceTable *table;
	const char *viewed;
	const char *path = find_table(o, snap, &known, &row);

	if (path == NULL && o->location != NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
						errmsg("there is no Iceberg table at \"%s\"", o->location),
						may_name_files(o->location) ? errhint(PARQUET_HINT) : 0));
	if (path == NULL)
		refuse_missing(o, bifang_options_own(o) ? row.catalog : o->catalog_name);
	table = bifang_lake_table_cached(cxt, bifang_store_of(o), path, o->location_map);
	if (table == NULL)
		check_not_overtaken(o, path);
	current = known ? strcmp(path, row.metadata_location) == 0 : o->location == NULL;
	viewed = bifang_options_own(o)
				 ? view_of(o, &row, snap, bifang_point_wanted(o).kind == BF_ICE_AT_CURRENT)
				 : path;
	*out = (BifangPoint){.metadata_path = viewed,
						 .table = strcmp(viewed, path) == 0 ? table : NULL,
						 .current = current};
	is_found = find_point(cxt, o, snap, missing_ok, out);
	if (bifang_options_own(o))
		bifang_catalog_check_kind(o, &row, out->table->metadata);
	if (known)
	{
		bifang_catalog_check_uuid(&row, out->table->metadata->uuid);
		out->table_id = row.id;
	}
	MemoryContextSwitchTo(old);
	return is_found;
}

void
bifang_point_open(MemoryContext cxt, const BifangOptions *o, Snapshot snap, BifangPoint *out)
{
	(void) open_point(cxt, o, snap, false, out);
}

bool
bifang_point_try_open(MemoryContext cxt, const BifangOptions *o, Snapshot snap, BifangPoint *out)
{
	return open_point(cxt, o, snap, true, out);
}

BifangThinAge
bifang_thin_age(const BifangOptions *o)
{
	return (BifangThinAge){o->thin_age > 0 ? o->thin_age : bifang_worker_thin_age_s,
						   o->thin_age > 0};
}
