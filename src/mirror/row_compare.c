/*
 * mirror/row_compare.c: see row_compare.h.
 */
#include "mirror/row_compare.h"

#include <string.h>

void
bf_tally_item(const char *key, uint64_t hash, BfRowSide side, char *out)
{
	const size_t n = strlen(key) + 1;

	memcpy(out, key, n);
	memcpy(out + n, &hash, sizeof hash);
	out[n + sizeof hash] = (char) side;
}

void
bf_tally_add(BfTally *t, const char *item)
{
	const char *tail = item + strlen(item) + 1;
	const BfRowSide side = (BfRowSide) tail[sizeof t->hash];
	uint64_t hash;

	memcpy(&hash, tail, sizeof hash);
	if (hash != t->hash)
	{
		t->differs |= t->unmatched > 0;
		t->unmatched = 0;
	}
	t->hash = hash;
	t->unmatched += side == BF_SIDE_SOURCE || side == BF_SIDE_REMOVED ? 1 : -1;
	t->n[side]++;
}

const char *
bf_tally_difference(const BfTally *t)
{
	const int64_t surplus = t->n[BF_SIDE_MIRROR] - t->n[BF_SIDE_REMOVED] - t->n[BF_SIDE_SOURCE];

	return surplus > 0						  ? "extra"
		   : surplus + t->n[BF_SIDE_KEPT] < 0 ? "missing"
		   : t->differs || t->unmatched > 0	  ? "different"
											  : NULL;
}
