/* A copy by hand moves exactly its range, and a short source is an error. */
#include "io/output.h"

#include "unit/lib/runner.h"

TEST(io_copy_by_hand)
{
	const BfHost *h = test_host();
	char copied[4] = "";
	int from, to;

	REQUIRE_OK(h->open(h, test_path("from"), BF_OPEN_WRITE, &from, &test_err));
	REQUIRE_OK(h->open(h, test_path("to"), BF_OPEN_WRITE, &to, &test_err));
	REQUIRE_OK(h->write_at(h, from, 0, "abcde", 5, &test_err));
	REQUIRE_OK(bf_copy_by_hand(h, from, 1, to, 2, 3, &test_err));
	REQUIRE_OK(h->read_at(h, to, 2, copied, 3, &test_err));
	EXPECT_STR(copied, "bcd");
	EXPECT_FAIL(bf_copy_by_hand(h, from, 3, to, 0, 3, &test_err), BF_ERR_CORRUPT, -1);
	h->close(h, from);
	h->close(h, to);
}
