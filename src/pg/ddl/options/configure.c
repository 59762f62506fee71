/*
 * pg/ddl/options/configure.c: bifang.set_property() and set_sort_order().
 *
 * Writers are not waited for: a row gets its place in the order when it becomes Parquet.
 */
#include "postgres.h"

#include "fmgr.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"

#include "iceberg/commit/commit.h"
#include "iceberg/outside/forbidden.h"
#include "iceberg/spec/properties.h"
#include "pg/maintain/amend.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/table/write/choices.h"
#include "pg/table/write/partition.h"

PG_FUNCTION_INFO_V1(bifang_set_property);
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

	return BIFANG_RESULT(const char *, bf_ice_set_property, a, t->ice, p->key, p->value);
}

/* An error takes the change back. */
static void
check_followed(void *arg, const BifangTable *t)
{
	bifang_choices_check(t, ((const Property *) arg)->key);
}

/* What other engines have set wrongly is passed over; whoever does it here is told. */
static void
check_value(const char *key, const char *value)
{
	const char *expected = bf_ice_property_expects(key, value);

	if (expected != NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("invalid value for property \"%s\": \"%s\"", key, value),
						errhint("It must be %s.", expected)));
}

static void
check_path_roles(const char *key)
{
	if (bf_ice_property_names_path(key) &&
		(!has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES) ||
		 !has_privs_of_role(GetUserId(), ROLE_PG_WRITE_SERVER_FILES)))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to set property \"%s\"", key),
						errdetail("It names a directory, and so needs the privileges of "
								  "pg_read_server_files and pg_write_server_files.")));
}

/* Any name is a valid property, so a misspelt one would do nothing in silence. */
static void
warn_of_near_miss(const char *key)
{
	BfNearest nearest = {key};

	for (const char *const *name = bf_ice_common_properties; *name != NULL; name++)
		bf_nearest_offer(&nearest, *name);
	if (nearest.name != NULL && strcmp(nearest.name, key) != 0)
		ereport(WARNING, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						  errmsg("property \"%s\" is set, but has no effect here", key),
						  errhint("Perhaps you meant \"%s\".", nearest.name)));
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
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("property \"%s\" cannot be set", bifang_shown(change.key)),
				 errdetail("Properties that begin with \"%s\" are maintained by the extension.",
						   OUR_PROPERTIES)));
	if (change.value != NULL)
	{
		check_path_roles(change.key);
		check_value(text_to_cstring(PG_GETARG_TEXT_PP(1)), text_to_cstring(PG_GETARG_TEXT_PP(2)));
	}
	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_property()",
					 &(BifangAmendment){write_property, check_followed, &change});
	if (change.value != NULL)
		warn_of_near_miss(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	PG_RETURN_VOID();
}

static const char *
write_sort_order(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_set_sort_order, a, t->ice,
						 bifang_sort_order(t->ice->schema, bifang_partition_split(arg)));
}

Datum
bifang_set_sort_order(PG_FUNCTION_ARGS)
{
	const BifangAmendment what = {write_sort_order, NULL, text_to_cstring(PG_GETARG_TEXT_PP(1))};

	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_sort_order()", &what);
	PG_RETURN_VOID();
}
