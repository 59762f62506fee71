/*
 * engine/compute/json.c: finds the values of BF_OP_JSON in its documents; see json.h.
 *
 * If all values stand in one part that already is the result, its lane is borrowed. Else the rows
 * of each part are computed one by one.
 */
#include "engine/compute/json_internal.h"

#include "json/walk.h"
#include "kernels/kernels.h"

#define BLOCK_BYTES_MIN ((size_t) 16 << 10)
#define UNCHECKED_BYTES_MAX 1024

struct BfiJsons
{
	BfArena *arena; /* owned by the program's; has the bytes of a batch's results */
	uint8_t *at;	/* the rest of its last block */
	size_t left;
	uint64_t batch;
	BfBuffer *text;
	BfMemberPicker *picker; /* NULL unless texts are checked here */
};

BfMemberValue
bf_member_in_lanes(const void *row, int32_t node)
{
	const BfMemberRow *at = row;
	const BfLane *parts = at->lanes + BF_MEMBER_PARTS * (ptrdiff_t) node;

	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		if (bf_valid(parts[part].valid, at->row))
			return bfi_member_at(parts, part, at->row);
	return (BfMemberValue){.part = BF_MEMBER_PARTS};
}

static BfStatus
decline(BfiNode *node, int64_t row, BfError *err)
{
	if (node->doubts == NULL)
		BF_FAIL(err, BF_ERR_VALUE, "a JSON value needs the server");
	bf_validity_set(node->doubts, (int32_t) row, true);
	return BF_OK;
}

/* ---- one row ---- */

static inline BfStatus
reserve(BfiJsons *j, size_t bytes, BfError *err)
{
	if (j->left >= bytes)
		return BF_OK;
	bytes = bytes > BLOCK_BYTES_MIN ? bytes : BLOCK_BYTES_MIN;
	BF_TRY_PTR(j->arena, j->at, bf_arena_alloc(j->arena, bytes), err);
	j->left = bytes;
	return BF_OK;
}

static inline void
put(BfiNode *node, int64_t row, BfCell cell)
{
	BfiJsons *j = node->jsons;

	if (cell.is_null)
		return;
	node->room.valid[row / 64] |= UINT64_C(1) << row % 64;
	if (node->expr.kind != BF_LANE_BYTES)
	{
		memcpy((int64_t *) node->room.data + row, &cell.v, sizeof(int64_t));
		return;
	}
	((BfView *) node->room.data)[row] = cell.v.view;
	if (cell.v.view.ptr == j->at)
	{
		j->at += cell.v.view.len;
		j->left -= cell.v.view.len;
	}
}

/* Makes the text of a member from its lanes. */
static BfStatus
put_member_text(BfiNode *node, const BfLane *lanes, int64_t row, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	BfiJsons *j = node->jsons;

	j->text->len = 0;
	BF_TRY(bf_member_text(call->tree, call->node, bf_member_in_lanes,
						  &(BfMemberRow){lanes, (int32_t) row}, j->text, err));
	BF_TRY(reserve(j, j->text->len, err));
	put(node, row,
		(BfCell){.v.view = {memcpy(j->at, j->text->data, j->text->len), (uint32_t) j->text->len}});
	return BF_OK;
}

static inline BfStatus
compute_value(BfiNode *node, BfMemberValue value, int64_t row, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	BfiJsons *j = node->jsons;
	BfCell cell;

	if (value.text.len > UNCHECKED_BYTES_MAX)
		BF_TRY(bf_check_cancel(bf_arena_host(j->arena), err));
	for (int32_t i = 0; i < call->n_steps; i++)
	{
		if (!bf_json_follow(&value, &call->steps[i], call->is_lax))
			return decline(node, row, err);
		if (value.part == BF_MEMBER_PARTS)
			return BF_OK;
	}
	if (node->expr.kind == BF_LANE_BYTES)
		BF_TRY(reserve(j, (size_t) value.text.len + BFI_JSON_RESULT_BYTES, err));
	if (call->function == BF_JSON_VALUE)
		cell = (BfCell){.v.view = value.text};
	else if (!bfi_json_convert(call, &value, j->at, &cell))
		return decline(node, row, err);
	put(node, row, cell);
	return BF_OK;
}

/* ---- texts ---- */

/* The tree is one path, so the last hit is the deepest. */
static BfStatus
compute_text(BfiNode *node, BfView text, int64_t row, BfError *err)
{
	BfMemberPicker *picker = node->jsons->picker;
	const BfMemberHit *hits;
	int32_t n;

	if (picker == NULL)
		return compute_value(node, (BfMemberValue){BF_MEMBER_JSON, .text = bf_json_trim(text)}, row,
							 err);
	if (text.len > UNCHECKED_BYTES_MAX)
		BF_TRY(bf_check_cancel(bf_arena_host(node->jsons->arena), err));
	n = bf_member_pick(picker, text, &hits);
	if (n == 0 || (n <= node->expr.json->node && node->expr.json->is_lax &&
				   bf_json_kind(hits[n - 1].text) == BF_JSON_ARRAY))
		return decline(node, row, err);
	if (n <= node->expr.json->node)
		return BF_OK;
	return compute_value(node, (BfMemberValue){BF_MEMBER_JSON, .text = hits[n - 1].text}, row, err);
}

static BfStatus
compute_texts(BfiNode *node, const BfLane *texts, int32_t n, BfError *err)
{
	for (int32_t row = -1; (row = bf_bits_next(node->rows, n, row + 1)) >= 0;)
		if (bf_valid(texts->valid, row))
			BF_TRY(compute_text(node, bf_lane_view(texts, row), row, err));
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
				BF_TRY(decline(node, row, err));
	}
	return BF_OK;
}

/* Does the part give NULL in all rows? */
static bool
gives_nothing(const BfJsonCall *call, const BfLane *parts, BfMemberPart part)
{
	const BfLane *l = &parts[part];

	return bf_lane_is_absent(l) ||
		   (part == BF_MEMBER_JSON && call->conversion != BF_JSON_BY_CAST && l->codes != NULL &&
			l->n_entries == 1 && bf_json_kind(*l->data.views) == BF_JSON_NULL);
}

static bool
borrow(BfiNode *node, const BfLane *parts)
{
	const BfJsonCall *call = node->expr.json;
	const BfMemberPart own =
		call->function == BF_JSON_AS_INT ? BF_MEMBER_INTEGER : BF_MEMBER_STRING;

	if (call->n_steps > 0 ||
		(call->function != BF_JSON_AS_INT && call->function != BF_JSON_AS_TEXT))
		return false;
	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		if (part != own && !gives_nothing(call, parts, part))
			return false;
	node->lane = parts[own];
	return true;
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
		BF_TRY(decline(node, row, err));
	return BF_OK;
}

static BfStatus
compute_members(BfiNode *node, const BfLane *lanes, int32_t n, BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	const BfLane *parts = lanes + BF_MEMBER_PARTS * (ptrdiff_t) call->node;
	const bool makes_text = call->function == BF_JSON_VALUE && call->n_steps == 0;
	uint64_t rows[BF_VALIDITY_WORDS];

	if (call->function == BF_JSON_TEST && call->n_steps == 0)
		return compute_test(node, lanes, n, err);
	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		if (bfi_rows_with_value(&parts[part], node->rows, n, rows))
			BF_EACH_ROW(rows, n,
						BF_TRY(makes_text
								   ? put_member_text(node, lanes, i, err)
								   : compute_value(node, bfi_member_at(parts, part, i), i, err)));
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
		if (node->expr.n_args > 0 && call->tree != NULL)
			BF_TRY(bf_member_picker_new(a, call->tree, &j->picker, err));
		node->jsons = j;
	}
	if (j->batch == batch)
		return BF_OK;
	bf_arena_reset(j->arena);
	j->at = NULL;
	j->left = 0;
	j->batch = batch;
	return BF_OK;
}

BfStatus
bfi_compute_json(BfArena *a, BfiNode *node, const BfLane *documents, uint64_t batch, int32_t n,
				 BfError *err)
{
	const BfJsonCall *call = node->expr.json;
	const bool has_members = node->expr.n_args == 0;

	BF_ASSERT(node->expr.kind == bf_json_result_kind(call->function));
	if (has_members && call->is_lax)
		BF_TRY(decline_arrays_around(node, documents, n, err));
	if (has_members && borrow(node, documents + BF_MEMBER_PARTS * (ptrdiff_t) call->node))
		return BF_OK;
	BF_TRY(begin(a, node, batch, err));
	memset(node->room.valid, 0, sizeof node->room.valid);
	memset(node->room.data, 0, (size_t) n * bf_lane_value_bytes(node->expr.kind));
	BF_TRY((has_members ? compute_members : compute_texts)(node, documents, n, err));
	node->lane = bf_lane_close(&node->room, node->expr.kind, n);
	return BF_OK;
}
