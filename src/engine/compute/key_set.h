/*
 * engine/compute/key_set.h: which integers may be among the keys of a join.
 *
 * A bit for each number between the least key and the greatest. Where that would be too many,
 * several numbers share a bit: a key that is there always passes, and some others do.
 */
#ifndef BF_ENGINE_COMPUTE_KEY_SET_H
#define BF_ENGINE_COMPUTE_KEY_SET_H

#include "engine/compute/lane.h"

typedef struct BfIntKeySet
{
	int64_t low;
	uint64_t span;	 /* the greatest key - low */
	uint64_t factor; /* bit = (key - low) * factor >> shift */
	int shift;
	uint64_t *bits; /* owned by the arena */
} BfIntKeySet;

static inline size_t
bf_key_set_words(const BfIntKeySet *s)
{
	return (s->shift == 0 ? s->span : UINT64_MAX >> s->shift) / 64 + 1;
}

/* Takes at most 16 bytes a key, or 1 MiB. */
extern BfStatus bf_key_set_init(BfArena *a, const int64_t *keys, int32_t n, BfIntKeySet *out,
								BfError *err) BF_MUST_CHECK;
/* Clears the rows whose INT is NULL or certainly none of the keys. */
extern void bf_key_set_narrow(const BfIntKeySet *s, const BfLane *l, int32_t n, uint64_t *rows);

#endif
