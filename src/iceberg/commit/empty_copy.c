/*
 * iceberg/commit/empty_copy.c: see empty_copy.h.
 */
#include "iceberg/commit/empty_copy.h"

#include "iceberg/commit/commit.h"
#include "iceberg/commit/internal.h"
#include "iceberg/spec/internal.h"
#include "iceberg/spec/shared.h"

static bool
has_prefix(const char *key, const char *prefix)
{
	return strncmp(key, prefix, strlen(prefix)) == 0;
}

static bool
is_ours(const char *key)
{
	return has_prefix(key, "bifang.");
}

static bool
is_copied(const char *key)
{
	static const char *const lasting[] = {"bifang.declared-type.", "bifang.topic.",
										  BF_ICE_INDEXED_KEY,	   BF_ICE_KEY_FIELD_ID,
										  BF_ICE_LOCAL_CREATED,	   "bifang.mirror.read-only"};

	for (size_t i = 0; i < sizeof lasting / sizeof lasting[0]; i++)
		if (has_prefix(key, lasting[i]))
			return true;
	return !is_ours(key) && !(has_prefix(key, "write.") && strcmp(strrchr(key, '.'), ".path") == 0);
}

static void
add_properties(BfIceProperties *to, const BfIceProperties *from, bool (*is_wanted)(const char *key))
{
	for (int32_t i = 0; i < from->n; i++)
		if (is_wanted(from->keys[i]))
		{
			to->keys[to->n] = from->keys[i];
			to->values[to->n++] = from->values[i];
		}
}

/* A local copy gets its other properties from its catalog. */
static bool
is_copied_privately(const char *key)
{
	return is_ours(key) && is_copied(key);
}

BfStatus
bf_ice_properties_of_copy(BfArena *a, const BfIceMetadata *m, const BfIceProperties *fresh,
						  BfIceProperties *out, BfError *err)
{
	out->n = 0;
	BF_NEW(a, out->keys, m->properties.n + fresh->n, err);
	BF_NEW(a, out->values, m->properties.n + fresh->n, err);
	add_properties(out, &m->properties, bf_ice_is_local_copy(m) ? is_copied_privately : is_copied);
	add_properties(out, fresh, is_ours);
	return BF_OK;
}

/* Makes `root` the metadata of a new table without snapshots, and writes it. */
static BfStatus
publish_empty(BfArena *a, BfStore *store, json_t *root, const char *dir,
			  const BfIceProperties *properties, const char **metadata_path, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	const char *metadata_dir;
	json_t *own;
	char uuid[37];

	BF_TRY(bfi_uuid(host, uuid, err));
	own = json_pack("{s:s, s:s+, s:I, s:i, s:{}, s:{}, s:[], s:[], s:[], s:[], s:[]}", "table-uuid",
					uuid, "location", bf_is_uri(dir) ? "" : "file://", dir, "last-updated-ms",
					(json_int_t) (host->now_us(host) / 1000), "current-snapshot-id", -1,
					"properties", "refs", "snapshots", "snapshot-log", "metadata-log", "statistics",
					"partition-statistics");
	BF_TRY(bfi_json_own(a, own, err));
	if (json_object_update(root, own) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for table metadata");
	for (int32_t i = 0; i < properties->n; i++)
		BF_TRY(bfi_json_set(json_object_get(root, "properties"), properties->keys[i],
							json_string(properties->values[i]), err));
	BF_TRY_PTR(a, metadata_dir, bf_arena_printf(a, "%s/metadata", dir), err);
	return bfi_metadata_publish(a, store, metadata_dir, 0, root, metadata_path, err);
}

BfStatus
bf_ice_create_empty_copy(BfArena *a, const BfIceTable *t, const char *dir,
						 const BfIceProperties *properties, const char **metadata_path,
						 BfError *err)
{
	json_t *root = json_deep_copy(t->metadata->json);

	BF_TRY(bfi_json_own(a, root, err));
	return publish_empty(a, t->location.store, root, dir, properties, metadata_path, err);
}

/* ---- definitions ---- */

/* A feed's offsets belong to the rows. The others would make us refuse to write the rows. */
static bool
is_defining(const char *key)
{
	static const char *const left_out[] = {"bifang.topic.", "bifang.mirror.",
										   "write.format.default", "write.delete.format.default",
										   "write.location-provider.impl"};

	for (size_t i = 0; i < sizeof left_out / sizeof left_out[0]; i++)
		if (has_prefix(key, left_out[i]))
			return false;
	return is_copied(key);
}

/* Returns a copy of the members that a definition has, other than its properties. */
static BfStatus
defining_members(BfArena *a, const json_t *from, json_t **out, BfError *err)
{
	static const char *const keys[] = {"format-version",
									   "schema",
									   "schemas",
									   "current-schema-id",
									   "last-column-id",
									   "partition-spec",
									   "partition-specs",
									   "default-spec-id",
									   "last-partition-id",
									   "sort-orders",
									   "default-sort-order-id"};

	*out = json_pack("{}");
	BF_TRY(bfi_json_own(a, *out, err));
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (json_object_get(from, keys[i]) != NULL)
			BF_TRY(
				bfi_json_set(*out, keys[i], json_deep_copy(json_object_get(from, keys[i])), err));
	return BF_OK;
}

static void
keep_current(json_t *root, const char *list, const char *id, const char *current)
{
	json_t *items = json_object_get(root, list);
	const json_t *wanted = json_object_get(root, current);

	for (size_t i = json_array_size(items); json_is_integer(wanted) && i-- > 0;)
	{
		const json_t *has = json_object_get(json_array_get(items, i), id);

		if (json_is_integer(has) && json_integer_value(has) != json_integer_value(wanted))
			(void) json_array_remove(items, i);
	}
}

BfStatus
bf_ice_definition(BfArena *a, const BfIceMetadata *m, const char **out, BfError *err)
{
	const size_t flags = JSON_COMPACT | JSON_ENSURE_ASCII | JSON_SORT_KEYS;
	json_t *root, *properties;
	char *text;
	size_t n;

	BF_TRY(defining_members(a, m->json, &root, err));
	/* A spec of version 1 keeps the fields of dropped columns. */
	if (m->format_version > 1)
		keep_current(root, "schemas", "schema-id", "current-schema-id");
	keep_current(root, "partition-specs", "spec-id", "default-spec-id");
	keep_current(root, "sort-orders", "order-id", "default-sort-order-id");
	BF_TRY(bfi_json_child(root, "properties", false, &properties, err));
	for (int32_t i = 0; i < m->properties.n; i++)
		if (is_defining(m->properties.keys[i]))
			BF_TRY(bfi_json_set(properties, m->properties.keys[i],
								json_string(m->properties.values[i]), err));
	n = json_dumpb(root, NULL, 0, flags);
	BF_NEW(a, text, n + 1, err);
	if (n == 0 || json_dumpb(root, text, n, flags) != n)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for table metadata");
	text[n] = '\0';
	*out = text;
	return BF_OK;
}

BfStatus
bf_ice_create_defined(BfArena *a, BfStore *store, const char *definition, const char *dir,
					  const BfIceProperties *fresh, const char **metadata_path, BfError *err)
{
	BfIceProperties given = {0};
	BfIceProperties properties = {0};
	json_t *parsed, *root, *map;
	json_int_t version;

	BF_TRY(bfi_json_load(a, definition, strlen(definition), "table definition", &parsed, err));
	BF_TRY(defining_members(a, parsed, &root, err));
	version = json_integer_value(json_object_get(root, "format-version"));
	if (version < 1)
		BF_FAIL(err, BF_ERR_CORRUPT, "the table definition has no format-version");
	if (version > 1)
		BF_TRY(bfi_json_set(root, "last-sequence-number", json_integer(0), err));
	if (version > 2)
		BF_TRY(bfi_json_set(root, "next-row-id", json_integer(0), err));
	BF_TRY(bfi_json_child(parsed, "properties", false, &map, err));
	BF_TRY(bfi_json_text_map(a, map, "properties", &given.n, &given.keys, &given.values, err));
	BF_NEW(a, properties.keys, given.n + fresh->n, err);
	BF_NEW(a, properties.values, given.n + fresh->n, err);
	add_properties(&properties, &given, is_defining);
	add_properties(&properties, fresh, is_ours);
	return publish_empty(a, store, root, dir, &properties, metadata_path, err);
}
