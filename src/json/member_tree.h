/*
 * json/member_tree.h: the wanted members of a document as a tree in one array.
 */
#ifndef BF_JSON_MEMBER_TREE_H
#define BF_JSON_MEMBER_TREE_H

#include "base/json_pick.h"
#include "json/members.h"
#include "vec/type.h"

/* Beyond so many, members would need too many lanes. */
#define BF_MEMBER_TREE_NODES_MAX 128

/* Fills an empty tree that has room for that number. Returns false if it needs more. */
extern bool bf_member_tree_fill(BfMemberTree *tree, const BfMembers *m);
/* Do two trees have the same nodes in the same order? NULL equals only NULL. */
extern bool bf_member_tree_equal(const BfMemberTree *a, const BfMemberTree *b);

/* Spells the name of a field in the encoding of the wanted names. */
typedef BfStatus (*BfSpellName)(const char *name, const char **out, BfError *err);

/* Gives a copy of a struct's field fewer children. The wanted names end with a NUL. */
extern BfStatus bf_members_narrow(BfArena *a, BfField *f, const BfMembers *wanted,
								  BfSpellName spell, BfError *err) BF_MUST_CHECK;

#endif
