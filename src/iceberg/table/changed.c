/*
 * iceberg/table/changed.c: see changed.h.
 */
#include "iceberg/table/changed.h"

#include "base/ascii.h"
#include "base/minmax.h"
#include "base/same_text.h"
#include "iceberg/table/archive.h"
#include "iceberg/table/history.h"

/* Returns the number at the start of the text, or -1 if there is none up to `max`. */
static int64_t
number_of(const char *text, int64_t max)
{
	int64_t number = -1;

	if (text != NULL && max > 0)
		(void) bf_ascii_number(text, strlen(text), max, &number);
	return number;
}

BfIceChanged
bf_ice_changed(const BfIceSnapshot *s)
{
	const char *text = bf_ice_summary(s, BF_ICE_CHANGED);
	const char *comma = text != NULL ? strchr(text, ',') : NULL;
	const int64_t first = number_of(text, s->timestamp_ms);
	const int64_t last = number_of(comma != NULL ? comma + 1 : NULL, s->timestamp_ms);

	if (first < 0 || last < 0)
		return (BfIceChanged){0, s->timestamp_ms};
	return (BfIceChanged){s->timestamp_ms - first, s->timestamp_ms - last};
}

const char *
bf_ice_changed_text(BfArena *a, const BfIceChanged *changed, int64_t ms)
{
	const long long first = BF_MAX(ms - changed->first_ms, 0);

	if (changed->last_ms == 0)
		return bf_arena_printf(a, "%lld", first);
	return bf_arena_printf(a, "%lld,%lld", first, (long long) BF_MAX(ms - changed->last_ms, 0));
}

int64_t
bf_ice_first_change(const BfIceSnapshot *s)
{
	const int64_t first = number_of(bf_ice_summary(s, BF_ICE_CHANGED), s->timestamp_ms);

	if (bf_ice_summary(s, BF_ICE_WRITER) == NULL || bf_ice_is_barrier(s) ||
		bf_same_text(s->operation, "replace"))
		return INT64_MAX;
	if (first >= 0)
		return s->timestamp_ms - first;
	return bf_same_text(bf_ice_summary(s, BF_ICE_ROUTINE), BF_ICE_ROUTINE_STEP) ? INT64_MAX : 0;
}

int64_t
bf_ice_first_thinned_change(const BfIceSnapshot *s)
{
	const int64_t ms = number_of(bf_ice_summary(s, BF_ICE_THINNED_SINCE), INT64_MAX);

	return bf_ice_gap(s).ancestor_id == s->parent_id ? INT64_MAX : BF_MAX(ms, 0);
}
