/*
 * engine/compute/json_internal.h: what the files of json.h share.
 */
#ifndef BF_ENGINE_COMPUTE_JSON_INTERNAL_H
#define BF_ENGINE_COMPUTE_JSON_INTERNAL_H

#include "engine/compute/internal.h"
#include "engine/compute/json.h"

/* From this length on, a value is worth a check for a cancel. */
#define BFI_JSON_LONG_BYTES 1024

/* A processor stalls if it loads a whole view whose two fields it has just stored. */
static inline void
bfi_copy_view(BfView *to, const BfView *from)
{
	to->ptr = from->ptr;
	to->len = from->len;
}

/* Gets the value in a row of one part's lane, which is not NULL there. */
static inline void
bfi_member_at(const BfLane *l, BfMemberPart part, int64_t row, BfMemberValue *out)
{
	const BfView text = part <= BF_MEMBER_DECIMAL ? (BfView){0} : bf_lane_view(l, row);

	out->part = part;
	out->number = part <= BF_MEMBER_DECIMAL ? l->data.ints[row] : 0;
	bfi_copy_view(&out->text, &text);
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

/* The memory of one operation. */
struct BfiJsons
{
	BfArena *arena; /* owned by the program's; has the bytes of a batch's results */
	uint64_t batch;
	BfBuffer *text;
	BfMemberPicker *picker;			/* NULL unless texts are checked here */
	struct BfiJsonEntries *entries; /* NULL before the first dictionary */
	BfLaneRoom found;				/* the texts at the end of the steps */
};

/* The key of BF_JSON_KEY. The room has three times the value's bytes, and 16 more. */
extern BfView bfi_jsonb_key(BfView jsonb, uint8_t *room);

/* Makes the row doubtful, or fails if the program is strict. */
extern BfStatus bfi_json_decline(BfiNode *node, int64_t row, BfError *err) BF_MUST_CHECK;
/* Puts the function of one part's values into the node's room, for these rows, which all have a
 * value. BF_JSON_VALUE declines a string that needs escapes. */
extern BfStatus bfi_json_convert(BfiNode *node, const BfLane *values, BfMemberPart part,
								 const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;

#endif
