/*
 * A file's pages and offset indexes in the page cache (io/page_cache.h).
 *
 * A cached page has its decoded header as the head. Its body is its levels and its values, which
 * are decompressed, and in a direct form (encoding/direct.h) if they have one.
 *
 * The key has the row group and the leaf, because a bad footer can put two chunks in one place. It
 * also says whether the page's checksum was verified. An offset index stands under the negated
 * start of its chunk, where no page can be.
 */
#include "parquet/internal.h"

#define DIRECT_ARENA_BYTES_MAX ((size_t) 64 << 20)

_Static_assert(BFI_SLACK <= BF_PAGE_SLACK, "decoders read a cached page in place");

void
bf_parquet_set_identity(BfParquetFile *f, BfView identity)
{
	f->identity = identity;
}

BfView
bf_parquet_identity(const BfParquetFile *f)
{
	return f->identity;
}

void
bf_parquet_cache_pages(BfParquetFile *f, BfPageAccess pages)
{
	f->pages = f->identity.len > 0 ? pages : (BfPageAccess){0};
}

BfStatus
bfi_cached_init(BfArena *a, BfiColumn *c, BfError *err)
{
	BfPageCache *cache = c->file->pages.cache;

	if (cache == NULL)
		return BF_OK;
	BF_TRY(bf_page_pin_new(a, cache, &c->cached.page_pin, err));
	BF_TRY(bf_page_pin_new(a, cache, &c->cached.dictionary_pin, err));
	return bf_page_pin_new(a, cache, &c->cached.index_pin, err);
}

static BfStashKey
key_in_file(const BfParquetFile *f, int32_t rg, int32_t leaf, int64_t at)
{
	return (BfStashKey){f->identity, {at, f->is_of_members ? -1 : rg, leaf, f->limits.verify_crc}};
}

static BfStashKey
key_of(const BfiColumn *c, int64_t at)
{
	return key_in_file(c->file, c->chunk.rg, c->leaf_index, at);
}

static bool
uses_cache(const BfiColumn *c)
{
	return c->cached.page_pin != NULL && c->file->pages.cache != NULL;
}

/* ---- pages ---- */

void
bfi_cached_find(BfiColumn *c)
{
	const BfStashKey key = key_of(c, c->page.at);

	c->cached.is_found = uses_cache(c) && bf_page_find(c->cached.page_pin, &key, &c->cached.head,
													   sizeof c->cached.head);
}

void
bfi_cached_fetch(BfiColumn *c)
{
	BfPagePin *pin = c->cached.page_pin;

	c->cached.bytes = bf_page_body(pin);
	c->cached.is_found = c->cached.bytes.ptr != NULL;
	c->shared->counters->pages_shared += c->cached.is_found;
	if (!c->cached.is_found || c->cached.head.header.type != BFI_PAGE_DICTIONARY)
		return;
	c->cached.page_pin = c->cached.dictionary_pin;
	c->cached.dictionary_pin = pin;
}

typedef struct Offer
{
	BfPageValue value; /* first: it stands for the whole */
	const BfiColumn *column;
	BfiCachedHead head;
	BfArena *arena; /* owned; NULL until the page is admitted */
} Offer;

/* Values that cannot be decoded stay as they are, and fail when they are read. */
static void
make_direct(BfPageValue *value)
{
	Offer *o = (Offer *) value;
	const BfiColumn *c = o->column;
	const BfiPageHeader *h = &o->head.header;
	const bool is_dictionary = h->type == BFI_PAGE_DICTIONARY;
	const bool has_integers = c->leaf->storage == BF_STORE_I32 || c->leaf->storage == BF_STORE_I64;
	BfError ignored = {0};
	BfiDirectSource source = {c->leaf->physical, c->leaf->width,
							  c->page.encoding,	 c->page.n_values,
							  value->body[1],	 has_integers ? &c->values.dict : NULL};

	if (c->values.carry_previous || (is_dictionary && c->leaf->physical != BFI_BYTE_ARRAY))
		return;
	if (is_dictionary)
	{
		source.encoding = BFI_PLAIN;
		source.n = h->dictionary.n_values;
	}
	o->arena = bf_arena_new(bf_arena_host(c->batch.arena), "cached page", DIRECT_ARENA_BYTES_MAX);
	if (o->arena != NULL &&
		bfi_direct_make(o->arena, &source, &o->head.direct, &value->body[1], &ignored) != BF_OK)
		BF_ASSERT(o->head.direct.form == BFI_DIRECT_NONE);
}

void
bfi_cached_offer(const BfiColumn *c, const BfiPageHeader *h, size_t header_bytes, BfView levels,
				 BfView values)
{
	const BfStashKey key = key_of(c, c->page.at);
	Offer o = {.column = c, .head = {*h, c->page.n_values, .header_bytes = header_bytes}};

	if (!uses_cache(c) || c->cached.is_found)
		return;
	o.value = (BfPageValue){&o.head, sizeof o.head, {levels, values}, .rewrite = make_direct};
	bf_page_offer(&c->file->pages, &key, &o.value);
	bf_arena_free(o.arena);
}

/* ---- offset indexes: the number of pages, their locations, and their n + 1 first rows ---- */

static BfStatus
find_index(BfiColumn *c, const BfStashKey *key, BfError *err)
{
	const uint8_t *body = NULL;
	BfiOffsetIndex *index;
	int32_t n;

	if (bf_page_find(c->cached.index_pin, key, &n, sizeof n))
		body = bf_page_body(c->cached.index_pin).ptr;
	if (body == NULL)
		return BF_OK;
	BF_NEW(c->shared->index_arena, index, 1, err);
	index->n = n;
	index->pages = (const void *) body;
	index->first_row = (const void *) (index->pages + n);
	c->chunk.index = index;
	return BF_OK;
}

static void
offer_index(const BfiColumn *c, const BfStashKey *key)
{
	const BfiOffsetIndex *index = c->chunk.index;
	const BfView pages = {(const uint8_t *) index->pages,
						  (uint32_t) ((size_t) index->n * sizeof *index->pages)};
	const BfView rows = {(const uint8_t *) index->first_row,
						 (uint32_t) ((size_t) (index->n + 1) * sizeof *index->first_row)};

	bf_page_offer(&c->file->pages, key,
				  &(BfPageValue){&index->n, sizeof index->n, .body = {pages, rows}});
}

BfStatus
bfi_cached_offset_index(BfiColumn *c, BfError *err)
{
	const BfStashKey key = key_of(c, -c->chunk.start);
	const bool is_cached = uses_cache(c) && c->chunk.start > 0;
	BfiColumnChunk chunk;

	BF_ASSERT(c->chunk.index == NULL);
	if (is_cached)
		BF_TRY(find_index(c, &key, err));
	if (c->chunk.index != NULL)
		return BF_OK;
	BF_TRY(bfi_chunk_meta(c->file, c->chunk.rg, c->leaf_index, &chunk, err));
	BF_TRY(bfi_offset_index(c->file, c->shared->index_arena, c->chunk.rg, &chunk, &c->chunk.index,
							err));
	if (is_cached && c->chunk.index != NULL)
		offer_index(c, &key);
	return BF_OK;
}

/* ---- what need not be fetched ---- */

int64_t
bfi_cached_bytes(const BfiLeaves *l, int32_t rg, int32_t leaf, int64_t at, int64_t bytes_max)
{
	int64_t bytes = 0;

	while (l->pin != NULL && bytes < bytes_max)
	{
		const BfStashKey key = key_in_file(l->file, rg, leaf, at + bytes);
		BfiCachedHead head;

		if (!bf_page_find(l->pin, &key, &head, sizeof head))
			break;
		bytes += (int64_t) head.header_bytes + head.header.compressed_bytes;
	}
	return bytes;
}

bool
bfi_cached_has_index(const BfiLeaves *l, int32_t rg, int32_t leaf, int64_t chunk_start)
{
	const BfStashKey key = key_in_file(l->file, rg, leaf, -chunk_start);
	int32_t n;

	return l->pin != NULL && bf_page_find(l->pin, &key, &n, sizeof n);
}
