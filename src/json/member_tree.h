/*
 * json/member_tree.h: the wanted members of a document as a tree in one array.
 */
#ifndef BF_JSON_MEMBER_TREE_H
#define BF_JSON_MEMBER_TREE_H

#include "base/json_pick.h"
#include "json/members.h"
#include "vec/type.h"

/* Most nodes of a member tree. More members would need too many columns. */
#define BF_MEMBER_TREE_NODES_MAX 128

/*
 * Flattens the wanted members into an empty tree with space for BF_MEMBER_TREE_NODES_MAX nodes.
 * Returns false if they need more.
 */
extern bool bf_member_tree_fill(BfMemberTree *tree, const BfMembers *m);
/* True if two trees have the same nodes in the same order. NULL equals only NULL. */
extern bool bf_member_tree_equal(const BfMemberTree *a, const BfMemberTree *b);

/* Callback that converts a field's name to the character encoding of the wanted members' names. */
typedef BfStatus (*BfSpellName)(const char *name, const char **out, BfError *err);

/*
 * Prunes a struct field, which must be the caller's copy, to the wanted members. Their names must
 * end with a NUL. At least one member stays, and a field with a default is not pruned.
 */
extern BfStatus bf_members_narrow(BfArena *a, BfField *f, const BfMembers *wanted,
								  BfSpellName spell, BfError *err) BF_MUST_CHECK;

#endif
