/*
 * pg/rest/load.c: loading a table.
 */
#include "pg/rest/internal.h"

#include "access/xlog.h"

#include "iceberg/serve/load_result.h"
#include "pg/ingest/feed/feed.h"
#include "pg/ingest/mirrors.h"
#include "pg/rest/history.h"
#include "pg/rest/statements.h"
#include "pg/server/embedded.h"
#include "pg/server/files.h"
#include "pg/server/host.h"

#define STATUS_NOT_MODIFIED 304
#define STATUS_TOO_EARLY 425

/* Answers -------------------------------------------------------------------------------------- */

/* NULL unless the client asks for credentials and the server has some. */
static const char *
requested_credentials(BifangRest *r, const char *table_dir, bool may_write)
{
	return bifang_rest_asks_for_keys(r) ? bifang_rest_vend(r, table_dir, may_write) : NULL;
}

static void
put_result(BifangRest *r, const char *metadata_path, BfView metadata, const char *table_dir,
		   const char *config)
{
	const BfIceLoadResult loaded = {bifang_rest_location(metadata_path),
									bifang_rest_location(table_dir), config};
	const char *before;
	const char *after;

	BIFANG_CALL(bf_ice_serve_loaded, r->arena, &loaded, &before, &after);
	appendStringInfoString(&r->answer, before);
	appendBinaryStringInfo(&r->answer, (const char *) metadata.ptr, (int) metadata.len);
	appendStringInfoString(&r->answer, after);
}

void
bifang_rest_put_metadata(BifangRest *r, const BfIceMetadata *m, const char *metadata_path,
						 const char *table_dir)
{
	BfView text = BIFANG_RESULT(BfView, bf_ice_serve_text, r->arena, m);

	put_result(r, metadata_path, text, table_dir, requested_credentials(r, table_dir, true));
	r->etag = metadata_path != NULL ? bf_ice_serve_etag(r->arena, metadata_path, false) : NULL;
}

void
bifang_rest_put_committed(BifangRest *r, int64 table_id, const BfIceMetadata *m,
						  const char *metadata_path)
{
	const BfIceLineage *lineage = bifang_rest_lineage(r->arena, table_id, m);
	BfView text;

	if (lineage != NULL)
		BIFANG_CALL(bf_ice_lineage_text, r->arena, lineage, m, &text);
	else
		BIFANG_CALL(bf_ice_serve_text, r->arena, m, &text);
	put_result(r, metadata_path, text, NULL, NULL);
	r->etag = bf_ice_serve_etag(r->arena, metadata_path, false);
}

BfIceMetadata *
bifang_rest_public_metadata(const BifangRest *r, const BifangTable *t)
{
	return BIFANG_RESULT(BfIceMetadata *, bf_ice_serve_read, r->arena, t->ice);
}

/* DuckDB makes no directory for a staged table, and otherwise one that only its own user can write
 * to, whatever its umask. */
BfStatus
bifang_rest_make_directories(const char *table_dir, int file_mode, BfError *err)
{
	const BfHost *host = bifang_host();

	if (bf_is_uri(table_dir) || RecoveryInProgress())
		return BF_OK;
	bifang_file_mode_set(table_dir, file_mode);
	BF_TRY(host->mkdirs(host, psprintf("%s/metadata", table_dir), err));
	return host->mkdirs(host, psprintf("%s/data", table_dir), err);
}

/* An engine gets no keys with which it could change the original of a copy. */
static bool
may_write(const BifangRestTable *t)
{
	return t->right >= BIFANG_REST_WRITE && t->table.ice->location.original == NULL;
}

void
bifang_rest_put_table(BifangRest *r, const BifangRestTable *t)
{
	const BfIceTable *ice = t->table.ice;
	const int64 now_ms = bifang_host()->now_us(bifang_host()) / 1000;
	const char *known = bf_ice_json_text(r->parameters, "ifNoneMatch");
	const char *config = requested_credentials(r, bf_location_root(&ice->location), may_write(t));
	BfError err = {0};
	BfIceMetadataFilter view;
	BfView text;

	bifang_rest_check(r, bf_ice_serve_view(r->parameters, now_ms, &view, &err), &err);
	r->etag = view.latest_ms == 0
				  ? bf_ice_serve_etag(r->arena, t->table.row.metadata_location, view.refs_only)
				  : NULL;
	bifang_embedded_fill_all(ice->location.found);
	/* A table that cannot be written here can still be read. */
	if (t->right >= BIFANG_REST_WRITE && t->table.options.file_mode != 0)
		(void) bifang_rest_make_directories(ice->location.found, t->table.options.file_mode, &err);
	/* The client's credentials may have expired, though its metadata is current. */
	if (config == NULL && known != NULL && r->etag != NULL && strstr(known, r->etag) != NULL)
	{
		r->status = STATUS_NOT_MODIFIED;
		return;
	}
	if (!view.refs_only && view.latest_ms == 0)
		view.lineage = bifang_rest_lineage(r->arena, t->table.row.id, ice->metadata);
	BIFANG_CALL(bf_ice_serve_file_text, r->arena, ice, view, &text);
	put_result(r, t->table.row.metadata_location, text, bf_location_root(&ice->location), config);
}

/* Operations ----------------------------------------------------------------------------------- */

static void
load_newest(BifangRest *r, BifangName name)
{
	const json_t *flushed = json_object_get(r->parameters, "flushed");
	const BifangRestTable *t = bifang_rest_open(r, name);
	const bool must_test = flushed != NULL ? json_integer_value(flushed) != t->table.row.id
										   : json_is_true(json_object_get(r->parameters, "fresh"));
	const bool is_early = must_test && bifang_rest_needs_flush(t);
	/* The test may have seen a flush that is newer than the state which was opened. */
	const BifangRestTable *tested = must_test && !is_early ? bifang_rest_open(r, name) : t;

	if (is_early || tested->table.row.id != t->table.row.id)
		r->status = STATUS_TOO_EARLY;
	else
	{
		bifang_mirror_check_load(tested->writer);
		bifang_feeds_check_load(tested->writer);
		bifang_rest_put_table(r, tested);
		bifang_rest_record_load(r, tested);
	}
}

void
bifang_rest_load_table(BifangRest *r)
{
	const BifangName name = bifang_rest_path_table(r);
	const BifangRestTable *repeated = bifang_rest_repeated_load(r, name);

	if (repeated != NULL)
		bifang_rest_put_table(r, repeated);
	else
		load_newest(r, name);
}

void
bifang_rest_table_exists(BifangRest *r)
{
	(void) bifang_rest_open_row(r, bifang_rest_path_table(r));
}

void
bifang_rest_load_credentials(BifangRest *r)
{
	const BifangRestTable *t = bifang_rest_open(r, bifang_rest_path_table(r));
	const char *table_dir = bf_location_root(&t->table.ice->location);
	const BfIceLoadResult loaded = {NULL, bifang_rest_location(table_dir),
									bifang_rest_vend(r, table_dir, may_write(t))};
	const char *text;

	BIFANG_CALL(bf_ice_serve_loaded_credentials, r->arena, &loaded, &text);
	appendStringInfoString(&r->answer, text);
}
