/*
 * iceberg/serve/view.c: see view.h.
 */
#include "iceberg/serve/view.h"

#include "base/ascii.h"
#include "codec/codec.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/serve/internal.h"
#include "iceberg/spec/json.h"

#define FORMAT_VERSION 1
#define LAST_ADDED (-1)
#define VERSIONS_DEFAULT 10
#define HISTORY_SIZE "version.history.num-entries"
#define MAY_DROP_DIALECT "replace.drop-dialect.allowed"
/* The bound on a request's updates, a version's queries and a view's log, whose lists are searched.
 */
#define ITEMS_MAX 1000

/* A view while updates are applied. */
typedef struct Draft
{
	BfArena *arena;
	json_t *root;
	int64_t last_schema;   /* id of the schema that the request added last, or LAST_ADDED */
	int64_t sent_schema;   /* that schema's id in the request */
	int64_t last_version;  /* id of the version that the request added last, or LAST_ADDED */
	size_t n_old_versions; /* the versions after these came with the request */
} Draft;

/* The members by which two versions are compared. */
static const BfiMember version_content[] = {
	{"schema-id", BFI_INT, true},			{"summary", BFI_TEXT_MAP, true},
	{"default-catalog", BFI_TEXT, false},	{"default-namespace", BFI_TEXTS, true},
	{"representations", BFI_OBJECTS, true}, {0}};
static const BfiMember version_stamp[] = {
	{"version-id", BFI_INT, true}, {"timestamp-ms", BFI_LONG, true}, {0}};
static const BfiMember schema_content[] = {
	{"fields", BFI_OBJECTS, true}, {"identifier-field-ids", BFI_INTS, false}, {0}};

/* Returns the position of the first item with this id, or the list's size. */
static size_t
position_of(const json_t *list, const char *key, int64_t id)
{
	size_t i = 0;

	while (i < json_array_size(list) && bfi_tree_number(json_array_get(list, i), key) != id)
		i++;
	return i;
}

static json_t *
find_item(const json_t *view, const char *list, const char *key, int64_t id)
{
	const json_t *items = json_object_get(view, list);

	return json_array_get(items, position_of(items, key, id));
}

static json_t *
current_version(const json_t *view)
{
	return find_item(view, "versions", "version-id", bfi_tree_number(view, "current-version-id"));
}

/* ---- checks ---- */

/* Spark numbers a view's columns from 0, so the types are checked in a copy with fresh ids. */
static BfStatus
check_schema(BfArena *a, const json_t *schema, BfError *err)
{
	BfiNumbering numbering = {0};
	BfSchema parsed = {0};
	const char *refusal;
	json_t *copy;

	BF_TRY(bfi_tree_new(a, &numbering.new_ids, err));
	BF_TRY(bfi_canonical_schema(a, schema, &numbering, &copy, err));
	BF_TRY(bfi_schema_parse(a, copy, "schema", &parsed, &refusal, err));
	if (refusal != NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "schema: %s", refusal);
	return BF_OK;
}

/* Returns the position of the first query in this dialect, or the list's size. */
static size_t
position_of_dialect(const json_t *queries, const char *dialect)
{
	for (size_t i = 0; i < json_array_size(queries); i++)
		if (bf_ascii_same(bf_ice_json_text(json_array_get(queries, i), "dialect"), dialect))
			return i;
	return json_array_size(queries);
}

static BfStatus
check_version(const json_t *view, const json_t *version, BfError *err)
{
	static const BfiMember members[] = {
		{"type", BFI_TEXT, true}, {"sql", BFI_TEXT, true}, {"dialect", BFI_TEXT, true}, {0}};
	const json_t *queries = json_object_get(version, "representations");
	const int64_t schema_id = bfi_tree_number(version, "schema-id");

	BF_TRY(bfi_shape_check(version, "view version", version_stamp, err));
	BF_TRY(bfi_shape_check(version, "view version", version_content, err));
	BF_DATA(err, find_item(view, "schemas", "schema-id", schema_id) != NULL, -1,
			"the view has no schema with the id %lld", (long long) schema_id);
	BF_DATA(err, json_array_size(queries) > 0 && json_array_size(queries) <= ITEMS_MAX, -1,
			"a view version needs 1 to %d representations", ITEMS_MAX);
	for (size_t i = 0; i < json_array_size(queries); i++)
	{
		const json_t *query = json_array_get(queries, i);
		const char *dialect = bf_ice_json_text(query, "dialect");

		BF_TRY(bfi_shape_check(query, "representation", members, err));
		BF_DATA(err, bf_ascii_same(bf_ice_json_text(query, "type"), "sql"), -1,
				"representation: \"type\" must be sql");
		/* Iceberg's Compatibility Kit prescribes this message. */
		if (position_of_dialect(queries, dialect) < i)
			BF_FAIL(err, BF_ERR_VALUE,
					"Invalid view version: Cannot add multiple queries for dialect %.50s", dialect);
	}
	return BF_OK;
}

/* An engine that replaces a view must not make it unreadable for another engine by accident. */
static BfStatus
check_dialects_stay(const json_t *base, const json_t *next, BfError *err)
{
	const char *may_drop = bf_ice_json_text(json_object_get(next, "properties"), MAY_DROP_DIALECT);
	const json_t *before = json_object_get(current_version(base), "representations");
	const json_t *after = json_object_get(current_version(next), "representations");

	if (may_drop != NULL && bf_ascii_same(may_drop, "true"))
		return BF_OK;
	for (size_t i = 0; i < json_array_size(before); i++)
	{
		const char *dialect = bf_ice_json_text(json_array_get(before, i), "dialect");

		BF_DATA(err, position_of_dialect(after, dialect) < json_array_size(after), -1,
				"the view would lose its query for %.50s; to allow that, set its property "
				"\"" MAY_DROP_DIALECT "\" to true",
				dialect);
	}
	return BF_OK;
}

static BfStatus
check_format(const json_t *object, BfError *err)
{
	if (bfi_tree_number(object, "format-version") != FORMAT_VERSION)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "a view must have format version %d", FORMAT_VERSION);
	return BF_OK;
}

/* Checks that each item of a list has an id of its own. */
static BfStatus
check_ids(const json_t *list, const char *key, BfError *err)
{
	const BfiMember members[] = {{key, BFI_INT, true}, {0}};

	if (json_array_size(list) > ITEMS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a view has at most %d versions and schemas", ITEMS_MAX);
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		const int64_t id = bfi_tree_number(json_array_get(list, i), key);

		BF_TRY(bfi_shape_check(json_array_get(list, i), "view metadata", members, err));
		BF_DATA(err, id >= 0 && position_of(list, key, id) == i, -1,
				"view metadata: %s %lld is negative or given twice", key, (long long) id);
	}
	return BF_OK;
}

static BfStatus
check_view(BfArena *a, const json_t *view, BfError *err)
{
	static const BfiMember members[] = {{"view-uuid", BFI_TEXT, true},
										{"format-version", BFI_INT, true},
										{"location", BFI_TEXT, true},
										{"current-version-id", BFI_INT, true},
										{"schemas", BFI_OBJECTS, true},
										{"versions", BFI_OBJECTS, true},
										{"version-log", BFI_OBJECTS, true},
										{"properties", BFI_TEXT_MAP, false},
										{0}};
	const json_t *schemas = json_object_get(view, "schemas");
	const json_t *versions = json_object_get(view, "versions");
	const json_t *log = json_object_get(view, "version-log");

	BF_TRY(bfi_shape_check(view, "view metadata", members, err));
	BF_TRY(check_format(view, err));
	BF_TRY(check_ids(schemas, "schema-id", err));
	BF_TRY(check_ids(versions, "version-id", err));
	for (size_t i = 0; i < json_array_size(schemas); i++)
		BF_TRY(check_schema(a, json_array_get(schemas, i), err));
	for (size_t i = 0; i < json_array_size(versions); i++)
		BF_TRY(check_version(view, json_array_get(versions, i), err));
	for (size_t i = 0; i < json_array_size(log); i++)
		BF_TRY(bfi_shape_check(json_array_get(log, i), "version-log", version_stamp, err));
	BF_DATA(err, current_version(view) != NULL, -1, "the view's current version does not exist");
	BF_DATA(err, bf_ice_json_text(view, "location")[0] != '\0', -1,
			"a view's location cannot be empty");
	return BF_OK;
}

/* ---- updates ---- */

static bool
has_same_members(const json_t *x, const json_t *y, const BfiMember *members)
{
	for (const BfiMember *m = members; m->key != NULL; m++)
	{
		const json_t *of_x = bfi_tree_member(x, m->key), *of_y = bfi_tree_member(y, m->key);

		if (of_x != of_y && !json_equal(of_x, of_y))
			return false;
	}
	return true;
}

/* Appends an item unless the list has one with the same content. *id comes in as the lowest id. */
static BfStatus
add_once(json_t *list, const char *key, const BfiMember *content, json_t *item, int64_t *id,
		 BfError *err)
{
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		const int64_t used = bfi_tree_number(json_array_get(list, i), key);

		if (has_same_members(json_array_get(list, i), item, content))
		{
			*id = used;
			return BF_OK;
		}
		if (used >= *id)
			*id = used + 1;
	}
	BF_TRY(bfi_json_set(item, key, json_integer(*id), err));
	return bfi_json_append(list, json_incref(item), err);
}

static BfStatus
add_schema(Draft *d, const json_t *update, BfError *err)
{
	const json_t *given = json_object_get(update, "schema");
	const json_t *sent_id = json_object_get(given, "schema-id");
	json_t *schema;

	BF_TRY(bfi_canonical_schema(d->arena, given, NULL, &schema, err));
	d->sent_schema = json_is_integer(sent_id) ? json_integer_value(sent_id) : LAST_ADDED;
	d->last_schema = 0;
	return add_once(json_object_get(d->root, "schemas"), "schema-id", schema_content, schema,
					&d->last_schema, err);
}

static BfStatus
add_version(Draft *d, const json_t *update, BfError *err)
{
	const json_t *given = json_object_get(update, "view-version");
	const int64_t schema_id = bfi_tree_number(given, "schema-id");
	json_t *version;

	BF_TRY(bfi_shape_take(d->arena, given, "view version", version_content, &version, err));
	BF_TRY(bfi_shape_copy(given, version_stamp, version, err));
	if (schema_id == LAST_ADDED || schema_id == d->sent_schema || d->n_old_versions == 0)
		BF_TRY(bfi_json_set(version, "schema-id", json_integer(d->last_schema), err));
	BF_TRY(check_version(d->root, version, err));
	d->last_version = 1;
	return add_once(json_object_get(d->root, "versions"), "version-id", version_content, version,
					&d->last_version, err);
}

static BfStatus
set_version(Draft *d, const json_t *update, BfError *err)
{
	const int64_t given = bfi_tree_number(update, "view-version-id");
	const int64_t id = given == LAST_ADDED ? d->last_version : given;

	BF_DATA(err, find_item(d->root, "versions", "version-id", id) != NULL, -1,
			"the view has no version with the id %lld", (long long) id);
	return bfi_json_set(d->root, "current-version-id", json_integer(id), err);
}

static BfStatus
assign_uuid(Draft *d, const json_t *update, BfError *err)
{
	BF_DATA(err,
			bf_ascii_same(bf_ice_json_text(update, "uuid"), bf_ice_json_text(d->root, "view-uuid")),
			-1, "a view's uuid cannot be changed");
	return BF_OK;
}

static BfStatus
upgrade(Draft *d, const json_t *update, BfError *err)
{
	(void) d;
	return check_format(update, err);
}

static BfStatus
set_location(Draft *d, const json_t *update, BfError *err)
{
	return bfi_json_set(d->root, "location", json_incref(json_object_get(update, "location")), err);
}

static BfStatus
put_properties(Draft *d, json_t *given, BfError *err)
{
	json_t *properties;

	BF_TRY(bfi_json_child(d->root, "properties", false, &properties, err));
	if (given != NULL && json_object_update(properties, given) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for view properties");
	return BF_OK;
}

static BfStatus
set_properties(Draft *d, const json_t *update, BfError *err)
{
	return put_properties(d, json_object_get(update, "updates"), err);
}

static BfStatus
remove_properties(Draft *d, const json_t *update, BfError *err)
{
	const json_t *keys = json_object_get(update, "removals");

	(void) err;
	for (size_t i = 0; i < json_array_size(keys); i++)
		(void) json_object_del(json_object_get(d->root, "properties"),
							   json_string_value(json_array_get(keys, i)));
	return BF_OK;
}

static const struct
{
	const char *name;
	BfStatus (*apply)(Draft *d, const json_t *update, BfError *err);
	BfiMember members[2];
} actions[] = {{"assign-uuid", assign_uuid, {{"uuid", BFI_TEXT, true}}},
			   {"upgrade-format-version", upgrade, {{"format-version", BFI_INT, true}}},
			   {"add-schema", add_schema, {{"schema", BFI_OBJECT, true}}},
			   {"add-view-version", add_version, {{"view-version", BFI_OBJECT, true}}},
			   {"set-current-view-version", set_version, {{"view-version-id", BFI_INT, true}}},
			   {"set-location", set_location, {{"location", BFI_TEXT, true}}},
			   {"set-properties", set_properties, {{"updates", BFI_TEXT_MAP, true}}},
			   {"remove-properties", remove_properties, {{"removals", BFI_TEXTS, true}}}};

static BfStatus
apply(Draft *d, const json_t *update, BfError *err)
{
	const char *name = bf_ice_json_text(update, "action");

	BF_TRY(bf_check_cancel(bf_arena_host(d->arena), err));
	BF_DATA(err, name != NULL, -1, "an update has no \"action\"");
	for (size_t i = 0; i < sizeof actions / sizeof actions[0]; i++)
		if (strcmp(name, actions[i].name) == 0)
		{
			BF_TRY(bfi_shape_check(update, name, actions[i].members, err));
			return actions[i].apply(d, update, err);
		}
	BF_FAIL(err, BF_ERR_UNSUPPORTED, "update \"%.50s\" is not known for views", name);
}

static BfStatus
check_requirement(const json_t *view, const json_t *requirement, BfError *err)
{
	const char *type = bf_ice_json_text(requirement, "type");
	const char *uuid = bf_ice_json_text(requirement, "uuid");

	if (type == NULL || strcmp(type, "assert-view-uuid") != 0)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the only requirement for views is assert-view-uuid");
	BF_DATA(err, uuid != NULL, -1, "assert-view-uuid: \"uuid\" must be a string");
	if (!bf_ascii_same(uuid, bf_ice_json_text(view, "view-uuid")))
		BF_FAIL(err, BF_ERR_CONFLICT, "Requirement failed: the view has another uuid than %.50s",
				uuid);
	return BF_OK;
}

/* ---- the history ---- */

/* A new version is current from its own time on, and an old one from the present. */
static BfStatus
log_current_version(Draft *d, BfError *err)
{
	const BfHost *host = bf_arena_host(d->arena);
	const json_int_t id = bfi_tree_number(d->root, "current-version-id");
	const bool is_new =
		position_of(json_object_get(d->root, "versions"), "version-id", id) >= d->n_old_versions;
	const json_int_t ms = is_new ? bfi_tree_number(current_version(d->root), "timestamp-ms")
								 : host->now_us(host) / 1000;

	return bfi_json_append(json_object_get(d->root, "version-log"),
						   json_pack("{s:I, s:I}", "timestamp-ms", ms, "version-id", id), err);
}

/* The log begins after the last entry of an expired version, so that it has no gap. */
static BfStatus
shorten_log(Draft *d, BfError *err)
{
	const json_t *log = json_object_get(d->root, "version-log");
	const size_t n = json_array_size(log);
	json_t *left = json_array();

	BF_TRY(bfi_json_own(d->arena, left, err));
	for (size_t i = n > ITEMS_MAX ? n - ITEMS_MAX : 0; i < n; i++)
	{
		json_t *entry = json_array_get(log, i);

		BF_TRY(bfi_json_append(left, json_incref(entry), err));
		if (!find_item(d->root, "versions", "version-id", bfi_tree_number(entry, "version-id")))
			(void) json_array_clear(left);
	}
	return bfi_json_set(d->root, "version-log", json_incref(left), err);
}

/* Removes the oldest versions, but neither the current one nor those of the request. */
static BfStatus
expire_versions(Draft *d, BfError *err)
{
	json_t *versions = json_object_get(d->root, "versions");
	json_t *schemas = json_object_get(d->root, "schemas");
	const json_t *current = current_version(d->root);
	int32_t n_kept = VERSIONS_DEFAULT;

	BF_TRY(bfi_json_get_i32(json_object_get(d->root, "properties"), "properties", HISTORY_SIZE,
							false, &n_kept, err));
	BF_DATA(err, n_kept > 0, -1, "property \"" HISTORY_SIZE "\" must be positive");
	for (size_t i = 0; i < d->n_old_versions && json_array_size(versions) > (size_t) n_kept;)
	{
		const int64_t schema_id = bfi_tree_number(json_array_get(versions, i), "schema-id");

		if (json_array_get(versions, i) == current)
		{
			i++;
			continue;
		}
		(void) json_array_remove(versions, i);
		d->n_old_versions--;
		if (find_item(d->root, "versions", "schema-id", schema_id) == NULL)
			(void) json_array_remove(schemas, position_of(schemas, "schema-id", schema_id));
	}
	return shorten_log(d, err);
}

/* ---- requests ---- */

/* Takes `root` over. */
static BfStatus
begin(BfArena *a, json_t *root, Draft *d, BfError *err)
{
	*d = (Draft){a,			 root,		 LAST_ADDED,
				 LAST_ADDED, LAST_ADDED, json_array_size(json_object_get(root, "versions"))};
	return bfi_json_own(a, root, err);
}

/* `base` is NULL for a new view. */
static BfStatus
finish(Draft *d, const json_t *base, json_t **out, BfError *err)
{
	if (!json_equal(current_version(base), current_version(d->root)))
		BF_TRY(log_current_version(d, err));
	BF_TRY(check_dialects_stay(base, d->root, err));
	BF_TRY(expire_versions(d, err));
	*out = d->root;
	return check_view(d->arena, d->root, err);
}

BfStatus
bf_ice_view_create(BfArena *a, const json_t *request, const char *location, json_t **out,
				   BfError *err)
{
	static const BfiMember members[] = {{"schema", BFI_OBJECT, true},
										{"view-version", BFI_OBJECT, true},
										{"location", BFI_TEXT, false},
										{"properties", BFI_TEXT_MAP, false},
										{0}};
	char uuid[BF_UUID_TEXT_BYTES];
	Draft d;

	BF_TRY(bfi_shape_check(request, "request", members, err));
	BF_TRY(bfi_uuid(bf_arena_host(a), uuid, err));
	BF_TRY(begin(a,
				 json_pack("{s:s, s:i, s:s, s:i, s:[], s:[], s:[]}", "view-uuid", uuid,
						   "format-version", FORMAT_VERSION, "location", location,
						   "current-version-id", 1, "schemas", "versions", "version-log"),
				 &d, err));
	if (json_string_length(json_object_get(request, "location")) > 0)
		BF_TRY(set_location(&d, request, err));
	BF_TRY(put_properties(&d, bfi_tree_member(request, "properties"), err));
	BF_TRY(add_schema(&d, request, err));
	BF_TRY(add_version(&d, request, err));
	return finish(&d, NULL, out, err);
}

BfStatus
bf_ice_view_update(BfArena *a, const json_t *base, const json_t *request, json_t **out,
				   BfError *err)
{
	static const BfiMember members[] = {
		{"requirements", BFI_OBJECTS, false}, {"updates", BFI_OBJECTS, true}, {0}};
	const json_t *requirements = json_object_get(request, "requirements");
	const json_t *updates = json_object_get(request, "updates");
	Draft d;

	BF_TRY(bfi_shape_check(request, "request", members, err));
	if (json_array_size(updates) > ITEMS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a request has at most %d updates of a view", ITEMS_MAX);
	for (size_t i = 0; i < json_array_size(requirements); i++)
		BF_TRY(check_requirement(base, json_array_get(requirements, i), err));
	BF_TRY(begin(a, json_deep_copy(base), &d, err));
	for (size_t i = 0; i < json_array_size(updates); i++)
		BF_TRY(apply(&d, json_array_get(updates, i), err));
	return finish(&d, base, out, err);
}

/* ---- text ---- */

BfStatus
bf_ice_view_parse(BfArena *a, BfView bytes, json_t **out, BfError *err)
{
	if (bytes.len >= 2 && memcmp(bytes.ptr, "\x1f\x8b", 2) == 0)
	{
		BfCodecContext *codecs;
		BfBuffer *plain;

		BF_TRY(bf_codec_context_new(a, &codecs, err));
		BF_TRY(bf_buffer_new(a, BF_ICE_VIEW_BYTES_MAX, &plain, err));
		BF_TRY(bf_decompress_append(codecs, BF_CODEC_GZIP, bytes.ptr, bytes.len, plain, err));
		bytes = (BfView){plain->data, (uint32_t) plain->len};
	}
	BF_DATA(err, bytes.len > 0, 0, "view metadata is empty");
	BF_TRY(bf_ice_json_load(a, bytes, "view metadata", out, err));
	return check_view(a, *out, err);
}

BfStatus
bf_ice_view_text(BfArena *a, const json_t *view, const char **out, BfError *err)
{
	BF_TRY(bfi_json_text(a, view, out, err));
	if (strlen(*out) > BF_ICE_VIEW_BYTES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT,
				"the view would have more than %zu bytes; lower its property \"" HISTORY_SIZE "\"",
				BF_ICE_VIEW_BYTES_MAX);
	return BF_OK;
}

BfStatus
bf_ice_view_loaded(BfArena *a, json_t *view, const char **out, BfError *err)
{
	const char *apart = bf_ice_json_text(json_object_get(view, "properties"), BF_ICE_METADATA_PATH);
	const char *text, *name;

	BF_TRY(bfi_json_text(a, view, &text, err));
	BF_TRY_PTR(a, name,
			   bf_arena_printf(a, "%s%s/%05lld-%016llx.metadata.json",
							   apart != NULL ? apart : bf_ice_json_text(view, "location"),
							   apart != NULL ? "" : "/metadata",
							   (long long) bfi_tree_number(view, "current-version-id"),
							   (unsigned long long) bf_hash(0, text, strlen(text))),
			   err);
	return bf_ice_json_take(
		a, json_pack("{s:s, s:O, s:{}}", "metadata-location", name, "metadata", view, "config"),
		out, err);
}
