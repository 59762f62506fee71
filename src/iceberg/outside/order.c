/*
 * iceberg/outside/order.c: what lies before and behind a local copy's base: late answers of the
 * catalog, and our undelivered snapshots.
 *
 * A catalog that loads from a read replica can answer with a state from before a commit that it has
 * confirmed. No single number orders all states, so the evidence is taken in this order:
 *
 *   1. One state has the other in its metadata log.
 *   2. A counter that never goes back is higher in the answer, which is then not older.
 *   3. The time of the last change, which comes from the clocks of all writers. If it is the same,
 *      a lower counter decides.
 */
#include "iceberg/outside/internal.h"

/* Each is 0 where the format version lacks it. */
static const char *const counters[] = {"last-sequence-number", "last-column-id",
									   "last-partition-id", "next-row-id", "format-version"};

static bool
has_higher_counter(const BfIceMetadata *x, const BfIceMetadata *than)
{
	for (size_t i = 0; i < sizeof counters / sizeof counters[0]; i++)
		if (bfi_tree_number(x->json, counters[i]) > bfi_tree_number(than->json, counters[i]))
			return true;
	return false;
}

static bool
has_in_log(const BfIceOutside *x, const BfIceOutside *earlier)
{
	const json_t *log = json_object_get(x->metadata->json, "metadata-log");

	for (size_t i = 0; i < json_array_size(log) && earlier->location[0] != '\0'; i++)
	{
		const char *file =
			json_string_value(json_object_get(json_array_get(log, i), "metadata-file"));

		if (file != NULL && strcmp(file, earlier->location) == 0)
			return true;
	}
	return false;
}

bool
bf_ice_outside_is_stale(const BfIceOutside *outside, const BfIceOutside *base)
{
	const BfIceMetadata *x = outside->metadata, *known = base->metadata;

	if (base->location == NULL || has_in_log(outside, base))
		return false;
	if (has_in_log(base, outside))
		return true;
	if (has_higher_counter(x, known))
		return false;
	return x->last_updated_ms != known->last_updated_ms
			   ? x->last_updated_ms < known->last_updated_ms
			   : has_higher_counter(known, x);
}

BfStatus
bfi_local_undelivered(BfArena *a, const BfIceMetadata *local, const BfIceMetadata *base,
					  const BfIceSnapshot ***out, int32_t *n, BfError *err)
{
	int32_t at = local->snapshots.n;
	int64_t id = local->snapshots.current_id;

	BF_NEW(a, *out, at, err);
	while (id != base->snapshots.current_id)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(local, id);

		BF_DATA(err, s != NULL && at > 0 && !bf_ice_is_foreign(s), -1,
				"main does not descend from snapshot %lld, which the catalog had last",
				(long long) base->snapshots.current_id);
		(*out)[--at] = s;
		id = s->parent_id;
	}
	*out += at;
	*n = local->snapshots.n - at;
	return BF_OK;
}
