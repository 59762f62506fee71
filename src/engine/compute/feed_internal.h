/*
 * engine/compute/feed_internal.h: what the files of feed.h share.
 */
#ifndef BF_ENGINE_COMPUTE_FEED_INTERNAL_H
#define BF_ENGINE_COMPUTE_FEED_INTERNAL_H

#include "engine/compute/feed.h"

/* Loads a lane whose bytes the vector does not have: numerics, an overflow lane, or arrays. */
extern bool bfi_feed_make(BfFeed *f, int32_t input, const BfVector *v);

/* Loads a lane that has the vector's own values. */
extern bool bfi_feed_take(BfFeed *f, int32_t input, const BfVector *v);
/* Loads all member lanes of a tree. */
extern bool bfi_feed_members(BfFeed *f, int32_t first, const BfVector *v);
extern bool bfi_feed_are_texts(const BfFeedRule *rule, const BfView *texts, int32_t n);

#endif
