/* The server's numerics come back as the decimals that they were made of, or are refused. */
#include "vec/server_numeric_read.h"

#include "unit/lib/runner.h"
#include "vec/server_numeric.h"

TEST(vec_numeric_read)
{
	static const struct
	{
		int64_t unscaled;
		int from_scale, precision, scale;
		int64_t expected;
		const char *why;
	} cases[] = {{0, 3, 1, 0, 0, NULL},
				 {-12345, 2, 5, 2, -12345, NULL},
				 {15, 1, 9, 4, 15000, NULL},
				 {1500, 3, 2, 1, 15, NULL},
				 {1501, 3, 9, 1, 0, "has fewer digits after the point"},
				 {100000, 2, 5, 2, 0, "has fewer digits"}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		uint32_t stored[BF_SERVER_NUMERIC_BYTES / sizeof(uint32_t)];
		const int size =
			(int) (bf_server_numeric_i64(stored, cases[i].unscaled, cases[i].from_scale) -
				   sizeof *stored);
		BfType type = BF_TYPE(DECIMAL);
		const char *why = NULL;
		bf_i128 wide = 0;
		int64_t small = 0;

		type.precision = cases[i].precision;
		type.scale = cases[i].scale;
		EXPECT_EQ(bf_server_numeric_small((char *) (stored + 1), size, type, &small),
				  cases[i].why == NULL);
		EXPECT_EQ(bf_server_numeric_unscaled((char *) (stored + 1), size, type.precision,
											 type.scale, &wide, &why),
				  cases[i].why == NULL);
		if (cases[i].why != NULL)
			EXPECT_STR(why, cases[i].why);
		else
			EXPECT(small == cases[i].expected && wide == cases[i].expected);
	}
}
