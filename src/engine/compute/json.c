/*
 * engine/compute/json.c: see json.h.
 */
#include "engine/compute/json.h"

#include "base/ascii.h"

#include <string.h>

typedef struct Step
{
	uint32_t position;
	bool has_key;
	BfView key;
} Step;

static inline Step
take_step(const uint8_t **at)
{
	const uint32_t len = bf_load32le(*at + sizeof len);
	const Step step = {bf_load32le(*at),
					   len != BF_JSON_NO_STEP,
					   {*at + BF_JSON_STEP_BYTES, len == BF_JSON_NO_STEP ? 0 : len}};

	*at = step.key.ptr + step.key.len;
	return step;
}

/* Moves to the child at the step, or to NULL. Returns false if it declines. */
static inline bool
descend(const BfJsonNode **node, Step step)
{
	const BfJsonNode *parent = *node;
	uint32_t position = 0;

	*node = NULL;
	for (const BfJsonNode *child = parent + 1; child < parent + parent->n_nodes;
		 child += child->n_nodes, position++)
	{
		if (parent->kind == BF_JSON_ARRAY ? position != step.position
										  : !step.has_key || !bf_view_equal(child->name, step.key))
			continue;
		if (*node != NULL)
			return false;
		*node = child;
	}
	/* Jsonb takes a scalar for an array that has only it. */
	return parent->kind >= BF_JSON_ARRAY || step.position != 0;
}

bool
bf_json_member(BfView text, BfView path, BfJsonNode *member)
{
	const uint8_t *end = path.ptr + path.len;
	BfMembers wanted[BF_JSON_DEPTH_MAX + 1];
	BfJsonNode nodes[BF_JSON_NODES_MAX];
	const BfJsonNode *node = nodes;
	int32_t depth = 0;

	for (const uint8_t *at = path.ptr; at < end && depth < BF_JSON_DEPTH_MAX; depth++)
	{
		wanted[depth].n = 1;
		wanted[depth].list = &wanted[depth + 1];
		wanted[depth + 1].name = take_step(&at).key;
	}
	wanted[depth].n = 0;
	if (!bf_json_pick(text, wanted, nodes))
		return false;
	for (const uint8_t *at = path.ptr; at < end && node != NULL;)
		if (!descend(&node, take_step(&at)))
			return false;
	*member = node != NULL ? *node : (BfJsonNode){.kind = BF_JSON_NULL};
	return member->kind < BF_JSON_ARRAY;
}

/* No key has the wanted name, since a quote would be escaped. */
bool
bf_json_is_plain(BfView text)
{
	BfMembers none = {.name = {(const uint8_t *) "\"", 1}};
	BfJsonNode nodes[BF_JSON_NODES_MAX];

	return bf_json_pick(text, &(BfMembers){.n = 1, .list = &none}, nodes);
}

bool
bf_json_number_stays(BfView number)
{
	bool is_zero = true;

	for (uint32_t i = 0; i < number.len; i++)
	{
		if (number.ptr[i] == 'e' || number.ptr[i] == 'E')
			return false;
		is_zero &= number.ptr[i] <= '0';
	}
	return *number.ptr != '-' || !is_zero;
}

BfStatus
bf_json_path_add(BfBuffer *path, uint32_t position, const char *key, BfError *err)
{
	uint8_t head[BF_JSON_STEP_BYTES];

	bf_store32le(head, position);
	bf_store32le(head + sizeof position, key == NULL ? BF_JSON_NO_STEP : (uint32_t) strlen(key));
	BF_TRY(bf_buffer_append(path, head, sizeof head, err));
	return key == NULL ? BF_OK : bf_buffer_append(path, key, strlen(key), err);
}

BfStatus
bf_json_path_add_name(BfBuffer *path, const char *name, BfError *err)
{
	const size_t digits_max = 9;
	const size_t n = strlen(name);
	int64_t position;

	if (n > 0 && n <= digits_max && bf_ascii_number(name, n, INT32_MAX, &position) == n)
		return bf_json_path_add(path, (uint32_t) position, name, err);
	if (name[strspn(name, "0123456789+- \t\n\r\v\f")] == '\0')
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "a name in a path may be a number");
	return bf_json_path_add(path, BF_JSON_NO_STEP, name, err);
}
