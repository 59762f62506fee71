/*
 * json/stored_order.c: see stored_order.h.
 */
#include "json/stored_order.h"

#include <string.h>

#include "base/sort.h"

/* Shorter names first; of equal ones the last of the text, which is the one that counts. */
static int
compare_members(const void *x, const void *y)
{
	const BfJsonNode *a = *(const BfJsonNode *const *) x;
	const BfJsonNode *b = *(const BfJsonNode *const *) y;
	const int order = a->name.len != b->name.len ? (int) a->name.len - (int) b->name.len
												 : memcmp(a->name.ptr, b->name.ptr, a->name.len);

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
