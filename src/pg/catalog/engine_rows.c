/*
 * pg/catalog/engine_rows.c: the rows that a JDBC engine may write into bifang.iceberg_tables; see
 * write_guard.h.
 *
 * The server reads whatever a row names, for whoever owns that row. So an engine sets only the
 * columns of the Iceberg SQL catalog, moves no table to another catalog, and names no metadata of
 * another table, present or dropped. A table is told by its uuid and not by its directory, because
 * engines use a directory again after a rename or a drop.
 */
#include "pg/catalog/write_guard.h"

#include "executor/spi.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"

#include "iceberg/serve/rules.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/last_file.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "pg/server/storage/listing.h"

/* Returns the column as text, or `otherwise` for NULL and for a missing row. */
static const char *
column_or(const TriggerData *trigger, HeapTuple row, const char *column, const char *otherwise)
{
	TupleDesc desc = RelationGetDescr(trigger->tg_relation);
	const char *value = row != NULL ? SPI_getvalue(row, desc, SPI_fnumber(desc, column)) : NULL;

	return value != NULL ? value : otherwise;
}

static const char *
column_of(const TriggerData *trigger, HeapTuple row, const char *column)
{
	return column_or(trigger, row, column, "");
}

static bool
differs(const TriggerData *trigger, HeapTuple old, HeapTuple new, const char *column)
{
	const char *before = column_or(trigger, old, column, NULL);
	const char *after = column_or(trigger, new, column, NULL);

	return before == NULL || after == NULL ? before != after : strcmp(before, after) != 0;
}

/* ---- columns ---- */

static void
refuse_column(const char *column)
{
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("permission denied to set column \"%s\" of \"bifang.iceberg_tables\"", column),
			 errdetail("It decides whose table the row is.")));
}

static void
read_last_id(void *id)
{
	const Oid sequence = bifang_rows_relid("iceberg_tables_table_id_seq");
	const BifangIdentitySwitch caller = bifang_become_owner(sequence);

	*(int64 *) id = DatumGetInt64(DirectFunctionCall1(currval_oid, ObjectIdGetDatum(sequence)));
	bifang_become_again(caller);
}

/* Another number could be that of a dropped table, whose log is still there. */
static bool
is_default_id(int64 id)
{
	int64 last = 0;

	return bifang_attempt(read_last_id, &last) == NULL && id == last;
}

static void
check_columns(const TriggerData *trigger, HeapTuple old, HeapTuple new)
{
	static const char *const fixed[] = {"table_uuid", "made_by", "creator"};

	for (size_t i = 0; i < lengthof(fixed); i++)
		if (differs(trigger, old, new, fixed[i]))
			refuse_column(fixed[i]);
	if (old != NULL && differs(trigger, old, new, "catalog_name"))
		refuse_column("catalog_name");
}

/* ---- the metadata ---- */

static void
read_uuid(void *arg)
{
	BifangLakeTable *t = arg;
	const BfIceTable *ice =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(t), t->metadata_location);

	t->uuid = pstrdup(ice->metadata->uuid);
}

/* Returns the recorded uuid or else that of the metadata, or NULL if there is none to read. */
static const char *
uuid_of(BifangLakeTable t)
{
	if (t.uuid == NULL && t.metadata_location != NULL)
		(void) bifang_attempt(read_uuid, &t);
	return t.uuid != NULL && t.uuid[0] != '\0' ? t.uuid : NULL;
}

static bool
share_directory(const char *metadata, const char *other)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "paths", BIFANG_ARENA_MAX_METADATA);
	const char *dir = bifang_table_directory(metadata);
	const bool share = bifang_same_file(dir, bifang_table_directory(other)) ||
					   bf_ice_serve_overlaps_table(bf_ice_serve_canonical(a, dir),
												   bf_ice_serve_canonical(a, other));

	bifang_arena_free(a);
	return share;
}

/* Metadata that cannot be read counts as that of any table in its directory. */
static bool
refuse_same_table(void *arg, const BifangLakeTable *other)
{
	const BifangLakeTable *t = arg;
	const char *uuid = other->uuid;

	if (other->id == t->id)
		return true;
	if ((t->uuid == NULL || uuid == NULL) &&
		!share_directory(t->metadata_location, other->metadata_location))
		return true;
	uuid = t->uuid != NULL ? uuid_of(*other) : NULL;
	if (t->uuid == NULL || (uuid != NULL && strcmp(uuid, t->uuid) == 0))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to use the metadata of another lake table"),
						errdetail("A present or dropped table of this database has that metadata."),
						errhint("Use bifang.undrop_table(), or a role with the privileges of "
								"pg_read_server_files.")));
	return true;
}

/* Returns the table of a row; its metadata is NULL for a view, and where it has no usable path. */
static BifangLakeTable
table_of(const TriggerData *trigger, HeapTuple row)
{
	const char *type = column_or(trigger, row, "iceberg_type", "TABLE");
	const bool is_view = strcmp(type, "TABLE") != 0;

	return (BifangLakeTable){
		.id = pg_strtoint64(column_of(trigger, row, "table_id")),
		.catalog = column_of(trigger, row, "catalog_name"),
		.ns = column_of(trigger, row, "table_namespace"),
		.name = column_of(trigger, row, "table_name"),
		.metadata_location =
			is_view ? NULL
					: bifang_catalog_find_path(column_of(trigger, row, "metadata_location"))};
}

static void
check_metadata(BifangLakeTable *t, const char *former_uuid)
{
	t->uuid = uuid_of(*t);
	if (t->uuid != NULL && former_uuid != NULL && strcmp(t->uuid, former_uuid) == 0)
		return;
	bifang_catalog_visit_tables(refuse_same_table, t);
	bifang_foreach (const BifangDropped, dropped, bifang_dropped_tables())
		(void) refuse_same_table(t, &dropped->table);
	bifang_foreach (BifangLakeTable, left, bifang_last_files())
	{
		left->catalog = t->catalog;
		left->ns = t->ns;
		left->name = t->name;
		(void) refuse_same_table(t, left);
	}
}

/* A row that stopped to name its table would no longer keep other rows from naming it. */
static void
check_same_table(const BifangLakeTable *before, const BifangLakeTable *after)
{
	if ((before->metadata_location != NULL && after->metadata_location == NULL) ||
		(before->uuid != NULL && (after->uuid == NULL || strcmp(before->uuid, after->uuid) != 0)))
		refuse_column("metadata_location");
}

void
bifang_check_engine_row(const TriggerData *trigger)
{
	const bool inserts = TRIGGER_FIRED_BY_INSERT(trigger->tg_event);
	HeapTuple old = inserts ? NULL : trigger->tg_trigtuple;
	HeapTuple new = inserts ? trigger->tg_trigtuple : trigger->tg_newtuple;
	BifangLakeTable before = {0};
	BifangLakeTable after;

	if (has_privs_of_role(GetUserId(), trigger->tg_relation->rd_rel->relowner))
		return;
	check_columns(trigger, old, new);
	after = table_of(trigger, new);
	if (old != NULL)
		before = table_of(trigger, old);
	if (inserts ? !is_default_id(after.id) : after.id != before.id)
		refuse_column("table_id");
	if (has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES))
		return;
	before.uuid = uuid_of(before);
	if (after.metadata_location != NULL)
		check_metadata(&after, before.uuid);
	check_same_table(&before, &after);
}
