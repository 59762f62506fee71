/*
 * json/member_tree.c: see member_tree.h.
 */
#include "json/member_tree.h"

#include "base/ascii.h"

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

/* Attributes find their members whatever the case, so those that differ in it stay. A default has
 * its members by place. */
BfStatus
bf_members_narrow(BfArena *a, BfField *f, const BfMembers *wanted, BfSpellName spell, BfError *err)
{
	BfField *kept;
	int32_t n = 0;

	if (wanted->n == 0 || f->type.kind != BF_KIND_STRUCT || f->n_children == 0 || f->has_default)
		return BF_OK;
	BF_NEW(a, kept, f->n_children, err);
	for (int32_t i = 0; i < f->n_children; i++)
	{
		const char *name;
		bool stays = false;

		BF_TRY(spell(f->children[i].name, &name, err));
		kept[n] = f->children[i];
		for (const BfMembers *m = wanted->list; m < wanted->list + wanted->n; m++)
		{
			stays |= bf_ascii_same(name, (const char *) m->name.ptr);
			if (strcmp(name, (const char *) m->name.ptr) == 0)
				BF_TRY(bf_members_narrow(a, &kept[n], m, spell, err));
		}
		n += stays;
	}
	f->children = kept;
	f->n_children = n > 0 ? n : 1; /* one tells where the struct is NULL */
	return BF_OK;
}
