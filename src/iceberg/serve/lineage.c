/*
 * iceberg/serve/lineage.c: see lineage.h.
 *
 * A load may need thousands of archived snapshots, so their text is copied and not parsed.
 */
#include "iceberg/serve/lineage.h"

#include "base/minmax.h"
#include "base/text.h"
#include "iceberg/spec/internal.h"
#include "iceberg/table/history.h"

#define SNAPSHOT_BYTES 512 /* an estimate, with its entry in the log */

/* The walk ------------------------------------------------------------------------------------ */

static void
pass(BfIceLineage *l, const BfIceArchived *s)
{
	l->wanted_id = s->parent_id;
	l->passed_sequence = s->sequence_number;
	if (s->sequence_number == l->oldest_sequence)
		l->barrier_sequence = 0;
	if (!s->is_barrier)
		return;
	l->barrier_sequence = s->sequence_number;
	if (bf_ice_is_beyond(&l->horizon, s->sequence_number, s->made_ms))
		l->wanted_id = -1;
}

static void
pass_listed(BfIceLineage *l)
{
	const BfIceSnapshot *s;

	while ((s = bf_ice_snapshot(l->metadata, l->wanted_id)) != NULL)
		if (s->sequence_number >= l->passed_sequence)
			l->wanted_id = -1;
		else
			pass(l, &(BfIceArchived){.parent_id = s->parent_id,
									 .sequence_number = s->sequence_number,
									 .made_ms = s->timestamp_ms,
									 .is_barrier = bf_ice_is_barrier(s)});
}

BfStatus
bf_ice_lineage_begin(BfArena *a, const BfIceMetadata *m, BfIceHorizon horizon, BfIceLineage *out,
					 BfError *err)
{
	const BfIceSnapshot *oldest = bf_ice_since(m, BF_ICE_BRANCH_MAIN, -1).oldest;

	*out = (BfIceLineage){.metadata = m,
						  .horizon = horizon,
						  .wanted_id = bf_ice_head_id(m, BF_ICE_BRANCH_MAIN),
						  .passed_sequence = INT64_MAX,
						  .oldest_sequence = oldest != NULL ? oldest->sequence_number : 0};
	pass_listed(out);
	return bf_buffer_new(a, BF_ICE_JSON_BYTES_MAX, &out->found, err);
}

/* A gap has no sequence number of a snapshot that was rolled back, so the wanted snapshot is the
 * first one below those that the walk has passed. */
BfStatus
bf_ice_lineage_offer(BfIceLineage *l, const BfIceArchived *archived, BfError *err)
{
	if (archived->sequence_number >= l->passed_sequence)
		return BF_OK;
	if (archived->id != l->wanted_id || archived->sequence_number < l->oldest_sequence)
	{
		l->wanted_id = -1;
		return BF_OK;
	}
	pass(l, archived);
	pass_listed(l);
	return bf_buffer_append(l->found, archived, sizeof *archived, err);
}

size_t
bf_ice_lineage_count(const BfIceLineage *l)
{
	return l->found->len / sizeof(BfIceArchived);
}

const BfIceArchived *
bf_ice_lineage_at(const BfIceLineage *l, size_t i)
{
	const BfIceArchived *all = (const void *) l->found->data;

	BF_ASSERT(i < bf_ice_lineage_count(l));
	return &all[bf_ice_lineage_count(l) - 1 - i];
}

/* The text ------------------------------------------------------------------------------------ */

/* Each item of a list is written with a comma after it. */
typedef struct Writer
{
	BfArena *arena;
	const BfIceLineage *lineage;
	const BfIceMetadata *metadata;
	bool is_whole;		   /* summaries keep our own keys */
	const char *first_gap; /* the gap before the oldest archived snapshot, or NULL */
	BfBuffer *text;
	size_t next; /* the first archived snapshot that the list at hand lacks */
} Writer;

static BfStatus
put_item(const Writer *w, const json_t *item, BfError *err)
{
	if (!bfi_json_write(item, NULL, w->text))
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for JSON text");
	return bf_text_put(w->text, ",", err);
}

/* Writes a snapshot with another gap, or with none. A NULL `operation` leaves the old one. */
static BfStatus
put_changed(const Writer *w, const json_t *snapshot, const char *operation, const char *gap,
			BfError *err)
{
	json_t *copy = json_deep_copy(snapshot), *summary;

	BF_TRY(bfi_json_own(w->arena, copy, err));
	BF_TRY(bfi_json_get_object(copy, "snapshots", "summary", true, &summary, err));
	(void) json_object_del(summary, BF_ICE_THINNED);
	if (gap != NULL)
		BF_TRY(bfi_json_set(summary, BF_ICE_THINNED, json_string(gap), err));
	if (operation != NULL)
		BF_TRY(bfi_json_set(summary, "operation", json_string(operation), err));
	return put_item(w, copy, err);
}

/* Steps to the next archived snapshot, if that comes before `s`. */
static const BfIceArchived *
next_before(Writer *w, const BfIceSnapshot *s)
{
	if (s == NULL || w->next == bf_ice_lineage_count(w->lineage) ||
		bf_ice_lineage_at(w->lineage, w->next)->sequence_number >= s->sequence_number)
		return NULL;
	return bf_ice_lineage_at(w->lineage, w->next++);
}

static BfStatus
put_archived(const Writer *w, const BfIceArchived *s, BfError *err)
{
	const bool stops_streams = s->sequence_number == w->lineage->barrier_sequence;
	const char *gap = w->next == 1 ? w->first_gap : NULL;
	const char *own_keys = w->is_whole ? NULL : strstr(s->json, ",\"" BF_ICE_OWN_KEYS);
	json_t *json;

	if (stops_streams || gap != NULL)
	{
		BF_TRY(bfi_json_load(w->arena, s->json, strlen(s->json), "archived snapshot", &json, err));
		return put_changed(w, json, stops_streams ? "overwrite" : NULL, gap, err);
	}
	BF_TRY(bf_buffer_append(
		w->text, s->json, own_keys != NULL ? (size_t) (own_keys - s->json) : strlen(s->json), err));
	return bf_text_put(w->text, own_keys != NULL ? "}}," : ",", err);
}

static BfStatus
put_listed(const Writer *w, const BfIceSnapshot *s, const json_t *json, BfError *err)
{
	const BfIceLineage *l = w->lineage;
	const bool is_filled = w->next > 0 && bf_ice_lineage_at(l, w->next - 1)->id == s->parent_id;
	const char *operation = NULL;

	if (s->sequence_number >= l->barrier_sequence && bf_ice_is_barrier(s))
		operation = s->sequence_number == l->barrier_sequence ? "overwrite" : "replace";
	if (!is_filled && operation == NULL)
		return put_item(w, json, err);
	return put_changed(w, json, operation, is_filled ? NULL : bf_ice_summary(s, BF_ICE_THINNED),
					   err);
}

static BfStatus
put_snapshots(Writer *w, BfError *err)
{
	const json_t *list = json_object_get(w->metadata->json, "snapshots");

	for (int32_t i = 0; i < w->metadata->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &w->metadata->snapshots.all[i];
		const BfIceArchived *archived;

		while ((archived = next_before(w, s)) != NULL)
			BF_TRY(put_archived(w, archived, err));
		BF_TRY(put_listed(w, s, json_array_get(list, (size_t) i), err));
	}
	return BF_OK;
}

static BfStatus
put_log_entry(const Writer *w, int64_t ms, int64_t id, BfError *err)
{
	BF_TRY(bf_text_put(w->text, "{\"timestamp-ms\":", err));
	BF_TRY(bf_text_number(w->text, ms, err));
	BF_TRY(bf_text_put(w->text, ",\"snapshot-id\":", err));
	BF_TRY(bf_text_number(w->text, id, err));
	return bf_text_put(w->text, "},", err);
}

static BfStatus
put_log(Writer *w, BfError *err)
{
	const BfIceSnapshotLog *log = &w->metadata->snapshot_log;

	w->next = 0;
	for (int32_t i = 0; i < log->n; i++)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(w->metadata, log->ids[i]);
		const BfIceArchived *archived;

		/* An expiry may have cut off the log's beginning, which stays cut off. */
		while ((archived = next_before(w, s)) != NULL)
			if (!archived->is_step && i > 0)
				BF_TRY(put_log_entry(w, archived->made_ms, archived->id, err));
		BF_TRY(put_log_entry(w, log->ms[i], log->ids[i], err));
	}
	return BF_OK;
}

static BfStatus
end_list(const Writer *w, const char *end, BfError *err)
{
	w->text->len -= w->text->data[w->text->len - 1] == ',';
	return bf_text_put(w->text, end, err);
}

static BfStatus
put_metadata(Writer *w, BfView *out, BfError *err)
{
	const size_t n = bf_ice_lineage_count(w->lineage) + (size_t) w->metadata->snapshots.n;
	json_t *rest = json_copy(w->metadata->json);

	BF_TRY(bfi_json_own(w->arena, rest, err));
	(void) json_object_del(rest, "snapshots");
	(void) json_object_del(rest, "snapshot-log");
	BF_TRY(bf_buffer_new(w->arena, BF_ICE_JSON_BYTES_MAX, &w->text, err));
	BF_TRY(bf_buffer_reserve(w->text, BF_MIN(n * SNAPSHOT_BYTES, BF_ICE_JSON_BYTES_MAX), err));
	BF_TRY(put_item(w, rest, err));
	w->text->len -= strlen("},");
	BF_TRY(bf_text_put(w->text, ",\"snapshots\":[", err));
	BF_TRY(put_snapshots(w, err));
	BF_TRY(end_list(w, "],\"snapshot-log\":[", err));
	BF_TRY(put_log(w, err));
	BF_TRY(end_list(w, "]}", err));
	*out = (BfView){w->text->data, (uint32_t) w->text->len};
	return BF_OK;
}

BfStatus
bf_ice_lineage_text(BfArena *a, const BfIceLineage *l, const BfIceMetadata *m, BfView *out,
					BfError *err)
{
	return put_metadata(&(Writer){.arena = a, .lineage = l, .metadata = m}, out, err);
}

/* Restoring ----------------------------------------------------------------------------------- */

/* Computes the part of a gap that stays open before the walk's oldest snapshot. */
static BfStatus
remaining_gap(BfArena *a, const BfIceLineage *l, BfIceGap *gap, BfError *err)
{
	const BfIceArchived *first = bf_ice_lineage_at(l, 0);
	const BfIceSince since =
		bf_ice_since_thinned(l->metadata, BF_ICE_BRANCH_MAIN, first->id, first->sequence_number);

	BF_DATA(err, since.in_gap, -1, "archived snapshot %lld is in no gap", (long long) first->id);
	*gap = bf_ice_gap(since.oldest);
	for (size_t i = 0; i < bf_ice_lineage_count(l) &&
					   bf_ice_lineage_at(l, i)->sequence_number < since.oldest->sequence_number;
		 i++)
	{
		const BfIceSnapshot *s;

		BF_TRY(bf_ice_archived_snapshot(a, bf_ice_lineage_at(l, i), &s, err));
		gap->changes -= bf_ice_changes(s);
	}
	return BF_OK;
}

BfStatus
bf_ice_lineage_restore(BfArena *a, const BfIceLineage *l, BfIceMetadata **out, BfError *err)
{
	Writer w = {.arena = a, .lineage = l, .metadata = l->metadata, .is_whole = true};
	char gap_text[BF_ICE_GAP_TEXT_BYTES];
	BfIceGap gap;
	BfView text;

	BF_TRY(remaining_gap(a, l, &gap, err));
	bf_ice_gap_format(&gap, gap_text);
	if (gap.ancestor_id != bf_ice_lineage_at(l, 0)->parent_id)
		w.first_gap = gap_text;
	BF_TRY(put_metadata(&w, &text, err));
	return bf_ice_metadata_parse(a, text.ptr, text.len, out, err);
}
