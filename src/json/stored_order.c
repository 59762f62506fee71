/*
 * json/stored_order.c: see stored_order.h.
 */
#include "json/stored_order.h"

#include <string.h>

#include "base/sort.h"
#include "json/walk.h"

/* Shorter names come first. */
static inline int
compare_names(BfView a, BfView b)
{
	return a.len != b.len ? (int) a.len - (int) b.len : memcmp(a.ptr, b.ptr, a.len);
}

/* Of equal names the last of the text, which is the one that counts. */
static int
compare_members(const void *x, const void *y)
{
	const BfJsonNode *a = *(const BfJsonNode *const *) x;
	const BfJsonNode *b = *(const BfJsonNode *const *) y;
	const int order = compare_names(a->name, b->name);

	return order != 0 ? order : (int) (b - a);
}

uint32_t
bf_json_stored_parts(const BfJsonNode *node, const BfJsonNode **parts)
{
	uint32_t n = 0;
	uint32_t distinct = 1;

	for (const BfJsonNode *p = node + 1; p < node + node->n_nodes; p += p->n_nodes)
		parts[n++] = p;
	if (node->kind == BF_JSON_ARRAY || n < 2)
		return n;
	bf_sort((void *) parts, n, sizeof *parts, compare_members);
	for (uint32_t i = 1; i < n; i++)
		if (!bf_view_equal(parts[i]->name, parts[distinct - 1]->name))
			parts[distinct++] = parts[i];
	return distinct;
}

/* ---- keys ---- */

typedef struct Key
{
	BfView name;
	BfView written;
} Key;

static int
compare_keys(const void *x, const void *y)
{
	return compare_names(((const Key *) x)->name, ((const Key *) y)->name);
}

BfStatus
bf_json_keys_init(BfArena *a, BfJsonKeys *out, BfError *err)
{
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &out->list, err));
	return bf_buffer_new(a, SIZE_MAX, &out->unescaped, err);
}

/* A text that jsonb has printed is in order already. */
BfStatus
bf_json_list_keys(BfJsonKeys *keys, BfView object, int64_t *n, BfError *err)
{
	BfJsonWalk walk = bf_json_walk(object);
	bool is_sorted = true;
	BfView value;
	Key *list;
	Key key;

	keys->list->len = keys->unescaped->len = 0;
	BF_TRY(bf_buffer_reserve(keys->unescaped, object.len, err));
	for (*n = 0; bf_json_next(&walk, &key.written, &value); ++*n)
	{
		key.name = bf_json_has_escapes(key.written)
					   ? bf_json_string(key.written, keys->unescaped->data + keys->unescaped->len)
					   : bf_json_inside(key.written);
		keys->unescaped->len += key.name.len;
		BF_TRY(bf_buffer_append(keys->list, &key, sizeof key, err));
		is_sorted &= *n == 0 || compare_keys((Key *) (void *) keys->list->data + *n - 1, &key) < 0;
	}
	if (is_sorted)
		return BF_OK;
	list = (Key *) (void *) keys->list->data;
	bf_sort(list, (size_t) *n, sizeof *list, compare_keys);
	for (const Key *k = list + 1, *end = list + *n; k < end; k++)
		if (compare_keys(k, list) != 0)
			*++list = *k;
	*n = list + 1 - (Key *) (void *) keys->list->data;
	return BF_OK;
}

BfView
bf_json_listed_key(const BfJsonKeys *keys, int64_t i)
{
	return ((const Key *) (const void *) keys->list->data)[i].written;
}
