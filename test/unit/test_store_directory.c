/* Without a listing, local directories are read and stores are refused. */
#include "store/directory.h"

#include "unit/lib/runner.h"

TEST(store_directory)
{
	const BfHost *h = test_host();
	BfNames names;

	REQUIRE_OK(h->mkdirs(h, test_path("b"), &test_err));
	REQUIRE_OK(h->mkdirs(h, test_path("a"), &test_err));
	REQUIRE_OK(bf_directory_names(test_arena(), NULL, test_dir(), false, &names, &test_err));
	REQUIRE(names.n == 2);
	EXPECT_STR(names.all[0], "a");
	REQUIRE_OK(bf_directory_names(test_arena(), NULL, test_path("c"), false, &names, &test_err));
	EXPECT_EQ(names.n, 0);
	EXPECT(bf_directory_is_known(h, NULL, test_path("a")) &&
		   !bf_directory_is_known(h, NULL, "s3://b/a"));
	EXPECT_FAIL(bf_directory_names(test_arena(), NULL, "s3://b/a", false, &names, &test_err),
				BF_ERR_UNSUPPORTED, -1);
}
