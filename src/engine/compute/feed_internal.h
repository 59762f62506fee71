/*
 * engine/compute/feed_internal.h: private declarations of feed.h, which turns a reader's vectors
 * into lanes.
 */
#ifndef BF_ENGINE_COMPUTE_FEED_INTERNAL_H
#define BF_ENGINE_COMPUTE_FEED_INTERNAL_H

#include "engine/compute/feed.h"

/* Loads a lane whose bytes must be built from the vector: numerics, an overflow lane, or arrays. */
extern bool bfi_feed_make(BfFeed *f, int32_t input, const BfVector *v);

/*
 * Loads a lane with the vector's own values, adding the rule's `plus` to integers. Returns false if
 * a value does not fit the rule.
 */
extern bool bfi_feed_take(BfFeed *f, int32_t input, const BfVector *v);
/*
 * Loads the lanes of all JSON members of the rule's tree, starting at input `first`. `v` is a
 * member vector or a vector of JSON texts.
 */
extern bool bfi_feed_members(BfFeed *f, int32_t first, const BfVector *v);
extern bool bfi_feed_are_texts(const BfFeedRule *rule, const BfView *texts, int32_t n);

#endif
