/*
 * pg/ddl/columns/follow.c: see follow.h.
 */
#include "pg/ddl/columns/follow.h"

#include "access/htup_details.h"
#include "access/xact.h"
#include "catalog/pg_inherits.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "iceberg/table/columns.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/tables/subsets.h"
#include "pg/catalog/work/warnings.h"
#include "pg/convert/out.h"
#include "pg/ddl/columns/alter_locally.h"
#include "pg/ddl/columns/feed_columns.h"
#include "pg/ddl/columns/follow_type.h"
#include "pg/ddl/columns/noted.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/probe.h"
#include "pg/scan/read/import.h"
#include "pg/server/attempt.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Column
{
	Form_pg_attribute att; /* a copy from before the change */
	const BfField *old;	   /* NULL: the column is bound anew, by its name */
	const BfField *field;  /* NULL: the column is dropped */
	bool is_key;
} Column;

typedef struct Following
{
	Oid relid;
	BifangOptions options;
	BifangLakeTable row;
	const BfSchema *before; /* NULL: the lake table is new */
	const BfSchema *after;
	List *columns;		  /* Column * */
	bool adds;			  /* the table gets new columns */
	const Column *column; /* of the running step */
	bool has_dropped_key;
} Following;

/* Comparing ------------------------------------------------------------------------------------ */

/* Returns copies (Form_pg_attribute) of the columns that are not dropped. It takes no lock. */
static List *
attributes_of(Oid relid)
{
	List *all = NIL;
	HeapTuple tuple;

	for (AttrNumber attnum = 1; (tuple = SearchSysCacheCopy2(ATTNUM, ObjectIdGetDatum(relid),
															 Int16GetDatum(attnum))) != NULL;
		 attnum++)
		if (!((Form_pg_attribute) GETSTRUCT(tuple))->attisdropped)
			all = lappend(all, GETSTRUCT(tuple));
	return all;
}

static const BfField *
field_at(const BfSchema *schema, int32 at)
{
	return at >= 0 ? &schema->fields[at] : NULL;
}

static const BfField *
field_with_id(const BfSchema *schema, int32 id)
{
	return schema != NULL ? field_at(schema, bf_schema_find_id(schema, id)) : NULL;
}

const char *
bifang_hidden_column(Oid relid, const BfSchema *schema)
{
	bool *is_shown = palloc0((Size) schema->n_fields + 1);

	bifang_foreach (FormData_pg_attribute, att, attributes_of(relid))
	{
		const int32 f = bifang_column_field(schema, att);
		BifangColumnOptions o;

		bifang_column_options_get(relid, att->attnum, &o);
		if (f >= 0 && o.member == NULL && bifang_shows_all_members(&schema->fields[f], att))
			is_shown[f] = true;
	}
	for (int32 f = 0; f < schema->n_fields; f++)
		if (!is_shown[f] && !bf_ice_is_retired(&schema->fields[f]))
			return schema->fields[f].name;
	return NULL;
}

void
bifang_follow_keep_subset(Oid relid, const BfSchema *schema)
{
	const char *hidden = bifang_hidden_column(relid, schema);

	if (hidden != NULL)
		bifang_subset_record(relid, bifang_shown(hidden));
}

/* Returns the field's write-default as SQL. `field` may be NULL. */
static const char *
default_sql(const BfField *field)
{
	const BfValue *value = field != NULL ? field->write_default : NULL;
	const char *text = value != NULL && !value->is_null ? bifang_import_value(value) : NULL;

	return text != NULL ? quote_literal_cstr(text) : "NULL";
}

/* The order of the columns and their comments do not count. */
static bool
columns_differ(const BfIceMetadata *before, const BfIceMetadata *after)
{
	const BfSchema *old = bf_ice_current_schema(before), *now = bf_ice_current_schema(after);

	if (old->schema_id == now->schema_id)
		return false;
	for (const BfField *f = now->fields; f < now->fields + now->n_fields; f++)
	{
		const BfField *was = field_with_id(old, f->id);

		if (was == NULL || strcmp(was->name, f->name) != 0 || was->required != f->required ||
			!bifang_fields_have_same_type(was, f) || strcmp(default_sql(was), default_sql(f)) != 0)
			return true;
	}
	return old->n_fields != now->n_fields;
}

/* A column that had lost its field before stays as it is, unless a new field has its name. */
static void
pair_column(Following *f, Form_pg_attribute att)
{
	const char *key = f->options.primary_key;
	BifangColumnOptions o;
	Column c = {att};
	const char *name;

	bifang_column_options_get(f->relid, att->attnum, &o);
	if (o.meta != BF_FACT_NONE || bifang_is_virtual(att->attgenerated))
		return;
	name = bifang_column_name(&o, NameStr(att->attname));
	if (f->before != NULL)
		c.old = field_at(f->before, bifang_column_field(f->before, att));
	if (c.old != NULL)
	{
		c.field = field_with_id(f->after, c.old->id);
		c.is_key = bifang_key_has_field(f->row.id, c.old);
	}
	else
	{
		c.field = field_at(f->after, f->before == NULL
										 ? bifang_column_field(f->after, att)
										 : bf_schema_find_name(f->after, bifang_to_utf8(name)));
		c.is_key = key != NULL && bifang_has_text(bifang_spelled_names(key), name);
		if (f->before != NULL && (c.field == NULL || field_with_id(f->before, c.field->id) != NULL))
			return;
	}
	f->columns = lappend(f->columns, bifang_copy_bytes(&c, sizeof c));
}

/* Altering ------------------------------------------------------------------------------------- */

static const char *
quoted_column(Oid relid, AttrNumber attnum)
{
	return quote_identifier(get_attname(relid, attnum, false));
}

static void
alter_column(Oid relid, AttrNumber attnum, const char *action)
{
	bifang_alter_locally(relid, psprintf("ALTER %s %s", quoted_column(relid, attnum), action));
}

static const char *
column_option(const Column *c, const char *name)
{
	return bifang_option_given(GetForeignColumnOptions(c->att->attrelid, c->att->attnum), name);
}

static void
set_column_option(const Column *c, const char *name, const char *value)
{
	const char *old = column_option(c, name);

	if (old == NULL || strcmp(old, value) != 0)
		alter_column(c->att->attrelid, c->att->attnum,
					 psprintf("OPTIONS (%s %s %s)", old != NULL ? "SET" : "ADD", name,
							  quote_literal_cstr(value)));
}

typedef struct Step
{
	void (*run)(Following *f);
	Following *following;
} Step;

static void
run_step(void *arg)
{
	const Step *step = arg;

	step->run(step->following);
}

#define STEP_HINT "Make the same change in PostgreSQL, in the parent table or without the view."

/* True if a view, a parent or the like has forbidden a change. */
static bool
is_forbidden(const ErrorData *error)
{
	return error->sqlerrcode == ERRCODE_FEATURE_NOT_SUPPORTED ||
		   error->sqlerrcode == ERRCODE_WRONG_OBJECT_TYPE ||
		   error->sqlerrcode == ERRCODE_INVALID_TABLE_DEFINITION ||
		   error->sqlerrcode == ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST;
}

/* Runs a step. If it is forbidden, or fails for a new lake table, the table gets a warning and the
 * result is false. */
static bool
try_step(Following *f, void (*run)(Following *f))
{
	ErrorData *error = bifang_attempt(run_step, &(Step){run, f});
	const char *message;

	if (error == NULL)
		return true;
	if (f->before == NULL ? bifang_error_may_pass(error) : !is_forbidden(error))
		ReThrowError(error);
	message = psprintf("table \"%s\" has not followed a change of its lake table's columns: %s",
					   get_rel_name(f->relid), error->message);
	bifang_warning_store(f->row.id, message, STEP_HINT);
	CommandCounterIncrement();
	ereport(WARNING, (errmsg("%s", message), errhint(STEP_HINT)));
	return false;
}

/*
 * Runs a step for one column. If the column is unreadable without the step, a refusal fails the
 * engine's request. A new lake table is never refused, because its predecessor is gone already.
 */
static void
change_column(Following *f, const Column *c, void (*run)(Following *f))
{
	f->column = c;
	if (f->before == NULL ||
		(c->field != NULL && bifang_out_can_read(c->field, c->att->atttypid, c->att->atttypmod)))
		(void) try_step(f, run);
	else
		run(f);
}

/* As in SQL, only a key that a statement has declared goes with its column. The key of an engine's
 * table counts as declared. */
static void
drop_key(const Following *f, const Column *c)
{
	List *tables = bifang_bound_tables(&f->row);
	bool may_drop = f->before == NULL || f->row.creator != NULL;

	bifang_foreach_oid (relid, tables)
		may_drop |= bifang_key_names(relid) != NIL && bifang_may_alter(relid);
	if (!may_drop)
		ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
						errmsg("cannot drop column \"%s\", which is in the primary key of \"%s\"",
							   NameStr(c->att->attname), get_rel_name(f->relid)),
						errhint("Drop the primary key first, with bifang.set_primary_key().")));
	(void) bifang_lock_table(f->row.id, BIFANG_TABLE_DROP);
	bifang_key_forget(f->row.id);
	bifang_foreach_oid (relid, tables)
		if (bifang_may_alter(relid))
		{
			bifang_set_table_option(relid, "on_conflict", NULL);
			bifang_set_table_option(relid, "primary_key", NULL);
			bifang_key_names_drop(relid);
		}
}

static void
drop_column(Following *f)
{
	const Column *c = f->column;

	if (c->is_key && !f->has_dropped_key)
		drop_key(f, c);
	bifang_alter_locally(f->relid,
						 psprintf("DROP COLUMN %s", quoted_column(f->relid, c->att->attnum)));
	f->has_dropped_key |= c->is_key;
}

static void
drop_columns(Following *f)
{
	List *kept = NIL;

	bifang_foreach (Column, c, f->columns)
		if (c->field != NULL)
			kept = lappend(kept, c);
		else
			change_column(f, c, drop_column);
	f->columns = kept;
}

/* Returns the field's name as IMPORT would choose it beside the table's columns. */
static const char *
unused_name(const Following *f, const BfField *field)
{
	List *taken = NIL;

	bifang_foreach (FormData_pg_attribute, att, attributes_of(f->relid))
		taken = lappend(taken, NameStr(att->attname));
	return bifang_import_field_name(f->after, field, taken);
}

/* A column with a name of its own keeps that. Columns can exchange their names, so a column whose
 * name stays in use gets an unused one first. */
static void
rename_columns(Following *f)
{
	List *renamed = NIL;

	bifang_foreach (Column, c, f->columns)
	{
		const char *name = NameStr(c->att->attname);

		if (c->old != NULL && strcmp(c->old->name, c->field->name) == 0)
			continue;
		set_column_option(c, "field_id", psprintf("%d", c->field->id));
		if (column_option(c, "column_name") != NULL)
			set_column_option(c, "column_name", bifang_shown(c->field->name));
		if (c->old == NULL || strcmp(name, bifang_import_field_name(f->before, c->old, NIL)) != 0)
			continue;
		bifang_feed_columns_rename(f->relid, name);
		if (bf_schema_find_name(f->after, c->old->name) >= 0)
			bifang_rename_locally(f->relid, c->att->attnum, NULL);
		renamed = lappend(renamed, c);
	}
	bifang_foreach (const Column, c, renamed)
	{
		const char *name = unused_name(f, c->field);

		bifang_feed_columns_take_name(f->relid, get_attname(f->relid, c->att->attnum, false), name);
		bifang_rename_locally(f->relid, c->att->attnum, name);
	}
}

static bool
is_new_field(const Following *f, const BfField *field)
{
	bifang_foreach (const Column, c, f->columns)
		if (c->field == field)
			return false;
	return !bf_ice_is_retired(field);
}

static void
add_column(Following *f, const BfField *field)
{
	const char *name = unused_name(f, field);
	Column *c;

	bifang_alter_locally(
		f->relid, psprintf("ADD COLUMN %s %s OPTIONS (field_id '%d'%s)", quote_identifier(name),
						   bifang_imported_type(field), field->id,
						   field->type.kind == BF_KIND_VARIANT ? ", lake_type 'variant'" : ""));
	c = BIFANG_NEW(Column, (Form_pg_attribute) GETSTRUCT(SearchSysCacheCopyAttName(f->relid, name)),
				   NULL, field);
	f->columns = lappend(f->columns, c);
}

static void
add_columns(Following *f)
{
	Following wider = *f;

	/* An error must leave the list as it is. */
	wider.columns = list_copy(f->columns);
	for (int32 i = 0; f->adds && i < f->after->n_fields; i++)
		if (is_new_field(f, &f->after->fields[i]))
			add_column(&wider, &f->after->fields[i]);
	f->columns = wider.columns;
}

static void
retype_column(Following *f)
{
	bifang_follow_type(f->column->att, f->column->old, f->column->field, f->adds);
}

static bool
has_null(Form_pg_attribute att)
{
	return bifang_has_row(att->attrelid, psprintf(BIFANG_MORE_NULLS_SQL,
												  quoted_column(att->attrelid, att->attnum), 0));
}

static void
refuse_nulls(void *arg)
{
	const Form_pg_attribute att = arg;

	if (has_null(att))
		ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION), errmsg("it contains null values")));
}

/* A file that lacks a required field cannot be read, even if all of its rows are deleted. */
static void
set_not_null(Form_pg_attribute att)
{
	ErrorData *error = bifang_attempt(refuse_nulls, att);

	if (error != NULL && error->sqlerrcode != ERRCODE_NOT_NULL_VIOLATION &&
		error->sqlerrcode != ERRCODE_DATA_CORRUPTED)
		ReThrowError(error);
	if (error != NULL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("column \"%s\" of relation \"%s\" cannot become required: %s",
							   get_attname(att->attrelid, att->attnum, false),
							   get_rel_name(att->attrelid), error->message),
						errhint("Give every row a value and compact the table first.")));
	alter_column(att->attrelid, att->attnum, "SET NOT NULL");
}

/* Spark's REPLACE TABLE makes every field optional, so a NOT NULL that SQL could not drop stays. */
static void
follow_not_null(const Column *c)
{
	const Form_pg_attribute att = c->att;

	if (c->field->required == att->attnotnull ||
		(c->old != NULL && c->old->required == c->field->required))
		return;
	/* As at its creation, an automatic table gets a new column without NOT NULL, and no scan. */
	if (c->field->required && c->old == NULL && bifang_is_automatic(att->attrelid))
		return;
	if (c->field->required)
		set_not_null(att);
	else if (!c->is_key && att->attinhcount == 0 && att->attidentity == '\0')
		alter_column(att->attrelid, att->attnum, "DROP NOT NULL");
}

static void
follow_default(const Column *c)
{
	const char *sql = default_sql(c->field);

	if (strcmp(default_sql(c->old), sql) != 0)
		alter_column(c->att->attrelid, c->att->attnum,
					 strcmp(sql, "NULL") != 0 ? psprintf("SET DEFAULT %s", sql) : "DROP DEFAULT");
}

/* The table ------------------------------------------------------------------------------------ */

static void
refuse_mirror(Oid relid)
{
	if (bifang_is_mirror(relid))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot change the columns of mirror \"%s\"", get_rel_name(relid)),
						errhint("Alter the mirror's source.")));
}

/* The lake table of a child would not get the change. */
static void
refuse_parent(Following *f)
{
	const Oid relid = f->relid;

	bifang_foreach_oid (child, find_all_inheritors(relid, NoLock, NULL))
		if (child != relid && bifang_columns_reach_lake(child))
			ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
							errmsg("lake table \"%s\" inherits the columns of \"%s\"",
								   get_rel_name(child), get_rel_name(relid)),
							errhint("Run ALTER TABLE in PostgreSQL, which changes both.")));
}

static void
alter_columns(Following *f)
{
	const char *hidden = f->before != NULL ? bifang_hidden_column(f->relid, f->before) : NULL;
	const Oid owner = bifang_relation_owner(f->relid);

	f->adds = hidden == NULL && !bifang_subset_is_recorded(f->relid) &&
			  (owner == GetUserId() || owner == bifang_lake_owner(&f->row));
	bifang_foreach (FormData_pg_attribute, att, attributes_of(f->relid))
		pair_column(f, att);
	bifang_foreach (const Column, c, f->before != NULL ? f->columns : NIL)
		if (c->field == NULL)
			refuse_parent(f);
	if (f->before != NULL && !try_step(f, refuse_parent))
		return;
	drop_columns(f);
	(void) try_step(f, rename_columns);
	bifang_foreach (const Column, c, f->columns)
		change_column(f, c, retype_column);
	(void) try_step(f, add_columns);
	bifang_layout_renew_options(f->relid);
	bifang_foreach (const Column, c, f->columns)
	{
		follow_not_null(c);
		follow_default(c);
	}
	if (hidden != NULL && bifang_hidden_column(f->relid, f->after) == NULL)
		bifang_subset_record(f->relid, bifang_shown(hidden));
}

void
bifang_follow_lock(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after)
{
	const bool alters = before == NULL || columns_differ(before, after);

	if ((!alters && !bifang_comments_differ(before, after)) || !bifang_may_alter(relid))
		return;
	LockRelationOid(relid, alters ? AccessExclusiveLock : ShareUpdateExclusiveLock);
	if (alters)
		(void) find_all_inheritors(relid, AccessExclusiveLock, NULL);
}

bool
bifang_follow_can_require(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after)
{
	const BfSchema *schema = bf_ice_current_schema(before);
	bool is_stricter = false;

	bifang_foreach (FormData_pg_attribute, att,
					bifang_may_alter(relid) ? attributes_of(relid) : NIL)
	{
		const BfField *old = field_at(schema, bifang_column_field(schema, att));
		const BfField *now =
			old != NULL ? field_with_id(bf_ice_current_schema(after), old->id) : NULL;

		if (now == NULL || old->required || !now->required)
			continue;
		if (has_null(att))
			return false;
		is_stricter = true;
	}
	return is_stricter;
}

void
bifang_follow_columns(Oid relid, const BfIceMetadata *before, const BfIceMetadata *after)
{
	const bool alters = before == NULL || columns_differ(before, after);
	Following f = {relid, .before = before != NULL ? bf_ice_current_schema(before) : NULL,
				   .after = bf_ice_current_schema(after)};

	if (!alters && !bifang_comments_differ(before, after))
		return;
	bifang_follow_lock(relid, before, after);
	CommandCounterIncrement();
	if (!bifang_may_alter(relid) || !bifang_find_bound(relid, &f.options, &f.row))
		return;
	if (alters && before != NULL)
		refuse_mirror(relid);
	if (alters)
		alter_columns(&f);
	/* DuckDB leaves all comments out of a schema that it changes. */
	bifang_comments_follow(relid, before, after, !alters);
}

void
bifang_follow_new_comments(Oid relid, const BfIceMetadata *successor)
{
	if (!bifang_may_alter(relid))
		return;
	LockRelationOid(relid, ShareUpdateExclusiveLock);
	bifang_comments_follow(relid, NULL, successor, false);
}
