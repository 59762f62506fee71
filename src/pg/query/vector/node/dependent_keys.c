/*
 * pg/query/vector/node/dependent_keys.c: GROUP BY keys that other keys determine; see calls.h.
 *
 * `GROUP BY x, x - 1, 'a'` makes the groups of `GROUP BY x`. A key depends on others if it is an
 * immutable expression of them, and their equal values are identical.
 */
#include "pg/query/vector/node/calls.h"

#include "optimizer/optimizer.h"

#include "pg/server/built_in.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

typedef struct Keys
{
	const List *exprs;
	const List *values; /* what replaces each key; NULL for a key that is not used */
} Keys;

/* A function can tell 1.5 from 1.50 and 0 from -0, although they are in one group. */
static bool
equals_only_itself(const Expr *key)
{
	const BifangForm form = bifang_field_of((const Node *) key).form;

	return form.kind != BF_LANE_FLOAT && form.type != NUMERICOID && form.type != INTERVALOID &&
		   form.type != JSONBOID && form.type != BPCHAROID && !type_is_array(form.type);
}

static Node *
replacement_of(const Node *node, const Keys *keys)
{
	for (int k = 0; k < list_length(keys->exprs); k++)
		if (list_nth(keys->values, k) != NULL && equal(list_nth(keys->exprs, k), node) &&
			equals_only_itself(list_nth(keys->exprs, k)))
			return list_nth(keys->values, k);
	return NULL;
}

static bool
needs_more_than(Node *node, Keys *keys)
{
	if (node == NULL || replacement_of(node, keys) != NULL)
		return false;
	return IsA(node, Var) || IsA(node, Param) || IsA(node, SubPlan) ||
		   expression_tree_walker(node, needs_more_than, keys);
}

static Node *
replace_keys(Node *node, Keys *keys)
{
	Node *value = node == NULL ? NULL : replacement_of(node, keys);

	return value != NULL ? copyObject(value) : expression_tree_mutator(node, replace_keys, keys);
}

/* A key that a dropped key needs must stay, so that each value is made of remaining keys alone. */
static bool
all_follow(const List *exprs, const Bitmapset *dependent)
{
	Keys keys = {exprs};
	List *values = NIL;

	bifang_foreach (Expr, e, exprs)
		values = lappend(values, bms_is_member(foreach_current_index(e), dependent) ? NULL : e);
	keys.values = values;
	for (int k = -1; (k = bms_next_member(dependent, k)) >= 0;)
		if (needs_more_than(list_nth(exprs, k), &keys))
			return false;
	return bms_num_members(dependent) < list_length(exprs);
}

Bitmapset *
bifang_dependent_keys(const List *exprs)
{
	Bitmapset *dependent = NULL;

	for (int k = list_length(exprs) - 1; k >= 0; k--)
	{
		Node *e = list_nth(exprs, k);
		Bitmapset *more = bms_add_member(bms_copy(dependent), k);

		if (all_follow(exprs, more) && bifang_is_built_in(e) && !contain_mutable_functions(e))
			dependent = more;
	}
	return dependent;
}

Expr *
bifang_dependent_key_value(const List *exprs, const List *values, int key)
{
	return (Expr *) replace_keys(list_nth(exprs, key), &(Keys){exprs, values});
}
