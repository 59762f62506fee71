/*
 * json/search.h: fills in the members of a member vector that have no stored columns, from the
 * documents' texts.
 *
 * The documents are known to be valid. So one that has neither a member's name in quotes nor an
 * escape \u lacks that member, and is not parsed.
 */
#ifndef BF_JSON_SEARCH_H
#define BF_JSON_SEARCH_H

#include "json/members.h"

typedef struct BfMemberSearch BfMemberSearch;

/* Creates a search for the tree's members. The tree is borrowed. */
extern BfStatus bf_member_search_new(BfArena *a, const BfMemberTree *tree, BfMemberSearch **out,
									 BfError *err) BF_MUST_CHECK;

/*
 * Extracts the members that `lacking` flags from the documents `texts`, into `parts`. All
 * descendants of a flagged node must be flagged. Node 0 must not be, and its parts must be set
 * already. `rows` selects the rows; NULL means all. The vectors borrow from the texts, and are
 * valid until the next call.
 */
extern BfStatus bf_member_search(BfMemberSearch *s, const bool *lacking, const BfVector *texts,
								 const uint64_t *rows, BfVector *parts, BfError *err) BF_MUST_CHECK;

#endif
