/*
 * pg/ddl/tables/redefine.c: see redefine.h.
 */
#include "pg/ddl/tables/redefine.h"

#include "access/relation.h"
#include "access/xact.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "pg/convert/declared.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/probe.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lake.h"
#include "pg/outside/outside.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"

/* It is dropped, added, renamed, and no longer required. */
#define CHANGES_PER_FIELD 4

typedef struct Changes
{
	const BifangRedefinition *asked;
	TupleDesc desc;
	BfIceIdentifier old_key;
	const BfSchema *schema;
	BfIceColumnChange *all;
	int32 n;
	BfIceColumnChange **adds; /* by position among the columns */
} Changes;

/* ---- types ---- */

static bool
same_type(const BfField *a, const BfField *b)
{
	bool same = bf_type_equal(a->type, b->type) && a->n_children == b->n_children;

	for (int32 i = 0; same && i < a->n_children; i++)
		same = same_type(&a->children[i], &b->children[i]) &&
			   (a->type.kind != BF_KIND_STRUCT ||
				strcmp(a->children[i].name, b->children[i].name) == 0);
	return same;
}

static BfField *
stored_as(const char *name, BifangColumnType type)
{
	BfField *field = bifang_fields_new(1);

	field->name = name;
	bifang_type_stored(type.typid, type.typmod, type.n_dims, field);
	return field;
}

bool
bifang_type_keeps_rows(BifangColumnType from, BifangColumnType to, bool is_key)
{
	const BfField *a = stored_as("", from);
	const BfField *b = stored_as("", to);

	return same_type(a, b) || (!is_key && bf_ice_type_promotable(a->type, b->type));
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

static BfIceColumnChange *
add_change(Changes *c, BfIceColumnChangeKind kind, int32 id)
{
	c->all[c->n] = (BfIceColumnChange){.kind = kind, .id = id};
	return &c->all[c->n++];
}

static bool
has_change(const Changes *c, BfIceColumnChangeKind kind, int32 id)
{
	for (int32 i = 0; i < c->n; i++)
		if (c->all[i].kind == kind && c->all[i].id == id)
			return true;
	return false;
}

static void
drop_field(Changes *c, int32 id)
{
	if (bf_schema_find_id(c->schema, id) >= 0 && !has_change(c, BF_ICE_COLUMN_DROP, id))
		(void) add_change(c, BF_ICE_COLUMN_DROP, id);
}

static BfField *
wanted_field(const Changes *c, const BifangRedefined *column)
{
	Form_pg_attribute att = TupleDescAttr(c->desc, column->attnum - 1);
	BifangColumnOptions options;

	return stored_as(lake_name(c->asked->relid, column->attnum, &options),
					 (BifangColumnType){att->atttypid, att->atttypmod, att->attndims});
}

/* Returns the change that adds its field, or NULL. */
static BfIceColumnChange *
change_column(Changes *c, const BifangRedefined *column)
{
	const int32 at = bf_schema_find_id(c->schema, column->field_id);
	const BfField *old = at >= 0 ? &c->schema->fields[at] : NULL;
	const BfField *wanted = wanted_field(c, column);
	BfIceColumnChange *add;

	if (old != NULL && (!column->is_retyped || same_type(old, wanted) ||
						bf_ice_type_promotable(old->type, wanted->type)))
	{
		if (column->is_retyped && !same_type(old, wanted))
			add_change(c, BF_ICE_COLUMN_PROMOTE, old->id)->field.type = wanted->type;
		if (column->is_renamed && strcmp(old->name, wanted->name) != 0)
			add_change(c, BF_ICE_COLUMN_RENAME, old->id)->field.name = wanted->name;
		return NULL;
	}
	if (old != NULL && !c->asked->is_empty)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("column \"%s\" of the lake table cannot become of type %s",
							   bifang_shown(old->name), bifang_type_text(wanted->type))));
	add = add_change(c, BF_ICE_COLUMN_ADD, 0);
	add->field = *wanted;
	add->before_id = old != NULL ? old->id : 0;
	if (old != NULL)
		drop_field(c, old->id);
	return add;
}

/* A field that no column has would give its old values to a new column of its name. */
static void
free_names(Changes *c)
{
	for (int32 i = 0, n = c->n; i < n; i++)
	{
		const int32 at =
			c->all[i].kind == BF_ICE_COLUMN_ADD || c->all[i].kind == BF_ICE_COLUMN_RENAME
				? bf_schema_find_name(c->schema, c->all[i].field.name)
				: -1;

		if (at >= 0 && !has_change(c, BF_ICE_COLUMN_RENAME, c->schema->fields[at].id))
			drop_field(c, c->schema->fields[at].id);
	}
}

static const char *
write_columns(void *arg, BfArena *a, const BifangTable *t)
{
	Changes *c = arg;
	const char *path = NULL;
	BfError err = {0};
	ListCell *lc;

	c->schema = t->ice->schema;
	c->n = 0;
	for (int32 i = 0; c->asked->is_empty && i < c->old_key.n; i++)
		(void) add_change(c, BF_ICE_COLUMN_RELAX, c->old_key.ids[i]);
	foreach (lc, c->asked->columns)
		c->adds[foreach_current_index(lc)] = change_column(c, lfirst(lc));
	foreach (lc, c->asked->dropped)
		drop_field(c, lfirst_int(lc));
	free_names(c);
	if (c->n > 0)
		BIFANG_CHECK(bf_ice_change_columns(a, t->ice, c->all, c->n, &path, &err), &err);
	return path;
}

typedef struct Declared
{
	int32 field_id;
	Form_pg_attribute att;
} Declared;

static const char *
write_declared_type(void *arg, BfArena *a, const BifangTable *t)
{
	const Declared *d = arg;
	const BfField *field = &t->ice->schema->fields[bf_schema_find_id(t->ice->schema, d->field_id)];
	const char *key = bifang_declared_key(d->field_id);
	const char *value = bifang_declared_value(field, d->att->atttypid, d->att->atttypmod);
	const char *path = NULL;
	BfError err = {0};

	if (value != NULL || bf_ice_property(t->ice->metadata, key) != NULL)
		BIFANG_CHECK(bf_ice_set_property(a, t->ice, key, value, &path, &err), &err);
	return path;
}

void
bifang_redefine(const BifangRedefinition *r)
{
	Relation rel = relation_open(r->relid, NoLock);
	Changes c = {.asked = r, .desc = CreateTupleDescCopy(RelationGetDescr(rel))};
	const Size n_max = (Size) (CHANGES_PER_FIELD * list_length(r->columns) +
							   list_length(r->dropped) + BF_ICE_IDENTIFIER_MAX);
	BifangTable t;
	ListCell *lc;

	relation_close(rel, NoLock);
	c.all = palloc0((n_max + 1) * sizeof *c.all);
	c.all = (BfIceColumnChange *) TYPEALIGN(_Alignof(BfIceColumnChange), c.all);
	c.adds = (BfIceColumnChange **) palloc0(n_max * sizeof *c.adds);
	(void) bifang_table_begin_work(r->relid, "ALTER FOREIGN TABLE");
	bifang_outside_follow_table(r->relid);
	bifang_open_newest(r->relid, &t);
	c.old_key = bf_ice_identifier(t.ice->metadata);
	if (r->is_empty)
		bifang_primary_key_of_empty(r->relid, NULL);
	(void) bifang_amend(r->relid, &(BifangAmendment){.write = write_columns, .arg = &c});
	CommandCounterIncrement();
	foreach (lc, r->columns)
	{
		BifangRedefined *column = lfirst(lc);
		const BfIceColumnChange *add = c.adds[foreach_current_index(lc)];
		Declared d = {add != NULL ? add->id : column->field_id,
					  TupleDescAttr(c.desc, column->attnum - 1)};

		column->field_id = d.field_id;
		bifang_bind_field(r->relid, column->attnum, column->field_id);
		if (add != NULL || column->is_retyped)
			(void) bifang_amend(r->relid,
								&(BifangAmendment){.write = write_declared_type, .arg = &d});
		CommandCounterIncrement();
	}
	if (r->is_empty && r->key != NULL)
		bifang_primary_key_of_empty(r->relid, r->key);
	bifang_layout_renew_options(r->relid);
}
