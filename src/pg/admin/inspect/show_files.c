/*
 * pg/admin/inspect/show_files.c: SQL functions that show files by their paths.
 *
 *   bifang.parquet_metadata(path)   a row per row group and column of Parquet files
 *   bifang.log_segment(path)        a row per batch of a segment, or of a partition's or ledger's
 *                                   directory
 *   bifang.offload_file(path)       one row: what the tail of an offload file says
 */
#include "pg/catalog/show.h"

#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "parquet/members.h"
#include "pg/admin/inspect/internal.h"
#include "pg/catalog/store/access.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/scan/read/kind.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/storage/listing.h"

/* Paths below the data directory may be given as bifang.ledger has them, without it. */
static const char *
path_argument(FunctionCallInfo fcinfo, const char *function)
{
	char *path = text_to_cstring(PG_GETARG_TEXT_PP(0));

	bifang_check_path_role(function);
	if (strncmp(path, "bifang/", 7) == 0)
		path = psprintf("%s/%s", DataDir, path);
	else if (bifang_embedded_full_path(path) != NULL)
		path = bifang_embedded_full_path(path);
	return bifang_to_utf8(bifang_location(path, "path"));
}

/* ---- Parquet ---- */

/* A bound as text of the type that IMPORT would declare; bytes that are no text as hex. */
static void
put_bound(BifangShow *r, const BfValue *value, bool known)
{
	BfField field = {.type = value->type};
	BfVector v = {.form = BF_VEC_CONST, .n = 1};
	MemoryContext cxt;
	BifangOut *out;
	Oid typid;
	int32 typmod;
	Datum datum;
	bool isnull;

	if (!known || value->is_null || !bifang_type_default(&field, &typid, &typmod))
	{
		bifang_show_null(r);
		return;
	}
	v.type = value->type;
	v.storage = bf_type_storage(value->type);
	v.data.raw = unconstify(void *, (const void *) &value->v);
	if (v.storage == BF_STORE_VIEW && typid == TEXTOID &&
		!pg_verifymbstr((const char *) value->v.view.ptr, (int) value->v.view.len, true))
		typid = v.type.kind == BF_KIND_STRING ? BYTEAOID : typid;
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bound", ALLOCSET_SMALL_SIZES);
	out = bifang_out_new(cxt, &(BifangOutWhat){.field = &field,
											   .typid = typid,
											   .typmod = -1,
											   .column = "bound",
											   .invalid_text = BF_INVALID_TEXT_REPLACE,
											   .out_of_range = BF_RANGE_NULL});
	bifang_out_begin(out, "statistics");
	bifang_out_convert(out, &v, &(BifangRowNumbers){.n = 1}, &datum, &isnull);
	if (isnull) /* one that the type doesn't take: the others are shown */
		bifang_show_null(r);
	else
		bifang_show(
			r, CStringGetTextDatum(OidOutputFunctionCall(bifang_output_function(typid), datum)));
	MemoryContextDelete(cxt);
}

static void
put_chunk(BifangShow *r, const BfParquetFile *f, const char *path, int32 rg, BfParquetChunkInfo c)
{
	bifang_show_values(r, bf_shown_chunk(f, path, rg, &c));
	put_bound(r, &c.min, c.has_min);
	put_bound(r, &c.max, c.has_max);
	bifang_show_text(r, bf_parquet_created_by(f));
	bifang_show_end_row(r);
}

static void
put_row_group(BifangShow *r, const BfParquetFile *f, BfArena *a, const char *path, int32 rg)
{
	const BfArenaMark mark = bf_arena_mark(a);
	BfParquetChunkInfo *chunks;
	int32 n;

	BIFANG_CALL_OF(path, bf_parquet_row_group_infos, f, a, rg, &chunks, &n);
	for (int32 i = 0; i < n; i++)
		put_chunk(r, f, path, rg, chunks[i]);
	bf_arena_rewind(a, mark);
}

PG_FUNCTION_INFO_V1(bifang_parquet_metadata);

Datum
bifang_parquet_metadata(PG_FUNCTION_ARGS)
{
	const char *location = path_argument(fcinfo, "bifang.parquet_metadata");
	BifangListing *listing = bifang_listing(bifang_store_of_argument(location));
	BifangShow r = bifang_show_begin(fcinfo);
	ListCell *lc;

	foreach (lc, bifang_files_of_format(bifang_format_find("parquet"), listing, location))
	{
		BfArena *a =
			bifang_arena(CurrentMemoryContext, "parquet_metadata", BIFANG_ARENA_MAX_METADATA);
		BfSource *source;
		BfParquetFile *f;

		CHECK_FOR_INTERRUPTS();
		BIFANG_CALL(bf_source_open_file, a, bifang_listing_file(listing, lfirst(lc)), NULL,
					&source);
		BIFANG_CALL_OF(lfirst(lc), bf_parquet_open, a, source, &bf_parquet_default_limits, &f);
		for (int32 rg = 0; rg < bf_parquet_n_row_groups(f); rg++)
			put_row_group(&r, f, a, lfirst(lc), rg);
		bifang_arena_free(a);
	}
	return (Datum) 0;
}

/* ---- logs ---- */

PG_FUNCTION_INFO_V1(bifang_log_segment);

Datum
bifang_log_segment(PG_FUNCTION_ARGS)
{
	const char *path = path_argument(fcinfo, "bifang.log_segment");
	BifangShow r = bifang_show_begin(fcinfo);
	BfArena *a = bifang_arena(CurrentMemoryContext, "log_segment", BIFANG_ARENA_MAX_SCAN);
	BfShownBatches batches;
	BfShownRow row;

	BIFANG_CALL(bf_shown_batches_begin, a, path, &batches);
	do
	{
		BIFANG_CALL(bf_shown_batches_next, bifang_host(), &batches, &row);
		bifang_show_row(&r, row);
	} while (row.n > 0);
	bifang_arena_free(a);
	return (Datum) 0;
}

PG_FUNCTION_INFO_V1(bifang_offload_file);

Datum
bifang_offload_file(PG_FUNCTION_ARGS)
{
	const char *path = path_argument(fcinfo, "bifang.offload_file");
	BifangShow r = bifang_show_begin(fcinfo);
	BfArena *a = bifang_arena(CurrentMemoryContext, "offload_file", BIFANG_ARENA_MAX_METADATA);
	BfOffloadFile *f;

	BIFANG_CALL(bf_offload_open, a, bf_file_ref(bifang_store_of_argument(path), path), NULL, &f);
	bifang_show_row(&r, bf_shown_offload(bf_offload_info(f)));
	bifang_arena_free(a);
	return (Datum) 0;
}
