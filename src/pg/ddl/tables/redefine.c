/*
 * pg/ddl/tables/redefine.c: see redefine.h.
 */
#include "pg/ddl/tables/redefine.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "utils/lsyscache.h"

#include "read/readers/ledger_keys.h"
#include "iceberg/commit/change_list.h"
#include "pg/convert/declared.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/tables/defaults.h"
#include "pg/ddl/tables/indexes.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/probe.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lake.h"
#include "pg/outside/outside.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Changes
{
	const BifangRedefinition *asked;
	TupleDesc desc;
	BfIceRedefinition plan;
	BfIceChangeList list;
} Changes;

/* ---- types ---- */

static BfField *
stored_as(BifangColumnType type)
{
	BfField *field = bifang_fields_new(1);

	field->name = "";
	bifang_type_stored_as(type.is_literal ? BF_LAKE_TYPE_LITERAL : BF_LAKE_TYPE_USUAL, type.typid,
						  type.typmod, type.n_dims, field);
	return field;
}

bool
bifang_type_keeps_rows(BifangColumnType from, BifangColumnType to, bool is_key)
{
	const BfField *a = stored_as(from);
	const BfField *b = stored_as(to);

	return bf_ice_same_type(a, b) || (!is_key && bf_ice_type_promotable(a->type, b->type));
}

/* ---- fields ---- */

static const char *
lake_name(Oid relid, AttrNumber attnum, BifangColumnOptions *options)
{
	bifang_column_options_get(relid, attnum, options);
	return bifang_to_utf8(bifang_column_name(options, get_attname(relid, attnum, false)));
}

int32
bifang_field_of_column(Oid relid, AttrNumber attnum)
{
	BifangColumnOptions options;
	const char *name = lake_name(relid, attnum, &options);
	BifangTable t;
	int32 at;

	if (options.field_id > 0 || options.meta != BF_FACT_NONE)
		return options.field_id;
	bifang_open_newest(relid, &t);
	at = bf_schema_find_name(t.ice->schema, name);
	return at < 0 ? 0 : t.ice->schema->fields[at].id;
}

void
bifang_bind_field(Oid relid, AttrNumber attnum, int32 field_id)
{
	BifangColumnOptions options;

	bifang_column_options_get(relid, attnum, &options);
	if (options.field_id == field_id)
		return;
	if (options.field_id > 0)
		bifang_add_column_option(relid, attnum, "field_id", NULL);
	CommandCounterIncrement();
	bifang_add_column_option(relid, attnum, "field_id", psprintf("%d", field_id));
	CommandCounterIncrement();
}

/* ---- the schema ---- */

/* A variant stays one while its column is a jsonb, also in a foreign table without the option. */
static BfField *
wanted_field(Oid relid, Form_pg_attribute att, const BfField *old)
{
	BfField *field = bifang_fields_new(1);
	BifangColumnOptions o;

	field->name = lake_name(relid, att->attnum, &o);
	if (old != NULL && old->type.kind == BF_KIND_VARIANT && o.lake_type == BF_LAKE_TYPE_USUAL &&
		getBaseType(att->atttypid) == JSONBOID)
		o.lake_type = BF_LAKE_TYPE_VARIANT;
	bifang_type_stored_as(o.lake_type, att->atttypid, att->atttypmod, att->attndims, field);
	return field;
}

static void
describe_changes(Changes *c, const BfIceTable *t)
{
	const BifangRedefinition *r = c->asked;
	BfArena *a = bifang_arena(CurrentMemoryContext, "defaults", BIFANG_ARENA_MAX_METADATA);
	int32 *dropped = palloc((Size) list_length(r->dropped) * sizeof *dropped);

	c->plan =
		(BfIceRedefinition){palloc((Size) list_length(r->columns) * sizeof *c->plan.columns),
							list_length(r->columns), dropped, list_length(r->dropped), r->is_empty};
	for (int i = 0; i < c->plan.n_dropped; i++)
		dropped[i] = list_nth_int(r->dropped, i);
	for (int i = 0; i < c->plan.n_columns; i++)
	{
		BifangRedefined *column = list_nth(r->columns, i);
		Form_pg_attribute att = TupleDescAttr(c->desc, column->attnum - 1);
		BfField *wanted = wanted_field(r->relid, att, bf_ice_field(t->schema, column->field_id));

		if (column->field_id == 0 && column->initial != NULL &&
			bifang_default_of_text(a, att, column->initial, t->metadata, wanted))
			column->initial = NULL;
		c->plan.columns[i] =
			(BfIceNewColumn){column->field_id, wanted, column->is_renamed, column->is_retyped};
	}
	c->list.n_max = bf_ice_redefinition_changes_max(&c->plan);
	c->list.all = palloc0((Size) (c->list.n_max + 1) * sizeof *c->list.all);
	c->list.all = (BfIceColumnChange *) TYPEALIGN(_Alignof(BfIceColumnChange), c->list.all);
}

static const char *
write_columns(void *arg, BfArena *a, const BifangTable *t)
{
	Changes *c = arg;
	const BfSchema *schema = t->ice->schema;
	const BfIceNewColumn *refused = bf_ice_plan_redefinition(schema, &c->plan, &c->list);
	BfIceLayoutMove move = {bf_exec_can_be_key};
	const char *path = NULL;

	if (refused != NULL)
		ereport(
			ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("column \"%s\" of the lake table cannot become of type %s",
					bifang_shown(schema->fields[bf_schema_find_id(schema, refused->field_id)].name),
					bifang_type_text(refused->wanted->type))));
	if (c->list.n > 0)
		BIFANG_CALL(bf_ice_redefine_columns, a, t->ice, &c->list, &move, &path);
	for (const BfIceLeftOut *l = move.left_out; l != NULL; l = l->next)
		ereport(WARNING,
				(errmsg("column \"%s\" is removed from the %s of lake table %s.%s",
						bifang_shown(l->column), l->layout, t->row.ns, t->row.name),
				 l->is_dropped ? errdetail("The column is dropped.")
							   : errdetail("Its new type does not suit %s.",
										   l->transform != NULL ? l->transform : "a key")));
	return path;
}

static const char *
write_declared_type(void *arg, BfArena *a, const BifangTable *t)
{
	Form_pg_attribute att = arg;
	const int32 at = bifang_column_field(t->ice->schema, att);
	const char *key, *value, *path = NULL;

	if (at < 0)
		return NULL;
	key = bifang_declared_key(t->ice->schema->fields[at].id);
	value = bifang_declared_value(&t->ice->schema->fields[at], att->atttypid, att->atttypmod,
								  bifang_column_is_literal(att->attrelid, att->attnum));
	if (value != NULL || bf_ice_property(t->ice->metadata, key) != NULL)
		BIFANG_CALL(bf_ice_set_property, a, t->ice, key, value, &path);
	return path;
}

void
bifang_record_declared_type(Oid relid, AttrNumber attnum)
{
	Relation rel = relation_open(relid, NoLock);
	FormData_pg_attribute att = *TupleDescAttr(RelationGetDescr(rel), attnum - 1);

	relation_close(rel, NoLock);
	(void) bifang_amend(relid, &(BifangAmendment){.write = write_declared_type, .arg = &att});
}

void
bifang_redefine(const BifangRedefinition *r)
{
	Relation rel = relation_open(r->relid, NoLock);
	Changes c = {.asked = r, .desc = CreateTupleDescCopy(RelationGetDescr(rel))};
	BifangTable t;

	relation_close(rel, NoLock);
	(void) bifang_table_begin_work(r->relid, "ALTER FOREIGN TABLE");
	bifang_outside_follow_table(r->relid);
	bifang_open_newest(r->relid, &t);
	describe_changes(&c, t.ice);
	if (!r->keeps_key)
		c.plan.old_key = bf_ice_identifier(t.ice->metadata);
	if (r->is_empty && !r->keeps_key)
		bifang_primary_key_of_empty(r->relid, NULL);
	(void) bifang_amend(r->relid, &(BifangAmendment){.write = write_columns, .arg = &c});
	CommandCounterIncrement();
	bifang_foreach (BifangRedefined, column, r->columns)
	{
		const BfIceColumnChange *add = c.plan.columns[foreach_current_index(column)].add;

		if (add != NULL)
			column->field_id = add->id;
		bifang_bind_field(r->relid, column->attnum, column->field_id);
		if (add != NULL || column->is_retyped)
			bifang_record_declared_type(r->relid, column->attnum);
		CommandCounterIncrement();
	}
	if (r->is_empty && r->key != NULL)
		bifang_primary_key_of_empty(r->relid, r->key);
	bifang_redefine_options(r->relid, bifang_table_option(r->relid, "primary_key"));
}

void
bifang_redefine_options(Oid relid, const char *key)
{
	bifang_set_table_option(relid, "primary_key", key);
	bifang_layout_renew_options(relid);
	if (bifang_indexes_of(relid) != NIL)
		bifang_indexes_apply(relid);
}
