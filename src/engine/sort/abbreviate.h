/*
 * engine/sort/abbreviate.h: lets a sort order texts by bytes, where their collation allows it.
 *
 * A key whose collation can abbreviate gets a new lane with the abbreviations, and that lane
 * becomes the key before it. The collation is then asked only about texts whose abbreviations are
 * equal.
 *
 *   ORDER BY name COLLATE "de", id    becomes    ORDER BY abbreviate(name), name COLLATE "de", id
 */
#ifndef BF_ENGINE_SORT_ABBREVIATE_H
#define BF_ENGINE_SORT_ABBREVIATE_H

#include "engine/sort/order.h"

typedef struct BfAbbreviator BfAbbreviator;

/*
 * Creates an abbreviator, and adds the abbreviated keys to *order and their columns to the end of
 * *shape. *out is NULL if no key can be abbreviated.
 */
extern BfStatus bf_abbreviator_new(BfArena *a, BfOrder *order, BfShape *shape, BfAbbreviator **out,
								   BfError *err) BF_MUST_CHECK;
/* Replaces *chunk by a chunk that also has the abbreviated keys, valid until the next call. */
extern BfStatus
bf_abbreviator_extend(BfAbbreviator *b, const BfChunk **chunk, BfError *err) BF_MUST_CHECK;

#endif
