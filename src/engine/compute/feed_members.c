/*
 * engine/compute/feed_members.c: member lanes (json.h), of a member vector or of texts; see feed.h.
 */
#include "engine/compute/feed_internal.h"

#include "engine/compute/json.h"

/* A constant text becomes a dictionary of one entry. */
static bool
load_constant(const BfFeedInput *in, const BfVector *v, BfLane *out)
{
	*out = (BfLane){BF_LANE_BYTES, .data.views = v->data.view, .codes = bf_lane_zeros()->data.raw,
					.n_entries = 1, .epoch = bf_lane_new_epoch()};
	return bfi_feed_are_texts(&in->rule, v->data.view, 1);
}

static bool
load_part(BfFeed *f, int32_t input, const BfVector *v)
{
	BfFeedInput *in = &f->inputs[input];
	BfLane *out = &f->lanes[input];

	if (v->form == BF_VEC_CONST && !bf_valid(v->validity, 0))
	{
		*out = bf_lane_nulls(in->rule.kind);
		return true;
	}
	if (v->form == BF_VEC_CONST && v->storage == BF_STORE_VIEW)
		return load_constant(in, v, out);
	if (!bfi_feed_take(f, input, v))
		return false;
	if (out->valid != NULL && bf_bits_next(out->valid, f->n, 0) < 0)
		*out = bf_lane_nulls(in->rule.kind);
	return true;
}

/* Documents that stand whole in the vector were declined when they were written. */
static bool
load_vector(BfFeed *f, int32_t first, const BfVector *v)
{
	BF_ASSERT(v->n_children == BF_MEMBER_PARTS * f->inputs[first].rule.members->n);
	for (int32_t i = 0; i < v->n_children; i++)
		if (!load_part(f, first + i, &v->children[i]))
			return false;
	return bf_lane_is_absent(&f->lanes[first + BF_MEMBER_STRING]);
}

static bool
pick_row(BfFeedInput *in, BfView text, int32_t row)
{
	const BfMemberHit *hits;
	const int32_t n = bf_member_pick(in->picker, text, &hits);

	for (const BfMemberHit *hit = hits; hit < hits + n; hit++)
	{
		BfLaneRoom *room = &in[BF_MEMBER_PARTS * hit->node + BF_MEMBER_JSON].room;

		room->valid[row / 64] |= UINT64_C(1) << row % 64;
		((BfView *) room->data)[row] = hit->text;
	}
	return n > 0;
}

/* All values go to the parts JSON. The texts are first loaded as node 0's STRING part. */
static bool
pick_texts(BfFeed *f, int32_t first, const BfVector *v)
{
	BfFeedInput *in = &f->inputs[first];
	const int32_t n_lanes = BF_MEMBER_PARTS * in->rule.members->n;
	const BfLane *texts = &f->lanes[first + BF_MEMBER_STRING];
	BfError err;

	if ((in->picker == NULL &&
		 bf_member_picker_new(f->arena, in->rule.members, &in->picker, &err) != BF_OK) ||
		!bfi_feed_take(f, first + BF_MEMBER_STRING, v))
		return false;
	for (int32_t i = BF_MEMBER_JSON; i < n_lanes; i += BF_MEMBER_PARTS)
	{
		memset(in[i].room.valid, 0, sizeof in[i].room.valid);
		memset(in[i].room.data, 0, (size_t) f->n * sizeof(BfView));
	}
	for (int32_t row = -1; (row = bf_bits_next(f->rows, f->n, row + 1)) >= 0;)
		if (bf_valid(texts->valid, row) && !pick_row(in, bf_lane_view(texts, row), row))
			return false;
	for (int32_t i = 0; i < n_lanes; i++)
		f->lanes[first + i] = i % BF_MEMBER_PARTS == BF_MEMBER_JSON
								  ? bf_lane_close(&in[i].room, BF_LANE_BYTES, f->n)
								  : bf_lane_nulls(bf_member_lane_kind(i));
	return true;
}

bool
bfi_feed_members(BfFeed *f, int32_t first, const BfVector *v)
{
	if (bf_is_member_vector(v))
		return load_vector(f, first, v);
	return (f->inputs[first].rule.kinds >> v->type.kind & 1) != 0 && pick_texts(f, first, v);
}

void
bf_feed_member_rules(const BfMemberTree *tree, BfFeedRule *rules)
{
	rules->members = tree;
	rules->kind = bf_member_lane_kind(0);
	rules->bytes = BF_FEED_UTF8;
	rules->low = INT64_MIN;
	rules->high = INT64_MAX;
	for (int32_t i = 1; i < BF_MEMBER_PARTS * tree->n; i++)
	{
		rules[i] = *rules;
		rules[i].kind = bf_member_lane_kind(i);
		rules[i].follows = i;
	}
}
