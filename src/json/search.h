/*
 * json/search.h: completes a member vector with members that only the documents have.
 *
 * The documents are known to be valid. So one that has neither a member's name in quotes nor an
 * escape \u lacks that member, and is not parsed.
 */
#ifndef BF_JSON_SEARCH_H
#define BF_JSON_SEARCH_H

#include "json/members.h"

typedef struct BfMemberSearch BfMemberSearch;

/* The tree is borrowed. */
extern BfStatus bf_member_search_new(BfArena *a, const BfMemberTree *tree, BfMemberSearch **out,
									 BfError *err) BF_MUST_CHECK;

/* Sets the parts of each node that is `lacking`, as are all nodes inside such a one. Node 0 is not
 * lacking, and its parts are set already. `rows` are the rows that count; NULL means all. The
 * vectors borrow from the texts, until the next call. */
extern BfStatus bf_member_search(BfMemberSearch *s, const bool *lacking, const BfVector *texts,
								 const uint64_t *rows, BfVector *parts, BfError *err) BF_MUST_CHECK;

#endif
