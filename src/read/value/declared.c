/*
 * read/value/declared.c: see declared.h.
 */
#include "read/value/declared.h"

#include "base/ascii.h"

BfType
bf_value_whole_type(BfValueFormat format, BfType stored)
{
	return format == BF_VALUES_BYTES	 ? stored
		   : format == BF_VALUES_TEXT	 ? BF_TYPE(STRING)
		   : format == BF_VALUES_INTEGER ? BF_TYPE(INT64)
										 : BF_TYPE(JSON);
}

bool
bf_value_declares(const BfSchema *members, const char *name)
{
	for (int32_t k = 0; k < members->n_fields; k++)
	{
		const BfField *f = &members->fields[k];

		for (int32_t i = -1; i < f->n_aliases; i++)
			if (bf_ascii_same(i < 0 ? f->name : f->aliases[i], name))
				return true;
	}
	return false;
}

int32_t
bf_value_column(const BfValueSpec *spec, const char *name)
{
	for (int32_t i = spec->reason_field + 1; i < spec->schema.n_fields; i++)
		if (strcmp(spec->schema.fields[i].name, name) == 0)
			return i;
	if (spec->key.encoding.format != BF_VALUES_BYTES && strcmp(name, BF_KEY_BYTES_COLUMN) == 0)
		return spec->key.field;
	return strcmp(name, BF_VALUE_BYTES_COLUMN) == 0 ? spec->value.field : -1;
}

bool
bf_value_is_written_as_text(BfValueFormat format, BfValueFraming framing, bool is_json)
{
	return framing == BF_FRAMING_NONE && !bf_values_have_schemas(format) &&
		   format != BF_VALUES_INTEGER && (format != BF_VALUES_JSON || is_json);
}

void
bf_value_read_changes(BfValueSpec *spec, BfEnvelope envelope, int32_t n_key_columns,
					  BfValueChanges *changes)
{
	BfSchema *schema = &spec->schema;
	const int32_t headers = bf_schema_find_name(schema, "headers");

	*changes = (BfValueChanges){envelope, n_key_columns, spec->key,
								spec->key.encoding.format == BF_VALUES_BYTES, 0};
	if (envelope != BF_ENVELOPE_NONE && headers > 0 && headers < spec->reason_field)
		changes->headers_field = headers;
	if (changes->guesses_key)
		changes->key.encoding.format = BF_VALUES_JSON;
	if (schema->n_fields == spec->reason_field)
		schema->fields[schema->n_fields++] =
			(BfField){.name = BF_REASON_COLUMN, .type = BF_TYPE(STRING)};
	schema->fields[schema->n_fields++] =
		(BfField){.name = BF_CHANGE_COLUMN, .type = BF_TYPE(BINARY)};
	spec->changes = changes;
}

/* ---- IMPORT ---- */

static bool
is_reserved(const BfSchema *log, const char *name)
{
	static const char *const others[] = {BF_VALUE_BYTES_COLUMN, BF_KEY_BYTES_COLUMN,
										 BF_REASON_COLUMN};

	for (size_t i = 0; i < sizeof others / sizeof *others; i++)
		if (strcmp(name, others[i]) == 0)
			return true;
	return bf_schema_find_name(log, name) >= 0;
}

static BfStatus
add_member(BfArena *a, BfImportedRecords *r, BfField f, const BfValueMember *options, BfError *err)
{
	static const char *const units[] = {
		[BF_UNIT_S] = "s", [BF_UNIT_MS] = "ms", [BF_UNIT_US] = "us", [BF_UNIT_NS] = "ns"};
	BfImportedMember *c = &r->columns[r->schema.n_fields];
	const bool is_path = strchr(f.name, '.') != NULL;

	c->is_numeric = (f.type.kind == BF_KIND_LIST ? f.children : &f)->doc != NULL;
	if (options->in_base64)
		BF_TRY_PTR(a, c->option, bf_arena_printf(a, "base64_scale '%d'", options->scale), err);
	else if (units[options->unit] != NULL)
		BF_TRY_PTR(a, c->option, bf_arena_printf(a, "unit '%s'", units[options->unit]), err);
	if (is_path || is_reserved(r->log, f.name))
	{
		char *name;

		BF_TRY_PTR(a, name, bf_arena_printf(a, "%s%s", is_path ? "" : "value_", f.name), err);
		if (is_path)
			*strchr(name, '.') = '_';
		c->member = f.name;
		f.name = name;
		if (is_reserved(r->log, name))
			BF_TRY_PTR(a, f.name, bf_arena_printf(a, "%s_", name), err);
	}
	r->schema.fields[r->schema.n_fields++] = f;
	return BF_OK;
}

BfStatus
bf_value_import(BfArena *a, BfImportedRecords *r, const BfSchema *usual,
				const BfValueColumns *members, BfError *err)
{
	const int32_t n_members = members->schema.n_fields;

	r->schema = (BfSchema){.n_fields = 0};
	BF_NEW(a, r->schema.fields, usual->n_fields + n_members, err);
	BF_NEW(a, r->columns, usual->n_fields + n_members, err);
	for (int32_t i = 0; i < usual->n_fields; i++)
	{
		BfField f = usual->fields[i];
		const bool is_value = strcmp(f.name, r->log->fields[r->value_field].name) == 0;

		if (is_value || strcmp(f.name, "key") == 0)
			f.type = bf_value_whole_type(is_value ? r->value : r->key, f.type);
		if (!is_value || n_members == 0)
			r->schema.fields[r->schema.n_fields++] = f;
	}
	for (int32_t i = 0; i < n_members; i++)
		BF_TRY(add_member(a, r, members->schema.fields[i], &members->options[i], err));
	return BF_OK;
}
