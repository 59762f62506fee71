/*
 * pg/dml/files/writer.c: the rows of one partition after another become data files; see writer.h.
 *
 *   put --> [sort.c, if the table has an order] --> [lake/write/encoder.h] -->
 * parquet/write/data_files.h
 *
 * Background maintenance does without the encoder: it runs beside the application, and is to take
 * one CPU and no more than bifang.optimize_memory. Threads cannot share the columns of variants.
 */
#include "pg/dml/files/writer.h"

#include "miscadmin.h"

#include "pg/dml/files/sort.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "utils/memutils.h"
#include "lake/write/encoder.h"

struct BifangFileWriter
{
	BifangFileWriterSpec spec;
	MemoryContext cxt;
	BfArena *arena;
	BfDataFiles *files;
	BfEncoder *encoder; /* NULL: rows go straight to `files` */
	MemoryContextCallback stop;
	BifangSort *sort; /* the current partition's rows; NULL if it has none, or there is no order */
	MemoryContext sort_cxt;
	int32 n_watched;   /* files that an abort removes */
	int32 n_described; /* files that bifang_file_writer_next has returned */
};

void
bifang_file_layout(BfArena *a, const BfIceTable *t, bool lineage, BfFileLayout *out)
{
	BIFANG_CALL(bf_file_layout, a, t, lineage, (size_t) bifang_optimize_kb * 1024, out);
}

static BfStatus
next_name(void *arg, const char **path, BfError *err)
{
	const BifangFileWriter *w = arg;

	return bf_new_data_path(w->arena, w->spec.place, BF_DATA_FILE_SUFFIX, path, err);
}

static void
stop_encoder(void *encoder)
{
	bf_encoder_stop(encoder);
}

/* The newest callback of a context runs first, so the threads end before the arenas are freed. */
static void
begin_encoder(BifangFileWriter *w, const BfDataFilesWhat *what)
{
	BIFANG_CALL(bf_encoder_new, w->arena, w->files, what, w->spec.n_threads, &w->encoder);
	w->stop = (MemoryContextCallback){.func = stop_encoder, .arg = w->encoder};
	MemoryContextRegisterResetCallback(w->cxt, &w->stop);
}

BifangFileWriter *
bifang_file_writer_new(const BifangFileWriterSpec *spec)
{
	BifangFileWriter *w = palloc(sizeof *w);
	const BfDataFilesWhat what = {.schema = spec->layout->columns.schema,
								  .parquet = &spec->layout->parquet,
								  .target_bytes = spec->target_bytes,
								  .store = spec->table->location.store,
								  .name = next_name,
								  .arg = w};

	*w = (BifangFileWriter){.spec = *spec, .cxt = CurrentMemoryContext};
	w->arena = bifang_arena(w->cxt, "data files", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bf_data_files_new, w->arena, &what, &w->files);
	if ((spec->of_statement || spec->n_threads > 0) &&
		!bf_fields_have_variant(what.schema->fields, what.schema->n_fields))
		begin_encoder(w, &what);
	return w;
}

void
bifang_file_writer_watch(BifangFileWriter *w)
{
	int32 n;
	const BfDataFile *complete = bf_data_files_all(w->files, &n);

	for (; w->n_watched < n; w->n_watched++)
		bifang_remove_on_abort(complete[w->n_watched].path, 1);
}

/* A step that fails may have completed a file before, which the abort has to remove. */
static void
check_step(BifangFileWriter *w, BfStatus status, BfError *err)
{
	if (!w->spec.of_statement)
		bifang_file_writer_watch(w);
	BIFANG_CHECK(status, err);
}

static void
write_rows(BifangFileWriter *w, const BfBatch *batch, const BfInputRow *origins)
{
	BfError err = {0};

	for (int32 row = w->spec.moves != NULL ? bf_batch_next(batch, 0) : -1; row >= 0;
		 row = bf_batch_next(batch, row + 1))
		bifang_moves_add_row(w->spec.moves, origins[row]);
	if (w->spec.sections != NULL)
		BIFANG_CALL(bf_file_origins_add, w->spec.sections, batch, origins);
	for (int32 row = -1; w->spec.order != NULL && (row = bf_batch_next(batch, row + 1)) >= 0;)
		BIFANG_CALL(bf_buffer_append, w->spec.order, &(int32){(int32) origins[row].row},
					sizeof(int32));
	check_step(w,
			   w->encoder != NULL ? bf_encoder_put(w->encoder, batch, &err)
								  : bf_data_files_write(w->files, batch, &err),
			   &err);
}

static void
begin_sort(BifangFileWriter *w)
{
	MemoryContext caller;

	w->sort_cxt = AllocSetContextCreate(w->cxt, "bifang sorted partition", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(w->sort_cxt);
	w->sort = bifang_sort_begin(
		bifang_arena(w->sort_cxt, "sorted partition", BIFANG_ARENA_MAX_SCAN), w->spec.layout);
	MemoryContextSwitchTo(caller);
}

void
bifang_file_writer_put(BifangFileWriter *w, const BfBatch *batch, const BfInputRow *origins)
{
	if (w->spec.layout->order.n_fields == 0)
	{
		write_rows(w, batch, origins);
		return;
	}
	if (w->sort == NULL)
		begin_sort(w);
	bifang_sort_put(w->sort, batch, origins);
}

void
bifang_file_writer_drop_rows(BifangFileWriter *w)
{
	if (w->sort == NULL)
		return;
	bifang_sort_end(w->sort);
	MemoryContextDelete(w->sort_cxt);
	w->sort = NULL;
}

void
bifang_file_writer_end_partition(BifangFileWriter *w)
{
	const BfBatch *batch;
	BfError err = {0};

	while (w->sort != NULL && (batch = bifang_sort_next(w->sort, 0)) != NULL)
	{
		CHECK_FOR_INTERRUPTS();
		write_rows(w, batch, bifang_sort_places(w->sort));
	}
	if (w->encoder != NULL)
		check_step(w, bf_encoder_drain(w->encoder, &err), &err);
	check_step(w, bf_data_files_end(w->files, &err), &err);
	bifang_file_writer_drop_rows(w);
}

bool
bifang_file_writer_next(BifangFileWriter *w, BfArena *a, BfIceNewFile *out)
{
	int32 n;
	const BfDataFile *complete = bf_data_files_all(w->files, &n);

	if (w->n_described == n)
		return false;
	BIFANG_CALL(bf_file_layout_entry, a, w->spec.layout, w->spec.table->schema,
				&complete[w->n_described++], out);
	return true;
}
