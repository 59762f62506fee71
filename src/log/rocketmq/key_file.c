/*
 * log/rocketmq/key_file.c: IndexFiles, hash tables from keys to messages.
 *
 * index/<when it was made, 17 digits> is a header, slots and entries. How many of each, only the
 * broker's configuration says.
 *
 *   OFFSET  SIZE  DESCRIPTION
 *   0       16    when its first and last message were stored
 *   16      16    their positions
 *   32      4     slots in use
 *   36      4     number of the next entry; the first is 1
 *   40      4     of each slot: its newest entry, or 0
 *           20    of each entry: hash (4), position (8), seconds since the first (4), the entry
 *                 that the slot had before (4)
 *
 * There is no checksum, and a chain that is cut short looks like any other. So all of a file is
 * read once, and its slots are made again from its entries; the verdict is kept.
 */
#include "log/rocketmq/internal.h"

#define NAME_DIGITS 17
#define HEADER_BYTES 40
#define SLOT_BYTES 4
#define ENTRY_BYTES 20
#define DEFAULT_SLOTS 5000000
#define DEFAULT_BYTES (HEADER_BYTES + SLOT_BYTES * DEFAULT_SLOTS * (1 + ENTRY_BYTES))
#define SLOTS_MAX (1 << 26)
#define PIECE_BYTES (ENTRY_BYTES * 4096)
/* The first hash that is no number of an entry is that of one of the first entries. */
#define SMALL_HASHES_MAX 8
/* A file that grows is checked again after so many entries. */
#define GROWTH_ENTRIES (1 << 18)

typedef struct Verdict
{
	int32_t n_slots; /* 0: the file is not sound */
	int32_t n_entries;
} Verdict;

BfStatus
bfi_rocket_key_files(BfRocketStore *s, BfiRocketFiles *out, BfError *err)
{
	const char *dir;

	*out = (BfiRocketFiles){0, NULL};
	BF_TRY_PTR(s->arena, dir, bf_arena_printf(s->arena, "%s/index", s->dir), err);
	return bfi_rocket_list(s->arena, dir, NAME_DIGITS, 0, out, err);
}

BfStatus
bfi_rocket_key_header(BfRocketStore *s, const BfiRocketFile *f, BfiRocketKeyFile *out, BfError *err)
{
	const uint8_t *p;

	BF_TRY(bfi_rocket_index_bytes(s, f, 0, HEADER_BYTES, &p, err));
	*out = (BfiRocketKeyFile){.file = f,
							  .first_ms = (int64_t) bf_load64be(p),
							  .first_position = (int64_t) bf_load64be(p + 16),
							  .n_entries = (int32_t) bf_load32be(p + 36)};
	out->records = (BfRange){bfi_rocket_record_of(s, out->first_position),
							 bfi_rocket_record_of(s, (int64_t) bf_load64be(p + 24))};
	BF_DATA(err, out->n_entries > 1 && out->first_position >= 0, 0, "the index has no entries");
	return BF_OK;
}

static inline int64_t
entry_at(const BfiRocketKeyFile *f, int64_t i)
{
	BF_ASSERT(f->n_slots > 0 && i >= 0);
	return HEADER_BYTES + (int64_t) f->n_slots * SLOT_BYTES + i * ENTRY_BYTES;
}

BfStatus
bfi_rocket_key_entry(BfRocketStore *s, const BfiRocketKeyFile *f, int32_t i, BfiRocketKey *out,
					 BfError *err)
{
	const uint8_t *p;

	BF_TRY(bfi_rocket_index_bytes(s, f->file, entry_at(f, i), ENTRY_BYTES, &p, err));
	s->counters->index.probes++;
	*out = (BfiRocketKey){.hash = (int32_t) bf_load32be(p),
						  .record = bfi_rocket_record_of(s, (int64_t) bf_load64be(p + 4)),
						  .previous = (int32_t) bf_load32be(p + 16)};
	BF_DATA(err, out->hash >= 0 && out->previous >= 0 && out->previous < i, entry_at(f, i),
			"entry %d is none", i);
	return BF_OK;
}

/* Passes the entries that a broker has added since the header was read. */
static BfStatus
pass_newer(BfRocketStore *s, const BfiRocketKeyFile *f, int32_t *i, BfError *err)
{
	BF_DATA(err, *i >= 0 && *i - f->n_entries < 2 * GROWTH_ENTRIES, -1, "a slot has entry %d", *i);
	while (*i >= f->n_entries)
	{
		BfiRocketKey k;

		BF_TRY(bfi_rocket_key_entry(s, f, *i, &k, err));
		*i = k.previous;
	}
	return BF_OK;
}

BfStatus
bfi_rocket_key_slot(BfRocketStore *s, const BfiRocketKeyFile *f, int32_t slot, int32_t *out,
					BfError *err)
{
	const uint8_t *p;

	BF_ASSERT(slot >= 0 && slot < f->n_slots);
	BF_TRY(bfi_rocket_index_bytes(s, f->file, HEADER_BYTES + (int64_t) slot * SLOT_BYTES,
								  SLOT_BYTES, &p, err));
	s->counters->index.slots++;
	*out = (int32_t) bf_load32be(p);
	return pass_newer(s, f, out, err);
}

/* ---- checking ---- */

typedef struct Check
{
	BfRocketStore *store;
	BfiRocketKeyFile *file;
	int64_t size;
	uint8_t *piece;
	int32_t *slots; /* as the entries make them */
} Check;

/* Of the bytes from `at` to `end`, as many as a piece has. */
static BfStatus
read_piece(Check *c, int64_t at, int64_t end, int64_t *n, BfError *err)
{
	BfiRocketOpen *o = &c->store->index;

	BF_ASSERT(at < end && o->file == c->file->file);
	*n = end - at < PIECE_BYTES ? end - at : PIECE_BYTES;
	c->store->counters->index.bytes_checked += *n;
	if (*n >= 2 * BF_INDEX_PAGE_BYTES)
		return bf_source_read(o->source, at, c->piece, (size_t) *n, err);
	for (int64_t i = 0; i < *n; i += SLOT_BYTES)
	{
		const uint8_t *p;

		BF_TRY(bfi_rocket_index_bytes(c->store, o->file, at + i, SLOT_BYTES, &p, err));
		memcpy(c->piece + i, p, SLOT_BYTES);
	}
	return BF_OK;
}

/* Where the first number is that no slot can have. */
static BfStatus
pass_slots(Check *c, int64_t *out, BfError *err)
{
	int64_t n;

	for (int64_t at = HEADER_BYTES; at < c->size; at += n)
	{
		/* Little at first: the entries are read later. */
		int64_t end = 2 * at + BF_INDEX_PAGE_BYTES;

		BF_TRY(read_piece(c, at, end < c->size ? end : c->size, &n, err));
		for (int64_t i = 0; i < n; i += SLOT_BYTES)
			if (bf_load32be(c->piece + i) > c->size / ENTRY_BYTES)
			{
				*out = at + i;
				return BF_OK;
			}
	}
	BF_FAIL(err, BF_ERR_CORRUPT, "the index has no entries");
}

/* *found: with so many slots entry 0 is zeroes, and entry 1 the header's first. */
static BfStatus
try_slots(Check *c, int64_t n_slots, bool *found, BfError *err)
{
	static const uint8_t zeroes[ENTRY_BYTES];
	BfiRocketKeyFile *f = c->file;
	const uint8_t *p;

	*found = false;
	if (n_slots < 1 || n_slots > SLOTS_MAX)
		return BF_OK;
	f->n_slots = (int32_t) n_slots;
	if (entry_at(f, f->n_entries) > c->size)
		return BF_OK;
	BF_TRY(bfi_rocket_index_bytes(c->store, f->file, entry_at(f, 0), 2 * ENTRY_BYTES, &p, err));
	*found = memcmp(p, zeroes, ENTRY_BYTES) == 0 && bf_load32be(p + ENTRY_BYTES) != 0 &&
			 bf_load64be(p + ENTRY_BYTES + 4) == (uint64_t) f->first_position;
	return BF_OK;
}

static BfStatus
count_slots(Check *c, BfError *err)
{
	bool found = false;
	int64_t at = 0;

	BF_DATA(err, c->size % SLOT_BYTES == 0, -1, "the index has an odd size");
	if (c->size == DEFAULT_BYTES)
		BF_TRY(try_slots(c, DEFAULT_SLOTS, &found, err));
	if (found)
		return BF_OK;
	BF_TRY(pass_slots(c, &at, err));
	/* Entries reach to the end of the file. */
	at -= (ENTRY_BYTES - (c->size - at) % ENTRY_BYTES) % ENTRY_BYTES;
	for (int64_t i = 1; i <= SMALL_HASHES_MAX && !found; i++)
		BF_TRY(try_slots(c, (at - i * ENTRY_BYTES - HEADER_BYTES) / SLOT_BYTES, &found, err));
	BF_DATA(err, found, -1, "the first entry of the index is not to be found");
	return BF_OK;
}

static BfStatus
check_entries(Check *c, BfError *err)
{
	const BfiRocketKeyFile *f = c->file;
	int64_t end = entry_at(f, f->n_entries);
	int64_t position = 0;
	int32_t number = 1;
	int64_t n;

	for (int64_t at = entry_at(f, 1); at < end; at += n)
	{
		BF_TRY(read_piece(c, at, end, &n, err));
		for (const uint8_t *p = c->piece; p < c->piece + n; p += ENTRY_BYTES)
		{
			int32_t *slot = &c->slots[bf_load32be(p) % (uint32_t) f->n_slots];

			BF_DATA(err,
					(int32_t) bf_load32be(p + 16) == *slot &&
						(int64_t) bf_load64be(p + 4) >= position,
					at, "entry %d is out of order", number);
			position = (int64_t) bf_load64be(p + 4);
			*slot = number++;
		}
	}
	BF_ASSERT(number == f->n_entries);
	return BF_OK;
}

static BfStatus
check_slots(Check *c, BfError *err)
{
	const int32_t *slot = c->slots;
	int64_t end = entry_at(c->file, 0);
	int64_t n;

	for (int64_t at = HEADER_BYTES; at < end; at += n)
	{
		BF_TRY(read_piece(c, at, end, &n, err));
		for (const uint8_t *p = c->piece; p < c->piece + n; p += SLOT_BYTES, slot++)
		{
			int32_t newest = (int32_t) bf_load32be(p);

			if (newest != *slot)
				BF_TRY(pass_newer(c->store, c->file, &newest, err));
			BF_DATA(err, newest == *slot, at, "a slot has not its newest entry");
		}
	}
	BF_ASSERT(slot == c->slots + c->file->n_slots);
	return BF_OK;
}

static BfStatus
check(BfArena *a, BfRocketStore *s, BfiRocketKeyFile *f, BfError *err)
{
	Check c = {.store = s, .file = f};

	BF_TRY(bfi_rocket_use(s, &s->index, f->file, err));
	c.size = bf_source_size(s->index.source);
	BF_NEW_RAW(a, c.piece, PIECE_BYTES, err);
	BF_TRY(count_slots(&c, err));
	BF_NEW(a, c.slots, f->n_slots, err);
	BF_TRY(check_entries(&c, err));
	return check_slots(&c, err);
}

static bool
recall(BfStash *checked, const BfStashKey *key, Verdict *v)
{
	return checked != NULL && bf_stash_get(checked, key, 0, v, sizeof *v) == sizeof *v;
}

static void
remember(BfStash *checked, const BfStashKey *key, const Verdict *v)
{
	BfView value = {(const uint8_t *) v, sizeof *v};

	if (checked != NULL)
		bf_stash_put(checked, key, &value, 1);
}

BfStatus
bfi_rocket_key_check(BfRocketStore *s, BfiRocketKeyFile *f, BfStash *checked, BfError *err)
{
	const BfHost *h = bf_arena_host(s->arena);
	BfView path = {(const uint8_t *) f->file->path, (uint32_t) strlen(f->file->path)};
	int32_t growth = f->n_entries / GROWTH_ENTRIES;
	BfStashKey as_it_is, as_it_grows;
	BfPathInfo info;
	Verdict v;

	BF_TRY(h->stat(h, f->file->path, &info, err));
	as_it_is =
		(BfStashKey){path, {(int64_t) info.inode, info.mtime_us, info.ctime_us, f->n_entries}};
	as_it_grows = (BfStashKey){path, {(int64_t) info.inode, f->first_ms, info.size, -growth}};
	if (!recall(checked, &as_it_is, &v) &&
		!(growth > 0 && recall(checked, &as_it_grows, &v) && v.n_entries < f->n_entries))
	{
		BfArena *a = bf_arena_new(h, "slots of an index", (size_t) 2 * SLOTS_MAX * SLOT_BYTES);
		BfStatus status;

		if (a == NULL)
			return bf_arena_fail(s->arena, 0, err);
		status = check(a, s, f, err);
		bf_arena_free(a);
		if (status != BF_OK && status != BF_ERR_CORRUPT)
			return status;
		v = (Verdict){status == BF_OK ? f->n_slots : 0, f->n_entries};
		remember(checked, &as_it_is, &v);
		BF_TRY(status);
		if (growth > 0)
			remember(checked, &as_it_grows, &v);
	}
	BF_DATA(err, v.n_slots > 0, -1, "the index was found to be damaged");
	f->n_slots = v.n_slots;
	f->n_entries = v.n_entries;
	return BF_OK;
}
