/*
 * iceberg/table/commit_rate.c: see commit_rate.h.
 */
#include "iceberg/table/commit_rate.h"

#include "iceberg/table/history.h"
#include "iceberg/table/internal.h"

/* Times are whatever the file says, and their difference may not fit. */
static bool
is_within(int64_t earlier_ms, int64_t later_ms, int64_t span_ms)
{
	return (double) later_ms - (double) earlier_ms < (double) span_ms;
}

static bool
adds_rows(const BfIceSnapshot *s)
{
	const char *added = bf_ice_summary(s, "added-data-files");

	return added != NULL && strcmp(added, "0") != 0 && s->operation != NULL &&
		   strcmp(s->operation, "replace") != 0;
}

const BfIceSnapshot *
bf_ice_nth_addition(const BfIceMetadata *m, int32_t n)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);

	for (int32_t steps = 0; s != NULL && steps < m->snapshots.n; steps++, s = bf_ice_ancestor(m, s))
		if (adds_rows(s) && --n == 0)
			return s;
	return NULL;
}

static bool
has_mark(const BfIceSnapshot *s, const char *mark)
{
	const char *own = bf_ice_summary(s, BF_ICE_ROUTINE);

	return own != NULL && strcmp(own, mark) == 0;
}

BfIceEngineRun
bf_ice_engine_run(const BfIceMetadata *m, int64_t pause_ms)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	BfIceEngineRun run = {.oldest = s, .newest = s};

	for (int32_t steps = 0; s != NULL && steps < m->snapshots.n; steps++, s = bf_ice_ancestor(m, s))
	{
		const bool is_for_load = has_mark(s, BF_ICE_ROUTINE_LOAD);

		if (has_mark(s, BF_ICE_ROUTINE_STEP))
			continue;
		if ((!is_for_load && bf_ice_summary(s, BF_ICE_WRITER) != NULL) ||
			!is_within(s->timestamp_ms, run.oldest->timestamp_ms, pause_ms))
			break;
		run.n++;
		run.oldest = s;
		run.has_load |= is_for_load;
	}
	return run;
}
