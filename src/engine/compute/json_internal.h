/*
 * engine/compute/json_internal.h: what the files of json.h share.
 */
#ifndef BF_ENGINE_COMPUTE_JSON_INTERNAL_H
#define BF_ENGINE_COMPUTE_JSON_INTERNAL_H

#include "engine/compute/internal.h"
#include "engine/compute/json.h"

/* The value in a row of one part's lane, which is not NULL there. */
static inline BfMemberValue
bfi_member_at(const BfLane *parts, BfMemberPart part, int64_t row)
{
	return part <= BF_MEMBER_DECIMAL
			   ? (BfMemberValue){part, .number = parts[part].data.ints[row]}
			   : (BfMemberValue){part, .text = bf_lane_view(&parts[part], row)};
}

/* Sets `out` to those of the rows that have a value in the lane. Returns false if there is none. */
static inline bool
bfi_rows_with_value(const BfLane *l, const uint64_t *rows, int32_t n, uint64_t *out)
{
	uint64_t any = 0;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		any |= out[w] = rows[w] & bf_lane_valid(l, w);
	return any != 0;
}

/* A test's answers, as a bit for each row. */
typedef struct BfiJsonAnswers
{
	uint64_t yes[BF_VALIDITY_WORDS];
	uint64_t unknown[BF_VALIDITY_WORDS];
} BfiJsonAnswers;

typedef struct BfiJsonTesting
{
	const BfMemberTree *tree;
	const BfLane *lanes;
	int32_t n;
	uint64_t declined[BF_VALIDITY_WORDS]; /* bits are only added */
} BfiJsonTesting;

/* Tests a member in these rows, none of which lacks it. Other rows get no bit. */
extern void bfi_json_test_lanes(BfiJsonTesting *s, const BfJsonTest *t, int32_t node,
								const uint64_t *rows, BfiJsonAnswers *out);

/* The bytes that a result may need beside those of its value. */
#define BFI_JSON_RESULT_BYTES 32

/* Computes a function other than BF_JSON_VALUE of a value that is not missing. Returns false if it
 * declines. A result may lie at `room`, which has the bytes of the value's text and those above. */
extern bool
bfi_json_convert(const BfJsonCall *call, const BfMemberValue *value, uint8_t *room, BfCell *out);

#endif
