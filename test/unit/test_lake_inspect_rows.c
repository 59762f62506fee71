/* The rows of the functions that list a table. */
#include "lake/inspect/rows.h"

#include "base/text.h"
#include "unit/lib/runner.h"

static void
expect_summary(BfSummaryKeys keys, const char *expected)
{
	const char *names[] = {"added-records", "partitions.a=1", "note"};
	const char *values[] = {"2", "x", "\""};
	const BfIceSnapshot s = {.n_summary = 3, .summary_keys = names, .summary_values = values};
	const char *text;
	BfBuffer *json;

	REQUIRE_OK(bf_buffer_new(test_arena(), 1000, &json, &test_err));
	REQUIRE_OK(bf_shown_summary(&s, keys, json, &test_err));
	REQUIRE_OK(bf_text_end(json, &text, &test_err));
	EXPECT_STR(text, expected);
}

TEST(shown_summary_hides_the_values_of_columns)
{
	expect_summary(BF_SUMMARY_COUNTERS, "{\"added-records\": \"2\"}");
	expect_summary(BF_SUMMARY_WITHOUT_PARTITIONS, "{\"added-records\": \"2\", \"note\": \"\\\"\"}");
}

TEST(shown_ledger_has_its_live_entries_or_no_row)
{
	const BfShownTiers tiers = {.plan = &(BfIcePlan){.n_files = 0}};
	BfShownRow row;

	REQUIRE_OK(bf_shown_tier_of_ledger(test_arena(), &tiers, 7, 5, "/live/7", &row, &test_err));
	EXPECT(row.n == 8 && row.values[1].kind == BF_SHOWN_PATH && row.values[4].number == 5);
	REQUIRE_OK(bf_shown_tier_of_ledger(test_arena(), &tiers, 7, 0, "/live/7", &row, &test_err));
	EXPECT_EQ(row.n, 0);
}
