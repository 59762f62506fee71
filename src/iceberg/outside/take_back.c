/*
 * iceberg/outside/take_back.c: main goes back behind abandoned snapshots.
 *
 * Such snapshots can have rows and deletes of transactions that the database has lost. Without them
 * the table agrees with the log, the keys, a feed's offsets and all other tables again, and the
 * next flush writes what is left of their changes. Other engines see a rollback and cherry-picks:
 *
 *   kept --- abandoned --- append --- compaction      main as it was
 *        \-- append, carried                          main as it will be
 *
 * One request does all of it, so no append can get lost in between. A compaction changes no row,
 * and is left behind. Another engine's delete may depend on abandoned files, and is a conflict.
 */
#include "iceberg/outside/internal.h"

#include "base/same_text.h"
#include "iceberg/table/history.h"

#define CANNOT \
	"snapshot %lld was committed by a copy of this database, or before it was restored, and "

typedef struct Line
{
	const BfIceSnapshot **left; /* the snapshots that leave main, newest first */
	int32_t n_left;
	int64_t kept_id; /* -1 = main had no snapshot before */
	int64_t last_id; /* our last snapshot that stays; 0 = none */
} Line;

/* Having no parent does not prove it, since some engines strike out parents that expire. */
static bool
is_first(const BfiMerge *m, const BfIceSnapshot *s)
{
	return s->parent_id == -1 && m->base->snapshots.current_id == -1 && !bf_ice_removes_files(s) &&
		   bfi_summary_number(s, "total-records") == bfi_summary_number(s, "added-records");
}

/* An expired snapshot between the known ones and the head could be an abandoned one. */
static BfStatus
find_line(const BfiMerge *m, Line *line, BfError *err)
{
	const BfiHistories h = bfi_merge_histories(m);
	const int64_t last = bfi_last_delivered_id(m->base, h.local->uuid);
	int64_t id = m->outside->snapshots.current_id;
	int32_t n = 0;

	BF_NEW(m->arena, line->left, m->outside->snapshots.n, err);
	while (!bfi_histories_know(h, id) && bf_ice_snapshot(m->outside, id) != NULL &&
		   n < m->outside->snapshots.n)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m->outside, id);

		line->left[n++] = s;
		id = s->parent_id;
		if (bfi_is_abandoned(h, s))
		{
			line->n_left = n;
			line->kept_id = id;
		}
	}
	if (line->n_left == 0 || !(bfi_histories_know(h, id) || is_first(m, line->left[n - 1])) ||
		(line->kept_id != -1 && bf_ice_snapshot(m->outside, line->kept_id) == NULL))
		BF_FAIL(err, BF_ERR_CONFLICT, CANNOT "the snapshots before it have expired",
				(long long) m->how->later_id);
	line->last_id = id != -1 && bf_ice_snapshot(m->base, id) == NULL ? id : last > 0 ? last : 0;
	return BF_OK;
}

/* Gives the new snapshot the keys of the old one, such as Flink's checkpoint. source-snapshot-id
 * keeps Java's expiry from deleting the files with the old snapshot. */
static BfStatus
describe_carried(const BfIceSnapshot *s, json_t *snapshot, BfError *err)
{
	json_t *summary = json_object_get(snapshot, "summary");

	json_object_del(summary, BF_ICE_WRITER);
	BF_TRY(bfi_commit_set_count(summary, BFI_OUTSIDE_CARRIED, s->id, err));
	for (int32_t i = 0; i < s->n_summary; i++)
		if (!bf_ice_key_is_ours(s->summary_keys[i]) &&
			strncmp(s->summary_keys[i], "total-", strlen("total-")) != 0)
			BF_TRY(
				bfi_json_set(summary, s->summary_keys[i], json_string(s->summary_values[i]), err));
	return bfi_commit_set_count(summary, "source-snapshot-id", s->id, err);
}

static BfStatus
carry(BfiMerge *m, const BfIceSnapshot *s, json_t *updates, BfError *err)
{
	const json_t *list;
	json_t *snapshot;
	json_t *summary;
	json_t *value;
	const char *key;
	void *next;

	BF_TRY(bfi_merge_parse(m, err));
	BF_TRY(bfi_merge_append_again(m, s->id, err));
	list = json_object_get(m->root, "snapshots");
	snapshot = json_array_get(list, json_array_size(list) - 1);
	BF_TRY(describe_carried(s, snapshot, err));
	snapshot = json_deep_copy(snapshot);
	BF_TRY(bfi_json_append(
		updates, json_pack("{s:s, s:o}", "action", "add-snapshot", "snapshot", snapshot), err));
	summary = json_object_get(snapshot, "summary");
	json_object_foreach_safe(summary, next, key, value)
	{
		if (bf_ice_key_is_ours(key))
			json_object_del(summary, key);
	}
	return bfi_json_set(snapshot, "schema-id",
						json_integer(bf_ice_current_schema(m->outside)->schema_id), err);
}

static BfStatus
carry_appends(BfiMerge *m, const Line *line, json_t *updates, BfError *err)
{
	for (int32_t i = line->n_left; i-- > 0;)
	{
		const BfIceSnapshot *s = line->left[i];

		if (bfi_is_abandoned(bfi_merge_histories(m), s) || bf_same_text(s->operation, "replace"))
			continue;
		if (!bf_same_text(s->operation, "append") ||
			m->old->metadata->format_version > m->outside->format_version)
			BF_FAIL(err, BF_ERR_CONFLICT, CANNOT "snapshot %lld has changed rows since",
					(long long) m->how->later_id, (long long) s->id);
		BF_TRY(carry(m, s, updates, err));
	}
	return BF_OK;
}

/* Sets main, and corrects the properties that tell of our last snapshot. */
static BfStatus
put_head(const BfiMerge *m, const Line *line, json_t *updates, BfError *err)
{
	const int64_t head = bfi_tree_number(m->root, "current-snapshot-id");
	const char *uuid = m->old->metadata->uuid;
	char key[BFI_KEY_BYTES];
	json_t *properties;

	BF_TRY(head != -1 ? bfi_request_set_main(updates, m->outside->json, head, err)
					  : bfi_json_append(updates,
										json_pack("{s:s, s:s}", "action", "remove-snapshot-ref",
												  "ref-name", BF_ICE_BRANCH_MAIN),
										err));
	(void) snprintf(key, sizeof key, BFI_OUTSIDE_COVERED_BY "%.40s", uuid);
	if (bf_ice_property(m->outside, key) != NULL)
		BF_TRY(bfi_json_append(
			updates, json_pack("{s:s, s:[s]}", "action", "remove-properties", "removals", key),
			err));
	properties = json_pack("{}");
	BF_TRY(bfi_json_append(
		updates, json_pack("{s:s, s:o}", "action", "set-properties", "updates", properties), err));
	(void) snprintf(key, sizeof key, BFI_OUTSIDE_LAST "%.40s", uuid);
	return bfi_commit_set_count(properties, key, line->last_id, err);
}

BfStatus
bfi_merge_take_back(BfiMerge *m, BfError *err)
{
	json_t *body = json_pack("{s:[{s:s, s:s}, {s:s, s:s, s:I}], s:[]}", "requirements", "type",
							 "assert-table-uuid", "uuid", m->outside->uuid, "type",
							 "assert-ref-snapshot-id", "ref", BF_ICE_BRANCH_MAIN, "snapshot-id",
							 (json_int_t) m->outside->snapshots.current_id, "updates");
	json_t *updates = json_object_get(body, "updates");
	Line line = {0};

	BF_TRY(bfi_json_own(m->arena, body, err));
	BF_TRY(find_line(m, &line, err));
	BF_TRY(bfi_local_set_main(m->root, line.kept_id, -1, err));
	if (line.kept_id == -1)
		json_object_del(json_object_get(m->root, "refs"), BF_ICE_BRANCH_MAIN);
	BF_TRY(carry_appends(m, &line, updates, err));
	BF_TRY(put_head(m, &line, updates, err));
	m->how->later_id = 0;
	return bfi_json_text(m->arena, body, &m->how->take_back, err);
}
