/*
 * log/rocketmq/select.c: which spans are read: what neither keys nor queues rule out.
 */
#include "log/rocketmq/internal.h"

/* So much is read sooner than queues are asked. */
#define FEW_BYTES (INT64_C(16) << 10)

/* Spans begin with records, so those that two sets share do. */
static BfStatus
narrow(BfArena *a, BfStatus asked, const BfRangeSet *answer, BfRangeSet *spans, BfError *err)
{
	return asked == BF_OK ? bf_rangeset_intersect(a, spans, answer, spans, err)
						  : bfi_rocket_do_without(asked, err);
}

BfStatus
bf_rocket_select(BfArena *a, BfRocketStore *s, const BfRocketWants *wants, BfStash *checked,
				 BfRangeSet *out, BfError *err)
{
	BfRange span = wants->records;
	BfRangeSet answer;

	*out = (BfRangeSet){0, NULL};
	if (span.first > span.last || wants->queues.n == 0 || wants->offsets.n == 0)
		return BF_OK;
	BF_ASSERT(span.first >= 0 && span.last <= BF_ENTRY_MAX);
	BF_TRY(bfi_rocket_landmark(s, span.first, &span.first, err));
	BF_TRY(bf_rangeset_make(a, &span, 1, out, err));
	BF_TRY(bfi_rocket_queues(s, err));
	/* What retention has taken is an error, and no index may hide it. */
	if (s->n_queues == 0 || span.first < bf_rocket_start(s))
		return BF_OK;
	if (wants->keys.list != NULL)
	{
		BF_TRY(narrow(a, bfi_rocket_by_key(a, s, &wants->keys, checked, span, &answer, err),
					  &answer, out, err));
		if (bf_rangeset_count(out) <= FEW_BYTES)
			return BF_OK;
	}
	return narrow(a, bfi_rocket_by_queue(a, s, wants, span, &answer, err), &answer, out, err);
}
