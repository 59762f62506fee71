/*
 * mirror/row_compare.h: compares a mirror's rows with those of its source.
 *
 * Each row becomes an item, and sorting the items brings those of one key together:
 *
 *     key \0   hash of the row:8   side:1
 *
 * A table without a key has its whole row as the key. Two keys may have the same text, if their
 * values contain the separator.
 */
#ifndef BF_MIRROR_ROW_COMPARE_H
#define BF_MIRROR_ROW_COMPARE_H

#include "base/bytes.h"

#define BF_TALLY_TAIL_BYTES 9

typedef enum BfRowSide
{
	BF_SIDE_SOURCE,
	BF_SIDE_MIRROR,
	BF_SIDE_KEPT,	 /* a mirror's row that may belong to a dropped partition */
	BF_SIDE_REMOVED, /* a row that a change removes from a mirror without a key */
	BF_SIDES
} BfRowSide;

/* Counts the source's and the mirror's rows that have one key. Initialize it with zeros. */
typedef struct BfTally
{
	int64_t n[BF_SIDES];
	uint64_t hash;
	int64_t unmatched; /* number of the source's rows with `hash`, minus the mirror's */
	bool differs;
} BfTally;

/* Encodes a row's sort item. `out` needs strlen(key) + 1 + BF_TALLY_TAIL_BYTES bytes. */
extern void bf_tally_item(const char *key, uint64_t hash, BfRowSide side, char *out);
extern void bf_tally_add(BfTally *t, const char *item);
/*
 * Returns how the mirror differs for this key: "extra", "missing", "different", or NULL if equal.
 */
extern const char *bf_tally_difference(const BfTally *t);

#endif
