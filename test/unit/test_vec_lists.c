/* The innermost level of nested lists is found, and validity bits become flags. */
#include "vec/lists.h"

#include "unit/lib/runner.h"

#include "vec/null_flags.h"

TEST(vec_innermost)
{
	BfField leaf = {.type = BF_TYPE(INT32)};
	BfField inner = {.type = BF_TYPE(LIST), .n_children = 1, .children = &leaf};
	const BfField outer = {.type = BF_TYPE(LIST), .n_children = 1, .children = &inner};
	const BfVector all_null = {.n = 3};
	int32_t levels;
	int32_t first = 1;
	int32_t end = 3;

	EXPECT(bf_field_innermost(&outer, &levels) == &leaf && levels == 2);
	EXPECT(bf_vector_innermost(&all_null, 2, &first, &end) == &all_null && first == 0 && end == 0);
}

/* The rows are [[a, b], [c, d]], [[e], [f, g]], [] and [NULL]. */
TEST(vec_dimensions)
{
	int32_t inner_offsets[] = {0, 2, 4, 5, 7, 7};
	int32_t outer_offsets[] = {0, 2, 4, 4, 5};
	uint64_t validity[] = {0xf};
	BfVector leaf = {.n = 7};
	BfVector inner = {.n = 5, .offsets = inner_offsets, .validity = validity, .children = &leaf};
	BfVector outer = {.n = 4, .offsets = outer_offsets, .children = &inner};
	int32_t lengths[2];

	inner.type = outer.type = BF_TYPE(LIST);
	inner.storage = outer.storage = BF_STORE_NESTED;
	EXPECT(bf_vector_dimensions(&outer, 0, 2, lengths) && lengths[0] == 2 && lengths[1] == 2);
	EXPECT(!bf_vector_dimensions(&outer, 1, 2, lengths));
	EXPECT(bf_vector_dimensions(&outer, 1, 1, lengths) && lengths[0] == 2);
	EXPECT(bf_vector_dimensions(&outer, 2, 2, lengths) && lengths[0] == 0 && lengths[1] == -1);
	EXPECT(!bf_vector_dimensions(&outer, 3, 2, lengths));
}

TEST(vec_null_flags)
{
	uint64_t validity[] = {UINT64_MAX, ~UINT64_C(2)};
	const BfVector v = {.n = 70, .validity = validity};
	bool isnull[3];

	EXPECT(!bf_vector_null_flags(&v, 62, 3, isnull));
	EXPECT(bf_vector_null_flags(&v, 63, 3, isnull) && !isnull[1] && isnull[2]);
	EXPECT(!bf_vector_null_flags(&(BfVector){.n = 3}, 0, 3, isnull) && !isnull[2]);
}
