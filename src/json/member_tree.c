/*
 * json/member_tree.c: see member_tree.h.
 */
#include "json/member_tree.h"

static bool
add_nodes(BfMemberTree *tree, const BfMembers *m, int32_t parent)
{
	const int32_t own = tree->n;

	if (tree->n++ == BF_MEMBER_TREE_NODES_MAX)
		return false;
	for (int32_t i = 0; i < m->n; i++)
		if (!add_nodes(tree, &m->list[i], own))
			return false;
	tree->nodes[own] = (BfMemberNode){m->name, parent, tree->n - own, m->n == 0 && !m->is_shallow};
	return true;
}

bool
bf_member_tree_fill(BfMemberTree *tree, const BfMembers *m)
{
	return add_nodes(tree, m, -1);
}

bool
bf_member_tree_equal(const BfMemberTree *a, const BfMemberTree *b)
{
	if (a == NULL || b == NULL || a->n != b->n)
		return a == b;
	for (int32_t i = 0; i < a->n; i++)
		if (a->nodes[i].parent != b->nodes[i].parent || a->nodes[i].whole != b->nodes[i].whole ||
			!bf_view_equal(a->nodes[i].name, b->nodes[i].name))
			return false;
	return true;
}
