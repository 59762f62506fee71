/*
 * CSV and JSON files, read with the columns that are guessed for them. Pieces must give the rows of
 * the whole file, and must fail if that does. Where bad records are read past, a query of no
 * column has the same rows, and each record that one mode skips is a row in the other. The last six
 * bytes choose options and pieces.
 */
#include "fuzz/fuzz.h"

#include "base/map.h"
#include "read/flat/flat.h"

#define COLUMNS_MAX 8

typedef struct Table
{
	BfFlatOptions options;
	BfFlatColumn columns[COLUMNS_MAX];
	BfField fields[COLUMNS_MAX];
	int32_t n;
	int32_t n_read;
} Table;

typedef struct Result
{
	uint64_t hash;
	int64_t n_rows;
	int64_t n_bad;
	BfLeftOut left_out;
} Result;

static const BfFlatLiteral parts[] = {
	{.content = BF_FLAT_MONEY}, {.content = BF_FLAT_AS_TYPED}, {.content = BF_FLAT_DATES}};
static const BfFlatLiteral record = {BF_FLAT_RECORD, 3, parts};
static const BfFlatLiteral array = {BF_FLAT_ARRAY, 1, &record};

static uint64_t
with_value(uint64_t hash, const BfVector *v, int32_t row)
{
	BfValue x;

	if (!bf_vector_get(v, row, &x))
		return hash + 1;
	if (v->storage == BF_STORE_VIEW)
		return bf_hash(hash, x.v.view.ptr, x.v.view.len);
	return bf_hash(hash, &x.v, bf_storage_size(v->storage));
}

static BfStatus
read_piece(BfArena *a, BfSource *source, Table *t, BfFlatPiece piece, Result *out, BfError *err)
{
	static const int32_t numbers[COLUMNS_MAX] = {0, 1, 2, 3, 4, 5, 6, 7};
	const BfSchema schema = {0, t->n_read, t->fields};
	const BfBatch *b;
	BfFlatFile *f;
	BfReader *r;

	BF_TRY(bf_flat_open(a, source, (BfFlatTable){&t->options, t->columns, t->n}, &f, err));
	bf_flat_count_in(f, (BfFlatCounters){&out->n_bad, &out->left_out, 0});
	BF_TRY(bf_flat_reader(f, &(BfProjection){&schema, numbers, t->n_read, false}, numbers, piece,
						  &r, err));
	for (;;)
	{
		BF_TRY(r->next(r, &b, err));
		if (b == NULL)
			return BF_OK;
		out->n_rows += b->n_rows;
		for (int32_t i = 0; i < b->n_rows * t->n_read; i++)
			out->hash = with_value(out->hash, &b->cols[i % t->n_read], i / t->n_read);
	}
}

static bool
read_all(BfArena *a, BfSource *source, Table *t, int32_t pieces, Result *out)
{
	BfStatus status = BF_OK;

	*out = (Result){0};
	for (int32_t i = 0; i < pieces && status == BF_OK; i++)
	{
		BfArenaMark mark = bf_arena_mark(a);
		BfError err;

		status =
			read_piece(a, source, t, (BfFlatPiece){i, pieces, bf_source_size(source)}, out, &err);
		FUZZ_CHECK(status == BF_OK || (err.code == status && strcmp(err.object, "f") == 0));
		bf_arena_rewind(a, mark);
	}
	return status == BF_OK;
}

static BfType
declared(BfType guessed, uint64_t choice)
{
	const BfType numbers[] = {{BF_KIND_DECIMAL, 9, 2, 0},
							  {BF_KIND_DECIMAL, 30, 4, 0},
							  BF_TYPE(FLOAT32),
							  BF_TYPE(FLOAT64)};

	if (guessed.kind == BF_KIND_DECIMAL)
		return numbers[choice % 4];
	if (guessed.kind == BF_KIND_NULL || guessed.kind == BF_KIND_STRING)
		return choice % 8 == 7 ? BF_TYPE(BINARY) : BF_TYPE(STRING);
	return guessed;
}

/* Half of the inputs have none of these. */
static void
add_controls(BfFlatOptions *o, uint64_t lines, uint64_t values)
{
	if (lines % 2 == 0)
		return;
	o->lines = (BfFlatLines){.has_first = (lines & 2) != 0,
							 .first = (lines & 2) != 0 ? (int32_t) (lines >> 2 & 1) * 2 : 0,
							 .has_last = (lines & 24) != 0,
							 .last = (int32_t) (lines >> 3 & 3),
							 .below_header = o->header == BF_HEADER_ON && (lines & 32) != 0,
							 .comment = (lines & 64) != 0 ? '#' : 0};
	o->array_path = (lines & 128) == 0 ? NULL : (lines & 2) != 0 ? "a" : "a.0";
	o->bad_records = (BfBadRecords) (values % 3);
	o->null_words = (values & 4) != 0 ? "NA, -, 1" : NULL;
	o->number_symbols = (values & 8) != 0 ? "$, (), -, %" : NULL;
	o->date_format = (values & 16) != 0 ? "DD/MM/YY HH12:MI AM|YYYYMM|Mon\"-\"YY" : NULL;
	o->keeps_empty_rows = values % 5 == 0;
	o->replaces_text = (values & 32) != 0;
	if ((values & 64) != 0)
		o->usual = (BfFlatUsual){true,
								 ',',
								 (values & 128) != 0 ? BF_HEADER_ON : BF_HEADER_OFF,
								 0,
								 {'.', BF_DATES_DMY},
								 values % 7 < 4};
}

static void
check_bad_records(BfArena *a, BfSource *source, Table *t, const Result *whole)
{
	const bool skips = t->options.bad_records == BF_BAD_SKIP;
	Result other;

	t->n_read = 0;
	FUZZ_CHECK(read_all(a, source, t, 1, &other));
	FUZZ_CHECK(other.n_rows == whole->n_rows && other.n_bad == whole->n_bad);
	t->options.bad_records = skips ? BF_BAD_NULL : BF_BAD_SKIP;
	/* A word in an inferred column can become a row of NULLs, but is never skipped. Declared
	 * columns take whatever inferred ones do. */
	for (int32_t i = 0; i < t->n; i++)
		t->columns[i].is_inferred &= skips;
	FUZZ_CHECK(read_all(a, source, t, 1, &other));
	FUZZ_CHECK(other.n_rows == whole->n_rows + (skips ? whole->n_bad : -whole->n_bad));
}

int
bf_fuzz_flat(const uint8_t *data, size_t size)
{
	FuzzInput in = {data, size};
	const uint64_t flags = fuzz_take(&in, 1);
	const uint64_t choice = fuzz_take(&in, 1);
	const uint64_t chunk = fuzz_take(&in, 1);
	const uint64_t limit = fuzz_take(&in, 1);
	const uint64_t lines = fuzz_take(&in, 1);
	const uint64_t values = fuzz_take(&in, 1);
	Table t = {.options = {.json = in.size > 0 && (data[0] == '{' || data[0] == '['),
						   .header = (BfFlatHeader) (flags % 3),
						   .quote = (flags & 12) == 12 ? 0 : '"',
						   .escape = (flags & 12) == 12 ? 0
									 : (flags & 4) != 0 ? '\\'
														: '"',
						   .null = (flags & 16) != 0 ? "NA" : "",
						   .encoding = flags >= 240	  ? "CP932"
									   : flags >= 224 ? "CP1252"
													  : NULL,
						   .checks_text = (flags & 32) == 0,
						   .allows_missing = (flags & 64) != 0,
						   .record_bytes_max = 16 + 2 * (uint32_t) limit,
						   .chunk_bytes = 8 + (int64_t) chunk % 64 + (int64_t) size / 16}};
	BfArena *a = fuzz_arena((size_t) 256 << 20);
	BfSource *source;
	BfFlatGuess g;
	BfError err;
	Result whole, pieces;
	bool is_valid;

	add_controls(&t.options, lines, values);
	FUZZ_CHECK(bf_source_memory(a, in.data, in.size, "f", &source, &err) == BF_OK);
	if (bf_flat_guess(a, source, &t.options, 60, &g, &err) == BF_OK)
		for (; t.n < g.schema.n_fields && t.n < COLUMNS_MAX; t.n++)
		{
			t.fields[t.n] = g.schema.fields[t.n];
			t.fields[t.n].type = declared(t.fields[t.n].type, choice);
			t.columns[t.n] =
				(BfFlatColumn){.field = t.fields[t.n], .occurrence = 1, .member.may_quote = true};
			t.columns[t.n].is_inferred =
				t.fields[t.n].type.kind == BF_KIND_INT64 && choice % 2 == 0;
			if (t.fields[t.n].type.kind == BF_KIND_STRING && !t.options.json && choice % 8 >= 5)
				t.columns[t.n].literal = choice % 8 == 5 ? record : array;
		}
	t.n_read = t.n;
	is_valid = read_all(a, source, &t, 1, &whole);
	FUZZ_CHECK(read_all(a, source, &t, 2 + (int32_t) (choice / 64), &pieces) == is_valid);
	FUZZ_CHECK(!is_valid || memcmp(&pieces, &whole, sizeof whole) == 0);
	if (is_valid && t.options.bad_records != BF_BAD_ERROR)
		check_bad_records(a, source, &t, &whole);
	bf_arena_free(a);
	return 0;
}
