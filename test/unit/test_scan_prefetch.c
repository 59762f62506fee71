/* Which files a scan announces. */
#include "scan/prefetch.h"

#include "unit/lib/runner.h"

#define UNITS 100

static BfUnitOrder
remote_files(void)
{
	static BfScanUnit units[UNITS];
	static const BfScanList list = {.tiers = bf_scan_file_tiers, .n_units = UNITS, .units = units};

	for (int i = 0; i < UNITS; i++)
		units[i] = (BfScanUnit){.path = i == 1 ? "/local" : "s3://b/f", .pieces = 1};
	return (BfUnitOrder){&list, false};
}

static int
count_footers(BfPrefetch *p)
{
	int n = 0;

	while (bf_prefetch_next_footer(p) != NULL)
		n++;
	return n;
}

TEST(prefetch_looks_further_with_each_file)
{
	const BfUnitOrder order = remote_files();
	BfPrefetchFile *f;
	BfPrefetch *p;

	REQUIRE_OK(bf_prefetch_new(test_arena(), 0, &p, &test_err));
	REQUIRE_OK(bf_prefetch_advance(p, order, 0, &test_err));
	EXPECT(bf_prefetch_next_footer(p)->is_first_of_scan);
	EXPECT_EQ(count_footers(p), 15);
	REQUIRE((f = bf_prefetch_next_row_groups(p, order, 0)) != NULL);
	EXPECT_EQ(f->first, 2);
	f->bytes = INT32_MAX;
	EXPECT(bf_prefetch_next_row_groups(p, order, 0) == NULL);
	REQUIRE_OK(bf_prefetch_advance(p, order, 2, &test_err));
	EXPECT_EQ(count_footers(p), 2);
}

TEST(prefetch_gives_each_unit_that_it_took_once)
{
	const BfUnitOrder order = remote_files();
	BfScanAlone next;
	BfPrefetch *p;
	int footers = 0;

	bf_scan_next_alone(&next, 1);
	REQUIRE_OK(bf_prefetch_new(test_arena(), 0, &p, &test_err));
	for (int32_t i = 0; i < UNITS; i++)
	{
		int32_t n = bf_prefetch_pop(p);

		EXPECT(i != 3 || n == 3);
		n = n >= 0 ? n : next.next.take(&next.next, UNITS);
		REQUIRE(n == i);
		REQUIRE_OK(bf_prefetch_take_early(p, order, n, &next.next, &test_err));
		footers += count_footers(p);
	}
	EXPECT_EQ(footers, UNITS - 1);
	EXPECT_EQ(bf_prefetch_pop(p), -1);
}
