/*
 * Metadata JSON on its way out. Trees are changed in place: what is not touched is preserved.
 */
#include "iceberg/commit/commit_internal.h"
#include "store/outbox.h"

BfStatus
bfi_uuid(const BfHost *host, char out[BF_UUID_TEXT_BYTES], BfError *err)
{
	uint8_t b[16];

	BF_TRY(host->random(host, b, sizeof b, err));
	b[6] = (uint8_t) ((b[6] & 0x0f) | 0x40);
	b[8] = (uint8_t) ((b[8] & 0x3f) | 0x80);
	bf_uuid_text(out, b);
	return BF_OK;
}

static BfStatus
write_text(BfArena *a, const json_t *root, const BfIceHistoryText *earlier, BfView *out,
		   BfError *err)
{
	BfBuffer *text;
	bool whole;

	BF_TRY(bf_buffer_new(a, 2 * BF_ICE_JSON_BYTES_MAX, &text, err));
	whole = bfi_json_write(root, earlier, text);
	if (text->len > BF_ICE_JSON_BYTES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the table's metadata would have more than %zu bytes",
				BF_ICE_JSON_BYTES_MAX);
	if (!whole)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for JSON text");
	*out = (BfView){text->data, (uint32_t) text->len};
	return BF_OK;
}

/* A draft is a list of the tree and, if it is made already, its text. */
static BfStatus
render(BfArena *a, const void *draft, BfView *out, BfError *err)
{
	const json_t *text = json_array_get(draft, 1);

	if (text == NULL)
		return write_text(a, json_array_get(draft, 0), NULL, out, err);
	*out = (BfView){NULL, (uint32_t) json_string_length(text)};
	BF_TRY_PTR(a, out->ptr, bf_arena_memdup(a, json_string_value(text), out->len), err);
	return BF_OK;
}

static void
release(void *draft)
{
	json_decref(draft);
}

static BfStatus
new_name(BfArena *a, const char *dir, int64_t version, const char **out, BfError *err)
{
	char uuid[BF_UUID_TEXT_BYTES];

	BF_ASSERT(version >= 0);
	BF_TRY(bfi_uuid(bf_arena_host(a), uuid, err));
	BF_TRY_PTR(a, *out,
			   bf_arena_printf(a, "%s/%05lld-%s.metadata.json", dir, (long long) version, uuid),
			   err);
	return BF_OK;
}

BfStatus
bfi_metadata_publish(BfArena *a, BfStore *store, const char *dir, int64_t version,
					 const json_t *root, const char **path, BfError *err)
{
	const char *name;
	BfView text;

	BF_ASSERT(json_is_object(root));
	BF_TRY(write_text(a, root, NULL, &text, err));
	BF_TRY(new_name(a, dir, version, &name, err));
	/* Whoever lists the directory may take the file for the table's current one. */
	BF_TRY(bf_outbox_wait(bf_outbox_of(store), err));
	BF_TRY(bf_publish_bytes(a, store, name, text.ptr, text.len, err));
	*path = name;
	return BF_OK;
}

BfStatus
bfi_commit_put(const BfiCommit *c, const char *path, BfView bytes, BfError *err)
{
	BfStore *store = c->table->location.store;

	return bf_outbox_holds(store)
			   ? bf_outbox_hold_bytes(store, path, bytes, err)
			   : bf_publish_bytes(c->arena, store, path, bytes.ptr, bytes.len, err);
}

/* The text is cheap while the earlier version is there, which may end before the draft does. */
static BfStatus
add_text(const BfiCommit *c, json_t *draft, BfError *err)
{
	BfArena *scratch;
	BfStatus status;
	BfView text;

	if (c->table->metadata->history_text == NULL)
		return BF_OK;
	BF_TRY_PTR(c->arena, scratch,
			   bf_arena_new(bf_arena_host(c->arena), "metadata text", BFI_WORK_BYTES_MAX), err);
	status = write_text(scratch, c->root, c->table->metadata->history_text, &text, err);
	if (status == BF_OK)
		status =
			bfi_json_append(draft, json_stringn_nocheck((const char *) text.ptr, text.len), err);
	bf_arena_free(scratch);
	return status;
}

BfStatus
bfi_commit_put_metadata(const BfiCommit *c, int64_t version, const char **path, BfError *err)
{
	BfStore *store = c->table->location.store;
	json_t *draft;

	if (!bf_outbox_holds(store))
		return bfi_metadata_publish(c->arena, store, c->dir, version, c->root, path, err);
	BF_TRY(new_name(c->arena, c->dir, version, path, err));
	draft = json_pack("[O]", c->root);
	BF_TRY(bfi_json_own(c->arena, draft, err));
	BF_TRY(add_text(c, draft, err));
	return bf_outbox_hold(store, *path,
						  (BfDraft){json_incref(draft), c->table->metadata_bytes, render, release},
						  err);
}

bool
bfi_commit_is_draft(const BfiCommit *c, const char *recorded)
{
	const BfLocation *location = &c->table->location;
	const char *path;
	BfError ignored;

	return bf_outbox_holds(location->store) &&
		   bf_location_resolve(c->arena, location, recorded, &path, &ignored) == BF_OK &&
		   bf_outbox_is_held(location->store, path);
}

static BfStatus
upgrade_specs(const BfIceMetadata *m, json_t *root, BfError *err)
{
	json_t *list;

	BF_TRY(bfi_json_set(root, "partition-specs", json_array(), err));
	list = json_object_get(root, "partition-specs");
	for (int32_t i = 0; i < m->specs.n; i++)
		BF_TRY(bfi_json_append(list,
							   json_pack("{s:i, s:o}", "spec-id", m->specs.all[i].spec_id, "fields",
										 bfi_spec_fields_json(&m->specs.all[i])),
							   err));
	BF_TRY(bfi_json_set(root, "default-spec-id", json_integer(m->specs.default_id), err));
	BF_TRY(bfi_json_set(root, "last-partition-id", json_integer(m->specs.last_partition_id), err));
	BF_ASSERT(json_array_size(list) == (size_t) m->specs.n);
	json_object_del(root, "partition-spec");
	return BF_OK;
}

BfStatus
bfi_metadata_begin_v1(const BfIceMetadata *m, const BfHost *host, json_t *root, BfError *err)
{
	BF_ASSERT(m->format_version == 1);
	char uuid[37];

	if (m->uuid[0] == '\0')
	{
		BF_TRY(bfi_uuid(host, uuid, err));
		BF_TRY(bfi_json_set(root, "table-uuid", json_string(uuid), err));
	}
	if (json_object_get(root, "schemas") == NULL)
	{
		json_t *schema = json_object_get(root, "schema");

		BF_TRY(bfi_json_set(schema, "schema-id", json_integer(m->schemas.current_id), err));
		BF_TRY(bfi_json_set(root, "schemas", json_pack("[O]", schema), err));
	}
	BF_TRY(bfi_json_set(root, "current-schema-id", json_integer(m->schemas.current_id), err));
	json_object_del(root, "schema");
	BF_TRY(upgrade_specs(m, root, err));
	if (json_object_get(root, "sort-orders") == NULL)
	{
		BF_TRY(bfi_json_set(root, "sort-orders",
							json_pack("[{s:i, s:[]}]", "order-id", 0, "fields"), err));
		BF_TRY(bfi_json_set(root, "default-sort-order-id", json_integer(0), err));
	}
	return BF_OK;
}

/* The item of a list that has the id which the tree's key `current` says; NULL = none. */
static json_t *
current_item(const json_t *root, const char *list, const char *id, const char *current)
{
	const json_t *items = json_object_get(root, list);
	int32_t wanted = 0;
	BfError ignored = {0};

	if (bfi_json_get_i32(root, "", current, true, &wanted, &ignored) != BF_OK)
		return NULL;
	for (size_t i = 0; i < json_array_size(items); i++)
	{
		int32_t found = 0;

		if (bfi_json_get_i32(json_array_get(items, i), list, id, false, &found, &ignored) ==
				BF_OK &&
			found == wanted)
			return json_array_get(items, i);
	}
	return NULL;
}

BfStatus
bfi_metadata_end_v1(json_t *root, BfError *err)
{
	json_t *schema = current_item(root, "schemas", "schema-id", "current-schema-id");
	json_t *spec = current_item(root, "partition-specs", "spec-id", "default-spec-id");

	BF_NEVER(err, schema == NULL || spec == NULL);
	BF_TRY(bfi_json_set(root, "schema", json_incref(schema), err));
	return bfi_json_set(root, "partition-spec", json_incref(json_object_get(spec, "fields")), err);
}

BfStatus
bfi_commit_new_id(const BfiCommit *c, int64_t *out, BfError *err)
{
	const BfHost *host = bf_arena_host(c->arena);

	do
	{
		uint64_t bits;

		BF_TRY(host->random(host, &bits, sizeof bits, err));
		*out = (int64_t) (bits & INT64_MAX);
	} while (*out == 0 || bf_ice_snapshot(c->table->metadata, *out) != NULL);
	return BF_OK;
}

BfStatus
bfi_commit_set_count(json_t *summary, const char *key, int64_t value, BfError *err)
{
	char digits[24];

	snprintf(digits, sizeof digits, "%lld", (long long) value);
	return bfi_json_set(summary, key, json_string(digits), err);
}
