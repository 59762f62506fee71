/*
 * The digests of rows, and their stored form.
 */
#include <math.h>
#include <string.h>
#include <xxhash.h>

#include "read/row_digest/record.h"
#include "read/row_digest/statement.h"

#include "unit/lib/runner.h"

static const BfDigestScheme by_key = {
	.kind = BF_DIGEST_KEY, .last_id = 7, .n_key = 1, .key_ids = {7}};

static BfRowDigest
digest_of(BfValue value)
{
	const BfField field = {.id = 7, .type = value.type};
	BfVector v;

	EXPECT(bf_vector_init_const(test_arena(), &v, &field, &value, 1, &test_err) == BF_OK);
	return bf_digest_of_key(&by_key, &v, 0);
}

static BfRowDigest
xxh3_of(const char *bytes, size_t n)
{
	const XXH128_hash_t h = XXH3_128bits_withSeed(bytes, n, 7);

	return (BfRowDigest) h.high64 << 64 | h.low64;
}

/* Marks that a release has stored depend on these digests. */
TEST(mark_digests)
{
	const BfRowDigest of_300 = xxh3_of("\x2c\x01\0\0\0\0\0\0\0\0\0\0\0\0\0\0", 16);
	const BfRowDigest of_nan = xxh3_of("\0\0\0\0\0\0\xf8\x7f", 8);

	EXPECT(digest_of((BfValue){.type = BF_TYPE(INT32), .v.i32 = 300}) == of_300);
	EXPECT(digest_of((BfValue){.type = BF_TYPE(INT64), .v.i64 = 300}) == of_300);
	EXPECT(digest_of((BfValue){.type = BF_TYPE(FLOAT32), .v.f32 = -NAN}) == of_nan);
	EXPECT(digest_of((BfValue){.type = BF_TYPE(FLOAT64), .v.f64 = (double) NAN}) == of_nan);
	EXPECT(digest_of((BfValue){.type = BF_TYPE(STRING), .v.view = {(const uint8_t *) "ab", 2}}) ==
		   xxh3_of("ab", 2));
	EXPECT(digest_of((BfValue){.type = BF_TYPE(INT32), .is_null = true}) == 0);
}

TEST(mark_record_is_read_whole_or_not_at_all)
{
	BfDigestedRow marks[] = {{0, 1, 2}, {INT64_MAX, ~(BfRowDigest) 0, 4}};
	const BfDigestRecord written = {by_key, true, 99, 12, -1, "3:0-9", {marks, 2}};
	BfDigestRecord r;
	BfBuffer *bytes;

	REQUIRE_OK(bf_buffer_new(test_arena(), 1024, &bytes, &test_err));
	REQUIRE_OK(bf_digest_record_write(&written, bytes, &test_err));
	for (uint32_t n = 0; n < bytes->len; n++)
		EXPECT(bf_digest_record_read(test_arena(), (BfView){bytes->data, n}, &r, &test_err) ==
			   BF_ERR_CORRUPT);
	REQUIRE_OK(bf_digest_record_read(test_arena(), (BfView){bytes->data, (uint32_t) bytes->len}, &r,
									 &test_err));
	EXPECT(memcmp(&r.scheme, &by_key, sizeof by_key) == 0 && r.has_values && r.shape == 99);
	EXPECT(r.seen == 12 && r.file_sequence == -1);
	EXPECT_STR(r.covered, "3:0-9");
	REQUIRE(r.digests.n == 2);
	EXPECT(memcmp(r.digests.all, marks, sizeof marks) == 0);
	EXPECT(bf_digests_find(r.digests, INT64_MAX) == &r.digests.all[1]);
	EXPECT(bf_digests_find(r.digests, 1) == NULL);
}

TEST(digests_are_noted_once_and_picked)
{
	const int64_t taken[] = {9, 2, 9, 5};
	BfDigestedRow room[2];
	BfDigestedRows picked = {room, 0};
	BfDigestedRows noted;
	BfRows wanted;
	BfMap notes;

	bf_map_init(&notes, test_arena(), 0);
	for (int i = 0; i < 4; i++)
		REQUIRE_OK(bf_digests_note(&notes, 1, &(BfDigestedRow){.row = taken[i]}, &test_err));
	REQUIRE_OK(bf_digests_note(&notes, 2, &(BfDigestedRow){.row = 7}, &test_err));
	EXPECT(bf_digests_noted(&notes, 2).n == 1 && bf_digests_noted(&notes, 3).n == 0);
	noted = bf_digests_noted(&notes, 1);
	REQUIRE(noted.n == 3);
	EXPECT(noted.all[0].row == 2 && noted.all[1].row == 5 && noted.all[2].row == 9);
	bf_rows_init(&wanted, test_arena());
	REQUIRE_OK(bf_rows_add_range(&wanted, 4, 6, &test_err));
	REQUIRE_OK(bf_digests_pick(noted, &wanted, &picked, &test_err));
	EXPECT(picked.n == 1 && room[0].row == 5);
}

TEST(digests_meet_rivals_in_other_files)
{
	BfDigestedRow row = {0};
	BfDigestRecord r = {.scheme.kind = BF_DIGEST_KEY, .file_sequence = 3, .digests = {&row, 1}};
	BfMap rivals;
	bool met;

	memset(&row.values, 1, sizeof row.values);
	bf_map_init(&rivals, test_arena(), 0);
	REQUIRE_OK(bf_digest_concurrent_add(&rivals, &r, &test_err));
	REQUIRE_OK(bf_digest_concurrent_overlap(&rivals, &r, &met, &test_err));
	EXPECT(!met);
	r.file_sequence++;
	REQUIRE_OK(bf_digest_concurrent_overlap(&rivals, &r, &met, &test_err));
	EXPECT(met);
	r.scheme.kind = BF_DIGEST_VALUES;
	REQUIRE_OK(bf_digest_concurrent_overlap(&rivals, &r, &met, &test_err));
	EXPECT(!met);
}

TEST(exec_row_digest_adopted)
{
	BfDigestedRow row = {0};
	const BfDigestedRows digests = {.all = &row, .n = 1};
	BfDigestRecord r = {.scheme.kind = BF_DIGEST_KEY};

	memset(&row.values, 7, sizeof row.values);
	EXPECT(bf_digest_record_adopt(&r, digests, false) && r.digests.all == &row);
	EXPECT(memcmp(&row.identity, &row.values, sizeof row.values) != 0);
	r.scheme.kind = BF_DIGEST_VALUES;
	EXPECT(bf_digest_record_adopt(&r, digests, true) && r.has_values);
	EXPECT(memcmp(&row.identity, &row.values, sizeof row.values) == 0);
	EXPECT(!bf_digest_record_adopt(&r, digests, false));
}
