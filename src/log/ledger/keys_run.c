/*
 * Runs of a key index: reading their heads, looking hashes up, making them; see keys.h.
 */
#include "log/ledger/keys_internal.h"

#include "base/sort.h"

#define MAGIC "BFK1"
#define ENTRY_BITS 20
#define RUNS_MAX 4096
/* Where more than one in so many entries are found, and more than a few, reading all is quicker. */
#define FOUND_ONE_IN 8
#define FOUND_FEW 64
#define DIGIT_BITS 10

_Static_assert(BF_KEY_HASH_BITS + ENTRY_BITS == 8 * BFI_KEY_SLOT_BYTES &&
				   BFI_KEY_RUN_ENTRIES_MAX == 1 << ENTRY_BITS,
			   "a slot has a hash and any entry of a run");

static uint32_t
hash_of(uint64_t slot)
{
	return (uint32_t) (slot >> ENTRY_BITS);
}

static int32_t
entry_of(uint64_t slot)
{
	return (int32_t) (slot & (BFI_KEY_RUN_ENTRIES_MAX - 1));
}

static int32_t
pages_for(int32_t n_slots)
{
	return (n_slots + BFI_KEY_PAGE_SLOTS - 1) / BFI_KEY_PAGE_SLOTS;
}

static int32_t
slots_in_page(int32_t n_slots, int32_t page)
{
	int32_t left = n_slots - page * BFI_KEY_PAGE_SLOTS;

	BF_ASSERT(left > 0);
	return left < BFI_KEY_PAGE_SLOTS ? left : BFI_KEY_PAGE_SLOTS;
}

/* Without its checksum. */
static size_t
head_bytes(int32_t n_pages)
{
	return BFI_KEY_HEAD_BYTES + 4 * (size_t) n_pages;
}

static size_t
run_bytes(int32_t n_slots)
{
	int32_t n_pages = pages_for(n_slots);

	return head_bytes(n_pages) + 4 + (size_t) n_slots * BFI_KEY_SLOT_BYTES + 4 * (size_t) n_pages;
}

/* A page of another run, or of another place in this one, has another. */
static uint32_t
page_crc(const uint8_t *head_crc, int32_t page, const uint8_t *slots, size_t n)
{
	uint8_t whose[8];

	memcpy(whose, head_crc, 4);
	bf_store32be(whose + 4, (uint32_t) page);
	return bf_crc32c_extend(bf_crc32c(whose, sizeof whose), slots, n);
}

static int64_t
entries_of(const BfiKeyRun *r)
{
	return r->entries.last - r->entries.first + 1;
}

bool
bfi_keys_spared(BfStatus status)
{
	return status == BF_ERR_CORRUPT || status == BF_ERR_NOTFOUND || status == BF_ERR_IO;
}

BfStatus
bfi_keys_read(void *source, int64_t position, uint8_t *to, size_t n, BfError *err)
{
	const uint8_t *p;

	BF_TRY(bf_source_peek(source, position, n, &p, err));
	memcpy(to, p, n);
	return BF_OK;
}

/* ---- heads ---- */

static BfStatus
read_bytes(const BfiKeyIndex *ix, int64_t position, uint8_t *to, size_t n, BfError *err)
{
	BF_DATA(err, (int64_t) n <= ix->store.size - position, position, "the key index is cut off");
	ix->stats->bytes += (int64_t) n;
	return ix->store.read(ix->store.arg, position, to, n, err);
}

static BfStatus
read_head(BfArena *a, const BfiKeyIndex *ix, int64_t position, int64_t first, BfiKeyRun *r,
		  BfError *err)
{
	uint8_t fixed[BFI_KEY_HEAD_BYTES];
	uint32_t n_entries, n_slots;
	uint8_t *head;
	size_t len;

	BF_TRY(read_bytes(ix, position, fixed, sizeof fixed, err));
	n_entries = bf_load32be(fixed + 16);
	n_slots = bf_load32be(fixed + 20);
	BF_DATA(err,
			memcmp(fixed, MAGIC, 4) == 0 && (int64_t) bf_load64be(fixed + 8) == first &&
				n_entries > 0 && n_entries <= BFI_KEY_RUN_ENTRIES_MAX && n_slots <= n_entries &&
				first <= BF_ENTRY_MAX - n_entries &&
				(int64_t) run_bytes((int32_t) n_slots) <= ix->store.size - position,
			position, "no run of a key index begins with entry %lld", (long long) first);
	len = head_bytes(pages_for((int32_t) n_slots));
	BF_NEW_RAW(a, head, len + 4, err);
	memcpy(head, fixed, sizeof fixed);
	BF_TRY(read_bytes(ix, position + BFI_KEY_HEAD_BYTES, head + sizeof fixed,
					  len + 4 - sizeof fixed, err));
	ix->stats->pages += (int64_t) (len / BF_INDEX_PAGE_BYTES) + 1;
	BF_DATA(err, bf_crc32c(head, len) == bf_load32be(head + len), position,
			"the checksum of a run's head is wrong");
	*r = (BfiKeyRun){.position = position,
					 .end = position + (int64_t) run_bytes((int32_t) n_slots),
					 .field_id = (int32_t) bf_load32be(head + 4),
					 .entries = {first, first + n_entries - 1},
					 .n_slots = (int32_t) n_slots,
					 .n_pages = pages_for((int32_t) n_slots),
					 .last_batch = {(int64_t) bf_load64be(head + 24), bf_load32be(head + 32)},
					 .head = head};
	return BF_OK;
}

BfStatus
bfi_keys_open(BfArena *a, const BfKeyStore *store, int64_t first, BfIndexStats *stats,
			  BfiKeyIndex *out, BfError *err)
{
	BfiKeyRun r = {.entries.last = first - 1};
	BfBuffer *runs;

	BF_ASSERT(first >= 0 && store->size >= 0);
	*out = (BfiKeyIndex){.store = *store, .stats = stats};
	BF_TRY(bf_buffer_new(a, RUNS_MAX * sizeof r, &runs, err));
	for (; r.end < store->size && out->n < RUNS_MAX; out->n++)
	{
		BfStatus status = read_head(a, out, r.end, r.entries.last + 1, &r, err);

		if (bfi_keys_spared(status))
			break;
		BF_TRY(status);
		BF_TRY(bf_buffer_append(runs, &r, sizeof r, err));
	}
	out->runs = (BfiKeyRun *) (void *) runs->data;
	return BF_OK;
}

/* ---- pages ---- */

typedef struct Page
{
	int32_t number; /* -1 = none was read */
	int32_t n;
	uint8_t bytes[BF_INDEX_PAGE_BYTES];
} Page;

static uint64_t
slot_at(const Page *p, int32_t i)
{
	const uint8_t *slot = p->bytes + i * BFI_KEY_SLOT_BYTES;

	return (uint64_t) bf_load16be(slot) << 32 | bf_load32be(slot + 2);
}

static uint32_t
first_hash(const BfiKeyRun *r, int32_t page)
{
	return bf_load32be(r->head + head_bytes(page));
}

static BfStatus
read_page(const BfiKeyIndex *ix, const BfiKeyRun *r, int32_t number, Page *p, BfError *err)
{
	size_t head = head_bytes(r->n_pages);
	int64_t position = r->position + (int64_t) head + 4 + (int64_t) number * BF_INDEX_PAGE_BYTES;
	size_t len;

	BF_ASSERT(number >= 0 && number < r->n_pages);
	if (p->number == number)
		return BF_OK;
	p->number = number;
	p->n = slots_in_page(r->n_slots, number);
	len = (size_t) p->n * BFI_KEY_SLOT_BYTES;
	BF_TRY(read_bytes(ix, position, p->bytes, len + 4, err));
	ix->stats->pages++;
	BF_DATA(err, page_crc(r->head + head, number, p->bytes, len) == bf_load32be(p->bytes + len),
			position, "the checksum of a page of a key index is wrong");
	return BF_OK;
}

/* ---- looking up ---- */

/* Appends the entries that have the hash, as ranges. */
static BfStatus
find(const BfiKeyIndex *ix, const BfiKeyRun *r, uint32_t hash, Page *p, BfBuffer *found,
	 BfError *err)
{
	int32_t page, at;

	ix->stats->probes++;
	BF_SEARCH(int32_t, page, r->n_pages, i, first_hash(r, i) < hash);
	for (page -= page > 0; page < r->n_pages && first_hash(r, page) <= hash; page++)
	{
		BF_TRY(read_page(ix, r, page, p, err));
		BF_SEARCH(int32_t, at, p->n, i, hash_of(slot_at(p, i)) < hash);
		for (; at < p->n && hash_of(slot_at(p, at)) == hash; at++)
		{
			int64_t entry = entry_of(slot_at(p, at));

			BF_DATA(err, entry < entries_of(r), r->position, "a slot names no entry of its run");
			entry += r->entries.first;
			ix->stats->slots++;
			BF_TRY(bf_buffer_append(found, &(BfRange){entry, entry}, sizeof(BfRange), err));
		}
	}
	return BF_OK;
}

/* BF_ERR_LIMIT: too many were found. */
static BfStatus
narrow_by_run(BfArena *a, const BfiKeyIndex *ix, const BfiKeyRun *r, const BfKeyLookup *lookup,
			  BfBuffer *found, BfRangeSet *ranges, BfError *err)
{
	BfRange entries = r->entries;
	const BfRangeSet all = {1, &entries};
	BfRangeSet some, others, left;
	Page page;

	if (r->field_id != lookup->field_id || !bf_rangeset_overlaps(ranges, &all))
		return BF_OK;
	page.number = -1;
	for (int32_t i = 0; i < lookup->n; i++)
	{
		BF_ASSERT(i == 0 || lookup->hashes[i - 1] < lookup->hashes[i]);
		BF_TRY(bf_check_cancel(found->host, err));
		BF_TRY(find(ix, r, lookup->hashes[i], &page, found, err));
	}
	BF_TRY(bf_rangeset_make(a, (const BfRange *) (const void *) found->data,
							(int32_t) (found->len / sizeof(BfRange)), &some, err));
	BF_TRY(bf_rangeset_subtract(a, &all, &some, &others, err));
	BF_TRY(bf_rangeset_subtract(a, ranges, &others, &left, err));
	*ranges = left;
	return BF_OK;
}

BfStatus
bfi_keys_narrow(BfArena *a, const BfiKeyIndex *ix, const BfKeyLookup *lookup, BfRangeSet *ranges,
				BfError *err)
{
	/* Whoever leaves out more must find room for the pieces. */
	for (int32_t i = 0; i < ix->n && ranges->n < BF_RANGESET_RANGES_MAX / 4; i++)
	{
		size_t most = (size_t) entries_of(&ix->runs[i]) / FOUND_ONE_IN + FOUND_FEW;
		BfBuffer found;
		BfStatus status;

		bf_buffer_init(&found, bf_arena_host(a), most * sizeof(BfRange));
		status = narrow_by_run(a, ix, &ix->runs[i], lookup, &found, ranges, err);
		bf_buffer_free(&found);
		if (!bfi_keys_spared(status) && status != BF_ERR_LIMIT)
			BF_TRY(status);
	}
	return BF_OK;
}

/* ---- making ---- */

BfStatus
bfi_key_maker_init(BfArena *a, const BfKeyHasher *hasher, int64_t first, BfiKeyMaker *out,
				   BfError *err)
{
	*out = (BfiKeyMaker){.hasher = hasher, .first = first};
	BF_TRY(bf_buffer_new(a, BFI_KEY_RUN_ENTRIES_MAX * sizeof(uint64_t), &out->slots, err));
	return bf_buffer_new(a, BFI_KEY_RUN_ENTRIES_MAX * sizeof(uint64_t), &out->spare, err);
}

static void
put_slot(BfiKeyMaker *m, uint64_t slot)
{
	BF_ASSERT(m->slots->cap - m->slots->len >= sizeof slot);
	memcpy(m->slots->data + m->slots->len, &slot, sizeof slot);
	m->slots->len += sizeof slot;
}

BfStatus
bfi_key_maker_add(BfiKeyMaker *m, const BfView *rows, int32_t n, BfError *err)
{
	uint32_t hashes[BF_KEY_ROWS_AT_ONCE];

	BF_ASSERT(n > 0 && n <= BF_KEY_ROWS_AT_ONCE && n <= BFI_KEY_RUN_ENTRIES_MAX - m->n_entries);
	BF_TRY(m->hasher->hash(m->hasher->arg, rows, n, hashes, err));
	BF_TRY(bf_buffer_reserve(m->slots, (size_t) n * sizeof(uint64_t), err));
	for (int32_t i = 0; i < n; i++)
		if (hashes[i] != BF_KEY_NULL)
			put_slot(m, (uint64_t) hashes[i] << ENTRY_BITS | (uint32_t) (m->n_entries + i));
	m->n_entries += n;
	return BF_OK;
}

BfStatus
bfi_key_maker_take(BfiKeyMaker *m, const BfiKeyIndex *ix, const BfiKeyRun *run, BfError *err)
{
	Page p;

	BF_ASSERT(run->entries.first == m->first + m->n_entries);
	BF_ASSERT(entries_of(run) <= BFI_KEY_RUN_ENTRIES_MAX - m->n_entries);
	BF_TRY(bf_buffer_reserve(m->slots, (size_t) run->n_slots * sizeof(uint64_t), err));
	p.number = -1;
	for (int32_t page = 0; page < run->n_pages; page++)
	{
		BF_TRY(bf_check_cancel(m->slots->host, err));
		BF_TRY(read_page(ix, run, page, &p, err));
		for (int32_t i = 0; i < p.n; i++)
			put_slot(m, slot_at(&p, i) + (uint32_t) m->n_entries);
	}
	m->n_entries += (int32_t) entries_of(run);
	return BF_OK;
}

/* By their hashes, a digit at a time from the lowest; returns the array that has them so. */
static const uint64_t *
sort_slots(uint64_t *from, uint64_t *to, int32_t n)
{
	for (int shift = ENTRY_BITS; shift < 8 * BFI_KEY_SLOT_BYTES; shift += DIGIT_BITS)
	{
		const uint64_t mask = (1 << DIGIT_BITS) - 1;
		int32_t at[(1 << DIGIT_BITS) + 1] = {0};
		uint64_t *sorted = to;

		for (int32_t i = 0; i < n; i++)
			at[(from[i] >> shift & mask) + 1]++;
		for (uint64_t digit = 0; digit < mask; digit++)
			at[digit + 1] += at[digit];
		for (int32_t i = 0; i < n; i++)
			to[at[from[i] >> shift & mask]++] = from[i];
		to = from;
		from = sorted;
	}
	return from;
}

static void
write_head(const BfiKeyMaker *m, const uint64_t *slots, int32_t n, BfiKeyStamp last_batch,
		   uint8_t *p)
{
	size_t len = head_bytes(pages_for(n));

	memcpy(p, MAGIC, 4);
	bf_store32be(p + 4, (uint32_t) m->hasher->field_id);
	bf_store64be(p + 8, (uint64_t) m->first);
	bf_store32be(p + 16, (uint32_t) m->n_entries);
	bf_store32be(p + 20, (uint32_t) n);
	bf_store64be(p + 24, (uint64_t) last_batch.position);
	bf_store32be(p + 32, last_batch.crc);
	for (int32_t page = 0; page < pages_for(n); page++)
		bf_store32be(p + head_bytes(page), hash_of(slots[page * BFI_KEY_PAGE_SLOTS]));
	bf_store32be(p + len, bf_crc32c(p, len));
}

BfStatus
bfi_key_maker_finish(BfiKeyMaker *m, BfiKeyStamp last_batch, BfBuffer *out, BfError *err)
{
	const int32_t n = (int32_t) (m->slots->len / sizeof(uint64_t));
	const uint64_t *slots;
	uint8_t *head_crc, *p;

	BF_ASSERT(m->n_entries > 0 && n <= m->n_entries);
	BF_TRY(bf_buffer_reserve(m->spare, m->slots->len, err));
	BF_TRY(bf_buffer_reserve(out, run_bytes(n), err));
	slots =
		sort_slots((uint64_t *) (void *) m->slots->data, (uint64_t *) (void *) m->spare->data, n);
	write_head(m, slots, n, last_batch, out->data + out->len);
	head_crc = out->data + out->len + head_bytes(pages_for(n));
	p = head_crc + 4;
	for (int32_t page = 0; page < pages_for(n); page++, p += 4)
	{
		const uint8_t *start = p;

		for (int32_t i = slots_in_page(n, page); i > 0; i--, slots++, p += BFI_KEY_SLOT_BYTES)
		{
			bf_store16be(p, (uint16_t) (*slots >> 32));
			bf_store32be(p + 2, (uint32_t) *slots);
		}
		bf_store32be(p, page_crc(head_crc, page, start, (size_t) (p - start)));
	}
	out->len += run_bytes(n);
	BF_ASSERT(p == out->data + out->len);
	m->first += m->n_entries;
	m->n_entries = 0;
	m->slots->len = 0;
	return BF_OK;
}
