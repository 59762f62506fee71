/*
 * pg/ddl/export/export.c: bifang.export_parquet(), the result of a query as one Parquet file.
 *
 * Columns have the types that a lake table would store. The file is written under a name that
 * begins with a dot, so readers of the directory skip it, and is renamed when it is complete. As
 * with COPY TO, a rollback afterwards does not remove it.
 */
#include "postgres.h"

#include <sys/stat.h>

#include "catalog/pg_type.h"
#include "common/pg_prng.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "io/publish.h"
#include "options/files.h"
#include "parquet/write/writer.h"
#include "pg/catalog/store/access.h"
#include "pg/convert/in.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/ddl/export/query.h"
#include "pg/server/spi.h"

#define FETCH_ROWS 100
#define ARENA_BYTES_MAX ((size_t) 4 << 30)
#define EXPORT_MODE 0644 /* that of COPY TO */

PG_FUNCTION_INFO_V1(bifang_export_parquet);

static void
refuse_existing(const char *path)
{
	ereport(ERROR, (errcode(ERRCODE_DUPLICATE_FILE),
					errmsg("file \"%s\" already exists", bifang_shown(path)),
					errhint("Pass overwrite => true to replace it.")));
}

static void
check_target(BfStore *store, const char *path, bool overwrite)
{
	struct stat st;

	if (bf_is_uri(path) && !overwrite &&
		bifang_store_stat(store, path).file.kind != BF_PATH_MISSING)
		refuse_existing(path);
	if (bf_is_uri(path) || lstat(path, &st) != 0)
		return;
	if (!S_ISREG(st.st_mode))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is not a regular file", bifang_shown(path))));
	if (!overwrite)
		refuse_existing(path);
}

/* A heap table's arrays need not have the declared dimensions, so the first values come first. */
static void
learn_dimensions(TupleDesc desc, const SPITupleTable *rows)
{
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		int n = 0;

		for (uint64 row = 0; n == 0 && row < rows->numvals && type_is_array(att->atttypid); row++)
		{
			bool is_null;
			const Datum value = heap_getattr(rows->vals[row], i + 1, rows->tupdesc, &is_null);

			n = is_null ? 0 : ARR_NDIM(DatumGetArrayTypeP(value));
		}
		if (n > 0)
			att->attndims = (int16) n;
	}
}

/* The Parquet file that is being written. Each row's values are stored at `batch->n_rows`, and then
 * export_end_row is called. */
typedef struct Export
{
	/* Set by the caller. */
	BfSchema schema;
	BfParquetWriteOptions options;
	BfArena *bytes; /* borrowed: holds the batch's strings, and is emptied with the batch */
	/* Set by export_open, in its arena. */
	BfBatch *batch;
	BfPublish *file;
	BfParquetWriter *writer;
} Export;

static BifangColumnIn *
describe(Export *e, TupleDesc desc)
{
	BifangColumnIn *columns = palloc0((Size) desc->natts * sizeof *columns);

	e->schema.fields = bifang_fields_new(desc->natts);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		const char *name = NameStr(att->attname);
		BfField *f = &e->schema.fields[i];
		const char *why;

		f->name = bifang_to_utf8(name);
		if (bf_schema_find_name(&e->schema, f->name) >= 0)
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_COLUMN),
							errmsg("column \"%s\" specified more than once", name)));
		e->schema.n_fields++;
		why = bifang_type_try_stored(att->atttypid, att->atttypmod, att->attndims, f);
		if (why != NULL)
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
							errmsg("column \"%s\" of type %s cannot be exported to Parquet", name,
								   bifang_pg_type_text(att->atttypid, att->atttypmod)),
							errdetail("%s", why), errhint("Cast it to text in the query.")));
		if (f->type.kind == BF_KIND_STRING && getBaseType(att->atttypid) == NUMERICOID)
			ereport(
				NOTICE,
				(errmsg("column \"%s\" is exported as text", name),
				 errhint("Cast it to numeric(p, s) with at most 38 digits to export a decimal.")));
		bifang_in_prepare(&columns[i], f, att, false);
	}
	return columns;
}

static BfStatus
write_batch(Export *e, BfError *err)
{
	bf_batch_complete(e->batch);
	if (e->batch->n_rows > 0)
		BF_TRY(bf_parquet_writer_write(e->writer, e->batch, err));
	e->batch->n_rows = 0;
	bf_arena_reset(e->bytes);
	return BF_OK;
}

#define BATCH_BYTES_MAX ((size_t) 1 << 20) /* of strings */

static BfStatus
export_end_row(Export *e, BfError *err)
{
	if (++e->batch->n_rows == BF_BATCH_ROWS || bf_arena_used(e->bytes) >= BATCH_BYTES_MAX)
		return write_batch(e, err);
	return BF_OK;
}

static void
add_rows(Export *e, const BifangColumnIn *columns, const SPITupleTable *rows)
{
	const BifangScratch scratch = bifang_scratch_begin("export rows");
	Datum *values = palloc((Size) e->schema.n_fields * sizeof *values);
	bool *nulls = palloc((Size) e->schema.n_fields * sizeof *nulls);

	for (uint64 row = 0; row < rows->numvals; row++)
	{
		CHECK_FOR_INTERRUPTS();
		heap_deform_tuple(rows->vals[row], rows->tupdesc, values, nulls);
		for (int32 i = 0; i < e->schema.n_fields; i++)
			bifang_in_store(&columns[i], &e->batch->cols[i], e->batch->n_rows, values[i], nulls[i],
							e->bytes);
		BIFANG_CALL(export_end_row, e);
	}
	bifang_scratch_end(scratch);
}

static void
move_into_place(const char *hidden, const char *dir, const char *path, bool overwrite)
{
	const BfHost *host = bifang_host();
	BfError err = {0};
	BfStatus status;

	bifang_remove_on_abort(hidden, 0);
	if (chmod(hidden, EXPORT_MODE) != 0)
		ereport(ERROR, (errcode_for_file_access(),
						errmsg("could not change permissions of file \"%s\": %m", hidden)));
	status = (overwrite ? host->rename : host->rename_new)(host, hidden, path, &err);
	if (status == BF_ERR_CONFLICT)
		refuse_existing(path);
	BIFANG_CHECK(status, &err);
	BIFANG_CHECK(host->sync_dir(host, dir, &err), &err);
}

/* The path of a directory would lose its slash, and name a file. */
static const char *
file_path(const char *given)
{
	const char *path = bifang_location(given, "path");

	if (given[strlen(given) - 1] == '/')
		ereport(
			ERROR,
			(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
			 errmsg("path \"%s\" names a directory", given),
			 errhint("An export writes one file. Add its name, as in \"%sdata.parquet\".", given)));
	return bifang_to_utf8(path);
}

/* Completes the file, and gives the number of its rows. */
static BfStatus
export_close(Export *e, int64_t *rows, BfError *err)
{
	BfParquetWritten written;

	BF_TRY(write_batch(e, err));
	BF_TRY(bf_parquet_writer_close(e->writer, &written, err));
	*rows = written.rows;
	return bf_publish_finish(e->file, err);
}

static BfStatus
export_open(BfArena *a, Export *e, BfStore *store, const char *path, BfStoreCreate how,
			BfError *err)
{
	BF_TRY(bf_batch_new(a, e->schema.fields, e->schema.n_fields, &e->batch, err));
	BF_TRY(bf_publish_open(a, store, path, how, &e->file, err));
	return bf_parquet_writer_new(a, bf_output_publish(e->file), &e->schema, &e->options, &e->writer,
								 err);
}

Datum
bifang_export_parquet(PG_FUNCTION_ARGS)
{
	const char *path = file_path(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	const char *dir = pnstrdup(path, (Size) (strrchr(path, '/') - path) + 1);
	const char *hidden =
		psprintf("%s.export-%08x", dir, (unsigned) pg_prng_uint32(&pg_global_prng_state));
	bool overwrite = PG_GETARG_BOOL(2);
	Export e = {.options = bf_parquet_write_defaults};
	const BifangColumnIn *columns;
	BfStore *store;
	BifangQuery query;
	Portal portal;
	SPITupleTable *rows;
	int64_t n_rows;
	BfRefusal *refusal;

	if (!has_privs_of_role(GetUserId(), ROLE_PG_WRITE_SERVER_FILES))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for function bifang.export_parquet"),
						errdetail("Only roles with privileges of the \"pg_write_server_files\" "
								  "role may write to a file.")));
	refusal = bifang_refusal();
	bifang_check_refusal(
		bf_options_codec(text_to_cstring(PG_GETARG_TEXT_PP(3)), &e.options.codec, refusal),
		refusal);
	store = bifang_store_of_argument(path);
	check_target(store, path, overwrite);
	bifang_spi_begin();
	e.bytes = bifang_arena(CurrentMemoryContext, "export strings", ARENA_BYTES_MAX);
	query = bifang_query_prepare(text_to_cstring(PG_GETARG_TEXT_PP(0)));
	portal = SPI_cursor_open(NULL, query.plan, NULL, NULL, false);
	PinPortal(portal);
	SPI_cursor_fetch(portal, true, FETCH_ROWS);
	rows = SPI_tuptable;
	learn_dimensions(query.desc, rows);
	columns = describe(&e, query.desc);
	BIFANG_CALL(export_open, bifang_arena(CurrentMemoryContext, "export", ARENA_BYTES_MAX), &e,
				store, store != NULL ? path : hidden,
				store != NULL && overwrite ? BF_STORE_REPLACE : BF_STORE_IF_ABSENT);
	for (; rows->numvals > 0; rows = SPI_tuptable)
	{
		add_rows(&e, columns, rows);
		SPI_freetuptable(rows);
		SPI_cursor_fetch(portal, true, FETCH_ROWS);
	}
	BIFANG_CALL(export_close, &e, &n_rows);
	UnpinPortal(portal);
	SPI_cursor_close(portal);
	if (store == NULL)
		move_into_place(hidden, dir, path, overwrite);
	bifang_spi_end();
	PG_RETURN_INT64(n_rows);
}
