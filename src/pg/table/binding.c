/*
 * pg/table/binding.c: see binding.h.
 */
#include "pg/table/binding.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "iceberg/table/columns.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/point.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/cache.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/settings.h"
#include "vec/lists.h"

/* Each keeps its table's metadata in memory. */
#define KEPT_MAX 8
#define KEY_BYTES 12 /* an OID in decimal */

/* With a memory context of its own. */
typedef struct Kept
{
	BifangBinding binding;
	const char *log_storage; /* the setting, when it was made */
} Kept;

static BifangCache bindings = {BIFANG_WATCH_SERVERS | BIFANG_WATCH_FOREIGN_TABLES |
								   BIFANG_WATCH_COLUMNS | BIFANG_WATCH_TYPES,
							   KEPT_MAX};

/* Making one ---------------------------------------------------------------------------------- */

static int32_t
find_field(const BfSchema *schema, Form_pg_attribute att, const BifangColumnOptions *options)
{
	return options->field_id > 0
			   ? bf_schema_find_id(schema, options->field_id)
			   : bf_schema_find_name(
					 schema, bifang_to_utf8(bifang_column_name(options, NameStr(att->attname))));
}

/* Pairs the lake's fields with the relation's columns: by field id where the column has one, else
 * by name. */
static void
bind_columns(BifangBinding *b, Relation rel)
{
	TupleDesc desc = RelationGetDescr(rel);
	const BfSchema *schema = b->target.schema;

	b->n_cols = schema->n_fields;
	bifang_refuse_virtual_columns(rel);
	b->cols = palloc0(sizeof *b->cols * (Size) Max(b->n_cols, 1));
	b->meta = palloc(sizeof *b->meta * (Size) Max(desc->natts, 1));
	for (int f = 0; f < b->n_cols; f++)
	{
		b->cols[f].field = &schema->fields[f];
		b->cols[f].name = schema->fields[f].name;
		b->cols[f].store = bifang_in_store_default;
	}
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		BifangColumnOptions options;
		int32_t f;

		if (att->attisdropped)
			continue;
		bifang_column_options_get(RelationGetRelid(rel), att->attnum, &options);
		if (options.meta != BF_FACT_NONE)
		{
			b->meta[b->n_meta++] = att->attnum;
			continue;
		}
		f = find_field(schema, att, &options);
		if (f < 0)
			ereport(ERROR, (errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
							errmsg("lake table %s.%s has no column \"%s\"", b->table.row.ns,
								   b->table.row.name, NameStr(att->attname)),
							errhint("IMPORT FOREIGN SCHEMA declares the columns as they are.")));
		if (b->cols[f].attnum != 0)
			ereport(ERROR,
					(errcode(ERRCODE_FDW_INVALID_COLUMN_NUMBER),
					 errmsg("columns \"%s\" and \"%s\" are the same column of the lake table",
							b->cols[f].name, NameStr(att->attname))));
		bifang_table_check_field(b->table.ice, RelationGetRelationName(rel), options.field_id,
								 bifang_column_name(&options, NameStr(att->attname)));
		bifang_in_prepare(&b->cols[f], &schema->fields[f], att,
						  options.lake_type == BF_LAKE_TYPE_LITERAL);
		Assert(b->cols[f].attnum == att->attnum);
	}
	for (int f = 0; f < b->n_cols; f++)
		if (b->cols[f].attnum == 0 && schema->fields[f].required &&
			schema->fields[f].write_default == NULL)
			ereport(ERROR,
					(errcode(ERRCODE_NOT_NULL_VIOLATION),
					 errmsg("required column \"%s\" of the lake table is not a column of \"%s\"",
							schema->fields[f].name, RelationGetRelationName(rel))));
}

static void
bind_table(Kept *k, Relation rel, const char *verb)
{
	BifangTable *t = &k->binding.table;
	BfError err = {0};

	bifang_options_get(RelationGetRelid(rel), &t->options);
	bifang_table_check_managed(&t->options, verb);
	bifang_options_check_write(&t->options);
	bifang_catalog_check_adopted();
	bifang_table_open_locked(t, BIFANG_TABLE_WRITE, CurrentMemoryContext);
	bifang_table_check_writer(&t->options, verb); /* of the table that was locked */
	/* Rows that could never leave the log are refused now, not when they are to. */
	if (bf_ice_can_commit(t->ice, &err) != BF_OK)
	{
		bf_error_object(&err, psprintf("%s.%s", t->row.ns, t->row.name));
		bifang_report(&err);
	}
	k->binding.target = bifang_table_target(t);
	Assert(k->binding.target.live_dir[0] == '/');
}

static Kept *
bind_anew(Relation rel, const char *verb, bool columns)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang binding", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	Kept *k = palloc(sizeof *k);

	*k = (Kept){.log_storage = pstrdup(bifang_log_storage)};
	k->binding.spare = palloc0(sizeof *k->binding.spare);
	bind_table(k, rel, verb);
	if (columns)
		bind_columns(&k->binding, rel);
	MemoryContextSwitchTo(old);
	return k;
}

/* Keeping them -------------------------------------------------------------------------------- */

/* Returns NULL unless the table has a binding that was made with the same role and settings. */
static BifangCacheEntry *
find_alike(Relation rel, char key[KEY_BYTES])
{
	BifangCacheEntry *entry;
	const Kept *k;

	key[pg_ultoa_n(RelationGetRelid(rel), key)] = '\0';
	entry = bifang_write_cache ? bifang_cache_find(&bindings, key) : NULL;
	k = entry != NULL ? entry->value : NULL;
	return k != NULL && k->binding.table.options.userid == GetUserId() &&
				   strcmp(k->log_storage, bifang_log_storage) == 0
			   ? entry
			   : NULL;
}

/* Does the snapshot show the catalog row that the binding was made of? */
static bool
is_same_row(const BifangTable *t, const char *catalog, Snapshot snap)
{
	BifangLakeTable row;
	bool found;

	snap = RegisterSnapshot(snap);
	found = bifang_catalog_find_table(catalog, &t->options, snap, &row);
	UnregisterSnapshot(snap);
	return found && row.id == t->row.id && row.uuid != NULL && strcmp(row.uuid, t->row.uuid) == 0 &&
		   strcmp(row.metadata_location, t->row.metadata_location) == 0;
}

/* False, and not locked: it may be another table by now, or have other columns. */
static bool
lock_again(const BifangCacheEntry *entry)
{
	const BifangTable *t = &((const Kept *) entry->value)->binding.table;
	const char *catalog;

	bifang_options_check_write(&t->options);
	bifang_catalog_check_adopted();
	/* Whether a row without uuid is a second name depends on all other rows. */
	if (t->row.uuid == NULL)
		return false;
	catalog = bifang_catalog_enter(&t->options).name;
	(void) bifang_lock_table(t->row.id, BIFANG_TABLE_WRITE);
	if (is_same_row(t, catalog, GetLatestSnapshot()) &&
		bifang_is_writer(t->options.relid, &t->row) &&
		(!IsolationUsesXactSnapshot() || is_same_row(t, catalog, GetTransactionSnapshot())) &&
		entry->version == bifang_cache_version(bindings.watched))
		return true;
	bifang_unlock_table(t->row.id, BIFANG_TABLE_WRITE);
	return false;
}

const BifangBinding *
bifang_binding(Relation rel, const char *verb, bool columns)
{
	char key[KEY_BYTES];
	BifangCacheEntry *entry = find_alike(rel, key);
	Kept *k = entry != NULL ? entry->value : NULL;

	if (k == NULL || (columns && k->binding.cols == NULL) || !lock_again(entry))
	{
		const uint64 version = bifang_cache_version(bindings.watched);

		k = bind_anew(rel, verb, columns);
		entry = bifang_cache_put(&bindings, key, version, k, GetMemoryChunkContext(k));
	}
	Assert(bifang_table_is_locked(k->binding.table.row.id, BIFANG_TABLE_WRITE));
	bifang_cache_pin(CurrentMemoryContext, bindings.lru, &entry->item);
	return &k->binding;
}

/* The columns as the snapshot's scans find them. An outside catalog may have more than its local
 * copy. */
static const BifangBinding *
as_read(const BifangBinding *b, Relation rel, Snapshot snap)
{
	const BifangTable *t = &b->table;
	const char *path =
		bifang_options_outside(&t->options) ? bifang_metadata_path(&t->options, snap) : NULL;
	const bool is_same = path == NULL || strcmp(path, t->row.metadata_location) == 0;
	BifangBinding *bound;

	if (is_same && b->cols != NULL)
		return b;
	bound = palloc0(sizeof *bound);
	bound->table = *t;
	if (!is_same)
		bound->table.ice = bifang_lake_table(CurrentMemoryContext, t->ice->location.store, path);
	bound->target.schema = bound->table.ice->schema;
	bind_columns(bound, rel);
	return bound;
}

const char *
bifang_binding_loss(const BifangBinding *b, Relation rel, Snapshot snap)
{
	const BifangOptions *o = &b->table.options;

	if (o->out_of_range != BF_RANGE_ERROR || o->invalid_text != BF_INVALID_TEXT_ERROR)
		return "With its option out_of_range or invalid_text, replaced values would be written "
			   "back.";
	b = as_read(b, rel, snap);
	for (int f = 0; f < b->n_cols; f++)
		if (b->cols[f].attnum == 0 && !bf_ice_is_retired(b->cols[f].field))
			return psprintf("It lacks column \"%s\" of the lake table, whose values would be lost.",
							bifang_shown(b->cols[f].name));
		else if (b->cols[f].partial)
			return psprintf("Column \"%s\" lacks members or some digits, which would be lost.",
							b->cols[f].name);
	return NULL;
}

const BfIceTable *
bifang_binding_check_newest(const BifangBinding *b)
{
	const BfIceTable *t = b->table.ice;
	BifangLakeTable row;

	if (bifang_catalog_table_now(b->table.row.id, &row) &&
		strcmp(row.metadata_location, b->table.row.metadata_location) != 0)
		t = bifang_lake_table(CurrentMemoryContext, t->location.store, row.metadata_location);
	if (t->metadata->last_column_id > b->table.ice->metadata->last_column_id)
		bifang_rows_refuse();
	return t;
}

bool
bifang_binding_is_own(Relation rel)
{
	char key[KEY_BYTES];
	BifangOptions o;

	if (find_alike(rel, key) != NULL)
		return true;
	bifang_options_get(RelationGetRelid(rel), &o);
	return bifang_options_own(&o);
}

/* NULL: the lake table has none for the column. */
static const BfField *
stored_field(Form_pg_attribute att, Snapshot snap)
{
	BifangColumnOptions options;
	BifangTable t = {0};
	int32_t f;

	bifang_options_get(att->attrelid, &t.options);
	snap = RegisterSnapshot(snap);
	bifang_table_open_named(&t, snap);
	UnregisterSnapshot(snap);
	bifang_column_options_get(att->attrelid, att->attnum, &options);
	f = find_field(t.ice->schema, att, &options);
	return f >= 0 ? &t.ice->schema->fields[f] : NULL;
}

bool
bifang_column_is_variant(Form_pg_attribute att, Snapshot snap)
{
	const BfField *field = getBaseType(att->atttypid) == JSONBOID ? stored_field(att, snap) : NULL;

	return field != NULL && field->type.kind == BF_KIND_VARIANT;
}

int
bifang_column_dimensions(Form_pg_attribute att, Snapshot snap)
{
	const Oid element = get_element_type(att->atttypid);
	const BfField *field =
		OidIsValid(element) && !type_is_array_domain(element) ? stored_field(att, snap) : NULL;
	int32_t levels = 0;

	if (field != NULL)
		(void) bf_field_innermost(field, &levels);
	return Max(levels, att->attndims);
}

int32
bifang_column_field(const BfSchema *schema, Form_pg_attribute att)
{
	BifangColumnOptions options;

	if (att->attisdropped)
		return -1;
	bifang_column_options_get(att->attrelid, att->attnum, &options);
	if (options.meta != BF_FACT_NONE)
		return -1;
	return options.field_id > 0
			   ? bf_schema_find_id(schema, options.field_id)
			   : bf_schema_find_name(
					 schema, bifang_to_utf8(bifang_column_name(&options, NameStr(att->attname))));
}
