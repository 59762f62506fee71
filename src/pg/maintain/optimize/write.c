/*
 * pg/maintain/optimize/write.c: the rows of one partition after the other become
 * <table>/data/bifang-<uuid>.parquet, of about a wanted size.
 *
 * Rows of a ledger that can't be read stay where they are; those of others move.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "lake/maintain/late_deletes.h"
#include "lake/maintain/runs.h"
#include "pg/dml/files/sort.h"
#include "pg/dml/files/writer.h"
#include "pg/maintain/damage.h"
#include "pg/scan/source/origins.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/server/storage/storage.h"
#include "pg/server/threads.h"

/* ---- files ---- */

static void
add_file(BifangPass *p, const BfInput *input, const BfIceNewFile *file)
{
	BfIceNewFile *f;

	if (p->n_files == p->n_files_max)
	{
		p->n_files_max = Max(16, 2 * p->n_files_max);
		p->files = p->files == NULL ? palloc(sizeof *f * (Size) p->n_files_max)
									: repalloc_huge(p->files, sizeof *f * (Size) p->n_files_max);
	}
	f = &p->files[p->n_files++];
	*f = *file;
	f->spec_id = input->file->spec_id;
	f->n_partition = input->file->n_partition;
	f->partition = input->file->partition;
	p->rows += f->record_count;
	p->bytes += f->file_size;
}

void
bifang_pass_discard(BifangPass *p)
{
	List *paths = NIL;

	p->n_files -= p->adopted.n;
	p->adopted.n = 0;
	while (p->n_files > 0)
	{
		const BfIceNewFile *f = &p->files[--p->n_files];

		p->rows -= f->record_count;
		p->bytes -= f->file_size;
		paths = lappend(paths, unconstify(char *, f->path));
	}
	if (paths != NIL)
		bifang_store_remove(p->lake->table->location.store, paths);
	Assert(p->rows >= 0 && p->bytes >= 0);
	if (p->moves != NULL)
		bifang_moves_free(p->moves);
	p->moves = NULL;
}

/* ---- rows ---- */

/* What it returns is of reading. */
static BfStatus
copy_rows(const BifangPass *p, const BfInput *input, BifangFileWriter *w, BfError *err)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang input");
	BfInputRow *places = palloc(sizeof *places * BF_BATCH_ROWS);
	BfReader *reader = NULL;
	const BfBatch *batch = NULL;
	BfStatus status = bifang_pass_read(
		p, input, bifang_arena(scratch.cxt, "rows", BIFANG_ARENA_MAX_SCAN), &reader, err);

	while (status == BF_OK)
	{
		CHECK_FOR_INTERRUPTS();
		status = reader->next(reader, &batch, err);
		if (status != BF_OK || batch == NULL)
			break;
		bf_input_place_rows(&p->inputs, input, batch, places);
		bifang_file_writer_put(w, batch, places);
	}
	bifang_scratch_end(scratch);
	return status;
}

static void
copy_inputs(BifangPass *p, const BfInput *inputs, int n, BifangFileWriter *w)
{
	const BfBatch *batch;
	BfError err = {0};

	for (int i = 0; i < n; i++)
	{
		const BifangLedger *l = inputs[i].ledger;

		if (p->spool == NULL)
			bifang_pass_prefetch(p, (int) (&inputs[i] - p->inputs.all));
		while (p->spool != NULL &&
			   (batch = bifang_sort_next(p->spool, (int32) (&inputs[i] - p->inputs.all))) != NULL)
			bifang_file_writer_put(w, batch, bifang_sort_places(p->spool));
		if (p->spool == NULL && (l == NULL || inputs[i].ranges.n > 0) &&
			copy_rows(p, &inputs[i], w, &err) != BF_OK)
			bifang_ledger_report(ERROR, l, &err, "cannot be flushed");
		p->done[p->n_done++] = inputs[i].file;
		if (inputs[i].file->path != NULL)
			bifang_progress_add(1, inputs[i].file->file_size);
	}
	bifang_file_writer_end_partition(w);
}

/* The partition's rows are in the files from the first on; if there are none, they are void. */
static void
note_files(const BifangPass *p, int first)
{
	if (first == p->n_files)
		bifang_moves_discard_unassigned(p->moves);
	for (int i = first; i < p->n_files; i++)
		bifang_moves_add_file(p->moves, bifang_source_of_file(p->lake->table, p->files[i].path),
							  p->files[i].record_count);
}

/* Somebody waits for the maintenance that a session runs, as for CREATE INDEX. */
static int
threads_for(const BfInput *inputs, int n)
{
	double rows = 0;

	if (MyBackendType == B_BG_WORKER)
		return 0;
	for (int i = 0; i < n; i++)
		rows += (double) inputs[i].file->record_count;
	return Max(Min(bifang_threads_for(rows) - 1, max_parallel_maintenance_workers), 0);
}

void
bifang_pass_write_partition(BifangPass *p, const BfInput *inputs, int n)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang partition");
	/* The inputs of a repartitioning stand for partitions, and have no path. */
	BfFileOrigins *origins = inputs->file->path != NULL ? bifang_origins_begin(&p->inputs) : NULL;
	BifangFileWriter *w = bifang_file_writer_new(
		&(BifangFileWriterSpec){p->lake->table, &p->layout, p->place, p->target_bytes, p->moves,
								origins, .n_threads = threads_for(inputs, n)});
	const int first_file = p->n_files;
	BfIceNewFile file;

	p->deletes = bifang_delete_set_new(scratch.cxt, p->lake->table, true, NULL,
									   palloc0(sizeof(BfDeleteCounters)));
	copy_inputs(p, inputs, n, w);
	bifang_file_writer_drop_rows(w);
	MemoryContextSwitchTo(scratch.caller);
	while (bifang_file_writer_next(w, p->arena, &file))
	{
		add_file(p, inputs, &file);
		if (origins != NULL)
			bifang_origins_put(origins, p->lake->table, &file);
	}
	bifang_scratch_end(scratch);
	p->deletes = NULL;
	if (p->moves != NULL)
		note_files(p, first_file);
}

BfIceDataFile *
bifang_pass_files(const BifangPass *p)
{
	BfIceDataFile *files = palloc(sizeof *files * (Size) p->n_files);

	for (int i = 0; i < p->n_files; i++)
		files[i] = bf_file_as_planned(&p->files[i]);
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
	job.rows = p->rows;
	job.files = p->n_files;
	job.bytes = p->bytes;
	job.snapshot_id = snapshot_id;
	bifang_table_log_job(t, &job);
}
