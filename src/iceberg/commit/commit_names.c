/*
 * Names that would make a table one that Iceberg's Java library does not load.
 *
 * It knows each field by its full name, in which dots join the names of the fields around it, and
 * refuses a schema that has a full name twice. It binds every partition spec to the current schema,
 * old ones too, and refuses a partition field with the name of another column than its source.
 */
#include "base/ascii.h"
#include "iceberg/commit/internal.h"

static const char *const lineage_names[] = {"_row_id", "_last_updated_sequence_number"};

/* Inside of lists and maps the full name has these parts. */
static const char *
part_name(const BfField *parent, int32_t i)
{
	if (parent->type.kind == BF_KIND_LIST)
		return "element";
	if (parent->type.kind == BF_KIND_MAP)
		return i == 0 ? "key" : "value";
	return parent->children[i].name;
}

typedef struct Names
{
	BfArena *arena;
	json_t *ids;			 /* by full name */
	const BfIceSpecs *specs; /* NULL = none */
	bool strict;			 /* the column at hand is new, or has a new name */
} Names;

static BfStatus
check_name(const Names *names, const char *name, int32_t id, BfError *err)
{
	if (json_object_get(names->ids, name) != NULL)
		BF_FAIL(
			err, BF_ERR_VALUE,
			"two columns would have the name \"%.200s\", since Iceberg joins the names of nested "
			"fields with dots",
			name);
	for (int32_t i = 0; names->specs != NULL && i < names->specs->n; i++)
	{
		const BfIceSpec *spec = &names->specs->all[i];

		for (int32_t k = 0; k < spec->n_fields; k++)
			if (spec->fields[k].source_id != id && strcmp(spec->fields[k].name, name) == 0)
				BF_FAIL(err, BF_ERR_UNSUPPORTED,
						"a partition field%s has the name \"%.200s\": no other column can",
						spec->spec_id == names->specs->default_id ? ""
																  : " of an earlier partitioning",
						name);
	}
	return BF_OK;
}

static BfStatus
add_names(Names *names, const BfField *f, const char *name, BfError *err)
{
	if (names->strict)
		BF_TRY(check_name(names, name, f->id, err));
	if (json_object_set_new_nocheck(names->ids, name, json_integer(f->id)) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for the names of columns");
	for (int32_t i = 0; i < f->n_children; i++)
	{
		const char *full;

		BF_TRY_PTR(names->arena, full,
				   bf_arena_printf(names->arena, "%s.%s", name, part_name(f, i)), err);
		BF_TRY(add_names(names, &f->children[i], full, err));
	}
	return BF_OK;
}

static bool
is_unchanged(const BfSchema *before, const BfField *f)
{
	int32_t at = before != NULL ? bf_schema_find_id(before, f->id) : -1;

	return at >= 0 && strcmp(before->fields[at].name, f->name) == 0;
}

BfStatus
bfi_check_lineage_names(const BfField *fields, int32_t n, BfError *err)
{
	for (int32_t i = 0; i < n; i++)
		for (size_t k = 0; k < sizeof lineage_names / sizeof lineage_names[0]; k++)
			if (strcmp(fields[i].name, lineage_names[k]) == 0)
				BF_FAIL(err, BF_ERR_UNSUPPORTED,
						"format version 3 reserves the column name \"%s\" for row lineage",
						lineage_names[k]);
	return BF_OK;
}

BfStatus
bfi_check_names(BfArena *a, const BfIceMetadata *before, const BfSchema *schema, BfError *err)
{
	const BfSchema *old = before != NULL ? bf_ice_current_schema(before) : NULL;
	Names names = {a, json_pack("{}"), before != NULL ? &before->specs : NULL, false};

	BF_TRY(bfi_json_own(a, names.ids, err));
	for (int round = 0; round < 2; round++)
	{
		names.strict = round == 1;
		for (int32_t i = 0; i < schema->n_fields; i++)
		{
			const BfField *f = &schema->fields[i];

			if (is_unchanged(old, f) == names.strict)
				continue;
			if (names.strict && before != NULL && before->format_version >= 3)
				BF_TRY(bfi_check_lineage_names(f, 1, err));
			BF_TRY(add_names(&names, f, f->name, err));
		}
	}
	return BF_OK;
}

/* `rest` follows the name of `f`. Java also takes the members of an element without "element". */
static bool
leads_to_field(const BfField *f, const char *rest)
{
	if (rest[0] != '.')
		return rest[0] == '\0';
	for (int32_t i = 0; i < f->n_children; i++)
	{
		const BfField *child = &f->children[i];
		size_t n = strlen(part_name(f, i));

		if (strncmp(rest + 1, part_name(f, i), n) == 0 && leads_to_field(child, rest + 1 + n))
			return true;
		if (f->type.kind != BF_KIND_STRUCT && i == f->n_children - 1 &&
			child->type.kind == BF_KIND_STRUCT && leads_to_field(child, rest))
			return true;
	}
	return false;
}

bool
bfi_name_is_in_column(const BfField *column, const char *name)
{
	size_t n = strlen(column->name);

	return strncmp(name, column->name, n) == 0 && leads_to_field(column, name + n);
}

BfStatus
bfi_mapping_json(const BfField *f, const char *name, json_t **out, BfError *err)
{
	json_t *entry = json_pack("{s:i, s:[s]}", "field-id", f->id, "names", name), *fields;
	json_t *child = NULL;
	BfStatus status = BF_OK;

	if (entry == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a name mapping");
	for (int32_t i = 0; status == BF_OK && i < f->n_children; i++)
	{
		status = bfi_json_child(entry, "fields", true, &fields, err);
		if (status == BF_OK)
			status = bfi_mapping_json(&f->children[i], part_name(f, i), &child, err);
		if (status == BF_OK)
			status = bfi_json_append(fields, child, err);
	}
	if (status != BF_OK)
		json_decref(entry);
	*out = status == BF_OK ? entry : NULL;
	return status;
}

/* The next byte of a name as Avro has it; `escape` holds what is left of "_x20". */
static char
next_avro_byte(const char **name, char escape[sizeof "x00"])
{
	unsigned char c = (unsigned char) **name;

	if (escape[0] != '\0')
	{
		char next = escape[0];

		memmove(escape, escape + 1, strlen(escape));
		return next;
	}
	if (c == '\0')
		return '\0';
	++*name;
	if (bf_ascii_letter(c) || bf_ascii_digit(c) || c == '_')
		return (char) c;
	snprintf(escape, sizeof "x00", "x%02X", c);
	return '_';
}

bool
bfi_same_avro_name(const char *x, const char *y)
{
	char x_escape[sizeof "x00"] = "", y_escape[sizeof "x00"] = "";
	char a, b;

	/* A digit at the beginning gets an underscore before it. */
	if (bf_ascii_digit(x[0]) && y[0] == '_')
		y++;
	else if (bf_ascii_digit(y[0]) && x[0] == '_')
		x++;
	do
	{
		a = next_avro_byte(&x, x_escape);
		b = next_avro_byte(&y, y_escape);
	} while (a == b && a != '\0');
	return a == b;
}
