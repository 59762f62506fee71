/*
 * pg/ddl/tables/key.c: see key.h.
 */
#include "pg/ddl/tables/key.h"

#include "read/readers/ledger_keys.h"
#include "pg/catalog/option/options.h"
#include "pg/server/encoding.h"

/* By the name as it is, or else as SQL reads it. */
static int32
find_column(const BfSchema *schema, const char *column)
{
	const int32 at = bf_fields_find(schema->fields, schema->n_fields, bifang_to_utf8(column));
	const List *names = bifang_spelled_names(column);

	if (at >= 0 || list_length(names) != 1)
		return at;
	return bf_fields_find(schema->fields, schema->n_fields, bifang_to_utf8(linitial(names)));
}

int32
bifang_key_named(const BfSchema *schema, const char *column)
{
	int32 at = find_column(schema, column);
	char type[64];

	if (at < 0)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_COLUMN),
						errmsg("key column \"%s\" does not exist in the lake table", column)));
	Assert(schema->fields[at].id > 0);
	if (bf_exec_can_be_key(schema->fields[at].type))
		return schema->fields[at].id;
	bf_type_name(schema->fields[at].type, type, sizeof type);
	ereport(ERROR, (errcode(ERRCODE_DATATYPE_MISMATCH),
					errmsg("column \"%s\" of type %s cannot be a key", column, type),
					errhint("Keys are integers, decimals, dates, times, text, bytes or UUIDs.")));
}
