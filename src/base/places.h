/*
 * base/places.h: an index from hashes to the places of records that are kept elsewhere.
 *
 * It takes 11 to 22 bytes for each record. Several records may have one hash.
 */
#ifndef BF_BASE_PLACES_H
#define BF_BASE_PLACES_H

#include "base/arena.h"

/* Places are from 1 up to this. */
#define BF_PLACES_LAST (UINT32_MAX - 1)

typedef struct BfHashedPlace
{
	uint32_t hash;
	uint32_t place;
} BfHashedPlace;

/* The caller sets `parent`, and the other members to 0. The struct must outlive that arena. */
typedef struct BfPlaces
{
	BfArena *parent;
	BfArena *arena; /* of the slots */
	BfHashedPlace *slots;
	uint64_t n_slots; /* a power of two */
	uint64_t n_used;  /* slots that are not free */
	uint64_t n;		  /* records */
} BfPlaces;

extern BfStatus bf_places_add(BfPlaces *p, BfHashedPlace added, BfError *err) BF_MUST_CHECK;
/* The first record with that hash, or the one that follows `after`. NULL: there is none. */
extern BfHashedPlace *bf_places_find(const BfPlaces *p, uint32_t hash, const BfHashedPlace *after);
extern void bf_places_remove(BfPlaces *p, BfHashedPlace *found);

#endif
