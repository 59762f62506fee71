/* Nested fields are compared and searched at every depth. */
#include "vec/fields.h"

#include "unit/lib/runner.h"

TEST(vec_fields_at_every_depth)
{
	BfField inner[] = {{.name = "a", .type = BF_TYPE(INT32)},
					   {.name = "b", .type = BF_TYPE(INT32)}};
	BfField outer[] = {
		{.name = "x", .type = BF_TYPE(LIST), .n_children = 1, .children = &inner[0]},
		{.name = "y", .type = BF_TYPE(LIST), .n_children = 1, .children = &inner[1]}};

	EXPECT(bf_field_same_shape(&outer[0], &outer[1]));
	outer[0].type = outer[1].type = BF_TYPE(STRUCT);
	EXPECT(!bf_field_same_shape(&outer[0], &outer[1]));
	EXPECT(!bf_fields_have_kind(outer, 2, BF_KIND_NULL));
	inner[1] = (BfField){.name = "a", .type.kind = BF_KIND_NULL};
	EXPECT(!bf_field_same_shape(&outer[0], &outer[1]));
	EXPECT(bf_fields_have_kind(outer, 2, BF_KIND_NULL) &&
		   !bf_fields_have_kind(outer, 1, BF_KIND_NULL));
}

TEST(vec_type_may_be_written)
{
	EXPECT(bf_type_may_be_written(BF_TYPE(INT64), BF_TYPE(INT32)));
	EXPECT(bf_type_may_be_written(BF_TYPE(FLOAT32), BF_TYPE(FLOAT64)));
	EXPECT(!bf_type_may_be_written(BF_TYPE(FLOAT64), BF_TYPE(FLOAT32)));
}
