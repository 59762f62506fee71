/*
 * lake/maintain/late_deletes.h: the rows that were deleted while a compaction wrote its files.
 *
 * They are computed from the table's state, not its history: an input's current position deletes,
 * less the deletes that it had when it was read.
 */
#ifndef BF_LAKE_MAINTAIN_LATE_DELETES_H
#define BF_LAKE_MAINTAIN_LATE_DELETES_H

#include "read/filter/rows.h"
#include "iceberg/commit/commit.h"

/* Describes a compaction's new file as an entry of a scan plan. */
extern BfIceDataFile bf_file_as_planned(const BfIceNewFile *f);
/* Finds the inputs in a later plan, by their paths. found[i] is NULL if the plan lacks inputs[i].
 */
extern BfStatus bf_late_find_inputs(BfArena *a, const BfIceDataFile *const *inputs, int32_t n,
									const BfIcePlan *plan, const BfIceDataFile ***found,
									BfError *err) BF_MUST_CHECK;
/*
 * Adds the rows that are deleted in `now` but not in `old` to the empty set `added`. *is_superset
 * is false if deleted rows are back, because another engine has rolled main back.
 */
extern BfStatus bf_late_rows(const BfRows *now, const BfRows *old, BfRows *added, bool *is_superset,
							 BfError *err) BF_MUST_CHECK;
/* Makes an empty set of rows for each of n files. */
extern BfStatus bf_late_new_sets(BfArena *a, int32_t n, BfRows **out, BfError *err) BF_MUST_CHECK;

#endif
