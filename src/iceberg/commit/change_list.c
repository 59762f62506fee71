/*
 * iceberg/commit/change_list.c: see change_list.h.
 */
#include "iceberg/commit/change_list.h"

#include "iceberg/spec/internal.h"

/* A column's field is dropped and added, or promoted and renamed. Another field may lose its name.
 */
#define CHANGES_PER_COLUMN 4

BfIceColumnChange *
bf_ice_changes_add(BfIceChangeList *list, BfIceColumnChangeKind kind, int32_t id)
{
	BF_ASSERT(list->n < list->n_max && id >= 0);
	list->all[list->n] = (BfIceColumnChange){.kind = kind, .id = id};
	return &list->all[list->n++];
}

const BfIceColumnChange *
bf_ice_changes_find(const BfIceChangeList *list, BfIceColumnChangeKind kind, int32_t id)
{
	for (int32_t i = 0; i < list->n; i++)
		if (list->all[i].kind == kind && list->all[i].id == id)
			return &list->all[i];
	return NULL;
}

bool
bf_ice_changes_free_name(const BfIceChangeList *list, int32_t id)
{
	return bf_ice_changes_find(list, BF_ICE_COLUMN_DROP, id) != NULL ||
		   bf_ice_changes_find(list, BF_ICE_COLUMN_RENAME, id) != NULL;
}

bool
bf_ice_type_promotable(BfType from, BfType to)
{
	switch (from.kind)
	{
		case BF_KIND_INT32: return to.kind == BF_KIND_INT64;
		case BF_KIND_FLOAT32: return to.kind == BF_KIND_FLOAT64;
		case BF_KIND_DECIMAL:
			return to.kind == BF_KIND_DECIMAL && to.scale == from.scale &&
				   to.precision > from.precision;
		default: return false;
	}
}

bool
bf_ice_same_type(const BfField *a, const BfField *b)
{
	bool same = bf_type_equal(a->type, b->type) && a->n_children == b->n_children;

	for (int32_t i = 0; same && i < a->n_children; i++)
		same = bf_ice_same_type(&a->children[i], &b->children[i]) &&
			   (a->type.kind != BF_KIND_STRUCT ||
				strcmp(a->children[i].name, b->children[i].name) == 0);
	return same;
}

BfIceRetyping
bf_ice_retyping(const BfField *from, const BfField *to)
{
	while (from->type.kind == BF_KIND_LIST && to->type.kind == BF_KIND_LIST)
	{
		from = from->children;
		to = to->children;
	}
	return (BfIceRetyping){.from = from->type,
						   .to = to->type,
						   .is_nested = from->n_children > 0,
						   .is_exact = bf_ice_same_type(from, to),
						   .is_same = bf_type_equal(from->type, to->type),
						   .is_wider = bf_ice_type_promotable(from->type, to->type)};
}

static void
drop_field(const BfSchema *schema, BfIceChangeList *list, int32_t id)
{
	if (bf_schema_find_id(schema, id) >= 0 &&
		bf_ice_changes_find(list, BF_ICE_COLUMN_DROP, id) == NULL)
		(void) bf_ice_changes_add(list, BF_ICE_COLUMN_DROP, id);
}

/* False: the column needs another field, which its rows do not allow. */
static bool
change_column(const BfSchema *schema, bool is_empty, BfIceNewColumn *column, BfIceChangeList *list)
{
	const int32_t at = bf_schema_find_id(schema, column->field_id);
	const BfField *old = at >= 0 ? &schema->fields[at] : NULL;
	const BfField *wanted = column->wanted;
	BfIceColumnChange *add;

	column->add = NULL;
	if (old != NULL && (!column->is_retyped || bf_ice_same_type(old, wanted) ||
						bf_ice_type_promotable(old->type, wanted->type)))
	{
		if (column->is_retyped && !bf_ice_same_type(old, wanted))
			bf_ice_changes_add(list, BF_ICE_COLUMN_PROMOTE, old->id)->field.type = wanted->type;
		if (column->is_renamed && strcmp(old->name, wanted->name) != 0)
			bf_ice_changes_add(list, BF_ICE_COLUMN_RENAME, old->id)->field.name = wanted->name;
		return true;
	}
	if (old != NULL && !is_empty)
		return false;
	column->add = add = bf_ice_changes_add(list, BF_ICE_COLUMN_ADD, 0);
	add->field = *wanted;
	add->is_initial_only = true;
	add->before_id = old != NULL ? old->id : 0;
	if (old != NULL)
		drop_field(schema, list, old->id);
	return true;
}

/* A field that no column has would give its old values to a new column of its name. */
static void
free_names(const BfSchema *schema, BfIceChangeList *list)
{
	for (int32_t i = 0, n = list->n; i < n; i++)
	{
		const BfIceColumnChange *c = &list->all[i];
		const bool takes_name = c->kind == BF_ICE_COLUMN_ADD || c->kind == BF_ICE_COLUMN_RENAME;
		const int32_t at = takes_name ? bf_schema_find_name(schema, c->field.name) : -1;

		if (at >= 0 &&
			bf_ice_changes_find(list, BF_ICE_COLUMN_RENAME, schema->fields[at].id) == NULL)
			drop_field(schema, list, schema->fields[at].id);
	}
}

int32_t
bf_ice_redefinition_changes_max(const BfIceRedefinition *r)
{
	return CHANGES_PER_COLUMN * r->n_columns + r->n_dropped + BF_ICE_IDENTIFIER_MAX;
}

const BfIceNewColumn *
bf_ice_plan_redefinition(const BfSchema *schema, const BfIceRedefinition *r, BfIceChangeList *list)
{
	list->n = 0;
	for (int32_t i = 0; r->is_empty && i < r->old_key.n; i++)
		(void) bf_ice_changes_add(list, BF_ICE_COLUMN_RELAX, r->old_key.ids[i]);
	for (int32_t i = 0; i < r->n_columns; i++)
		if (!change_column(schema, r->is_empty, &r->columns[i], list))
			return &r->columns[i];
	for (int32_t i = 0; i < r->n_dropped; i++)
		drop_field(schema, list, r->dropped[i]);
	free_names(schema, list);
	return NULL;
}

bool
bf_ice_holds_default(BfArena *a, const BfField *f)
{
	BfError ignored = {0};
	json_t *text;

	return bfi_default_json(a, f, &f->initial_default, &text, &ignored) == BF_OK;
}
