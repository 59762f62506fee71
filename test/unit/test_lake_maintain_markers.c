/* Markers are replaced whole, and names in directories are safe and are recognized. */
#include "lake/maintain/commit_marker.h"

#include "unit/lib/runner.h"
#include "lake/maintain/directories.h"

TEST(maintain_commit_marker)
{
	const BfMarkerFile f = {test_path("d"), test_path("d/marker"), test_path("d/next")};
	const char *text;

	REQUIRE_OK(bf_marker_replace(test_host(), &f, "a long one", &test_err));
	REQUIRE_OK(bf_marker_replace(test_host(), &f, "short", &test_err));
	REQUIRE_OK(bf_commit_marker_read(test_arena(), NULL, f.path, &text, &test_err));
	EXPECT_STR(text, "short");
	REQUIRE_OK(bf_commit_marker_read(test_arena(), NULL, f.dir, &text, &test_err));
	EXPECT_STR(text, "");
	REQUIRE_OK(bf_marker_remove(test_host(), &f, &test_err));
	REQUIRE_OK(bf_commit_marker_read(test_arena(), NULL, f.path, &text, &test_err));
	EXPECT(text == NULL);
}

TEST(maintain_directory_names)
{
	static const struct
	{
		const char *name;
		int64_t id;
	} files[] = {{"12.bfo", 12},  {"12-3.bfo", 12}, {"12.load.avro", 12},
				 {"012.bfo", -1}, {"12.bfx", -1},	{"9223372036854775808.bfo", -1}};
	char part[BF_PATH_PART_BYTES];

	for (size_t i = 0; i < sizeof files / sizeof *files; i++)
		EXPECT_EQ(bf_ledger_of_name(files[i].name, ".bfo"), files[i].id);
	EXPECT(bf_offload_is_earlier("/a-9/1.bfo", "/a-9/1-1.bfo") &&
		   !bf_offload_is_earlier("/a/1-10.bfo", "/a/1-9.bfo"));
	EXPECT(!bf_offload_is_earlier("/a/1.bfo", "/b/1-1.bfo"));
	EXPECT(!bf_path_part("a_b-1.c", part));
	EXPECT(bf_path_part("../a b", part));
	EXPECT_STR(part, "_._a_b");
	EXPECT(bf_path_part(bf_arena_printf(test_arena(), "%0101d", 0), part) && strlen(part) == 100);
}
