/*
 * engine/compute/feed_internal.h: private declarations of feed.h, which turns a reader's vectors
 * into lanes.
 */
#ifndef BF_ENGINE_COMPUTE_FEED_INTERNAL_H
#define BF_ENGINE_COMPUTE_FEED_INTERNAL_H

#include "engine/compute/feed.h"

/*
 * Converts a reader's vector to the engine's column `input`, where new bytes must be built: for
 * numerics, decimals beyond 64 bits, or arrays. Returns false on any failure.
 */
extern bool bfi_feed_make(BfFeed *f, int32_t input, const BfVector *v);

/*
 * Loads the engine's column `input` with a reader's values, adding the BfFeedRule's `plus` to
 * integers. Returns false if a value is out of range or is invalid text.
 */
extern bool bfi_feed_take(BfFeed *f, int32_t input, const BfVector *v);
/*
 * Loads the columns of all wanted JSON members, starting at input `first`. `v` has shredded members
 * or JSON texts. Returns false if PostgreSQL must convert the batch.
 */
extern bool bfi_feed_members(BfFeed *f, int32_t first, const BfVector *v);
/* Loads `input` with the numerics in the parts of a member vector that has only node 0. */
extern bool bfi_feed_numbers(BfFeed *f, int32_t input, const BfVector *v);

extern bool bfi_feed_are_texts(const BfFeedRule *rule, const BfView *texts, int32_t n);

#endif
