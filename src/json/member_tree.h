/*
 * json/member_tree.h: the wanted members of a document as a tree in one array.
 */
#ifndef BF_JSON_MEMBER_TREE_H
#define BF_JSON_MEMBER_TREE_H

#include "base/json_pick.h"
#include "json/members.h"

/* Beyond so many, members would need too many lanes. */
#define BF_MEMBER_TREE_NODES_MAX 128

/* Fills an empty tree that has room for that number. Returns false if it needs more. */
extern bool bf_member_tree_fill(BfMemberTree *tree, const BfMembers *m);
/* Do two trees have the same nodes in the same order? NULL equals only NULL. */
extern bool bf_member_tree_equal(const BfMemberTree *a, const BfMemberTree *b);

#endif
