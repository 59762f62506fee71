/*
 * read/readers/ledger_columns.c: see ledger_columns.h.
 */
#include "read/readers/ledger_columns.h"

#include "base/minmax.h"
#include "log/ledger/row.h"
#include "vec/column_block.h"

/* Fewer entries of a block are found in the log faster than its columns are read. */
#define WANTED_MIN 512
/* These three bound a reader's memory. */
#define COLUMNS_MAX 128
#define COLUMN_BYTES_MAX ((size_t) 8 << 20)
#define BLOCK_BYTES_MAX ((size_t) 32 << 20)
#define PACKED_BYTES_MAX (2 * COLUMN_BYTES_MAX)
#define TIMES_ID (-1)

_Static_assert(BF_LEDGER_BLOCK_ENTRIES <= BF_PACKED_ROWS_MAX, "a block is one packed column");
_Static_assert(BF_PACKED_SLACK <= BF_PAGE_SLACK, "a cached column is read in place");

typedef enum Presence
{
	UNKNOWN,
	ABSENT,
	FOUND, /* its header has been read */
	LOADED
} Presence;

typedef struct Column
{
	int32_t id;
	BfType type;
	Presence presence; /* in the current block */
	BfPagePin *pin;
	BfPackedHeader header;
	BfUnpacker unpacker;
	BfPacker packer;
	BfBuffer *packed; /* by this reader */
} Column;

struct BfColumnBlocks
{
	BfColumnCache ledger;
	Column *columns; /* those of the batch, and then perhaps the times */
	int32_t n_columns;
	BfVector times;
	int64_t first; /* entry of the current block */
	const BfBlockTest *test;
};

BfStatus
bf_column_blocks_new(BfArena *a, const BfColumnCache *columns, const BfBatch *batch,
					 const int32_t *ids, bool times, BfColumnBlocks **out, BfError *err)
{
	BfColumnBlocks *b;

	*out = NULL;
	for (int32_t i = 0; i < batch->n_cols; i++)
		if (i >= COLUMNS_MAX || !bf_can_pack(batch->cols[i].storage))
			return BF_OK;
	BF_NEW(a, b, 1, err);
	b->ledger = *columns;
	b->n_columns = batch->n_cols + times;
	BF_NEW(a, b->columns, b->n_columns, err);
	if (times)
		BF_TRY(bf_vector_init(a, &b->times, (BfType){.kind = BF_KIND_INT64}, err));
	for (int32_t i = 0; i < b->n_columns; i++)
	{
		Column *c = &b->columns[i];

		c->id = i < batch->n_cols ? ids[i] : TIMES_ID;
		c->type = i < batch->n_cols ? batch->cols[i].type : b->times.type;
		BF_TRY(bf_page_pin_new(a, columns->pages.cache, &c->pin, err));
		BF_TRY(bf_unpacker_init(a, &c->unpacker, err));
		BF_TRY(bf_buffer_new(a, PACKED_BYTES_MAX, &c->packed, err));
		BF_TRY(bf_packer_init(a, &c->packer, bf_type_storage(c->type), err));
	}
	*out = b;
	return BF_OK;
}

static BfStashKey
key_of(const BfColumnCache *ledger, int64_t first, int32_t id, BfType type)
{
	return (BfStashKey){{(const uint8_t *) ledger->identity, sizeof ledger->identity},
						{first, id, (int64_t) type.kind << 32 | (uint32_t) type.length,
						 (int64_t) type.precision << 32 | (uint32_t) type.scale}};
}

/* ---- reading ---- */

static bool
find(const BfColumnBlocks *b, Column *c)
{
	const BfStashKey key = key_of(&b->ledger, b->first, c->id, c->type);

	if (c->presence == UNKNOWN)
		c->presence = bf_page_find(c->pin, &key, &c->header, sizeof c->header) ? FOUND : ABSENT;
	return c->presence != ABSENT;
}

static BfStatus
load(const BfColumnBlocks *b, Column *c, BfError *err)
{
	const uint8_t *bytes = find(b, c) ? bf_page_body(c->pin).ptr : NULL;

	c->presence = bytes != NULL ? LOADED : ABSENT;
	return bytes != NULL ? bf_unpacker_begin(&c->unpacker, bytes, c->type, err) : BF_OK;
}

static bool
stats_of(void *arg, int32_t field, BfColumnStats *stats)
{
	BfColumnBlocks *b = arg;
	const int32_t i = b->test->column_of(b->test->arg, field);

	if (i < 0 || !find(b, &b->columns[i]))
		return false;
	bf_packed_stats(&b->columns[i].header, b->columns[i].type, stats);
	return true;
}

static int64_t
count_between(const BfRangeSet *set, int64_t first, int64_t end)
{
	int64_t n = 0;

	for (const BfRange *r = set->ranges; r < set->ranges + set->n && r->first < end; r++)
		n += BF_MIN(r->last + 1, end) - BF_MAX(r->first, first);
	return n;
}

static BfStatus
look_up(BfColumnBlocks *b, bool is_whole, BfBlockState *state, BfError *err)
{
	*state = BF_BLOCK_PRUNED;
	if (b->test->pred != NULL && !bf_pred_may_match(b->test->pred, stats_of, b))
		return BF_OK;
	*state = BF_BLOCK_CACHED;
	for (Column *c = b->columns; c < b->columns + b->n_columns; c++)
	{
		BF_TRY(load(b, c, err));
		if (c->presence == LOADED)
			continue;
		*state = is_whole ? BF_BLOCK_FILLING : BF_BLOCK_MISSING;
		bf_packer_reset(&c->packer);
	}
	return BF_OK;
}

BfStatus
bf_column_blocks_enter(BfColumnBlocks *b, const BfRangeSet *wanted, int64_t first,
					   const BfBlockTest *test, BfBlockState *state, int64_t *n, BfError *err)
{
	b->first = first - first % BF_LEDGER_BLOCK_ENTRIES;
	b->test = test;
	for (Column *c = b->columns; c < b->columns + b->n_columns; c++)
		c->presence = UNKNOWN;
	*state = BF_BLOCK_MISSING;
	*n = b->ledger.committed - b->first < BF_LEDGER_BLOCK_ENTRIES
			 ? 0
			 : count_between(wanted, first, b->first + BF_LEDGER_BLOCK_ENTRIES);
	if (*n < (b->n_columns > 0 ? WANTED_MIN : 1))
		return BF_OK;
	return look_up(b, *n == BF_LEDGER_BLOCK_ENTRIES, state, err);
}

void
bf_column_blocks_read(BfColumnBlocks *b, int64_t first, int32_t n, BfBatch *batch, int64_t *times)
{
	for (int32_t i = 0; i < b->n_columns; i++)
		bf_unpack(&b->columns[i].unpacker, (int32_t) (first - b->first), n,
				  i < batch->n_cols ? &batch->cols[i] : &b->times);
	if (b->n_columns > batch->n_cols)
		memcpy(times, b->times.data.i64, (size_t) n * sizeof *times);
	batch->n_rows = n;
}

/* ---- bounds alone ---- */

typedef struct Bounds
{
	const BfColumnCache *ledger;
	const BfSchema *schema;
	int64_t first; /* entry of the block */
	BfPagePin *pin;
} Bounds;

static bool
bounds_of(void *arg, int32_t field, BfColumnStats *stats)
{
	const Bounds *b = arg;
	const BfField *f = &b->schema->fields[field];
	const BfStashKey key = key_of(b->ledger, b->first, f->id, f->type);
	BfPackedHeader header;

	if (!bf_page_find(b->pin, &key, &header, sizeof header))
		return false;
	bf_packed_stats(&header, f->type, stats);
	return true;
}

BfStatus
bf_column_cache_may_match(BfArena *a, const BfColumnCache *c, BfRange entries,
						  const BfSchema *schema, const BfPred *pred, bool *out, BfError *err)
{
	Bounds b = {c, schema, entries.first - entries.first % BF_LEDGER_BLOCK_ENTRIES, NULL};
	const BfArenaMark mark = bf_arena_mark(a);

	BF_TRY(bf_page_pin_new(a, c->pages.cache, &b.pin, err));
	for (*out = false; !*out && b.first <= entries.last; b.first += BF_LEDGER_BLOCK_ENTRIES)
		*out = bf_pred_may_match(pred, bounds_of, &b);
	bf_arena_rewind(a, mark);
	return BF_OK;
}

/* ---- storing ---- */

static BfStatus
store(const BfColumnBlocks *b, Column *c, BfError *err)
{
	const BfStashKey key = key_of(&b->ledger, b->first, c->id, c->type);
	BfBuffer *bytes = c->packed;

	BF_TRY(bf_packer_finish(&c->packer, b->ledger.identity[0], bytes, err));
	BF_TRY(bf_buffer_reserve(bytes, BF_PACKED_SLACK, err));
	memset(bytes->data + bytes->len, 0, BF_PACKED_SLACK);
	bf_page_offer(&b->ledger.pages, &key,
				  &(BfPageValue){.head = bytes->data,
								 .head_bytes = sizeof(BfPackedHeader),
								 .body = {{bytes->data, (uint32_t) bytes->len}},
								 .is_urgent = true});
	return bf_unpacker_begin(&c->unpacker, bytes->data, c->type, err);
}

static size_t
text_bytes(const BfVector *v, int32_t n)
{
	size_t bytes = 0;

	for (int32_t i = 0; v->storage == BF_STORE_VIEW && i < n; i++)
		bytes += v->data.view[i].len;
	return bytes;
}

BfStatus
bf_column_blocks_add(BfColumnBlocks *b, const BfBatch *batch, const int64_t *times,
					 BfBlockState *state, BfError *err)
{
	const BfVector of_times = {.storage = BF_STORE_I64, .data.i64 = (int64_t *) (uintptr_t) times};
	size_t block_bytes = 0;

	for (int32_t i = 0; i < b->n_columns; i++)
	{
		const BfVector *v = i < batch->n_cols ? &batch->cols[i] : &of_times;
		Column *c = &b->columns[i];
		size_t bytes;

		if (c->presence == LOADED)
			continue;
		bytes = bf_packer_bytes(&c->packer) + text_bytes(v, batch->n_rows);
		block_bytes += bytes;
		if (bytes > COLUMN_BYTES_MAX || block_bytes > BLOCK_BYTES_MAX)
		{
			*state = BF_BLOCK_MISSING;
			return BF_OK;
		}
		BF_TRY(bf_packer_add(&c->packer, v, batch->n_rows, err));
		if (c->packer.n_rows < BF_LEDGER_BLOCK_ENTRIES)
			continue;
		BF_TRY(store(b, c, err));
		*state = BF_BLOCK_CACHED;
	}
	return BF_OK;
}
