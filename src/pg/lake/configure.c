/*
 * pg/lake/configure.c: bifang.set_property(), set_partitioning() and set_sort_order().
 *
 * Writers are not waited for: a row gets its partition when it is committed to the lake, and its
 * place in the order when it becomes Parquet.
 */
#include "postgres.h"

#include "fmgr.h"
#include "utils/builtins.h"

#include "iceberg/commit.h"
#include "pg/lake/amend.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/write/partition.h"

PG_FUNCTION_INFO_V1(bifang_set_property);
PG_FUNCTION_INFO_V1(bifang_set_partitioning);
PG_FUNCTION_INFO_V1(bifang_set_sort_order);

#define OUR_PROPERTIES "bifang."

typedef struct Property
{
	const char *key;
	const char *value; /* NULL: it goes */
} Property;

static const char *
write_property(void *arg, BfArena *a, const BifangTable *t)
{
	const Property *p = arg;
	const char *path;
	BfError err = {0};

	BIFANG_CHECK(bf_ice_set_property(a, t->ice, p->key, p->value, &path, &err), &err);
	return path;
}

Datum
bifang_set_property(PG_FUNCTION_ARGS)
{
	Property change = {0};

	if (PG_ARGISNULL(0) || PG_ARGISNULL(1))
		PG_RETURN_NULL();
	change.key = bifang_to_utf8(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	if (!PG_ARGISNULL(2))
		change.value = bifang_to_utf8(text_to_cstring(PG_GETARG_TEXT_PP(2)));
	if (change.key[0] == '\0' || strncmp(change.key, OUR_PROPERTIES, strlen(OUR_PROPERTIES)) == 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("property \"%s\" can't be set", bifang_shown(change.key)),
						errdetail("Properties that begin with \"%s\" are kept by commits.",
								  OUR_PROPERTIES)));
	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_property()",
					 &(BifangAmendment){write_property, NULL, &change});
	PG_RETURN_VOID();
}

static const char *
write_partitioning(void *arg, BfArena *a, const BifangTable *t)
{
	const char *path;
	BfError err = {0};

	BIFANG_CHECK(bf_ice_set_spec(a, t->ice,
								 bifang_partition_spec(t->ice->schema, bifang_partition_split(arg)),
								 &path, &err),
				 &err);
	return path;
}

Datum
bifang_set_partitioning(PG_FUNCTION_ARGS)
{
	const BifangAmendment what = {write_partitioning, NULL, text_to_cstring(PG_GETARG_TEXT_PP(1))};

	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_partitioning()", &what);
	PG_RETURN_VOID();
}

static const char *
write_sort_order(void *arg, BfArena *a, const BifangTable *t)
{
	const char *path;
	BfError err = {0};

	BIFANG_CHECK(
		bf_ice_set_sort_order(
			a, t->ice, bifang_sort_order(t->ice->schema, bifang_partition_split(arg)), &path, &err),
		&err);
	return path;
}

Datum
bifang_set_sort_order(PG_FUNCTION_ARGS)
{
	const BifangAmendment what = {write_sort_order, NULL, text_to_cstring(PG_GETARG_TEXT_PP(1))};

	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_sort_order()", &what);
	PG_RETURN_VOID();
}
