/*
 * engine/compute/feed_convert.c: lanes of numerics, parsed values and arrays, which a feed makes;
 * see feed.h.
 *
 * Any failure declines the batch, also a lack of memory. The caller then converts it in another
 * way.
 */
#include "engine/compute/feed_internal.h"
#include "engine/compute/numeric_small.h"
#include "kernels/kernels.h"

/* Larger arrays are left to the caller, which bounds a batch's bytes. */
#define ARRAYS_BYTES_MAX ((size_t) 8 << 20)

static inline int32_t
row_of(const BfFeed *f, const BfVector *v, int32_t i)
{
	return v->form == BF_VEC_CONST ? 0 : f->list == NULL ? i : f->list[i];
}

static inline bool
counts(const BfFeed *f, const BfVector *v, int32_t i)
{
	return bf_valid(f->rows, i) && bf_valid(v->validity, row_of(f, v, i));
}

static inline bool
decimal_at(const BfVector *v, int32_t row, BfDecimal *out)
{
	if (v->storage == BF_STORE_VIEW)
		return bf_decimal_parse(v->data.view[row], out);
	*out = (BfDecimal){v->storage == BF_STORE_I64 ? v->data.i64[row] : v->data.i128[row],
					   v->type.scale};
	return out->scale >= 0 && out->scale <= BF_DECIMAL_SCALE_MAX;
}

static uint8_t *
room_for_values(BfFeedInput *in, int32_t n)
{
	_Static_assert(BF_PARSED_BYTES_MAX <= BF_NUMERIC_BYTES, "a numeric is the longest value");
	bf_arena_reset(in->made);
	in->dict = NULL;
	return bf_arena_alloc_array(in->made, (size_t) n, BF_NUMERIC_BYTES + sizeof(BfView));
}

/* Returns false if the value is one for the server. */
static inline bool
make_value(const BfFeedRule *rule, const BfVector *v, int32_t row, uint8_t *room, BfView *out)
{
	BfDecimal d;

	if (rule->parse != NULL)
	{
		*out = (BfView){room, rule->parse(v->data.view[row], room)};
		return out->len > 0;
	}
	if (!decimal_at(v, row, &d))
		return false;
	*out = d.value == (int64_t) d.value
			   ? bfi_small_encode((BfiSmall){(int64_t) d.value, d.scale}, room)
			   : bf_numeric_encode(d, room);
	return true;
}

/* Each entry is converted once. */
static bool
make_entries(BfFeedInput *in, const BfVector *v)
{
	uint8_t *room = room_for_values(in, v->dict->n);

	if (room == NULL)
		return false;
	in->entries = (BfView *) (void *) room;
	room += (size_t) v->dict->n * sizeof(BfView);
	in->dict_plain = true;
	for (int32_t i = 0; in->dict_plain && i < v->dict->n; i++)
	{
		in->dict_plain = make_value(&in->rule, v->dict, i, room, &in->entries[i]);
		room += in->dict_plain ? in->entries[i].len : 0;
	}
	in->dict = v->dict;
	in->dict_epoch = v->dict_epoch;
	in->epoch = bf_lane_new_epoch();
	return true;
}

static bool
make_values(BfFeed *f, BfFeedInput *in, const BfVector *v, BfLane *out)
{
	BfView *views = in->room.data;
	uint8_t *room;

	if (v->form == BF_VEC_DICT)
	{
		if (((in->dict != v->dict || in->dict_epoch != v->dict_epoch) && !make_entries(in, v)) ||
			!in->dict_plain || !bf_lane_of_vector(v, f->list, f->n, 0, &in->room, out))
			return false;
		out->data.views = in->entries;
		out->epoch = in->epoch;
		return true;
	}
	room = room_for_values(in, f->n);
	if (room == NULL)
		return false;
	memset(in->room.valid, 0xff, sizeof in->room.valid);
	for (int32_t i = 0; i < f->n; room += views[i++].len)
		if (!counts(f, v, i))
			bf_lane_put(&in->room, BF_LANE_BYTES, i, (BfCell){.is_null = true});
		else if (!make_value(&in->rule, v, row_of(f, v, i), room, &views[i]))
			return false;
	*out = bf_lane_close(&in->room, BF_LANE_BYTES, f->n);
	return true;
}

static bool
make_overflows(BfFeed *f, BfFeedInput *in, const BfVector *v, BfLane *out)
{
	uint8_t *room = room_for_values(in, f->n);

	for (int32_t i = 0; room != NULL && i < f->n; i++)
	{
		BfCell cell = {.is_null = !counts(f, v, i)};
		BfCell overflow = {.is_null = true};
		BfDecimal d = {0};

		if (!cell.is_null && !decimal_at(v, row_of(f, v, i), &d))
			return false;
		cell.v.i = d.value < INT64_MIN	 ? INT64_MIN
				   : d.value > INT64_MAX ? INT64_MAX
										 : (int64_t) d.value;
		if (bf_numeric_overflows(cell.v.i))
			overflow = (BfCell){.v.view = bf_numeric_encode(d, room)};
		room += overflow.v.view.len;
		bf_lane_put(&in[0].room, BF_LANE_INT, i, cell);
		bf_lane_put(&in[1].room, BF_LANE_BYTES, i, overflow);
	}
	out[0] = bf_lane_close(&in[0].room, BF_LANE_INT, f->n);
	out[1] = bf_lane_close(&in[1].room, BF_LANE_BYTES, f->n);
	return room != NULL;
}

/* The elements are texts, UUIDs, or numbers that need no conversion. */
static bool
has_plain_items(const BfFeedRule *rule, const BfVector *items)
{
	const BfArrayLayout *a = &rule->array;
	const BfKind wanted = a->length < 0				 ? BF_KIND_STRING
						  : a->kind == BF_LANE_BYTES ? BF_KIND_UUID
						  : a->kind == BF_LANE_FLOAT ? BF_KIND_FLOAT64
						  : a->length == 8			 ? BF_KIND_INT64
													 : BF_KIND_INT32;

	return items->form == BF_VEC_FLAT && items->type.kind == wanted;
}

static bool
make_texts(const BfArrayLayout *layout, const BfView *texts, int32_t n, BfBuffer *to)
{
	bool is_ascii = true;
	BfError err;

	if (bf_array_of_texts(layout, texts, n, to, &is_ascii, &err) != BF_OK)
		return false;
	for (int32_t i = 0; !is_ascii && i < n; i++)
		if (!bf_kernels()->is_text(texts[i].ptr, texts[i].len))
			return false;
	return true;
}

static inline bool
make_numbers(const BfArrayLayout *layout, const uint8_t *numbers, int32_t n, BfBuffer *to)
{
	const size_t bytes = (size_t) n * (size_t) layout->length;
	BfError err;

	if (to->cap - to->len < BF_ARRAY_HEAD_BYTES_MAX + bytes &&
		bf_buffer_reserve(to, BF_ARRAY_HEAD_BYTES_MAX + bytes, &err) != BF_OK)
		return false;
	to->len += bf_array_put_head(layout, n, to->data + to->len);
	if (n > 0)
		memcpy(to->data + to->len, numbers, bytes);
	to->len += bytes;
	return true;
}

static inline bool
is_element(const BfArrayLayout *layout, BfView bytes)
{
	return layout->length < 0 ? bf_kernels()->is_text(bytes.ptr, bytes.len)
							  : bytes.len == (uint32_t) layout->length;
}

static inline bool
make_array(BfFeedInput *in, const BfVector *v, int32_t row, BfBuffer *to)
{
	const BfVector *items = v->children;
	BfArrayWriter w;
	BfError err;
	int32_t first;
	int32_t end;
	bool has_nulls;

	bf_vector_items(v, row, &first, &end);
	has_nulls = items->validity != NULL && bf_array_has_nulls(items->validity, first, end);
	if (in->rule.array.length < 0 && !has_nulls)
		return make_texts(&in->rule.array, items->data.view + first, end - first, to);
	if (items->storage != BF_STORE_VIEW && !has_nulls)
		return make_numbers(&in->rule.array,
							items->data.u8 + (size_t) first * (size_t) in->rule.array.length,
							end - first, to);
	if (bf_array_begin(&w, &in->rule.array, end - first, has_nulls, to, &err) != BF_OK)
		return false;
	for (int32_t i = first; i < end; i++)
	{
		BfCell cell = {.is_null = !bf_valid(items->validity, i)};

		if (items->storage == BF_STORE_VIEW)
			cell.v.view = items->data.view[i];
		else if (items->storage == BF_STORE_I32)
			cell.v.i = items->data.i32[i];
		else
			memcpy(&cell.v.i, items->data.i64 + i, sizeof cell.v.i);
		if ((items->storage == BF_STORE_VIEW && !cell.is_null &&
			 !is_element(&in->rule.array, cell.v.view)) ||
			bf_array_add(&w, cell, &err) != BF_OK)
			return false;
	}
	return true;
}

static bool
make_arrays(BfFeed *f, BfFeedInput *in, const BfVector *v, BfLane *out)
{
	BfView *views = in->room.data;
	const uint8_t *at;

	if (v->n_children != 1 || !has_plain_items(&in->rule, v->children))
		return false;
	in->arrays->len = 0;
	for (int32_t i = 0; i < f->n; i++)
	{
		const size_t before = in->arrays->len;

		if (counts(f, v, i) && !make_array(in, v, row_of(f, v, i), in->arrays))
			return false;
		bf_validity_set(in->room.valid, i, counts(f, v, i));
		views[i].len = (uint32_t) (in->arrays->len - before);
	}
	at = in->arrays->data;
	for (int32_t i = 0; i < f->n; i++)
	{
		views[i].ptr = at;
		at = views[i].len == 0 ? at : at + views[i].len;
	}
	*out = bf_lane_close(&in->room, BF_LANE_BYTES, f->n);
	return true;
}

bool
bfi_feed_make(BfFeed *f, int32_t input, const BfVector *v)
{
	BfFeedInput *in = &f->inputs[input];
	BfError err;

	if (in->made == NULL &&
		(bf_buffer_new(f->arena, ARRAYS_BYTES_MAX, &in->arrays, &err) != BF_OK ||
		 bf_arena_child(f->arena, "numerics", SIZE_MAX, &in->made, &err) != BF_OK))
		return false;
	if (bf_is_member_vector(v))
		return bfi_feed_numbers(f, input, v);
	return (in->rule.overflows				  ? make_overflows
			: in->rule.bytes == BF_FEED_ARRAY ? make_arrays
											  : make_values)(f, in, v, &f->lanes[input]);
}
