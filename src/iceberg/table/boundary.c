/*
 * iceberg/table/boundary.c: see boundary.h.
 */
#include "iceberg/table/boundary.h"

#include "base/ascii.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/checkpoints.h"
#include "iceberg/table/internal.h"
#include "iceberg/table/history.h"

#define OUR_PROPERTIES "bifang."

static const char *
or_nothing(const char *text)
{
	return text != NULL ? text : "";
}

const char *
bf_ice_covered_without_main(const BfIceMetadata *m)
{
	const char *key = bf_ice_is_local_copy(m) ? BF_ICE_LOCAL_REPLACED : BF_ICE_COVERED_PARQUET;

	return m->snapshots.current_id == -1 ? or_nothing(bf_ice_property(m, key)) : "";
}

/* Some engines strike out parents that expire. Version 1 has no sequence numbers to tell by. */
static bool
is_first(const BfIceSnapshot *s)
{
	const char *total = bf_ice_summary(s, "total-records");
	const char *added = bf_ice_summary(s, "added-records");

	if (s->parent_id != -1 || s->sequence_number > 1)
		return false;
	return s->sequence_number == 1 || total == NULL ||
		   strcmp(total, added != NULL ? added : "0") == 0;
}

/* `known`, NULL or by index of snapshot, shortens the way. *teller = NULL: the property. */
static BfStatus
find_text(const BfIceMetadata *m, const BfIceSnapshot *head, const char *const *known,
		  const char **text, const BfIceSnapshot **teller, BfError *err)
{
	int32_t steps = 0;

	for (const BfIceSnapshot *s = head; (*teller = s) != NULL; s = bf_ice_snapshot(m, s->parent_id))
	{
		*text = bf_ice_summary(s, BF_ICE_COVERED_PARQUET);
		if (*text == NULL && known != NULL)
			*text = known[s - m->snapshots.all];
		if (*text == NULL && is_first(s))
			*text = ""; /* nothing was before it */
		if (*text != NULL)
			return BF_OK;
		if (++steps > m->snapshots.n)
			BF_FAIL(err, BF_ERR_CORRUPT, "snapshots: the parents of %lld go round in a circle",
					(long long) head->id);
	}
	*text = head != NULL ? or_nothing(bf_ice_property(m, BF_ICE_COVERED_PARQUET))
						 : bf_ice_covered_without_main(m);
	return BF_OK;
}

/* Of each snapshot; parents mostly stand before their children. */
static BfStatus
all_texts(BfArena *a, const BfIceMetadata *m, const char ***out, BfError *err)
{
	BF_NEW(a, *out, m->snapshots.n, err);
	for (int32_t i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *teller;
		const char *text;

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(find_text(m, &m->snapshots.all[i], *out, &text, &teller, err));
		BF_ASSERT(text != NULL);
		(*out)[i] = text;
	}
	return BF_OK;
}

BfStatus
bf_ice_covered_parquet(BfArena *a, const BfIceTable *t, const BfIceSnapshot *head, BfCoverage *out,
					   BfError *err)
{
	const BfIceSnapshot *teller;
	const char *text;
	char inner[BF_ERROR_TEXT_MAX];
	BfStatus status;

	BF_TRY(find_text(t->metadata, head, NULL, &text, &teller, err));
	status = bf_coverage_parse(a, text, strlen(text), out, err);
	if (status == BF_OK && (head != NULL || t->metadata->snapshots.current_id == -1))
		bf_coverage_raise(out, bf_ice_released(t->metadata));
	if (status != BF_ERR_CORRUPT)
		return status;
	memcpy(inner, err->text, sizeof inner);
	if (teller != NULL)
		BF_FAIL_AT(err, BF_ERR_CORRUPT, err->offset,
				   BF_ICE_COVERED_PARQUET " of snapshot %lld: %.300s", (long long) teller->id,
				   inner);
	BF_FAIL_AT(err, BF_ERR_CORRUPT, err->offset,
			   "table property " BF_ICE_COVERED_PARQUET ": %.300s", inner);
}

/* ---- rule 1 ---- */

static BfStatus
stamp(json_t *snapshots, size_t i, const char *text, BfError *err)
{
	json_t *snapshot, *summary;

	BF_TRY(bfi_metadata_unshare(snapshots, i, &snapshot, err));
	BF_TRY(bfi_json_child(snapshot, "summary", false, &summary, err));
	/* Readers ask for one. */
	if (json_object_get(summary, "operation") == NULL)
		BF_TRY(bfi_json_set(summary, "operation", json_string("overwrite"), err));
	return bfi_json_set(summary, BF_ICE_COVERED_PARQUET, json_string(text), err);
}

BfStatus
bfi_commit_keep_boundary(BfArena *a, const BfIceMetadata *m, const json_t *root, BfError *err)
{
	json_t *snapshots = json_object_get(root, "snapshots");
	const char *property = json_string_value(
		json_object_get(json_object_get(root, "properties"), BF_ICE_COVERED_PARQUET));
	const char **texts;

	BF_TRY(all_texts(a, m, &texts, err));
	for (size_t i = 0; i < json_array_size(snapshots); i++)
	{
		json_t *json = json_array_get(snapshots, i);
		const BfIceSnapshot *s;
		int64_t id;

		if (json_object_get(json_object_get(json, "summary"), BF_ICE_COVERED_PARQUET) != NULL)
			continue;
		BF_TRY(bfi_json_get_i64(json, "snapshots", "snapshot-id", true, &id, err));
		s = bf_ice_snapshot(m, id);
		/* One of this commit lacks the key where it covers nothing, which its parent may not say.
		 */
		if (s == NULL && property != NULL)
			BF_TRY(stamp(snapshots, i, "", err));
		else if (s != NULL && strcmp(texts[s - m->snapshots.all], or_nothing(property)) != 0)
			BF_TRY(stamp(snapshots, i, texts[s - m->snapshots.all], err));
	}
	return BF_OK;
}

/* ---- rule 2 ---- */

static BfStatus
check_properties(const BfIceMetadata *old, const BfIceMetadata *next, BfError *err)
{
	for (int32_t i = 0; i < old->properties.n; i++)
	{
		const char *key = old->properties.keys[i];

		if (strncmp(key, OUR_PROPERTIES, strlen(OUR_PROPERTIES)) == 0 &&
			strcmp(old->properties.values[i], or_nothing(bf_ice_property(next, key))) != 0)
			BF_FAIL(err, BF_ERR_CONFLICT, "it changes the property \"%.100s\"", key);
	}
	return BF_OK;
}

/* The branch may be dropped: what it named is live then, until the next commit. */
static BfStatus
check_refs(const BfIceMetadata *old, const BfIceMetadata *next, BfError *err)
{
	const BfIceSnapshot *head = bf_ice_ref(next, BF_ICE_BRANCH_MAIN);
	int64_t branch = bf_ice_head_id(next, BF_ICE_BRANCH_BIFANG);

	if (branch != -1 && branch != bf_ice_head_id(old, BF_ICE_BRANCH_BIFANG))
		BF_FAIL(err, BF_ERR_CONFLICT,
				"it moves branch \"" BF_ICE_BRANCH_BIFANG "\" to snapshot %lld",
				(long long) branch);
	if (head != NULL && head->id != bf_ice_head_id(old, BF_ICE_BRANCH_MAIN) &&
		bf_ice_summary(head, BF_ICE_COVERED) != NULL)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"it moves main to snapshot %lld, which is of branch \"" BF_ICE_BRANCH_BIFANG "\"",
				(long long) head->id);
	return BF_OK;
}

/* Without the tag, an engine's expiry can delete data files that are in use (history.h). */
static BfStatus
check_thinned_tag(const BfIceMetadata *old, const BfIceMetadata *next, BfError *err)
{
	if (bf_ice_ref(old, BF_ICE_THINNED_TAG) == NULL || bf_ice_ref(next, BF_ICE_THINNED_TAG) != NULL)
		return BF_OK;
	for (int32_t i = 0; i < next->snapshots.n; i++)
		if (bf_ice_summary(&next->snapshots.all[i], BF_ICE_THINNED) != NULL &&
			bf_ice_summary(&next->snapshots.all[i], BF_ICE_COVERED) == NULL)
		{
			(void) bf_error(err, BF_ERR_CONFLICT, "it drops tag \"" BF_ICE_THINNED_TAG "\"");
			err->hint = "Keep the tag. If it has passed history.expire.max-ref-age-ms, expire the "
						"snapshots with bifang.expire().";
			return BF_ERR_CONFLICT;
		}
	return BF_OK;
}

/* A cherry-pick copies files without the key that says whose rows they have. */
static BfStatus
check_source(const BfIceMetadata *old, const BfIceSnapshot *s, BfError *err)
{
	const char *text = or_nothing(bf_ice_summary(s, "source-snapshot-id"));
	int64_t id;
	const BfIceSnapshot *source =
		bf_ascii_number(text, strlen(text), INT64_MAX, &id) > 0 ? bf_ice_snapshot(old, id) : NULL;

	if (source != NULL && (bf_ice_summary(source, BF_ICE_WRITER) != NULL ||
						   bf_ice_summary(source, BF_ICE_COVERED) != NULL))
		BF_FAIL(err, BF_ERR_CONFLICT, "snapshot %lld is a copy of %lld, whose rows are in the log",
				(long long) s->id, (long long) id);
	return BF_OK;
}

/* A snapshot that counts as the table's first covers nothing, so flushed rows would come back. */
static BfStatus
check_first(const BfIceMetadata *old, const BfIceSnapshot *s, BfError *err)
{
	if (*or_nothing(bf_ice_property(old, BF_ICE_COVERED_PARQUET)) == '\0')
		return BF_OK;
	(void) bf_error(err, BF_ERR_CONFLICT,
					"snapshot %lld replaces the table's rows, but has no sequence number above 1",
					(long long) s->id);
	err->hint = "Repeat the statement. First upgrade a table of format version 1 to version 2.";
	return BF_ERR_CONFLICT;
}

BfStatus
bf_ice_check_successor(BfArena *a, const BfIceMetadata *old, const BfIceMetadata *next,
					   BfError *err)
{
	const char **before, **after;

	BF_TRY(check_properties(old, next, err));
	BF_TRY(check_refs(old, next, err));
	BF_TRY(check_thinned_tag(old, next, err));
	BF_TRY(all_texts(a, old, &before, err));
	BF_TRY(all_texts(a, next, &after, err));
	for (int32_t i = 0; i < next->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &next->snapshots.all[i];
		const BfIceSnapshot *was = bf_ice_snapshot(old, s->id);

		if (was == NULL)
			BF_TRY(check_source(old, s, err));
		if (was == NULL && s->sequence_number > old->last_sequence_number)
			BF_TRY(bf_ice_check_checkpoint(a, old, s, err));
		if (was == NULL && is_first(s) && *after[i] == '\0')
			BF_TRY(check_first(old, s, err));
		if (was == NULL && bf_ice_summary(s, BF_ICE_COVERED_PARQUET) == NULL)
			was = bf_ice_snapshot(old, s->parent_id);
		if (was != NULL && strcmp(before[was - old->snapshots.all], after[i]) != 0)
			BF_FAIL(err, BF_ERR_CONFLICT,
					"it expires what tells which rows of the log snapshot %lld has",
					(long long) s->id);
	}
	return BF_OK;
}
