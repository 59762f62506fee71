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
