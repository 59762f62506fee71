/*
 * pg/dml/constraints/commits.c: see commits.h.
 *
 * The REST catalog calls the check once the foreign table has followed the commit's columns. For
 * an engine of the SQL catalog, the trigger bifang.guard_rows() calls it.
 */
#include "pg/dml/constraints/commits.h"

#include "access/xact.h"
#include "commands/trigger.h"
#include "executor/spi.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "iceberg/serve/validate.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/dml/constraints/file_checks.h"
#include "pg/dml/keys/engine_keys.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/attempt.h"
#include "pg/server/dump_script.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

PG_FUNCTION_INFO_V1(bifang_guard_rows);

typedef struct Check
{
	const BifangEngineCommit *commit;
	bool has_key;
	BifangKey key;
	BifangFileRows rows;
} Check;

static bool is_guard_off;

/* The new files -------------------------------------------------------------------------------- */

/* Returns the indexes of the data files with new rows. A rollback also brings deleted rows back. */
static List *
new_files(const BfIcePlan *before, const BfIcePlan *after, bool is_rollback)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "old files", BIFANG_ARENA_MAX_METADATA);
	List *files = NIL;
	BfMap old;

	bf_map_init(&old, arena, 0);
	for (int32 i = 0; i < before->n_files; i++)
	{
		const char *path = before->files[i].path;
		const size_t n = strlen(path);
		int64_t *unused;

		if (!is_rollback || bf_ice_n_deletes(&before->files[i]) == 0)
			BIFANG_CALL(bf_map_put_borrowed, &old, path, n, bf_map_hash(&old, path, n), 0, &unused);
	}
	for (int32 i = 0; i < after->n_files; i++)
	{
		const char *path = after->files[i].path;
		const size_t n = strlen(path);

		if (!after->files[i].logical &&
			bf_map_find(&old, path, n, bf_map_hash(&old, path, n)) == NULL)
			files = lappend_int(files, i);
	}
	bifang_arena_free(arena);
	return files;
}

typedef struct Opening
{
	const BfIceTable *table;
	const BifangLake *lake;
} Opening;

static void
open_lake(void *arg)
{
	Opening *o = arg;

	o->lake =
		bifang_lake_open(CurrentMemoryContext, o->table->location.store, o->table->metadata_path);
}

/* Returns NULL, and sets *why, if the manifests are damaged. */
static const BifangLake *
readable_lake(const BfIceTable *table, const char **why)
{
	Opening o = {table};
	ErrorData *error = bifang_attempt(open_lake, &o);

	if (error != NULL && bifang_error_may_pass(error))
		ReThrowError(error);
	*why = error != NULL ? error->message : NULL;
	return o.lake;
}

/* The check ------------------------------------------------------------------------------------ */

/* The next commit's check would otherwise read these files again, and so would a writer. */
static void
index_keys(void *check)
{
	const Check *c = check;
	BifangOptions o;

	bifang_options_get(c->commit->writer, &o);
	UnregisterSnapshot(bifang_keys_complete(&o, &c->key)->snap);
}

/* The key comes last, because its check ends by keeping writers out. */
static void
check_rows(void *check)
{
	const Check *c = check;

	bifang_check_file_rows(c->commit->writer, &c->rows, c->has_key ? &c->key : NULL,
						   BIFANG_RULES_OF_NEW_ROWS);
	if (c->has_key)
		bifang_keys_check_new(&c->key, c->commit->writer, &c->rows, c->commit->seen);
}

static BifangViolation
race(const char *message)
{
	return (BifangViolation){message, "Load the table again, and repeat the statement.", true};
}

/* A constraint's code can raise any error, and a row that cannot be read meets no constraint. */
static BifangViolation
attempt(void (*step)(void *check), Check *c)
{
	ErrorData *error = bifang_attempt(step, c);

	if (error == NULL)
		return (BifangViolation){0};
	if (error->sqlerrcode == ERRCODE_T_R_SERIALIZATION_FAILURE)
		return race(error->message);
	if (bifang_error_may_pass(error))
		ReThrowError(error);
	/* Only the hints of a table's own rules are meant for engines. */
	return (BifangViolation){error->message, error->table_name != NULL && error->hint != NULL
												 ? error->hint
												 : "Correct the rows, or drop the constraint."};
}

static bool
find_rules(Check *c)
{
	const BifangEngineCommit *e = c->commit;
	BifangOptions o;

	if (!OidIsValid(e->writer))
		return false;
	bifang_options_get(e->writer, &o);
	if (!bifang_options_show_present(&o))
		return false;
	bifang_keys_adopt(&(BifangTable){o, *e->row, .ice = e->after});
	c->has_key = bifang_key_find(e->row->id, SnapshotSelf, &c->key) &&
				 bifang_key_resolve(&c->key, e->after->schema);
	return c->has_key || bifang_has_rules(e->writer, e->after->schema, BIFANG_RULES_OF_NEW_ROWS);
}

BifangViolation
bifang_check_commit(const BifangEngineCommit *e)
{
	const BfIceSince since = e->before != NULL
								 ? bf_ice_serve_new_on_main(e->before->metadata, e->after->metadata)
								 : (BfIceSince){0};
	BifangViolation found = {0};
	const BifangLake *old, *lake;
	Check c = {e};
	const char *why;
	List *files;

	if ((since.whole && (since.effects & ~(uint32) BF_ICE_MOVES) == 0) || !find_rules(&c))
		return found;
	/* The pointer's trigger takes this lock if it is free. An append moves no row, and UPDATE and
	 * DELETE would wait for the whole check. */
	if (since.whole && since.effects == BF_ICE_APPENDS &&
		bifang_rows_are_locked(e->row->id, BIFANG_ROWS_MOVE))
		bifang_unlock_rows(e->row->id, BIFANG_ROWS_MOVE);
	old = e->before != NULL ? readable_lake(e->before, &why) : NULL;
	lake = readable_lake(e->after, &why);
	if (lake == NULL && old != NULL)
		return (BifangViolation){psprintf("its snapshot cannot be read: %s", why),
								 "Correct the commit's files."};
	/* The commit may be a step of a damaged table's cure. */
	if (lake == NULL)
	{
		bifang_suspect_store(e->row->id, 0);
		return found;
	}
	files = new_files(old != NULL ? old->plan : &(BfIcePlan){0}, lake->plan, !since.whole);
	if (files == NIL)
		return found;
	CommandCounterIncrement();
	/* The key's check meets an error of this step again. */
	if (c.has_key)
		(void) attempt(index_keys, &c);
	c.rows = bifang_file_rows(e->row->id, lake, NIL, RegisterSnapshot(GetLatestSnapshot()));
	c.rows.files = files;
	found = attempt(check_rows, &c);
	if (e->before == NULL)
		bifang_suspects_forget(e->row->id);
	UnregisterSnapshot(c.rows.snap);
	return found;
}

/* The SQL catalog ------------------------------------------------------------------------------ */

void
bifang_without_row_guard(void (*change)(void *arg), void *arg)
{
	const bool was_off = is_guard_off;

	is_guard_off = true;
	PG_TRY();
	{
		change(arg);
	}
	PG_FINALLY();
	{
		is_guard_off = was_off;
	}
	PG_END_TRY();
}

static const char *
column_of(const TriggerData *data, HeapTuple tuple, const char *name)
{
	TupleDesc desc = RelationGetDescr(data->tg_relation);
	const char *value = SPI_getvalue(tuple, desc, SPI_fnumber(desc, name));

	return value != NULL ? value : "";
}

static bool
has_changed(const TriggerData *data, const char *name)
{
	return strcmp(column_of(data, data->tg_trigtuple, name),
				  column_of(data, data->tg_newtuple, name)) != 0;
}

typedef struct Loading
{
	const BifangLakeTable *row;
	const char *path;
	const BfIceTable *table;
} Loading;

static void
load_table(void *arg)
{
	Loading *l = arg;

	l->table = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(l->row), l->path);
}

/* Returns NULL if the location names no metadata that can be read. */
static const BfIceTable *
readable_table(const BifangLakeTable *row, const char *location)
{
	Loading l = {row, location[0] != '\0' ? bifang_catalog_find_path(location) : NULL};
	ErrorData *error = l.path != NULL ? bifang_attempt(load_table, &l) : NULL;

	if (error != NULL && bifang_error_may_pass(error))
		ReThrowError(error);
	return l.table;
}

/* Who alters the table may be waiting for the pointer's row, so this must not wait for them. */
static bool
lock_writer(Oid writer, int64 table_id)
{
	return ConditionalLockRelationOid(writer, AccessShareLock) &&
		   bifang_try_lock_table(table_id, BIFANG_TABLE_WRITE);
}

static void
refuse_commit(const BifangLakeTable *row, BifangViolation v)
{
	ereport(ERROR,
			(errcode(v.is_race ? ERRCODE_T_R_SERIALIZATION_FAILURE
							   : ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION),
			 errmsg("commit to lake table %s.%s is refused: %s", row->ns, row->name, v.message),
			 v.is_race ? errhint("Call bifang.flush(), load the table again, and repeat the "
								 "statement.")
					   : errhint("%s", v.hint)));
}

/* Has an engine given a table this name, by creating or renaming it? A restore is no engine. */
static bool
takes_name(const TriggerData *data)
{
	if (TRIGGER_FIRED_BY_INSERT(data->tg_event))
		return column_of(data, data->tg_trigtuple, "table_uuid")[0] == '\0' &&
			   !bifang_dump_loads(RelationGetRelid(data->tg_relation));
	return has_changed(data, "table_namespace") || has_changed(data, "table_name");
}

/* Engines say what they build on. A pointer that is set by hand may be the cure of a damaged table,
 * so its rows are left to the queries' check. */
Datum
bifang_guard_rows(PG_FUNCTION_ARGS)
{
	const TriggerData *data = (TriggerData *) fcinfo->context;
	BifangEngineCommit e = {.seen = PG_INT64_MAX};
	BifangLakeTable row;
	BifangViolation v;
	HeapTuple next;
	bool is_new;

	if (!CALLED_AS_TRIGGER(fcinfo) || TRIGGER_FIRED_BY_DELETE(data->tg_event) ||
		!TRIGGER_FIRED_FOR_ROW(data->tg_event) ||
		RelationGetRelid(data->tg_relation) != bifang_rows_relid("iceberg_tables"))
		ereport(
			ERROR,
			(errcode(ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED),
			 errmsg("bifang.guard_rows() is for new and updated rows of bifang.iceberg_tables")));
	next = TRIGGER_FIRED_BY_UPDATE(data->tg_event) ? data->tg_newtuple : data->tg_trigtuple;
	is_new = takes_name(data);
	if (is_guard_off ||
		!(is_new || (next != data->tg_trigtuple && has_changed(data, "metadata_location"))))
		return PointerGetDatum(NULL);
	CommandCounterIncrement();
	if (!bifang_catalog_table_now(pg_strtoint64(column_of(data, next, "table_id")), &row))
		return PointerGetDatum(NULL);
	e.row = &row;
	e.writer = bifang_lake_writer(&row);
	if (!OidIsValid(e.writer))
		return PointerGetDatum(NULL);
	if (!lock_writer(e.writer, row.id))
		refuse_commit(&row, race("another transaction is altering the table"));
	if (!is_new)
		e.before = readable_table(&row, column_of(data, data->tg_trigtuple, "metadata_location"));
	if (is_new || strcmp(column_of(data, data->tg_trigtuple, "metadata_location"),
						 column_of(data, next, "previous_metadata_location")) == 0)
		e.after = readable_table(&row, column_of(data, next, "metadata_location"));
	if (e.after == NULL)
	{
		bifang_suspect_store(row.id, 0);
		return PointerGetDatum(NULL);
	}
	v = bifang_check_commit(&e);
	if (v.message != NULL)
		refuse_commit(&row, v);
	return PointerGetDatum(NULL);
}
