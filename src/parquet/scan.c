/*
 * A scan: some columns of a file, row group by row group, batch by batch.
 */
#include "base/minmax.h"
#include "parquet/internal.h"

/* Offset indexes of the columns of one row group. */
#define INDEX_BYTES_MAX ((size_t) 64 << 20)

typedef struct ScanColumn
{
	int32_t leaf; /* -1: nested */
	BfiColumn flat;
	BfiNested *nested;
	bool omitted; /* bf_parquet_scan_omit */
	bool absent;  /* it was omitted when the row group began */
} ScanColumn;

struct BfParquetScan
{
	BfParquetFile *file; /* borrowed */
	BfiShared shared;
	BfParquetCounters no_counters; /* counts for a caller that does not */
	int32_t n_columns;
	ScanColumn *columns;
	int32_t rows_max;	/* of a batch: bf_parquet_scan_set_rows_max */
	int32_t n_early;	/* columns that bf_parquet_scan_next_early reads */
	int64_t row;		/* of the row group: the next */
	int64_t n_rows;		/* of the row group */
	int64_t first_row;	/* of the row group in the file */
	int64_t text_share; /* bytes of a batch for each text column; 0: the row group is not wide */
	bool begun;			/* a batch has been read */
	bool late_begun;	/* with its late columns */
	BfiLeaves remote;	/* none for a local file */
	int32_t by_pages;	/* 1 + the row group of which only some pages were announced */
	BfiColumn **flats;	/* room for all */
	BfBatch batch;
};

#define HEADER_BUFFER_MAX ((size_t) 32 << 20)

/* Rows of the first batch of a scan: whoever wants one row has not decoded two thousand. */
#define FIRST_ROWS 256

/* Names the file and the column in an error that has come up from one of its parts. */
static BfStatus
in_leaf(const BfParquetFile *f, int32_t leaf, BfError *err)
{
	char path[BF_ERROR_COLUMN_MAX];

	bfi_node_path(f, f->tree.leaves[leaf].node, path, sizeof path);
	bf_error_column(err, path);
	return bf_error_object(err, bf_source_name(f->source));
}

static BfStatus
in_column(const BfParquetFile *f, const ScanColumn *c, int32_t field, BfError *err)
{
	int32_t leaf = c->leaf;

	if (leaf < 0 && c->nested != NULL)
		leaf = bfi_nested_failed_leaf(c->nested);
	if (leaf >= 0)
		return in_leaf(f, leaf, err);
	if (field >= 0)
		bf_error_column(err, f->tree.schema.fields[field].name);
	return bf_error_object(err, bf_source_name(f->source));
}

static BfStatus
init_column(BfArena *a, BfParquetScan *s, ScanColumn *c, int32_t field, const BfMapping *mapping,
			BfError *err)
{
	const BfParquetFile *f = s->file;

	BF_ASSERT(field >= 0 && field < f->tree.schema.n_fields);
	c->leaf = f->tree.shapes[field].leaf;
	if (c->leaf < 0)
		return bfi_nested_init(a, &s->shared, field, mapping, &c->nested, err);
	if (f->tree.leaves[c->leaf].problem != NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "column \"%.100s\" has %s",
				f->tree.schema.fields[field].name, f->tree.leaves[c->leaf].problem);
	return bfi_column_init(a, &c->flat, &s->shared, c->leaf, err);
}

static void
list_leaves(BfParquetScan *s)
{
	s->remote.n = 0;
	for (const ScanColumn *c = s->columns; c < s->columns + s->n_columns; c++)
	{
		if (c->omitted)
			continue;
		if (c->nested != NULL)
			bfi_nested_leaves(c->nested, &s->remote);
		else
			s->remote.leaves[s->remote.n++] = c->leaf;
	}
}

void
bf_parquet_scan_omit(BfParquetScan *s, int32_t column, bool omitted)
{
	BF_ASSERT(column >= 0 && column < s->n_columns);
	s->columns[column].omitted = omitted;
	if (s->remote.leaves != NULL)
		list_leaves(s);
}

static BfStatus
find_leaves(BfArena *a, BfParquetScan *s, BfError *err)
{
	const BfParquetFile *f = s->file;
	int64_t n = 0;

	for (int32_t i = 0; i < s->n_columns; i++)
		n += s->columns[i].nested != NULL ? f->tree.n_leaves : 1;
	BF_NEW_RAW(a, s->remote.leaves, n, err);
	if (f->pages.cache != NULL)
		BF_TRY(bf_page_pin_new(a, f->pages.cache, &s->remote.pin, err));
	list_leaves(s);
	return BF_OK;
}

BfStatus
bf_parquet_scan_new_mapped(BfArena *a, BfParquetFile *f, const int32_t *columns,
						   const BfMapping *const *mappings, int32_t n_columns,
						   BfParquetCounters *counters, BfParquetScan **out, BfError *err)
{
	BfParquetScan *s;

	BF_ASSERT(n_columns >= 0);
	BF_NEW(a, s, 1, err);
	s->file = f;
	s->rows_max = BF_BATCH_ROWS;
	s->n_columns = s->n_early = n_columns;
	s->shared.arena = a;
	s->shared.file = f;
	s->shared.counters = counters != NULL ? counters : &s->no_counters;
	BF_TRY(bf_arena_child(a, "Parquet page index", INDEX_BYTES_MAX, &s->shared.index_arena, err));
	BF_NEW(a, s->columns, n_columns, err);
	BF_NEW(a, s->flats, n_columns, err);
	BF_NEW(a, s->batch.cols, n_columns, err);
	s->batch.n_cols = n_columns;
	if (n_columns > 0)
	{
		BF_TRY(bf_codec_context_new(a, &s->shared.codecs, err));
		BF_NEW_RAW(a, s->shared.native, BF_BATCH_ROWS * 16, err);
		BF_NEW_RAW(a, s->shared.dense, (BF_BATCH_ROWS + 1) * 16, err);
	}
	for (int32_t i = 0; i < n_columns; i++)
		if (init_column(a, s, &s->columns[i], columns[i], mappings != NULL ? mappings[i] : NULL,
						err) != BF_OK)
			return in_column(f, &s->columns[i], columns[i], err);
	s->remote.file = f;
	if (bf_parquet_is_remote(f))
		BF_TRY(find_leaves(a, s, err));
	*out = s;
	return BF_OK;
}

BfStatus
bf_parquet_scan_new(BfArena *a, BfParquetFile *f, const int32_t *columns, int32_t n_columns,
					BfParquetCounters *counters, BfParquetScan **out, BfError *err)
{
	return bf_parquet_scan_new_mapped(a, f, columns, NULL, n_columns, counters, out, err);
}

static BfStatus
check_chunk(const BfParquetFile *f, int32_t rg, const BfiColumnChunk *chunk, BfError *err)
{
	int64_t start, end;

	BF_DATA(err, chunk->meta.n_values == f->row_groups[rg].n_rows, f->footer.pos,
			"row group %d has %lld rows, but %lld values in a column", rg,
			(long long) f->row_groups[rg].n_rows, (long long) chunk->meta.n_values);
	BF_DATA(err, chunk->meta.n_values == 0 || bfi_chunk_bytes(f, chunk, &start, &end),
			f->footer.pos, "row group %d has %lld rows, but their bytes reach into the footer", rg,
			(long long) f->row_groups[rg].n_rows);
	return BF_OK;
}

/* Without columns nothing else would notice a row group that lies about its rows. */
static BfStatus
check_rows(const BfParquetFile *f, int32_t rg, BfError *err)
{
	for (int32_t leaf = 0; leaf < f->tree.n_leaves; leaf++)
	{
		BfiColumnChunk chunk;
		BfError ignored;

		if (f->tree.leaves[leaf].max_rep > 0)
			continue;
		/* An unreadable chunk says nothing of the rows. */
		if (bfi_chunk_meta(f, rg, leaf, &chunk, &ignored) != BF_OK ||
			check_chunk(f, rg, &chunk, err) == BF_OK)
			return BF_OK;
		return in_leaf(f, leaf, err);
	}
	return BF_OK;
}

BfStatus
bf_parquet_check_rows(BfParquetFile *f, int32_t rg, BfError *err)
{
	if (!f->row_groups[rg].rows_agree)
	{
		BF_TRY(check_rows(f, rg, err));
		f->row_groups[rg].rows_agree = true;
	}
	return BF_OK;
}

static int64_t
text_bytes(const ScanColumn *c)
{
	if (c->absent)
		return 0;
	return c->nested != NULL ? bfi_nested_text_bytes(c->nested) : c->flat.chunk.text_bytes;
}

static BfStatus
share_text_bytes(BfParquetScan *s, BfError *err)
{
	int64_t sum = 0;
	int32_t n = 0;

	for (int32_t i = 0; i < s->n_columns; i++)
	{
		const int64_t bytes = text_bytes(&s->columns[i]);

		sum += bytes;
		n += bytes > 0;
	}
	s->text_share = n > 0 && sum > BFI_WIDE_BYTES ? BFI_BATCH_TEXT_BYTES / n : 0;
	if (s->text_share == 0 || s->shared.header != NULL)
		return BF_OK;
	return bf_buffer_new(s->shared.arena, HEADER_BUFFER_MAX, &s->shared.header, err);
}

BfStatus
bf_parquet_scan_row_group(BfParquetScan *s, int32_t rg, BfError *err)
{
	BF_ASSERT(rg >= 0 && rg < s->file->n_row_groups);
	s->row = s->n_rows = 0;
	s->shared.by_pages = s->by_pages == rg + 1;
	s->by_pages = 0;
	if (s->shared.index_arena != NULL)
		bf_arena_reset(s->shared.index_arena);
	if (s->n_columns == 0)
		BF_TRY(bf_parquet_check_rows(s->file, rg, err));
	for (int32_t i = 0; i < s->n_columns; i++)
	{
		ScanColumn *c = &s->columns[i];
		BfStatus status;

		c->absent = c->omitted;
		if (c->absent)
			continue;
		status = c->nested != NULL ? bfi_nested_open(c->nested, rg, err)
								   : bfi_column_open(&c->flat, rg, err);
		if (status != BF_OK)
			return in_column(s->file, c, -1, err);
	}
	BF_TRY(share_text_bytes(s, err));
	s->n_rows = s->file->row_groups[rg].n_rows;
	s->first_row = s->file->row_groups[rg].first_row;
	s->batch.n_rows = 0;
	s->shared.counters->row_groups_read++;
	return BF_OK;
}

/* ---- announcing ---- */

int64_t
bf_parquet_scan_bytes(const BfParquetScan *s, int32_t rg)
{
	return bfi_chunks_bytes(&s->remote, rg);
}

void
bf_parquet_scan_announce(const BfParquetScan *s, int32_t rg)
{
	bfi_announce_chunks(&s->remote, rg);
}

void
bf_parquet_scan_announce_offsets(const BfParquetScan *s, int32_t rg)
{
	if (s->shared.use_index)
		bfi_announce_offset_indexes(&s->remote, rg);
}

BfStatus
bf_parquet_scan_announce_rows(BfParquetScan *s, int32_t rg, const BfRangeSet *rows, BfError *err)
{
	BfArenaMark mark = bf_arena_mark(s->shared.index_arena);
	BfStatus status = bfi_announce_pages(&s->remote, s->shared.index_arena, rg, rows, err);

	bf_arena_rewind(s->shared.index_arena, mark);
	s->by_pages = bf_source_prefetches(s->file->source) ? rg + 1 : 0;
	return status;
}

/* ---- batches ---- */

/* Items that the nested columns of a batch should have, where only their average is known. */
#define LATE_ITEMS 65536

static BfStatus
seek_column(const BfParquetScan *s, ScanColumn *c, int64_t row, BfError *err)
{
	BfStatus status = c->nested != NULL ? bfi_nested_seek(c->nested, row, err)
										: bfi_column_seek(&c->flat, row, err);

	return status == BF_OK ? BF_OK : in_column(s->file, c, -1, err);
}

/* Columns [first, end) are about to be read for the first time, and those behind them may be. */
static void
expect_columns(BfParquetScan *s, int32_t first, int32_t end)
{
	int32_t n_needed = 0;
	int32_t n = 0;

	for (int32_t i = first; i < s->n_columns; i++)
		if (s->columns[i].nested == NULL && !s->columns[i].absent)
		{
			s->flats[n++] = &s->columns[i].flat;
			n_needed += i < end;
		}
	if (!s->shared.sparse)
		bfi_first_pages(&s->shared, s->flats, n_needed, n);
}

/* How many rows the next batch should have, at most *n. Early columns are brought to its first row.
 * So are nested ones of wide rows, since only their levels tell where a page's rows end. */
static BfStatus
choose_rows(BfParquetScan *s, int32_t *n, BfError *err)
{
	for (int32_t i = 0; i < s->n_columns; i++)
	{
		ScanColumn *c = &s->columns[i];
		bool wide = s->text_share > 0 && text_bytes(c) > s->text_share;
		bool early = i < s->n_early || (wide && c->nested != NULL);
		int32_t room = *n;

		if (c->absent)
			continue;
		if (c->nested != NULL)
		{
			const int32_t of_variants = bfi_nested_variant_room(c->nested);

			room = *n = BF_MIN(*n, of_variants);
		}
		if (early)
			BF_TRY(seek_column(s, c, s->row, err));
		if (c->nested == NULL)
		{
			if (c->flat.chunk.row == s->row)
				room = bfi_column_room(&c->flat);
			room = room < *n ? room : *n;
			if (wide && bfi_wide_room(&c->flat, s->row, s->text_share, &room, err) != BF_OK)
				return in_column(s->file, c, -1, err);
		}
		else if (!early)
		{
			int64_t rows = LATE_ITEMS / bfi_nested_items_per_row(c->nested);

			room = rows < 1 ? 1 : rows < room ? (int32_t) rows : room;
		}
		else if (bfi_nested_begin(c->nested, *n, &room, err) != BF_OK)
			return in_column(s->file, c, -1, err);
		*n = room < *n ? room : *n;
	}
	return BF_OK;
}

/* The batch's rows of one column, which is at the first that it is to read. */
static BfStatus
read_column(BfParquetScan *s, int32_t i, const uint64_t *rows, bool is_sparse, BfError *err)
{
	ScanColumn *c = &s->columns[i];
	bool last = s->row == s->n_rows; /* s->row is behind the batch */
	BfStatus status;

	if (c->nested == NULL)
	{
		status = bfi_column_read_some(&c->flat, s->batch.n_rows, rows, is_sparse, err);
		s->batch.cols[i] = c->flat.batch.vec;
	}
	else
	{
		status = bfi_nested_read(c->nested, s->batch.n_rows, last, err);
		s->batch.cols[i] = *bfi_nested_vector(c->nested);
	}
	BF_ASSERT(status != BF_OK || s->batch.cols[i].n == s->batch.n_rows);
	return status == BF_OK ? BF_OK : in_column(s->file, c, -1, err);
}

static BfStatus
next_early(BfParquetScan *s, int32_t n, BfError *err)
{
	BF_TRY(bf_check_cancel(bf_arena_host(s->file->arena), err));
	BF_TRY(choose_rows(s, &n, err));
	/* A column may want fewer rows, but some. */
	BF_ASSERT(n > 0 && n <= s->n_rows - s->row);
	s->batch.first_row = s->first_row + s->row;
	s->batch.n_rows = n;
	s->row += n;
	for (int32_t i = 0; i < s->n_early; i++)
		if (!s->columns[i].absent)
			BF_TRY(read_column(s, i, NULL, false, err));
	s->shared.counters->rows_decoded += n;
	return BF_OK;
}

BfStatus
bf_parquet_scan_next_early(BfParquetScan *s, int64_t end, const BfBatch **out, BfError *err)
{
	int64_t left = (end < s->n_rows ? end : s->n_rows) - s->row;
	int32_t most = BF_MIN(s->rows_max, s->begun ? BF_BATCH_ROWS : FIRST_ROWS);
	BfStatus status;

	*out = NULL;
	if (left <= 0)
		return BF_OK;
	if (!s->begun)
		expect_columns(s, 0, s->n_early);
	s->begun = true;
	status = next_early(s, left < most ? (int32_t) left : most, err);
	if (status != BF_OK)
	{
		s->row = s->n_rows = 0;
		return status;
	}
	*out = &s->batch;
	return BF_OK;
}

BfStatus
bf_parquet_scan_next(BfParquetScan *s, const BfBatch **out, BfError *err)
{
	BF_TRY(bf_parquet_scan_next_early(s, INT64_MAX, out, err));
	return *out != NULL ? bf_parquet_scan_rest(s, NULL, err) : BF_OK;
}

/* Reading by runs of wanted rows costs something per run, as much as some ten values: is it worth
 * it?
 */
bool
bfi_rows_are_sparse(const uint64_t *rows, int32_t n)
{
	const int32_t n_words = (n + 63) / 64;
	uint64_t firsts[BF_VALIDITY_WORDS];

	/* A run begins where a bit is set and the one before is not. */
	for (int32_t w = 0; w < n_words; w++)
		firsts[w] = rows[w] & ~(rows[w] << 1 | (w > 0 ? rows[w - 1] >> 63 : 0));
	return bf_kernels()->count_bits(rows, n_words) +
			   64 * bf_kernels()->count_bits(firsts, n_words) <
		   n / 2;
}

/* Late columns [from, to). */
static BfStatus
read_late(BfParquetScan *s, int32_t from, int32_t to, const uint64_t *rows, BfError *err)
{
	const int64_t start = s->row - s->batch.n_rows;
	const int32_t first = from < to && rows != NULL && bfi_rows_are_sparse(rows, s->batch.n_rows)
							  ? bf_bits_next(rows, s->batch.n_rows, 0)
							  : -1;

	BF_ASSERT(s->batch.n_rows > 0 && start >= 0 && from >= s->n_early);
	if (from < to && !s->late_begun)
		expect_columns(s, from, to);
	s->late_begun = true;
	for (int32_t i = from; i < to; i++)
	{
		ScanColumn *c = &s->columns[i];
		BfStatus status;
		int32_t room; /* more or less: the batch has its rows already */

		if (c->absent)
			continue;
		status = seek_column(s, c, c->nested == NULL && first > 0 ? start + first : start, err);
		if (status == BF_OK && c->nested != NULL &&
			bfi_nested_begin(c->nested, s->batch.n_rows, &room, err) != BF_OK)
			status = in_column(s->file, c, -1, err);
		if (status == BF_OK)
			status = read_column(s, i, rows, first >= 0, err);
		if (status != BF_OK)
		{
			s->row = s->n_rows = 0;
			return status;
		}
	}
	return BF_OK;
}

BfStatus
bf_parquet_scan_rest(BfParquetScan *s, const uint64_t *rows, BfError *err)
{
	return read_late(s, s->n_early, s->n_columns, rows, err);
}

BfStatus
bf_parquet_scan_column(BfParquetScan *s, int32_t column, const uint64_t *rows, BfError *err)
{
	return read_late(s, column, column + 1, rows, err);
}

void
bf_parquet_scan_set_sparse(BfParquetScan *s)
{
	s->shared.sparse = true;
	bf_source_set_sparse(s->file->source);
}

void
bf_parquet_scan_set_early(BfParquetScan *s, int32_t n_early, bool use_index)
{
	BF_ASSERT(n_early >= 0 && n_early <= s->n_columns);
	s->n_early = n_early;
	s->shared.use_index = use_index && s->shared.index_arena != NULL;
}

void
bf_parquet_scan_set_rows_max(BfParquetScan *s, int32_t n)
{
	BF_ASSERT(n > 0);
	s->rows_max = n;
}

void
bf_parquet_scan_seek(BfParquetScan *s, int64_t row)
{
	BF_ASSERT(row >= s->row);
	s->row = row < s->n_rows ? row : s->n_rows;
}

BfStatus
bf_parquet_scan_dictionary(BfParquetScan *s, int32_t column, const BfVector **out, BfError *err)
{
	ScanColumn *c = &s->columns[column];

	BF_ASSERT(column >= 0 && column < s->n_columns);
	*out = NULL;
	if (c->nested != NULL || c->absent || !c->flat.chunk.all_dictionary)
		return BF_OK;
	if (bfi_page_dictionary(&c->flat, err) != BF_OK)
		return in_column(s->file, c, -1, err);
	if (c->flat.values.dict.n >= 0)
		*out = &c->flat.dict.vec;
	return BF_OK;
}
