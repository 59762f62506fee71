/*
 * iceberg/serve/tree.c: reads and changes the JSON trees of requests and of metadata.
 */
#include "iceberg/serve/internal.h"

int64_t
bfi_tree_number(const json_t *object, const char *key)
{
	BfError ignored = {0};
	int64_t n = 0;

	return bfi_json_get_i64(object, "", key, false, &n, &ignored) == BF_OK ? n : 0;
}

BfiIdKey
bfi_id_key(int64_t id)
{
	BfiIdKey key;

	(void) snprintf(key.text, sizeof key.text, "%lld", (long long) id);
	return key;
}

bool
bfi_tree_has_id(const json_t *ids, int64_t id)
{
	return json_object_get(ids, bfi_id_key(id).text) != NULL;
}

BfStatus
bfi_tree_add_id(json_t *ids, int64_t id, BfError *err)
{
	return bfi_json_set(ids, bfi_id_key(id).text, json_true(), err);
}

static bool
names_one_of(const json_t *item, const json_t *ids)
{
	return bfi_tree_has_id(ids, bfi_tree_number(item, "snapshot-id"));
}

/* The snapshot log loses all that is older too, so that no time leads to a wrong snapshot. */
static BfStatus
filter(BfArena *a, json_t *root, const char *key, const json_t *ids, BfError *err)
{
	const json_t *old = json_object_get(root, key);
	json_t *left = json_array();

	BF_TRY(bfi_json_own(a, left, err));
	for (size_t i = 0; i < json_array_size(old); i++)
		if (!names_one_of(json_array_get(old, i), ids))
			BF_TRY(bfi_json_append(left, json_incref(json_array_get(old, i)), err));
		else if (strcmp(key, "snapshot-log") == 0)
			(void) json_array_clear(left);
	return json_is_array(old) ? bfi_json_set(root, key, json_incref(left), err) : BF_OK;
}

BfStatus
bfi_tree_remove_snapshots(BfArena *a, json_t *root, const json_t *ids, BfError *err)
{
	static const char *const lists[] = {"snapshots", "snapshot-log", "statistics",
										"partition-statistics"};
	json_t *refs = json_object_get(root, "refs"), *ref;
	const char *name;
	void *next;

	if (json_object_size(ids) == 0)
		return BF_OK;
	json_object_foreach_safe(refs, next, name, ref)
	{
		if (names_one_of(ref, ids))
			json_object_del(refs, name);
	}
	for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
		BF_TRY(filter(a, root, lists[i], ids, err));
	return BF_OK;
}

BfStatus
bfi_tree_new(BfArena *a, json_t **out, BfError *err)
{
	*out = json_pack("{}");
	return bfi_json_own(a, *out, err);
}

BfStatus
bfi_tree_index(BfArena *a, const json_t *list, const char *id, json_t **out, BfError *err)
{
	BF_TRY(bfi_tree_new(a, out, err));
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		json_t *item = json_array_get(list, i);

		BF_TRY(
			bfi_json_set(*out, bfi_id_key(bfi_tree_number(item, id)).text, json_incref(item), err));
	}
	return BF_OK;
}

BfStatus
bfi_tree_set_list(json_t *root, const char *key, json_t *index, BfError *err)
{
	const char *id;
	json_t *item, *list = json_array();

	BF_TRY(bfi_json_set(root, key, list, err));
	json_object_foreach(index, id, item)
	{
		BF_TRY(bfi_json_append(list, json_incref(item), err));
	}
	return BF_OK;
}

/* ---- shapes ---- */

static bool has_shape(json_t *value, BfiJsonShape shape);

static bool
all_have_shape(json_t *container, BfiJsonShape shape)
{
	const char *key;
	json_t *value;

	for (size_t i = 0; i < json_array_size(container); i++)
		if (!has_shape(json_array_get(container, i), shape))
			return false;
	json_object_foreach(container, key, value)
	{
		if (!has_shape(value, shape))
			return false;
	}
	return true;
}

static bool
has_shape(json_t *value, BfiJsonShape shape)
{
	switch (shape)
	{
		case BFI_INT:
			return json_is_integer(value) && json_integer_value(value) >= INT32_MIN &&
				   json_integer_value(value) <= INT32_MAX;
		case BFI_LONG: return json_is_integer(value);
		case BFI_BOOLEAN: return json_is_boolean(value);
		case BFI_TEXT: return json_is_string(value);
		case BFI_OBJECT: return json_is_object(value);
		case BFI_INTS: return json_is_array(value) && all_have_shape(value, BFI_INT);
		case BFI_LONGS: return json_is_array(value) && all_have_shape(value, BFI_LONG);
		case BFI_TEXTS: return json_is_array(value) && all_have_shape(value, BFI_TEXT);
		case BFI_OBJECTS: return json_is_array(value) && all_have_shape(value, BFI_OBJECT);
		case BFI_TEXT_MAP: return json_is_object(value) && all_have_shape(value, BFI_TEXT);
		default: return true;
	}
}

BfStatus
bfi_shape_check(const json_t *object, const char *what, const BfiMember *members, BfError *err)
{
	static const char *const expected[] = {[BFI_INT] = "an integer of 32 bits",
										   [BFI_LONG] = "an integer",
										   [BFI_BOOLEAN] = "true or false",
										   [BFI_TEXT] = "a string",
										   [BFI_OBJECT] = "an object",
										   [BFI_INTS] = "an array of integers of 32 bits",
										   [BFI_LONGS] = "an array of integers",
										   [BFI_TEXTS] = "an array of strings",
										   [BFI_OBJECTS] = "an array of objects",
										   [BFI_TEXT_MAP] = "an object of strings",
										   [BFI_ANY] = "a value"};

	for (const BfiMember *m = members; m->key != NULL; m++)
	{
		json_t *value = bfi_tree_member(object, m->key);

		BF_DATA(err, value != NULL || !m->required, -1, "%s: \"%s\" is missing", what, m->key);
		BF_DATA(err, value == NULL || has_shape(value, m->shape), -1, "%s: \"%s\" must be %s", what,
				m->key, expected[m->shape]);
	}
	return BF_OK;
}

BfStatus
bfi_shape_copy(const json_t *from, const BfiMember *members, json_t *to, BfError *err)
{
	for (const BfiMember *m = members; m->key != NULL; m++)
	{
		json_t *value = bfi_tree_member(from, m->key);

		if (value != NULL)
			BF_TRY(bfi_json_set(to, m->key, json_incref(value), err));
		else
			json_object_del(to, m->key);
	}
	return BF_OK;
}

BfStatus
bfi_shape_take(BfArena *a, const json_t *from, const char *what, const BfiMember *members,
			   json_t **out, BfError *err)
{
	BF_TRY(bfi_shape_check(from, what, members, err));
	BF_TRY(bfi_tree_new(a, out, err));
	return bfi_shape_copy(from, members, *out, err);
}
