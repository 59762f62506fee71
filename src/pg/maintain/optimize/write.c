/*
 * pg/maintain/optimize/write.c: the rows of one partition after the other become
 * <table>/data/bifang-<uuid>.parquet, of about a wanted size.
 *
 * Rows of a ledger that can't be read stay where they are; those of others move.
 */
#include "pg/maintain/optimize/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "exec/write/data_files.h"
#include "pg/dml/change/moves.h"
#include "pg/maintain/damage.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/server/remove.h"
#include "pg/server/storage/storage.h"

/* Where the rows of a partition go. */
typedef struct Output
{
	BfArena *arena;
	BifangDataPlace place;
	BifangSort *sort; /* NULL: as they come */
	BfDataFiles *files;
	BifangMoves *moves; /* borrowed; may be NULL */
	int32_t n_watched;
} Output;

/* ---- files ---- */

static BfStatus
next_name(void *arg, const char **path, BfError *err)
{
	const Output *o = arg;

	return bifang_new_data_path(o->arena, o->place, BIFANG_DATA_FILE_SUFFIX, path, err);
}

/* Files that have come are the transaction's before anything else can fail. A NULL batch ends. */
static void
write_batch(Output *o, const BfBatch *batch)
{
	BfError err = {0};
	BfStatus status = batch != NULL ? bf_data_files_write(o->files, batch, &err)
									: bf_data_files_end(o->files, &err);
	int32_t n;
	const BfDataFile *files = bf_data_files_all(o->files, &n);

	for (; o->n_watched < n; o->n_watched++)
		bifang_remove_on_abort(files[o->n_watched].path, 1);
	BIFANG_CHECK(status, &err);
}

/* What Parquet's own statistics have is what manifests want to know. Returns the column's bytes;
 * -1: the file does not have it. */
static int64_t
bounds_of_column(const BfSchema *schema, const BfIceMetricsColumn *column,
				 const BfParquetWritten *written, BfBounds *out)
{
	bf_ice_metrics_begin(schema, column, out);
	for (int32_t i = 0; i < written->n_columns; i++)
	{
		const BfParquetColumnMetrics *m = &written->columns[i];

		if (m->field_id != column->field_id || m->repeated || !bf_type_equal(m->type, out->type))
			continue;
		out->values = m->values;
		out->nulls = m->nulls;
		out->nans = m->nans;
		/* Spark takes a bound of mode "full" for a value, so it must not be a cut one. */
		out->has = m->has_lower && m->has_upper &&
				   (column->kind != BF_ICE_METRICS_FULL || (m->lower_exact && m->upper_exact));
		if (out->has)
		{
			out->min = m->lower;
			out->max = m->upper;
		}
		return m->bytes;
	}
	return -1;
}

BfIceNewFile
bifang_layout_file(BfArena *a, const BifangLayout *layout, const BfSchema *schema,
				   const BfDataFile *file)
{
	BfBounds *bounds = palloc0(sizeof *bounds * (Size) Max(layout->n_metrics, 1));
	int64_t *sizes = palloc(sizeof *sizes * (Size) Max(layout->n_metrics, 1));
	int64_t *splits = palloc(sizeof *splits * (Size) file->is.n_row_groups);
	BfIceNewFile f = {.path = pstrdup(file->path),
					  .record_count = file->is.rows,
					  .file_size = file->is.bytes,
					  .n_splits = file->is.n_row_groups,
					  .splits = splits,
					  .sort_order_id = layout->order.id};
	BfError err = {0};

	Assert(file->is.rows > 0 && file->is.n_row_groups > 0);
	memcpy(splits, file->is.splits, sizeof *splits * (Size) file->is.n_row_groups);
	for (int32_t i = 0; i < layout->n_metrics; i++)
		sizes[i] = bounds_of_column(schema, &layout->metrics[i], &file->is, &bounds[i]);
	BIFANG_CHECK(bf_ice_metrics_write_parquet(a, layout->metrics, bounds, sizes, layout->n_metrics,
											  &f.metrics, &err),
				 &err);
	pfree(bounds);
	pfree(sizes);
	return f;
}

static void
add_file(BifangPass *p, const BifangInput *input, const BfDataFile *file)
{
	BfIceNewFile *f;

	if (p->n_files == p->n_files_max)
	{
		p->n_files_max = Max(16, 2 * p->n_files_max);
		p->files = p->files == NULL ? palloc(sizeof *f * (Size) p->n_files_max)
									: repalloc_huge(p->files, sizeof *f * (Size) p->n_files_max);
	}
	f = &p->files[p->n_files++];
	*f = bifang_layout_file(p->arena, &p->layout, p->lake->table->schema, file);
	f->spec_id = input->file->spec_id;
	f->n_partition = input->file->n_partition;
	f->partition = input->file->partition;
	p->rows += file->is.rows;
	p->bytes += file->is.bytes;
}

/* The files from the n-th on. */
static void
take_back(BifangPass *p, int n)
{
	List *paths = NIL;

	while (p->n_files > n)
	{
		const BfIceNewFile *f = &p->files[--p->n_files];

		p->rows -= f->record_count;
		p->bytes -= f->file_size;
		paths = lappend(paths, unconstify(char *, f->path));
	}
	if (paths != NIL)
		bifang_store_remove(p->lake->table->location.store, paths);
	Assert(p->rows >= 0 && p->bytes >= 0);
}

void
bifang_pass_discard(BifangPass *p)
{
	p->n_files -= p->n_adopted;
	p->n_adopted = 0;
	take_back(p, 0);
	if (p->moves != NULL)
		bifang_moves_free(p->moves);
	p->moves = NULL;
}

/* ---- rows ---- */

static void
write_rows(Output *o, const BfBatch *batch, const BifangInputRow *places)
{
	for (int32 row = bf_batch_next(batch, 0); o->moves != NULL && row >= 0;
		 row = bf_batch_next(batch, row + 1))
		bifang_moves_add_row(o->moves, places[row]);
	write_batch(o, batch);
}

static void
put_rows(Output *o, const BfBatch *batch, const BifangInputRow *places)
{
	if (o->sort != NULL)
		bifang_sort_put(o->sort, batch, places);
	else
		write_rows(o, batch, places);
}

/* What it returns is of reading. */
static BfStatus
copy_rows(const BifangPass *p, const BifangInput *input, Output *o, BfError *err)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang input", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	BifangInputRow *places = palloc(sizeof *places * BF_BATCH_ROWS);
	BfReader *reader = NULL;
	const BfBatch *batch = NULL;
	BfStatus status =
		bifang_pass_read(p, input, bifang_arena(cxt, "rows", BIFANG_ARENA_MAX_SCAN), &reader, err);

	while (status == BF_OK)
	{
		CHECK_FOR_INTERRUPTS();
		status = reader->next(reader, &batch, err);
		if (status != BF_OK || batch == NULL)
			break;
		Assert(input->ledger != NULL ? batch->entry != NULL : batch->first_row >= 0);
		for (int32 row = 0; row < batch->n_rows; row++)
			places[row] =
				(BifangInputRow){input->ledger != NULL ? batch->entry[row] : batch->first_row + row,
								 input - p->inputs.all};
		put_rows(o, batch, places);
	}
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
	return status;
}

/* Returns a ledger that was found to be damaged; then the files are of no use. */
static const BifangLedger *
copy_inputs(BifangPass *p, const BifangInput *inputs, int n, Output *o)
{
	const BfBatch *batch;
	BfError err = {0};

	for (int i = 0; i < n; i++)
	{
		const BifangLedger *l = inputs[i].ledger;

		if (list_member_ptr(p->damaged, l))
			continue;
		if (p->spool == NULL)
			bifang_pass_prefetch(p, (int) (&inputs[i] - p->inputs.all));
		while (p->spool != NULL &&
			   (batch = bifang_sort_next(p->spool, (int32) (&inputs[i] - p->inputs.all))) != NULL)
			put_rows(o, batch, bifang_sort_places(p->spool));
		if (p->spool == NULL && (l == NULL || inputs[i].ranges.n > 0) &&
			copy_rows(p, &inputs[i], o, &err) != BF_OK)
		{
			if (l == NULL || !bifang_ledger_is_damaged(l, &err))
				bifang_report(&err);
			bifang_ledger_passed_over(l, &err, "is not optimized");
			return l;
		}
		p->done[p->n_done++] = inputs[i].file;
		if (inputs[i].file->path != NULL)
			bifang_progress_add(1, inputs[i].file->file_size);
	}
	while (o->sort != NULL && (batch = bifang_sort_next(o->sort, 0)) != NULL)
	{
		CHECK_FOR_INTERRUPTS();
		write_rows(o, batch, bifang_sort_places(o->sort));
	}
	write_batch(o, NULL);
	return NULL;
}

/* The partition's rows are in the files from the first on; if there are none, they are void. */
static void
note_files(const BifangPass *p, int first)
{
	if (first == p->n_files)
		bifang_moves_take_back(p->moves);
	for (int i = first; i < p->n_files; i++)
		bifang_moves_add_file(p->moves, bifang_source_of_file(p->lake->table, p->files[i].path),
							  p->files[i].record_count);
}

bool
bifang_pass_write_partition(BifangPass *p, const BifangInput *inputs, int n)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang partition", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	Output o = {.arena = bifang_arena(cxt, "partition", BIFANG_ARENA_MAX_SCAN),
				.place = p->place,
				.moves = p->moves};
	const BfDataFilesWhat what = {.schema = p->layout.columns.schema,
								  .parquet = &p->layout.parquet,
								  .target_bytes = p->target_bytes,
								  .store = p->lake->table->location.store,
								  .name = next_name,
								  .arg = &o};
	const int first_done = p->n_done;
	const int first_file = p->n_files;
	const BifangLedger *damaged;
	const BfDataFile *files;
	int32_t n_files;
	BfError err = {0};

	BIFANG_CHECK(bf_data_files_new(o.arena, &what, &o.files, &err), &err);
	p->deletes =
		bifang_delete_set_new(cxt, p->lake->table, true, NULL, palloc0(sizeof(BfDeleteCounters)));
	if (p->layout.order.n_fields > 0)
		o.sort = bifang_sort_begin(o.arena, &p->layout);
	damaged = copy_inputs(p, inputs, n, &o);
	if (o.sort != NULL)
		bifang_sort_end(o.sort);
	MemoryContextSwitchTo(caller);
	files = bf_data_files_all(o.files, &n_files);
	for (int32_t i = 0; i < n_files; i++)
		add_file(p, inputs, &files[i]);
	MemoryContextDelete(cxt);
	p->deletes = NULL;
	if (p->moves != NULL)
		note_files(p, damaged == NULL ? first_file : p->n_files);
	if (damaged == NULL)
		return true;
	p->damaged = lappend(p->damaged, unconstify(BifangLedger *, damaged));
	p->n_done = first_done;
	take_back(p, first_file);
	return false;
}

BfIceDataFile *
bifang_pass_files(const BifangPass *p)
{
	BfIceDataFile *files = palloc(sizeof *files * (Size) p->n_files);

	for (int i = 0; i < p->n_files; i++)
	{
		const BfIceNewFile *f = &p->files[i];

		files[i] = (BfIceDataFile){.path = f->path,
								   .format = BF_ICE_FORMAT_PARQUET,
								   .record_count = f->record_count,
								   .file_size = f->file_size,
								   .spec_id = f->spec_id,
								   .n_partition = f->n_partition,
								   .partition = unconstify(BfValue *, f->partition),
								   .first_row_id = -1};
	}
	return files;
}

void
bifang_pass_log(const BifangPass *p, const BifangTable *t, const char *kind, TimestampTz started_at,
				int64 snapshot_id)
{
	BifangJob job = {.kind = kind, .started_at = started_at};

	if (p->n_done == 0)
		return;
	Assert(snapshot_id > 0);
	bifang_table_set_job(t, &job);
	job.rows = p->rows;
	job.files = p->n_files;
	job.bytes = p->bytes;
	job.snapshot_id = snapshot_id;
	bifang_catalog_insert_job(&job);
}
