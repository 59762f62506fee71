/*
 * engine/operator/known_texts.c: see known_texts.h.
 */
#include "engine/operator/known_texts.h"

#include "engine/compute/groups.h"

#define BYTES_MAX ((size_t) 8 << 20)
#define SHORTCUT_BYTES ((size_t) 256 << 10)
/* Remembering pays if a text comes so often before the memory is full. */
#define REPEATS_MIN 3

struct BfiKnownTexts
{
	BfLaneKind kind; /* of the values */
	BfFeed *texts;
	bool is_futile;
	BfArena *arena;	  /* of what follows */
	BfGroups *groups; /* of the texts; NULL: none is known */
	BfBuffer *values; /* by group, as a lane has them */
	BfBuffer *valid;  /* a byte by group */
	bool has_null;
	int64_t n_rows;
	uint64_t epoch;
	uint32_t ids[BF_BATCH_ROWS];
};

BfStatus
bfi_known_texts_new(BfArena *a, const BfFeedRule *rule, BfiKnownTexts **out, BfError *err)
{
	const BfFeedRule of_texts = {UINT64_C(1) << BF_KIND_STRING | UINT64_C(1) << BF_KIND_ENUM,
								 .kind = BF_LANE_BYTES, .vector = rule->vector};
	BfiKnownTexts *k;

	BF_NEW(a, k, 1, err);
	k->kind = rule->kind;
	BF_TRY(bf_feed_new(a, NULL, &of_texts, 1, &k->texts, err));
	BF_TRY(bf_arena_child(a, "known texts", SIZE_MAX, &k->arena, err));
	bf_arena_dense(k->arena);
	*out = k;
	return BF_OK;
}

static void
forget(BfiKnownTexts *k)
{
	bf_arena_reset(k->arena);
	k->groups = NULL;
}

static BfStatus
prepare(BfiKnownTexts *k, BfError *err)
{
	if (k->groups != NULL &&
		bf_arena_bytes(k->arena) + bf_groups_bytes(k->groups) + k->values->len > BYTES_MAX)
	{
		k->is_futile = k->n_rows < REPEATS_MIN * (int64_t) bf_groups_count(k->groups);
		forget(k);
	}
	if (k->groups != NULL || k->is_futile)
		return BF_OK;
	k->epoch = bf_lane_new_epoch();
	k->has_null = false;
	k->n_rows = 0;
	BF_TRY(bf_buffer_new(k->arena, SIZE_MAX, &k->values, err));
	BF_TRY(bf_buffer_new(k->arena, SIZE_MAX, &k->valid, err));
	return bf_groups_new(k->arena, 1, SHORTCUT_BYTES, &k->groups, err);
}

static BfStatus
keep_values(BfiKnownTexts *k, const BfLane *values, int32_t n, BfError *err)
{
	for (int32_t i = 0; i < n; i++)
	{
		BfCell cell = bf_lane_cell(values, i);

		if (k->kind == BF_LANE_BYTES && !cell.is_null)
			BF_TRY_PTR(k->arena, cell.v.view.ptr,
					   bf_arena_memdup(k->arena, cell.v.view.ptr, cell.v.view.len), err);
		k->has_null |= cell.is_null;
		BF_TRY(bf_buffer_append(k->values, &cell.v, bf_lane_value_bytes(k->kind), err));
		BF_TRY(bf_buffer_u8(k->valid, !cell.is_null, err));
	}
	return BF_OK;
}

/* The host converts the first row of each new text, so an error is that of the first bad row. */
static BfStatus
learn(BfiKnownTexts *k, BfScanConversion *c, BfiAskHost convert, void *arg, BfError *err)
{
	BfFeed *all = c->feed;
	BfFeed firsts = *all;
	uint16_t list[BF_BATCH_ROWS];
	BfStatus status;

	firsts.list = list;
	firsts.n = 0;
	for (int32_t i = 0; i < all->n; i++)
		if (k->ids[i] == k->valid->len + (size_t) firsts.n)
			list[firsts.n++] = all->list != NULL ? all->list[i] : (uint16_t) i;
	BF_NEVER(err, k->valid->len + (size_t) firsts.n != bf_groups_count(k->groups));
	c->feed = &firsts;
	status = convert(arg, c, err);
	c->feed = all;
	return status != BF_OK || c->too_large ? status
										   : keep_values(k, &all->lanes[c->input], firsts.n, err);
}

static BfLane
lane_of(const BfiKnownTexts *k, BfLaneRoom *room, int32_t n)
{
	BfLane lane;

	memset(room->valid, 0xff, sizeof room->valid);
	for (int32_t i = 0; k->has_null && i < n; i++)
		bf_validity_set(room->valid, i, k->valid->data[k->ids[i]] != 0);
	for (int32_t i = 0; k->kind != BF_LANE_BYTES && i < n; i++)
		memcpy((int64_t *) room->data + i, k->values->data + sizeof(int64_t) * k->ids[i],
			   sizeof(int64_t));
	lane = bf_lane_close(room, k->kind, n);
	return k->kind != BF_LANE_BYTES ? lane
									: (BfLane){k->kind,
											   lane.valid,
											   .data.raw = k->values->data,
											   .codes = k->ids,
											   .n_entries = (int32_t) k->valid->len,
											   .epoch = k->epoch};
}

BfStatus
bfi_known_texts_load(BfiKnownTexts *k, BfScanConversion *c, BfiAskHost convert, void *arg,
					 bool *loaded, BfError *err)
{
	const BfLane *texts = k->texts->lanes;
	BfStatus status;

	BF_TRY(prepare(k, err));
	bf_feed_begin(k->texts, c->batch, c->feed->reader);
	*loaded = !k->is_futile && bf_feed_load(k->texts, c->batch, 0);
	if (!*loaded)
		return BF_OK;
	BF_ASSERT(k->texts->n == c->feed->n);
	k->n_rows += c->feed->n;
	status = bf_groups_find(k->groups, &texts, k->texts->rows, c->feed->n, k->ids, err);
	if (status == BF_OK && k->valid->len < bf_groups_count(k->groups))
		status = learn(k, c, convert, arg, err);
	if (status == BF_OK && !c->too_large)
	{
		c->feed->lanes[c->input] = lane_of(k, &c->feed->inputs[c->input].room, c->feed->n);
		return BF_OK;
	}
	forget(k);
	k->is_futile = true;
	*loaded = c->too_large = false;
	return status;
}
