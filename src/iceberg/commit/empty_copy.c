/*
 * iceberg/commit/empty_copy.c: see empty_copy.h.
 */
#include "iceberg/commit/empty_copy.h"

#include "iceberg/commit/commit.h"
#include "iceberg/commit/internal.h"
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

BfStatus
bf_ice_create_empty_copy(BfArena *a, const BfIceTable *t, const char *dir,
						 const BfIceProperties *properties, const char **metadata_path,
						 BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	const char *metadata_dir;
	json_t *root, *own;
	char uuid[37];

	BF_TRY(bfi_uuid(host, uuid, err));
	own = json_pack("{s:s, s:s+, s:I, s:i, s:{}, s:{}, s:[], s:[], s:[], s:[], s:[]}", "table-uuid",
					uuid, "location", bf_is_uri(dir) ? "" : "file://", dir, "last-updated-ms",
					(json_int_t) (host->now_us(host) / 1000), "current-snapshot-id", -1,
					"properties", "refs", "snapshots", "snapshot-log", "metadata-log", "statistics",
					"partition-statistics");
	BF_TRY(bfi_json_own(a, own, err));
	root = json_deep_copy(t->metadata->json);
	BF_TRY(bfi_json_own(a, root, err));
	if (json_object_update(root, own) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for table metadata");
	for (int32_t i = 0; i < properties->n; i++)
		BF_TRY(bfi_json_set(json_object_get(root, "properties"), properties->keys[i],
							json_string(properties->values[i]), err));
	BF_TRY_PTR(a, metadata_dir, bf_arena_printf(a, "%s/metadata", dir), err);
	return bfi_metadata_publish(a, t->location.store, metadata_dir, 0, root, metadata_path, err);
}
