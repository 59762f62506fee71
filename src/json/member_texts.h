/*
 * json/member_texts.h: rows of a vector of members (members.h) as a vector of JSON texts.
 */
#ifndef BF_JSON_MEMBER_TEXTS_H
#define BF_JSON_MEMBER_TEXTS_H

#include "json/members.h"

typedef struct BfMemberTexts
{
	BfVector vector;
	BfView views[BF_BATCH_ROWS];
	uint64_t valid[BF_VALIDITY_WORDS];
} BfMemberTexts;

/* Takes the `n` rows of `list`, or without one those from `first` on. Their texts replace the
 * content of `bytes`. */
extern BfStatus bf_member_texts_fill(BfMemberTexts *t, const BfMemberTree *tree,
									 const BfVector *members, const uint16_t *list, int32_t first,
									 int32_t n, BfBuffer *bytes, BfError *err) BF_MUST_CHECK;

#endif
