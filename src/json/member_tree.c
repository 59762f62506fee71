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
