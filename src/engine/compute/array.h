/*
 * engine/compute/array.h: PostgreSQL's arrays, in the form that it stores on disk.
 *
 *   OFFSET   SIZE  DESCRIPTION
 *   0        4     the server's length word, which a view leaves out
 *   4        4     the number of dimensions, d; 0 for an empty array
 *   8        4     the offset of the elements if there is a bitmap, else 0
 *   12       4     the elements' type
 *   16       4 d   the lengths of the dimensions
 *   16 + 4d  4 d   their lower bounds
 *   16 + 8d        if any element is NULL, a bit for each that is not
 *
 * The elements that are not NULL follow from the next multiple of 8, each padded to its alignment.
 * One of varying length starts with a length word.
 */
#ifndef BF_ENGINE_COMPUTE_ARRAY_H
#define BF_ENGINE_COMPUTE_ARRAY_H

#include "engine/compute/lane.h"

/* The type of an array's elements, and how they are stored. */
typedef struct BfArrayLayout
{
	uint32_t type;
	BfLaneKind kind;
	int16_t length; /* bytes of one element; -1 for a variable length */
	int16_t alignment;
} BfArrayLayout;

typedef struct BfArrayReader
{
	const BfArrayLayout *layout;
	const uint8_t *bitmap; /* the array's null bitmap; NULL if no element is NULL */
	const uint8_t *at;
	int64_t next;
	int64_t n;
} BfArrayReader;

/* The functions of BF_OP_ARRAY. The first argument is an array, but for BF_ARRAY_SPLIT. */
typedef enum BfArrayFunction
{
	BF_ARRAY_CARDINALITY,
	BF_ARRAY_LENGTH,  /* of a dimension, counted from 1 */
	BF_ARRAY_ELEMENT, /* at a subscript */
	/* These tests return 0 or 1. Elements must be equal exactly if their bits are. */
	BF_ARRAY_HAS, /* value = ANY (array) */
	BF_ARRAY_CONTAINS,
	BF_ARRAY_OVERLAPS,
	BF_ARRAY_SPLIT /* string_to_array of a text and a constant separator that is not empty */
} BfArrayFunction;

static inline int64_t
bf_array_layout_pack(BfArrayLayout l)
{
	return (int64_t) l.kind << 56 | (int64_t) l.alignment << 48 |
		   (int64_t) (uint16_t) l.length << 32 | l.type;
}

static inline BfArrayLayout
bf_array_layout_unpack(int64_t packed)
{
	return (BfArrayLayout){(uint32_t) packed, (BfLaneKind) (packed >> 56), (int16_t) (packed >> 32),
						   (int16_t) (packed >> 48 & 0xff)};
}

/* ---- reading; an array comes from the server or from a writer, and is not checked ---- */

static inline int32_t
bf_array_dimensions(BfView array)
{
	return (int32_t) bf_load32le(array.ptr);
}

static inline int32_t
bf_array_length(BfView array, int32_t dimension)
{
	return (int32_t) bf_load32le(array.ptr + 12 + 4 * (size_t) dimension);
}

/* Returns the lower bound of the first dimension. */
static inline int32_t
bf_array_start(BfView array)
{
	return bf_array_length(array, bf_array_dimensions(array));
}

/* Returns a reader at the array's first element. */
static inline BfArrayReader
bf_array_read(const BfArrayLayout *layout, BfView array)
{
	const int32_t dimensions = bf_array_dimensions(array);
	const size_t offset = bf_load32le(array.ptr + 4);
	const uint8_t *behind_head = array.ptr + 12 + 8 * (size_t) dimensions;
	BfArrayReader r = {layout, offset != 0 ? behind_head : NULL,
					   offset != 0 ? array.ptr + offset - 4 : behind_head, .n = dimensions > 0};

	for (int32_t d = 0; d < dimensions; d++)
		r.n *= bf_array_length(array, d);
	return r;
}

static inline BfCell
bf_array_number(const BfArrayLayout *layout, const uint8_t *at)
{
	float single;

	if (layout->length == 8)
		return (BfCell){.v.i = (int64_t) bf_load64le(at)};
	if (layout->kind == BF_LANE_INT)
		return (BfCell){.v.i = layout->length == 4	 ? (int32_t) bf_load32le(at)
							   : layout->length == 2 ? (int16_t) bf_load16le(at)
													 : (int8_t) *at};
	memcpy(&single, at, sizeof single);
	return (BfCell){.v.f = single};
}

static inline BfCell
bf_array_next(BfArrayReader *r)
{
	const uint32_t padding = (uint32_t) r->layout->alignment - 1;
	const int64_t i = r->next++;
	const uint8_t *at = r->at;
	uint32_t head = 0;
	uint32_t bytes = (uint32_t) r->layout->length;

	if (r->bitmap != NULL && (r->bitmap[i / 8] >> i % 8 & 1) == 0)
		return (BfCell){.is_null = true};
	if (r->layout->length < 0)
	{
		head = (*at & 1) != 0 ? 1 : 4;
		bytes = head == 1 ? *at >> 1 : bf_load32le(at) >> 2;
	}
	r->at += (bytes + padding) & ~padding;
	return r->layout->kind != BF_LANE_BYTES ? bf_array_number(r->layout, at)
											: (BfCell){.v.view = {at + head, bytes - head}};
}

/*
 * Copies the next n elements into the column buffer `room`, starting at `row`. The validity bits of
 * those rows must be set already. Bytes are borrowed from the array.
 */
extern void bf_array_take(BfArrayReader *r, int32_t n, BfLaneRoom *room, int32_t row);

/* ---- writing ---- */

#define BF_ARRAY_HEAD_BYTES_MAX 20

/* Writes the head of one dimension of n elements that are not NULL, and returns its length. */
static inline uint32_t
bf_array_put_head(const BfArrayLayout *layout, int32_t n, uint8_t *to)
{
	const uint32_t words[] = {n > 0, 0, layout->type, (uint32_t) n, 1};

	memcpy(to, words, sizeof words);
	return n > 0 ? sizeof words : sizeof words - 8;
}

/* Writes a text as an element, and returns its end. It needs room for 8 more bytes. */
static inline uint8_t *
bf_array_put_text(BfView text, uint8_t *to)
{
	bf_store32le(to, (text.len + 4) << 2);
	memcpy(to + 4, text.ptr, text.len);
	bf_store32le(to + 4 + text.len, 0);
	return to + ((text.len + 7) & ~UINT32_C(3));
}

typedef struct BfArrayWriter
{
	const BfArrayLayout *layout;
	BfBuffer *to;
	size_t bitmap; /* offset of the null bitmap in `to`; 0 without a bitmap */
	int64_t next;
} BfArrayWriter;

/* Appends the head of an array of one dimension. Exactly n elements must be added. */
extern BfStatus bf_array_begin(BfArrayWriter *w, const BfArrayLayout *layout, int64_t n,
							   bool has_nulls, BfBuffer *to, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_array_add(BfArrayWriter *w, BfCell cell, BfError *err) BF_MUST_CHECK;
/* Appends a whole array of texts, none of which is NULL. Clears *is_ascii if a byte may be zero or
 * above 127. */
extern BfStatus bf_array_of_texts(const BfArrayLayout *layout, const BfView *texts, int32_t n,
								  BfBuffer *to, bool *is_ascii, BfError *err) BF_MUST_CHECK;

static inline bool
bf_array_has_nulls(const uint64_t *validity, int32_t first, int32_t end)
{
	while (first < end && bf_valid(validity, first))
		first++;
	return first < end;
}

#endif
