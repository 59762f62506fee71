/*
 * iceberg/table/archive.c: see archive.h.
 */
#include "iceberg/table/archive.h"

#include "base/minmax.h"
#include "base/text.h"
#include "iceberg/table/history.h"
#include "iceberg/table/internal.h"

#define HORIZON_MS ((int64_t) 90 * 60 * 1000)
/* A flush takes up to four sequence numbers, so this allows for 25,000 and their compactions. */
#define HORIZON_SEQUENCES 110000

int64_t
bf_ice_oldest_tagged(const BfIceMetadata *m, int64_t lowest_sequence)
{
	int64_t oldest = INT64_MAX;

	for (int32_t i = 0; i < m->refs.n; i++)
	{
		const BfIceRef *ref = &m->refs.all[i];
		const BfIceSnapshot *s = bf_ice_snapshot(m, ref->snapshot_id);

		if (!ref->is_branch && s != NULL && s->sequence_number >= lowest_sequence &&
			s->sequence_number < oldest && strcmp(ref->name, BF_ICE_THINNED_TAG) != 0 &&
			bf_ice_since(m, BF_ICE_BRANCH_MAIN, s->id).whole)
			oldest = s->sequence_number;
	}
	return oldest;
}

BfIceHorizon
bf_ice_horizon(const BfIceMetadata *m)
{
	const int64_t lowest = BF_MAX(m->last_sequence_number, 0) - HORIZON_SEQUENCES;

	return (BfIceHorizon){BF_MAX(m->last_updated_ms, 0) - HORIZON_MS,
						  bf_ice_oldest_tagged(m, lowest), lowest};
}

bool
bf_ice_is_beyond(const BfIceHorizon *h, int64_t sequence_number, int64_t ms)
{
	return sequence_number < h->lowest_sequence ||
		   (ms <= h->ms && sequence_number <= h->held_sequence);
}

bool
bf_ice_is_barrier(const BfIceSnapshot *s)
{
	return bf_ice_summary(s, BF_ICE_BARRIER) != NULL;
}

/* Copies either our own keys of a summary, or all others. */
static BfStatus
copy_keys(const BfIceSnapshot *s, bool own, json_t *summary, BfError *err)
{
	for (int32_t i = 0; i < s->n_summary; i++)
		if ((strncmp(s->summary_keys[i], BF_ICE_OWN_KEYS, strlen(BF_ICE_OWN_KEYS)) == 0) == own)
			BF_TRY(
				bfi_json_set(summary, s->summary_keys[i], json_string(s->summary_values[i]), err));
	return BF_OK;
}

BfStatus
bf_ice_archived_json(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s, const char **out,
					 BfError *err)
{
	const json_t *all = json_object_get(m->json, "snapshots");
	json_t *json = json_copy(json_array_get(all, (size_t) (s - m->snapshots.all))), *summary;
	BfBuffer *text;

	BF_TRY(bfi_json_own(a, json, err));
	(void) json_object_del(json, "summary");
	BF_TRY(bfi_json_child(json, "summary", false, &summary, err));
	BF_TRY(copy_keys(s, false, summary, err));
	BF_TRY(copy_keys(s, true, summary, err));
	(void) json_object_del(summary, BF_ICE_THINNED);
	(void) json_object_del(summary, BF_ICE_THINNED_SINCE);
	if (bf_ice_is_barrier(s))
		BF_TRY(bfi_json_set(summary, "operation", json_string("replace"), err));
	BF_TRY(bf_buffer_new(a, BF_ICE_JSON_BYTES_MAX, &text, err));
	if (!bfi_json_write(json, NULL, text))
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for JSON text");
	return bf_text_end(text, out, err);
}

BfStatus
bf_ice_archived_snapshot(BfArena *a, const BfIceArchived *archived, const BfIceSnapshot **out,
						 BfError *err)
{
	BfIceSnapshot *s;
	json_t *json;

	BF_NEW(a, s, 1, err);
	BF_TRY(
		bfi_json_load(a, archived->json, strlen(archived->json), "archived snapshot", &json, err));
	BF_TRY(bfi_snapshot_parse(a, json, "archived snapshot", 2, s, err));
	*out = s;
	return BF_OK;
}

BfStatus
bf_ice_archived_point(BfArena *a, const BfIceTable *t, const BfIceArchived *archived,
					  BfIcePoint *out, BfError *err)
{
	*out = (BfIcePoint){.past = true};
	BF_TRY(bf_ice_archived_snapshot(a, archived, &out->main, err));
	out->schema = bf_ice_schema(t->metadata, out->main->schema_id);
	if (out->schema == NULL)
		BF_FAIL(err, BF_ERR_NOTFOUND, "the schema of snapshot %lld has expired",
				(long long) archived->id);
	return bf_ice_schema_check(t->metadata, out->schema, err);
}

bool
bf_ice_archived_is_on_main(const BfIceMetadata *m, const BfIceArchived *archived)
{
	return bf_ice_since_thinned(m, BF_ICE_BRANCH_MAIN, archived->id, archived->sequence_number)
		.whole;
}
