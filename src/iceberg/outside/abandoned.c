/*
 * iceberg/outside/abandoned.c: snapshots that this database delivered in a history that it has
 * lost.
 *
 * Their coverage counts the entries of that history. A ledger that is older than the first of them
 * is the same in both histories as far as it goes here, because no server appends to a ledger from
 * before its start. The number of any other ledger may have been given twice.
 */
#include "iceberg/outside/internal.h"

#include "base/ascii.h"
#include "base/minmax.h"
#include "base/same_text.h"
#include "base/text.h"
#include "iceberg/table/boundary.h"

/* ---- which snapshots ---- */

int64_t
bfi_summary_number(const BfIceSnapshot *s, const char *key)
{
	const char *text = bf_ice_summary(s, key);
	int64_t number;

	return text != NULL && bf_ascii_integer(text, strlen(text), &number) > 0 ? number : 0;
}

bool
bfi_histories_know(BfiHistories h, int64_t snapshot_id)
{
	return bf_ice_snapshot(h.local, snapshot_id) != NULL ||
		   bf_ice_snapshot(h.base, snapshot_id) != NULL;
}

static bool
is_signed(BfiHistories h, const BfIceSnapshot *s)
{
	return bf_same_text(bf_ice_summary(s, BF_ICE_OUTSIDE_WRITER), h.local->uuid) &&
		   bf_ice_summary(s, BFI_OUTSIDE_COVERED) != NULL;
}

/* An engine's cherry-pick copies no key of ours. */
bool
bfi_is_our_carried(BfiHistories h, const BfIceSnapshot *s)
{
	return is_signed(h, s) && bfi_histories_know(h, bfi_summary_number(s, BFI_OUTSIDE_CARRIED));
}

bool
bfi_is_abandoned(BfiHistories h, const BfIceSnapshot *s)
{
	return is_signed(h, s) && !bfi_histories_know(h, s->id) && !bfi_is_our_carried(h, s);
}

static int64_t
last_abandoned(BfiHistories h)
{
	const int64_t last = bfi_last_delivered_id(h.outside, h.local->uuid);

	return last > 0 && last != bfi_last_delivered_id(h.base, h.local->uuid) &&
				   !bfi_histories_know(h, last)
			   ? last
			   : 0;
}

int64_t
bf_ice_last_abandoned(const BfIceLocalCopy *local, const BfIceMetadata *outside)
{
	return last_abandoned((BfiHistories){local->table.metadata, local->base.metadata, outside});
}

/* ---- their entries ---- */

/* The ancestors of a snapshot, back to one that is known. */
typedef struct Descent
{
	const char *covered;		/* by the newest abandoned one; NULL = there is none */
	int64_t first_ms;			/* the histories had parted by then */
	double n_rows;				/* that abandoned ones have added */
	const BfIceSnapshot *known; /* of the local copy; may be NULL */
} Descent;

/* If the last abandoned snapshot has expired, a property still has its coverage. */
static Descent
descend(BfiHistories h, const BfIceSnapshot *s)
{
	Descent d = {.first_ms = INT64_MAX};
	int64_t id = -1;
	int64_t oldest_ms = INT64_MAX;
	char key[BFI_KEY_BYTES];

	for (int32_t steps = 0;
		 s != NULL && !bfi_histories_know(h, s->id) && steps < h.outside->snapshots.n; steps++)
	{
		if (bfi_is_abandoned(h, s))
		{
			d.covered = d.covered != NULL ? d.covered : bf_ice_summary(s, BFI_OUTSIDE_COVERED);
			d.first_ms = BF_MIN(d.first_ms, s->timestamp_ms);
			if (!bf_same_text(s->operation, "replace"))
				d.n_rows += (double) bfi_summary_number(s, "added-records");
		}
		oldest_ms = s->timestamp_ms;
		id = s->parent_id;
		s = bf_ice_snapshot(h.outside, id);
	}
	d.known = bf_ice_snapshot(h.local, id);
	if (d.covered != NULL || s != NULL || d.known != NULL || last_abandoned(h) == 0 ||
		bf_ice_snapshot(h.outside, last_abandoned(h)) != NULL)
		return d;
	(void) snprintf(key, sizeof key, BFI_OUTSIDE_COVERED_BY "%.40s", h.local->uuid);
	return (Descent){.covered = bf_ice_property(h.outside, key), .first_ms = oldest_ms};
}

/* Adds the entries that the descent covers and the log has to *ours, and counts the new ones. */
static BfStatus
add_common(BfArena *a, const Descent *d, BfIceOwnLog log, BfCoverage *ours, int64_t *n_new,
		   BfError *err)
{
	BfCoverage theirs;

	*n_new = 0;
	BF_TRY(bf_coverage_parse(a, d->covered, strlen(d->covered), &theirs, err));
	for (int32_t i = 0; i < log.n; i++)
	{
		const BfIceOwnLedger *l = &log.ledgers[i];
		const BfRangeSet whole = {1, &(BfRange){0, l->n_entries - 1}};
		BfRangeSet common;
		BfRangeSet more;

		if (l->n_entries <= 0 || l->created_ms > d->first_ms)
			continue;
		BF_TRY(bf_rangeset_intersect(a, &whole, bf_coverage_of(&theirs, l->id), &common, err));
		BF_TRY(bf_rangeset_subtract(a, &common, bf_coverage_of(ours, l->id), &more, err));
		*n_new += bf_rangeset_count(&more);
		if (more.n > 0)
			BF_TRY(bf_coverage_add(a, ours, l->id, &more, ours, err));
	}
	return BF_OK;
}

BfStatus
bfi_cover_abandoned(const BfiMerge *m, const BfIceSnapshot *s, const char **covered, BfError *err)
{
	const Descent d = descend(bfi_merge_histories(m), s);
	BfCoverage ours;
	BfBuffer *text;
	int64_t n_new;

	if (d.covered == NULL)
		return BF_OK;
	BF_TRY(bf_coverage_parse(m->arena, *covered, strlen(*covered), &ours, err));
	BF_TRY(add_common(m->arena, &d, m->how->log, &ours, &n_new, err));
	BF_TRY(bf_buffer_new(m->arena, BF_ICE_JSON_BYTES_MAX, &text, err));
	BF_TRY(bf_coverage_format(&ours, text, err));
	return bf_text_end(text, covered, err);
}

/* A coverage does not say where its whole ledgers end, so the rows are counted too. */
BfStatus
bf_ice_abandoned_are_in_log(BfArena *a, const BfIceLocalCopy *local, const BfIceMetadata *outside,
							BfIceOwnLog log, bool *out, BfError *err)
{
	const BfiHistories h = {local->table.metadata, local->base.metadata, outside};
	const Descent d = descend(h, bf_ice_ref(outside, BF_ICE_BRANCH_MAIN));
	int64_t last_id = 0;
	BfCoverage theirs;
	BfCoverage ours;
	int64_t n_new;

	*out = true;
	if (d.covered == NULL)
		return BF_OK;
	BF_TRY(bf_ice_covered_parquet(a, &local->table, d.known, &ours, err));
	BF_TRY(add_common(a, &d, log, &ours, &n_new, err));
	BF_TRY(bf_coverage_parse(a, d.covered, strlen(d.covered), &theirs, err));
	for (int32_t i = 0; i < log.n; i++)
		if (log.ledgers[i].created_ms <= d.first_ms)
			last_id = BF_MAX(last_id, log.ledgers[i].id);
	*out =
		d.n_rows <= (double) n_new && theirs.whole_below <= BF_MAX(last_id + 1, ours.whole_below);
	for (int32_t i = 0; *out && i < theirs.n; i++)
		*out = bf_rangeset_equal(&theirs.items[i].ranges,
								 bf_coverage_of(&ours, theirs.items[i].ledger_id));
	return BF_OK;
}
