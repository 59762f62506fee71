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
#include "lake/write/encoder.h"
#include "pg/catalog/store/access.h"
#include "pg/convert/in.h"
#include "pg/convert/typemap.h"
#include "pg/dml/unload/unload.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/ddl/export/query.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/threads.h"
#include "vec/fields.h"

#define FIRST_ROWS 100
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
learn_dimensions(TupleDesc desc, const List *rows)
{
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		int n = 0;

		for (int row = 0; n == 0 && row < list_length(rows) && type_is_array(att->atttypid); row++)
		{
			bool is_null;
			const Datum value = slot_getattr(list_nth(rows, row), i + 1, &is_null);

			n = is_null ? 0 : ARR_NDIM(DatumGetArrayTypeP(value));
		}
		if (n > 0)
			att->attndims = (int16) n;
	}
}

/* The Parquet file that is being written, as the receiver of the query's rows. */
typedef struct Export
{
	BifangUnload unload; /* first: it stands for the whole */
	MemoryContext cxt;
	TupleDesc desc;
	BfParquetWriteOptions options;
	BfStore *store;
	const char *path;
	BfStoreCreate how;
	List *first_rows; /* TupleTableSlot *, in the query's memory */
	/* Set by begin_file. */
	BfSchema schema;
	const BifangColumnIn *columns;
	BifangBuffer buffer;
	BfPublish *file;
	BfParquetWriter *writer;
	BfEncoder *encoder; /* NULL: rows go straight to the writer */
	MemoryContextCallback stop;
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
	BfBatch *batch = e->buffer.batch;

	bf_batch_complete(batch);
	if (batch->n_rows > 0)
		BF_TRY(e->encoder != NULL ? bf_encoder_put(e->encoder, batch, err)
								  : bf_parquet_writer_write(e->writer, batch, err));
	bifang_buffer_clear(&e->buffer);
	return BF_OK;
}

static void
count_rows(BifangUnload *unload, int32 n, bool borrows)
{
	Export *e = (Export *) unload;

	e->buffer.batch->n_rows += n;
	if (borrows || bifang_buffer_is_full(&e->buffer))
		BIFANG_CALL(write_batch, e);
}

static void
add_row(Export *e, TupleTableSlot *slot)
{
	BifangBuffer *b = &e->buffer;
	MemoryContext caller = MemoryContextSwitchTo(b->row_cxt);

	slot_getallattrs(slot);
	for (int32 i = 0; i < e->schema.n_fields; i++)
		bifang_in_store(&e->columns[i], &b->batch->cols[i], b->batch->n_rows, slot->tts_values[i],
						slot->tts_isnull[i], b->bytes);
	MemoryContextSwitchTo(caller);
	count_rows(&e->unload, 1, false);
}

/* Threads cannot share the columns of variants. */
static BfStatus
export_open(BfArena *a, Export *e, BfError *err)
{
	const BfDataFilesWhat what = {&e->schema, &e->options, .target_bytes = INT64_MAX};

	BF_TRY(bf_batch_new(a, e->schema.fields, e->schema.n_fields, &e->buffer.batch, err));
	BF_TRY(bf_publish_open(a, e->store, e->path, e->how, &e->file, err));
	BF_TRY(bf_parquet_writer_new(a, bf_output_publish(e->file), &e->schema, &e->options, &e->writer,
								 err));
	if (bf_fields_have_variant(e->schema.fields, e->schema.n_fields))
		return BF_OK;
	return bf_encoder_of_writer(a, e->writer, &what, Max(bifang_threads_for(PG_INT32_MAX) - 1, 0),
								&e->encoder, err);
}

static void
stop_encoder(void *export)
{
	if (((Export *) export)->encoder != NULL)
		bf_encoder_stop(((Export *) export)->encoder);
}

/* The newest callback of a context runs first, so the threads end before the arenas are freed. */
static void
begin_file(Export *e)
{
	MemoryContext caller = MemoryContextSwitchTo(e->cxt);

	learn_dimensions(e->desc, e->first_rows);
	e->columns = describe(e, e->desc);
	e->buffer.row_cxt = AllocSetContextCreate(e->cxt, "export rows", ALLOCSET_DEFAULT_SIZES);
	e->buffer.bytes = bifang_arena(e->cxt, "export strings", ARENA_BYTES_MAX);
	BIFANG_CALL(export_open, bifang_arena(e->cxt, "export", ARENA_BYTES_MAX), e);
	e->stop = (MemoryContextCallback){.func = stop_encoder, .arg = e};
	MemoryContextRegisterResetCallback(e->cxt, &e->stop);
	bifang_foreach (TupleTableSlot, row, e->first_rows)
	{
		add_row(e, row);
		ExecDropSingleTupleTableSlot(row);
	}
	MemoryContextSwitchTo(caller);
}

static bool
receive_row(TupleTableSlot *slot, DestReceiver *receiver)
{
	Export *e = (Export *) receiver;
	TupleTableSlot *copy;

	if (e->columns != NULL)
	{
		add_row(e, slot);
		return true;
	}
	copy = MakeSingleTupleTableSlot(slot->tts_tupleDescriptor, &TTSOpsVirtual);
	e->first_rows = lappend(e->first_rows, ExecCopySlot(copy, slot));
	if (list_length(e->first_rows) == FIRST_ROWS)
	{
		begin_file(e);
		bifang_unload_chunks(&e->unload, e->columns, &e->buffer);
	}
	return true;
}

static void
end_rows(DestReceiver *receiver)
{
	if (((Export *) receiver)->columns == NULL)
		begin_file((Export *) receiver);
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
	if (e->encoder != NULL)
		BF_TRY(bf_encoder_drain(e->encoder, err));
	BF_TRY(bf_parquet_writer_close(e->writer, &written, err));
	*rows = written.rows;
	return bf_publish_finish(e->file, err);
}

Datum
bifang_export_parquet(PG_FUNCTION_ARGS)
{
	const char *path = file_path(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	const char *dir = pnstrdup(path, (Size) (strrchr(path, '/') - path) + 1);
	const char *hidden =
		psprintf("%s.export-%08x", dir, (unsigned) pg_prng_uint32(&pg_global_prng_state));
	bool overwrite = PG_GETARG_BOOL(2);
	BfParquetWriteOptions options = bf_parquet_write_defaults;
	BfStore *store;
	BifangQuery query;
	Export *e;
	int64_t n_rows;
	BfRefusal *refusal;

	if (!has_privs_of_role(GetUserId(), ROLE_PG_WRITE_SERVER_FILES))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for function bifang.export_parquet"),
						errdetail("Only roles with privileges of the \"pg_write_server_files\" "
								  "role may write to a file.")));
	refusal = bifang_refusal();
	bifang_check_refusal(
		bf_options_codec(text_to_cstring(PG_GETARG_TEXT_PP(3)), &options.codec, refusal), refusal);
	store = bifang_store_of_argument(path);
	check_target(store, path, overwrite);
	bifang_spi_begin();
	query = bifang_query_prepare(text_to_cstring(PG_GETARG_TEXT_PP(0)));
	e = BIFANG_NEW(Export, bifang_unload_new(), CurrentMemoryContext, query.desc, options, store,
				   store != NULL ? path : hidden,
				   store != NULL && overwrite ? BF_STORE_REPLACE : BF_STORE_IF_ABSENT);
	e->unload.receiver.receiveSlot = receive_row;
	e->unload.receiver.rShutdown = end_rows;
	e->unload.added = count_rows;
	bifang_query_run(&query, &e->unload.receiver);
	BIFANG_CALL(export_close, e, &n_rows);
	if (store == NULL)
		move_into_place(hidden, dir, path, overwrite);
	bifang_spi_end();
	PG_RETURN_INT64(n_rows);
}
