/*
 * base/stash.c: see stash.h.
 *
 *     block = BfStash, buckets of slots, shelves of entries
 *
 * Entries are appended to the current shelf and never changed. When it is full, another is emptied
 * as a whole by counting up its generation, which makes all slots that lead there void. Whoever
 * copies from or to a shelf is a visitor of it meanwhile, and a shelf with visitors is not emptied.
 * Generation, visitors and fill of a shelf are one word, so each step is one compare-and-swap. A
 * slot is written when its entry is complete.
 *
 * The shelf to be emptied is drawn by lot, and spared once if it was read. In any fixed order, a
 * scan of a little more than fits would find nothing when it comes again.
 */
#include "base/stash.h"

#include <stdatomic.h>

#include "base/map.h"

#define UNIT 16 /* bytes; places and sizes count in these */
#define SHELVES_MIN 8
#define SHELF_BYTES_MAX ((size_t) 32 << 20)
#define BUCKET_SLOTS 8
#define PUT_TRIES 32
#define WIPE_TRIES 100000

/* A shelf's state: generation (24 bits), visitors (18), units in use (22).
 * A slot: generation (24), tag (8, not 0), place (32). */
#define GENERATION(word) ((word) >> 40)
#define VISITOR (UINT64_C(1) << 22)
#define VISITORS(state) ((state) >> 22 & 0x3ffff)
#define USED(state) ((state) % VISITOR)
#define TAG(slot) ((slot) >> 32 & 0xff)
#define PLACE(slot) ((uint32_t) (slot))

_Static_assert(ATOMIC_LLONG_LOCK_FREE == 2, "a lock would be one process's own");
_Static_assert(SHELF_BYTES_MAX / UNIT < VISITOR, "the fill has its bits");
_Static_assert(BF_STASH_BYTES_MAX / UNIT - 1 <= UINT32_MAX, "a place has its bits");

typedef struct Shelf
{
	_Atomic uint64_t state;
	_Atomic bool was_read;
} Shelf;

struct BfStash
{
	size_t n_shelves;
	size_t shelf_units;
	size_t n_buckets;
	_Atomic uint64_t draws;
	_Atomic size_t current;
	Shelf shelves[];
};

/* The bytes of the key follow, then those of the value. */
typedef struct Entry
{
	int64_t part[4];
	uint32_t key_bytes;
	uint32_t value_bytes;
} Entry;

static _Atomic uint64_t *
bucket_at(BfStash *s, size_t bucket)
{
	return (_Atomic uint64_t *) (void *) (s->shelves + s->n_shelves) + bucket * BUCKET_SLOTS;
}

static Entry *
entry_at(BfStash *s, size_t place)
{
	return (Entry *) (void *) ((uint8_t *) bucket_at(s, s->n_buckets) + place * UNIT);
}

static Shelf *
shelf_of(BfStash *s, uint64_t slot)
{
	BF_ASSERT(PLACE(slot) / s->shelf_units < s->n_shelves);
	return &s->shelves[PLACE(slot) / s->shelf_units];
}

BfStash *
bf_stash_init(void *block, size_t bytes, size_t usual_bytes)
{
	BfStash *s = block;
	size_t head;

	BF_ASSERT(bytes >= BF_STASH_BYTES_MIN && bytes <= BF_STASH_BYTES_MAX && usual_bytes >= 64);
	memset(s, 0, sizeof *s);
	s->n_shelves =
		bytes / SHELF_BYTES_MAX < SHELVES_MIN ? SHELVES_MIN : bytes / SHELF_BYTES_MAX + 1;
	s->n_buckets = 2 * bytes / usual_bytes / BUCKET_SLOTS + 1;
	head = (size_t) ((uint8_t *) entry_at(s, 0) - (uint8_t *) s);
	s->shelf_units = (bytes - head) / s->n_shelves / UNIT;
	memset(s->shelves, 0, head - sizeof *s);
	return s;
}

static _Atomic uint64_t *
bucket_of(BfStash *s, const BfStashKey *key, uint64_t *tag)
{
	uint64_t hash = bf_hash(bf_hash(0, key->of.ptr, key->of.len), key->part, sizeof key->part);

	BF_ASSERT(key->of.len > 0);
	*tag = 1 + (hash >> 32) % 255;
	return bucket_at(s, (uint32_t) hash % s->n_buckets);
}

/* false: the shelf has been emptied since the slot was written. */
static bool
visit(Shelf *shelf, uint64_t slot)
{
	uint64_t state = atomic_load(&shelf->state);

	while (GENERATION(state) == GENERATION(slot))
		if (atomic_compare_exchange_weak(&shelf->state, &state, state + VISITOR))
			return true;
	return false;
}

static void
leave(Shelf *shelf)
{
	BF_ASSERT(VISITORS(atomic_load(&shelf->state)) > 0);
	atomic_fetch_sub(&shelf->state, VISITOR);
}

static int64_t
read_entry(const Entry *e, const BfStashKey *key, size_t from, void *to, size_t n)
{
	const BfView of = {(const uint8_t *) (e + 1), e->key_bytes};

	if (memcmp(e->part, key->part, sizeof e->part) != 0 || !bf_view_equal(of, key->of))
		return -1;
	if (n > 0 && from < e->value_bytes)
		memcpy(to, of.ptr + of.len + from, n < e->value_bytes - from ? n : e->value_bytes - from);
	return e->value_bytes;
}

int64_t
bf_stash_get(BfStash *s, const BfStashKey *key, size_t from, void *to, size_t n)
{
	uint64_t tag;
	_Atomic uint64_t *bucket = bucket_of(s, key, &tag);
	int64_t length = -1;

	for (int i = 0; i < BUCKET_SLOTS && length < 0; i++)
	{
		uint64_t slot = atomic_load(&bucket[i]);

		if (TAG(slot) != tag || !visit(shelf_of(s, slot), slot))
			continue;
		length = read_entry(entry_at(s, PLACE(slot)), key, from, to, n);
		if (length >= 0)
			atomic_store(&shelf_of(s, slot)->was_read, true);
		leave(shelf_of(s, slot));
	}
	return length;
}

/* One try. At first shelves are taken in turn, since they are empty. */
static void
change_shelf(BfStash *s, size_t full)
{
	uint64_t draw = atomic_fetch_add(&s->draws, 1) + 1;
	size_t next = (draw < s->n_shelves ? draw : bf_hash(0, &draw, sizeof draw)) % s->n_shelves;
	Shelf *shelf = &s->shelves[next];
	uint64_t state = atomic_load(&shelf->state);

	if (next != full && !atomic_exchange(&shelf->was_read, false) && VISITORS(state) == 0 &&
		atomic_compare_exchange_strong(&shelf->state, &state, (GENERATION(state) + 1) << 40))
		atomic_store(&s->current, next);
}

/* Room on a shelf, which is visited then; *slot lacks its tag. */
static bool
reserve(BfStash *s, size_t units, uint64_t *slot)
{
	for (int tries = 0; tries < PUT_TRIES && units <= s->shelf_units; tries++)
	{
		size_t current = atomic_load(&s->current);
		Shelf *shelf = &s->shelves[current];
		uint64_t state = atomic_load(&shelf->state);

		*slot = GENERATION(state) << 40 | (current * s->shelf_units + USED(state));
		if (USED(state) + units > s->shelf_units)
			change_shelf(s, current);
		else if (atomic_compare_exchange_strong(&shelf->state, &state, state + VISITOR + units))
			return true;
	}
	return false;
}

static bool
has_key(BfStash *s, uint64_t slot, const BfStashKey *key)
{
	bool same;

	if (!visit(shelf_of(s, slot), slot))
		return false;
	same = read_entry(entry_at(s, PLACE(slot)), key, 0, NULL, 0) >= 0;
	leave(shelf_of(s, slot));
	return same;
}

/* All void slots of the bucket are cleared: none lasts until its generation comes round again.
 * So are the slots of the key's earlier values. */
static void
publish(BfStash *s, const BfStashKey *key, uint64_t slot)
{
	uint64_t tag;
	_Atomic uint64_t *bucket = bucket_of(s, key, &tag);
	size_t chosen = tag % BUCKET_SLOTS;

	for (size_t i = 0; i < BUCKET_SLOTS; i++)
	{
		uint64_t old = atomic_load(&bucket[i]);

		if (old == 0 || ((GENERATION(old) != GENERATION(atomic_load(&shelf_of(s, old)->state)) ||
						  (TAG(old) == tag && has_key(s, old, key))) &&
						 atomic_compare_exchange_strong(&bucket[i], &old, 0)))
			chosen = i;
	}
	atomic_store(&bucket[chosen], slot | tag << 32);
}

void
bf_stash_put(BfStash *s, const BfStashKey *key, const BfView *parts, int32_t n_parts)
{
	size_t bytes = 0;
	uint64_t slot;
	uint8_t *to;
	Entry *e;

	for (int32_t i = 0; i < n_parts; i++)
		bytes += parts[i].len;
	if (!reserve(s, (sizeof *e + key->of.len + bytes + UNIT - 1) / UNIT, &slot))
		return;
	e = entry_at(s, PLACE(slot));
	*e = (Entry){.key_bytes = key->of.len, .value_bytes = (uint32_t) bytes};
	memcpy(e->part, key->part, sizeof e->part);
	to = (uint8_t *) memcpy(e + 1, key->of.ptr, key->of.len) + key->of.len;
	for (int32_t i = 0; i < n_parts; to += parts[i++].len)
		if (parts[i].len > 0)
			memcpy(to, parts[i].ptr, parts[i].len);
	publish(s, key, slot);
	leave(shelf_of(s, slot));
}

/* The shelf is full and has a visitor meanwhile, so nobody else adds to it or empties it. */
static bool
wipe_shelf(BfStash *s, size_t number)
{
	Shelf *shelf = &s->shelves[number];
	uint64_t state = atomic_load(&shelf->state);
	const uint64_t emptied = (GENERATION(state) + 1) << 40;

	if (VISITORS(state) != 0 ||
		!atomic_compare_exchange_strong(&shelf->state, &state, emptied + VISITOR + s->shelf_units))
		return false;
	memset(entry_at(s, number * s->shelf_units), 0, s->shelf_units * UNIT);
	atomic_fetch_sub(&shelf->state, VISITOR + s->shelf_units);
	return true;
}

bool
bf_stash_wipe(BfStash *s)
{
	for (size_t i = 0; i < s->n_shelves; i++)
		for (int tries = 0; !wipe_shelf(s, i); tries++)
			if (tries == WIPE_TRIES)
				return false;
	return true;
}
