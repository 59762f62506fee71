/*
 * base/places.c: see places.h.
 */
#include "base/places.h"

#include <string.h>

#include "base/minmax.h"

#define SLOTS_MIN 1024
#define SLOT_FREE 0
#define SLOT_TAKEN UINT32_MAX

static BfHashedPlace *
slot_at(const BfPlaces *p, uint64_t i)
{
	return &p->slots[i & (p->n_slots - 1)];
}

static bool
has_record(const BfHashedPlace *slot)
{
	return slot->place != SLOT_FREE && slot->place != SLOT_TAKEN;
}

static void
put(BfPlaces *p, BfHashedPlace added)
{
	uint64_t i = added.hash;

	while (has_record(slot_at(p, i)))
		i++;
	p->n_used += slot_at(p, i)->place == SLOT_FREE;
	p->n++;
	*slot_at(p, i) = added;
}

static void
free_slots(void *places)
{
	bf_arena_free(((BfPlaces *) places)->arena);
}

static BfStatus
make_room(BfPlaces *p, BfError *err)
{
	const BfPlaces old = *p;
	BfPlaces next = {.parent = p->parent};

	next.n_slots = BF_MAX(old.n > old.n_slots / 2 ? old.n_slots * 2 : old.n_slots, SLOTS_MIN);
	next.arena = bf_arena_new(bf_arena_host(p->parent), "places", SIZE_MAX / 2);
	if (next.arena != NULL)
		next.slots = bf_arena_alloc_array(next.arena, next.n_slots, sizeof *next.slots);
	if (next.slots == NULL || (old.arena == NULL && !bf_arena_on_cleanup(p->parent, free_slots, p)))
	{
		bf_arena_free(next.arena);
		return bf_arena_fail(p->parent, next.n_slots * sizeof *next.slots, err);
	}
	memset(next.slots, 0, next.n_slots * sizeof *next.slots);
	for (uint64_t i = 0; i < old.n_slots; i++)
		if (has_record(&old.slots[i]))
			put(&next, old.slots[i]);
	bf_arena_free(old.arena);
	*p = next;
	return BF_OK;
}

BfStatus
bf_places_add(BfPlaces *p, BfHashedPlace added, BfError *err)
{
	BF_ASSERT(has_record(&added));
	if (p->n_used >= p->n_slots / 4 * 3)
		BF_TRY(make_room(p, err));
	put(p, added);
	return BF_OK;
}

BfHashedPlace *
bf_places_find(const BfPlaces *p, uint32_t hash, const BfHashedPlace *after)
{
	for (uint64_t i = after != NULL ? (uint64_t) (after - p->slots) + 1 : hash;
		 p->n > 0 && slot_at(p, i)->place != SLOT_FREE; i++)
		if (has_record(slot_at(p, i)) && slot_at(p, i)->hash == hash)
			return slot_at(p, i);
	return NULL;
}

void
bf_places_remove(BfPlaces *p, BfHashedPlace *found)
{
	found->place = SLOT_TAKEN;
	p->n--;
}
