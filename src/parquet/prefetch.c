/*
 * Prefetches the bytes of a remote file that a scan is about to read. Prefetching never changes the
 * result. If a range cannot be determined, the reader fetches it later or reports the error. What
 * the page cache has is left out, because the scan would never take it.
 */
#include "parquet/internal.h"

/* Columns are read side by side. A row group is announced in rounds of about this size, each with
 * a slice of every column, so that a bounded fetcher holds the beginning of all of them. */
#define ROUND_BYTES ((int64_t) 16 << 20)
/* Page headers have no length, and are read with some bytes to spare. */
#define HEADER_SLACK 1024
#define RANGES_MAX 64

/* Ranges that are handed over together, so that neighbours can become one request. */
typedef struct Ranges
{
	BfSource *source;
	BfStoreRange items[RANGES_MAX];
	int32_t n;
	int64_t bytes;
} Ranges;

static int64_t
flush(Ranges *r)
{
	bf_source_announce(r->source, r->items, r->n);
	r->n = 0;
	return r->bytes;
}

static void
add(Ranges *r, int64_t pos, int64_t len)
{
	if (pos < 0 || len <= 0 || pos >= bf_source_size(r->source))
		return;
	if (r->n == RANGES_MAX)
		(void) flush(r);
	len = len < bf_source_size(r->source) - pos ? len : bf_source_size(r->source) - pos;
	r->items[r->n++] = (BfStoreRange){pos, len};
	r->bytes += len;
}

static bool
find_chunk(const BfParquetFile *f, int32_t rg, int32_t leaf, BfiColumnChunk *chunk,
		   BfStoreRange *out)
{
	BfError ignored;
	int64_t end;

	if (bfi_chunk_meta(f, rg, leaf, chunk, &ignored) != BF_OK || chunk->meta.n_values == 0 ||
		!bfi_chunk_bytes(f, chunk, &out->pos, &end))
		return false;
	out->len = end - out->pos;
	return true;
}

/* Cuts the cached pages off the beginning of a range. False: nothing is left. */
static bool
cut_cached(const BfiLeaves *l, int32_t rg, int32_t leaf, BfStoreRange *pages)
{
	const int64_t cached = bfi_cached_bytes(l, rg, leaf, pages->pos, pages->len);

	*pages = (BfStoreRange){pages->pos + cached, pages->len - cached};
	return cached == 0 || pages->len > 0;
}

bool
bf_parquet_is_remote(const BfParquetFile *f)
{
	return bf_source_is_remote(f->source);
}

int64_t
bfi_chunks_bytes(const BfiLeaves *l, int32_t rg)
{
	int64_t bytes = 0;

	for (int32_t i = 0; i < l->n; i++)
	{
		BfiColumnChunk chunk;
		BfStoreRange all;

		if (find_chunk(l->file, rg, l->leaves[i], &chunk, &all))
			bytes += all.len;
	}
	return bytes;
}

void
bfi_announce_chunks(const BfiLeaves *l, int32_t rg)
{
	int64_t rounds = bfi_chunks_bytes(l, rg) / ROUND_BYTES + 1;
	Ranges r = {.source = l->file->source};

	for (int64_t k = 0; k < rounds; k++)
		for (int32_t i = 0; i < l->n; i++)
		{
			BfiColumnChunk chunk;
			BfStoreRange all;
			int64_t slice;

			if (!find_chunk(l->file, rg, l->leaves[i], &chunk, &all) ||
				!cut_cached(l, rg, l->leaves[i], &all))
				continue;
			slice = all.len / rounds;
			add(&r, all.pos + k * slice,
				k + 1 < rounds ? slice : all.len - k * slice + BFI_CHUNK_END_SLACK);
		}
	(void) flush(&r);
}

typedef struct Chunk
{
	const BfiLeaves *of;
	int32_t rg;
	int32_t leaf;
	BfStoreRange bytes;
} Chunk;

static void
add_uncached(Ranges *r, const Chunk *c, BfStoreRange pages, int64_t slack)
{
	if (cut_cached(c->of, c->rg, c->leaf, &pages))
		add(r, pages.pos, pages.len + slack);
}

static void
add_pages(Ranges *r, const BfiOffsetIndex *index, const Chunk *c, const BfRangeSet *rows)
{
	int32_t done = -1;

	/* The dictionary. */
	add_uncached(r, c, (BfStoreRange){c->bytes.pos, index->pages[0].offset - c->bytes.pos},
				 HEADER_SLACK);
	for (int32_t i = 0; i < rows->n; i++)
	{
		int32_t first = bfi_offset_index_find(index, rows->ranges[i].first);
		int32_t last = bfi_offset_index_find(index, rows->ranges[i].last);

		first = first > done ? first : done + 1;
		if (first > last)
			continue;
		add_uncached(r, c,
					 (BfStoreRange){index->pages[first].offset, index->pages[last].offset +
																	index->pages[last].bytes -
																	index->pages[first].offset},
					 HEADER_SLACK);
		done = last;
	}
}

BfStatus
bfi_announce_pages(const BfiLeaves *l, BfArena *scratch, int32_t rg, const BfRangeSet *rows,
				   BfError *err)
{
	Ranges r = {.source = l->file->source};

	for (int32_t i = 0; i < l->n; i++)
	{
		Chunk c = {.of = l, .rg = rg, .leaf = l->leaves[i]};
		BfiOffsetIndex *index;
		BfiColumnChunk chunk;

		if (!find_chunk(l->file, rg, c.leaf, &chunk, &c.bytes))
			continue;
		BF_TRY(bfi_offset_index(l->file, scratch, rg, &chunk, &index, err));
		if (index != NULL)
			add_pages(&r, index, &c, rows);
		else
			add_uncached(&r, &c, c.bytes, BFI_CHUNK_END_SLACK);
	}
	(void) flush(&r);
	return BF_OK;
}

void
bfi_announce_offset_indexes(const BfiLeaves *l, int32_t rg)
{
	Ranges r = {.source = l->file->source};

	for (int32_t i = 0; i < l->n; i++)
	{
		BfiColumnChunk chunk;
		BfStoreRange all;

		if (find_chunk(l->file, rg, l->leaves[i], &chunk, &all) &&
			(chunk.seen & BFI_CC_OFFSET_INDEX) != 0 &&
			!bfi_cached_has_index(l, rg, l->leaves[i], all.pos))
			add(&r, chunk.offset_index_offset, chunk.offset_index_bytes);
	}
	(void) flush(&r);
}

int64_t
bf_parquet_announce_indexes(const BfParquetFile *f, int32_t rg, int32_t field, bool pages,
							bool bloom)
{
	int32_t leaf = f->tree.shapes[field].leaf;
	Ranges r = {.source = f->source};
	BfiColumnChunk chunk;
	BfStoreRange all;

	if (leaf < 0 || !find_chunk(f, rg, leaf, &chunk, &all))
		return 0;
	if (bloom && chunk.meta.bloom_offset > 0)
		add(&r, chunk.meta.bloom_offset,
			(chunk.meta.seen & BFI_CM_BLOOM_BYTES) != 0
				? (int64_t) chunk.meta.bloom_bytes + HEADER_SLACK
				: HEADER_SLACK);
	if (pages && (chunk.seen & BFI_CC_COLUMN_INDEX) != 0)
		add(&r, chunk.column_index_offset, chunk.column_index_bytes);
	if (pages && (chunk.seen & BFI_CC_OFFSET_INDEX) != 0)
		add(&r, chunk.offset_index_offset, chunk.offset_index_bytes);
	return flush(&r);
}

bool
bf_parquet_has_many_values(const BfParquetFile *f, int32_t rg, int32_t field)
{
	int32_t leaf = f->tree.shapes[field].leaf;
	BfiColumnChunk chunk;
	BfStoreRange all;

	return leaf >= 0 && find_chunk(f, rg, leaf, &chunk, &all) &&
		   !bfi_chunk_is_dictionary(&chunk.meta) &&
		   ((chunk.seen & BFI_CC_COLUMN_INDEX) != 0 || chunk.meta.bloom_offset > 0);
}
