/*
 * read/readers/ledger_columns.c: see ledger_columns.h.
 */
#include "read/readers/ledger_columns.h"

#include "base/map.h"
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

typedef enum Presence
{
	UNKNOWN,
	ABSENT,
	LOADED
} Presence;

typedef struct Column
{
	int32_t id;
	BfType type;
	Presence presence; /* in the current block */
	BfUnpacker unpacker;
	BfPacker packer;
} Column;

struct BfColumnBlocks
{
	BfColumnCache ledger;
	Column *columns; /* those of the batch, and then perhaps the times */
	int32_t n_columns;
	BfVector times;
	int64_t first;		 /* entry of the current block */
	size_t loaded_bytes; /* of its columns */
	const BfBlockTest *test;
	BfStatus status; /* of loads for the test */
	BfError *err;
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
		BF_TRY(bf_unpacker_init(a, &c->unpacker, PACKED_BYTES_MAX, err));
		BF_TRY(bf_packer_init(a, &c->packer, bf_type_storage(c->type), err));
	}
	*out = b;
	return BF_OK;
}

static BfCached
object_of(const BfColumnCache *ledger, int64_t first, int32_t id, BfType type)
{
	const int64_t place[] = {first, id, type.kind, type.precision, type.scale, type.length};
	BfCached object = ledger->cache;

	for (int i = 0; i < 2; i++)
		object.key[i] = bf_hash(object.key[i], place, sizeof place);
	return object;
}

/* ---- reading ---- */

static BfStatus
load(BfColumnBlocks *b, Column *c, BfError *err)
{
	const BfCached object = object_of(&b->ledger, b->first, c->id, c->type);

	if (c->presence != UNKNOWN)
		return BF_OK;
	c->presence = ABSENT;
	if (b->loaded_bytes > BLOCK_BYTES_MAX)
		return BF_OK;
	BF_TRY(bf_cache_get(&object, PACKED_BYTES_MAX, c->unpacker.bytes, err));
	if (c->unpacker.bytes->len == 0)
		return BF_OK;
	c->presence = LOADED;
	b->loaded_bytes += c->unpacker.bytes->len;
	return bf_unpacker_begin(&c->unpacker, c->type, err);
}

static bool
stats_of(void *arg, int32_t field, BfColumnStats *stats)
{
	BfColumnBlocks *b = arg;
	const int32_t i = b->test->column_of(b->test->arg, field);

	if (i < 0 || b->status != BF_OK)
		return false;
	b->status = load(b, &b->columns[i], b->err);
	if (b->status != BF_OK || b->columns[i].presence != LOADED)
		return false;
	bf_packed_stats(b->columns[i].unpacker.bytes, b->columns[i].type, stats);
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
		return b->status;
	BF_TRY(b->status);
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
	b->loaded_bytes = 0;
	b->test = test;
	b->err = err;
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
	BfBuffer *header;
} Bounds;

/* The buffer has room, so reading cannot fail. */
static bool
bounds_of(void *arg, int32_t field, BfColumnStats *stats)
{
	const Bounds *b = arg;
	const BfField *f = &b->schema->fields[field];
	const BfCached object = object_of(b->ledger, b->first, f->id, f->type);
	BfError ignored;

	if (bf_cache_get(&object, sizeof(BfPackedHeader), b->header, &ignored) != BF_OK ||
		b->header->len == 0)
		return false;
	bf_packed_stats(b->header, f->type, stats);
	return true;
}

BfStatus
bf_column_cache_may_match(BfArena *a, const BfColumnCache *c, BfRange entries,
						  const BfSchema *schema, const BfPred *pred, bool *out, BfError *err)
{
	Bounds b = {c, schema, entries.first - entries.first % BF_LEDGER_BLOCK_ENTRIES, NULL};

	BF_TRY(bf_buffer_new(a, SIZE_MAX, &b.header, err));
	BF_TRY(bf_buffer_reserve(b.header, sizeof(BfPackedHeader), err));
	for (*out = false; !*out && b.first <= entries.last; b.first += BF_LEDGER_BLOCK_ENTRIES)
		*out = bf_pred_may_match(pred, bounds_of, &b);
	return BF_OK;
}

/* ---- storing ---- */

static BfStatus
store(const BfColumnBlocks *b, Column *c, BfError *err)
{
	BfBuffer *bytes = c->unpacker.bytes;
	BfCached object = object_of(&b->ledger, b->first, c->id, c->type);

	BF_TRY(bf_packer_finish(&c->packer, b->ledger.cache.key[0], bytes, err));
	object.size = (int64_t) bytes->len;
	bf_cache_put(&object, 0, (BfView){bytes->data, (uint32_t) bytes->len});
	return bf_unpacker_begin(&c->unpacker, c->type, err);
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
	size_t block_bytes = b->loaded_bytes;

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
