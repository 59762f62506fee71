/*
 * engine/compute/array_ops.c: the functions of BF_OP_ARRAY; see array.h.
 */
#include "engine/compute/array.h"
#include "engine/compute/internal.h"
#include "kernels/kernels.h"

/* The server compares longer arrays with each other, so that a batch stays short. */
#define PAIRS_MAX 65536
/* Likewise it splits the texts of a batch that are longer together. */
#define SPLIT_BYTES_MAX ((size_t) 8 << 20)

static inline bool
are_equal(const BfArrayLayout *layout, BfCell a, BfCell b)
{
	return layout->kind == BF_LANE_BYTES ? bf_view_equal(a.v.view, b.v.view) : a.v.i == b.v.i;
}

/* Is the value an element? The answer is NULL if it is not, but some element is NULL. */
static inline BfCell
find(BfArrayReader r, BfCell value)
{
	bool saw_null = false;

	while (r.next < r.n)
	{
		const BfCell element = bf_array_next(&r);

		if (!element.is_null && !value.is_null && are_equal(r.layout, element, value))
			return (BfCell){.v.i = 1};
		saw_null |= element.is_null | value.is_null;
	}
	return (BfCell){.is_null = saw_null};
}

/* Does `outer` have all elements of `inner`, or with `any` one of them? */
static inline bool
has_elements(BfArrayReader outer, BfArrayReader inner, bool any)
{
	while (inner.next < inner.n)
		if ((find(outer, bf_array_next(&inner)).v.i != 0) == any)
			return any;
	return !any;
}

static inline BfCell
element_at(BfArrayReader r, BfView array, int64_t subscript)
{
	const int64_t at = bf_array_dimensions(array) == 1 ? subscript - bf_array_start(array) : -1;

	if (at < 0 || at >= r.n)
		return (BfCell){.is_null = true};
	while (r.next < at)
		(void) bf_array_next(&r);
	return bf_array_next(&r);
}

/* Returns false if the server must compute the row. */
static inline bool
compute_row(BfArrayFunction f, const BfArrayLayout *layout, BfView array, BfCell other, BfCell *out)
{
	const BfArrayReader r = bf_array_read(layout, array);
	BfArrayReader inner;

	*out = (BfCell){.v.i = r.n};
	if (f == BF_ARRAY_HAS)
		*out = find(r, other);
	else if (f == BF_ARRAY_ELEMENT)
		*out = element_at(r, array, other.v.i);
	else if (f == BF_ARRAY_LENGTH)
		*out = other.v.i < 1 || other.v.i > bf_array_dimensions(array)
				   ? (BfCell){.is_null = true}
				   : (BfCell){.v.i = bf_array_length(array, (int32_t) other.v.i - 1)};
	else if (f != BF_ARRAY_CARDINALITY)
	{
		inner = bf_array_read(layout, other.v.view);
		if (r.n * inner.n > PAIRS_MAX)
			return false;
		out->v.i = has_elements(r, inner, f == BF_ARRAY_OVERLAPS);
	}
	return true;
}

static inline BfCell
cell_at(const BfLane *l, int32_t row)
{
	return l->kind == BF_LANE_BYTES
			   ? (BfCell){!bf_valid(l->valid, row), .v.view = bf_lane_view(l, row)}
			   : (BfCell){!bf_valid(l->valid, row), .v.i = l->data.ints[row]};
}

/* `rows` are those whose result is not NULL because of an argument. */
static inline __attribute__((always_inline)) bool
compute_rows(BfArrayFunction f, BfiNode *node, const BfiTextCall *call, const uint64_t *rows)
{
	const BfArrayLayout layout = bf_array_layout_unpack(node->expr.high);
	const BfLane x = *call->args[0];
	const BfLane y = *call->args[node->expr.n_args - 1];

	for (int32_t w = 0; w < bf_lane_words(call->n); w++)
		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			const int32_t row = w * 64 + __builtin_ctzll(left);
			BfCell result;

			if (!compute_row(f, &layout, bf_lane_view(&x, row), cell_at(&y, row), &result) &&
				bfi_gives_up(node, row))
				return false;
			if (result.is_null)
				node->room.valid[w] &= ~(left & -left);
			else if (f == BF_ARRAY_ELEMENT && layout.kind == BF_LANE_BYTES)
				((BfView *) node->room.data)[row] = result.v.view;
			else
				((int64_t *) node->room.data)[row] = result.v.i;
		}
	return true;
}

static bool
compute_function(BfiNode *node, const BfiTextCall *call, const uint64_t *rows)
{
	switch (node->expr.low)
	{
		case BF_ARRAY_CARDINALITY: return compute_rows(BF_ARRAY_CARDINALITY, node, call, rows);
		case BF_ARRAY_ELEMENT: return compute_rows(BF_ARRAY_ELEMENT, node, call, rows);
		case BF_ARRAY_HAS: return compute_rows(BF_ARRAY_HAS, node, call, rows);
		default: return compute_rows((BfArrayFunction) node->expr.low, node, call, rows);
	}
}

/* ---- string_to_array ---- */

static inline const uint8_t *
find_separator(const uint8_t *at, const uint8_t *end, BfView separator)
{
	for (; (at = memchr(at, *separator.ptr, (size_t) (end - at))) != NULL; at++)
		if (separator.len == 1 ||
			((size_t) (end - at) >= separator.len && memcmp(at, separator.ptr, separator.len) == 0))
			return at;
	return end;
}

/* Each part needs at most 8 bytes beside its own. */
static inline size_t
split_bytes_max(BfView text, BfView separator)
{
	return BF_ARRAY_HEAD_BYTES_MAX + text.len + 8 * ((size_t) text.len / separator.len + 2);
}

static BfView
split(const BfArrayLayout *layout, BfView text, BfView separator, uint8_t *to)
{
	const uint8_t *end = text.ptr + text.len;
	uint8_t *at = to + bf_array_put_head(layout, text.len > 0, to);
	int32_t n = 0;

	for (const uint8_t *part = text.ptr; text.len > 0; n++)
	{
		const uint8_t *behind = find_separator(part, end, separator);

		at = bf_array_put_text((BfView){part, (uint32_t) (behind - part)}, at);
		if (behind == end)
		{
			(void) bf_array_put_head(layout, n + 1, to);
			break;
		}
		part = behind + separator.len;
	}
	return (BfView){to, (uint32_t) (at - to)};
}

static BfStatus
split_rows(BfArena *a, BfiNode *node, const BfiTextCall *call, const uint64_t *rows, BfError *err)
{
	const BfArrayLayout layout = bf_array_layout_unpack(node->expr.high);
	const BfView separator = bf_lane_view(call->args[1], 0);
	const BfLane *texts = call->args[0];
	BfView *arrays = node->room.data;
	size_t bytes = 0;
	uint8_t *to;

	BF_ASSERT(call->constants && separator.len > 0);
	BF_EACH_ROW(rows, call->n, bytes += split_bytes_max(bf_lane_view(texts, i), separator));
	if (bytes > SPLIT_BYTES_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "texts are too long to be split");
	BF_TRY(bfi_results_room(a, node, call, bytes, &to, err));
	BF_EACH_ROW(rows, call->n, {
		arrays[i] = split(&layout, bf_lane_view(texts, i), separator, to);
		to += arrays[i].len;
	});
	return BF_OK;
}

BfStatus
bfi_compute_array(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err)
{
	uint64_t rows[BF_VALIDITY_WORDS];

	bfi_begin_strict(node, call, rows);
	if (node->expr.low == BF_ARRAY_SPLIT)
		return split_rows(a, node, call, rows, err);
	/* Even NULL is no element of an empty array. */
	for (int32_t w = 0; node->expr.low == BF_ARRAY_HAS && w < bf_lane_words(call->n); w++)
	{
		node->room.valid[w] = bf_lane_valid(call->args[0], w);
		rows[w] =
			node->rows[w] & node->room.valid[w] & (node->doubts ? ~node->doubts[w] : UINT64_MAX);
	}
	node->lane.valid = node->room.valid;
	if (!compute_function(node, call, rows))
		BF_FAIL(err, BF_ERR_VALUE, "arrays are too long to be compared");
	node->lane = bf_lane_close(&node->room, node->expr.kind, call->n);
	return BF_OK;
}
