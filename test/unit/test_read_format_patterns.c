/* Patterns are cut before their wildcards, and bookkeeping is told from data. */
#include "read/format/patterns.h"

#include "unit/lib/runner.h"

TEST(format_pattern_parts)
{
	EXPECT_EQ(bf_pattern_root("s3://bucket/a/*"), strlen("s3://bucket"));
	EXPECT_EQ(bf_pattern_root("/a/*"), 0);
	EXPECT_EQ(bf_pattern_base("/a/b/c?/d"), strlen("/a/b"));
	EXPECT_EQ(bf_pattern_base("/[ab]/c"), 0);
	EXPECT_EQ(bf_pattern_kind("s3://b/a", "s3://b/a"), BF_PATH_FILE);
	EXPECT_EQ(bf_pattern_kind("s3://b/a", "s3://b/a/f"), BF_PATH_DIR);
	EXPECT_EQ(bf_pattern_kind("s3://b/a", "s3://b/ab"), BF_PATH_MISSING);
	EXPECT_EQ(bf_pattern_kind("s3://b/*", "s3://b/a"), BF_PATH_MISSING);
}

TEST(format_bookkeeping_names)
{
	EXPECT(bf_name_is_bookkeeping("_SUCCESS", false) && bf_name_is_bookkeeping("_temporary", true));
	EXPECT(!bf_name_is_bookkeeping("_k=1.5", true) && bf_name_is_bookkeeping("_k=1.5", false));
	EXPECT(bf_name_is_bookkeeping("_a.b=1", true));
	EXPECT(bf_name_is_bookkeeping("lost+found", true) && !bf_name_is_bookkeeping("data", true));
}

TEST(format_pattern_of_one_depth)
{
	char pattern[] = "/a/**/**/b**/**";

	EXPECT_STR(bf_pattern_of_one_depth(pattern), "/a/*/*/b**/**");
}
