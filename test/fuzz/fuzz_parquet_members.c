/*
 * The input's lines and generated documents are written with their members, and queries made of the
 * input give what the documents have. The same queries then end well on a damaged file.
 */
#include "fuzz/fuzz.h"

#include "unit/test_parquet_members.h"

#define QUERIES 4
#define DAMAGES 8
/* The model has room for strings of this length. */
#define LINE_BYTES_MAX 64

typedef struct Source
{
	FuzzInput in;
	uint64_t state;
} Source;

static uint64_t
next_number(void *arg)
{
	Source *s = arg;

	s->state = (s->state ^ fuzz_take(&s->in, 1)) * UINT64_C(0x9e3779b97f4a7c15) + 1;
	return s->state ^ s->state >> 29;
}

/* Each line replaces a tenth of the documents, so that its members are chosen too. */
static void
add_lines(Docs *d, const uint8_t *data, size_t size)
{
	for (size_t at = 0, line = 0; at < size && line < 5; line++)
	{
		const uint8_t *end = memchr(data + at, '\n', size - at);
		const size_t len = end != NULL ? (size_t) (end - data) - at : size - at;

		for (int32_t row = (int32_t) line; row < d->n && len <= LINE_BYTES_MAX; row += 10)
			d->texts[row] = (BfView){data + at, (uint32_t) len};
		at += len + 1;
	}
}

static bool
ends_well(BfStatus status, const BfError *err)
{
	return status == BF_OK || strstr(err->text, "internal error") == NULL;
}

/* Most changes hit the directory, whose checksums are not verified. */
static void
read_damaged(BfArena *a, Docs *d, BfBuffer *bytes)
{
	const size_t trailer = docs_trailer(bytes);
	const int directory =
		(int) (bf_load32le(bytes->data + trailer) + 20 * bf_load32le(bytes->data + trailer + 4));

	for (int i = 0; i < DAMAGES; i++)
	{
		const BfArenaMark mark = bf_arena_mark(a);
		const size_t at =
			trailer + 7 - (size_t) docs_below(d, i % 4 > 0 ? directory : (int) trailer);
		const uint8_t was = bytes->data[at];
		const BfParquetChunkInfo *infos;
		BfError err = {0};
		BfParquetFile *f;
		DocsQuery q;
		int32_t n;

		bytes->data[at] ^= (uint8_t) (1 + docs_below(d, i % 2 ? 3 : 255));
		FUZZ_CHECK(docs_open(a, bytes, &f, &err) == BF_OK);
		bf_parquet_verify_checksums(f, false);
		FUZZ_CHECK(ends_well(bf_parquet_member_infos(f, a, 0, &infos, &n, &err), &err));
		for (int k = 0; k < QUERIES; k++)
		{
			docs_any_query(d, &q);
			FUZZ_CHECK(ends_well(docs_read(a, d, f, &q, &err), &err));
		}
		bytes->data[at] = was;
		bf_arena_rewind(a, mark);
	}
}

int
bf_fuzz_parquet_members(const uint8_t *data, size_t size)
{
	BfArena *a = fuzz_arena((size_t) 256 << 20);
	Source s = {.in = {data, size}};
	Docs d = {.random = next_number, .arg = &s};
	BfParquetWriteOptions o = docs_options();
	BfError err = {0};
	BfParquetFile *f;
	BfBuffer *bytes;
	DocsQuery q;

	o.codec = docs_below(&d, 2) ? BF_CODEC_NONE : BF_CODEC_ZSTD;
	o.page_rows = 10 + docs_below(&d, 300);
	o.row_group_rows = 200 + docs_below(&d, 400);
	o.page_index = docs_below(&d, 4) > 0;
	FUZZ_CHECK(docs_make(a, &d, 220 + docs_below(&d, 300), docs_below(&d, 50), &err) == BF_OK);
	add_lines(&d, data, size);
	FUZZ_CHECK(bf_buffer_new(a, (size_t) 1 << 24, &bytes, &err) == BF_OK);
	FUZZ_CHECK(docs_write(a, &d, &o, 1 + docs_below(&d, 500), bytes, &err) == BF_OK);
	FUZZ_CHECK(docs_open(a, bytes, &f, &err) == BF_OK);
	for (int i = 0; i < QUERIES; i++)
	{
		docs_any_query(&d, &q);
		FUZZ_CHECK(docs_read(a, &d, f, &q, &err) == BF_OK && q.wrong == NULL);
	}
	if (bf_parquet_has_members(f))
		read_damaged(a, &d, bytes);
	bf_arena_free(a);
	return 0;
}
