/*
 * iceberg/outside/rebase.c: our undelivered snapshots go on top of the catalog's main.
 *
 * One that still fits there is taken as it is, and any other is replayed (replay.c).
 */
#include "iceberg/outside/internal.h"

#include "iceberg/table/history.h"

/* Java refuses a snapshot that is a minute older than the table's last change. */
#define AGE_MS_MAX 30000

/* `s` = NULL: before main's first snapshot. */
static const char *
covered_by(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	const char *text = s != NULL ? bf_ice_summary(s, BF_ICE_COVERED_PARQUET)
								 : bf_ice_property(m, BF_ICE_LOCAL_REPLACED);

	return text != NULL ? text : "";
}

/* Its parent may have been replayed for an earlier attempt, and then has another list. */
static bool
still_fits(const BfiMerge *m, const BfIceSnapshot *s)
{
	const BfIceMetadata *now = m->table.metadata;
	const BfIceSnapshot *head = bf_ice_ref(now, BF_ICE_BRANCH_MAIN);
	const BfIceSnapshot *parent = bf_ice_snapshot(m->old->metadata, s->parent_id);
	const json_t *json = bfi_local_snapshot_json(m->old->metadata, s);

	if (s->parent_id != now->snapshots.current_id ||
		now->format_version != m->old->metadata->format_version ||
		bf_ice_schema(now, s->schema_id) == NULL ||
		s->timestamp_ms < m->outside->last_updated_ms - AGE_MS_MAX)
		return false;
	if (head != NULL && (parent == NULL || head->manifest_list == NULL ||
						 strcmp(head->manifest_list, parent->manifest_list) != 0))
		return false;
	if (now->format_version == 3 && bfi_tree_number(json, "first-row-id") != now->next_row_id)
		return false;
	return now->format_version == 1 || s->sequence_number > m->outside->last_sequence_number;
}

static BfStatus
take_as_it_is(BfiMerge *m, const BfIceSnapshot *s, BfError *err)
{
	json_t *json = bfi_local_snapshot_json(m->old->metadata, s), *list;

	BF_TRY(bfi_json_child(m->root, "snapshots", true, &list, err));
	BF_TRY(bfi_json_append(list, json_incref(json), err));
	if (m->table.metadata->format_version == 3)
		BF_TRY(bfi_json_set(
			m->root, "next-row-id",
			json_integer(m->table.metadata->next_row_id + bfi_tree_number(json, "added-rows")),
			err));
	return bfi_local_set_main(m->root, s->id, s->timestamp_ms, err);
}

/* The sequence number differs with the other writers' commits that come before the snapshot. A
 * position that was taken before can tell by it. */
static BfStatus
replay(BfiMerge *m, const BfIceSnapshot *s, BfError *err)
{
	const BfIceMetadata *now = m->table.metadata;
	int64_t others = m->outside->last_sequence_number - m->base->last_sequence_number, sequence;

	BF_DATA(
		err,
		!__builtin_add_overflow(now->last_sequence_number + 1, others > 0 ? others : 0, &sequence),
		-1, "sequence numbers exceed 2^63");
	if (strcmp(covered_by(now, bf_ice_ref(now, BF_ICE_BRANCH_MAIN)),
			   covered_by(m->old->metadata, bf_ice_snapshot(m->old->metadata, s->parent_id))) == 0)
		return bfi_merge_replay(m, s, sequence, err);
	if (m->how->mode != BF_ICE_MERGE_FORCE)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"main was set to snapshot %lld, which lacks rows that snapshot %lld builds on",
				(long long) now->snapshots.current_id, (long long) s->id);
	m->how->n_given_up += s->operation == NULL || strcmp(s->operation, "replace") != 0;
	return BF_OK;
}

BfStatus
bfi_merge_rebase(BfiMerge *m, BfError *err)
{
	int64_t last = bfi_last_delivered_id(m->outside, m->old->metadata->uuid);
	const BfIceSnapshot **ours;
	int32_t n, first = 0;

	BF_TRY(bfi_local_undelivered(m->arena, m->old->metadata, m->base, &ours, &n, err));
	for (int32_t i = 0; i < n; i++)
		if (ours[i]->id == last || bf_ice_snapshot(m->outside, ours[i]->id) != NULL)
			first = i + 1;
	/* The snapshots that were left out came after all of these. */
	for (int32_t i = m->how->later_id != 0 ? n : first; i < n; i++)
	{
		bool gives_up = m->lost_definitions || m->how->discard, is_lost = false;

		BF_TRY(bfi_merge_parse(m, err));
		/* The merge before a request has looked at the files. */
		if (!gives_up && !m->how->is_result)
			BF_TRY(bfi_local_is_lost(m->arena, m->old, ours[i], m->table.metadata, &is_lost, err));
		if (is_lost)
		{
			m->how->withdrawn = ours + i;
			m->how->n_withdrawn = n - i;
			break;
		}
		if (gives_up)
			m->how->n_given_up++;
		else if (still_fits(m, ours[i]))
			BF_TRY(take_as_it_is(m, ours[i], err));
		else
			BF_TRY(replay(m, ours[i], err));
	}
	return BF_OK;
}
