/*
 * Groups, patterns, key sets and the best N against plain models, and a whole aggregation with
 * every fault. That expressions mean what SQL means is tested against the server, by TAP.
 */
#include <fnmatch.h>
#include <stdlib.h>

#include "engine/compute/aggregate.h"
#include "engine/compute/feed.h"
#include "engine/compute/hash.h"
#include "engine/compute/key_set.h"
#include "engine/compute/text_table.h"
#include "engine/compute/top.h"
#include "unit/lib/faults.h"
#include "unit/lib/runner.h"

#include "vec/server_typmod.h"

#define N 300

/* One in ten is NULL. */
static BfLane
random_ints(int64_t low, uint64_t span)
{
	BfLaneRoom *room = bf_arena_alloc(test_arena(), sizeof *room);

	room->data = bf_arena_alloc(test_arena(), N * sizeof(int64_t));
	memset(room->valid, 0, sizeof room->valid);
	for (int32_t i = 0; i < N; i++)
	{
		bf_lane_put(room, BF_LANE_INT, i,
					(BfCell){.v.i = (int64_t) ((uint64_t) low + test_random_below(span))});
		bf_validity_set(room->valid, i, test_random_below(10) > 0);
	}
	return bf_lane_close(room, BF_LANE_INT, N);
}

static bool
same_int(BfCell a, BfCell b)
{
	return a.is_null == b.is_null && (a.is_null || a.v.i == b.v.i);
}

static void
check_groups(int64_t first, int64_t drift, size_t shortcut)
{
	uint64_t rows[BF_VALIDITY_WORDS];
	uint32_t ids[N];
	BfGroups *g;

	bf_bits_first(rows, N, BF_VALIDITY_WORDS);
	REQUIRE_OK(bf_groups_new(test_arena(), 2, shortcut, &g, &test_err));
	for (int64_t batch = 0; batch < 12; batch++)
	{
		BfLane x = random_ints(first + batch % 6 * drift, 10);
		BfLane y = random_ints(-1, 3);

		REQUIRE_OK(bf_groups_find(g, (const BfLane *[]){&x, &y}, rows, N, ids, &test_err));
		for (int32_t i = 0; i < N; i++)
			REQUIRE(same_int(bf_groups_key(g, ids[i], 0), bf_lane_cell(&x, i)) &&
					same_int(bf_groups_key(g, ids[i], 1), bf_lane_cell(&y, i)));
	}
	for (uint32_t a = 0; a < bf_groups_count(g); a++)
		for (uint32_t b = 0; b < a; b++)
			REQUIRE(!same_int(bf_groups_key(g, a, 0), bf_groups_key(g, b, 0)) ||
					!same_int(bf_groups_key(g, a, 1), bf_groups_key(g, b, 1)));
}

/* Under the seed 0, these texts all have the word of the empty one. */
TEST(compute_texts_with_one_hash_stay_apart)
{
	static const uint8_t bytes[4][16] = {{1}, {2}, {3}, {4}};
	const uint64_t rows[BF_VALIDITY_WORDS] = {0x3ff};
	BfView texts[10];
	uint32_t ids[10];
	BfiTextTable t;

	REQUIRE_OK(bfi_text_table_init(test_arena(), test_arena(), 0, &t, &test_err));
	for (uint32_t batch = 0; batch < 3; batch++)
	{
		for (uint32_t i = 0; i < 10; i++)
			texts[i] =
				i % 5 < 4 ? (BfView){bytes[i % 5], 16} : (BfView){*bytes, batch > 0 ? 0 : 16};
		REQUIRE_OK(bfi_text_table_find(&t, texts, rows, 10, ids, &test_err));
		for (int32_t i = 0; i < 10; i++)
			EXPECT(bf_view_equal(bfi_text_table_texts(&t)[ids[i]], texts[i]));
		EXPECT(t.hashes.n == 4 + (batch > 0));
		EXPECT(*bfi_word_table_tuple(&t.hashes, 3) == 3);
	}
}

static int
compare_words(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(int64_t));
}

/* The texts are zeros of each length, with at most one other byte. */
TEST(compute_text_hashes_see_each_byte)
{
	static int64_t words[100 * 103 / 2];
	const uint64_t rows[BF_VALIDITY_WORDS] = {1};
	size_t n = 0;

	for (uint32_t len = 1; len <= 100; len++)
		for (uint32_t at = 0; at <= len; at++)
		{
			uint8_t *bytes = bf_arena_alloc(test_arena(), len);
			const BfLane l = {BF_LANE_BYTES, .data.views = &(BfView){bytes, len}};

			for (uint32_t i = 0; i < len; i++)
				bytes[i] = i == at;
			EXPECT(bf_hash_texts(&l, BF_HASH_SEED, rows, 1, &(uint16_t){0}, &words[n++]) == 1);
		}
	qsort(words, n, sizeof *words, compare_words);
	while (--n > 0)
		EXPECT(words[n] != words[n - 1]);
}

TEST(compute_groups_as_keys_wander)
{
	for (size_t shortcut = 1; shortcut < 1000000; shortcut *= 12)
	{
		check_groups(0, -7, shortcut);
		check_groups(INT64_MIN, 30, shortcut);
		check_groups(INT64_MAX - 9, -30, shortcut);
		check_groups(5, INT64_C(1) << 32, shortcut);
	}
}

static void
random_text(char *to, uint64_t most, const char *letters)
{
	for (uint64_t n = test_random_below(most + 1); n > 0; n--)
		*to++ = letters[test_random_below(strlen(letters))];
	*to = '\0';
}

/* Texts lie as in a page, with bytes between them that a pattern could match, too. */
TEST(compute_patterns_stay_within_a_text)
{
	static char texts[N][10];
	static uint8_t page[N * 16];
	static BfView views[N];
	BfLane lane = {BF_LANE_BYTES, .data.views = views};
	uint8_t *at = memset(page, 'a', sizeof page);

	for (int32_t i = 0; i < N; i++)
	{
		random_text(texts[i], 9, "ab");
		views[i] = (BfView){memcpy(at, texts[i], strlen(texts[i])), (uint32_t) strlen(texts[i])};
		at += views[i].len + test_random_below(6);
	}
	for (int round = 0; round < 300; round++)
	{
		uint64_t rows[BF_VALIDITY_WORDS];
		uint8_t pattern[8];
		char glob[8];
		BfExpr like = {BF_OP_LIKE, BF_LANE_TRUTH, 1, .value.v.view = {pattern, 0}};
		BfProgram *p;
		int32_t e;

		random_text(glob, 7, "ab*");
		for (const char *c = glob; *c != '\0'; c++)
			pattern[like.value.v.view.len++] = *c == '*' ? 0 : (uint8_t) *c;
		REQUIRE_OK(bf_program_new(test_arena(), 0, &p, &test_err));
		REQUIRE_OK(bf_program_add(p, &(BfExpr){.kind = BF_LANE_BYTES}, like.args, &test_err));
		REQUIRE_OK(bf_program_add(p, &like, &e, &test_err));
		bf_bits_first(rows, N, BF_VALIDITY_WORDS);
		bf_program_begin(p, &lane, N);
		REQUIRE_OK(bf_program_narrow(p, e, rows, &test_err));
		for (int32_t i = 0; i < N; i++)
			REQUIRE(bf_valid(rows, i) == (fnmatch(glob, texts[i], 0) == 0));
	}
}

TEST(compute_key_sets_lose_no_key)
{
	for (int shift = 0; shift < 55; shift++)
	{
		BfLane l = random_ints(INT64_MIN >> shift, UINT64_MAX >> shift);
		uint64_t rows[BF_VALIDITY_WORDS];
		BfIntKeySet set;

		bf_bits_first(rows, N, BF_VALIDITY_WORDS);
		REQUIRE_OK(bf_key_set_init(test_arena(), l.data.ints, 54 - shift, &set, &test_err));
		bf_key_set_narrow(&set, &l, N, rows);
		for (int32_t i = 0; i < 54 - shift; i++)
			EXPECT(bf_valid(rows, i) == bf_valid(l.valid, i));
		EXPECT(bf_validity_count(rows, N) < 54 - shift + N / 10);
	}
}

TEST(compute_top_keeps_the_best_and_their_ties)
{
	for (int32_t limit = 1; limit < N + 10; limit += 7)
	{
		int64_t heap[N + 10];
		BfTop top = {limit & 1, limit & 2, limit, 0, heap};
		BfLane l = random_ints(-50, 100);
		uint64_t rows[BF_VALIDITY_WORDS];
		int64_t place[N];

		bf_bits_first(rows, N, BF_VALIDITY_WORDS);
		bf_top_narrow(&top, &l, N, rows);
		for (int32_t i = 0; i < N; i++)
			place[i] = !bf_valid(l.valid, i) ? (top.nulls_first ? -99 : 99)
					   : top.descending		 ? -l.data.ints[i]
											 : l.data.ints[i];
		for (int32_t i = 0; i < N; i++)
		{
			int32_t better = 0;

			for (int32_t k = 0; k < N; k++)
				better += place[k] < place[i];
			REQUIRE(bf_valid(rows, i) == (better < limit));
		}
	}
}

static int calls;

static BfStatus
parity(BfFunction *f, const BfCell *args, BfCell *out, BfError *err)
{
	(void) f;
	(void) err;
	calls++;
	*out = (BfCell){.v.view = {(const uint8_t *) "even odd" + args[0].v.i % 2 * 4, 4}};
	return BF_OK;
}

/* sum(x * x) GROUP BY parity(x), of a batch, one that overflows, and the first again. */
static BfStatus
sum_squares(BfArena *a, BfError *err)
{
	static const int64_t values[2][4] = {{1, 2, 3, 1}, {1, 2, 3, 11}};
	BfFunction function = {parity};
	BfFold fold = {BF_FOLD_SUM, .condition = BF_EXPR_NONE};
	int32_t key;
	BfAggregation what = {.n_keys = 1, .keys = &key, .n_folds = 1, .folds = &fold};
	BfAggregate *g;
	BfStates s;
	BfFolded r;

	calls = 0;
	BF_TRY(bf_program_new(a, 1 << 20, &what.program, err));
	BF_TRY(bf_program_add(what.program, &(BfExpr){.op = BF_OP_INPUT}, &key, err));
	BF_TRY(bf_program_add(
		what.program, &(BfExpr){BF_OP_CALL, BF_LANE_BYTES, 1, .function = &function}, &key, err));
	BF_TRY(bf_program_add(what.program, &(BfExpr){BF_OP_MULTIPLY, BF_LANE_INT, 2, .high = 100},
						  &fold.value, err));
	BF_TRY(bf_aggregate_new(a, &what, &g, err));
	for (int batch = 0; batch < 3; batch++)
	{
		BfLane x = {BF_LANE_INT, .data.ints = values[batch % 2], .low = 1, .high = 11};
		BfStatus status;

		bf_program_begin(what.program, &x, 4);
		status = bf_aggregate_add(g, (uint64_t[]){0xf}, 4, err);
		if (status != BF_ERR_VALUE || batch != 1)
			BF_TRY(status);
	}
	EXPECT_EQ(calls, 4);
	EXPECT_EQ(bf_aggregate_groups(g), 2);
	BF_TRY(bf_aggregate_states(g, 0, &s, err));
	EXPECT(memcmp(bf_lane_view(s.lanes, 0).ptr, " odd", 4) == 0);
	EXPECT(bf_states_result(&s, 0, 0, &r) == 6 && r.sum == 22);
	return BF_OK;
}

/* One odd byte anywhere in a page is found, whatever the lengths between the texts look like. */
TEST(compute_feed_takes_only_texts)
{
	static uint8_t page[N * 304];
	static BfView views[N];
	BfVector v = {BF_TYPE(STRING), BF_STORE_VIEW, .n = N, .data.view = views};
	BfBatch b = {N, 1, .cols = &v};
	BfFeedRule rule = {UINT64_MAX, .bytes = BF_FEED_UTF8, .text_bytes_max = N,
					   .kind = BF_LANE_BYTES};
	uint8_t *at = memset(page, 'a', sizeof page);
	BfProgram *p;
	BfFeed *f;

	for (uint32_t len = 0; len < N; at += 4 + len++)
	{
		bf_store32le(at, len);
		views[len] = (BfView){at + 4, len};
	}
	REQUIRE_OK(bf_program_new(test_arena(), 0, &p, &test_err));
	REQUIRE_OK(bf_feed_new(test_arena(), p, &rule, 1, &f, &test_err));
	for (int32_t i = 2; i < N; i++)
	{
		at = page + (views[i].ptr - page) + test_random_below(views[i].len - 1);
		*at = i % 2 ? 0 : 0xc3;
		EXPECT(!bf_feed_batch(f, &b, 0));
		memcpy(at, "\xc3\xa4", 2);
		EXPECT(bf_feed_batch(f, &b, 0));
		memset(at, 'a', 2);
	}
}

/* sum(x), max(x) GROUP BY x in two parts; each sum wraps around several times. */
static BfStatus
sum_in_parts(BfArena *a, BfError *err)
{
	int64_t values[] = {INT64_MAX, INT64_MIN, INT64_MAX, INT64_MIN, INT64_MAX, INT64_MIN, 0};
	uint64_t valid[BF_VALIDITY_WORDS] = {0x3f};
	BfVector v = {BF_TYPE(INT64), BF_STORE_I64, .n = 7, .validity = valid, .data.i64 = values};
	BfFeedRule rule = {UINT64_MAX, INT64_MIN, .high = INT64_MAX};
	BfFold folds[] = {{BF_FOLD_SUM, .condition = BF_EXPR_NONE},
					  {BF_FOLD_MAX, .condition = BF_EXPR_NONE}};
	int32_t key;
	BfAggregation what = {.n_keys = 1, .keys = &key, .n_folds = 2, .folds = folds};
	BfAggregate *g;
	BfStates s;
	BfFolded r;

	BF_TRY(bf_program_new(a, 0, &what.program, err));
	BF_TRY(bf_program_add(what.program, &(BfExpr){.op = BF_OP_INPUT}, &key, err));
	BF_TRY(bf_aggregate_new(a, &what, &g, err));
	for (int part = 0; part < 2; part++)
	{
		BfAggregate *own;
		BfFeed *feed;

		BF_TRY(bf_aggregate_new(a, &what, &own, err));
		BF_TRY(bf_feed_new(a, what.program, &rule, 1, &feed, err));
		EXPECT(bf_feed_batch(feed, &(BfBatch){7, 1, .cols = &v}, 0));
		BF_TRY(bf_aggregate_add(own, feed->rows, feed->n, err));
		BF_TRY(bf_aggregate_merge(g, own, err));
	}
	BF_TRY(bf_aggregate_states(g, 0, &s, err));
	for (int32_t group = 0; group < 2; group++)
	{
		EXPECT(bf_states_result(&s, group, 0, &r) == 6 && r.sum == (bf_i128) values[group] * 6);
		EXPECT(bf_states_result(&s, group, 1, &r) == 6 && r.i == values[group]);
	}
	EXPECT(bf_aggregate_groups(g) == 3 && bf_states_result(&s, 2, 0, &r) == 0);
	return BF_OK;
}

static BfStatus
run_aggregation(const BfHost *host)
{
	BfArena *a = bf_arena_new(host, "test", SIZE_MAX);
	BfStatus status = a == NULL ? BF_ERR_NOMEM : sum_squares(a, &test_err);

	if (status == BF_OK)
		status = sum_in_parts(a, &test_err);
	bf_arena_free(a);
	return status;
}

TEST(compute_aggregate_with_every_fault)
{
	REQUIRE_OK(run_aggregation(test_host()));
	test_faults_of_kind(TEST_FAULT_ALLOC, run_aggregation, false);
	test_faults_of_kind(TEST_FAULT_CANCEL, run_aggregation, false);
}

TEST(feed_numeric_rule)
{
	const BfType wide = {.kind = BF_KIND_DECIMAL, .precision = 30, .scale = 2};
	const BfFeedRule any = bf_feed_numeric_rule(-1);
	const BfFeedRule exact = bf_feed_numeric_rule(bf_typmod_of_type(wide));

	EXPECT(bf_feed_takes(&any, wide) && bf_feed_takes(&any, BF_TYPE(STRING)));
	EXPECT(bf_feed_takes(&exact, wide) && !bf_feed_takes(&exact, BF_TYPE(STRING)));
	EXPECT(!bf_feed_takes(&exact, (BfType){.kind = BF_KIND_DECIMAL, .precision = 30, .scale = 3}));
	EXPECT(!bf_feed_takes(&exact, (BfType){.kind = BF_KIND_DECIMAL, .precision = 31, .scale = 2}));
}
