/*
 * engine/compute/json_test.c: a test of json/test.h over member lanes; see json_internal.h.
 *
 * Logic and the keys of objects are followed for all rows at once. Comparisons, and whatever lies
 * inside a JSON text, are tested row by row.
 */
#include "engine/compute/json_internal.h"

#include "json/walk.h"

static void
note(BfiJsonTesting *s, BfiJsonAnswers *out, int64_t row, BfJsonAnswer answer)
{
	const uint64_t bit = UINT64_C(1) << row % 64;

	out->yes[row / 64] |= answer == BF_JSON_YES ? bit : 0;
	out->unknown[row / 64] |= answer == BF_JSON_UNKNOWN ? bit : 0;
	if (answer == BF_JSON_DECLINED)
		s->declined[row / 64] |= bit;
}

/* Each entry of a small dictionary is tested once. */
static void
test_part(BfiJsonTesting *s, const BfJsonTest *t, const BfLane *l, BfMemberPart part,
		  const uint64_t *rows, BfiJsonAnswers *out)
{
	uint8_t known[BF_BATCH_ROWS]; /* 1 + the answer */

	if (l->codes == NULL || l->n_entries > BF_BATCH_ROWS)
	{
		BF_EACH_ROW(rows, s->n, {
			BfMemberValue v;

			bfi_member_at(l, part, i, &v);
			note(s, out, i, bf_json_test(t, &v));
		});
		return;
	}
	memset(known, 0, (size_t) l->n_entries);
	BF_EACH_ROW(rows, s->n, {
		if (known[l->codes[i]] == 0)
		{
			BfMemberValue v;

			bfi_member_at(l, part, i, &v);
			known[l->codes[i]] = (uint8_t) (1 + bf_json_test(t, &v));
		}
		note(s, out, i, (BfJsonAnswer) (known[l->codes[i]] - 1));
	});
}

/* Adds to the answers. */
static void
test_rows(BfiJsonTesting *s, const BfJsonTest *t, int32_t node, const uint64_t *rows,
		  BfiJsonAnswers *out)
{
	const BfLane *parts = s->lanes + BF_MEMBER_PARTS * (ptrdiff_t) node;
	uint64_t own[BF_VALIDITY_WORDS];

	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
		if (bfi_rows_with_value(&parts[part], rows, s->n, own))
			test_part(s, t, &parts[part], part, own, out);
}

/* Sets `out` to those of the rows whose value is an array, or an object. */
static void
rows_of_kind(const BfiJsonTesting *s, int32_t node, BfJsonKind kind, const uint64_t *rows,
			 uint64_t *out)
{
	const BfLane *l = &s->lanes[BF_MEMBER_PARTS * node + BF_MEMBER_JSON];
	const bool is_constant = l->codes != NULL && l->n_entries == 1;

	if (!bfi_rows_with_value(l, rows, s->n, out))
		return;
	if (!is_constant)
		BF_EACH_ROW(out, s->n,
					bf_validity_set(out, (int32_t) i, bf_json_kind(bf_lane_view(l, i)) == kind))
	else if (bf_json_kind(*l->data.views) != kind)
		memset(out, 0, (size_t) bf_lane_words(s->n) * sizeof *out);
}

static void
test_junction(BfiJsonTesting *s, const BfJsonTest *t, int32_t node, const uint64_t *rows,
			  BfiJsonAnswers *out)
{
	const bool is_or = t->kind == BF_JSON_TEST_OR;
	uint64_t open[BF_VALIDITY_WORDS] = {0};
	BfiJsonAnswers y;

	bfi_json_test_lanes(s, t->x, node, rows, out);
	for (int32_t w = 0; w < bf_lane_words(s->n); w++)
		open[w] = is_or ? rows[w] & ~out->yes[w] : out->yes[w] | out->unknown[w];
	bfi_json_test_lanes(s, t->y, node, open, &y);
	for (int32_t w = 0; w < bf_lane_words(s->n); w++)
	{
		out->yes[w] = is_or ? out->yes[w] | y.yes[w] : out->yes[w] & y.yes[w];
		out->unknown[w] =
			(is_or ? out->unknown[w] | y.unknown[w] : y.yes[w] | y.unknown[w]) & ~out->yes[w];
	}
}

/* The members of an object that is not whole stand in the lanes of the nodes inside it. */
static void
test_key(BfiJsonTesting *s, const BfJsonTest *t, int32_t node, const uint64_t *rows,
		 BfiJsonAnswers *out)
{
	const int32_t inner = bf_member_child(s->tree, node, t->text);
	const BfLane *parts = s->lanes + BF_MEMBER_PARTS * (ptrdiff_t) inner;
	uint64_t having[BF_VALIDITY_WORDS] = {0};

	BF_ASSERT(inner > 0);
	for (int32_t w = 0; w < bf_lane_words(s->n); w++)
		for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
			having[w] |= rows[w] & bf_lane_valid(&parts[part], w);
	bfi_json_test_lanes(s, t->x, inner, having, out);
}

static void
test_unwrapped(BfiJsonTesting *s, const BfJsonTest *t, int32_t node, const uint64_t *rows,
			   BfiJsonAnswers *out)
{
	uint64_t arrays[BF_VALIDITY_WORDS] = {0};
	uint64_t others[BF_VALIDITY_WORDS] = {0};

	rows_of_kind(s, node, BF_JSON_ARRAY, rows, arrays);
	for (int32_t w = 0; w < bf_lane_words(s->n); w++)
		others[w] = rows[w] & ~arrays[w];
	bfi_json_test_lanes(s, t->x, node, others, out);
	test_rows(s, t, node, arrays, out);
}

void
bfi_json_test_lanes(BfiJsonTesting *s, const BfJsonTest *t, int32_t node, const uint64_t *rows,
					BfiJsonAnswers *out)
{
	memset(out, 0, sizeof *out);
	if (bf_bits_next(rows, s->n, 0) < 0)
		return;
	if (s->tree->nodes[node].whole)
	{
		test_rows(s, t, node, rows, out);
		return;
	}
	switch (t->kind)
	{
		case BF_JSON_TEST_TRUE:
			memcpy(out->yes, rows, (size_t) bf_lane_words(s->n) * sizeof *rows);
			break;
		case BF_JSON_TEST_AND:
		case BF_JSON_TEST_OR: test_junction(s, t, node, rows, out); break;
		case BF_JSON_TEST_NOT:
			bfi_json_test_lanes(s, t->x, node, rows, out);
			for (int32_t w = 0; w < bf_lane_words(s->n); w++)
				out->yes[w] = rows[w] & ~out->yes[w] & ~out->unknown[w];
			break;
		case BF_JSON_TEST_IS_TRUE:
			bfi_json_test_lanes(s, t->x, node, rows, out);
			memset(out->unknown, 0, sizeof out->unknown);
			break;
		case BF_JSON_TEST_KEY: test_key(s, t, node, rows, out); break;
		case BF_JSON_TEST_UNWRAP: test_unwrapped(s, t, node, rows, out); break;
		case BF_JSON_TEST_IS_KIND: rows_of_kind(s, node, t->type, rows, out->yes); break;
		default: test_rows(s, t, node, rows, out); break;
	}
}
