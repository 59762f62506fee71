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

/*
 * Returns a reader at the array's first element. The array comes from the server or from a writer,
 * and is not checked.
 */
extern BfArrayReader bf_array_read(const BfArrayLayout *layout, BfView array);
/*
 * Copies the next n elements into the column buffer `room`, starting at `row`. The validity bits of
 * those rows must be set already. Bytes are borrowed from the array.
 */
extern void bf_array_take(BfArrayReader *r, int32_t n, BfLaneRoom *room, int32_t row);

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
