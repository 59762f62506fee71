/*
 * iceberg/serve/load_result.c: see load_result.h.
 */
#include "iceberg/serve/load_result.h"

#include "base/map.h"
#include "base/text.h"
#include "iceberg/serve/backdate.h"
#include "iceberg/spec/internal.h"
#include "iceberg/spec/json.h"
#include "iceberg/table/history.h"
#include "io/source.h"

static BfStatus
read_bytes(BfArena *a, const BfIceTable *t, BfView *out, BfError *err)
{
	BfFileRef file;

	BF_TRY(bf_ice_metadata_file(a, t->location.store, t->metadata_path, &file, err));
	return bf_source_read_file(a, file, BF_ICE_JSON_BYTES_MAX, NULL, out, err);
}

BfStatus
bf_ice_serve_read(BfArena *a, const BfIceTable *t, BfIceMetadata **out, BfError *err)
{
	BfView bytes;

	BF_TRY(read_bytes(a, t, &bytes, err));
	return bf_ice_metadata_parse(a, bytes.ptr, bytes.len, out, err);
}

BfStatus
bf_ice_serve_text(BfArena *a, const BfIceMetadata *m, BfView *out, BfError *err)
{
	const char *text;

	BF_TRY(bf_ice_json_take(a, json_incref(m->json), &text, err));
	*out = (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
	return BF_OK;
}

BfStatus
bf_ice_serve_view(const json_t *parameters, int64_t now_ms, BfIceMetadataFilter *out, BfError *err)
{
	const int64_t age_ms = json_integer_value(json_object_get(parameters, "clientAgeMs"));
	const char *snapshots = bf_ice_json_text(parameters, "snapshots");

	*out = (BfIceMetadataFilter){.refs_only = snapshots != NULL && strcmp(snapshots, "refs") == 0,
								 .latest_ms = age_ms > 0 && age_ms < now_ms ? now_ms - age_ms : 0};
	if (snapshots != NULL && !out->refs_only && strcmp(snapshots, "all") != 0)
		BF_FAIL(err, BF_ERR_VALUE, "\"snapshots\" must be all or refs");
	return BF_OK;
}

static BfStatus
choose_snapshots(BfArena *a, const BfIceMetadata *m, BfIceMetadataFilter view, BfError *err)
{
	json_t *all = json_object_get(m->json, "snapshots"), *kept = json_array();
	int64_t *value;
	BfMap ids;

	BF_TRY(bfi_json_own(a, kept, err));
	bf_map_init(&ids, a, 0);
	for (int32_t i = 0; i < m->refs.n; i++)
		BF_TRY(bf_map_put_number(&ids, m->refs.all[i].snapshot_id, 0, &value, err));
	for (int32_t i = 0; i < m->snapshots.n; i++)
		if ((!view.refs_only || bf_map_find_number(&ids, m->snapshots.all[i].id) != NULL) &&
			(view.latest_ms == 0 || !bf_ice_is_no_state(m, &m->snapshots.all[i])))
			BF_TRY(bfi_json_append(kept, json_incref(json_array_get(all, (size_t) i)), err));
	if (view.latest_ms != 0)
		(void) json_object_del(json_object_get(m->json, "refs"), BF_ICE_BRANCH_BIFANG);
	return bfi_json_set(m->json, "snapshots", json_incref(kept), err);
}

BfStatus
bf_ice_serve_file_text(BfArena *a, const BfIceTable *t, BfIceMetadataFilter view, BfView *out,
					   BfError *err)
{
	BfIceMetadata *m;

	BF_TRY(read_bytes(a, t, out, err));
	if (view.lineage != NULL)
	{
		BF_TRY(bfi_metadata_parse_after(a, *out, t->metadata->lean ? NULL : t->metadata, &m, err));
		return bf_ice_lineage_text(a, view.lineage, m, out, err);
	}
	/* Loading the table has shown that a plain file is valid JSON. */
	if (!view.refs_only && view.latest_ms == 0 && out->len > 0 && out->ptr[0] == '{')
		return BF_OK;
	BF_TRY(bf_ice_metadata_parse(a, out->ptr, out->len, &m, err));
	if (view.latest_ms != 0)
		BF_TRY(bf_ice_backdate(m, view.latest_ms, err));
	BF_TRY(choose_snapshots(a, m, view, err));
	return bf_ice_serve_text(a, m, out, err);
}

static BfStatus
put_credentials(BfBuffer *b, const BfIceLoadResult *l, BfError *err)
{
	BF_TRY(bf_text_put(b, "\"storage-credentials\":[", err));
	if (l->credentials != NULL)
	{
		BF_TRY(bf_text_put(b, "{\"prefix\":", err));
		BF_TRY(bf_text_name(b, l->table_uri, err));
		BF_TRY(bf_buffer_printf(b, err, ",\"config\":%s}", l->credentials));
	}
	return bf_text_put(b, "]", err);
}

static BfStatus
before_metadata(BfArena *a, const BfIceLoadResult *l, const char **out, BfError *err)
{
	BfBuffer *b;

	BF_TRY(bf_buffer_new(a, BF_ICE_JSON_BYTES_MAX, &b, err));
	BF_TRY(bf_text_put(b, "{", err));
	if (l->metadata_uri != NULL)
	{
		BF_TRY(bf_text_put(b, "\"metadata-location\":", err));
		BF_TRY(bf_text_name(b, l->metadata_uri, err));
		BF_TRY(bf_text_put(b, ",", err));
	}
	BF_TRY(bf_text_put(b, "\"metadata\":", err));
	return bf_text_end(b, out, err);
}

/* Older clients look for credentials only in "config". */
BfStatus
bf_ice_serve_loaded(BfArena *a, const BfIceLoadResult *l, const char **before, const char **after,
					BfError *err)
{
	BfBuffer *b;

	BF_TRY(before_metadata(a, l, before, err));
	BF_TRY(bf_buffer_new(a, BF_ICE_JSON_BYTES_MAX, &b, err));
	if (l->table_uri != NULL)
		BF_TRY(bf_buffer_printf(b, err, ",\"config\":%s",
								l->credentials != NULL ? l->credentials : "{}"));
	if (l->credentials != NULL)
	{
		BF_TRY(bf_text_put(b, ",", err));
		BF_TRY(put_credentials(b, l, err));
	}
	BF_TRY(bf_text_put(b, "}", err));
	return bf_text_end(b, after, err);
}

const char *
bf_ice_serve_etag(BfArena *a, const char *metadata_path, bool refs_only)
{
	const size_t n = strlen(metadata_path);

	return bf_arena_printf(
		a, "\"%016llx%016llx%s\"", (unsigned long long) bf_hash(1, metadata_path, n),
		(unsigned long long) bf_hash(2, metadata_path, n), refs_only ? "-refs" : "");
}

BfStatus
bf_ice_serve_loaded_credentials(BfArena *a, const BfIceLoadResult *l, const char **out,
								BfError *err)
{
	BfBuffer *b;

	BF_TRY(bf_buffer_new(a, BF_ICE_JSON_BYTES_MAX, &b, err));
	BF_TRY(bf_text_put(b, "{", err));
	BF_TRY(put_credentials(b, l, err));
	BF_TRY(bf_text_put(b, "}", err));
	return bf_text_end(b, out, err);
}
