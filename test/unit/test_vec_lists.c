/* The innermost level of nested lists is found. */
#include "vec/lists.h"

#include "unit/lib/runner.h"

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
