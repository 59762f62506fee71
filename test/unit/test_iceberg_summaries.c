/* What a manifest list says of partitions, as other engines need it. */
#include "iceberg/commit/commit_internal.h"
#include "unit/lib/runner.h"

/* Of a manifest with two entries of one partition field. */
static BfStatus
summaries_of(BfIceStatus status, BfValue first, BfValue second, BfiPartitionSummary **out)
{
	const BfiCommit c = {.arena = test_arena()};
	const BfIceSpec spec = {.n_fields = 1};
	const BfIceNewFile files[] = {{.n_partition = 1, .partition = &first},
								  {.n_partition = 1, .partition = &second}};
	const BfiNewEntry entries[] = {{.status = status, .file = &files[0]},
								   {.status = status, .file = &files[1]}};

	return bfi_commit_summaries(&c, &spec, entries, 2, out, &test_err);
}

TEST(iceberg_summaries_cover_deleted_entries)
{
	const BfValue seven = {.type = BF_TYPE(INT32), .v.i32 = 7};
	const BfValue null = {.type = BF_TYPE(INT32), .is_null = true};
	BfiPartitionSummary *s;

	REQUIRE_OK(summaries_of(BF_ICE_DELETED, seven, null, &s));
	EXPECT(s->contains_null);
	REQUIRE(s->lower.len == 4 && s->upper.len == 4);
	EXPECT_EQ(bf_load32le(s->lower.ptr), 7);
	EXPECT_EQ(bf_load32le(s->upper.ptr), 7);
}

TEST(iceberg_summaries_order_zeros)
{
	const BfValue zeros[] = {{.type = BF_TYPE(FLOAT64), .v.f64 = 0.0},
							 {.type = BF_TYPE(FLOAT64), .v.f64 = -0.0}};

	for (int i = 0; i < 2; i++)
	{
		BfiPartitionSummary *s;

		REQUIRE_OK(summaries_of(BF_ICE_ADDED, zeros[i], zeros[1 - i], &s));
		REQUIRE(s->lower.len == 8 && s->upper.len == 8);
		EXPECT_EQ(s->lower.ptr[7], 0x80);
		EXPECT_EQ(s->upper.ptr[7], 0);
	}
}

TEST(iceberg_summaries_of_uuids)
{
	static const char text[] =
		"{\"format-version\":1,\"location\":\"/t\",\"last-updated-ms\":1,\"last-column-id\":1,"
		"\"schema\":{\"type\":\"struct\",\"fields\":["
		"{\"id\":1,\"name\":\"u\",\"type\":\"uuid\",\"required\":false}]},"
		"\"partition-spec\":[{\"source-id\":1,\"name\":\"u\",\"transform\":\"identity\"}]}";
	static const uint8_t bytes[][16] = {{0}, {0xf0}};
	BfIceMetadata *m;

	REQUIRE_OK(bf_ice_metadata_parse(test_arena(), text, strlen(text), &m, &test_err));
	for (int i = 0; i < 2; i++)
	{
		const BfValue first = {.type = BF_TYPE(UUID), .v.view = {bytes[0], 16}};
		const BfValue second = {.type = BF_TYPE(UUID), .v.view = {bytes[i], 16}};
		BfiListEntry e = {.n_summaries = 1};

		REQUIRE_OK(summaries_of(BF_ICE_ADDED, first, second, &e.summaries));
		REQUIRE_OK(bfi_forget_uuid_ranges(m, &e, &test_err));
		EXPECT_EQ(e.summaries == NULL, i == 1);
	}
}
