/*
 * engine/compute/call.c: functions of the caller's, asked once for each combination of arguments.
 */
#include "engine/compute/internal.h"

#include "engine/compute/groups.h"
#include "base/owner.h"

#define SHORTCUT_BYTES ((size_t) 256 << 10)
/* Beyond so many bytes of results a batch is better done row by row, which keeps none. */
#define BATCH_BYTES_MAX ((size_t) 16 << 20)

struct BfiMemo
{
	BfArena *arena;	  /* owned by the program's; of what follows */
	BfGroups *groups; /* of arguments; NULL: nothing is known */
	BfBuffer *values; /* by group, as a lane has them */
	BfBuffer *valid;  /* a byte by group */
	bool any_null;
	uint64_t epoch;
	uint32_t ids[BF_BATCH_ROWS];
};

void
bfi_memo_trim(BfiMemo *m, size_t bytes_max)
{
	if (m->groups != NULL &&
		bf_arena_bytes(m->arena) + bf_groups_bytes(m->groups) + m->values->len < bytes_max)
		return;
	bf_arena_reset(m->arena);
	m->groups = NULL;
}

static BfStatus
begin(BfArena *a, BfiNode *node, BfError *err)
{
	BfiMemo *m = node->memo;

	if (m == NULL)
	{
		BF_NEW(a, m, 1, err);
		BF_TRY(bf_arena_child(a, "results of calls", SIZE_MAX, &m->arena, err));
		bf_arena_dense(m->arena);
		node->memo = m;
	}
	if (m->groups != NULL)
		return BF_OK;
	m->epoch = bf_lane_new_epoch();
	m->any_null = false;
	BF_TRY(bf_buffer_new(m->arena, SIZE_MAX, &m->values, err));
	BF_TRY(bf_buffer_new(m->arena, SIZE_MAX, &m->valid, err));
	return bf_groups_new(m->arena, node->expr.n_args, SHORTCUT_BYTES, &m->groups, err);
}

/* For the groups that have no result yet. */
static BfStatus
call_for_new(void *arg, BfError *err)
{
	const BfExpr *e = &((BfiNode *) arg)->expr;
	BfiMemo *m = ((BfiNode *) arg)->memo;
	size_t size = e->kind == BF_LANE_BYTES ? sizeof(BfView) : sizeof(int64_t);
	size_t before = bf_arena_bytes(m->arena);

	for (uint32_t group = (uint32_t) m->valid->len; group < bf_groups_count(m->groups); group++)
	{
		BfCell args[BF_EXPR_ARGS_MAX];
		BfCell result;

		BF_TRY(bf_check_cancel(bf_arena_host(m->arena), err));
		for (int32_t i = 0; i < e->n_args; i++)
			args[i] = bf_groups_key(m->groups, group, i);
		BF_TRY(e->function->call(e->function, args, &result, err));
		if (bf_arena_bytes(m->arena) - before > BATCH_BYTES_MAX)
			BF_FAIL(err, BF_ERR_VALUE, "results are too large to be kept");
		if (result.is_null)
			memset(&result.v, 0, sizeof result.v);
		if (e->kind == BF_LANE_BYTES)
			BF_TRY_PTR(m->arena, result.v.view.ptr,
					   bf_arena_memdup(m->arena, result.v.view.ptr, result.v.view.len), err);
		m->any_null |= result.is_null;
		BF_TRY(bf_buffer_append(m->values, &result.v, size, err));
		BF_TRY(bf_buffer_u8(m->valid, !result.is_null, err));
	}
	BF_ASSERT(m->values->len == m->valid->len * size);
	return BF_OK;
}

static void
results_to_lane(BfiNode *node, const BfiMemo *m, int32_t n)
{
	BfLaneKind kind = node->expr.kind;
	const uint8_t *values = m->values->data;
	uint8_t *out = node->room.data;

	BF_ASSERT(m->valid->len > 0);
	memset(node->room.valid, 0xff, sizeof node->room.valid);
	for (int32_t i = 0; m->any_null && i < n; i++)
		bf_validity_set(node->room.valid, i, m->valid->data[m->ids[i]] != 0);
	for (int32_t i = 0; kind != BF_LANE_BYTES && i < n; i++)
		memcpy(out + i * 8, values + (size_t) m->ids[i] * 8, 8);
	node->lane = bf_lane_close(&node->room, kind, n);
	if (kind != BF_LANE_BYTES)
		return;
	node->lane.data.raw = values;
	node->lane.codes = m->ids;
	node->lane.n_entries = (int32_t) m->valid->len;
	node->lane.epoch = m->epoch;
}

BfStatus
bfi_compute_call(BfArena *a, BfiNode *node, const BfLane *const *args, int32_t n, BfError *err)
{
	uint64_t rows[BF_VALIDITY_WORDS];
	BfiMemo *m;

	BF_ASSERT(node->expr.kind != BF_LANE_TRUTH);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		rows[w] = node->rows[w] & (node->doubts == NULL ? UINT64_MAX : ~node->doubts[w]);
	if (bf_bits_next(rows, n, 0) < 0)
	{
		memset(node->room.data, 0,
			   (size_t) n * (node->expr.kind == BF_LANE_BYTES ? sizeof(BfView) : 8));
		return BF_OK;
	}
	BF_TRY(begin(a, node, err));
	m = node->memo;
	memset(m->ids, 0, (size_t) n * sizeof *m->ids);
	BF_TRY(bf_groups_find(m->groups, args, rows, n, m->ids, err));
	if (m->valid->len < bf_groups_count(m->groups) &&
		bf_owner_call(call_for_new, node, err) != BF_OK)
	{
		/* Or the next batch would be asked about this one's rows. Lanes still point to results. */
		m->groups = NULL;
		return bf_failed_(err->code);
	}
	results_to_lane(node, m, n);
	return BF_OK;
}
