/*
 * engine/compute/json_internal.h: private declarations of the JSON functions (json.h).
 */
#ifndef BF_ENGINE_COMPUTE_JSON_INTERNAL_H
#define BF_ENGINE_COMPUTE_JSON_INTERNAL_H

#include "engine/compute/internal.h"
#include "engine/compute/json.h"

/* A value of more bytes than this is long enough to check for query cancellation first. */
#define BFI_JSON_LONG_BYTES 1024

/*
 * Copies a view field by field. A processor stalls if it loads a whole view whose two fields it has
 * just stored.
 */
static inline void
bfi_copy_view(BfView *to, const BfView *from)
{
	to->ptr = from->ptr;
	to->len = from->len;
}

/* Reads a JSON member's value from one of its typed columns. The row must not be NULL. */
static inline void
bfi_member_at(const BfLane *l, BfMemberPart part, int64_t row, BfMemberValue *out)
{
	const BfView text = part <= BF_MEMBER_DECIMAL ? (BfView){0} : bf_lane_view(l, row);

	out->part = part;
	out->number = part <= BF_MEMBER_DECIMAL ? l->data.ints[row] : 0;
	bfi_copy_view(&out->text, &text);
}

/*
 * Sets the bitmap `out` to the `rows` that are not NULL in the column. Returns false if it is
 * empty.
 */
static inline bool
bfi_rows_with_value(const BfLane *l, const uint64_t *rows, int32_t n, uint64_t *out)
{
	uint64_t any = 0;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
		any |= out[w] = rows[w] & bf_lane_valid(l, w);
	return any != 0;
}

/* The three-valued results of a JSON test, as bitmaps of rows. */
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
	/* Rows that PostgreSQL must test itself; bits are only added. */
	uint64_t declined[BF_VALIDITY_WORDS];
} BfiJsonTesting;

/*
 * Applies a JSON test to the member `node` in the selected rows, which must all have that member.
 * Other rows get no bit in `out`.
 */
extern void bfi_json_test_lanes(BfiJsonTesting *s, const BfJsonTest *t, int32_t node,
								const uint64_t *rows, BfiJsonAnswers *out);

/* Working memory of one BF_OP_JSON expression. */
struct BfiJsons
{
	BfArena *arena; /* holds a batch's results; a child of the program's arena */
	uint64_t batch;
	BfBuffer *text;
	/* Validates JSON texts and finds the path; NULL if they need no validation. */
	BfMemberPicker *picker;
	/* Cached results for a dictionary's entries; NULL until needed. */
	struct BfiJsonEntries *entries;
	BfLaneRoom found; /* buffer for the JSON texts found at the end of the path */
};

/*
 * Computes BF_JSON_KEY: bytes that are equal for equal jsonb values. `room` must have 3 * jsonb.len
 * + 16 bytes.
 */
extern BfView bfi_jsonb_key(BfView jsonb, uint8_t *room);

/*
 * Marks the row for PostgreSQL to compute instead, or fails with BF_ERR_VALUE if the program has no
 * row-by-row fallback.
 */
extern BfStatus bfi_json_decline(BfiNode *node, int64_t row, BfError *err) BF_MUST_CHECK;
/*
 * Applies the node's function to one typed column of a JSON member, and writes the results to the
 * node's buffer. No selected row may be NULL. BF_JSON_VALUE leaves a string that needs escapes to
 * PostgreSQL.
 */
extern BfStatus bfi_json_convert(BfiNode *node, const BfLane *values, BfMemberPart part,
								 const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;

#endif
