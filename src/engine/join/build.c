/*
 * engine/join/build.c: reads a join's build side into a table, or into partitions; see join.h.
 */
#include "engine/join/top_internal.h"
#include "engine/operator/pause.h"
#include "engine/pipeline/driver.h"
#include "kernels/kernels.h"

/* A source may look for so few keys one by one. */
#define FILTER_VALUES_MAX 1000
#define FILTER_ROWS_MAX 2000000
/* The estimate may be far too high, and memory that is taken at once costs time even if unused. */
#define EXPECTED_ROWS_MAX 65536
/* The rest of a side that has outgrown memory is taken to be at least so many times as large. */
#define GROWTH_MIN 4
/* Rather than spill, a side that is far larger than expected gives up with so many times fewer
 * rows. */
#define EARLY_FACTOR 8

typedef struct State
{
	BfState state;
	BfColumnsWriter *writer;
	BfParts *parts; /* NULL until the table has spilled */
} State;

static BfStatus
begin(BfOperator *op, BfState *state, BfError *err)
{
	return bf_columns_writer_new(state->arena, op->shape.n_lanes, &((State *) state)->writer, err);
}

/* Partitions ---------------------------------------------------------------------------------- */

static BfStatus
write_parts(BfiJoinBuild *b, State *s, const BfChunk *chunk, BfError *err)
{
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	uint64_t keyed[BF_VALIDITY_WORDS];
	int64_t hashes[BF_BATCH_ROWS];

	if (s->parts == NULL)
		BF_TRY(bf_parts_new(s->state.arena, &b->side.shape, &s->parts, err));
	(void) bf_join_keys(chunk, b->how->build_keys, b->how->n_keys, keys, keyed);
	bf_hash_rows(keys, b->how->n_keys, BF_HASH_SEED, chunk->rows, chunk->n, hashes);
	bf_engine_lock(b->op.engine);
	bf_hash_filter_add(&b->hashes, hashes, keyed, chunk->n);
	bf_engine_unlock(b->op.engine);
	b->op.count.partitioned_rows += chunk->n_selected;
	return bf_parts_write_hashed(s->parts, chunk->lanes, hashes, chunk->rows, chunk->n, err);
}

/* Needs the lock. The hash filter belongs to the worker's state, as its partitions do. */
static BfStatus
prepare_spill(BfiJoinBuild *b, State *s, BfError *err)
{
	const BfEngine *e = b->op.engine;
	const double so_far = b->table->columns->n;
	const double growth = b->how->build_rows_expected > so_far * GROWTH_MIN
							  ? b->how->build_rows_expected / so_far
							  : GROWTH_MIN;

	b->side.shape = (BfPartsShape){e->spool, &b->op.count.spilled_bytes, b->op.shape.kinds,
								   .n_lanes = b->op.shape.n_lanes, .n_parts = 1};
	if (b->how->n_keys > 0)
		b->side.shape.n_parts = bf_parts_count_for(
			(double) bf_join_table_bytes(b->table) * growth / 2, bf_engine_worker_bytes(e) / 2);
	BF_TRY(bf_hash_filter_init(s->state.arena, (int64_t) (so_far * growth),
							   bf_engine_worker_bytes(e) / 2, &b->hashes, err));
	b->spilled = true;
	return BF_OK;
}

static BfStatus
pass_on(BfiJoinBuild *b, State *s, const BfChunk *chunk, BfError *err)
{
	return b->spilled ? write_parts(b, s, chunk, err)
					  : bf_pause_put_back(b->op.inputs[0], s->state.slot, chunk, err);
}

/* No other worker touches the table once it has spilled or given up. */
static BfStatus
empty_table(BfiJoinBuild *b, State *s, BfError *err)
{
	BfColumns *columns = b->table->columns;
	BfFetcher rows;

	BF_TRY(bf_fetcher_init(s->state.arena, columns->n_columns, &rows, err));
	for (uint32_t first = 1; first < columns->n; first += BF_BATCH_ROWS)
	{
		const uint32_t n = columns->n - first < BF_BATCH_ROWS ? columns->n - first : BF_BATCH_ROWS;

		BF_TRY(bf_check_cancel(b->op.engine->host, err));
		BF_TRY(bf_columns_fetch(columns, NULL, first, (int32_t) n, &rows, err));
		BF_TRY(pass_on(b, s, &rows.chunk, err));
	}
	bf_columns_clear(columns, true);
	(void) bf_spool_resize(b->op.engine->spool, &b->held_bytes, 0);
	return BF_OK;
}

/* The table ----------------------------------------------------------------------------------- */

/* Where one row of a key is as good as all, neighbours with equal keys are common and cheap to see.
 */
static void
drop_repeats(const BfJoining *how, const BfLane *key, BfChunk *chunk)
{
	int64_t last = 0;
	bool first = true;

	if (how->pairs || how->test.has_condition || how->build_rows != BF_JOIN_NONE ||
		how->top != NULL || how->n_keys != 1 || key->kind != BF_LANE_INT)
		return;
	BF_EACH_ROW(chunk->rows, chunk->n, {
		chunk->rows[i / 64] ^= (uint64_t) (!first & (key->data.ints[i] == last)) << i % 64;
		last = key->data.ints[i];
		first = false;
	});
}

static bool
has_too_many(const BfJoining *how, double rows, bool overflows)
{
	const bool is_early = overflows && rows > how->build_rows_expected * GROWTH_MIN;

	return how->build_rows_max > 0 && rows * (is_early ? EARLY_FACTOR : 1) > how->build_rows_max;
}

/* Needs the lock. Sets *overflows if this worker must empty the table. */
static BfStatus
add_to_table(BfiJoinBuild *b, State *s, const BfChunk *chunk, bool *overflows, BfError *err)
{
	BfColumns *columns = b->table->columns;

	BF_TRY(bf_columns_append(columns, s->writer, chunk, err));
	*overflows =
		columns->n > BF_COLUMNS_ROWS_MAX / 2 ||
		(!bf_spool_resize(b->op.engine->spool, &b->held_bytes, bf_join_table_bytes(b->table)) &&
		 !b->how->never_spills);
	b->gave_up = has_too_many(b->how, columns->n - 1, *overflows);
	*overflows |= b->gave_up;
	return *overflows && !b->gave_up ? prepare_spill(b, s, err) : BF_OK;
}

static BfStatus
consume(BfOperator *op, int32_t slot, const BfChunk *given, BfError *err)
{
	BfiJoinBuild *b = (BfiJoinBuild *) op;
	const BfLane *keys[BF_JOIN_KEYS_MAX] = {NULL};
	BfChunk chunk = *given;
	BfStatus status = BF_OK;
	bool overflows = false;
	bool is_closed;
	State *s;

	BF_TRY(bf_operator_state(op, slot, &s, err));
	b->has_rows = true;
	if (bf_join_keys(given, b->how->build_keys, b->how->n_keys, keys, chunk.rows))
		b->has_null_key = true;
	if (b->how->build_rows == BF_JOIN_UNMATCHED)
		chunk = *given;
	if (b->how->top != NULL)
		bfi_top_drop_nulls(given, b->how->top->bounded, chunk.rows);
	drop_repeats(b->how, keys[0], &chunk);
	bf_chunk_recount(&chunk);
	if (b->how->range != NULL)
		bfi_range_filters_widen(&b->extremes, b->how->range, &chunk);
	bf_engine_lock(op->engine);
	is_closed = b->spilled || b->gave_up;
	if (!is_closed && !b->failed)
		status = add_to_table(b, s, &chunk, &overflows, err);
	b->failed |= status != BF_OK;
	bf_engine_unlock(op->engine);
	BF_TRY(status);
	return overflows ? empty_table(b, s, err) : is_closed ? pass_on(b, s, &chunk, err) : BF_OK;
}

/* Runtime filters ----------------------------------------------------------------------------- */

static BfStatus
filter_texts(BfArena *a, const BfColumn *c, BfRuntimeFilter *f, BfError *err)
{
	const int32_t n = (int32_t) (c->entries.len / sizeof(BfView));

	BF_TRY(bf_hash_filter_init(a, n, SIZE_MAX, &f->hashes, err));
	for (int32_t first = 0; first < n; first += BF_BATCH_ROWS)
	{
		const BfLane lane = {BF_LANE_BYTES, .data.views = bf_column_entries(c) + first};
		const int32_t count = n - first < BF_BATCH_ROWS ? n - first : BF_BATCH_ROWS;
		uint64_t rows[BF_VALIDITY_WORDS];
		int64_t hashes[BF_BATCH_ROWS];

		bf_bits_first(rows, count, BF_VALIDITY_WORDS);
		bf_hash_rows(&(const BfLane *){&lane}, 1, BF_HASH_SEED, rows, count, hashes);
		bf_hash_filter_add(&f->hashes, hashes, rows, count);
	}
	return BF_OK;
}

/* Unique keys that fill their range need no set. */
static BfStatus
filter_integers(BfArena *a, const BfJoinTable *t, const BfColumn *c, BfRuntimeFilter *f,
				BfError *err)
{
	const int32_t n = (int32_t) t->columns->n - 1;
	int64_t low;
	int64_t high;

	bf_kernels()->bounds(bf_column_words(c) + 1, n, &low, &high);
	f->low = low;
	f->high = high;
	f->values = n <= FILTER_VALUES_MAX ? bf_column_words(c) + 1 : NULL;
	f->n_values = n;
	if (n > FILTER_ROWS_MAX ||
		(t->direct && t->spans == NULL && t->how->pairs && t->n_slots == (uint64_t) n))
		return BF_OK;
	return bf_key_set_init(a, bf_column_words(c) + 1, n, &f->set, err);
}

BfStatus
bfi_join_filters_new(BfArena *a, const BfJoinTable *t, const BfOperator *maker,
					 BfRuntimeFilter **out, BfError *err)
{
	BF_NEW(a, *out, t->how->n_keys, err);
	for (int32_t k = 0; k < t->how->n_keys; k++)
	{
		const BfColumn *c = bfi_join_key_column(t, k);
		BfRuntimeFilter *f = &(*out)[k];

		if (bf_column_is_absent(c) || c->kind == BF_LANE_FLOAT ||
			(c->kind == BF_LANE_BYTES &&
			 (t->columns->n > FILTER_ROWS_MAX / 16 || maker->inputs[0]->n_inputs == 0)))
			continue;
		f->maker = maker;
		BF_TRY(c->kind == BF_LANE_INT ? filter_integers(a, t, c, f, err)
									  : filter_texts(a, c, f, err));
	}
	return BF_OK;
}

/* The operator -------------------------------------------------------------------------------- */

static BfStatus
start(BfOperator *op, BfError *err)
{
	BfiJoinBuild *b = (BfiJoinBuild *) op;
	const bool filters = op->engine->uses_filters && !bfi_join_keeps_unmatched(b->how);

	b->failed = false;
	b->spilled = false;
	b->gave_up = false;
	b->has_rows = false;
	b->has_null_key = false;
	b->side.n = b->n_filters = 0;
	if (b->how->range != NULL)
		bfi_range_filters_init(&b->extremes, b->how->range, op->shape, filters ? op->parent : NULL);
	BF_TRY(bf_join_table_new(op->arena, b->how, op->shape, &b->table, err));
	b->table->columns->expected =
		(uint32_t) (b->how->build_rows_expected < EXPECTED_ROWS_MAX ? b->how->build_rows_expected
																	: EXPECTED_ROWS_MAX);
	BF_TRY(bf_drain(op->inputs[0], false, consume, op, err));
	for (int32_t slot = 0; slot < BF_SLOTS_MAX; slot++)
	{
		const State *s = (const State *) op->states[slot];

		if (s == NULL || s->parts == NULL)
			continue;
		BF_TRY(bf_parts_flush(s->parts, err));
		b->side.list[b->side.n++] = s->parts;
	}
	if (b->spilled || b->gave_up)
		return BF_OK;
	bf_operator_drop_states(op);
	BF_TRY(bf_join_table_index(b->table, op->engine, err));
	if (!filters)
		return BF_OK;
	BF_TRY(bfi_join_filters_new(op->arena, b->table, op->parent, &b->filters, err));
	b->n_filters = b->how->n_keys;
	return b->how->range != NULL
			   ? bfi_range_filters_add_gaps(op->arena, &b->extremes, b->table, err)
			   : BF_OK;
}

static void
stop(BfOperator *op)
{
	(void) bf_spool_resize(op->engine->spool, &((BfiJoinBuild *) op)->held_bytes, 0);
}

static bool
push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter)
{
	bf_operator_push_filter(op->inputs[0], lane, filter);
	return true;
}

BfStatus
bfi_join_build_new(BfOperator *input, const BfJoining *how, BfiJoinBuild **out, BfError *err)
{
	static const BfMethods methods = {sizeof(State), start, .begin = begin, .stop = stop,
									  .push_filter = push_filter};

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof **out, &input, 1, out, err));
	(*out)->how = how;
	(*out)->op.keeps = how->keeps_table;
	return BF_OK;
}
