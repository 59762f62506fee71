/*
 * Pages for the next scan: what bf_parquet_keep_pages has promised.
 *
 * A scan that stops within a row group leaves the dictionary and the page that each flat column is
 * in, decompressed. That is a copy per column and scan, and none for a scan that reads to the end.
 * Pages that were not compressed are not worth it, and those of nested columns are left alone.
 *
 * A stash (bf_parquet_share_pages) gets every page that was decompressed, in the same form.
 *
 * A scan of single rows leaves the offset indexes that it has decoded, because it reads one of them
 * for each page. Each is kept under the negated start of its chunk, where no page can be.
 *
 * A kept page is as good as the one in the file: whoever keeps it knows by the file's identity that
 * it is the same. Only its checksum may still have to be looked at.
 */
#include "parquet/internal.h"

/* Of an offset index that is kept. */
#define KEPT_PAGES_MAX (1 << 16)

_Static_assert(sizeof(BfiKeptPage) % 8 == 0, "bytes behind it are aligned");

void
bf_parquet_keep_pages(BfParquetFile *f, BfParquetKeeper *pages)
{
	BF_ASSERT(pages == NULL || (pages->find != NULL && pages->keep != NULL));
	f->pages = pages;
}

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
bf_parquet_share_pages(BfParquetFile *f, BfStash *stash)
{
	f->stash = f->identity.len > 0 ? stash : NULL;
}

static BfStashKey
key_of(const BfiColumn *c)
{
	return (BfStashKey){c->file->identity,
						{c->page.at, c->file->is_of_members ? -1 : c->chunk.rg, c->leaf_index,
						 c->file->limits.verify_crc}};
}

static const BfiKeptPage *
find_left(const BfiColumn *c)
{
	BfParquetKeeper *pages = c->file->pages;
	const BfiKeptPage *k = NULL;

	if (pages == NULL || c->chunk.codec == BF_CODEC_NONE || c->levels != NULL)
		return NULL;
	k = (const BfiKeptPage *) (const void *) pages->find(pages, c->shared->arena,
														 c->chunk.next_page);
	if (k == NULL || k->rg != c->chunk.rg || k->leaf != c->leaf_index ||
		(c->file->limits.verify_crc && !k->verified))
		return NULL;
	BF_ASSERT(k->header_bytes > 0 && k->header.uncompressed_bytes >= 0);
	return k;
}

const BfiKeptPage *
bfi_kept_find(BfiColumn *c)
{
	const BfiKeptPage *k = find_left(c);
	const BfStashKey key = key_of(c);

	BF_ASSERT(c->page.at == c->chunk.next_page);
	if (k != NULL || c->file->stash == NULL || c->chunk.codec == BF_CODEC_NONE)
		return k;
	return bf_stash_get(c->file->stash, &key, 0, &c->stashed, sizeof c->stashed) < 0 ? NULL
																					 : &c->stashed;
}

BfStatus
bfi_kept_fetch(BfiColumn *c, BfError *err)
{
	const BfStashKey key = key_of(c);
	BfBuffer *to = c->kept->header.type == BFI_PAGE_DICTIONARY ? c->dict.bytes : c->page_buffer;
	size_t n = (size_t) c->kept->header.uncompressed_bytes;

	if (c->kept != &c->stashed)
	{
		c->kept_bytes = (const uint8_t *) (c->kept + 1);
		c->shared->counters->pages_kept++;
		return BF_OK;
	}
	to->len = 0;
	BF_TRY(bf_buffer_reserve(to, n + BFI_SLACK, err));
	memset(to->data + n, 0, BFI_SLACK);
	c->kept_bytes = to->data;
	if (bf_stash_get(c->file->stash, &key, sizeof c->stashed, to->data, n) ==
		(int64_t) (sizeof c->stashed + n))
		c->shared->counters->pages_shared++;
	else
		c->kept = NULL;
	return BF_OK;
}

void
bfi_kept_note(const BfiColumn *c, BfiLeftPage *left, const BfiPageHeader *h, size_t header_bytes,
			  BfView levels, BfView body)
{
	BF_ASSERT(!left->there);
	if (c->chunk.codec == BF_CODEC_NONE || c->kept != NULL)
		return;
	BF_ASSERT((size_t) levels.len + body.len == (size_t) h->uncompressed_bytes);
	*left = (BfiLeftPage){
		.there = c->file->pages != NULL && c->levels == NULL,
		.at = c->page.at,
		.is = {.header = *h,
			   .verified = c->file->limits.verify_crc || (h->seen & BFI_PH_CRC) == 0,
			   .n_values = c->page.n_values,
			   .rg = c->chunk.rg,
			   .leaf = c->leaf_index,
			   .header_bytes = header_bytes,
			   .level_bytes = levels.len},
		.levels = levels,
		.body = body,
	};
	if (c->file->stash != NULL)
	{
		const BfView parts[] = {{(const uint8_t *) &left->is, sizeof left->is}, levels, body};
		const BfStashKey key = key_of(c);

		bf_stash_put(c->file->stash, &key, parts, 3);
	}
}

static void
leave(BfParquetKeeper *pages, const BfiLeftPage *left)
{
	static const uint8_t slack[BFI_SLACK];
	const BfView parts[] = {
		{(const uint8_t *) &left->is, sizeof left->is},
		left->levels,
		left->body,
		{slack, BFI_SLACK},
	};

	if (left->there)
		pages->keep(pages, left->at, parts, 4);
}

void
bfi_kept_leave(const BfiColumn *c)
{
	if (c->file->pages == NULL || c->page_left == 0)
		return;
	leave(c->file->pages, &c->left_dict);
	leave(c->file->pages, &c->left_page);
}

/* ---- offset indexes ---- */

/* Followed by the pages' locations and their n + 1 first rows. */
typedef struct KeptIndex
{
	int32_t rg;
	int32_t leaf;
	int64_t n;
} KeptIndex;

/* The scan's arena holds the index. That of the row group would let go of it on whichever thread
 * reads on. */
static BfStatus
find_index(BfiColumn *c, int64_t at, BfError *err)
{
	BfParquetKeeper *pages = c->file->pages;
	const KeptIndex *k = (const void *) pages->find(pages, c->shared->arena, -at);
	BfiOffsetIndex *index;

	if (k == NULL || k->rg != c->chunk.rg || k->leaf != c->leaf_index)
		return BF_OK;
	BF_NEW(c->shared->index_arena, index, 1, err);
	index->n = (int32_t) k->n;
	index->pages = (const void *) (k + 1);
	index->first_row = (const void *) (index->pages + index->n);
	c->chunk.index = index;
	return BF_OK;
}

static void
leave_index(const BfiColumn *c, int64_t at)
{
	const BfiOffsetIndex *index = c->chunk.index;
	const KeptIndex head = {c->chunk.rg, c->leaf_index, index->n};
	const BfView parts[] = {
		{(const uint8_t *) &head, sizeof head},
		{(const uint8_t *) index->pages, (uint32_t) ((size_t) index->n * sizeof *index->pages)},
		{(const uint8_t *) index->first_row,
		 (uint32_t) ((size_t) (index->n + 1) * sizeof(int64_t))},
	};

	c->file->pages->keep(c->file->pages, -at, parts, 3);
}

BfStatus
bfi_kept_offset_index(BfiColumn *c, BfError *err)
{
	int64_t at = c->chunk.start;
	bool keeps = c->shared->sparse && c->file->pages != NULL && at > 0;
	BfiColumnChunk chunk;

	BF_ASSERT(c->chunk.index == NULL);
	if (keeps)
		BF_TRY(find_index(c, at, err));
	if (c->chunk.index != NULL)
		return BF_OK;
	BF_TRY(bfi_chunk_meta(c->file, c->chunk.rg, c->leaf_index, &chunk, err));
	BF_TRY(bfi_offset_index(c->file, c->shared->index_arena, c->chunk.rg, &chunk, &c->chunk.index,
							err));
	if (keeps && c->chunk.index != NULL && c->chunk.index->n <= KEPT_PAGES_MAX)
		leave_index(c, at);
	return BF_OK;
}
