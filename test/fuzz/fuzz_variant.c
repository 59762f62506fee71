/*
 * Each line of the input is a document. One that the check of an INSERT takes can be written,
 * unless it has a key twice. It is read the same with and without shredding, and its members are
 * those of its text. An input that is a Parquet file only has the members of its variants read.
 */
#include "fuzz/fuzz.h"

#include "unit/test_parquet_variants.h"

#define LINES_MAX 16
#define LINE_BYTES_MAX 2000
/* Enough for members to be chosen. */
#define ROWS 256
#define FILE_ROWS_MAX 100000

static void
read_file(BfArena *a, const uint8_t *data, size_t size)
{
	VariantMembers m;
	BfParquetFile *f;
	BfError err;

	if (variants_open(a, data, size, &f, &err) != BF_OK || bf_parquet_n_rows(f) > FILE_ROWS_MAX)
		return;
	for (int32_t field = 0; field < bf_parquet_schema(f)->n_fields && field < LINES_MAX; field++)
		if (variant_members_new(a, f, field, &m, &err) == BF_OK &&
			variant_members_compare(a, f, &m, NULL, 700, &err) != BF_OK)
			FUZZ_CHECK(err.text[0] != '\0');
}

static bool
can_be_written(BfArena *a, BfView line)
{
	char path[BF_VARIANT_PATH_BYTES];
	const BfArenaMark mark = bf_arena_mark(a);
	BfBuffer *bytes;
	BfError err;
	const bool is_taken = bf_variant_check(line, path, &err) == BF_OK;
	const bool is_written = variants_write(a, &line, 1, 1, NULL, &bytes, &err) == BF_OK;

	FUZZ_CHECK(!is_taken || is_written || strstr(err.text, "twice") != NULL);
	bf_arena_rewind(a, mark);
	return is_written;
}

static const BfView *
write_and_read(BfArena *a, const BfView *texts, bool shreds)
{
	BfParquetWriteOptions o = bf_parquet_write_defaults;
	VariantMembers m;
	BfParquetFile *f;
	BfBuffer *bytes;
	BfView *read;
	BfError err;

	o.shreds_variants = shreds;
	o.codec = BF_CODEC_NONE;
	o.page_rows = 60;
	FUZZ_CHECK(variants_write(a, texts, ROWS, 100, &o, &bytes, &err) == BF_OK);
	FUZZ_CHECK(variants_open(a, bytes->data, bytes->len, &f, &err) == BF_OK);
	/* A tagged time of day may be out of range. */
	if (variants_read(a, f, 0, false, &read, &err) == BF_OK)
		FUZZ_CHECK(variant_members_new(a, f, 0, &m, &err) == BF_OK &&
				   variant_members_compare(a, f, &m, read, 70, &err) == BF_OK);
	FUZZ_CHECK(variants_read(a, f, 0, true, &read, &err) == BF_OK);
	return read;
}

static void
write_lines(BfArena *a, const uint8_t *at, const uint8_t *end)
{
	BfView texts[ROWS] = {{NULL, 0}};
	const BfView *whole;
	const BfView *shredded;
	int32_t n = 1;

	for (int line = 0; at < end && line < LINES_MAX; line++)
	{
		const uint8_t *stop = memchr(at, '\n', (size_t) (end - at));

		texts[n] = (BfView){at, (uint32_t) ((stop != NULL ? stop : end) - at)};
		n += texts[n].len <= LINE_BYTES_MAX && can_be_written(a, texts[n]);
		at = stop != NULL ? stop + 1 : end;
	}
	for (int32_t i = n; i < ROWS; i++)
		texts[i] = texts[i - n];
	whole = write_and_read(a, texts, false);
	shredded = write_and_read(a, whole, true);
	for (int32_t i = 0; i < ROWS; i++)
		FUZZ_CHECK(bf_view_equal(whole[i], shredded[i]));
}

int
bf_fuzz_variant(const uint8_t *data, size_t size)
{
	BfArena *a = fuzz_arena((size_t) 256 << 20);

	if (size >= 4 && memcmp(data, "PAR1", 4) == 0)
		read_file(a, data, size);
	else if (size > 0)
		write_lines(a, data, data + size);
	bf_arena_free(a);
	return 0;
}
