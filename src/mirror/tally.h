/*
 * mirror/tally.h: compares a mirror's rows with those of its source.
 *
 * Each row becomes an item, and sorting the items brings those of one key together:
 *
 *     key \0   hash of the row:8   side:1
 *
 * A table without a key has its whole row as the key. Two keys may have the same text, if their
 * values contain the separator.
 */
#ifndef BF_MIRROR_TALLY_H
#define BF_MIRROR_TALLY_H

#include "base/bytes.h"

#define BF_TALLY_TAIL_BYTES 9

typedef enum BfRowSide
{
	BF_SIDE_SOURCE,
	BF_SIDE_MIRROR,
	BF_SIDE_KEPT,	 /* in the mirror, and perhaps of a dropped partition */
	BF_SIDE_REMOVED, /* from a mirror without a key, by a change */
	BF_SIDES
} BfRowSide;

/* The rows of one key. It begins with zeros. */
typedef struct BfTally
{
	int64_t n[BF_SIDES];
	uint64_t hash;
	int64_t unmatched; /* the source's rows with that hash, less the mirror's */
	bool differs;
} BfTally;

/* Writes the item, for which `out` needs strlen(key) + 1 + BF_TALLY_TAIL_BYTES bytes. */
extern void bf_tally_item(const char *key, uint64_t hash, BfRowSide side, char *out);
extern void bf_tally_add(BfTally *t, const char *item);
/* Returns "extra", "missing" or "different", or NULL if the mirror has the source's rows. */
extern const char *bf_tally_difference(const BfTally *t);

#endif
