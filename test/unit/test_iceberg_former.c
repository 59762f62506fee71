/* Columns are found under the names and ids that they once had. */
#include "iceberg/table/former.h"

#include "unit/lib/runner.h"

TEST(iceberg_former_columns)
{
	BfField fields[] = {{.name = "a", .id = 1}, {.name = "b", .id = 1}, {.name = "a", .id = 2}};
	BfSchema schemas[] = {{.n_fields = 1, .fields = fields}, {.n_fields = 2, .fields = fields + 1}};
	const BfIceMetadata m = {.schemas = {.n = 2, .all = schemas}};

	EXPECT(bf_ice_former_column(&m, 1, "x") == &fields[1] &&
		   bf_ice_former_column(&m, 0, "a") == &fields[2]);
	EXPECT(bf_ice_former_column(&m, 3, "a") == NULL);
	EXPECT(bf_ice_column_had_name(&m, 1, "a") && !bf_ice_column_had_name(&m, 2, "b"));
}
