/* The token of a read point is one position and two numbers. */
#include "scan/read_point.h"

#include "unit/lib/runner.h"

static bool
parse(const char *position, const char *numbers, BfReadPointToken *out)
{
	return bf_read_point_parse(test_arena(),
							   bf_arena_printf(test_arena(), "%s%s", position, numbers), out);
}

TEST(scan_read_point_token)
{
	static const char *const wrong[] = {"", ".1", ".1.", "..1", ".1.-2", ".1.2.3"};
	const BfPosition tables[] = {{.main_id = 42}, {.main_id = 43}};
	BfReadPointToken token;
	const char *position;

	REQUIRE_OK(bf_position_format(test_arena(), tables, 1, &position, &test_err));
	REQUIRE(parse(position, ".120.3", &token));
	EXPECT(token.position.main_id == 42 && token.n_entries == 120 && token.n_pending == 3);
	EXPECT(parse(position, ".1.9223372036854775807", &token) && token.n_pending == -1);
	for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
		EXPECT(!parse(position, wrong[i], &token));
	REQUIRE_OK(bf_position_format(test_arena(), tables, 2, &position, &test_err));
	EXPECT(!parse(position, ".120.3", &token));
}

TEST(scan_read_point_entries)
{
	BfScanLedger ledgers[] = {{.id = 1}, {.id = 2, .lost = {1, &(BfRange){8, 9}}}};
	struct BfCoverageItem items[] = {{1, {1, &(BfRange){0, 4}}}, {2, {1, &(BfRange){0, 2}}}};
	BfPositionEnd ends[] = {{.id = 1, .end = 5}, {.id = 2, .end = 10}};
	const BfScanPins pins = {.n_ledgers = 2, .ledgers = ledgers};
	BfReadPointToken token = {.position.ledgers = {2, ends}};

	REQUIRE_OK(bf_read_point_count_entries(test_arena(), &pins, &(BfCoverage){2, items, 0}, &token,
										   &test_err));
	EXPECT(token.n_entries == 5 && token.position.ledgers.n == 1 && ends[0].id == 2);
}
