/*
 * engine/sort/abbreviate.c: see abbreviate.h.
 */
#include "engine/sort/abbreviate.h"

/* The abbreviations of a larger dictionary are not remembered. */
#define ENTRIES_MAX 16384

/* The lane that abbreviates one key. */
typedef struct Column
{
	const BfSortKey *key;
	BfArena *bytes;
	BfBuffer *views; /* by row or by entry; without a pointer: it has not been made */
	uint64_t epoch;	 /* of the dictionary whose entries they are; 0: they are of rows */
	uint64_t own_epoch;
} Column;

struct BfAbbreviator
{
	int32_t n_lanes; /* of the input */
	int32_t n_columns;
	Column *columns;
	BfLane *lanes;
	BfChunk chunk;
};

static bool
can_abbreviate(const BfSortKey *key)
{
	return key->collation != NULL && key->collation->abbreviate != NULL;
}

BfStatus
bf_abbreviator_new(BfArena *a, BfOrder *order, BfShape *shape, BfAbbreviator **out, BfError *err)
{
	BfAbbreviator *b;
	BfLaneKind *kinds;
	BfSortKey *keys;
	int32_t n = 0;

	*out = NULL;
	for (int32_t k = 0; k < order->n_keys; k++)
		n += can_abbreviate(&order->keys[k]);
	if (n == 0)
		return BF_OK;
	BF_NEW(a, b, 1, err);
	BF_NEW(a, b->columns, n, err);
	BF_NEW(a, b->lanes, shape->n_lanes + n, err);
	BF_NEW(a, kinds, shape->n_lanes + n, err);
	BF_NEW(a, keys, order->n_keys + n, err);
	b->n_lanes = shape->n_lanes;
	memcpy(kinds, shape->kinds, (size_t) b->n_lanes * sizeof *kinds);
	for (int32_t k = 0; k < order->n_keys; k++)
	{
		const BfSortKey *key = &order->keys[k];
		const int32_t lane = b->n_lanes + b->n_columns;

		if (can_abbreviate(key))
		{
			Column *c = &b->columns[b->n_columns];

			keys[k + b->n_columns++] = (BfSortKey){lane, key->descending, key->nulls_first, NULL};
			kinds[lane] = BF_LANE_BYTES;
			c->key = key;
			BF_TRY(bf_arena_child(a, "abbreviations", SIZE_MAX, &c->bytes, err));
			BF_TRY(bf_buffer_new(a, SIZE_MAX, &c->views, err));
		}
		keys[k + b->n_columns] = *key;
	}
	*order = (BfOrder){order->n_keys + n, keys};
	*shape = (BfShape){b->n_lanes + n, kinds};
	*out = b;
	return BF_OK;
}

static BfStatus
abbreviate_text(const Column *c, BfView text, BfView *out, BfError *err)
{
	uint8_t room[BF_ABBREVIATION_BYTES_MAX];
	uint8_t *copy;

	BF_TRY(c->key->collation->abbreviate(c->key->collation, text, room, &out->len, err));
	BF_NEW_RAW(c->bytes, copy, out->len + 1, err);
	out->ptr = memcpy(copy, room, out->len);
	return BF_OK;
}

/* A dictionary keeps its codes, and only the entries that rows use are abbreviated. */
static BfStatus
abbreviate_lane(Column *c, const BfChunk *chunk, BfLane *out, BfError *err)
{
	const BfLane *l = &chunk->lanes[c->key->lane];
	const bool by_entries = l->codes != NULL && l->n_entries > 0 && l->n_entries <= ENTRIES_MAX;
	BfView *views;

	*out = *l;
	if (bf_lane_is_absent(l))
		return BF_OK;
	if (!by_entries || l->epoch != c->epoch)
	{
		bf_arena_reset(c->bytes);
		c->views->len = 0;
		c->epoch = by_entries ? l->epoch : 0;
		c->own_epoch = bf_lane_new_epoch();
	}
	BF_TRY(bf_buffer_grow(c->views, (size_t) (by_entries ? l->n_entries : chunk->n) * sizeof *views,
						  err));
	views = (BfView *) (void *) c->views->data;
	for (int32_t row = -1; (row = bf_bits_next(chunk->rows, chunk->n, row + 1)) >= 0;)
	{
		BfView *view = &views[by_entries ? l->codes[row] : (uint32_t) row];

		if (view->ptr == NULL && (by_entries || bf_valid(l->valid, row)))
			BF_TRY(abbreviate_text(c, bf_lane_view(l, row), view, err));
	}
	out->data.views = views;
	out->codes = by_entries ? l->codes : NULL;
	out->epoch = c->own_epoch;
	return BF_OK;
}

BfStatus
bf_abbreviator_extend(BfAbbreviator *b, const BfChunk **chunk, BfError *err)
{
	b->chunk = **chunk;
	b->chunk.lanes = memcpy(b->lanes, (*chunk)->lanes, (size_t) b->n_lanes * sizeof *b->lanes);
	for (int32_t i = 0; i < b->n_columns; i++)
		BF_TRY(abbreviate_lane(&b->columns[i], *chunk, &b->lanes[b->n_lanes + i], err));
	*chunk = &b->chunk;
	return BF_OK;
}
