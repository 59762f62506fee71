/* A directory's key bounds its column, unless it is NaN. */
#include "read/format/hive_prune.h"

#include <math.h>

#include "unit/lib/runner.h"

TEST(format_hive_key_stats)
{
	BfValue value = {.type = BF_TYPE(FLOAT64), .v.f64 = 2};
	BfColumnStats s;

	EXPECT(bf_hive_key_stats(&(BfHiveKey){0}, &value, &s) && s.has_max && s.null_count == 0);
	EXPECT(bf_hive_key_stats(&(BfHiveKey){.may_be_null = true}, &value, &s) && s.null_count == -1);
	value.v.f64 = NAN;
	EXPECT(!bf_hive_key_stats(&(BfHiveKey){0}, &value, &s));
}
