/*
 * read/value/column_list.c: collects the columns that schemas declare; see internal.h.
 */
#include "read/value/internal.h"

static const BfField numeric = {.type = {.kind = BF_KIND_STRING}, .doc = BF_VALUE_NUMERIC};

BfField
bfi_columns_leaf(BfKind kind)
{
	if (kind == BF_KIND_DECIMAL)
		return numeric;
	/* A lake table has no intervals, so a duration stays a number. */
	kind = kind == BF_KIND_INTERVAL ? BF_KIND_INT64 : kind;
	return (BfField){.type = {.kind = kind, .length = kind == BF_KIND_UUID ? 16 : 0}};
}

static bool
has_name(const BfSchema *s, const char *name)
{
	for (const BfField *f = s->fields; f < s->fields + s->n_fields; f++)
		for (int32_t i = -1; i < f->n_aliases; i++)
			if (strcmp(i < 0 ? f->name : f->aliases[i], name) == 0)
				return true;
	return false;
}

BfStatus
bfi_columns_add(BfValueColumns *c, BfField f, const char *name, BfValueMember options, BfError *err)
{
	BfSchema *s = &c->schema;

	if (has_name(s, name))
		return BF_OK;
	if (s->n_fields == BFI_COLUMNS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the schemas have more than %d members", BFI_COLUMNS_MAX);
	f.name = name;
	c->options[s->n_fields] = options;
	s->fields[s->n_fields++] = f;
	return BF_OK;
}

BfStatus
bfi_columns_list(BfArena *a, BfField *f, BfError *err)
{
	BfField *element;

	if (f->type.kind == BF_KIND_JSON)
		return BF_OK;
	BF_NEW(a, element, 1, err);
	*element = *f;
	element->name = "element";
	*f = (BfField){.type = BF_TYPE(LIST), .children = element, .n_children = 1};
	return BF_OK;
}
