/* Members become nodes in the order of a walk, up to a limit. */
#include "json/member_tree.h"

#include "unit/lib/runner.h"

TEST(json_member_tree)
{
	BfMembers leaves[BF_MEMBER_TREE_NODES_MAX] = {0};
	BfMembers top[] = {{.n = 2, .list = leaves}, {.is_shallow = true}};
	BfMemberNode nodes[BF_MEMBER_TREE_NODES_MAX];
	BfMemberTree tree = {0, nodes};

	REQUIRE(bf_member_tree_fill(&tree, &(BfMembers){.n = 2, .list = top}) && tree.n == 5);
	EXPECT(nodes[0].n_nodes == 5 && nodes[1].n_nodes == 3 && nodes[3].parent == 1 &&
		   nodes[4].parent == 0);
	tree.n = 0;
	EXPECT(
		!bf_member_tree_fill(&tree, &(BfMembers){.n = BF_MEMBER_TREE_NODES_MAX, .list = leaves}));
}

static BfStatus
spell_alike(const char *name, const char **out, BfError *err)
{
	(void) err;
	*out = name;
	return BF_OK;
}

TEST(json_members_narrow_a_struct)
{
	BfField children[] = {{.name = "a"}, {.name = "b"}, {.name = "c"}, {.name = "B"}};
	const BfField whole = {.type = BF_TYPE(STRUCT), .n_children = 4, .children = children};
	BfMembers one = {.name = {(const uint8_t *) "b", 1}};
	const BfMembers wanted = {.n = 1, .list = &one};
	BfField f = whole;

	REQUIRE_OK(bf_members_narrow(test_arena(), &f, &wanted, spell_alike, &test_err));
	REQUIRE(f.n_children == 2);
	EXPECT_STR(f.children[0].name, "b");
	EXPECT_STR(f.children[1].name, "B");
	EXPECT_STR(children[0].name, "a");
	f = whole;
	one.name.ptr = (const uint8_t *) "z";
	REQUIRE_OK(bf_members_narrow(test_arena(), &f, &wanted, spell_alike, &test_err));
	EXPECT_EQ(f.n_children, 1);
	f = whole;
	f.has_default = true;
	REQUIRE_OK(bf_members_narrow(test_arena(), &f, &wanted, spell_alike, &test_err));
	EXPECT_EQ(f.n_children, 4);
}
