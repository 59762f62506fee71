/*
 * engine/compute/json.c: finds the values of BF_OP_JSON in its documents; see json.h.
 *
 * If all values stand in one part that already is the result, its lane is borrowed. If that part
 * has a small dictionary, each entry is converted once. Else the steps are followed, and
 * json_convert.c converts the values of each part.
 */
#include "engine/compute/json_internal.h"

#include "json/walk.h"
#include "kernels/kernels.h"

BfMemberValue
bf_member_in_lanes(const void *row, int32_t node)
{
	const BfMemberRow *at = row;
	const BfLane *parts = at->lanes + BF_MEMBER_PARTS * (ptrdiff_t) node;
	BfMemberValue value = {.part = BF_MEMBER_PARTS};

	for (BfMemberPart part = 0; part < value.part; part++)
		if (bf_valid(parts[part].valid, at->row))
			bfi_member_at(&parts[part], part, at->row, &value);
	return value;
}

/* ---- steps ---- */

/* The tree is one path, so the last hit is the deepest. Returns false if it declines. */
static bool
pick(const BfiNode *node, BfMemberValue *value)
{
	const BfJsonCall *call = node->expr.json;
	const BfMemberHit *hits;
	const int32_t n = bf_member_pick(node->jsons->picker, value->text, &hits);

	if (n == 0)
		return false;
	value->text = hits[n - 1].text;
	value->part = n > call->node ? BF_MEMBER_JSON : BF_MEMBER_PARTS;
	return n > call->node || !call->is_lax || bf_json_kind(value->text) != BF_JSON_ARRAY;
}

/* Adds the values at the end of the steps to the room `found`. */
static BfStatus
follow_steps(BfiNode *node, const BfLane *l, BfMemberPart part, const uint64_t *rows, int32_t n,
			 BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	BfiJsons *j = node->jsons;

	BF_EACH_ROW(rows, n, {
		BfMemberValue value;
		bool is_known = true;

		bfi_member_at(l, part, i, &value);
		if (value.text.len > BFI_JSON_LONG_BYTES)
			BF_TRY(bf_check_cancel(bf_arena_host(j->arena), err));
		if (j->picker != NULL)
			is_known = pick(node, &value);
		for (int32_t k = 0; k < call->n_steps && is_known && value.part != BF_MEMBER_PARTS; k++)
			is_known = bf_json_follow(&value, &call->steps[k], call->is_lax);
		bfi_copy_view((BfView *) j->found.data + i, &value.text);
		if (!is_known)
			BF_TRY(bfi_json_decline(node, i, err));
		else if (value.part != BF_MEMBER_PARTS)
			j->found.valid[i / 64] |= UINT64_C(1) << i % 64;
	});
	return BF_OK;
}

static BfStatus
compute_part(BfiNode *node, const BfLane *l, BfMemberPart part, int32_t n, BfError *err)
{
	BfiJsons *j = node->jsons;
	uint64_t rows[BF_VALIDITY_WORDS];

	if (!bfi_rows_with_value(l, node->rows, n, rows))
		return BF_OK;
	if (node->expr.json->n_steps == 0 && j->picker == NULL)
		return bfi_json_convert(node, l, part, rows, n, err);
	memset(j->found.valid, 0, sizeof j->found.valid);
	BF_TRY(follow_steps(node, l, part, rows, n, err));
	return bfi_json_convert(node, &(BfLane){BF_LANE_BYTES, .data.raw = j->found.data},
							BF_MEMBER_JSON, j->found.valid, n, err);
}

/* ---- dictionaries ---- */

/* The results for the entries of a small dictionary. */
typedef struct BfiJsonEntries
{
	BfiNode node; /* its rows are the entries; it is strict, and has its own memory */
	BfiJsons jsons;
	uint64_t of_epoch;
	int32_t n;
	bool are_known; /* no entry was declined */
} BfiJsonEntries;

static BfStatus
convert_entries(BfArena *a, BfiNode *node, const BfLane *l, BfMemberPart part, BfError *err)
{
	BfiJsonEntries *e = node->jsons->entries;
	BfStatus status;

	if (e == NULL)
	{
		BF_NEW(a, e, 1, err);
		e->node = (BfiNode){.expr = node->expr, .jsons = &e->jsons};
		BF_TRY(bf_lane_room(a, node->expr.kind, &e->node.room, err));
		BF_TRY(bf_arena_child(a, "results for a dictionary", SIZE_MAX, &e->jsons.arena, err));
		node->jsons->entries = e;
	}
	if (e->of_epoch == l->epoch && e->n == l->n_entries)
		return BF_OK;
	e->of_epoch = l->epoch;
	e->n = l->n_entries;
	bf_arena_reset(e->jsons.arena);
	bf_bits_first(e->node.rows, e->n, BF_VALIDITY_WORDS);
	memset(e->node.room.valid, 0, sizeof e->node.room.valid);
	memset(e->node.room.data, 0, (size_t) e->n * bf_lane_value_bytes(node->expr.kind));
	status = bfi_json_convert(&e->node, &(BfLane){BF_LANE_BYTES, .data.views = l->data.views}, part,
							  e->node.rows, e->n, err);
	e->are_known = status == BF_OK;
	e->node.lane = bf_lane_close(&e->node.room, node->expr.kind, e->n);
	e->node.lane.epoch = bf_lane_new_epoch();
	return status == BF_ERR_VALUE ? BF_OK : status;
}

/* Makes the node's lane of a part's dictionary. *done stays false if that does not serve. */
static BfStatus
compute_by_entries(BfArena *a, BfiNode *node, const BfLane *l, BfMemberPart part, int32_t n,
				   bool *done, BfError *err)
{
	const BfLane *results;

	if (l->codes == NULL || l->n_entries == 0 || l->n_entries > n || l->epoch == 0 ||
		node->expr.json->n_steps > 0 || node->jsons->picker != NULL)
		return BF_OK;
	BF_TRY(convert_entries(a, node, l, part, err));
	if (!(*done = node->jsons->entries->are_known))
		return BF_OK;
	results = &node->jsons->entries->node.lane;
	node->lane = *results;
	node->lane.valid = results->valid == NULL ? l->valid : node->room.valid;
	for (int32_t i = 0; results->valid != NULL && i < n; i++)
		bf_validity_set(node->room.valid, i,
						bf_valid(l->valid, i) && bf_valid(results->valid, (int32_t) l->codes[i]));
	if (results->kind == BF_LANE_BYTES)
	{
		node->lane.codes = l->codes;
		node->lane.n_entries = l->n_entries;
		return BF_OK;
	}
	bf_kernels()->gather64(results->data.raw, l->codes, n, node->room.data);
	node->lane.data.raw = node->room.data;
	node->lane.epoch = 0;
	return BF_OK;
}

/* ---- member lanes ---- */

/* A lax path looks into the arrays on its way. */
static BfStatus
decline_arrays_around(BfiNode *node, const BfLane *lanes, int32_t n, BfError *err)
{
	const BfMemberNode *nodes = node->expr.json->tree->nodes;

	for (int32_t at = nodes[node->expr.json->node].parent; at >= 0; at = nodes[at].parent)
	{
		const BfLane *l = &lanes[BF_MEMBER_PARTS * at + BF_MEMBER_JSON];

		if (l->codes != NULL && l->n_entries == 1 && bf_json_kind(*l->data.views) != BF_JSON_ARRAY)
			continue;
		for (int32_t row = -1; (row = bf_bits_next(node->rows, n, row + 1)) >= 0;)
			if (bf_valid(l->valid, row) && bf_json_kind(bf_lane_view(l, row)) == BF_JSON_ARRAY)
				BF_TRY(bfi_json_decline(node, row, err));
	}
	return BF_OK;
}

/* Does the part give NULL in all rows? */
static bool
gives_nothing(const BfJsonCall *call, const BfLane *parts, BfMemberPart part)
{
	const BfLane *l = &parts[part];
	const bool keeps_null = call->function == BF_JSON_VALUE || call->function == BF_JSON_TYPEOF ||
							call->function == BF_JSON_LENGTH || call->conversion == BF_JSON_BY_CAST;

	return bf_lane_is_absent(l) ||
		   (part == BF_MEMBER_JSON && !keeps_null && l->codes != NULL && l->n_entries == 1 &&
			bf_json_kind(*l->data.views) == BF_JSON_NULL);
}

/* Returns the one part that alone decides the result, or BF_MEMBER_PARTS. */
static BfMemberPart
only_part(const BfJsonCall *call, const BfLane *parts)
{
	BfMemberPart only = BF_MEMBER_PARTS;

	if (call->n_steps > 0 || call->function == BF_JSON_TEST ||
		(call->function == BF_JSON_VALUE && call->tree->nodes[call->node].n_nodes > 1))
		return BF_MEMBER_PARTS;
	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		if (!gives_nothing(call, parts, part))
		{
			if (only != BF_MEMBER_PARTS)
				return BF_MEMBER_PARTS;
			only = part;
		}
	return only;
}

static bool
is_result(BfJsonFunction function, BfMemberPart part)
{
	return (function == BF_JSON_AS_INT && part == BF_MEMBER_INTEGER) ||
		   (function == BF_JSON_AS_TEXT && part == BF_MEMBER_STRING) ||
		   (function == BF_JSON_VALUE && part == BF_MEMBER_JSON);
}

static BfStatus
make_texts(BfiNode *node, const BfLane *lanes, int32_t n, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	BfiJsons *j = node->jsons;

	for (int32_t row = -1; (row = bf_bits_next(node->rows, n, row + 1)) >= 0;)
	{
		const BfMemberRow at = {lanes, row};
		BfView *text = (BfView *) node->room.data + row;

		if (bf_member_in_lanes(&at, call->node).part == BF_MEMBER_PARTS)
			continue;
		j->text->len = 0;
		BF_TRY(bf_member_text(call->tree, call->node, bf_member_in_lanes, &at, j->text, err));
		text->len = (uint32_t) j->text->len;
		BF_TRY_PTR(j->arena, text->ptr, bf_arena_memdup(j->arena, j->text->data, text->len), err);
		bf_validity_set(node->room.valid, row, true);
	}
	return BF_OK;
}

static BfStatus
compute_test(BfiNode *node, const BfLane *lanes, int32_t n, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	const BfLane *parts = lanes + BF_MEMBER_PARTS * (ptrdiff_t) call->node;
	BfiJsonTesting s = {.tree = call->tree, .lanes = lanes, .n = n};
	int64_t *results = node->room.data;
	BfiJsonAnswers answers;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
			node->room.valid[w] |= node->rows[w] & bf_lane_valid(&parts[part], w);
	bfi_json_test_lanes(&s, call->test, call->node, node->room.valid, &answers);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		node->room.valid[w] &= ~answers.unknown[w];
	BF_EACH_ROW(answers.yes, n, results[i] = 1);
	for (int32_t row = -1; (row = bf_bits_next(s.declined, n, row + 1)) >= 0;)
		BF_TRY(bfi_json_decline(node, row, err));
	return BF_OK;
}

static BfStatus
compute_members(BfiNode *node, const BfLane *lanes, int32_t n, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	const BfLane *parts = lanes + BF_MEMBER_PARTS * (ptrdiff_t) call->node;

	if (call->function == BF_JSON_TEST && call->n_steps == 0)
		return compute_test(node, lanes, n, err);
	if (call->function == BF_JSON_VALUE && call->n_steps == 0)
		return make_texts(node, lanes, n, err);
	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		BF_TRY(compute_part(node, &parts[part], part, n, err));
	return BF_OK;
}

/* ---- the operation ---- */

/* Results of the same batch stay, since other lanes may point to them. */
static BfStatus
begin(BfArena *a, BfiNode *node, uint64_t batch, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	BfiJsons *j = node->jsons;

	if (j == NULL)
	{
		BF_NEW(a, j, 1, err);
		BF_TRY(bf_arena_child(a, "results of JSON functions", SIZE_MAX, &j->arena, err));
		BF_TRY(bf_buffer_new(a, UINT32_MAX, &j->text, err));
		BF_TRY(bf_lane_room(a, BF_LANE_BYTES, &j->found, err));
		if (node->expr.n_args > 0 && call->tree != NULL)
			BF_TRY(bf_member_picker_new(a, call->tree, &j->picker, err));
		node->jsons = j;
	}
	if (j->batch == batch)
		return BF_OK;
	bf_arena_reset(j->arena);
	j->batch = batch;
	return BF_OK;
}

BfStatus
bfi_compute_json(BfArena *a, BfiNode *node, const BfLane *documents, uint64_t batch, int32_t n,
				 BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	const bool has_members = node->expr.n_args == 0;
	const BfLane *parts = documents + (has_members ? BF_MEMBER_PARTS * (ptrdiff_t) call->node : 0);
	const BfMemberPart only = has_members ? only_part(call, parts) : BF_MEMBER_JSON;
	const BfLane *values = parts + (has_members ? only : 0);
	bool done = false;

	BF_ASSERT(node->expr.kind == bf_json_result_kind(call->function));
	if (has_members && call->is_lax)
		BF_TRY(decline_arrays_around(node, documents, n, err));
	if (only != BF_MEMBER_PARTS && has_members && is_result(call->function, only))
	{
		node->lane = *values;
		return BF_OK;
	}
	BF_TRY(begin(a, node, batch, err));
	if (only != BF_MEMBER_PARTS)
		BF_TRY(compute_by_entries(a, node, values, only, n, &done, err));
	if (done)
		return BF_OK;
	memset(node->room.valid, 0, sizeof node->room.valid);
	memset(node->room.data, 0, (size_t) n * bf_lane_value_bytes(node->expr.kind));
	BF_TRY(has_members ? compute_members(node, documents, n, err)
					   : compute_part(node, documents, BF_MEMBER_JSON, n, err));
	node->lane = bf_lane_close(&node->room, node->expr.kind, n);
	return BF_OK;
}
