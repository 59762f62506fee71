/*
 * iceberg/serve/definitions.c: the updates of schemas, partition specs and sort orders.
 *
 * The catalog gives the ids, whatever the request says: a definition that equals an existing one
 * gets that one's id, and any other the next free id. A later update of the request names the
 * definition that was added last as -1.
 */
#include "iceberg/serve/internal.h"
#include "iceberg/spec/json.h"

#define PARTITION_ID_FIRST 1000
#define UNSORTED_ID 0
#define LAST_ADDED (-1)
#define NEEDS_COLUMN "a schema needs at least one column"

const BfiDefinition bfi_definitions[BFI_N_DEFINITIONS] = {
	{"schema", "schemas", "schema-id", "current-schema-id", "last-column-id", "add-schema",
	 "schema", "set-current-schema", "schema-id", "last-assigned-field-id"},
	{"partition spec", "partition-specs", "spec-id", "default-spec-id", "last-partition-id",
	 "add-spec", "spec", "set-default-spec", "spec-id", "last-assigned-partition-id"},
	{"sort order", "sort-orders", "order-id", "default-sort-order-id", NULL, "add-sort-order",
	 "sort-order", "set-default-sort-order", "sort-order-id", NULL}};

static BfStatus (*const canonical[BFI_N_DEFINITIONS])(BfArena *, const json_t *, BfiNumbering *,
													  json_t **, BfError *) = {
	bfi_canonical_schema, bfi_canonical_spec, bfi_canonical_order};

BfStatus
bfi_definitions_begin(BfiBuilder *b, BfError *err)
{
	const int32_t last_partition_id =
		b->base != NULL ? b->base->specs.last_partition_id : PARTITION_ID_FIRST - 1;

	for (int kind = 0; kind < BFI_N_DEFINITIONS; kind++)
	{
		const BfiDefinition *d = &bfi_definitions[kind];
		const json_t *list = json_object_get(b->root, d->list);
		BfiDefinitions *all = &b->definitions[kind];

		all->last_added = -1;
		all->next_id = kind == BFI_ORDERS ? UNSORTED_ID + 1 : 0;
		BF_TRY(bfi_tree_index(b->arena, list, d->id, &all->by_id, err));
		for (size_t i = 0; i < json_array_size(list); i++)
		{
			const int64_t id = bfi_tree_number(json_array_get(list, i), d->id);

			if (id >= all->next_id && id <= INT32_MAX)
				all->next_id = id + 1;
		}
	}
	return bfi_json_set(b->root, "last-partition-id", json_integer(last_partition_id), err);
}

json_t *
bfi_definitions_current(const BfiBuilder *b, int kind)
{
	return json_object_get(
		b->definitions[kind].by_id,
		bfi_id_key(bfi_tree_number(b->root, bfi_definitions[kind].current)).text);
}

/* A table whose request names no spec or no sort order is unpartitioned or unsorted. */
BfStatus
bfi_definitions_end(BfiBuilder *b, BfError *err)
{
	for (int kind = 0; kind < BFI_N_DEFINITIONS; kind++)
	{
		const BfiDefinition *d = &bfi_definitions[kind];
		const int64_t id = bfi_tree_number(b->root, d->current);
		json_t *by_id = b->definitions[kind].by_id;

		if (kind != BFI_SCHEMAS && id == 0 && !bfi_tree_has_id(by_id, 0))
			BF_TRY(bfi_json_set(by_id, "0", json_pack("{s:i, s:[]}", d->id, 0, "fields"), err));
		BF_DATA(err, bfi_tree_has_id(by_id, id), -1, "the table has no %s with the id %lld",
				d->what, (long long) id);
		BF_TRY(bfi_json_set(b->root, d->current, json_integer(id), err));
		BF_TRY(bfi_tree_set_list(b->root, d->list, by_id, err));
	}
	return BF_OK;
}

/* A definition of the base that has no canonical form equals none that a request can add. */
static BfStatus
index_texts(BfiBuilder *b, int kind, BfError *err)
{
	BfiDefinitions *all = &b->definitions[kind];
	const char *id, *text;
	json_t *item, *form;

	BF_TRY(bfi_tree_new(b->arena, &all->ids_by_text, err));
	json_object_foreach(all->by_id, id, item)
	{
		const BfStatus status = canonical[kind](b->arena, item, NULL, &form, err);

		if (status == BF_ERR_CORRUPT || status == BF_ERR_UNSUPPORTED)
		{
			bf_error_clear(err);
			continue;
		}
		BF_TRY(status);
		BF_TRY(bfi_json_text(b->arena, form, &text, err));
		if (json_object_get(all->ids_by_text, text) == NULL)
			BF_TRY(bfi_json_set(all->ids_by_text, text,
								json_integer(bfi_tree_number(item, bfi_definitions[kind].id)),
								err));
	}
	return BF_OK;
}

static BfStatus
raise_last_id(BfiBuilder *b, int kind, int64_t id, BfError *err)
{
	const char *key = bfi_definitions[kind].last_id;

	if (id <= bfi_tree_number(b->root, key))
		return BF_OK;
	b->effects |= BF_ICE_CHANGES_TABLE;
	return bfi_json_set(b->root, key, json_integer(id), err);
}

/* A table can begin without columns. It cannot lose all of them, because it may have rows. */
static bool
may_have_schema(const BfiBuilder *b, const json_t *schema)
{
	return b->base == NULL || json_array_size(json_object_get(schema, "fields")) > 0;
}

static BfStatus
admit_schema(BfiBuilder *b, const json_t *schema, BfError *err)
{
	int32_t highest;

	BF_DATA(err, may_have_schema(b, schema), -1, NEEDS_COLUMN);
	BF_TRY(bfi_validate_schema(b->arena, schema, bfi_tree_number(b->root, "format-version"),
							   &highest, err));
	return raise_last_id(b, BFI_SCHEMAS, highest, err);
}

/* Gives the partition fields their ids: those of `given`, or else new ones. */
static BfStatus
admit_spec(BfiBuilder *b, const json_t *given, const json_t *spec, BfError *err)
{
	const bool is_v1 = bfi_tree_number(b->root, "format-version") == 1;
	const json_t *fields = json_object_get(spec, "fields");
	json_t *names;

	BF_TRY(bfi_tree_new(b->arena, &names, err));
	for (size_t i = 0; i < json_array_size(fields); i++)
	{
		const json_t *own =
			bfi_tree_member(json_array_get(json_object_get(given, "fields"), i), "field-id");
		json_t *field = json_array_get(fields, i);
		const char *name = bf_ice_json_text(field, "name");
		const int64_t in_sequence = PARTITION_ID_FIRST + (int64_t) i;
		int64_t id = is_v1 ? in_sequence : bfi_tree_number(b->root, "last-partition-id") + 1;

		if (own != NULL && b->numbering == NULL)
			id = json_integer_value(own);
		BF_DATA(err, name[0] != '\0' && json_object_get(names, name) == NULL, -1,
				"partition spec: the name \"%.100s\" is empty or given twice", name);
		BF_DATA(err, id > 0 && (!is_v1 || id == in_sequence), -1,
				"partition field \"%.100s\" cannot have the id %lld", name, (long long) id);
		BF_TRY(bfi_json_set(names, name, json_true(), err));
		BF_TRY(bfi_json_set(field, "field-id", json_integer(id), err));
		BF_TRY(raise_last_id(b, BFI_SPECS, id, err));
	}
	return BF_OK;
}

BfStatus
bfi_add_definition(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const BfiDefinition *d = &bfi_definitions[kind];
	const json_t *given = json_object_get(update, d->added), *equal;
	BfiDefinitions *all = &b->definitions[kind];
	const char *text;
	json_t *item;

	if (all->ids_by_text == NULL)
		BF_TRY(index_texts(b, kind, err));
	BF_TRY(canonical[kind](b->arena, given, b->numbering, &item, err));
	BF_TRY(bfi_json_text(b->arena, item, &text, err));
	/* The id of a column that was added and dropped between two commits stays used. */
	if (kind == BFI_SCHEMAS)
		BF_TRY(raise_last_id(b, kind, bfi_tree_number(update, d->last_id), err));
	equal = json_object_get(all->ids_by_text, text);
	if (equal != NULL && bfi_tree_has_id(all->by_id, json_integer_value(equal)) &&
		!json_is_true(json_object_get(update, BFI_NEEDS_NEW_ID)))
	{
		all->last_added = json_integer_value(equal);
		return BF_OK;
	}
	if (kind == BFI_SCHEMAS)
		BF_TRY(admit_schema(b, item, err));
	else if (kind == BFI_SPECS)
		BF_TRY(admit_spec(b, given, item, err));
	if (kind == BFI_ORDERS && json_array_size(json_object_get(item, "fields")) == 0)
		all->last_added = UNSORTED_ID;
	else
		all->last_added = all->next_id++;
	BF_DATA(err, all->last_added <= INT32_MAX, -1, "no id is left for another %s", d->what);
	b->effects |= BF_ICE_CHANGES_TABLE;
	BF_TRY(bfi_json_set(item, d->id, json_integer(all->last_added), err));
	BF_TRY(bfi_json_set(all->ids_by_text, text, json_integer(all->last_added), err));
	return bfi_json_set(all->by_id, bfi_id_key(all->last_added).text, json_incref(item), err);
}

BfStatus
bfi_set_definition(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const BfiDefinition *d = &bfi_definitions[kind];
	const BfiDefinitions *all = &b->definitions[kind];
	int64_t id = bfi_tree_number(update, d->set_id);

	if (id == LAST_ADDED)
	{
		BF_DATA(err, all->last_added != -1, -1, "%s: the request has added no %s", d->set, d->what);
		id = all->last_added;
	}
	BF_DATA(err, bfi_tree_has_id(all->by_id, id) || (kind == BFI_ORDERS && id == UNSORTED_ID), -1,
			"%s: no %s has the id %lld", d->set, d->what, (long long) id);
	if (id == bfi_tree_number(b->root, d->current))
		return BF_OK;
	BF_DATA(err,
			kind != BFI_SCHEMAS ||
				may_have_schema(b, json_object_get(all->by_id, bfi_id_key(id).text)),
			-1, NEEDS_COLUMN);
	b->effects |= BF_ICE_CHANGES_TABLE;
	b->has_new_layout = true;
	return bfi_json_set(b->root, d->current, json_integer(id), err);
}

BfStatus
bfi_remove_definitions(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const BfiDefinition *d = &bfi_definitions[kind];
	const json_t *ids = json_object_get(update, kind == BFI_SCHEMAS ? "schema-ids" : "spec-ids");

	for (size_t i = 0; i < json_array_size(ids); i++)
	{
		const int64_t id = json_integer_value(json_array_get(ids, i));

		BF_DATA(err, id != bfi_tree_number(b->root, d->current), -1,
				"%s %lld is in use and cannot be removed", d->what, (long long) id);
		if (json_object_del(b->definitions[kind].by_id, bfi_id_key(id).text) == 0)
			b->effects |= BF_ICE_CHANGES_TABLE;
	}
	return BF_OK;
}
