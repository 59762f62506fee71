/*
 * pg/rest/commit.c: the commits of engines.
 *
 * A commit ends in the UPDATE of bifang.iceberg_tables that an engine sends through JDBC, so the
 * same triggers guard the log and the pending deletes (dml/change/guard.c). If only our own
 * snapshots have come since the engine's load, the commit is first put on top of them (rebase.h).
 */
#include "pg/rest/internal.h"

#include "miscadmin.h"

#include "iceberg/commit/commit_thin.h"
#include "iceberg/serve/bare_schema.h"
#include "iceberg/serve/misfiled_deletes.h"
#include "iceberg/serve/serve.h"
#include "iceberg/serve/validate.h"
#include "iceberg/table/table.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/constraints/commits.h"
#include "pg/rest/history.h"
#include "pg/rest/rebase.h"
#include "pg/rest/statements.h"
#include "pg/server/attempt.h"
#include "pg/server/files.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"
#include "pg/table/unpublished.h"

#define TRIES 10

typedef struct Commit
{
	BifangName name;
	const json_t *request;
	BfIceRebase *rebase; /* NULL unless the request has to go on top of our snapshots */
	BfError conflict;	 /* why it has to */
	BfIceSince on_main;	 /* the snapshots that it adds to main */
	bool is_by_values;	 /* see deletes_by_values() */
	BifangRest *rest;
	Oid writer; /* the foreign table that writes the table; may be InvalidOid */

	/* The table's state afterwards. */
	int64 table_id;
	const BfIceMetadata *metadata;
	const char *metadata_path;
} Commit;

static void
create_staged(BifangRest *r, Commit *c)
{
	const BifangRestTable *t;
	BfIceUpdated updated;
	BfError err = {0};

	bifang_rest_check_new_name(r, c->name);
	bifang_rest_check(r, bf_ice_serve_update(r->arena, NULL, NULL, c->request, &updated, &err),
					  &err);
	c->metadata = updated.metadata;
	c->metadata_path = bifang_rest_add_table(r, c->name, updated.metadata).metadata_location;
	t = bifang_rest_open(r, c->name);
	/* Only identifier fields have not been compared with the rows yet. */
	if (bifang_suspects(t->table.row.id, NULL, &(int64){0}) != NIL)
		bifang_rest_check_all_rows(r, &t->table, t->writer);
}

/* An automatic table alone does not count, because an engine gets one without asking for it. */
static bool
is_written_here(const BifangRestTable *t, const BfIceMetadata *m)
{
	bifang_foreach_oid (relid, t->foreign_tables)
		if (!bifang_is_automatic(relid))
			return true;
	return bf_ice_property(m, BF_ICE_COVERED_PARQUET) != NULL ||
		   bf_ice_property(m, BF_ICE_COVERED) != NULL || bifang_has_unpublished(&t->table.row);
}

static void
check_rows(BifangRest *r, const BifangRestTable *t, BfIceSince since)
{
	const BifangLakeTable *row = &t->table.row;

	if (!since.whole)
		bifang_rest_require(r, t, BIFANG_REST_ALTER, "roll back");
	if (t->is_read_only && (!since.whole || (since.effects & ~(uint32) BF_ICE_MOVES) != 0))
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "The rows of table %s.%s cannot be changed, because its foreign table "
						   "has the option read_only",
						   row->ns, row->name);
}

static void
check_changes(BifangRest *r, const BifangRestTable *t, const BfIceMetadata *base,
			  const BfIceUpdated *updated, BfIceSince on_main)
{
	BfIceMetadata *next = updated->metadata;

	if (updated->effects & BF_ICE_CHANGES_TABLE)
		bifang_rest_require(r, t, BIFANG_REST_ALTER, "change the definition or the history of");
	check_rows(r, t, on_main);
	bifang_rest_check_unmoved(r, t->table.ice);
	if (strcmp(base->uuid, next->uuid) != 0)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The uuid of a table cannot change");
	if (strcmp(base->location, next->location) != 0)
	{
		if (is_written_here(t, base))
			bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
							   "The location of table %s.%s cannot change, because PostgreSQL "
							   "keeps files of its own there",
							   t->table.row.ns, t->table.row.name);
		bifang_file_mode_set(
			bifang_rest_check_directory(r, next->location, t->table.row.id, NULL).path,
			t->table.options.file_mode);
	}
	bifang_rest_check_properties(r, base, next);
	bifang_rest_check_files(r, &t->table.ice->location, base, next);
}

/* The checks of our own commits. As in SQL, the files are written for the foreign table's owner. */
static BfStore *
store_for_writing(const BifangRestTable *t)
{
	const BifangTable *table = &t->table;
	BfIceTable ice = *table->ice;
	Oid writer = GetUserId();

	if (OidIsValid(t->writer))
	{
		writer = bifang_relation_owner(t->writer);
		ice.location.store = bifang_store_of_row(&table->row);
	}
	bifang_options_check_write(&table->options);
	bifang_table_check_write(&table->options, &ice, writer, "write to");
	/* The pointer's trigger refuses a guest. */
	(void) bifang_table_claim(&ice, &table->row);
	return ice.location.store;
}

static void
lock_rows(void *table_id)
{
	bifang_turn_exclude_writers(*(const int64 *) table_id);
}

/* The trigger lets pending deletes follow their rows, and for that waits for open transactions. It
 * would do so with the catalog's row locked, which no flush could pass. */
static void
wait_for_deleters(const BifangLakeTable *row, BfIceSince since)
{
	const bool appends = since.whole && (since.effects & ~(uint32) BF_ICE_APPENDS) == 0;
	ErrorData *error = appends ? NULL : bifang_attempt(lock_rows, &(int64){row->id});

	if (error != NULL && error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE)
		ereport(
			ERROR,
			(errcode(ERRCODE_LOCK_NOT_AVAILABLE),
			 errmsg(
				 "a transaction in PostgreSQL that has changed rows of table %s.%s is still open",
				 row->ns, row->name),
			 errhint("Try again when that transaction has ended.")));
	if (error != NULL)
		ReThrowError(error);
}

/* Points the table with the id $1 at the metadata file $2. */
static const char move_pointer_sql[] =
	"UPDATE bifang.iceberg_tables SET previous_metadata_location = "
	"metadata_location, metadata_location = $2 WHERE table_id = $1::bigint";

static void
update_pointer(void *arguments)
{
	const char *const *values = arguments;

	(void) bifang_rest_sql(move_pointer_sql, values[0], values[1], NULL);
}

static const char *
move_pointer(BifangRest *r, const BifangLakeTable *row, BfStore *store, const BfIceMetadata *next)
{
	const char *recorded, *path;

	BIFANG_CALL(bf_ice_serve_write, r->arena, store, next, row->metadata_location, &recorded);
	path = bifang_location(recorded, "metadata location of a lake table");
	bifang_remove_on_abort(path, 0);
	bifang_without_row_guard(
		update_pointer,
		(const char *[]){psprintf(INT64_FORMAT, row->id), bifang_catalog_stored_location(path)});
	return path;
}

static BfStatus
plan_main(BfArena *a, BfIceCache *cache, const BfIceTable *t, BfIcePlan **plan, BfError *err)
{
	BfIceScan scan = {.cache = cache};

	BF_TRY(bf_ice_at_resolve(t, &(BfIceAt){.kind = BF_ICE_AT_CURRENT}, &scan.point, err));
	return bf_ice_plan_scan(a, t, &scan, plan, err);
}

/* Checks that a table can be read after an engine's commit. PostgreSQL's queries go on, so they
 * must find the manifests and partition specs of main. A table that they could not read before
 * takes any commit, since that may be a step of its cure. `cache` may be NULL. */
static BfStatus
check_still_readable(BfArena *a, BfIceCache *cache, const BfIceTable *before,
					 const BfIceTable *after, BfError *err)
{
	BfError old_err = {0};
	BfIcePlan *plan;
	const BfStatus status = plan_main(a, cache, after, &plan, err);
	BfStatus old_status;

	if (status == BF_OK)
		return bf_ice_check_delete_specs(a, after, plan, before->metadata->last_sequence_number,
										 err);
	old_status = plan_main(a, cache, before, &plan, &old_err);
	if (old_status == BF_OK)
		return status;
	if (old_status == BF_ERR_UNSUPPORTED || old_status == BF_ERR_CORRUPT ||
		old_status == BF_ERR_NOTFOUND)
	{
		bf_error_clear(err);
		return BF_OK;
	}
	*err = old_err;
	return old_status;
}

/* Applies the request in memory, as the engine has meant it. */
static BfIceUpdated
apply_request(BifangRest *r, const BifangRestTable *t, const BfIceMetadata *base, Commit *c)
{
	const char *location = bifang_rest_location(t->table.row.metadata_location);
	BfIceUpdated updated;
	BfError err = {0};
	BfStatus status = bf_ice_serve_update(r->arena, base, location, c->request, &updated, &err);

	c->rebase = NULL;
	c->conflict = err;
	bf_error_clear(&err);
	if (status == BF_ERR_CONFLICT && (t->foreign_tables != NIL || is_written_here(t, base)) &&
		bf_ice_rebase_new(r->arena, t->table.ice, base, c->request, &updated, &c->rebase, &err) ==
			BF_OK)
		status = BF_OK;
	bifang_rest_check(r, status, &c->conflict);
	c->on_main = c->rebase != NULL ? bf_ice_rebase_on_main(c->rebase)
								   : bf_ice_serve_new_on_main(base, updated.metadata);
	return updated;
}

/* Returns the metadata with the request's snapshots on top of ours. */
static BfIceMetadata *
rebased(BifangRest *r, const BifangRestTable *t, BfStore *store, const BfIceMetadata *base,
		const Commit *c)
{
	const char *location = bifang_rest_location(t->table.row.metadata_location);
	const json_t *request = bifang_rest_rebase(r, &t->table, store, c->rebase, &c->conflict);
	BfIceUpdated updated;
	BfError err = {0};

	bifang_rest_check(r, bf_ice_serve_update(r->arena, base, location, request, &updated, &err),
					  &err);
	return updated.metadata;
}

/* Returns false if the pointer has moved. It is locked then too, so that steady flushes cannot
 * starve the commit. */
static bool
lock_pointer(const BifangLakeTable *row)
{
	if (bifang_catalog_lock_pointer(row))
		return true;
	(void) bifang_rest_sql(
		"SELECT FROM bifang.iceberg_tables WHERE table_id = $1::bigint FOR NO KEY UPDATE",
		psprintf(INT64_FORMAT, row->id), NULL);
	return false;
}

/* Such a commit, as of Flink's upsert, names no row that it has read, so it fits any state. */
static bool
deletes_by_values(BfIceSince on_main)
{
	return on_main.oldest != NULL &&
		   bf_ice_summary(on_main.oldest, "added-equality-deletes") != NULL;
}

static bool
deletes_by_positions(BfIceSince on_main)
{
	return on_main.oldest != NULL && bf_ice_summary(on_main.oldest, "added-delete-files") != NULL &&
		   !deletes_by_values(on_main);
}

/* Returns the sequence number of the state that the engine has built on. */
static int64
seen_sequence(const BfIceMetadata *base, const Commit *c)
{
	const BfIceSnapshot *parent;

	if (c->rebase == NULL || c->on_main.oldest == NULL)
		return PG_INT64_MAX;
	parent = bf_ice_snapshot(base, c->on_main.oldest->parent_id);
	return parent != NULL ? parent->sequence_number : 0;
}

/* Returns false if the pointer has moved since the table was read. */
static bool
try_commit(BifangRest *r, Commit *c)
{
	const BifangRestTable *t = bifang_rest_open(r, c->name);
	const BifangLakeTable *row = &t->table.row;
	const BfIceMetadata *base = bifang_rest_public_metadata(r, &t->table);
	const BfIceLineage *restored = bifang_rest_restore(r->arena, row->id, c->request, &base);
	BfIceUpdated updated;
	BfError err = {0};
	BfStore *store;
	BfStatus status;

	bifang_rest_require(r, t, BIFANG_REST_WRITE, "write to");
	if (json_is_true(json_object_get(r->parameters, "bareSchemas")))
		BIFANG_CALL(bf_ice_serve_complete_schemas, base, json_object_get(c->request, "updates"));
	updated = apply_request(r, t, base, c);
	c->metadata = updated.metadata;
	c->table_id = row->id;
	c->writer = t->writer;
	c->is_by_values = deletes_by_values(c->on_main);
	c->metadata_path = row->metadata_location;
	if (updated.effects == 0)
		return true;
	check_changes(r, t, base, &updated, c->on_main);
	bifang_rest_lock_relations(t, base, updated.metadata);
	/* The trigger refuses the commit while a writer is open, so wait for the writers here. */
	if (!bf_ice_serve_keeps_rows_valid(base, updated.metadata))
		(void) bifang_lock_table(row->id, BIFANG_TABLE_DROP);
	(void) bifang_lock_table(row->id, BIFANG_TABLE_WRITE);
	store = store_for_writing(t);
	wait_for_deleters(row, c->on_main);
	if (!lock_pointer(row))
		return false;
	bifang_rest_forget_load(r, row->id);
	r->row_conflict_is_final = bifang_rest_is_of_statement(r) && deletes_by_positions(c->on_main);
	if (c->rebase != NULL)
		c->metadata = updated.metadata = rebased(r, t, store, base, c);
	/* PyIceberg would delete metadata files that backups need, if release 0.5 has made the table.
	 */
	if (bf_ice_property(base, BIFANG_ORIGIN_PROPERTY) != NULL)
		BIFANG_CALL(bf_ice_sweep_old_metadata, updated.metadata, updated.metadata->json);
	c->metadata_path = move_pointer(r, row, store, updated.metadata);
	bifang_rest_unarchive(row->id, restored);
	if (t->foreign_tables != NIL && is_written_here(t, base))
	{
		const BfIceTable *after = bifang_lake_table(CurrentMemoryContext, store, c->metadata_path);

		status = check_still_readable(r->arena, bifang_manifest_cache(), t->table.ice, after, &err);
		bifang_rest_check(r, status, &err);
	}
	bifang_foreach_oid (relid, t->foreign_tables)
		bifang_rest_follow_columns(r, relid, base, updated.metadata);
	if (t->foreign_tables != NIL)
		bifang_rest_check_new_rows(r, t,
								   bifang_lake_table(CurrentMemoryContext, store, c->metadata_path),
								   seen_sequence(base, c));
	return true;
}

static void
commit_existing(void *commit)
{
	Commit *c = commit;

	for (int i = 0; i < TRIES; i++)
		if (try_commit(c->rest, c))
			return;
	bifang_rest_refuse(c->rest, BF_SERVE_COMMIT_FAILED,
					   "Other commits changed table %s.%s in each of %d tries", c->name.ns,
					   c->name.name, TRIES);
}

/* Equality deletes reach only flushed rows. If they meet others, the engine's next try would flush
 * and commit again, and lose again to a steady writer. That try is made here, with no writer in
 * between. */
static void
commit_table(BifangRest *r, Commit *c)
{
	ErrorData *error;

	c->rest = r;
	if (bf_ice_serve_is_creation(c->request) && !bifang_rest_lock_name(r, c->name))
	{
		create_staged(r, c);
		return;
	}
	error = bifang_attempt(commit_existing, c);
	if (error == NULL)
		return;
	if (!(r->has_met_writer || error->sqlerrcode == ERRCODE_T_R_SERIALIZATION_FAILURE) ||
		!c->is_by_values || !OidIsValid(c->writer))
		ReThrowError(error);
	r->status = 0;
	resetStringInfo(&r->answer);
	bifang_rest_flush_for_commit(c->writer, c->table_id);
	commit_existing(c);
}

void
bifang_rest_update_table(BifangRest *r)
{
	Commit c = {bifang_rest_path_table(r), r->body};

	commit_table(r, &c);
	bifang_rest_put_committed(r, c.table_id, c.metadata, c.metadata_path);
}

static int
compare_commits(const ListCell *x, const ListCell *y)
{
	const Commit *a = lfirst(x), *b = lfirst(y);
	const int order = strcmp(a->name.ns, b->name.ns);

	return order != 0 ? order : strcmp(a->name.name, b->name.name);
}

/* Tables are locked in the order of their names, so that two such requests cannot deadlock. */
void
bifang_rest_commit_transaction(BifangRest *r)
{
	const json_t *changes = json_object_get(r->body, "table-changes");
	List *commits = NIL;
	ListCell *lc;

	if (!json_is_array(changes))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The request lacks an array for \"table-changes\"");
	for (size_t i = 0; i < json_array_size(changes); i++)
	{
		Commit *c = palloc0(sizeof *c);

		c->request = json_array_get(changes, i);
		c->name = bifang_rest_identifier(r, json_object_get(c->request, "identifier"));
		commits = lappend(commits, c);
	}
	list_sort(commits, compare_commits);
	foreach (lc, commits)
	{
		const Commit *c = lfirst(lc);

		if (lc != list_head(commits) && compare_commits(lc - 1, lc) == 0)
			bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The request changes table %s.%s twice",
							   c->name.ns, c->name.name);
		commit_table(r, lfirst(lc));
	}
}
