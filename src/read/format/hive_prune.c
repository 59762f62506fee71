/*
 * read/format/hive_prune.c: see hive_prune.h.
 */
#include "read/format/hive_prune.h"

#include <math.h>

static bool
is_nan(const BfValue *v)
{
	return (v->type.kind == BF_KIND_FLOAT32 && isnan(v->v.f32)) ||
		   (v->type.kind == BF_KIND_FLOAT64 && isnan(v->v.f64));
}

bool
bf_hive_key_stats(const BfHiveKey *key, const BfValue *value, BfColumnStats *out)
{
	if (is_nan(value))
		return false;
	*out = (BfColumnStats){.known = true,
						   .has_min = !value->is_null,
						   .has_max = !value->is_null,
						   .min = *value,
						   .max = *value,
						   .null_count = key->may_be_null && !value->is_null ? -1 : value->is_null,
						   .row_count = 1};
	return true;
}
