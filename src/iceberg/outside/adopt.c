/*
 * iceberg/outside/adopt.c: the catalog's snapshots become the local copy's.
 *
 * Each gets its coverage when it is first seen, and keeps it. Another writer's snapshot covers what
 * its parent does. If the parent has expired unseen, it covers what our last earlier snapshot does:
 * a rollback in between cannot be told from a delete of those rows. So a merge that sees a rollback
 * leaves a note beside the base (note.c), which outlasts the merge's failure and the expiry.
 */
#include "iceberg/outside/internal.h"

#include "base/ascii.h"
#include "iceberg/spec/identifier.h"
#include "iceberg/table/fork.h"
#include "iceberg/table/history.h"

#define ACCEPTED "accepted" /* as the value of BF_ICE_FOREIGN: it was a conflict once */
#define LACKS_CHANGES \
	"main was set to snapshot %lld, which lacks the deletes and updates of snapshot %lld"

typedef struct Adoption
{
	BfiMerge *m;
	const BfIceMetadata *old;
	const char **covered; /* by index in the catalog's snapshots; NULL = not known yet */
	bool *accepted;		  /* likewise */
	const char *noted; /* main's coverage after a rollback whose traces have expired; NULL = none */
} Adoption;

static const char *
covered_by(const BfIceSnapshot *known)
{
	const char *text = bf_ice_summary(known, BF_ICE_COVERED_PARQUET);

	return text != NULL ? text : "";
}

static bool
has_our_uuid(const Adoption *x, const BfIceSnapshot *s)
{
	const char *uuid = bf_ice_summary(s, BF_ICE_OUTSIDE_WRITER);

	return uuid != NULL && strcmp(uuid, x->old->uuid) == 0;
}

/* The local copy has expired it, and the catalog has not been told yet. */
static bool
is_our_expired(const Adoption *x, const BfIceSnapshot *s)
{
	return has_our_uuid(x, s) && bf_ice_snapshot(x->old, s->id) == NULL &&
		   bf_ice_snapshot(x->m->base, s->id) != NULL &&
		   bf_ice_summary(s, BFI_OUTSIDE_COVERED) != NULL;
}

static bool
is_our_carried(const Adoption *x, const BfIceSnapshot *s)
{
	return bfi_is_our_carried(bfi_merge_histories(x->m), s);
}

/* ---- coverage ---- */

/* The last snapshot that the local copy knows to have been the head of the catalog's main. */
static const BfIceSnapshot *
former_head(const Adoption *x)
{
	int64_t last = bfi_last_delivered_id(x->m->outside, x->old->uuid);
	bool is_new = last != bfi_last_delivered_id(x->m->base, x->old->uuid);
	const BfIceSnapshot *known = is_new ? bf_ice_snapshot(x->old, last) : NULL;

	return known != NULL ? known : bf_ice_snapshot(x->old, x->m->base->snapshots.current_id);
}

/* Of a snapshot whose ancestors are unknown. */
static const char *
covered_before(const Adoption *x, const BfIceSnapshot *s)
{
	const BfIceSnapshot *known = former_head(x);

	if (x->noted != NULL && (s->id == x->m->outside->snapshots.current_id ||
							 s->sequence_number > x->m->base->last_sequence_number))
		return x->noted;
	if (known == NULL && x->m->replaced != NULL)
		return x->m->replaced;
	for (int32_t steps = 0; known != NULL && steps < x->old->snapshots.n; steps++)
	{
		if (s->id == x->m->outside->snapshots.current_id || s->sequence_number == 0 ||
			known->sequence_number < s->sequence_number)
			return covered_by(known);
		known = bf_ice_snapshot(x->old, known->parent_id);
	}
	return "";
}

/* An engine that replaces the table removes main, and the rows that main had are gone. */
static const char *
covered_when_replaced(const Adoption *x)
{
	if (x->m->removed_head == NULL)
		return bf_ice_property(x->old, BF_ICE_LOCAL_REPLACED);
	return x->noted != NULL ? x->noted : covered_by(x->m->removed_head);
}

static const char *
find_covered(const Adoption *x, const BfIceSnapshot *s)
{
	const BfIceMetadata *outside = x->m->outside;

	for (int32_t steps = 0; steps <= outside->snapshots.n; steps++)
	{
		const BfIceSnapshot *known = bf_ice_snapshot(x->old, s->id);
		const BfIceSnapshot *parent = bf_ice_snapshot(outside, s->parent_id);

		if (x->covered[s - outside->snapshots.all] != NULL)
			return x->covered[s - outside->snapshots.all];
		if (known == NULL && (is_our_expired(x, s) || is_our_carried(x, s)))
			return bf_ice_summary(s, BFI_OUTSIDE_COVERED);
		if (known == NULL && parent == NULL)
			known = bf_ice_snapshot(x->old, s->parent_id);
		if (known != NULL)
			return covered_by(known);
		if (parent == NULL)
			break;
		s = parent;
	}
	return covered_before(x, s);
}

/* ---- snapshots that must not be on main ---- */

static bool
needs_validation(const Adoption *x, const BfIceSnapshot *s)
{
	const BfIceSnapshot *known = bf_ice_snapshot(x->old, s->id);
	const char *foreign = known != NULL ? bf_ice_summary(known, BF_ICE_FOREIGN) : NULL;

	if (known == NULL)
		return bf_ice_snapshot(x->m->base, s->id) == NULL && !is_our_carried(x, s);
	return foreign != NULL && strcmp(foreign, ACCEPTED) != 0;
}

/* The snapshot of ours that it is a cherry-pick of; NULL = none. */
static const BfIceSnapshot *
source_of(const Adoption *x, const BfIceSnapshot *s)
{
	const char *text = bf_ice_summary(s, "source-snapshot-id");
	const BfIceSnapshot *source = NULL;
	int64_t id;

	if (text != NULL && bf_ascii_number(text, strlen(text), INT64_MAX, &id) > 0)
		source = bf_ice_snapshot(x->old, id);
	return source != NULL && !bf_ice_is_foreign(source) ? source : NULL;
}

static BfStatus
refuse_later(int64_t id, BfError *err)
{
	BF_FAIL(err, BF_ERR_CONFLICT,
			"snapshot %lld was committed by a copy of this database, or before it was restored",
			(long long) id);
}

/* *head: the head of main without the snapshots that the local copy made later. */
static BfStatus
validate_main(Adoption *x, int64_t *head, BfError *err)
{
	const BfIceMetadata *outside = x->m->outside;
	const BfIceSnapshot *s = bf_ice_ref(outside, BF_ICE_BRANCH_MAIN);
	BfIceMerge *how = x->m->how;

	*head = outside->snapshots.current_id;
	for (int32_t steps = 0;
		 s != NULL && s->id != x->m->base->snapshots.current_id && steps < outside->snapshots.n;
		 steps++, s = bf_ice_snapshot(outside, s->parent_id))
	{
		const BfIceSnapshot *source = source_of(x, s);

		if (!needs_validation(x, s) || (!has_our_uuid(x, s) && source == NULL))
			continue;
		if (how->mode == BF_ICE_MERGE_FORCE)
			x->accepted[s - outside->snapshots.all] = true;
		else if (source != NULL)
			BF_FAIL(err, BF_ERR_CONFLICT,
					"snapshot %lld is a copy of snapshot %lld, whose rows are in the log",
					(long long) s->id, (long long) source->id);
		else if (how->mode == BF_ICE_MERGE_SYNC || bf_ice_snapshot(x->old, s->id) != NULL)
			return refuse_later(s->id, err);
		else
		{
			how->later_id = s->id;
			*head = s->parent_id;
		}
	}
	how->unchanged = how->later_id != 0 && bf_ice_snapshot(outside, *head) == NULL;
	return BF_OK;
}

/* A later snapshot of ours that the catalog does not show may still be an ancestor of main. One
 * that it shows beside main was rolled back, unless the table has been replaced since. */
static BfStatus
validate_last(const Adoption *x, BfError *err)
{
	const BfIceMetadata *outside = x->m->outside;
	BfIceMerge *how = x->m->how;
	int64_t last = bfi_last_delivered_id(outside, x->old->uuid);
	BfIceFork fork;

	if (last <= 0 || last == bfi_last_delivered_id(x->m->base, x->old->uuid) ||
		bf_ice_snapshot(x->old, last) != NULL || how->mode == BF_ICE_MERGE_FORCE)
		return BF_OK;
	BF_TRY(bf_ice_fork(x->m->arena, x->old, former_head(x), outside, &fork, err));
	if (bf_ice_snapshot(outside, last) != NULL && outside->snapshots.current_id != -1 &&
		(how->later_id != 0 || fork.move != BF_ICE_MOVE_UNKNOWN))
		return BF_OK;
	if (how->mode == BF_ICE_MERGE_SYNC)
		return refuse_later(last, err);
	how->later_id = last;
	how->unchanged = true;
	return BF_OK;
}

/* Main can go back to the history from before a replacement. It then lacks what came later there,
 * and its keys may have been used again. */
static BfStatus
validate_return(const Adoption *x, BfError *err)
{
	const char *text = bf_ice_property(x->old, BF_ICE_LOCAL_REPLACED_HEAD);
	const BfIceSnapshot *removed = NULL;
	const long long head = x->m->outside->snapshots.current_id;
	BfIceFork fork;
	int64_t id;

	if (text != NULL && bf_ascii_integer(text, strlen(text), &id) > 0)
		removed = bf_ice_snapshot(x->old, id);
	if (removed == NULL)
		return BF_OK;
	BF_TRY(bf_ice_fork(x->m->arena, x->old, removed, x->m->outside, &fork, err));
	if (fork.publisher != NULL)
		BF_FAIL(err, BF_ERR_CONFLICT, LACKS_CHANGES, head, (long long) fork.publisher->id);
	if (fork.move != BF_ICE_MOVE_UNKNOWN && bf_ice_identifier(x->old).n > 0)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"main was set to snapshot %lld, whose keys may have been used again since the "
				"table was "
				"replaced",
				head);
	return BF_OK;
}

/* A rollback takes back our deletes, while the new versions of updated rows return from the log. */
static BfStatus
validate_rollback(Adoption *x, BfError *err)
{
	const BfiMerge *m = x->m;
	const BfIceSnapshot *head = bf_ice_ref(m->outside, BF_ICE_BRANCH_MAIN);
	const BfIceSnapshot *from = former_head(x);
	BfIceFork fork;

	BF_TRY(bf_ice_fork(m->arena, x->old, from, m->outside, &fork, err));
	/* One that the base lacks has just been delivered. */
	if (fork.returned != NULL && bf_ice_snapshot(m->base, fork.returned->id) != NULL)
		m->how->returned = fork.returned;
	if (fork.move == BF_ICE_MOVE_UNKNOWN)
		BF_TRY(bfi_read_rollback_marker(m->arena, m->old, &x->noted, err));
	if (fork.move == BF_ICE_MOVE_BACK && m->how->may_note)
		BF_TRY(bfi_write_rollback_marker(m->arena, m->old, find_covered(x, head), err));
	if (m->how->mode == BF_ICE_MERGE_FORCE)
		return BF_OK;
	if (x->noted != NULL)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"main was set back from snapshot %lld, and the snapshots since then have expired",
				(long long) from->id);
	if (fork.publisher != NULL || (fork.incomplete && bf_ice_identifier(x->old).n > 0))
		BF_FAIL(err, BF_ERR_CONFLICT, LACKS_CHANGES, (long long) head->id,
				(long long) (fork.publisher != NULL ? fork.publisher : from)->id);
	return from == NULL || fork.incomplete ? validate_return(x, err) : BF_OK;
}

/* ---- summaries ---- */

static BfStatus
adopt_summary(const Adoption *x, int32_t i, json_t *summary, BfError *err)
{
	const BfIceSnapshot *s = &x->m->outside->snapshots.all[i];
	const BfIceSnapshot *known = bf_ice_snapshot(x->old, s->id);
	const char *covered = x->covered[i];

	for (int32_t k = 0; k < s->n_summary; k++)
		if (bf_ice_key_is_ours(s->summary_keys[k]))
			json_object_del(summary, s->summary_keys[k]);
	for (int32_t k = 0; known != NULL && k < known->n_summary; k++)
		if (bf_ice_key_is_ours(known->summary_keys[k]))
			BF_TRY(bfi_json_set(summary, known->summary_keys[k],
								json_string(known->summary_values[k]), err));
	if (is_our_expired(x, s) || is_our_carried(x, s))
		BF_TRY(bfi_json_set(summary, BF_ICE_WRITER, json_string("bifang_fdw"), err));
	else if (known == NULL || x->accepted[i])
		BF_TRY(bfi_json_set(summary, BF_ICE_FOREIGN,
							json_string(x->accepted[i] ? ACCEPTED : "true"), err));
	if (known == NULL && x->m->how->mode == BF_ICE_MERGE_FORCE)
		BF_TRY(bfi_cover_abandoned(x->m, s, &covered, err));
	return bfi_json_set(summary, BF_ICE_COVERED_PARQUET, json_string(covered), err);
}

/* A table in the catalog of another database may show that database's branch, which is left out. */
static BfStatus
adopt_all(Adoption *x, BfError *err)
{
	const BfIceMetadata *outside = x->m->outside;
	json_t *root = x->m->root, *logical = json_pack("{}"), *summary;

	BF_TRY(bfi_json_own(x->m->arena, logical, err));
	for (int32_t i = 0; i < outside->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &outside->snapshots.all[i];

		BF_TRY(bf_check_cancel(bf_arena_host(x->m->arena), err));
		x->covered[i] = find_covered(x, s);
		if (bf_ice_is_of_bifang(s) && s->id != outside->snapshots.current_id)
			BF_TRY(bfi_tree_add_id(logical, s->id, err));
		BF_TRY(bfi_json_child(json_array_get(json_object_get(root, "snapshots"), (size_t) i),
							  "summary", false, &summary, err));
		BF_TRY(adopt_summary(x, i, summary, err));
	}
	json_object_del(json_object_get(root, "refs"), BF_ICE_BRANCH_BIFANG);
	return bfi_tree_remove_snapshots(x->m->arena, root, logical, err);
}

BfStatus
bfi_merge_adopt(BfiMerge *m, BfError *err)
{
	Adoption x = {.m = m, .old = m->old->metadata};
	int64_t head;

	BF_NEW(m->arena, x.covered, m->outside->snapshots.n, err);
	BF_NEW(m->arena, x.accepted, m->outside->snapshots.n, err);
	BF_TRY(validate_main(&x, &head, err));
	BF_TRY(validate_last(&x, err));
	BF_TRY(validate_rollback(&x, err));
	m->how->unchanged &= !m->how->takes_back;
	if (m->how->unchanged)
		return BF_OK;
	m->removed_head = m->outside->snapshots.current_id == -1 ? former_head(&x) : NULL;
	m->replaced = covered_when_replaced(&x);
	BF_TRY(adopt_all(&x, err));
	return m->how->later_id != 0 && !m->how->takes_back ? bfi_local_set_main(m->root, head, -1, err)
														: BF_OK;
}
