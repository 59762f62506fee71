/*
 * pg/dml/change/guard.c: commits of other engines against deletes and rows that they cannot know
 * of.
 *
 * Who rewrites a file copies the rows that only PostgreSQL knows to be deleted, and they would be
 * back. Every commit of theirs is an UPDATE of bifang.iceberg_tables, so a trigger lets the pending
 * changes follow their rows in that transaction (displaced_rows.c), and refuses a commit that
 * changes one of those rows. Appends neither wait nor fail. Our own commits fire no trigger.
 *
 * A second trigger keeps the boundary between main and the log (iceberg/table/boundary.h), refuses
 * rollbacks that bring rows back (rollback.c) and schemas that unflushed rows may not fit, and lets
 * their DROP TABLE wait for our writers as ours does.
 */
#include "postgres.h"

#include "commands/trigger.h"
#include "executor/spi.h"
#include "fmgr.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "iceberg/serve/validate.h"
#include "iceberg/table/boundary.h"
#include "iceberg/table/columns.h"
#include "iceberg/table/history.h"
#include "iceberg/table/late_files.h"
#include "iceberg/table/other_commits.h"
#include "lake/maintain/commit_marker.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/tables/tables.h"
#include "pg/catalog/write_guard.h"
#include "pg/dml/change/displaced_rows.h"
#include "pg/dml/change/rollback.h"
#include "pg/dml/change/turn.h"
#include "pg/scan/read/taken.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/witness.h"
#include "pg/table/table.h"
#include "pg/table/unpublished.h"

PG_FUNCTION_INFO_V1(bifang_guard_deletes);
PG_FUNCTION_INFO_V1(bifang_guard_log);

#define RETRY_HINT \
	"Load the table again, and repeat the statement. Through JDBC, call bifang.flush() first."

static char *
column_of(const TriggerData *data, HeapTuple tuple, const char *name)
{
	TupleDesc desc = RelationGetDescr(data->tg_relation);

	return SPI_getvalue(tuple, desc, SPI_fnumber(desc, name));
}

/* NULL = it is no file here. */
static const char *
metadata_of(const TriggerData *data, HeapTuple tuple)
{
	const char *location = column_of(data, tuple, "metadata_location");

	return location == NULL ? NULL : bifang_catalog_find_path(location);
}

/* The row before the engine's change. */
static BifangLakeTable
old_row(const TriggerData *data)
{
	HeapTuple tuple = data->tg_trigtuple;

	return (BifangLakeTable){.id = pg_strtoint64(column_of(data, tuple, "table_id")),
							 .uuid = column_of(data, tuple, "table_uuid"),
							 .catalog = column_of(data, tuple, "catalog_name"),
							 .ns = column_of(data, tuple, "table_namespace"),
							 .name = column_of(data, tuple, "table_name"),
							 .metadata_location = metadata_of(data, tuple)};
}

static List *
touched_now(int64 table_id)
{
	return bifang_touched(bifang_changes_pending(table_id, NULL, false));
}

/* TRUNCATE has no record that copies of single rows could depend on. */
static bool
truncates_single_rows(const BifangFollowed *followed)
{
	bifang_foreach (const BifangDisplaced, d, followed->displaced)
		if (d->change->kind == BIFANG_CHANGE_TRUNCATE && !bf_change_drops_file(d->change) &&
			d->found != NIL)
			return true;
	return false;
}

/* The new versions of rows that an engine updates by their positions would outlive a TRUNCATE. */
static bool
updates_truncated_rows(BfIceOtherCommits commit, const List *pending)
{
	if (!commit.updates || commit.replaces || bf_ice_removes_files(commit.culprit) ||
		bf_ice_summary(commit.culprit, "added-equality-deletes") != NULL)
		return false;
	bifang_foreach (const BifangChange, c, pending)
		if (c->kind == BIFANG_CHANGE_TRUNCATE && c->source.file != NULL && !bf_change_drops_file(c))
			return true;
	return false;
}

/* False: the commit conflicts with a pending change. */
static bool
follow_commit(BfStore *store, int64 table_id, const char *old_path, const char *new_path)
{
	MemoryContext cxt = CurrentMemoryContext;
	const BfIceMetadata *old = bifang_lake_table(cxt, store, old_path)->metadata;
	BfIceSince since =
		bf_ice_serve_new_on_main(old, bifang_lake_table(cxt, store, new_path)->metadata);
	BifangFollowing in = {.table_id = table_id, .seen = old->last_sequence_number};
	BifangFollowed followed;
	bool fits;

	if (since.whole && (since.effects & ~(uint32) BF_ICE_APPENDS) == 0)
		return true;
	bifang_turn_exclude_writers(table_id);
	if (touched_now(table_id) == NIL)
		return true;
	/* With another history of main, entries of the log may be Parquet that were not. */
	if (!since.whole)
		return false;
	in.lake = bifang_lake_open(cxt, store, new_path);
	in.snap = RegisterSnapshot(GetLatestSnapshot());
	in.changes = bifang_changes_pending(table_id, in.snap, false);
	followed = bifang_follow(&in);
	fits =
		followed.conflict == NULL && !truncates_single_rows(&followed) &&
		!updates_truncated_rows(bf_ice_others_since(in.lake->table->metadata, in.seen), in.changes);
	if (fits)
		(void) bifang_store_displaced_rows(in.lake, &followed);
	UnregisterSnapshot(in.snap);
	return fits;
}

Datum
bifang_guard_deletes(PG_FUNCTION_ARGS)
{
	const TriggerData *data = (TriggerData *) fcinfo->context;
	const char *new_path;
	BifangLakeTable row;

	if (!CALLED_AS_TRIGGER(fcinfo) || !TRIGGER_FIRED_BY_UPDATE(data->tg_event) ||
		!TRIGGER_FIRED_FOR_ROW(data->tg_event) ||
		RelationGetRelid(data->tg_relation) != bifang_rows_relid("iceberg_tables"))
		ereport(ERROR,
				(errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
				 errmsg("bifang.guard_deletes() is for updated rows of bifang.iceberg_tables")));
	row = old_row(data);
	if (bifang_lock_rows(row.id, BIFANG_ROWS_MOVE, false) && touched_now(row.id) == NIL)
		return PointerGetDatum(NULL);
	new_path = metadata_of(data, data->tg_newtuple);
	if (row.metadata_location != NULL &&
		(new_path == NULL ||
		 !follow_commit(bifang_store_of_row(&row), row.id, row.metadata_location, new_path)))
		ereport(
			ERROR,
			(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
			 errmsg(
				 "commit to lake table %s.%s conflicts with deletes that are not in the lake yet",
				 row.ns, row.name),
			 errdetail(
				 "It changes rows that were deleted or updated in PostgreSQL, or sets main back."),
			 errhint(RETRY_HINT)));
	return PointerGetDatum(NULL);
}

static void
check_rollback(const BifangLakeTable *row, BfArena *a, const BfIceMetadata *old,
			   const BfIceMetadata *next)
{
	const int64 from_id = bf_ice_head_id(old, BF_ICE_BRANCH_MAIN);
	const BfIceSnapshot *head = bf_ice_ref(next, BF_ICE_BRANCH_MAIN);
	const BfIceMetadata *history = old;
	const char *why;
	BfIceFork fork;

	/* Only the new state has the snapshots between an archived one and the old head. */
	if (head != NULL && bf_ice_is_restored(old, head) && bf_ice_snapshot(next, from_id) != NULL)
		history = next;
	BIFANG_CALL(bf_ice_fork, a, history, bf_ice_snapshot(history, from_id), next, &fork);
	why = bifang_rollback_doubles(row->id, &fork, next->snapshots.current_id);
	if (why == NULL)
		why = bifang_rollback_revives(row->id, fork.returned);
	/* The old rows would be back beside the new ones, as after an UPDATE. */
	if (why == NULL && fork.move == BF_ICE_MOVE_BACK &&
		fork.common_sequence <
			bf_ice_property_number(old, BF_ICE_REWRITTEN_AT_KEY, 1, INT64_MAX, -1))
		why = "it sets main back to before an ALTER TABLE that wrote all rows again";
	if (why != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("commit to lake table %s.%s is refused: %s", row->ns, row->name, why),
				 errdetail("Rows that were deleted or updated in PostgreSQL would be back."),
				 errhint("Read the old rows with bifang.as_of_snapshot, and write them again.")));
}

/* Unflushed rows would have NULL for a field of another type, and a NULL in a required field would
 * stop every flush. An open writer counts as such rows, since waiting for it could deadlock. */
static void
check_schema(const BifangLakeTable *row, const BfIceMetadata *old, const BfIceMetadata *next)
{
	if (!bf_ice_serve_keeps_rows_valid(old, next) &&
		(!bifang_try_lock_table(row->id, BIFANG_TABLE_DROP) || bifang_has_unpublished(row)))
		ereport(ERROR,
				(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
				 errmsg("lake table %s.%s has unflushed rows that the new schema may not fit",
						row->ns, row->name),
				 errhint(RETRY_HINT)));
}

/* Other engines may compact a mirror, but its rows are its source's. */
static void
check_mirror(const BifangLakeTable *row, const BfIceMetadata *old, const BfIceMetadata *next)
{
	const BfIceSince since = bf_ice_serve_new_on_main(old, next);

	if ((!since.whole || (since.effects & ~(uint32) BF_ICE_MOVES) != 0) &&
		bifang_is_mirror(bifang_lake_writer(row)))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("commit to lake table %s.%s is refused: it changes the rows of a mirror",
						row->ns, row->name),
				 errhint("Change the mirror's source instead.")));
}

/* What the server can't read, it can't read wrongly; and a table that is damaged may be mended. An
 * outage of the store is neither. */
static void
check_successor(const BifangLakeTable *row, const char *new_path)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "their commit", BIFANG_ARENA_MAX_METADATA);
	BfStore *store = bifang_store_of_row(row);
	BfIceTable *old, *next;
	BfError err = {0};
	BfStatus status = bf_ice_load(arena, store, row->metadata_location, NULL, &old, &err);
	const bool is_copy =
		status == BF_OK &&
		bifang_owner_of(store, old->location.found, old->metadata->uuid) == BIFANG_OWNER_COPY;

	bifang_refuse_guest(row);
	/* An engine writes, and deletes, in the original's directory. */
	if (status == BF_OK && old->location.original != NULL)
		bifang_owner_refuse_copy(old->location.original);
	/* An original that has gone on is alive. A failover alone stops no engine. */
	if (is_copy && bifang_witness_is_ahead(store, row->metadata_location, 1))
		bifang_owner_refuse_copy(old->location.found);
	if (status == BF_OK)
		status = bf_ice_load(arena, store, new_path, NULL, &next, &err);
	if (status == BF_OK)
		status = bf_ice_check_successor(arena, old->metadata, next->metadata, &err);
	if (status == BF_OK)
	{
		check_mirror(row, old->metadata, next->metadata);
		check_rollback(row, arena, old->metadata, next->metadata);
		check_schema(row, old->metadata, next->metadata);
		status = bf_ice_refuse_late_files(arena, old->metadata, next, &err);
	}
	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST ||
		(status == BF_ERR_IO && bf_is_uri(row->metadata_location)))
		bifang_report(&err);
	if (status == BF_ERR_CONFLICT)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("commit to lake table %s.%s is refused: %s", row->ns, row->name,
					bifang_shown(err.text)),
			 errdetail("Rows or their values could be lost or doubled."),
			 errhint(
				 "%s",
				 err.hint != NULL
					 ? err.hint
					 : "Snapshots can expire after the next bifang.commit() that has rows, or by "
					   "bifang.expire(). Only PostgreSQL may change the branch \"bifang\" and "
					   "the properties \"bifang.*\".")));
	if (status == BF_OK)
		bifang_size_record(row->id, next);
	else
		bifang_size_forget(row->id);
	if (is_copy)
		BIFANG_CALL(bf_copy_marker_write, arena, store, old->location.found, new_path);
	bifang_arena_free(arena);
}

/* A table is also dropped to be registered elsewhere. */
static void
check_drop(const BifangLakeTable *row)
{
	(void) bifang_lock_table(row->id, BIFANG_TABLE_DROP);
	if (touched_now(row->id) != NIL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("lake table %s.%s has deletes that are not in the lake yet", row->ns,
							   row->name),
						errhint("Call bifang.commit() first, or use bifang.drop_table().")));
	bifang_deleted_drop(row->id);
	bifang_ownership_forget(row->id);
	bifang_key_forget(row->id);
	bifang_size_forget(row->id);
	if (row->metadata_location != NULL)
		bifang_witness_drop(row, false);
}

Datum
bifang_guard_log(PG_FUNCTION_ARGS)
{
	const TriggerData *data = (TriggerData *) fcinfo->context;
	const char *new_path, *previous;
	BifangName name;
	BifangLakeTable row;

	if (!CALLED_AS_TRIGGER(fcinfo) || TRIGGER_FIRED_BY_INSERT(data->tg_event) ||
		!TRIGGER_FIRED_FOR_ROW(data->tg_event) ||
		RelationGetRelid(data->tg_relation) != bifang_rows_relid("iceberg_tables"))
		ereport(ERROR, (errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
						errmsg("bifang.guard_log() is for changed rows of bifang.iceberg_tables")));
	row = old_row(data);
	if (TRIGGER_FIRED_BY_DELETE(data->tg_event))
	{
		check_drop(&row);
		return PointerGetDatum(NULL);
	}
	bifang_check_engine_row(data);
	name = (BifangName){column_of(data, data->tg_newtuple, "table_namespace"),
						column_of(data, data->tg_newtuple, "table_name")};
	if (!bifang_name_equal(name, (BifangName){row.ns, row.name}))
		bifang_ownership_follow_rename(&row, name);
	new_path = metadata_of(data, data->tg_newtuple);
	previous = column_of(data, data->tg_newtuple, "previous_metadata_location");
	if (new_path != NULL)
		bifang_embedded_take_in(bifang_table_directory(new_path));
	/* Engines say what they build on; who sets the pointer by hand means it. */
	if (row.metadata_location != NULL && new_path != NULL && previous != NULL &&
		strcmp(previous, column_of(data, data->tg_trigtuple, "metadata_location")) == 0)
		check_successor(&row, new_path);
	else
		bifang_size_forget(row.id);
	if (new_path != NULL)
		bifang_witness(row.uuid, new_path);
	return PointerGetDatum(NULL);
}
