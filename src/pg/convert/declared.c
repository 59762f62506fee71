/*
 * pg/convert/declared.c: the declared types of a lake table's columns; see declared.h.
 */
#include "pg/convert/declared.h"

#include "lib/stringinfo.h"
#include "parser/parse_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/convert/typemap.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "vec/fields.h"

#define LITERAL "literal "

typedef struct Lookup
{
	const char *text;
	const BfField *field;
	BfLakeType lake_type;
	char *sql;
} Lookup;

char *
bifang_declared_key(int32 field_id)
{
	return psprintf("bifang.declared-type.%d", field_id);
}

char *
bifang_declared_value(const BfField *field, Oid typid, int32 typmod, bool is_literal)
{
	Oid default_typid;
	int32 default_typmod;

	if (!is_literal && bifang_type_default(field, &default_typid, &default_typmod) &&
		default_typid == typid && default_typmod == typmod)
		return NULL;
	return bifang_to_utf8(
		psprintf("%s%s", is_literal ? LITERAL : "",
				 format_type_extended(typid, typmod,
									  FORMAT_TYPE_TYPEMOD_GIVEN | FORMAT_TYPE_FORCE_QUALIFY)));
}

char *
bifang_type_sql(Oid typid, int32 typmod, int n_dims)
{
	StringInfoData s;

	initStringInfo(&s);
	appendStringInfoString(&s, bifang_pg_type_text(typid, typmod));
	for (int i = 1; i < n_dims && type_is_array(typid); i++)
		appendStringInfoString(&s, "[]");
	return s.data;
}

static void
look_up(void *arg)
{
	Lookup *l = arg;
	BfField stored = {.name = l->field->name};
	int n_dims = 0;
	Oid typid;
	int32 typmod;

	for (const BfField *f = l->field; f->type.kind == BF_KIND_LIST; f = f->children)
		n_dims++;
	/* The last argument is a bool in PostgreSQL 15 and a pointer later; zero means to raise. */
	parseTypeString(l->text, &typid, &typmod, 0);
	bifang_type_stored_as(l->lake_type, typid, typmod, n_dims, &stored);
	if (bf_field_same_shape(&stored, l->field) &&
		DatumGetBool(DirectFunctionCall2(has_type_privilege_id, ObjectIdGetDatum(typid),
										 CStringGetTextDatum("USAGE"))))
		l->sql = bifang_type_sql(typid, typmod, n_dims);
}

char *
bifang_declared_type(const BfIceMetadata *m, const BfField *field, BfLakeType *lake_type)
{
	const char *value = bf_ice_property(m, bifang_declared_key(field->id));
	Lookup l = {value == NULL ? NULL : bifang_from_utf8(value), field};

	l.lake_type = *lake_type =
		field->type.kind == BF_KIND_VARIANT ? BF_LAKE_TYPE_VARIANT : BF_LAKE_TYPE_USUAL;
	if (l.text != NULL && strncmp(l.text, LITERAL, strlen(LITERAL)) == 0)
	{
		l.text += strlen(LITERAL);
		l.lake_type = BF_LAKE_TYPE_LITERAL;
	}
	if (l.text != NULL && bifang_attempt(look_up, &l) == NULL && l.sql != NULL)
		*lake_type = l.lake_type;
	return l.sql;
}
