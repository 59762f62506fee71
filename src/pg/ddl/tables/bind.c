/*
 * pg/ddl/tables/bind.c: what CREATE FOREIGN TABLE does beyond PostgreSQL's own part.
 *
 * At the end of the command an event trigger looks at each new foreign table of the wrapper. Its
 * options must be of use for its format, which the server may have said. Then, when it is a table
 * of the catalog (format iceberg, no location):
 *
 *   1. options namespace and table, where left out, follow from the relation's name
 *   2. the catalog has no such table: it is made from the columns (option partition_by)
 *      it has one: the statement must ask for it, by option "table" or by an empty column list, and
 *      the user must own it (writers.h). Every column must be there with a type that can be read as
 *      declared, and the foreign table must not be managed (managed.c)
 *   3. each column's field id becomes its option field_id
 *
 * A table without columns gets those of its source (infer.h), whatever its format.
 *
 * Step 2 and 3 are left out with bifang.create_on_ddl off, and for a dump's table (restore.h).
 */
#include "postgres.h"

#include "access/htup_details.h"
#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_attribute.h"
#include "commands/event_trigger.h"
#include "fmgr.h"
#include "foreign/fdwapi.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "tcop/utility.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/varlena.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/point.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/travel.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/tables/bind.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/fixed_time.h"
#include "pg/ddl/tables/indexes.h"
#include "pg/ddl/tables/infer.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/options/servers.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/restore_begin.h"
#include "pg/ddl/tables/restored_tables.h"
#include "pg/ddl/tables/writers.h"
#include "pg/maintain/lag.h"
#include "pg/outside/attach.h"
#include "pg/scan/read/import.h"
#include "pg/server/attempt.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/settings.h"
#include "pg/table/table.h"
#include "pg/table/write/partition.h"

PG_FUNCTION_INFO_V1(bifang_on_alter_foreign_table);
PG_FUNCTION_INFO_V1(bifang_on_import_foreign_schema);

/* Columns ------------------------------------------------------------------------------------- */

void
bifang_check_lake_type(BfLakeType lake_type, const BfField *field, const BifangLakeTable *row)
{
	const BfType wanted = lake_type == BF_LAKE_TYPE_VARIANT ? BF_TYPE(VARIANT) : BF_TYPE(STRING);

	if (lake_type != BF_LAKE_TYPE_USUAL && field->type.kind != wanted.kind)
		ereport(
			ERROR,
			(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
			 errmsg("column \"%s\" of lake table %s.%s is of type %s, which cannot become %s",
					bifang_shown(field->name), row->ns, row->name, bifang_type_text(field->type),
					bifang_type_text(wanted)),
			 errhint("Add a column with option \"lake_type\", fill it by UPDATE, and drop the old "
					 "one.")));
}

static void
bind_column(Oid relid, Form_pg_attribute att, const BfSchema *schema, const BifangLakeTable *row)
{
	BifangColumnOptions options;
	int32_t f;

	Assert(att->attnum > 0 && !att->attisdropped);
	bifang_column_options_get(relid, att->attnum, &options);
	if (options.meta != BF_FACT_NONE)
		return;
	f = bifang_column_field(schema, att);
	if (f < 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
						errmsg("lake table %s.%s exists already and has no column \"%s\"", row->ns,
							   row->name, NameStr(att->attname)),
						errhint("IMPORT FOREIGN SCHEMA declares the columns as they are.")));
	if (options.lake_type != BF_LAKE_TYPE_LITERAL &&
		!bifang_out_can_read(&schema->fields[f], att->atttypid, att->atttypmod))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
				 errmsg("lake table %s.%s exists already and its column \"%s\" is of type %s, "
						"which cannot be read as %s",
						row->ns, row->name, bifang_shown(schema->fields[f].name),
						bifang_type_text(schema->fields[f].type),
						bifang_pg_type_text(att->atttypid, att->atttypmod)),
				 errhint("IMPORT FOREIGN SCHEMA declares the columns as they are.")));
	bifang_check_lake_type(options.lake_type, &schema->fields[f], row);
	if (options.field_id == 0 && schema->fields[f].id > 0)
		bifang_add_column_option(relid, att->attnum, "field_id",
								 psprintf("%d", schema->fields[f].id));
}

/* The schema of the point that the table's options name, if that is there. */
static const BfSchema *
schema_at_point(Oid relid, const BfIceTable *t)
{
	BifangOptions o;
	BfIcePoint point;
	BfIceAt at;
	BfError ignored = {0};

	bifang_options_get(relid, &o);
	bifang_travel_ignore(&o);
	at = bifang_point_wanted(&o);
	return bf_ice_at_resolve(t, &at, &point, &ignored) == BF_OK ? point.schema : t->schema;
}

static void
bind_columns(Oid relid, const BifangLakeTable *row)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	const BfSchema *then = schema_at_point(relid, t);
	Relation rel = relation_open(relid, NoLock);
	TupleDesc desc = CreateTupleDescCopy(RelationGetDescr(rel));

	relation_close(rel, NoLock);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		const int32 old = bifang_column_field(then, att);
		const bool is_gone = old >= 0 && bf_schema_find_id(t->schema, then->fields[old].id) < 0;

		if (!att->attisdropped && !bifang_is_virtual(get_attgenerated(relid, att->attnum)))
			bind_column(relid, att, is_gone ? then : t->schema, row);
	}
}

/* Accidents ----------------------------------------------------------------------------------- */

#define TYPO_MAX 2 /* letters that differ in a name that was meant */

typedef struct Nearest
{
	const BifangLakeTable *wanted;
	const char *name;
	int distance;
} Nearest;

static bool
is_nearer(void *arg, const BifangLakeTable *row)
{
	Nearest *n = arg;
	int len = (int) strlen(n->wanted->name);
	int other = (int) strlen(row->name);
	int distance;

	if (strcmp(row->catalog, n->wanted->catalog) != 0 || strcmp(row->ns, n->wanted->ns) != 0 ||
		len > NAMEDATALEN || other > NAMEDATALEN)
		return true;
	distance = varstr_levenshtein_less_equal(n->wanted->name, len, row->name, other, 1, 1, 1,
											 n->distance, true);
	if (distance < n->distance && distance < len && bifang_lake_is_owned_by(row, GetUserId()))
	{
		n->distance = distance;
		n->name = pstrdup(row->name);
	}
	return true;
}

/* The table of the namespace that may be the one that a misspelt option means; NULL: none. */
static const char *
nearest_table(const BifangLakeTable *wanted)
{
	Nearest n = {wanted, NULL, TYPO_MAX + 1};

	bifang_catalog_visit_tables(is_nearer, &n);
	return n.name;
}

static void
tell_bound(const BifangOptions *o, const BifangLakeTable *row)
{
	bifang_partitions_note_other_history(o->relid);
	bifang_layout_bind(o, row);
	ereport(NOTICE, (errmsg("foreign table \"%s\" is bound to lake table %s.%s of catalog \"%s\", "
							"which exists already",
							get_rel_name(o->relid), row->ns, row->name, row->catalog)));
}

/* A local copy may lack columns, and its catalog has to know the user. */
static bool
find_current(const BifangOptions *o, BifangLakeTable *row, BifangArrival how)
{
	if (!bifang_options_outside(o) || !bifang_lookup_now(o, row))
		return bifang_lookup_or_attach(o, row);
	(void) bifang_outside_follow(o);
	bifang_writers_admit(o->relid, how, true);
	return bifang_lookup_or_attach(o, row);
}

/* The server asks for USAGE when a foreign table is made, not when it is turned to another. */
static void
check_binding(Oid relid)
{
	BifangOptions o;
	BifangLakeTable row;

	bifang_check_server_usage(GetForeignServerIdByRelId(relid));
	bifang_writers_admit(relid, BIFANG_ARRIVES_REBOUND, false);
	if (bifang_owns_lake_table(relid))
		bifang_check_new_owner(relid);
	bifang_options_get(relid, &o);
	if (!bifang_options_own(&o) || o.ns == NULL || o.table == NULL || !bifang_create_on_ddl)
		return;
	if (find_current(&o, &row, BIFANG_ARRIVES_REBOUND))
		tell_bound(&o, &row);
	else
		ereport(WARNING, (errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
						  errmsg("lake table %s.%s does not exist in catalog \"%s\"", row.ns,
								 row.name, row.catalog),
						  errhint("The view bifang.tables lists the existing lake tables.")));
}

static void
follow_location(Oid relid)
{
	BifangOptions o;
	BifangLakeTable row;

	bifang_options_get(relid, &o);
	if (bifang_options_outside(&o) && bifang_create_on_ddl && bifang_find_bound(relid, &o, &row) &&
		bifang_outside_needs_relocation(&o, &row) && bifang_is_writer(relid, &row))
		bifang_outside_relocate(&o);
}

/* The command --------------------------------------------------------------------------------- */

static void
check_column_options(const BifangOptions *o)
{
	Relation rel = relation_open(o->relid, NoLock);
	List *columns = NIL;

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		List *options = att->attisdropped ? NIL : GetForeignColumnOptions(o->relid, att->attnum);

		bifang_option_check_format(options, BF_ON_COLUMN, o->format);
		if (options != NIL)
			columns = lappend(columns, att);
	}
	bifang_check_column_effects(o, columns);
	relation_close(rel, NoLock);
}

/* A statement without option "table" can only mean an existing lake table if it declares no column,
 * or could never create one. */
static bool
asks_for_rows(const BifangOptions *o)
{
	return !SearchSysCacheExists2(ATTNUM, ObjectIdGetDatum(o->relid), Int16GetDatum(1)) ||
		   !bifang_options_show_present(o);
}

typedef struct Naming
{
	BifangOptions *o;
	bool is_managed;
	bool ns_given;
} Naming;

/* Names the lake table of a table without option "table". It gets a number if the name is taken by
 * a table that the statement cannot mean: one that was renamed in SQL, or any for a managed table.
 */
static void
choose_name(void *arg)
{
	const Naming *n = arg;
	BifangOptions *o = n->o;
	BifangLakeTable row;
	BifangName writer;
	bool has_moved;

	o->table = get_rel_name(o->relid);
	if (o->remote_catalog || !bifang_find_named(o, &row))
		return;
	writer = bifang_ownership(&row, o->relid).name;
	has_moved = writer.name != NULL && (strcmp(writer.name, row.name) != 0 ||
										(!n->ns_given && strcmp(writer.ns, row.ns) != 0));
	if (n->is_managed || (has_moved && !asks_for_rows(o)))
		o->table = bifang_name_unused(row.catalog, (BifangName){row.ns, row.name});
}

/* Old rows must not turn up in a table that a script drops and creates again. */
static void
refuse_unasked(const BifangOptions *o)
{
	ereport(ERROR,
			(errcode(ERRCODE_DUPLICATE_TABLE),
			 errmsg("lake table %s.%s already exists", o->ns, o->table),
			 errdetail("A new foreign table is bound to existing rows only if it asks for them."),
			 errhint("To use those rows, add OPTIONS (\"table\" %s). For an empty table, add "
					 "OPTIONS (managed 'true'), or call bifang.drop_table() first.",
					 quote_literal_cstr(o->table))));
}

/* `named`: the name is the user's option, which may be misspelt. */
static void
create_lake_table(const BifangOptions *o, BifangNewColumns *columns, bool named,
				  BifangLakeTable *row)
{
	const char *near = named ? nearest_table(row) : NULL;
	const char *relname = get_rel_name(o->relid);

	(void) bifang_make_table(
		o, columns, o->partition_by == NULL ? NIL : bifang_partition_split(o->partition_by));
	if (!bifang_lookup_now(o, row))
		elog(ERROR, "lake table %s.%s vanished", o->ns, o->table);
	ereport(NOTICE, (errmsg("lake table %s.%s is created in catalog \"%s\"", row->ns, row->name,
							row->catalog),
					 !named && strcmp(row->name, relname) != 0
						 ? errdetail("Another lake table is called %s.%s.", row->ns, relname)
						 : 0,
					 near != NULL ? errhint("The catalog has a table %s.%s; drop the new one with "
											"bifang.drop_table() if that was meant.",
											row->ns, near)
								  : 0));
}

static void
make_owner(const BifangOptions *o, const BifangLakeTable *row)
{
	if (row->metadata_location != NULL)
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("lake table %s.%s already exists in catalog \"%s\"", row->ns,
							   row->name, row->catalog),
						errdetail("A managed foreign table creates its own lake table."),
						errhint("Add option managed 'false' to bind the foreign table to it.")));
	bifang_check_catalog_owner(o);
	if (bifang_owns_lake_table(o->relid))
		return;
	bifang_alter_table_options(o->relid, list_make1(bifang_option_change("managed", "true")));
	CommandCounterIncrement();
}

/* Foreign tables find their lake table by name, so they outlive a managed table that is replaced.
 */
static void
warn_of_older_tables(Oid relid, const BifangLakeTable *row)
{
	List *bound = list_delete_oid(bifang_bound_tables(row), relid);

	bifang_foreach_oid (other, bound)
		ereport(WARNING, (errmsg("foreign table \"%s\" now reads the new lake table %s.%s",
								 get_rel_name(other), row->ns, row->name),
						  errdetail("It was bound to an earlier lake table of that name."),
						  errhint("Drop it, and create it again if you need it.")));
}

/* An imported table of an outside catalog gets its local copy, or brings it up to date. */
static void
bind_imported(Oid relid)
{
	BifangOptions o;
	BifangLakeTable row;

	bifang_options_get(relid, &o);
	if (bifang_options_built_in(&o))
		bifang_require_preloading("lake tables");
	bifang_writers_admit(relid, BIFANG_ARRIVES_NEW, false);
	if (bifang_options_outside(&o))
		(void) find_current(&o, &row, BIFANG_ARRIVES_NEW);
	CommandCounterIncrement();
	if (o.primary_key != NULL && bifang_table_is_managed(&o) && bifang_lookup_now(&o, &row))
		bifang_primary_key_bind(&o, &row);
}

static void
complete_binding(BifangOptions *o, BifangLakeTable *row, bool existed)
{
	if (existed)
	{
		bifang_restored_table_check(o, row);
		tell_bound(o, row);
		bifang_infer_columns(o);
	}
	if (!o->remote_catalog) /* nobody here drops what is another server's */
		bifang_table_lock(o, BIFANG_TABLE_WRITE, row);
	Assert(row->metadata_location != NULL);
	bind_columns(o->relid, row);
	CommandCounterIncrement();
	if (existed)
		follow_location(o->relid);
}

void
bifang_bind_new(Oid relid)
{
	const bool is_dumped = bifang_restore_creates(relid);
	const bool creates = bifang_create_on_ddl && !is_dumped;
	BifangOptions o;
	BifangLakeTable row;
	bool ns_given;
	bool asks;
	bool named;
	bool owns;
	bool found;

	bifang_fix_time(relid, is_dumped);
	bifang_options_get(relid, &o);
	if (bifang_options_built_in(&o))
		bifang_require_preloading("lake tables");
	bifang_option_check_format(GetForeignTable(relid)->options, BF_ON_TABLE, o.format);
	check_column_options(&o);
	if (is_dumped && bifang_options_own(&o))
	{
		bifang_writers_admit(relid, BIFANG_ARRIVES_DUMPED, false);
		bifang_partitions_note_other_history(relid);
		bifang_restore_begin(relid);
	}
	if (bifang_owns_lake_table(relid) && !(creates && bifang_options_own(&o)))
		bifang_check_new_owner(relid);
	if (is_dumped)
	{
		bifang_keep_old_times(&o, bifang_set_table_option);
		return;
	}
	if (!o.format->lake || o.location != NULL)
	{
		bifang_infer_columns(&o);
		bifang_infer_time_zone(&o);
		return;
	}
	owns = o.managed && !o.remote_catalog &&
		   (bifang_options_show_present(&o) || bifang_owns_lake_table(relid));
	named = o.table != NULL;
	asks = named || asks_for_rows(&o);
	ns_given = o.ns != NULL;
	if (!ns_given)
		o.ns = get_namespace_name(get_rel_namespace(relid));
	/* A broken catalog row is reported by the lookup below, or else by the first query. */
	if (!named)
		(void) bifang_attempt(choose_name, &(Naming){&o, owns, ns_given});
	bifang_bind_options(relid, o.ns, o.table);
	if (!creates || !owns)
		bifang_writers_admit(relid, BIFANG_ARRIVES_NEW, false);
	found =
		creates ? find_current(&o, &row, BIFANG_ARRIVES_NEW) : !asks && bifang_find_named(&o, &row);
	if (creates && owns)
		make_owner(&o, &row);
	if (found && !asks)
		refuse_unasked(&o);
	if (!creates)
		return;
	if (!found)
		create_lake_table(&o, bifang_columns_of_relation(relid), named, &row);
	if (owns)
		warn_of_older_tables(relid, &row);
	complete_binding(&o, &row, found);
	if (bifang_table_is_managed(&o))
		bifang_lag_tell_of_no_worker(&o);
}

/* Replaces each column's field id in `from` by that of the field in the same place of `to`. It
 * drops other ids, and with NULL for both it drops all. */
static void
change_field_ids(Oid relid, const BfSchema *from, const BfSchema *to)
{
	for (AttrNumber attnum = 1;
		 SearchSysCacheExists2(ATTNUM, ObjectIdGetDatum(relid), Int16GetDatum(attnum)); attnum++)
	{
		BifangColumnOptions column;
		int32 place;

		bifang_column_options_get(relid, attnum, &column);
		if (column.field_id <= 0 || !OidIsValid(get_atttype(relid, attnum)))
			continue;
		place = from != NULL ? bf_schema_find_id(from, column.field_id) : -1;
		if (place >= 0 && to->fields[place].id == column.field_id)
			continue;
		bifang_add_column_option(relid, attnum, "field_id", NULL);
		CommandCounterIncrement();
		if (place >= 0)
			bifang_add_column_option(relid, attnum, "field_id",
									 psprintf("%d", to->fields[place].id));
	}
	CommandCounterIncrement();
}

/* The foreign table gets another lake table, with other fields and another history. */
static void
leave_former_table(Oid relid)
{
	change_field_ids(relid, NULL, NULL);
	bifang_partitions_note_other_history(relid);
}

void
bifang_bind_by_names(Oid relid, const BifangLakeTable *row)
{
	leave_former_table(relid);
	bind_columns(relid, row);
	CommandCounterIncrement();
}

/* Also finds a field whose name IMPORT has to change, such as xmin. */
static int32
field_by_name(const BfSchema *schema, Form_pg_attribute att)
{
	int32 f = bifang_column_field(schema, att);

	for (int32 i = 0; f < 0 && !att->attisdropped && i < schema->n_fields; i++)
		if (strcmp(schema->fields[i].name, NameStr(att->attname)) != 0 &&
			strcmp(bifang_import_field_name(schema, &schema->fields[i], NIL),
				   NameStr(att->attname)) == 0)
			f = i;
	return f;
}

void
bifang_bind_by_names_that_exist(Oid relid, const BfSchema *schema)
{
	Relation rel = relation_open(relid, NoLock);
	TupleDesc desc = CreateTupleDescCopy(RelationGetDescr(rel));

	relation_close(rel, NoLock);
	change_field_ids(relid, NULL, NULL);
	for (int i = 0; i < desc->natts; i++)
	{
		const int32 f = field_by_name(schema, TupleDescAttr(desc, i));

		if (f >= 0)
			bifang_add_column_option(relid, (AttrNumber) (i + 1), "field_id",
									 psprintf("%d", schema->fields[f].id));
	}
	CommandCounterIncrement();
}

void
bifang_bind_to_new_table(Oid relid)
{
	BifangOptions o;
	BifangLakeTable row;

	bifang_table_check_owner(relid);
	bifang_check_server_usage(GetForeignServerIdByRelId(relid));
	bifang_options_get(relid, &o);
	o.table = bifang_name_unused(bifang_catalog_enter(&o).name, (BifangName){o.ns, o.table});
	bifang_bind_options(relid, o.ns, o.table);
	leave_former_table(relid);
	create_lake_table(&o, bifang_columns_of_relation(relid), false, &row);
	bind_columns(relid, &row);
	CommandCounterIncrement();
}

void
bifang_bind_as_dumped(const List *tables, Oid writer, BifangLakeTable *row)
{
	const Oid first = linitial_oid(tables);
	const BfSchema *dumped = bifang_schema_with_ids(first);
	const BfSchema *made;
	BifangOptions o;

	bifang_table_check_owner(first);
	bifang_check_server_usage(GetForeignServerIdByRelId(first));
	bifang_options_get(first, &o);
	o.table = bifang_name_unused(bifang_catalog_enter(&o).name, (BifangName){o.ns, o.table});
	made = bifang_schema_in_catalog(&o);
	bifang_foreach_oid (relid, tables)
	{
		bifang_set_table_option(relid, "table", o.table);
		change_field_ids(relid, dumped, made);
		CacheInvalidateRelcacheByRelid(relid);
	}
	create_lake_table(&o, bifang_columns_with_ids(first), false, row);
	bind_columns(first, row);
	CommandCounterIncrement();
	bifang_writer_set(row, writer);
	if (bifang_indexes_of(writer) != NIL)
		bifang_indexes_apply(writer);
	bifang_comments_publish(writer);
}

void
bifang_bind_as_defined(Oid relid, const char *definition, BifangLakeTable *row)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (definition != NULL)
		bifang_make_defined_table(&o, definition);
	else
		(void) bifang_make_table(&o, bifang_columns_with_ids(relid),
								 o.partition_by == NULL ? NIL
														: bifang_partition_split(o.partition_by));
	if (!bifang_lookup_now(&o, row))
		elog(ERROR, "lake table %s.%s vanished", o.ns, o.table);
	complete_binding(&o, row, false);
}

/* A second name may show another column of its lake table, but neither add one nor change the
 * layout. */
static void
check_second_name(Oid relid, const AlterTableStmt *stmt)
{
	BifangLakeTable row;
	BifangOptions o;

	if (!bifang_create_on_ddl || !bifang_find_bound(relid, &o, &row) ||
		!bifang_options_show_present(&o) || bifang_is_writer(relid, &row))
		return;
	bifang_foreach (DefElem, option, bifang_altered_options((const Node *) stmt))
		if (option->defaction != DEFELEM_DROP && bifang_layout_is_among(list_make1(option)) &&
			!bifang_binds_anew((const Node *) stmt))
			bifang_table_check_writer(&o, "change the layout of");
	bifang_foreach (const AlterTableCmd, cmd, stmt->cmds)
	{
		HeapTuple column = cmd->subtype == AT_AddColumn
							   ? SearchSysCacheCopyAttName(relid, ((ColumnDef *) cmd->def)->colname)
							   : NULL;
		Form_pg_attribute att = column != NULL ? (Form_pg_attribute) GETSTRUCT(column) : NULL;
		BifangColumnOptions options;
		const BfSchema *schema;

		if (att == NULL)
			continue;
		schema = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(&row),
								   bifang_metadata_path(&o, GetActiveSnapshot()))
					 ->schema;
		bifang_column_options_get(relid, att->attnum, &options);
		if (options.meta == BF_FACT_NONE && bifang_column_field(schema, att) < 0)
			bifang_table_check_writer(&o, "add a new column to");
		bind_column(relid, att, schema, &row);
		CommandCounterIncrement();
	}
}

static void
refuse_for_mirror(Oid relid, const char *change)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("mirror \"%s\" cannot %s", get_rel_name(relid), change),
					errdetail("It would differ from its source."),
					errhint("Stop mirroring first, with bifang.drop_mirror() or "
							"bifang.drop_mirror_schema().")));
}

/* A mirror stays read-only, and stays with its lake table, which may have got another name. */
static void
check_mirror_options(Oid relid, const List *options)
{
	BifangLakeTable row;
	BifangOptions o;

	if (options == NIL || !bifang_is_mirror(relid) || !bifang_binding_options(relid, &o))
		return;
	if (bifang_option_in(options, "read_only") != NULL && !o.read_only)
		refuse_for_mirror(relid, "become writable");
	if ((bifang_option_in(options, "table") != NULL ||
		 bifang_option_in(options, "namespace") != NULL) &&
		!(bifang_lookup_now(&o, &row) && bifang_lake_writer(&row) == relid))
		refuse_for_mirror(relid, "get another lake table");
}

static void
follow_alter(Oid relid, const Node *command)
{
	const List *options = bifang_altered_options(command);

	check_mirror_options(relid, options);
	if (bifang_binds_anew(command))
		check_binding(relid);
	else if (bifang_option_in(options, "read_only") != NULL)
		bifang_writers_admit(relid, BIFANG_ARRIVES_ALTERED, false);
	check_second_name(relid, (const AlterTableStmt *) command);
	if (!bifang_binds_anew(command) && bifang_layout_is_among(options) &&
		!bifang_layout_can_change(relid))
		check_binding(relid);
	if (bifang_option_in(options, "as_of_timestamp") != NULL)
		bifang_fix_time(relid, false);
	if (bifang_option_in(options, "table_location") != NULL)
		follow_location(relid);
}

/* The foreign table whose options the command has changed, or to which it has added a column. The
 * command's name for it may lead elsewhere by now. */
static List *
altered_tables(Node *command)
{
	bool matters = bifang_altered_options(command) != NIL;

	if (IsBinaryUpgrade || !IsA(command, AlterTableStmt))
		return NIL;
	bifang_foreach (const AlterTableCmd, cmd, ((const AlterTableStmt *) command)->cmds)
		matters |= cmd->subtype == AT_AddColumn;
	return matters ? bifang_tables_of_event(CreateCommandTag(command)) : NIL;
}

Datum
bifang_on_alter_foreign_table(PG_FUNCTION_ARGS)
{
	const EventTriggerData *trigger = (const EventTriggerData *) fcinfo->context;

	bifang_check_event(fcinfo, "bifang.on_alter_foreign_table()");
	bifang_check_altered_table(trigger->parsetree);
	bifang_writers_follow();
	bifang_foreach_oid (relid, altered_tables(trigger->parsetree))
		follow_alter(relid, trigger->parsetree);
	PG_RETURN_NULL();
}

Datum
bifang_on_import_foreign_schema(PG_FUNCTION_ARGS)
{
	ListCell *lc;
	List *tables;

	bifang_check_event(fcinfo, "bifang.on_import_foreign_schema()");
	if (IsBinaryUpgrade)
		PG_RETURN_NULL();
	tables = bifang_tables_of_event(CMDTAG_CREATE_FOREIGN_TABLE);
	foreach (lc, tables)
	{
		CHECK_FOR_INTERRUPTS();
		bind_imported(lfirst_oid(lc));
		bifang_comments_import(lfirst_oid(lc));
	}
	PG_RETURN_NULL();
}
