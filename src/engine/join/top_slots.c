/*
 * engine/join/top_slots.c: the keys and bounds of a top join's probe side; see top_internal.h.
 */
#include "engine/compute/groups.h"
#include "engine/join/top_internal.h"
#include "engine/pipeline/driver.h"

/* About what a key's two slots take in the table. */
#define KEY_BYTES 200

/* One reading of the probe side. */
typedef struct Reading
{
	BfiTopSlots *slots;
	BfSpool *spool;
	BfArena *arena;
	BfColumnsWriter *writer;
	BfGroups *keys;		   /* NULL: each row makes a slot */
	BfBuffer *extremes[2]; /* by key: the bits of its nearest bound, and of its furthest */
	bool fits;
} Reading;

static BfStatus
add_rows(Reading *r, const BfChunk *chunk, BfError *err)
{
	BfJoinTable *t = r->slots->table;

	BF_TRY(bf_columns_append(t->columns, r->writer, chunk, err));
	r->fits = t->columns->n < BF_COLUMNS_ROWS_MAX / 2 &&
			  bf_spool_resize(r->spool, &r->slots->held_bytes, bf_join_table_bytes(t));
	return BF_OK;
}

static BfStatus
add_keys(Reading *r, const BfChunk *chunk, const BfLane *const *keys, BfError *err)
{
	const BfJoinTop *nearest = r->slots->table->how->top;
	const BfLane *bound = nearest->bounded >= 0 ? &chunk->lanes[nearest->bounded] : bf_lane_zeros();
	const int64_t flip = nearest->from_below ? 0 : -1;
	uint32_t known = (uint32_t) (r->extremes[0]->len / sizeof(int64_t));
	uint32_t ids[BF_BATCH_ROWS];
	int64_t *extremes[2];

	BF_TRY(bf_groups_find(r->keys, keys, chunk->rows, chunk->n, ids, err));
	for (int end = 0; end < 2; end++)
	{
		BF_TRY(bf_buffer_grow(r->extremes[end], bf_groups_count(r->keys) * sizeof(int64_t), err));
		extremes[end] = (int64_t *) (void *) r->extremes[end]->data;
	}
	BF_EACH_ROW(chunk->rows, chunk->n, {
		const int64_t rank = flip ^ bf_lane_rank(bound->kind, bound->data.ints + i);
		const bool is_new = ids[i] == known;

		if (is_new || rank < (flip ^ bf_lane_rank(bound->kind, extremes[0] + ids[i])))
			memcpy(extremes[0] + ids[i], bound->data.ints + i, sizeof(int64_t));
		if (is_new || rank > (flip ^ bf_lane_rank(bound->kind, extremes[1] + ids[i])))
			memcpy(extremes[1] + ids[i], bound->data.ints + i, sizeof(int64_t));
		known += is_new;
	});
	r->fits = known < BF_COLUMNS_ROWS_MAX / 4 &&
			  bf_spool_resize(r->spool, &r->slots->held_bytes,
							  bf_arena_used(r->arena) +
								  (size_t) known * KEY_BYTES / (nearest->bounded >= 0 ? 1 : 2));
	return BF_OK;
}

/* Adds a slot for each key, with its nearest bound (0) or its furthest (1). */
static BfStatus
add_extremes(Reading *r, int end, BfError *err)
{
	const BfJoinTable *t = r->slots->table;
	const uint32_t n_groups = (uint32_t) (r->extremes[end]->len / sizeof(int64_t));
	const int32_t n_keys = t->how->n_keys;
	const BfLaneKind kind =
		t->columns->n_columns > n_keys ? t->columns->list[n_keys].kind : BF_LANE_INT;
	BfFetcher f;

	BF_TRY(bf_fetcher_init(r->arena, n_keys + 1, &f, err));
	for (uint32_t first = 0; first < n_groups && r->fits; first += BF_BATCH_ROWS)
	{
		const int32_t n =
			(int32_t) (n_groups - first < BF_BATCH_ROWS ? n_groups - first : BF_BATCH_ROWS);

		for (int32_t k = 0; k < n_keys; k++)
		{
			BF_TRY(bf_lane_need_room(r->arena, t->columns->list[k].kind, &f.rooms[k], err));
			f.lanes[k] = bf_groups_lane(r->keys, k, first, n, &f.rooms[k]);
		}
		f.lanes[n_keys] =
			(BfLane){kind, .data.raw = r->extremes[end]->data + first * sizeof(int64_t),
					 .low = INT64_MIN, .high = INT64_MAX};
		bf_chunk_set(&f.chunk, f.lanes, n);
		BF_TRY(add_rows(r, &f.chunk, err));
	}
	return BF_OK;
}

static BfStatus
read_chunks(Reading *r, BfStream *stream, BfError *err)
{
	const BfJoining *how = r->slots->table->how;
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	const BfChunk *given;

	while (r->fits)
	{
		BfChunk chunk;

		BF_TRY(bf_stream_next(stream, &given, err));
		if (given == NULL)
			break;
		chunk = *given;
		(void) bf_join_keys(given, how->build_keys, how->n_keys, keys, chunk.rows);
		bfi_top_drop_nulls(given, how->top->bounded, chunk.rows);
		bf_chunk_recount(&chunk);
		if (chunk.n_selected > 0)
			BF_TRY(r->keys != NULL ? add_keys(r, &chunk, keys, err) : add_rows(r, &chunk, err));
	}
	return BF_OK;
}

static BfStatus
read_probe_side(Reading *r, BfOperator *probe, bool by_keys, BfError *err)
{
	BfJoinTable *t = r->slots->table;
	BfStream *stream = NULL;
	BfStatus status;

	r->fits = true;
	BF_TRY(bf_columns_writer_new(r->arena, probe->shape.n_lanes, &r->writer, err));
	for (int end = 0; by_keys && end < 2; end++)
		BF_TRY(bf_buffer_new(r->arena, SIZE_MAX, &r->extremes[end], err));
	if (by_keys)
		BF_TRY(bf_groups_new(r->arena, t->how->n_keys, 0, &r->keys, err));
	status = bf_stream_open(probe, true, &stream, err);
	if (status == BF_OK)
		status = read_chunks(r, stream, err);
	bf_stream_close(&stream);
	BF_TRY(status);
	if (by_keys)
		BF_TRY(add_extremes(r, 0, err));
	r->slots->n_ranked = t->columns->n;
	if (by_keys && t->how->top->bounded != BF_JOIN_NO_LANE)
		BF_TRY(add_extremes(r, 1, err));
	if (!r->fits)
		bf_columns_clear(t->columns, true);
	return BF_OK;
}

BfStatus
bfi_top_slots_make(BfArena *a, BfOperator *probe, const BfJoining *how, BfiTopSlots *slots,
				   BfError *err)
{
	const int32_t bound = how->top->bounded;
	Reading r = {.slots = slots, .spool = probe->engine->spool};

	BF_TRY(bf_join_table_new(a, how, probe->shape, &slots->table, err));
	BF_TRY(bf_arena_child(a, "keys of slots", SIZE_MAX, &r.arena, err));
	if (bound != BF_JOIN_NO_LANE)
		BF_TRY(read_probe_side(&r, probe, false, err));
	if (!r.fits && (bound == BF_JOIN_NO_LANE || probe->shape.kinds[bound] != BF_LANE_BYTES))
		BF_TRY(read_probe_side(&r, probe, true, err));
	bf_arena_rewind(r.arena, (BfArenaMark){0});
	if (r.fits)
		return bf_join_table_index(slots->table, NULL, err);
	slots->table = NULL;
	(void) bf_spool_resize(r.spool, &slots->held_bytes, 0);
	return BF_OK;
}
