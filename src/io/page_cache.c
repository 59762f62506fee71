/*
 * io/page_cache.c: see page_cache.h.
 *
 * A slot is one word, which is 0 while it is free:
 *
 *     entry   0, tag (17 bits), generation of its shelf (16), place in units (30)
 *     miss    1, tag (31 bits), number of the scan (32)
 *
 * A shelf is forgotten by counting up its generation, which makes all slots that lead there void.
 * Its generation and its pins are one word, so nobody can pin a forgotten shelf. Entries are never
 * changed, and get their slot when they are complete.
 *
 * Time is the number of the newest scan. Ages are compared, so the numbers may wrap around.
 */
#include "io/page_cache.h"

#include <stdatomic.h>

#include "base/map.h"
#include "base/minmax.h"

#define UNIT 64
#define BUCKET_SLOTS 8
#define SHELF_EXTENTS 16
/* The index has a slot for so many bytes of the file. */
#define SLOT_FILE_BYTES 8192
#define BUCKETS_MIN 8192
/* A shelf counts as read whenever its hits add up to this part of its bytes. */
#define READ_PART 8

#define MISS_BIT (UINT64_C(1) << 63)
#define PLACE_BITS 30
#define ENTRY_TAG_SHIFT (PLACE_BITS + 16)
#define NEXT_GENERATION (UINT64_C(1) << 32)

_Static_assert(ATOMIC_LLONG_LOCK_FREE == 2, "a lock would be one process's own");
_Static_assert(BF_PAGE_CACHE_BYTES_MAX / UNIT <= INT64_C(1) << PLACE_BITS, "a place has its bits");

/* The last three fields change only under the lock. */
typedef struct Shelf
{
	_Atomic uint64_t state;	   /* generation (32 bits), pins (32) */
	_Atomic int64_t hit_bytes; /* since last_read */
	_Atomic uint32_t last_read;
	bool is_forgotten;
	_Atomic int64_t used; /* bytes of entries */
	int64_t written;	  /* those, and the zeros behind them */
} Shelf;

typedef struct Bucket
{
	_Alignas(64) _Atomic uint64_t slots[BUCKET_SLOTS];
} Bucket;

struct BfPageIndex
{
	uint64_t seed;
	size_t n_buckets;
	int64_t extent_bytes;
	int32_t current; /* the shelf that is being filled; under the lock */
	_Atomic int64_t end;
	_Atomic uint32_t now;
	Shelf shelves[BF_PAGE_SHELVES_MAX];
	Bucket buckets[];
};

/* The key's bytes and the head follow it. The body begins at the next unit behind them. */
typedef struct Entry
{
	uint64_t checksum; /* of the other fields, the key's bytes and the head */
	uint64_t body_checksum;
	int64_t part[4];
	uint32_t key_bytes;
	uint32_t head_bytes;
	uint32_t body_bytes[BF_PAGE_PARTS_MAX];
} Entry;

struct BfPagePin
{
	BfPageCache *cache;
	int32_t shelf; /* -1: none is pinned */
	_Atomic uint64_t *slot;
	uint64_t word; /* which that slot had */
};

/* Where a key's slot is, and the upper bits that it has. */
typedef struct Address
{
	Bucket *bucket;
	uint64_t entry;
	uint64_t miss;
} Address;

size_t
bf_page_index_bytes(int64_t cache_bytes)
{
	const int64_t n_buckets = BF_MAX(cache_bytes / SLOT_FILE_BYTES / BUCKET_SLOTS, BUCKETS_MIN);

	return sizeof(BfPageIndex) + (size_t) n_buckets * sizeof(Bucket);
}

BfPageIndex *
bf_page_index_init(void *memory, size_t bytes, int64_t extent_bytes, uint64_t seed)
{
	BfPageIndex *x = memory;

	BF_ASSERT(bytes > sizeof *x && extent_bytes % UNIT == 0);
	x->seed = seed;
	x->n_buckets = (bytes - sizeof *x) / sizeof(Bucket);
	x->extent_bytes = extent_bytes;
	return x;
}

uint32_t
bf_page_cache_next_scan(BfPageCache *c)
{
	return atomic_fetch_add(&c->index->now, 1) + 1;
}

static int64_t
shelf_bytes(const BfPageIndex *x)
{
	return x->extent_bytes * SHELF_EXTENTS;
}

static int64_t
round_up(int64_t n, int64_t step)
{
	return (n + step - 1) / step * step;
}

/* ---- slots ---- */

static Address
address_of(BfPageIndex *x, const BfStashKey *key)
{
	const uint64_t hash =
		bf_hash(bf_hash(x->seed, key->of.ptr, key->of.len), key->part, sizeof key->part);

	return (Address){&x->buckets[(uint32_t) hash % x->n_buckets],
					 (hash >> (ENTRY_TAG_SHIFT + 1) | 1) << ENTRY_TAG_SHIFT,
					 MISS_BIT | hash >> 32 << 32};
}

static int64_t
place_of(uint64_t word)
{
	return (int64_t) (word % (UINT64_C(1) << PLACE_BITS)) * UNIT;
}

static int32_t
shelf_of(const BfPageIndex *x, uint64_t word)
{
	return (int32_t) (place_of(word) / shelf_bytes(x));
}

static bool
is_of_generation(uint64_t word, uint64_t state)
{
	return (uint16_t) (word >> PLACE_BITS) == (uint16_t) (state >> 32);
}

static bool
is_live_entry(const BfPageIndex *x, uint64_t word)
{
	return word != 0 && (word & MISS_BIT) == 0 &&
		   is_of_generation(word, atomic_load(&x->shelves[shelf_of(x, word)].state));
}

static bool
has_entry_tag(uint64_t word, const Address *at)
{
	return (word ^ at->entry) >> ENTRY_TAG_SHIFT == 0;
}

static uint32_t
age(const BfPageIndex *x, uint32_t scan)
{
	return atomic_load(&x->now) - scan;
}

/* ---- reading ---- */

/* The process's own count comes first, since bf_page_cache_leave may have taken it. */
static void
unpin(void *arg)
{
	BfPagePin *pin = arg;
	_Atomic uint32_t *own;
	uint32_t n;

	if (pin->shelf < 0)
		return;
	own = &pin->cache->pins[pin->shelf];
	n = atomic_load(own);
	while (n > 0 && !atomic_compare_exchange_weak(own, &n, n - 1))
		continue;
	if (n > 0)
		atomic_fetch_sub(&pin->cache->index->shelves[pin->shelf].state, 1);
	pin->shelf = -1;
}

void
bf_page_cache_leave(BfPageCache *c)
{
	for (int32_t i = 0; i < BF_PAGE_SHELVES_MAX; i++)
		if (atomic_load(&c->pins[i]) > 0)
			atomic_fetch_sub(&c->index->shelves[i].state, atomic_exchange(&c->pins[i], 0));
}

BfStatus
bf_page_pin_new(BfArena *a, BfPageCache *c, BfPagePin **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	**out = (BfPagePin){.cache = c, .shelf = -1};
	return bf_arena_on_cleanup(a, unpin, *out) ? BF_OK : bf_arena_fail(a, 0, err);
}

static bool
pin_shelf(BfPagePin *pin, uint64_t word)
{
	BfPageIndex *x = pin->cache->index;
	const int32_t number = shelf_of(x, word);
	Shelf *shelf = &x->shelves[number];
	uint64_t state = atomic_load(&shelf->state);

	if (pin->shelf != number)
		unpin(pin);
	while (pin->shelf < 0 && is_of_generation(word, state))
		if (atomic_compare_exchange_weak(&shelf->state, &state, state + 1))
		{
			atomic_fetch_add(&pin->cache->pins[number], 1);
			pin->shelf = number;
		}
	return is_of_generation(word, state);
}

/* A few hot pages must not keep a shelf of dead ones. */
static void
note_hit(BfPageIndex *x, int32_t number, int64_t bytes)
{
	Shelf *shelf = &x->shelves[number];

	if (atomic_fetch_add(&shelf->hit_bytes, bytes) + bytes < atomic_load(&shelf->used) / READ_PART)
		return;
	atomic_store(&shelf->hit_bytes, 0);
	atomic_store(&shelf->last_read, atomic_load(&x->now));
}

static const Entry *
entry_of(const BfPagePin *pin)
{
	return (const Entry *) (const void *) (pin->cache->mapping + place_of(pin->word));
}

static int64_t
body_start(const Entry *e)
{
	return round_up((int64_t) sizeof *e + e->key_bytes + e->head_bytes, UNIT);
}

static uint64_t
entry_checksum(const BfPageIndex *x, const Entry *e, const void *key, const void *head)
{
	const uint64_t sum = bf_hash(x->seed, &e->body_checksum, sizeof *e - sizeof e->checksum);

	return bf_hash(bf_hash(sum, key, e->key_bytes), head, e->head_bytes);
}

static uint64_t
body_checksum(const BfView *parts)
{
	uint64_t sum = 0;

	for (int i = 0; i < BF_PAGE_PARTS_MAX; i++)
		sum = parts[i].len > 0 ? bf_hash(sum, parts[i].ptr, parts[i].len) : sum;
	return sum;
}

static bool
read_head(const BfPagePin *pin, const BfStashKey *key, void *head, size_t head_bytes)
{
	const Entry *e = entry_of(pin);
	const uint8_t *of = (const uint8_t *) (e + 1);

	if (e->key_bytes != key->of.len || e->head_bytes != head_bytes ||
		memcmp(e->part, key->part, sizeof e->part) != 0 ||
		e->checksum != entry_checksum(pin->cache->index, e, of, of + e->key_bytes) ||
		memcmp(of, key->of.ptr, key->of.len) != 0)
		return false;
	memcpy(head, of + e->key_bytes, head_bytes);
	return true;
}

/* The entry is damaged, or another key's. It would keep this key from coming in. */
static void
drop_entry(BfPagePin *pin)
{
	(void) atomic_compare_exchange_strong(pin->slot, &pin->word, 0);
	unpin(pin);
}

bool
bf_page_find(BfPagePin *pin, const BfStashKey *key, void *head, size_t head_bytes)
{
	const Address at = address_of(pin->cache->index, key);

	for (int i = 0; i < BUCKET_SLOTS; i++)
	{
		pin->slot = &at.bucket->slots[i];
		pin->word = atomic_load(pin->slot);
		if (!has_entry_tag(pin->word, &at) || !pin_shelf(pin, pin->word))
			continue;
		if (read_head(pin, key, head, head_bytes))
			return true;
		drop_entry(pin);
	}
	unpin(pin);
	return false;
}

BfView
bf_page_body(BfPagePin *pin)
{
	const Entry *e = entry_of(pin);
	const uint8_t *body = (const uint8_t *) e + body_start(e);
	const BfView parts[BF_PAGE_PARTS_MAX] = {{body, e->body_bytes[0]},
											 {body + e->body_bytes[0], e->body_bytes[1]}};
	const uint64_t hash = bf_hash(e->checksum, &pin->word, sizeof pin->word);
	_Atomic uint32_t *verified = &pin->cache->verified[hash % BF_PAGE_VERIFIED_SLOTS];
	const uint32_t mark = (uint32_t) (hash >> 32) | 1;

	BF_ASSERT(pin->shelf >= 0);
	if (atomic_load(verified) != mark)
	{
		if (body_checksum(parts) != e->body_checksum)
		{
			drop_entry(pin);
			return (BfView){NULL, 0};
		}
		atomic_store(verified, mark);
	}
	note_hit(pin->cache->index, pin->shelf, body_start(e) + parts[0].len + parts[1].len);
	return (BfView){body, parts[0].len + parts[1].len};
}

/* ---- shelves, under the lock ---- */

static void
forget_shelf(Shelf *shelf)
{
	atomic_fetch_add(&shelf->state, NEXT_GENERATION);
	shelf->is_forgotten = true;
}

static bool
is_pinned(const Shelf *shelf)
{
	return (uint32_t) atomic_load(&shelf->state) > 0;
}

static bool
discard_shelf(BfPageCache *c, int32_t number)
{
	BfPageIndex *x = c->index;
	Shelf *shelf = &x->shelves[number];

	BF_ASSERT(shelf->is_forgotten);
	if (is_pinned(shelf) || !c->discard(c, number * shelf_bytes(x), shelf_bytes(x)))
		return false;
	shelf->used = shelf->written = 0;
	shelf->is_forgotten = false;
	return true;
}

/* The bytes of a shelf that this access may write. */
static int64_t
shelf_room(const BfPageAccess *access, int32_t number)
{
	const int64_t bytes = shelf_bytes(access->cache->index);

	return BF_MIN(bytes, access->bytes_max - number * bytes);
}

/* Returns a shelf that is empty, or else the one that has not been read for the longest time, if
 * that is above `idle_min`. -1: there is none. */
static int32_t
choose_shelf(const BfPageAccess *access, int64_t bytes, uint32_t idle_min)
{
	const BfPageIndex *x = access->cache->index;
	int32_t chosen = -1;

	for (int32_t i = 0; i < BF_PAGE_SHELVES_MAX && shelf_room(access, i) >= bytes; i++)
	{
		const Shelf *shelf = &x->shelves[i];
		const uint32_t idle = age(x, atomic_load(&shelf->last_read));

		if (is_pinned(shelf))
			continue;
		if (shelf->written == 0 || shelf->is_forgotten)
			return i;
		if (idle > idle_min)
		{
			chosen = i;
			idle_min = idle;
		}
	}
	return chosen;
}

static bool
make_room(const BfPageAccess *access, int64_t bytes, uint32_t idle_min)
{
	BfPageIndex *x = access->cache->index;
	int32_t next = x->current;

	if (!x->shelves[next].is_forgotten && x->shelves[next].used + bytes <= shelf_room(access, next))
		return true;
	next = choose_shelf(access, bytes, idle_min);
	if (next < 0)
		return false;
	if (x->shelves[next].written > 0)
	{
		forget_shelf(&x->shelves[next]);
		if (!discard_shelf(access->cache, next))
			return false;
	}
	x->current = next;
	return true;
}

bool
bf_page_cache_forget(BfPageCache *c, int64_t from)
{
	BfPageIndex *x = c->index;

	if (!c->lock(c))
		return false;
	for (int32_t i = 0; i < BF_PAGE_SHELVES_MAX; i++)
		if (i * shelf_bytes(x) + x->shelves[i].written > from && x->shelves[i].written > 0 &&
			!x->shelves[i].is_forgotten)
			forget_shelf(&x->shelves[i]);
	if (from == 0)
		atomic_store(&x->end, 0);
	c->unlock(c);
	return true;
}

/* The lock is taken for each shelf, so that writers need not wait for all. */
bool
bf_page_cache_discard(BfPageCache *c)
{
	bool done = true;

	for (int32_t i = 0; i < BF_PAGE_SHELVES_MAX; i++)
	{
		if (!c->lock(c))
			return false;
		while (i < BF_PAGE_SHELVES_MAX && !c->index->shelves[i].is_forgotten)
			i++;
		done &= i == BF_PAGE_SHELVES_MAX || discard_shelf(c, i);
		c->unlock(c);
	}
	return done;
}

int64_t
bf_page_cache_end(const BfPageCache *c)
{
	return atomic_load(&c->index->end);
}

/* ---- writing ---- */

/*
 * Appends the entry to the current shelf, and returns the lower bits of its slot, or -1. Zeros fill
 * its last extent, because the kernel keeps one large write in huge pages. Those are mapped,
 * filled and freed several times as fast.
 */
static int64_t
append(const BfPageAccess *access, const Entry *e, const BfStashKey *key, const BfPageValue *v)
{
	BfPageIndex *x = access->cache->index;
	Shelf *shelf = &x->shelves[x->current];
	const int64_t start = x->current * shelf_bytes(x);
	const int64_t at = shelf->used;
	const int64_t end = at + body_start(e) + v->body[0].len + v->body[1].len;
	const int64_t filled =
		BF_MIN(round_up(end + BF_PAGE_SLACK, x->extent_bytes), shelf_room(access, x->current));
	const BfView parts[] = {
		{(const uint8_t *) e, sizeof *e},
		key->of,
		{v->head, e->head_bytes},
		{NULL, (uint32_t) body_start(e) - (uint32_t) sizeof *e - e->key_bytes - e->head_bytes},
		v->body[0],
		v->body[1],
		{NULL, filled > shelf->written ? (uint32_t) (filled - end) : 0}};

	shelf->written = BF_MAX(shelf->written, filled);
	if (!access->cache->write(access->cache, start + at, parts, sizeof parts / sizeof *parts))
	{
		forget_shelf(shelf);
		return -1;
	}
	shelf->used = round_up(end, UNIT);
	atomic_store(&shelf->last_read, atomic_load(&x->now));
	atomic_store(&x->end, BF_MAX(atomic_load(&x->end), start + filled));
	return (int64_t) (uint16_t) (atomic_load(&shelf->state) >> 32) << PLACE_BITS |
		   (start + at) / UNIT;
}

/* Writes the miss into the key's slot, or else into a void one, or else over the oldest miss. Sets
 * *earlier to the key's last miss, or to 0. Returns NULL if the key gets no slot. */
static _Atomic uint64_t *
note_miss(const BfPageAccess *access, const Address *at, uint64_t *earlier)
{
	const BfPageIndex *x = access->cache->index;
	_Atomic uint64_t *chosen = NULL;
	uint64_t chosen_word = 0;
	int64_t chosen_rank = -1;

	*earlier = 0;
	for (int i = 0; i < BUCKET_SLOTS; i++)
	{
		const uint64_t word = atomic_load(&at->bucket->slots[i]);
		int64_t rank = (word & MISS_BIT) != 0 ? age(x, (uint32_t) word) : INT64_MAX - 1;

		if (is_live_entry(x, word) && has_entry_tag(word, at))
			return NULL;
		if ((word ^ at->miss) >> 32 == 0)
		{
			*earlier = word;
			rank = INT64_MAX;
		}
		if (rank > chosen_rank && !is_live_entry(x, word))
		{
			chosen = &at->bucket->slots[i];
			chosen_word = word;
			chosen_rank = rank;
		}
	}
	return chosen != NULL &&
				   atomic_compare_exchange_strong(chosen, &chosen_word, at->miss | access->scan)
			   ? chosen
			   : NULL;
}

static Entry
entry_for(const BfStashKey *key, const BfPageValue *v)
{
	Entry e = {.key_bytes = key->of.len,
			   .head_bytes = (uint32_t) v->head_bytes,
			   .body_bytes = {v->body[0].len, v->body[1].len}};

	memcpy(e.part, key->part, sizeof e.part);
	return e;
}

/* Takes the lock and makes room for the entry. False: it has neither. */
static bool
lock_with_room(const BfPageAccess *access, const Entry *e, uint32_t idle_min)
{
	BfPageCache *c = access->cache;

	if (!c->lock(c))
		return false;
	if (make_room(access, body_start(e) + e->body_bytes[0] + e->body_bytes[1] + BF_PAGE_SLACK,
				  idle_min))
		return true;
	c->unlock(c);
	return false;
}

/* A full cache is asked first, so that a page which stays out costs nothing. */
void
bf_page_offer(const BfPageAccess *access, const BfStashKey *key, BfPageValue *v)
{
	BfPageCache *c = access->cache;
	const Address at = address_of(c->index, key);
	uint64_t earlier;
	_Atomic uint64_t *slot = note_miss(access, &at, &earlier);
	const bool is_repeated = earlier != 0 && (uint32_t) earlier != access->scan;
	const uint32_t idle_min = is_repeated ? age(c->index, (uint32_t) earlier) : UINT32_MAX;
	Entry e = entry_for(key, v);
	int64_t place;

	if (slot == NULL || !(is_repeated || v->is_urgent) || !lock_with_room(access, &e, idle_min))
		return;
	c->unlock(c);
	if (v->rewrite != NULL)
		v->rewrite(v);
	e = entry_for(key, v);
	e.body_checksum = body_checksum(v->body);
	e.checksum = entry_checksum(c->index, &e, key->of.ptr, v->head);
	if (!lock_with_room(access, &e, idle_min))
		return;
	place = is_live_entry(c->index, atomic_load(slot)) ? -1 : append(access, &e, key, v);
	if (place >= 0)
		atomic_store(slot, at.entry | (uint64_t) place);
	c->unlock(c);
}
