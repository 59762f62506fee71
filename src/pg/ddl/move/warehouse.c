/*
 * pg/ddl/move/warehouse.c: bifang.move_to_warehouse().
 *
 * Iceberg's files name each other by absolute paths, so a directory cannot simply be copied. A new
 * lake table in the server's warehouse takes the name, definition and rows of the old one, which is
 * purged. Foreign tables, feeds and mirrors refer to that name and to field ids, and notice
 * nothing. Of a table in an outside catalog, only the local copy is made again.
 *
 * All of it is one transaction. Older snapshots and backups read the old table, whose files stay
 * for bifang.garbage_grace.
 */
#include "postgres.h"

#include "access/table.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/inval.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "utils/tuplestore.h"

#include "base/names.h"
#include "iceberg/commit/empty_copy.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/work/bad_records.h"
#include "pg/catalog/work/feed_states.h"
#include "pg/ddl/options/servers.h"
#include "pg/ddl/tables/drop.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/probe.h"
#include "pg/dml/apply/writer.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/outside/attach.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/owner/witness.h"
#include "pg/table/unpublished.h"

PG_FUNCTION_INFO_V1(bifang_move_to_warehouse);

static void
refuse(const BifangTable *t, const char *detail, const char *hint)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("cannot move lake table %s.%s", t->row.ns, t->row.name),
					errdetail_internal("%s", detail), errhint("%s", hint)));
}

/* Locks the table against all readers and writers, and opens it again. The old directory is outside
 * of the warehouse by now, so the caller's rights count there, and not those of the table's owner.
 */
static void
lock_alone(BifangTable *t)
{
	const BifangOptions *o = &t->options;

	PreventCommandIfReadOnly("bifang.move_to_warehouse()");
	bifang_catalog_check_adopted();
	bifang_options_check_write(o);
	bifang_check_server_owner(o->serverid);
	bifang_check_catalog_owner(o);
	bifang_foreach_oid (relid, bifang_bound_tables(&t->row))
	{
		LockRelationOid(relid, AccessExclusiveLock);
		CacheInvalidateRelcacheByRelid(relid);
	}
	bifang_table_lock(o, BIFANG_TABLE_DROP, &t->row);
	bifang_table_open_locked(t, BIFANG_TABLE_MAINTAIN, CurrentMemoryContext);
	bifang_table_check_write(o, t->ice, GetUserId(), "remove");
	(void) bifang_table_claim_or_move(t);
	bifang_outside_follow_table(o->relid);
	bifang_open_newest(o->relid, t);
	bifang_refuse_running_insert(&t->row);
	bifang_table_refuse_copied_outside(t->ice, &t->row);
	if (!bifang_table_may_remove(t->ice, t->row.metadata_location))
		refuse(t, "Its directory does not belong to this database.",
			   "Copy its rows with CREATE TABLE ... AS.");
}

static BfIceProperties
new_properties(BfArena *a, const BifangTable *t)
{
	const BfIceProperties defaults = bifang_default_properties(&t->options);
	const char *former = bf_ice_property(t->ice->metadata, BIFANG_FORMER_UUIDS_PROPERTY);
	const Size bytes = (Size) defaults.n * sizeof(char *);
	const char **keys = memcpy(palloc(bytes + sizeof(char *)), defaults.keys, bytes);
	const char **values = memcpy(palloc(bytes + sizeof(char *)), defaults.values, bytes);

	keys[defaults.n] = BIFANG_FORMER_UUIDS_PROPERTY;
	values[defaults.n] = former != NULL ? psprintf("%s,%s", former, t->uuid) : t->uuid;
	return BIFANG_RESULT(BfIceProperties, bf_ice_properties_of_copy, a, t->ice->metadata,
						 &(BfIceProperties){defaults.n + 1, keys, values});
}

/* Purges the old table, and gives its place in the catalog to the new one. */
static void
replace(const BifangTable *old, const char *metadata_path)
{
	BifangLakeTable row = old->row;
	BifangKey key;

	bifang_remove_from_catalog(&old->row);
	row.id = 0;
	bifang_enter_table(&old->options, &row, metadata_path, true);
	CommandCounterIncrement();

	(void) bifang_lock_table(row.id, BIFANG_TABLE_DROP);
	if (bifang_key_find(old->row.id, SnapshotSelf, &key))
	{
		if (bifang_options_outside(&old->options))
			bifang_key_declare(row.id, &key.is);
		else
			bifang_primary_key_begin(row.id, &key.is, old->ice->schema);
	}
	bifang_bad_records_copy(old->row.id, row.id);
	bifang_consumers_copy(old->row.id, row.id);
	bifang_consumers_warn_of_loss(old->options.relid, row.id);
	bifang_feed_states_copy(old->row.id, row.id);

	bifang_forget_table(old->row.id);
	bifang_purge_table(&old->row, old->ice, GetCurrentTimestamp());
	CommandCounterIncrement();
}

/* ---- a table of this database's catalog ---- */

static void
keep_row(void *rows, TupleTableSlot *row)
{
	tuplestore_puttupleslot(rows, row);
}

/* Reading can run the checks of domains, so the table's owner does it. */
static Tuplestorestate *
read_rows(Relation rel)
{
	Tuplestorestate *rows = tuplestore_begin_heap(false, false, maintenance_work_mem);
	const BifangIdentitySwitch caller = bifang_become_owner(RelationGetRelid(rel));
	const BifangIdentitySwitch owner = bifang_probe_begin(RelationGetRelid(rel));

	bifang_check_rows_are_whole(rel, true);
	bifang_each_row(RelationGetRelid(rel), RelationGetDescr(rel), GetLatestSnapshot(), "true",
					keep_row, rows);
	bifang_become_again(owner);
	bifang_become_again(caller);
	return rows;
}

static void
write_rows(Relation rel, Tuplestorestate *rows)
{
	TupleTableSlot *row = MakeSingleTupleTableSlot(RelationGetDescr(rel), &TTSOpsMinimalTuple);
	BifangRowWriter *w = bifang_row_writer_begin(rel, &bifang_mirror_writes, BIFANG_WRITING_COPY);

	bifang_row_writer_allow_load(w, (double) tuplestore_tuple_count(rows));
	while (tuplestore_gettupleslot(rows, true, false, row))
	{
		CHECK_FOR_INTERRUPTS();
		slot_getallattrs(row);
		bifang_row_writer_put_again(w, row);
	}
	bifang_row_writer_end(w);
	ExecDropSingleTupleTableSlot(row);
}

static void
move_rows(BfArena *a, const BifangTable *t)
{
	Relation rel = table_open(t->options.relid, NoLock);
	Tuplestorestate *rows = read_rows(rel);
	const BfIceProperties properties = new_properties(a, t);
	const char *path = BIFANG_RESULT(const char *, bf_ice_create_empty_copy, a, t->ice,
									 bifang_new_table_directory(&t->options, false), &properties);

	bifang_remove_on_abort(path, 2);
	bifang_foreach_oid (relid, bifang_bound_tables(&t->row))
		bifang_partitions_note_other_history(relid);
	replace(t, path);
	write_rows(rel, rows);
	tuplestore_end(rows);
	table_close(rel, NoLock);
	bifang_flush_own_rows(t->options.relid);
}

/* ---- a table of an outside catalog ---- */

static void
move_local_copy(BfArena *a, const BifangTable *t)
{
	const BifangOptions *o = &t->options;
	const BfIceProperties properties = new_properties(a, t);
	BfIceOutside outside;

	if (bifang_has_unpublished(&t->row) || bifang_intents_exist(t->row.id) ||
		!bifang_outside_has_name(&t->row, o) || !bifang_outside_find(o, a, &outside))
		refuse(t, "Its outside catalog does not have all of its changes.",
			   "Pause its writers, and call bifang.flush() and bifang.sync() first.");
	else
		replace(t, bifang_outside_attach(o, bifang_new_table_directory(o, true), &outside,
										 &properties));
}

/* ---- the function ---- */

/* A copy of a database reads the original's files, wherever they are. */
static bool
is_in_warehouse(const BifangTable *t)
{
	const BfLocation *at = &t->ice->location;

	return bf_path_is_within(t->options.warehouse, at->found) &&
		   (bifang_options_outside(&t->options) ||
			(at->original == NULL && !bifang_is_guest(at->store, &t->row) &&
			 bifang_table_owner(t->ice) != BIFANG_OWNER_COPY));
}

/* Returns false if the table stays. A mirror's unfinished copy does, since it must not be flushed.
 */
static bool
move_table(Oid relid)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "moved table", BIFANG_ARENA_MAX_METADATA);
	BifangTable t;

	bifang_table_check_owner(relid);
	bifang_open_newest(relid, &t);
	if (is_in_warehouse(&t) || bifang_is_staging_table(relid))
		return false;
	lock_alone(&t);
	if (is_in_warehouse(&t))
		return false;
	if (bifang_options_outside(&t.options))
		move_local_copy(a, &t);
	else
		move_rows(a, &t);
	return true;
}

Datum
bifang_move_to_warehouse(PG_FUNCTION_ARGS)
{
	int32 n = 0;

	if (PG_ARGISNULL(0))
		ereport(
			ERROR,
			(errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
			 errmsg("cannot move a lake table without a foreign table"),
			 errhint(
				 "Give it one with IMPORT FOREIGN SCHEMA, or drop it with bifang.drop_table().")));
	if (IsolationUsesXactSnapshot())
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("bifang.move_to_warehouse() needs a READ COMMITTED transaction")));
	bifang_foreach_oid (relid, bifang_tables_of(PG_GETARG_OID(0)))
	{
		const BifangScratch scratch = bifang_scratch_begin("bifang move");

		n += move_table(relid);
		bifang_scratch_end(scratch);
	}
	PG_RETURN_INT32(n);
}
