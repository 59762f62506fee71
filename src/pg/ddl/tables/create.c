/*
 * pg/ddl/tables/create.c: making lake tables; see create.h.
 *
 * A new table's directory is <warehouse>/<namespace>/<table>, with unusual characters replaced and
 * a few digits of a random number behind it when that name is taken; below the data directory it is
 * just such a number, since paths there must be short (options.h). Its metadata file is written
 * first, then the catalog row, in the caller's transaction; when that is rolled back the file is
 * garbage that nothing names.
 */
#include "pg/ddl/tables/create.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "parser/parse_type.h"
#include "parser/parser.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "iceberg/commit/commit_thin.h"
#include "iceberg/commit/empty_copy.h"
#include "iceberg/commit/identify.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/created.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/tables/walls.h"
#include "pg/convert/declared.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/tables/claims.h"
#include "pg/ddl/tables/key.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/options/servers.h"
#include "pg/outside/attach.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/settings.h"
#include "pg/server/storage/listing.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"
#include "pg/table/owner/witness.h"
#include "lake/maintain/directories.h"
#include "pg/table/write/partition.h"

PG_FUNCTION_INFO_V1(bifang_create_table_like);
PG_FUNCTION_INFO_V1(bifang_create_table_text);

/* Columns ------------------------------------------------------------------------------------- */

struct BifangNewColumns
{
	BfSchema schema;
	const char **declared; /* for each field, as in convert/declared.h */
	int32 *ids;			   /* for each field, the column's option field_id, or 0 */
	bool keeps_ids;
};

void
bifang_tell_of_decimal_as_text(const BfField *f, Oid typid, BfLakeType lake_type)
{
	if (f->type.kind == BF_KIND_STRING && getBaseType(typid) == NUMERICOID &&
		lake_type == BF_LAKE_TYPE_USUAL)
		ereport(
			NOTICE,
			(errmsg("other engines will read numeric column \"%s\" as a string",
					bifang_shown(f->name)),
			 errhint("Declare it as numeric(p, s) with at most 38 digits to store a decimal.")));
}

static void
add_field(BifangNewColumns *columns, const char *name, Oid typid, int32 typmod, int n_dims,
		  bool required, BfLakeType lake_type)
{
	int32 i = columns->schema.n_fields++;
	BfField *f = &columns->schema.fields[i];

	Assert(f->name == NULL);
	f->name = bifang_to_utf8(name);
	f->required = required;
	bifang_type_stored_as(lake_type, typid, typmod, n_dims, f);
	bifang_tell_of_decimal_as_text(f, typid, lake_type);
	columns->declared[i] =
		bifang_declared_value(f, typid, typmod, lake_type == BF_LAKE_TYPE_LITERAL);
}

static BifangNewColumns *
new_columns(int n_max)
{
	BifangNewColumns *columns = palloc0(sizeof *columns);

	columns->schema.fields = bifang_fields_new(n_max);
	columns->declared = palloc0((Size) n_max * sizeof *columns->declared);
	columns->ids = palloc0((Size) n_max * sizeof *columns->ids);
	return columns;
}

BifangNewColumns *
bifang_columns_of_relation(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	TupleDesc desc = RelationGetDescr(rel);
	BifangNewColumns *columns = new_columns(desc->natts);

	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		BifangColumnOptions options = {0};

		if (att->attisdropped)
			continue;
		if (rel->rd_rel->relkind == RELKIND_FOREIGN_TABLE)
			bifang_column_options_get(relid, att->attnum, &options);
		columns->ids[columns->schema.n_fields] = options.field_id;
		if (options.meta == BF_FACT_NONE)
			add_field(columns, bifang_column_name(&options, NameStr(att->attname)), att->atttypid,
					  att->atttypmod, att->attndims, bifang_has_no_nulls(rel, att->attnum),
					  options.lake_type);
	}
	relation_close(rel, AccessShareLock);
	return columns;
}

BifangNewColumns *
bifang_columns_with_ids(Oid relid)
{
	BifangNewColumns *columns = bifang_columns_of_relation(relid);

	columns->keeps_ids = true;
	return columns;
}

static void
number_fields(BifangNewColumns *columns)
{
	const int32 n_kept = columns->keeps_ids ? columns->schema.n_fields : 0;
	int32 last = 0;

	for (int32 i = 0; i < n_kept; i++)
		last = Max(last, columns->ids[i]);
	bf_fields_number(columns->schema.fields, columns->schema.n_fields, &last);
	for (int32 i = 0; i < n_kept; i++)
		if (columns->ids[i] > 0 && bf_schema_find_id(&columns->schema, columns->ids[i]) < 0)
			columns->schema.fields[i].id = columns->ids[i];
}

const BfSchema *
bifang_schema_with_ids(Oid relid)
{
	BifangNewColumns *columns = bifang_columns_with_ids(relid);

	number_fields(columns);
	return &columns->schema;
}

/* Returns the seed for bifang_outside_begin(). */
static int32
number_for_catalog(const BifangOptions *o, BifangNewColumns *columns)
{
	if (bifang_catalog_kind(o)->chooses_ids)
		return bf_ice_local_number_fields(&columns->schema);
	number_fields(columns);
	return 0;
}

const BfSchema *
bifang_schema_in_catalog(const BifangOptions *o)
{
	BifangNewColumns *columns = bifang_columns_with_ids(o->relid);

	(void) number_for_catalog(o, columns);
	return &columns->schema;
}

static bool
is_not_null(const ColumnDef *column)
{
	bool found = column->is_not_null;

	bifang_foreach_node (Constraint, c, column->constraints)
		if (c->contype == CONSTR_NOTNULL)
			found = true;
		else if (c->contype != CONSTR_NULL)
			ereport(ERROR,
					(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					 errmsg("column \"%s\" of a lake table can only be NOT NULL", column->colname),
					 errhint("Declare keys, defaults and constraints with CREATE TABLE ... USING "
							 "bifang.")));
	return found;
}

static BfLakeType
lake_type_of(const ColumnDef *column)
{
	BifangColumnOptions options = {0};

	bifang_option_take(column->fdwoptions, BF_ON_COLUMN, &options);
	return options.lake_type;
}

/* "id bigint not null, ts timestamptz" as the server's own grammar reads it. */
static BifangNewColumns *
columns_of_text(const char *text)
{
	List *parsed = raw_parser(psprintf("CREATE TABLE columns (%s)", text), RAW_PARSE_DEFAULT);
	CreateStmt *stmt = NULL;
	BifangNewColumns *columns;

	if (list_length(parsed) == 1 && IsA(linitial_node(RawStmt, parsed)->stmt, CreateStmt))
		stmt = (CreateStmt *) linitial_node(RawStmt, parsed)->stmt;
	if (stmt == NULL || stmt->inhRelations != NIL || stmt->partspec != NULL ||
		stmt->options != NIL || stmt->tablespacename != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("not a list of columns: \"%s\"", text),
				 errhint("Write it as in CREATE TABLE: 'id bigint not null, ts timestamptz'.")));
	columns = new_columns(list_length(stmt->tableElts));
	bifang_foreach (const ColumnDef, column, stmt->tableElts)
	{
		int32 typmod;
		Oid typid;

		if (!IsA(column, ColumnDef))
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("lake tables have columns only, no table constraints")));
		typenameTypeIdAndMod(NULL, column->typeName, &typid, &typmod);
		add_field(columns, column->colname, typid, typmod,
				  list_length(column->typeName->arrayBounds), is_not_null(column),
				  lake_type_of(column));
	}
	return columns;
}

static void
check_duplicates(const BfSchema *schema)
{
	if (schema->n_fields == 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TABLE_DEFINITION),
						errmsg("a lake table needs at least one column"),
						errhint("Columns can be left out only for a lake table that exists. Check "
								"the options \"namespace\" and \"table\".")));
	for (int i = 0; i < schema->n_fields; i++)
		if (bf_schema_find_name(schema, schema->fields[i].name) != i)
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_COLUMN),
							errmsg("column \"%s\" specified more than once",
								   bifang_shown(schema->fields[i].name))));
}

/* Making -------------------------------------------------------------------------------------- */

static char *
path_part(const char *name, bool *changed)
{
	char part[BF_PATH_PART_BYTES];

	*changed |= bf_path_part(name, part);
	return pstrdup(part);
}

/* With `is_unique`, the name has a random part in any case. */
static char *
free_directory(const BifangOptions *o, const char *root, bool is_unique)
{
	BifangListing *listing = bifang_listing(bifang_store_of_owner(o));
	const BfHost *host = bifang_host();
	bool changed = false;
	char *ns = path_part(o->ns, &changed);
	char *dir = psprintf("%s/%s/%s", root, ns, path_part(o->table, &changed));
	size_t n = strlen(DataDir);
	bool embedded = strncmp(root, DataDir, n) == 0 && root[n] == '/';

	for (int attempt = 0; attempt < 100; attempt++)
	{
		uint32 random;
		char *candidate = dir;

		if (attempt > 0 || changed || embedded || is_unique)
		{
			BIFANG_CALL(host->random, host, &random, sizeof random);
			candidate =
				embedded ? psprintf("%s/%08x", root, random) : psprintf("%s-%08x", dir, random);
		}
		if (bf_is_uri(candidate) ? bifang_names_in(listing, candidate) != NIL
								 : bifang_listing_stat(NULL, candidate).kind != BF_PATH_MISSING)
			continue;
		bifang_file_mode_set(candidate, o->file_mode);
		return candidate;
	}
	ereport(ERROR, (errcode(ERRCODE_DUPLICATE_FILE), errmsg("no free directory \"%s\"", dir)));
}

static char *
new_directory(const BifangOptions *o, const char *root)
{
	return free_directory(o, root, root != o->warehouse || bifang_options_outside(o));
}

char *
bifang_new_table_directory(const BifangOptions *o, bool is_staged)
{
	return free_directory(o, o->warehouse, is_staged);
}

char *
bifang_namespace_directory(const BifangOptions *o, const char *ns)
{
	bool changed = false;

	return psprintf("%s/%s", o->warehouse, path_part(ns, &changed));
}

void
bifang_add_to_catalog(BifangLakeTable *row)
{
	bifang_catalog_insert_table(row);
	CommandCounterIncrement();
}

typedef struct Properties
{
	const char **keys;
	const char **values;
	int32 n;
} Properties;

static void
add_property(Properties *p, const char *key, const char *value)
{
	p->keys[p->n] = key;
	p->values[p->n++] = value;
}

/* With room for `more`. */
static Properties
private_properties(const BifangOptions *o, int more)
{
	Size bytes = (Size) (more + 2) * sizeof(char *);
	Properties p = {palloc(bytes), palloc(bytes), 0};

	add_property(&p, BIFANG_ORIGIN_PROPERTY, bifang_catalog_origin());
	if (o->offload_location != NULL)
		add_property(&p, BIFANG_OFFLOAD_PROPERTY, new_directory(o, o->offload_location));
	return p;
}

/* With Iceberg's defaults, Spark and Trino refuse to change rows beside another writer's inserts.
 */
static const char *const beside_writers[][2] = {
	{"write.delete.mode", "merge-on-read"},		  {"write.update.mode", "merge-on-read"},
	{"write.merge.mode", "merge-on-read"},		  {"write.delete.isolation-level", "snapshot"},
	{"write.update.isolation-level", "snapshot"}, {"write.merge.isolation-level", "snapshot"}};

/* With room for `more`. */
static Properties
default_properties(const BifangOptions *o, int more)
{
	Properties p = private_properties(o, more + 4 + (int) lengthof(beside_writers));

	if (bifang_options_outside(o))
		return p;
	/* Each commit writes a metadata file, so tables that are ours from the start don't keep all. */
	add_property(&p, BF_ICE_SWEEP_OLD_METADATA, "true");
	add_property(&p, BF_ICE_FLUSH_HISTORY, BF_ICE_HISTORY_SHORT);
	add_property(&p, BF_ICE_PRIVATE_BY_DEFAULT, "true");
	add_property(&p, BF_ICE_PRIVATE_BRANCH, "0");
	for (size_t i = 0; i < lengthof(beside_writers); i++)
		add_property(&p, beside_writers[i][0], beside_writers[i][1]);
	return p;
}

BfIceProperties
bifang_default_properties(const BifangOptions *o)
{
	const Properties p = default_properties(o, 0);

	return (BfIceProperties){p.n, p.keys, p.values};
}

static Properties
initial_properties(const BifangOptions *o, const BifangNewColumns *columns)
{
	const BfSchema *schema = &columns->schema;
	Properties p = default_properties(o, schema->n_fields + 1);

	if (o->key_column != NULL)
		add_property(&p, BF_ICE_KEY_FIELD_ID,
					 psprintf("%d", bifang_key_named(schema, o->key_column)));
	for (int32 i = 0; i < schema->n_fields; i++)
		if (columns->declared[i] != NULL)
			add_property(&p, bifang_declared_key(schema->fields[i].id), columns->declared[i]);
	return p;
}

void
bifang_enter_table(const BifangOptions *o, BifangLakeTable *row, const char *metadata_path,
				   bool marks)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), metadata_path);
	BifangMark ours;

	row->metadata_location = metadata_path;
	row->uuid = t->metadata->uuid;
	bifang_add_to_catalog(row);
	if (OidIsValid(o->relid) && bifang_options_show_present(o))
		bifang_writer_set(row, o->relid);
	else
		bifang_ownership_give(row, GetUserId());
	bifang_size_record(row->id, t);
	bifang_created_record(row->id);
	CommandCounterIncrement();
	if (!marks)
		return;
	ours = bifang_mark_ours(t->metadata->uuid, row->ns, row->name);
	bifang_owner_claim(t->location.store, t->location.found, &ours);
	/* Removed before the directory that it is in. */
	bifang_remove_on_abort(psprintf("%s/" BF_OWNER_FILE, t->location.found), 0);
	bifang_table_mark_offload_root(t, &ours);
	bifang_table_begin_lease(row);
	bifang_witness(row->uuid, metadata_path);
}

/* Below an outside catalog's warehouse. A renamed table keeps its directory, so the name is not
 * enough. */
static char *
unused_location(const BifangOptions *o)
{
	bool changed = false;
	uint32 random;

	BIFANG_CALL(bifang_host()->random, bifang_host(), &random, sizeof random);
	return psprintf("%s/%s-%08x", path_part(o->ns, &changed), path_part(o->table, &changed),
					random);
}

bool
bifang_lookup_or_attach(const BifangOptions *o, BifangLakeTable *row)
{
	bool found = bifang_lookup_now(o, row);
	BfIceOutside outside;
	Properties p;
	BfArena *a;

	if (found || !bifang_options_outside(o))
		return found;
	a = bifang_arena(CurrentMemoryContext, "outside table", BIFANG_ARENA_MAX_METADATA);
	found = bifang_outside_find(o, a, &outside);
	if (found)
	{
		bifang_options_check_write(o);
		bifang_catalog_check_adopted();
		row->catalog = bifang_catalog_claim(o);
		bifang_outside_refuse_second(o, row->catalog, &outside);
		p = private_properties(o, 1);
		if (!bifang_catalog_supports(o, BF_CATALOG_COMMIT, false))
			add_property(&p, BIFANG_READ_ONLY_PROPERTY, "true");
		bifang_enter_table(o, row,
						   bifang_outside_attach(o, new_directory(o, o->warehouse), &outside,
												 &(BfIceProperties){p.n, p.keys, p.values}),
						   true);
	}
	bifang_arena_free(a);
	return found;
}

static void
check_new_table(const BifangOptions *o, const BifangLakeTable *row)
{
	bifang_require_preloading("lake tables");
	bifang_options_check_write(o);
	bifang_catalog_check_adopted();
	bifang_catalog_check_names(row);
	bifang_check_name_claims(o, (BifangName){o->ns, o->table});
}

void
bifang_make_defined_table(const BifangOptions *o, const char *definition)
{
	BifangLakeTable row = {.catalog = o->catalog_name, .ns = o->ns, .name = o->table};
	BfArena *arena = bifang_arena(CurrentMemoryContext, "new table", BIFANG_ARENA_MAX_METADATA);
	BfStore *store = bifang_store_of_owner(o);
	BfIceProperties fresh;
	const char *metadata_path;
	BfIceIdentifier key;
	BfSchema schema;

	check_new_table(o, &row);
	fresh = bifang_default_properties(o);
	row.catalog = bifang_catalog_claim(o);
	BIFANG_CALL(bf_ice_create_defined, arena, store, definition, new_directory(o, o->warehouse),
				&fresh, &metadata_path);
	bifang_remove_on_abort(metadata_path, 2);
	bifang_enter_table(o, &row, metadata_path, true);
	/* The key's fields become required, but only in this copy. */
	schema = *bifang_lake_table(CurrentMemoryContext, store, metadata_path)->schema;
	schema.fields =
		bifang_copy_bytes(schema.fields, (Size) schema.n_fields * sizeof *schema.fields);
	key = bifang_primary_key_of_new(o, &schema);
	if (key.n > 0)
		bifang_primary_key_begin(row.id, &key, &schema);
}

const char *
bifang_make_table(const BifangOptions *o, BifangNewColumns *columns, List *partition_by)
{
	BfSchema *schema = &columns->schema;
	BifangLakeTable row = {.catalog = o->catalog_name, .ns = o->ns, .name = o->table};
	BfArena *arena = bifang_arena(CurrentMemoryContext, "new table", BIFANG_ARENA_MAX_METADATA);
	Properties properties;
	const char *metadata_path;
	int32 seed;
	BfIceIdentifier key;
	BfIceSpec *spec;
	BfError err = {0};

	check_new_table(o, &row);
	check_duplicates(schema);
	if (o->table_location != NULL && !bifang_options_outside(o))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
				 errmsg("option \"table_location\" needs a server with an outside catalog")));
	if (bifang_options_outside(o))
		bifang_outside_check_creation(o);
	seed = number_for_catalog(o, columns);
	key = bifang_primary_key_of_new(o, schema);
	spec = bifang_partition_spec(schema, partition_by);
	bifang_partition_warn(schema, spec);
	properties = initial_properties(o, columns);
	row.catalog = bifang_catalog_claim(o);
	BIFANG_CHECK(bf_ice_create_identified(
					 arena, bifang_store_of_owner(o), new_directory(o, o->warehouse), NULL, schema,
					 &key, spec,
					 &(BfIceProperties){properties.n, properties.keys, properties.values},
					 &metadata_path, &err),
				 &err);
	bifang_remove_on_abort(metadata_path, 2);

	if (bifang_options_outside(o))
		metadata_path = bifang_outside_begin(o, metadata_path, unused_location(o), seed);
	bifang_enter_table(o, &row, metadata_path, true);
	if (key.n > 0)
		bifang_primary_key_begin(row.id, &key, schema);
	(void) bifang_outside_queue_intent(o, &row, BIFANG_INTENT_COMMIT, (BifangName){0});
	return row.uuid;
}

void
bifang_refuse_existing(const BifangOptions *o, BifangLakeTable *row)
{
	if (bifang_lookup_or_attach(o, row))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("lake table %s.%s already exists in catalog \"%s\"", row->ns,
							   row->name, row->catalog)));
	Assert(row->metadata_location == NULL);
}

static Datum
create_named(FunctionCallInfo fcinfo, BifangNewColumns *columns)
{
	BifangOptions o;
	BifangLakeTable row;

	bifang_name_arguments("bifang.create_table()", fcinfo, &o);
	bifang_refuse_existing(&o, &row);
	return CStringGetTextDatum(bifang_make_table(
		&o, columns, PG_ARGISNULL(4) ? NIL : bifang_partition_list(PG_GETARG_ARRAYTYPE_P(4))));
}

static void
refuse_null_arguments(FunctionCallInfo fcinfo)
{
	for (int i = 0; i < 4; i++)
		if (PG_ARGISNULL(i))
			ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
							errmsg("server, namespace, table_name and columns must not be null")));
}

Datum
bifang_create_table_like(PG_FUNCTION_ARGS)
{
	refuse_null_arguments(fcinfo);
	return create_named(fcinfo, bifang_columns_of_relation(PG_GETARG_OID(3)));
}

Datum
bifang_create_table_text(PG_FUNCTION_ARGS)
{
	refuse_null_arguments(fcinfo);
	return create_named(fcinfo, columns_of_text(text_to_cstring(PG_GETARG_TEXT_PP(3))));
}
