/*
 * The deadlines and lists of a search through several hosts.
 */
#include "base/host_search.h"

#include "unit/lib/runner.h"

TEST(base_host_search_gives_each_host_its_time)
{
	BfHostSearch s = bf_host_search_begin((BfHostLists){"a,a,c", NULL, "1,2,3"}, 0, 10, 0);
	char out[16];

	bf_host_search_note(&s, "a", "2", 9);
	bf_host_search_note(&s, "a", "2", 15);
	EXPECT_EQ(bf_host_search_judge(&s, 18), BF_HOST_WAIT);
	EXPECT_EQ(bf_host_search_judge(&s, 19), BF_HOST_TRY_NEXT);
	EXPECT_STR(bf_host_search_list(&s, s.all.host, out), "c,a");
	EXPECT_STR(bf_host_search_list(&s, s.all.port, out), "3,1");
	EXPECT_EQ(bf_host_search_judge(&s, 29), BF_HOST_TRY_NEXT);
	EXPECT_STR(bf_host_search_list(&s, s.all.port, out), "1");
	EXPECT_EQ(bf_host_search_judge(&s, 39), BF_HOST_NONE_LEFT);
}

/* A URI without ports gives such a list. */
TEST(base_host_search_writes_no_empty_list)
{
	BfHostSearch s = bf_host_search_begin((BfHostLists){"a,b", "", ","}, 0, 10, 0);
	char out[8];

	EXPECT_EQ(bf_host_search_judge(&s, 10), BF_HOST_TRY_NEXT);
	EXPECT_STR(bf_host_search_list(&s, s.all.host, out), "b,b");
	EXPECT_STR(bf_host_search_list(&s, s.all.port, out), ",");
	EXPECT_STR(bf_host_search_list(&s, s.all.hostaddr, out), "");
}
