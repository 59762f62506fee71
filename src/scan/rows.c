/*
 * scan/rows.c: see rows.h.
 */
#include "scan/rows.h"

#include "base/minmax.h"

/* Rows of the first slice of a scan, and how many times as many each one behind it has: whoever
 * wants one row has not made two thousand. */
#define SLICE_ROWS_FIRST 64
#define SLICE_ROWS_FACTOR 8
/* A slice is made by columns and read by rows, so it is to stay in the CPU's cache. */
#define SLICE_DATUMS 4096
#define SLICE_ROWS_MIN 256

/* ---- metadata columns ---- */

static int32_t
row_at(const BfTaskRows *r, int32_t i)
{
	return r->list != NULL ? r->list[i] : r->first + i;
}

/* The value that the file has for the row, or else the one that the row inherits from its file. */
static bool
lineage_of(const BfTaskRows *r, bool is_id, int32_t row, int64_t *out)
{
	const BfIceDataFile *f = r->task->file;
	const int64_t base = f == NULL ? -1 : is_id ? f->first_row_id : f->sequence_number;
	const BfVector *v;
	BfValue value;

	if (r->lineage_vector < 0)
		return false;
	v = &r->batch->cols[r->lineage_vector + !is_id];
	BF_ASSERT(v->storage == BF_STORE_I64);
	if (bf_vector_get(v, row, &value))
		*out = value.v.i64;
	else if (base >= 0)
		*out = base + (is_id ? r->batch->first_row + row : 0);
	else
		return false;
	return true;
}

/* Returns false for NULL. It is inlined so that each loop tests the fact only once. */
static inline __attribute__((always_inline)) bool
number_of(const BfTaskRows *r, BfFact fact, int64_t epoch_ms, int32_t row, int64_t *out)
{
	const BfBatch *b = r->batch;

	*out = 0;
	switch (fact)
	{
		case BF_FACT_LEDGER: *out = r->task->ledger_id; return *out >= 0;
		case BF_FACT_POS: *out = b->first_row + row; return b->first_row >= 0;
		case BF_FACT_ENTRY: *out = b->entry == NULL ? 0 : b->entry[row]; return b->entry != NULL;
		case BF_FACT_TIMESTAMP:
			if (b->timestamp == NULL || b->timestamp[row] < 0 ||
				b->timestamp[row] > INT64_MAX / 1000)
				return false;
			*out = (b->timestamp[row] - epoch_ms) * 1000;
			return true;
		default: return lineage_of(r, fact == BF_FACT_ROW_ID, row, out);
	}
}

#define FILL(fact)                    \
	for (int32_t i = 0; i < r.n; i++) \
	is_null[i] = !number_of(&r, fact, epoch_ms, row_at(&r, i), &values[i])

void
bf_fact_numbers(const BfTaskRows *rows, BfFact fact, int64_t epoch_ms, int64_t *values,
				bool *is_null)
{
	const BfTaskRows r = *rows;

	BF_ASSERT(bf_fact_type(fact).kind != BF_KIND_STRING);
	switch (fact)
	{
		case BF_FACT_LEDGER: FILL(BF_FACT_LEDGER); break;
		case BF_FACT_POS: FILL(BF_FACT_POS); break;
		case BF_FACT_ENTRY: FILL(BF_FACT_ENTRY); break;
		case BF_FACT_TIMESTAMP: FILL(BF_FACT_TIMESTAMP); break;
		default: FILL(fact); break;
	}
}

/* ---- identifiers ---- */

BfStatus
bf_row_blocks_init(BfArena *a, BfRowBlocks *b, BfError *err)
{
	bf_map_init(&b->numbers, a, 0);
	b->last = 0;
	return bf_buffer_new(a, SIZE_MAX, &b->blocks, err);
}

BfRowBlock
bf_row_blocks_at(const BfRowBlocks *b, uint32_t number)
{
	BF_ASSERT(number < b->numbers.n);
	return ((const BfRowBlock *) (const void *) b->blocks->data)[number];
}

/* All that can fail comes before the map has the block, so no half-made one is found later. */
static BfStatus
add_block(BfRowBlocks *b, const int64_t *key, size_t key_bytes, const char *file, int64_t **number,
		  BfError *err)
{
	BfRowBlock block = {key[0], key[1], NULL};
	BfArena *a = b->numbers.arena;

	if (file != NULL)
		BF_TRY_PTR(a, block.file, bf_arena_strdup(a, file), err);
	b->blocks->len = b->numbers.n * sizeof block;
	BF_TRY(bf_buffer_append(b->blocks, &block, sizeof block, err));
	return bf_map_put(&b->numbers, key, key_bytes, bf_map_hash(&b->numbers, key, key_bytes),
					  b->numbers.n, number, err);
}

BfStatus
bf_row_blocks_find(BfRowBlocks *b, int64_t source, const char *file, int64_t row, uint32_t *number,
				   BfError *err)
{
	const int64_t key[] = {source, row - row % BF_BLOCK_ROWS};
	int64_t *found;

	*number = b->last;
	if (b->numbers.n > 0 && bf_row_blocks_at(b, b->last).source == source &&
		bf_row_blocks_at(b, b->last).first_row == key[1])
		return BF_OK;
	found = bf_map_find(&b->numbers, key, sizeof key, bf_map_hash(&b->numbers, key, sizeof key));
	if (found == NULL)
		BF_TRY(add_block(b, key, sizeof key, file, &found, err));
	else if (file != NULL && strcmp(bf_row_blocks_at(b, (uint32_t) *found).file, file) != 0)
		BF_FAIL(err, BF_ERR_CONFLICT, "paths of two data files have the same hash");
	*number = b->last = (uint32_t) *found;
	return BF_OK;
}

int32_t
bf_slice_rows(int32_t *rows_max, int32_t n, int32_t n_columns)
{
	if (*rows_max < BF_BATCH_ROWS)
	{
		*rows_max = *rows_max == 0 ? SLICE_ROWS_FIRST : *rows_max * SLICE_ROWS_FACTOR;
		n = BF_MIN(n, *rows_max);
	}
	if (n_columns > 1)
		n = BF_MIN(n, BF_MAX(SLICE_DATUMS / n_columns, SLICE_ROWS_MIN));
	return n;
}

int32_t
bf_scan_views_within(const BfView *views, const uint16_t *list, int32_t first, int32_t n,
					 int64_t bytes)
{
	int64_t total = 0;

	BF_ASSERT(n > 0 && bytes > 0);
	/* Most slices fit, and this loop has no exit to test. */
	for (int32_t i = 0; i < n; i++)
		total += views[list != NULL ? list[i] : first + i].len;
	if (total <= bytes)
		return n;
	total = views[list != NULL ? list[0] : first].len;
	for (int32_t i = 1; i < n; i++)
	{
		total += views[list != NULL ? list[i] : first + i].len;
		if (total > bytes)
			return i;
	}
	return n;
}
