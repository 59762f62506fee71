/*
 * iceberg/serve/serve.c: see serve.h. The table `actions` has all updates of the protocol.
 */
#include "iceberg/serve/serve.h"

#include "base/ascii.h"
#include "base/same_text.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/serve/internal.h"
#include "iceberg/serve/name_mapping.h"
#include "iceberg/spec/json.h"

#define DEFAULT_FORMAT_VERSION 2
#define FORMAT_VERSION_MAX 3

BfStatus
bf_ice_serve_parse(BfArena *a, const void *bytes, size_t n, json_t **out, BfError *err)
{
	BF_TRY(bfi_json_load(a, n > 0 ? bytes : "", n, "request", out, err));
	BF_DATA(err, json_is_object(*out), 0, "request: a JSON object expected");
	return BF_OK;
}

/* ---- the updates that need no file of their own ---- */

/* Sets a member, which is a change of the table unless it has that value. Takes `value` over. */
static BfStatus
change(BfiBuilder *b, json_t *object, const char *key, json_t *value, BfError *err)
{
	if (!json_equal(value, json_object_get(object, key)))
		b->effects |= BF_ICE_CHANGES_TABLE;
	return bfi_json_set(object, key, value, err);
}

static BfStatus
assign_uuid(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const char *uuid = bf_ice_json_text(update, "uuid");
	char text[BF_UUID_TEXT_BYTES];
	uint8_t bytes[16];

	(void) kind;
	if (b->base != NULL && b->base->uuid[0] != '\0')
	{
		BF_DATA(err, bf_ascii_same(uuid, b->base->uuid), -1, "a table's uuid cannot be changed");
		return BF_OK;
	}
	BF_DATA(err,
			bfi_uuid_from_text((BfView){(const uint8_t *) uuid, (uint32_t) strlen(uuid)}, bytes),
			-1, "assign-uuid: \"%.50s\" is not a uuid", uuid);
	bf_uuid_text(text, bytes);
	return change(b, b->root, "table-uuid", json_string(text), err);
}

static BfStatus
set_version(json_t *root, int64_t version, BfError *err)
{
	const int64_t old = bfi_tree_number(root, "format-version");

	if (version > FORMAT_VERSION_MAX)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "format version %lld is newer than %d",
				(long long) version, FORMAT_VERSION_MAX);
	BF_DATA(err, version >= 1, -1, "format version %lld does not exist", (long long) version);
	BF_DATA(err, version >= old, -1, "a table of format version %lld cannot go back to %lld",
			(long long) old, (long long) version);
	if (version >= 2 && bfi_tree_member(root, "last-sequence-number") == NULL)
		BF_TRY(bfi_json_set(root, "last-sequence-number", json_integer(0), err));
	if (version >= 3 && old < 3)
		BF_TRY(bfi_json_set(root, "next-row-id", json_integer(0), err));
	return bfi_json_set(root, "format-version", json_integer(version), err);
}

static BfStatus
upgrade(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const int64_t version = bfi_tree_number(update, "format-version");

	(void) kind;
	if (version != bfi_tree_number(b->root, "format-version"))
		b->effects |= BF_ICE_CHANGES_TABLE;
	return set_version(b->root, version, err);
}

static size_t
without_slashes(const char *path)
{
	size_t n = strlen(path);

	while (n > 0 && path[n - 1] == '/')
		n--;
	return n;
}

static BfStatus
set_location(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const char *location = bf_ice_json_text(update, "location");
	const size_t n = without_slashes(location);

	(void) kind;
	BF_DATA(err, n > 0, -1, "a table's location cannot be empty");
	return change(b, b->root, "location", json_stringn(location, n), err);
}

static BfStatus
set_properties(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	json_t *given = json_object_get(update, "updates"), *value;
	const char *key;

	(void) kind;
	json_object_foreach(given, key, value)
	{
		const uint32_t effects = b->effects;

		BF_TRY(change(b, json_object_get(b->root, "properties"), key, json_incref(value), err));
		if (bf_ice_is_first_name_mapping(b->arena, b->base, key, json_string_value(value)))
			b->effects = effects | BF_ICE_CHANGES_ROWS;
	}
	return BF_OK;
}

static BfStatus
remove_properties(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const json_t *keys = json_object_get(update, "removals");

	(void) kind;
	(void) err;
	for (size_t i = 0; i < json_array_size(keys); i++)
		if (json_object_del(json_object_get(b->root, "properties"),
							json_string_value(json_array_get(keys, i))) == 0)
			b->effects |= BF_ICE_CHANGES_TABLE;
	return BF_OK;
}

static BfStatus
index_keys(BfiBuilder *b, BfError *err)
{
	const json_t *list = json_object_get(b->root, "encryption-keys");

	if (b->keys != NULL)
		return BF_OK;
	BF_TRY(bfi_tree_new(b->arena, &b->keys, err));
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		json_t *key = json_array_get(list, i);
		const char *id = bf_ice_json_text(key, "key-id");

		BF_DATA(err, id != NULL, -1, "an encryption key of the table has no \"key-id\"");
		BF_TRY(bfi_json_set(b->keys, id, json_incref(key), err));
	}
	return BF_OK;
}

/* The first key of an id stays, since files may be encrypted with it. */
static BfStatus
add_key(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	static const BfiMember members[] = {{"key-id", BFI_TEXT, true},
										{"encrypted-key-metadata", BFI_TEXT, true},
										{"encrypted-by-id", BFI_TEXT, false},
										{"properties", BFI_TEXT_MAP, false},
										{0}};
	json_t *key;

	(void) kind;
	BF_TRY(bfi_shape_take(b->arena, json_object_get(update, "encryption-key"), "encryption-key",
						  members, &key, err));
	BF_TRY(index_keys(b, err));
	if (json_object_get(b->keys, bf_ice_json_text(key, "key-id")) != NULL)
		return BF_OK;
	return change(b, b->keys, bf_ice_json_text(key, "key-id"), json_incref(key), err);
}

static BfStatus
remove_key(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	(void) kind;
	BF_TRY(index_keys(b, err));
	if (json_object_del(b->keys, bf_ice_json_text(update, "key-id")) == 0)
		b->effects |= BF_ICE_CHANGES_TABLE;
	return BF_OK;
}

/* ---- applying ---- */

static const struct
{
	const char *name;
	BfiAction *apply;
	int kind;
	BfiMember members[3];
} actions[] = {
	{"assign-uuid", assign_uuid, 0, {{"uuid", BFI_TEXT, true}}},
	{"upgrade-format-version", upgrade, 0, {{"format-version", BFI_INT, true}}},
	{"add-schema",
	 bfi_add_definition,
	 BFI_SCHEMAS,
	 {{"schema", BFI_OBJECT, true}, {"last-column-id", BFI_INT, false}}},
	{"set-current-schema", bfi_set_definition, BFI_SCHEMAS, {{"schema-id", BFI_INT, true}}},
	{"remove-schemas", bfi_remove_definitions, BFI_SCHEMAS, {{"schema-ids", BFI_INTS, true}}},
	{"add-spec", bfi_add_definition, BFI_SPECS, {{"spec", BFI_OBJECT, true}}},
	{"set-default-spec", bfi_set_definition, BFI_SPECS, {{"spec-id", BFI_INT, true}}},
	{"remove-partition-specs", bfi_remove_definitions, BFI_SPECS, {{"spec-ids", BFI_INTS, true}}},
	{"add-sort-order", bfi_add_definition, BFI_ORDERS, {{"sort-order", BFI_OBJECT, true}}},
	{"set-default-sort-order", bfi_set_definition, BFI_ORDERS, {{"sort-order-id", BFI_INT, true}}},
	{"add-snapshot", bfi_add_snapshot, 0, {{"snapshot", BFI_OBJECT, true}}},
	{"remove-snapshots", bfi_remove_snapshots, 0, {{"snapshot-ids", BFI_LONGS, true}}},
	{"set-snapshot-ref", bfi_set_ref, 0, {{"ref-name", BFI_TEXT, true}}},
	{"remove-snapshot-ref", bfi_remove_ref, 0, {{"ref-name", BFI_TEXT, true}}},
	{"set-location", set_location, 0, {{"location", BFI_TEXT, true}}},
	{"set-properties", set_properties, 0, {{"updates", BFI_TEXT_MAP, true}}},
	{"remove-properties", remove_properties, 0, {{"removals", BFI_TEXTS, true}}},
	{"set-statistics",
	 bfi_set_statistics,
	 BFI_TABLE_STATISTICS,
	 {{"statistics", BFI_OBJECT, true}}},
	{"remove-statistics",
	 bfi_remove_statistics,
	 BFI_TABLE_STATISTICS,
	 {{"snapshot-id", BFI_LONG, true}}},
	{"set-partition-statistics",
	 bfi_set_statistics,
	 BFI_PARTITION_STATISTICS,
	 {{"partition-statistics", BFI_OBJECT, true}}},
	{"remove-partition-statistics",
	 bfi_remove_statistics,
	 BFI_PARTITION_STATISTICS,
	 {{"snapshot-id", BFI_LONG, true}}},
	{"add-encryption-key", add_key, 0, {{"encryption-key", BFI_OBJECT, true}}},
	{"remove-encryption-key", remove_key, 0, {{"key-id", BFI_TEXT, true}}}};

static BfStatus
apply(BfiBuilder *b, const json_t *update, BfError *err)
{
	const char *name = bf_ice_json_text(update, "action");

	BF_TRY(bf_check_cancel(bf_arena_host(b->arena), err));
	BF_DATA(err, name != NULL, -1, "an update has no \"action\"");
	for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++)
		if (strcmp(name, actions[i].name) == 0)
		{
			BF_TRY(bfi_shape_check(update, name, actions[i].members, err));
			return actions[i].apply(b, actions[i].kind, update, err);
		}
	BF_FAIL(err, BF_ERR_UNSUPPORTED, "update \"%.50s\" is not known", name);
}

static BfStatus
begin_new(BfiBuilder *b, int64_t version, BfError *err)
{
	char uuid[BF_UUID_TEXT_BYTES];

	b->effects = BF_ICE_CHANGES_TABLE;
	b->has_new_layout = true;
	BF_TRY(bfi_uuid(bf_arena_host(b->arena), uuid, err));
	b->root = json_pack("{s:i, s:s, s:i, s:[]}", "format-version", 0, "table-uuid", uuid,
						"last-column-id", 0, "metadata-log");
	BF_TRY(bfi_json_own(b->arena, b->root, err));
	return set_version(b->root, version, err);
}

/* `version` is that of a new table. */
static BfStatus
begin(BfiBuilder *b, int64_t version, BfError *err)
{
	json_t *properties;

	if (b->base == NULL)
		BF_TRY(begin_new(b, version, err));
	else
	{
		BF_NEVER(err, b->base->lean);
		BF_TRY(bfi_metadata_copy(b->arena, b->base->json, &b->root, err));
		if (b->base->format_version == 1)
			BF_TRY(bfi_metadata_begin_v1(b->base, bf_arena_host(b->arena), b->root, err));
	}
	BF_TRY(bfi_json_child(b->root, "properties", false, &properties, err));
	BF_TRY(bfi_definitions_begin(b, err));
	return bfi_snapshots_begin(b, err);
}

/* No fewer than spec/metadata_json.c counts in the tree's text. */
static size_t
count_values(json_t *json)
{
	size_t n = json_array_size(json) + 2 * json_object_size(json);
	const char *key;
	json_t *value;

	if (n == 0)
		return json_is_array(json) || json_is_object(json) ? 1 : 0;
	for (size_t i = 0; i < json_array_size(json); i++)
		n += count_values(json_array_get(json, i));
	json_object_foreach(json, key, value)
	{
		n += count_values(value);
	}
	return n;
}

static BfStatus
finish(BfiBuilder *b, const char *base_location, BfIceMetadata **out, BfError *err)
{
	BF_TRY(bfi_definitions_end(b, err));
	BF_TRY(bfi_snapshots_end(b, err));
	if (b->keys != NULL)
		BF_TRY(bfi_tree_set_list(b->root, "encryption-keys", b->keys, err));
	if (bfi_tree_number(b->root, "format-version") == 1)
		BF_TRY(bfi_metadata_end_v1(b->root, err));
	BF_TRY(bfi_metadata_of_tree(b->arena, b->root, out, err));
	if (b->has_new_layout)
		BF_TRY(bfi_validate_layout(b->arena, *out, bfi_definitions_current(b, BFI_ORDERS), err));
	if (b->base != NULL && base_location != NULL)
	{
		BfIceMetadata logged = *b->base;

		/* The request may have set the length of the log. */
		logged.properties = (*out)->properties;
		BF_TRY(bfi_metadata_log(&logged, base_location, b->root, err));
	}
	if (count_values(b->root) > BF_ICE_JSON_VALUES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the table's metadata would have more than %d values",
				BF_ICE_JSON_VALUES_MAX);
	return BF_OK;
}

/* ---- commits ---- */

static bool
has_action(const json_t *update, const char *action)
{
	const char *name = bf_ice_json_text(update, "action");

	return name != NULL && strcmp(name, action) == 0;
}

/* NULL = the request has no such update. */
static const json_t *
first_update(const json_t *updates, const char *action)
{
	for (size_t i = 0; i < json_array_size(updates); i++)
		if (has_action(json_array_get(updates, i), action))
			return json_array_get(updates, i);
	return NULL;
}

/* A staged creation without snapshots is known by the uuid that the catalog gave it. */
static bool
is_repetition(const BfIceMetadata *base, const json_t *request)
{
	const json_t *updates = json_object_get(request, "updates");
	const char *uuid = bf_ice_json_text(first_update(updates, "assign-uuid"), "uuid");
	bool found = false;

	for (size_t i = 0; i < json_array_size(updates); i++)
	{
		const json_t *snapshot = json_object_get(json_array_get(updates, i), "snapshot");
		const char *list = bf_ice_json_text(snapshot, "manifest-list");
		const BfIceSnapshot *s = bf_ice_snapshot(base, bfi_tree_number(snapshot, "snapshot-id"));

		if (!has_action(json_array_get(updates, i), "add-snapshot"))
			continue;
		if (s == NULL || list == NULL ||
			(!bf_same_text(s->manifest_list, list) &&
			 !bf_same_text(bf_ice_summary(s, BFI_REBASED_LIST), list)))
			return false;
		found = true;
	}
	return found ||
		   (uuid != NULL && bf_ascii_same(uuid, base->uuid) && bf_ice_serve_is_creation(request));
}

BfStatus
bfi_serve_update(BfiBuilder *b, const char *base_location, const json_t *request, BfIceUpdated *out,
				 BfError *err)
{
	static const BfiMember members[] = {
		{"requirements", BFI_OBJECTS, false}, {"updates", BFI_OBJECTS, true}, {0}};
	const json_t *updates = json_object_get(request, "updates");
	const json_t *version = first_update(updates, "upgrade-format-version");
	const BfIceMetadata *base = b->base;

	*out = (BfIceUpdated){(BfIceMetadata *) (uintptr_t) base, 0};
	BF_TRY(bfi_shape_check(request, "request", members, err));
	if (base != NULL && is_repetition(base, request))
		return BF_OK;
	BF_TRY(begin(
		b, version != NULL ? bfi_tree_number(version, "format-version") : DEFAULT_FORMAT_VERSION,
		err));
	BF_TRY(bfi_requirements_check(b, json_object_get(request, "requirements"), err));
	for (size_t i = 0; i < json_array_size(updates); i++)
		BF_TRY(apply(b, json_array_get(updates, i), err));
	out->effects = b->effects;
	return b->effects != 0 ? finish(b, base_location, &out->metadata, err) : BF_OK;
}

BfStatus
bf_ice_serve_update(BfArena *a, const BfIceMetadata *base, const char *base_location,
					const json_t *request, BfIceUpdated *out, BfError *err)
{
	return bfi_serve_update(&(BfiBuilder){.arena = a, .base = base}, base_location, request, out,
							err);
}

/* ---- new tables ---- */

/* Applies an update that json_pack has made, and takes it over. */
static BfStatus
apply_new(BfiBuilder *b, json_t *update, BfError *err)
{
	BF_TRY(bfi_json_own(b->arena, update, err));
	return apply(b, update, err);
}

/* The reserved names are those under which Java shows parts of the metadata as properties. A table
 * that names no codec gets Java's default for new tables, since engines would else write gzip. */
static BfStatus
put_first_properties(BfiBuilder *b, json_t *given, BfError *err)
{
	static const char *const reserved[] = {
		"format-version",			"uuid",
		"snapshot-count",			"current-snapshot-id",
		"current-snapshot-summary", "current-snapshot-timestamp-ms",
		"current-schema",			"default-partition-spec",
		"default-sort-order"};
	json_t *properties = json_object_get(b->root, "properties");

	BF_TRY(bfi_json_set(properties, "write.parquet.compression-codec", json_string("zstd"), err));
	if (given != NULL && json_object_update(properties, given) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for table properties");
	for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++)
		json_object_del(properties, reserved[i]);
	return BF_OK;
}

BfStatus
bf_ice_serve_create(BfArena *a, const json_t *request, const char *location, BfIceMetadata **out,
					BfError *err)
{
	/* The first three are in the order of bfi_definitions. */
	static const BfiMember members[] = {{"schema", BFI_OBJECT, true},
										{"partition-spec", BFI_OBJECT, false},
										{"write-order", BFI_OBJECT, false},
										{"properties", BFI_TEXT_MAP, false},
										{0}};
	json_t *properties = bfi_tree_member(request, "properties"), *place;
	BfiNumbering numbering = {0};
	BfiBuilder b = {.arena = a, .numbering = &numbering};
	int64_t version = DEFAULT_FORMAT_VERSION;

	BF_TRY(bfi_shape_check(request, "request", members, err));
	BF_TRY(bfi_json_get_i64(properties, "properties", "format-version", false, &version, err));
	BF_TRY(bfi_tree_new(a, &numbering.new_ids, err));
	BF_TRY(begin(&b, version, err));
	place = json_pack("{s:s, s:s}", "action", "set-location", "location", location);
	BF_DATA(err, place != NULL, -1, "the table's location is not UTF-8");
	BF_TRY(apply_new(&b, place, err));
	for (int kind = 0; kind < BFI_N_DEFINITIONS; kind++)
	{
		const BfiDefinition *d = &bfi_definitions[kind];
		json_t *given = bfi_tree_member(request, members[kind].key);

		if (given == NULL)
			continue;
		BF_TRY(apply_new(&b, json_pack("{s:s, s:O}", "action", d->add, d->added, given), err));
		BF_TRY(apply_new(&b, json_pack("{s:s, s:i}", "action", d->set, d->set_id, -1), err));
	}
	BF_TRY(put_first_properties(&b, properties, err));
	return finish(&b, NULL, out, err);
}

/* Format version 1 has no delete files, so an engine has to copy data files there. */
BfStatus
bf_ice_serve_add_defaults(const BfIceMetadata *m, BfIceProperties defaults, const char *except,
						  BfError *err)
{
	for (int32_t i = 0; i < defaults.n; i++)
		if (bf_ice_property(m, defaults.keys[i]) == NULL && strcmp(defaults.keys[i], except) != 0 &&
			(m->format_version > 1 || strcmp(defaults.values[i], "merge-on-read") != 0))
			BF_TRY(bfi_json_set(json_object_get(m->json, "properties"), defaults.keys[i],
								json_string(defaults.values[i]), err));
	return BF_OK;
}

/* ---- writing ---- */

/* As the metadata spells it. */
static BfStatus
recorded_dir(BfArena *a, const BfIceMetadata *m, const char **out, BfError *err)
{
	const char *apart = bf_ice_property(m, BF_ICE_METADATA_PATH);
	const char *dir = apart != NULL ? apart : m->location;

	BF_TRY_PTR(a, *out,
			   bf_arena_printf(a, "%.*s%s", (int) without_slashes(dir), dir,
							   apart != NULL ? "" : "/metadata"),
			   err);
	return BF_OK;
}

BfStatus
bf_ice_serve_metadata_dir(BfArena *a, const BfIceMetadata *m, const char **out, BfError *err)
{
	const char *recorded;

	BF_TRY(recorded_dir(a, m, &recorded, err));
	BF_TRY(bf_location_name(a, recorded, out, err));
	BF_DATA(err, (*out)[0] == '/' || bf_is_uri(*out), -1,
			"the metadata directory \"%.200s\" is neither an absolute path nor a URI", recorded);
	return BF_OK;
}

BfStatus
bf_ice_serve_write(BfArena *a, BfStore *store, const BfIceMetadata *m, const char *previous_path,
				   const char **location, BfError *err)
{
	const char *slash = previous_path != NULL ? strrchr(previous_path, '/') : NULL;
	const char *dir, *path, *recorded;

	BF_TRY(bf_ice_serve_metadata_dir(a, m, &dir, err));
	BF_TRY(recorded_dir(a, m, &recorded, err));
	BF_TRY(bfi_metadata_publish(a, store, dir,
								slash != NULL ? bfi_metadata_version(slash + 1) + 1 : 0, m->json,
								&path, err));
	BF_TRY_PTR(a, *location, bf_arena_printf(a, "%s%s", recorded, strrchr(path, '/')), err);
	return BF_OK;
}
