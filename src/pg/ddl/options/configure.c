/*
 * pg/ddl/options/configure.c: bifang.set_property() and set_sort_order().
 *
 * Writers are not waited for: a row gets its place in the order when it becomes Parquet.
 */
#include "postgres.h"

#include "catalog/pg_collation.h"
#include "fmgr.h"
#include "utils/builtins.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/option/spelling.h"
#include "pg/maintain/amend.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/table/write/choices.h"
#include "pg/table/partition.h"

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
	const char *path;
	BfError err = {0};

	BIFANG_CHECK(bf_ice_set_property(a, t->ice, p->key, p->value, &path, &err), &err);
	return path;
}

/* An error takes the change back. */
static void
check_followed(void *arg, const BifangTable *t)
{
	bifang_choices_check(t, ((const Property *) arg)->key);
}

static bool
matches(text *t, const char *pattern)
{
	return DatumGetBool(DirectFunctionCall2Coll(texticregexeq, C_COLLATION_OID, PointerGetDatum(t),
												CStringGetTextDatum(psprintf("^(%s)$", pattern))));
}

/* What other engines have set wrongly is passed over; whoever does it here is told. */
static void
check_value(text *key, text *value)
{
	static const struct
	{
		const char *keys;
		const char *values;
		const char *in_words;
	} rules[] = {
		{"max-snapshot-age-ms|dict-size-bytes|previous-versions-max", "[0-9]{1,19}",
		 "a whole number"},
		{".*(-bytes|-limit|-age-ms|-to-keep|-to-merge)", "[1-9][0-9]{0,18}",
		 "a positive whole number"},
		{"enabled", "true|false", "true or false"},
		{"parquet.compression-codec", "zstd|gzip|snappy|lz4|lz4_raw|brotli|uncompressed",
		 "a codec of Parquet, such as zstd or snappy"},
		{"parquet.encodings", "basic|delta|all", "basic, delta or all"},
		{"(delete|update|merge).mode", "copy-on-write|merge-on-read",
		 "copy-on-write or merge-on-read"},
		{"(delete|update|merge).isolation-level", "serializable|snapshot",
		 "serializable or snapshot"},
		{"distribution-mode", "none|hash|range", "none, hash or range"},
		{"retry.(num-retries|min-wait-ms|max-wait-ms|total-timeout-ms)", "[0-9]{1,9}",
		 "a whole number"},
	};

	for (size_t i = 0; i < lengthof(rules); i++)
		if (matches(key, psprintf("(write|history|commit|gc)([.].*)?[.](%s)", rules[i].keys)) &&
			!matches(key, ".*[.]column[.].*"))
		{
			if (!matches(value, rules[i].values))
				ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
								errmsg("invalid value for property \"%s\": \"%s\"",
									   text_to_cstring(key), text_to_cstring(value)),
								errhint("It must be %s.", rules[i].in_words)));
			return;
		}
}

/* Properties of Iceberg that are often set, and those that are near one of them. */
static const char *const known_properties[] = {
	"comment",
	"commit.manifest-merge.enabled",
	"commit.manifest.min-count-to-merge",
	"commit.manifest.target-size-bytes",
	"commit.retry.max-wait-ms",
	"commit.retry.min-wait-ms",
	"commit.retry.num-retries",
	"commit.retry.total-timeout-ms",
	"format-version",
	"gc.enabled",
	"history.expire.max-ref-age-ms",
	"history.expire.max-snapshot-age-ms",
	"history.expire.min-snapshots-to-keep",
	"schema.name-mapping.default",
	"write.data.path",
	"write.delete.format.default",
	"write.delete.isolation-level",
	"write.delete.mode",
	"write.distribution-mode",
	"write.format.default",
	"write.merge.isolation-level",
	"write.merge.mode",
	"write.metadata.delete-after-commit.enabled",
	"write.metadata.metrics.default",
	"write.metadata.path",
	"write.metadata.previous-versions-max",
	"write.object-storage.enabled",
	"write.parquet.compression-codec",
	"write.parquet.compression-level",
	"write.parquet.dict-size-bytes",
	"write.parquet.encodings",
	"write.parquet.page-row-limit",
	"write.parquet.page-size-bytes",
	"write.parquet.row-group-size-bytes",
	"write.target-file-size-bytes",
	"write.update.isolation-level",
	"write.update.mode",
};

/* Any name is a valid property, so a misspelt one would do nothing in silence. */
static void
warn_of_near_miss(const char *key)
{
	BifangNearest nearest = {key};

	for (size_t i = 0; i < lengthof(known_properties); i++)
		bifang_nearest_offer(&nearest, known_properties[i]);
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
		check_value(PG_GETARG_TEXT_PP(1), PG_GETARG_TEXT_PP(2));
	bifang_amend_all(PG_GETARG_OID(0), "bifang.set_property()",
					 &(BifangAmendment){write_property, check_followed, &change});
	if (change.value != NULL)
		warn_of_near_miss(text_to_cstring(PG_GETARG_TEXT_PP(1)));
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
