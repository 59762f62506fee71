/*
 * pg/ddl/key.c: see key.h; bifang.set_key().
 *
 * Writers are not waited for: an index says which column it is of.
 */
#include "pg/ddl/key.h"

#include "fmgr.h"
#include "utils/builtins.h"

#include "exec/read/ledger_keys.h"
#include "iceberg/commit/commit.h"
#include "pg/maintain/amend.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"

PG_FUNCTION_INFO_V1(bifang_set_key);

int32
bifang_key_named(const BfSchema *schema, const char *column)
{
	int32 at = bf_fields_find(schema->fields, schema->n_fields, bifang_to_utf8(column));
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

static const char *
write_key(void *column, BfArena *a, const BifangTable *t)
{
	const char *id =
		column != NULL ? psprintf("%d", bifang_key_named(t->ice->schema, column)) : NULL;
	const char *path;
	BfError err = {0};

	BIFANG_CHECK(bf_ice_set_property(a, t->ice, BF_ICE_KEY_FIELD_ID, id, &path, &err), &err);
	return path;
}

Datum
bifang_set_key(PG_FUNCTION_ARGS)
{
	BifangAmendment what = {write_key, NULL, NULL};

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	if (!PG_ARGISNULL(1))
		what.arg = text_to_cstring(PG_GETARG_TEXT_PP(1));
	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_key()", &what);
	PG_RETURN_VOID();
}
