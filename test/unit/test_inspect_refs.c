/* Refs are listed, except for the tag that stands in for our branch. */
#include "inspect/refs.h"

#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"
#include "unit/lib/runner.h"

TEST(inspect_refs)
{
	BfIceRef refs[] = {{.name = "main", .snapshot_id = 1},
					   {.name = BF_ICE_THINNED_TAG, .snapshot_id = 2},
					   {.name = "tag", .snapshot_id = 1}};
	const BfIceMetadata m = {.refs = {.n = 3, .all = refs}};
	const char *names;

	REQUIRE_OK(bf_inspect_refs_at(test_arena(), &m, 1, &names, &test_err));
	EXPECT_STR(names, "main, tag");
	REQUIRE_OK(bf_inspect_refs_at(test_arena(), &m, 2, &names, &test_err));
	EXPECT(names == NULL);
}
