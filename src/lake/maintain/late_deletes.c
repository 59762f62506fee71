/*
 * lake/maintain/late_deletes.c: see late_deletes.h.
 */
#include "lake/maintain/late_deletes.h"

#include "base/name_map.h"

BfIceDataFile
bf_file_as_planned(const BfIceNewFile *f)
{
	return (BfIceDataFile){.path = f->path,
						   .format = BF_ICE_FORMAT_PARQUET,
						   .record_count = f->record_count,
						   .file_size = f->file_size,
						   .spec_id = f->spec_id,
						   .n_partition = f->n_partition,
						   .partition = (BfValue *) f->partition,
						   .first_row_id = -1};
}

BfStatus
bf_late_find_inputs(BfArena *a, const BfIceDataFile *const *inputs, int32_t n,
					const BfIcePlan *plan, const BfIceDataFile ***found, BfError *err)
{
	BfMap by_path;

	BF_NEW(a, *found, n, err);
	bf_map_init(&by_path, a, 0);
	for (int32_t i = 0; i < n; i++)
		BF_TRY(bf_map_add_name(&by_path, inputs[i]->path, i, err));
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const int64_t *at = bf_map_find_name(&by_path, plan->files[i].path);

		if (at != NULL)
			(*found)[*at] = &plan->files[i];
	}
	return BF_OK;
}

typedef struct Difference
{
	const BfRows *old;
	BfRows *added;
} Difference;

static BfStatus
add_if_new(void *arg, uint64_t row, BfError *err)
{
	const Difference *d = arg;

	return bf_rows_has(d->old, row) ? BF_OK : bf_rows_add(d->added, row, err);
}

BfStatus
bf_late_rows(const BfRows *now, const BfRows *old, BfRows *added, bool *is_superset, BfError *err)
{
	BF_TRY(bf_rows_visit(now, add_if_new, &(Difference){old, added}, err));
	*is_superset =
		bf_rows_cardinality(now) == bf_rows_cardinality(old) + bf_rows_cardinality(added);
	return BF_OK;
}

BfStatus
bf_late_new_sets(BfArena *a, int32_t n, BfRows **out, BfError *err)
{
	BF_NEW(a, *out, n, err);
	for (int32_t i = 0; i < n; i++)
		bf_rows_init(&(*out)[i], a);
	return BF_OK;
}
