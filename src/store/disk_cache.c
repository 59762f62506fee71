/*
 * store/disk_cache.c: see disk_cache.h.
 */
#include "store/disk_cache.h"

#include "base/map.h"
#include "net/http/digest.h"

#define PAGE_BYTES 4096
#define SLOTS (PAGE_BYTES / sizeof(Slot))
#define INDEX_PART 256
#define REGION_BYTES (INT64_C(1) << 20)
#define BLOCK_BYTES 8192
#define BLOCKS_MAX (REGION_BYTES / BLOCK_BYTES)
/* It changes with the layout. */
#define HEADER_SEED UINT64_C(0x6266636163686531)

typedef struct Header
{
	int64_t bytes_max;
	int64_t head;
	uint64_t checksum;
} Header;

typedef struct Slot
{
	uint64_t tag;
	int64_t size;
	int64_t place;
	uint32_t start;
	uint32_t len; /* 0: the slot is free */
} Slot;

_Static_assert(sizeof(Header) == 24, "the layout of the file");
_Static_assert(sizeof(Slot) == 32, "the layout of the file");

BfStatus
bf_cache_of(BfArena *a, const BfFileRef *ref, BfCached *out, BfError *err)
{
	const BfStore *store = ref->store;
	bool has_version = ref->version != NULL && ref->version[0] != '\0';
	uint8_t digest[BF_SHA256_BYTES];
	const char *name;

	*out = (BfCached){0};
	if (store->host->cache == NULL || store->host->cache_bytes_max == 0 ||
		store->config.principal == NULL || !(ref->immutable || has_version))
		return BF_OK;
	BF_TRY_PTR(a, name,
			   bf_arena_printf(a, "%s %zu %s %s", store->config.principal, strlen(ref->uri),
							   ref->uri, ref->immutable ? "" : ref->version),
			   err);
	BF_TRY(bf_digest_sha256(store->host->net, bf_http_text(name), digest, err));
	*out = (BfCached){
		.file = store->host->cache, .bytes_max = store->host->cache_bytes_max, .size = ref->size};
	memcpy(out->key, digest, sizeof out->key);
	return BF_OK;
}

static int64_t
n_buckets(const BfCached *c)
{
	return c->bytes_max / INDEX_PART / PAGE_BYTES + 1;
}

static int64_t
ring_start(const BfCached *c)
{
	return PAGE_BYTES * (1 + n_buckets(c));
}

static int64_t
ring_bytes(const BfCached *c)
{
	return c->bytes_max - ring_start(c);
}

static bool
is_on(const BfCached *c)
{
	return c->file != NULL && ring_bytes(c) > 0;
}

static uint64_t
tag_of(const BfCached *c, int64_t pos)
{
	int64_t region = pos / REGION_BYTES;

	return bf_hash(c->key[0], &region, sizeof region);
}

static int64_t
bucket_at(const BfCached *c, uint64_t tag)
{
	return PAGE_BYTES * (1 + (int64_t) (tag % (uint64_t) n_buckets(c)));
}

static int64_t
sums_bytes(int64_t len)
{
	return (len + BLOCK_BYTES - 1) / BLOCK_BYTES * (int64_t) sizeof(uint64_t);
}

static uint64_t
block_checksum(const BfCached *c, int64_t pos, const uint8_t *bytes, size_t n)
{
	int64_t where[2] = {c->size, pos};

	return bf_hash(bf_hash(c->key[1], where, sizeof where), bytes, n);
}

static bool
read_head(const BfCached *c, int64_t *head)
{
	Header h;

	if (!c->file->read(c->file, 0, &h, sizeof h) || h.bytes_max != c->bytes_max || h.head < 0 ||
		h.head > INT64_MAX / 2 ||
		h.checksum != bf_hash(HEADER_SEED, &h, offsetof(Header, checksum)))
		return false;
	*head = h.head;
	return true;
}

static bool
is_alive(const BfCached *c, const Slot *s, int64_t head)
{
	return s->len > 0 && s->len <= REGION_BYTES && s->start <= REGION_BYTES - s->len &&
		   s->place >= 0 && s->place < head && head - s->place <= ring_bytes(c);
}

/* The newest record that has the byte, so that a record written again replaces a damaged one. With
 * the size unknown, that of any size. */
static bool
find(const BfCached *c, int64_t pos, Slot *out)
{
	uint64_t tag = tag_of(c, pos);
	uint32_t at = (uint32_t) (pos % REGION_BYTES);
	Slot slots[SLOTS];
	bool has_head = false;
	int64_t head = 0;

	*out = (Slot){.place = -1};
	/* A read that meets a write of the header can see half of it. */
	for (int i = 0; i < 2 && is_on(c) && !has_head; i++)
		has_head = read_head(c, &head);
	if (!has_head || !c->file->read(c->file, bucket_at(c, tag), slots, sizeof slots))
		return false;
	for (const Slot *s = slots; s < slots + SLOTS; s++)
		if (s->tag == tag && (s->size == c->size || c->size == BF_STORE_SIZE_UNKNOWN) &&
			is_alive(c, s, head) && at >= s->start && at - s->start < s->len &&
			s->place > out->place)
			*out = *s;
	return out->len > 0;
}

bool
bf_cache_has(const BfCached *c, BfStoreRange range)
{
	Slot s;

	for (int64_t pos = range.pos; pos < range.pos + range.len;
		 pos += s.start + s.len - pos % REGION_BYTES)
		if (!find(c, pos, &s))
			return false;
	return true;
}

typedef struct Record
{
	const BfCached *object;
	int64_t pos;	 /* in the object */
	int64_t data_at; /* in the file */
	uint64_t sums[BLOCKS_MAX];
} Record;

/* Of whole blocks, from `offset` in the record on. */
static bool
read_blocks(const Record *r, size_t offset, uint8_t *buf, size_t len)
{
	if (!r->object->file->read(r->object->file, r->data_at + (int64_t) offset, buf, len))
		return false;
	for (size_t at = 0; at < len; at += BLOCK_BYTES)
		if (r->sums[(offset + at) / BLOCK_BYTES] !=
			block_checksum(r->object, r->pos + (int64_t) (offset + at), buf + at,
						   len - at < BLOCK_BYTES ? len - at : BLOCK_BYTES))
			return false;
	return true;
}

/* Whole blocks go straight to the caller, and those at the ends through a buffer. */
static size_t
read_record(const BfCached *c, const Slot *s, int64_t pos, uint8_t *buf, size_t len)
{
	int64_t record_at = ring_start(c) + s->place % ring_bytes(c);
	size_t first = (size_t) (pos % REGION_BYTES) - s->start;
	size_t end = len < s->len - first ? first + len : s->len;
	size_t whole_end = end == s->len ? end : end - end % BLOCK_BYTES;
	uint8_t block[BLOCK_BYTES];
	Record r;

	r.object = c;
	r.pos = pos - (int64_t) first;
	r.data_at = record_at + sums_bytes(s->len);
	if (!c->file->read(c->file, record_at, r.sums, (size_t) sums_bytes(s->len)))
		return 0;
	for (size_t at = first, n; at < end; at += n)
	{
		size_t begin = at - at % BLOCK_BYTES;
		size_t block_len = s->len - begin < BLOCK_BYTES ? s->len - begin : BLOCK_BYTES;
		bool whole = at == begin && whole_end > at;

		n = (whole ? whole_end : begin + block_len < end ? begin + block_len : end) - at;
		if (whole ? !read_blocks(&r, at, buf + (at - first), n)
				  : !read_blocks(&r, begin, block, block_len))
			return 0;
		if (!whole)
			memcpy(buf + (at - first), block + (at - begin), n);
	}
	return end - first;
}

size_t
bf_cache_read(const BfCached *c, int64_t pos, uint8_t *buf, size_t len)
{
	size_t done = 0;
	Slot s;

	for (size_t n = 1; n > 0 && done < len && find(c, pos + (int64_t) done, &s); done += n)
		n = read_record(c, &s, pos + (int64_t) done, buf + done, len - done);
	return done;
}

int64_t
bf_cache_size(const BfCached *c)
{
	BfCached sized = *c;
	uint8_t byte;
	Slot s;

	sized.size = BF_STORE_SIZE_UNKNOWN;
	if (!find(&sized, 0, &s))
		return BF_STORE_SIZE_UNKNOWN;
	sized.size = s.size;
	return s.size > 0 && read_record(&sized, &s, 0, &byte, 1) == 1 ? s.size : BF_STORE_SIZE_UNKNOWN;
}

/* Under the lock. A damaged header, or one for another limit, empties the cache. */
static bool
allocate(const BfCached *c, int64_t bytes, int64_t *place)
{
	Header h = {.bytes_max = c->bytes_max};
	int64_t left;

	if (!read_head(c, &h.head) && !c->file->clear(c->file, ring_start(c)))
		return false;
	left = ring_bytes(c) - h.head % ring_bytes(c);
	*place = h.head + (bytes > left ? left : 0);
	h.head = *place + bytes;
	h.checksum = bf_hash(HEADER_SEED, &h, offsetof(Header, checksum));
	return c->file->write(c->file, 0, &h, sizeof h);
}

/* Under the lock. It takes a dead slot, or else the oldest. */
static void
enter(const BfCached *c, const Slot *entry)
{
	int64_t bucket = bucket_at(c, entry->tag);
	Slot slots[SLOTS];
	size_t chosen = 0;
	int64_t head;

	if (!read_head(c, &head))
		return;
	if (!c->file->read(c->file, bucket, slots, sizeof slots))
		memset(slots, 0, sizeof slots);
	for (size_t i = 1; i < SLOTS && is_alive(c, &slots[chosen], head); i++)
		if (!is_alive(c, &slots[i], head) || slots[i].place < slots[chosen].place)
			chosen = i;
	(void) c->file->write(c->file, bucket + (int64_t) (chosen * sizeof *entry), entry,
						  sizeof *entry);
}

static bool
put_record(const BfCached *c, int64_t pos, const uint8_t *bytes, uint32_t len)
{
	Slot slot = {tag_of(c, pos), c->size, 0, (uint32_t) (pos % REGION_BYTES), len};
	int64_t n_sums = sums_bytes(len);
	uint64_t sums[BLOCKS_MAX];
	bool has_place;
	int64_t at;

	if (n_sums + len > ring_bytes(c) || !c->file->lock(c->file))
		return false;
	has_place = allocate(c, n_sums + len, &slot.place);
	c->file->unlock(c->file);
	for (uint32_t i = 0; i < len; i += BLOCK_BYTES)
		sums[i / BLOCK_BYTES] =
			block_checksum(c, pos + i, bytes + i, len - i < BLOCK_BYTES ? len - i : BLOCK_BYTES);
	at = ring_start(c) + slot.place % ring_bytes(c);
	if (!has_place || !c->file->write(c->file, at, sums, (size_t) n_sums) ||
		!c->file->write(c->file, at + n_sums, bytes, len) || !c->file->lock(c->file))
		return false;
	enter(c, &slot);
	c->file->unlock(c->file);
	return true;
}

void
bf_cache_put(const BfCached *c, int64_t pos, BfView bytes)
{
	for (uint32_t done = 0, n; is_on(c) && done < bytes.len; done += n)
	{
		n = (uint32_t) (REGION_BYTES - (pos + done) % REGION_BYTES);
		n = bytes.len - done < n ? bytes.len - done : n;
		if (!put_record(c, pos + done, bytes.ptr + done, n))
			return;
	}
}
