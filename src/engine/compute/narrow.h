/*
 * engine/compute/narrow.h: applies a feed's row selection to the batch that it was loaded from.
 */
#ifndef BF_ENGINE_COMPUTE_NARROW_H
#define BF_ENGINE_COMPUTE_NARROW_H

#include "engine/compute/feed.h"

/*
 * Sets *out to the batch with only the rows that are still selected in the feed (the engine's view
 * of the batch). *out borrows the batch's vectors and `selected`. Returns false, and sets nothing,
 * if the feed has all of the batch's rows.
 */
static inline bool
bf_feed_narrow_batch(const BfFeed *f, const BfBatch *b, uint64_t *selected, BfBatch *out)
{
	const int32_t n = bf_validity_count(f->rows, f->n);

	if (n == bf_batch_n(b))
		return false;
	bf_feed_rows_in_batch(f, f->rows, selected);
	*out = *b;
	out->selected = selected;
	out->n_selected = n;
	return true;
}

#endif
