/*
 * options/members.c: see members.h.
 */
#include "options/members.h"

bool
bf_column_row_hides(const BfTableOptions *o, const BfColumnOptions *co)
{
	return (o->envelope != BF_ENVELOPE_NONE || co->former_names != NULL) && co->column_name == NULL;
}

static BfStatus
pointer_to(BfArena *a, const char *name, const char **out, BfError *err)
{
	char *to;

	BF_NEW(a, to, 2 * strlen(name) + 2, err);
	*out = to;
	for (*to++ = '/'; *name != '\0'; name++)
		if (*name == '~' || *name == '/')
		{
			*to++ = '~';
			*to++ = *name == '~' ? '0' : '1';
		}
		else
			*to++ = *name;
	return BF_OK;
}

static BfStatus
check_given(const BfTableOptions *o, const BfRecordColumn *c, bool of_key, BfRefusal *r)
{
	if (c->options->member != NULL && of_key)
		return bf_refuse(r, BF_REFUSED_NAME, NULL, NULL,
						 "column \"%s\" has both options \"member\" and \"key_member\"",
						 c->sql_name);
	if (bf_values_have_members(of_key ? o->key : o->value))
		return BF_OK;
	return bf_refuse(r, BF_REFUSED_NAME, NULL,
					 of_key ? "Set the table's option \"key\" to 'json', 'avro' or 'protobuf'."
							: "Set the table's option \"value\" to 'json', 'avro' or 'protobuf'.",
					 "option \"%s\" needs %s in JSON, Avro or protobuf",
					 of_key ? "key_member" : "member", of_key ? "keys" : "values");
}

BfStatus
bf_column_member(const BfTableOptions *o, const BfSchema *log, int32_t value_field,
				 const BfRecordColumn *c, BfValueMember *out, BfRefusal *r)
{
	const bool is_own = !bf_column_row_hides(o, c->options);
	const int32_t field = is_own ? bf_schema_find_name(log, c->name) : -1;

	*out = (BfValueMember){.of_key = c->options->key_member != NULL, .unit = c->options->unit};
	out->path = out->of_key ? c->options->key_member : c->options->member;
	if (out->path != NULL)
		return check_given(o, c, out->of_key, r);
	out->may_hide =
		field >= 0 && c->options->column_name == NULL && bf_values_have_members(o->value);
	if (field == value_field || (is_own && strcmp(c->name, "key") == 0))
	{
		out->of_key = field != value_field;
		if ((out->of_key ? o->key : o->value) != BF_VALUES_BYTES && !c->is_bytes)
			out->path = "";
	}
	else if (field < 0 && bf_values_have_members(o->value) &&
			 strcmp(c->name, BF_REASON_COLUMN) != 0 &&
			 strcmp(c->name, BF_VALUE_BYTES_COLUMN) != 0 &&
			 (o->key == BF_VALUES_BYTES || strcmp(c->name, BF_KEY_BYTES_COLUMN) != 0))
	{
		out->is_named = true;
		out->in_row = o->envelope != BF_ENVELOPE_NONE;
		if (out->in_row && (strcmp(c->name, "partition") == 0 || strcmp(c->name, "offset") == 0))
			out->absence_hint = "To read Kafka's own number, give the column's name to its option "
								"\"column_name\". Otherwise set its option \"if_absent\".";
		return pointer_to(r->arena, c->name, &out->path, &r->err);
	}
	return BF_OK;
}
