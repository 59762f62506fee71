/* Lists of names grow and sort, and paths are compared by whole parts. */
#include "base/names.h"

#include "unit/lib/runner.h"

TEST(names_list)
{
	BfNames names = {0};

	for (int i = 99; i >= 0; i--)
		REQUIRE_OK(bf_names_add(test_arena(), &names, bf_arena_printf(test_arena(), "%02d", i),
								&test_err));
	bf_names_sort(&names);
	REQUIRE(names.n == 100);
	EXPECT_STR(names.all[0], "00");
	EXPECT_STR(names.all[99], "99");
}

TEST(names_of_paths)
{
	EXPECT_STR(bf_path_name("s3://a/b"), "b");
	EXPECT_STR(bf_path_name("b"), "b");
	EXPECT(bf_path_same_directory("/a/b", "/a/cc") && !bf_path_same_directory("/a/b", "/a/c/d") &&
		   !bf_path_same_directory("/a/b", "/ab/b"));
	EXPECT_EQ(bf_path_length_above("/t/metadata/v1.json", 2), strlen("/t"));
	EXPECT(bf_path_length_above("t/v1", 2) == 1 && bf_path_length_above("/v1", 2) == 0 &&
		   bf_path_length_above("v1", 2) == 2);
	EXPECT(bf_path_is_below("/a", "/a/b"));
	EXPECT(!bf_path_is_below("/a", "/a") && !bf_path_is_below("/a", "/ab/c"));
}

TEST(path_is_within)
{
	EXPECT(bf_path_is_within("/a/b", "/a/b") && bf_path_is_within("/a/b", "/a/b/c"));
	EXPECT(!bf_path_is_within("/a/b", "/a/bc") && !bf_path_is_within("/a/b", "/a"));
	EXPECT(!bf_path_is_within(NULL, "/a"));
}
