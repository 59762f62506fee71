/*
 * iceberg/outside/files.c: a local copy's files.
 *
 * Its metadata names the base, which lies beside it:
 *
 *   <local copy>/metadata/_<number>.catalog.json    {"metadata-location": "...", "metadata": {...}}
 *
 * The first member is missing while the table is yet to be created. Like a private branch, the file
 * is written before the metadata that names it.
 */
#include "iceberg/outside/internal.h"

#include "base/text.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"

bool
bf_ice_outside_is_same_table(const BfIceOutside *outside, const char *local_uuid, const char *uuid)
{
	return uuid != NULL ? strcmp(outside->metadata->uuid, uuid) == 0
						: bfi_last_delivered_id(outside->metadata, local_uuid) >= 0;
}

/* ---- reading ---- */

static BfStatus
read_base(BfArena *a, const BfIceTable *t, const char *path, BfIceOutside *out, BfError *err)
{
	BfIceMetadata *metadata;
	json_t *file, *tree;
	BfView bytes;

	BF_TRY(
		bf_source_read_file(a, bf_ice_file(t, path, 0), BF_ICE_JSON_BYTES_MAX, NULL, &bytes, err));
	BF_TRY(bfi_json_load(a, bytes.ptr, bytes.len, "base of a local copy", &file, err));
	*out = (BfIceOutside){.location = NULL};
	BF_TRY(bfi_json_get_text(file, "", "metadata-location", false, &out->location, err));
	BF_TRY(bfi_json_get_object(file, "", "metadata", true, &tree, err));
	BF_TRY(bfi_metadata_of_tree(a, tree, &metadata, err));
	out->metadata = metadata;
	return BF_OK;
}

BfStatus
bf_ice_local_open(BfArena *a, const BfIceTable *t, BfIceLocalCopy *out, BfError *err)
{
	const char *name = bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE), *path;

	BF_DATA(err, name != NULL && strchr(name, '/') == NULL, -1,
			"table property " BF_ICE_LOCAL_BASE " is not the name of a file");
	BF_TRY_PTR(a, path, bf_arena_printf(a, "%s/metadata/%s", t->location.found, name), err);
	out->table = *t;
	return read_base(a, t, path, &out->base, err) == BF_OK ? BF_OK : bf_error_object(err, path);
}

/* ---- writing ---- */

static BfStatus
write_base(BfiCommit *c, const BfIceOutside *base, BfError *err)
{
	json_t *file = json_pack("{s:s*, s:O}", "metadata-location", base->location, "metadata",
							 base->metadata->json);
	const char *text, *path;
	json_t *properties;
	int64_t number;

	BF_TRY(bfi_json_own(c->arena, file, err));
	BF_TRY(bfi_json_text(c->arena, file, &text, err));
	BF_TRY(bfi_commit_new_id(c, &number, err));
	BF_TRY_PTR(c->arena, path,
			   bf_arena_printf(c->arena,
							   "%s/" BF_ICE_PRIVATE_PREFIX "%lld" BF_ICE_LOCAL_BASE_SUFFIX, c->dir,
							   (long long) number),
			   err);
	BF_TRY(bf_publish_bytes(c->arena, c->table->location.store, path, text, strlen(text), err));
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	return bfi_json_set(properties, BF_ICE_LOCAL_BASE, json_string(strrchr(path, '/') + 1), err);
}

BfStatus
bf_ice_local_save(BfArena *a, const BfIceLocalCopy *local, const char **metadata_path, BfError *err)
{
	BfiCommit c;

	bfi_commit_init(&c, a, &local->table, NULL, 0);
	BF_TRY(bfi_commit_open(&c, err));
	c.private_branch = true;
	BF_TRY(write_base(&c, &local->base, err));
	return bfi_commit_publish(&c, metadata_path, err);
}

BfStatus
bf_ice_local_annotate(BfIceLocalCopy *merged, const char *key, const char *value, BfError *err)
{
	BF_ASSERT(bf_ice_property_is_private(key));
	return bfi_json_set(json_object_get(merged->table.metadata->json, "properties"), key,
						json_string(value), err);
}

/* The private snapshots are in the tree, so it names no file of them. */
BfStatus
bf_ice_local_view(BfArena *a, const BfIceLocalCopy *local, const char **out, BfError *err)
{
	json_t *root = json_deep_copy(local->table.metadata->json), *properties;

	BF_TRY(bfi_json_own(a, root, err));
	BF_TRY(bfi_json_child(root, "properties", false, &properties, err));
	BF_TRY(bfi_commit_set_count(properties, BF_ICE_PRIVATE_BRANCH, 0, err));
	BF_TRY(
		bfi_json_set(properties, BF_ICE_LOCAL_HOME, json_string(local->table.location.found), err));
	if (local->table.location.view != NULL)
		BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_VIEW, json_string(local->table.location.view),
							err));
	return bfi_json_text(a, root, out, err);
}

/* ---- the first local copy ---- */

/* What the catalog is to get: the tree without private properties, and with our marker. */
static BfStatus
first_base(BfArena *a, const BfIceMetadata *m, const char *location, int32_t seed,
		   BfIceOutside *out, BfError *err)
{
	char key[BFI_KEY_BYTES];
	BfIceMetadata *metadata;
	json_t *root, *properties;

	BF_TRY(bfi_local_tree(a, m, &root, err));
	BF_TRY(bfi_json_child(root, "properties", false, &properties, err));
	for (int32_t i = 0; i < m->properties.n; i++)
		if (bf_ice_property_is_private(m->properties.keys[i]))
			json_object_del(properties, m->properties.keys[i]);
	(void) snprintf(key, sizeof key, BFI_OUTSIDE_LAST "%.40s", m->uuid);
	BF_TRY(bfi_commit_set_count(properties, key, 0, err));
	if (location != NULL)
		BF_TRY(bfi_json_set(root, "location", json_string(location), err));
	if (seed > 0)
		BF_TRY(bfi_local_cut_to_seed(root, seed, err));
	BF_TRY(bfi_local_parse(a, root, &metadata, err));
	*out = (BfIceOutside){.metadata = metadata};
	return BF_OK;
}

BfStatus
bf_ice_local_begin(BfArena *a, const BfIceTable *t, const char *location, int32_t seed,
				   const char **metadata_path, BfError *err)
{
	BfIceLocalCopy local = {.table = *t};
	json_t *root, *properties;

	BF_TRY(first_base(a, t->metadata, location, seed, &local.base, err));
	BF_TRY(bfi_local_tree(a, t->metadata, &root, err));
	if (seed > 0)
		BF_TRY(bfi_local_grow_from_seed(root, local.base.metadata->json, err));
	BF_TRY(bfi_json_child(root, "properties", false, &properties, err));
	if (json_object_update(properties, json_object_get(local.base.metadata->json, "properties")) !=
		0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for table properties");
	BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_CREATED, json_string("true"), err));
	if (location != NULL)
		BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_LOCATION, json_string(location), err));
	BF_TRY(bfi_local_parse(a, root, &local.table.metadata, err));
	return bf_ice_local_save(a, &local, metadata_path, err);
}

BfStatus
bf_ice_local_relocate(BfArena *a, BfIceLocalCopy *local, const char *location, BfError *err)
{
	json_t *root, *base, *properties;
	BfIceMetadata *metadata;

	BF_ASSERT(local->base.location == NULL);
	BF_TRY(bfi_local_tree(a, local->table.metadata, &root, err));
	BF_TRY(bfi_local_tree(a, local->base.metadata, &base, err));
	BF_TRY(bfi_json_child(root, "properties", false, &properties, err));
	json_object_del(properties, BF_ICE_LOCAL_LOCATION);
	if (location != NULL)
	{
		BF_TRY(bfi_json_set(properties, BF_ICE_LOCAL_LOCATION, json_string(location), err));
		BF_TRY(bfi_json_set(base, "location", json_string(location), err));
	}
	BF_TRY(bfi_local_parse(a, base, &metadata, err));
	local->base.metadata = metadata;
	return bfi_local_parse(a, root, &local->table.metadata, err);
}

/* A local copy with the definitions of `outside` and without snapshots. */
static BfStatus
empty_local(BfArena *a, const char *dir, const BfIceMetadata *outside, const BfIceProperties *own,
			BfIceMetadata **out, BfError *err)
{
	static const char *const of_snapshots[] = {
		"snapshots",	"refs",		  "current-snapshot-id", "snapshot-log",
		"metadata-log", "statistics", "partition-statistics"};
	char uuid[BF_UUID_TEXT_BYTES];
	const char *location = dir;
	json_t *root;

	BF_TRY(bfi_local_tree(a, outside, &root, err));
	for (size_t i = 0; i < sizeof of_snapshots / sizeof of_snapshots[0]; i++)
		json_object_del(root, of_snapshots[i]);
	BF_TRY(bfi_uuid(bf_arena_host(a), uuid, err));
	if (dir[0] == '/')
		BF_TRY_PTR(a, location, bf_arena_printf(a, "file://%s", dir), err);
	BF_TRY(bfi_json_set(root, "table-uuid", json_string(uuid), err));
	BF_TRY(bfi_json_set(root, "location", json_string(location), err));
	BF_TRY(bfi_json_set(root, "properties", json_pack("{s:s}", BF_ICE_LOCAL_BASE, ""), err));
	for (int32_t i = 0; i < own->n; i++)
		BF_TRY(bfi_json_set(json_object_get(root, "properties"), own->keys[i],
							json_string(own->values[i]), err));
	return bfi_local_parse(a, root, out, err);
}

/* An empty local copy that is its own base is merged with the table. */
BfStatus
bf_ice_local_attach(BfArena *a, const BfIceTable *in, const BfIceOutside *outside,
					const BfIceProperties *own, const char **metadata_path, BfError *err)
{
	const char *dir = in->location.found;
	BfIceMerge how = {.mode = BF_ICE_MERGE_SYNC};
	BfIceLocalCopy local = {.table = *in};
	BfIceTable *t = &local.table;

	if (outside->metadata->uuid[0] == '\0')
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the table has no uuid");
	BF_TRY(empty_local(a, dir, outside->metadata, own, &t->metadata, err));
	BF_TRY_PTR(a, t->metadata_path, bf_arena_printf(a, "%s/metadata/none", dir), err);
	BF_TRY(bf_location_new(a, t->metadata->location, t->metadata_path, &t->location, err));
	t->location.store = in->location.store;
	local.base = (BfIceOutside){.metadata = t->metadata, .location = ""};
	BF_TRY(bf_ice_local_merge(a, &local, outside, &how, err));
	return bf_ice_local_save(a, &local, metadata_path, err);
}

BfStatus
bf_ice_local_name_withdrawn(BfArena *a, BfIceLocalCopy *merged, const BfIceMerge *how,
							const char *key, int64_t first, BfError *err)
{
	const char *text;
	BfBuffer *b;

	BF_TRY(bf_buffer_new(a, BF_ICE_JSON_BYTES_MAX, &b, err));
	BF_TRY(bf_text_number(b, first, err));
	for (int32_t i = 0; i < how->n_withdrawn; i++)
		if (bf_ice_changes(how->withdrawn[i]) > 0)
			BF_TRY(bf_buffer_printf(b, err, ",%lld", (long long) how->withdrawn[i]->id));
	BF_TRY(bf_text_end(b, &text, err));
	return bf_ice_local_annotate(merged, key, text, err);
}
