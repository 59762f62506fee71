/*
 * json/member_texts.c: see member_texts.h.
 */
#include "json/member_texts.h"

BfStatus
bf_member_texts_fill(BfMemberTexts *t, const BfMemberTree *tree, const BfVector *members,
					 const uint16_t *list, int32_t first, int32_t n, BfBuffer *bytes, BfError *err)
{
	size_t done = 0;

	t->vector = (BfVector){.type = BF_TYPE(JSON),
						   .storage = BF_STORE_VIEW,
						   .n = n,
						   .validity = t->valid,
						   .data.view = t->views};
	memset(t->valid, 0, sizeof t->valid);
	bytes->len = 0;
	for (int32_t i = 0; i < n; i++)
	{
		const int32_t row = list != NULL ? list[i] : first + i;
		const size_t before = bytes->len;

		bf_validity_set(t->valid, i, bf_valid(members->validity, row));
		if (bf_valid(t->valid, i))
			BF_TRY(bf_member_vector_text(tree, members, row, bytes, err));
		t->views[i].len = (uint32_t) (bytes->len - before);
	}
	for (int32_t i = 0; i < n; done += t->views[i++].len)
		t->views[i].ptr = t->views[i].len == 0 ? NULL : bytes->data + done;
	return BF_OK;
}
