/*
 * base/places.h: an index from hashes to the positions ("places") of records that are kept
 * elsewhere.
 *
 * It takes 11 to 22 bytes for each record. Several records may have one hash.
 */
#ifndef BF_BASE_PLACES_H
#define BF_BASE_PLACES_H

#include "base/arena.h"

/* The highest position of a record. Positions start at 1. */
#define BF_PLACES_LAST (UINT32_MAX - 1)

typedef struct BfHashedPlace
{
	uint32_t hash;
	uint32_t place;
} BfHashedPlace;

/* A hash index of record positions. The caller sets `parent`, and the other members to 0. The
 * struct must outlive that arena. */
typedef struct BfPlaces
{
	BfArena *parent;
	BfArena *arena; /* holds the slots */
	BfHashedPlace *slots;
	uint64_t n_slots; /* number of slots, a power of two */
	uint64_t n_used;  /* number of slots that are not free */
	uint64_t n;		  /* number of records */
} BfPlaces;

extern BfStatus bf_places_add(BfPlaces *p, BfHashedPlace added, BfError *err) BF_MUST_CHECK;
/* Returns the first record with that hash, or the one that follows `after`. NULL: there is none. */
extern BfHashedPlace *bf_places_find(const BfPlaces *p, uint32_t hash, const BfHashedPlace *after);
extern void bf_places_remove(BfPlaces *p, BfHashedPlace *found);

#endif
