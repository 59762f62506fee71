/* Refs are listed, except for the tag that stands in for our branch. */
#include "lake/inspect/refs.h"

#include "iceberg/commit/commit_repair.h"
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

TEST(inspect_overwrites)
{
	const char *repair[] = {BF_ICE_REPAIR};
	BfIceSnapshot all[] = {{.id = 1, .parent_id = -1, .operation = "delete"},
						   {.id = 2, .parent_id = 1, .operation = "append"},
						   {.id = 3, .parent_id = 2, .operation = "overwrite"},
						   {.id = 4,
							.parent_id = 3,
							.operation = "delete",
							.n_summary = 1,
							.summary_keys = repair,
							.summary_values = repair}};
	int32_t by_id[] = {0, 1, 2, 3};
	BfIceRef head = {.name = "main", .snapshot_id = 4};
	const BfIceMetadata m = {.snapshots = {.n = 4, .all = all, .by_id = by_id, .current_id = 4},
							 .refs = {.n = 1, .all = &head}};
	const BfIceSnapshot *found[4];

	REQUIRE(bf_inspect_overwrites(&m, found, 4) == 2);
	EXPECT(found[0]->id == 3 && found[1]->id == 1);
	EXPECT_EQ(bf_inspect_overwrites(&m, found, 1), 1);
}
