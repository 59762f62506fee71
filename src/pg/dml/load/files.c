/*
 * pg/dml/load/files.c: see files.h.
 */
#include "pg/dml/load/files.h"

#include "utils/memutils.h"

#include "pg/dml/files/sort.h"
#include "pg/dml/files/writer.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/threads.h"
#include "vec/fields.h"
#include "lake/write/partitions.h"

struct BifangLoadFiles
{
	BfArena *arena;
	BfFileLayout layout;
	BifangFileWriter *writer;
	BifangSort *waiting; /* the rows by partition; NULL if the table has no partitions */
	BfInputRow *places;	 /* for each row of a batch, its own number and that of its partition */
	int64 n_rows;
	BfBuffer *order; /* int32; NULL: nobody asks, or the rows keep their order */

	const BfIceSpec *spec;
	BfPartitions *partitions; /* NULL if the table has none */
	int64 open;				  /* the partition whose rows go straight to the writer */
	bool is_mixed;			  /* the rows of all others wait */

	BfIceNewFile *files;
	int32 n_files;
};

BifangLoadFiles *
bifang_load_files_new(const BifangTable *t, bool wants_order)
{
	const BfIceMetadata *m = t->ice->metadata;
	BifangLoadFiles *f = palloc0(sizeof *f);
	BfDataPlace place;

	f->spec = bf_ice_spec(m, m->specs.default_id);
	if (f->spec == NULL ||
		bf_fields_have_kind(t->ice->schema->fields, t->ice->schema->n_fields, BF_KIND_NULL))
		return NULL;
	f->arena = bifang_arena(CurrentMemoryContext, "loaded files", BIFANG_ARENA_MAX_METADATA);
	place = bifang_load_place(f->arena, t);
	f->places = palloc0(sizeof *f->places * BF_BATCH_ROWS);
	f->files = palloc(sizeof *f->files);
	bifang_file_layout(f->arena, t->ice, false, &f->layout);
	if (f->spec->n_fields > 0)
	{
		BIFANG_CALL(bf_partitions_new, f->arena, f->spec, t->ice->schema, true, &f->partitions);
		if (f->layout.order.n_fields > 0)
			f->layout.sort_bytes /= 2;
		f->waiting = bifang_sort_begin_grouped(f->arena, &f->layout);
	}
	if (wants_order && (f->waiting != NULL || f->layout.order.n_fields > 0))
		BIFANG_CALL(bf_buffer_new, f->arena, MaxAllocSize, &f->order);
	f->writer = bifang_file_writer_new(&(BifangFileWriterSpec){
		t->ice, &f->layout, place, bf_target_file_bytes(m), .order = f->order,
		.n_threads = Max(bifang_threads_for(PG_INT32_MAX) - 1, 0), .of_statement = true});
	return f;
}

static void
end_partition(BifangLoadFiles *f, int64 number)
{
	BfIceNewFile file;

	bifang_file_writer_end_partition(f->writer);
	while (bifang_file_writer_next(f->writer, f->arena, &file))
	{
		file.spec_id = f->spec->spec_id;
		file.n_partition = f->spec->n_fields;
		file.partition = f->partitions != NULL ? bf_partitions_values(f->partitions, number) : NULL;
		f->files = repalloc_huge(f->files, sizeof file * (Size) (f->n_files + 1));
		f->files[f->n_files++] = file;
	}
}

/* Partitions are numbered as they appear, so they come one after the other while the numbers
 * ascend.
 */
static void
put_by_partition(BifangLoadFiles *f, const BfBatch *batch)
{
	uint64 bits[BF_VALIDITY_WORDS];
	int64 last = f->open;
	BfBatch part;

	for (int32 row = -1; (row = bf_batch_next(batch, row + 1)) >= 0; last = f->places[row].input)
	{
		BIFANG_CALL(bf_partitions_number, f->partitions, batch, row, &f->places[row].input);
		f->is_mixed |= f->places[row].input < last;
	}
	for (;; f->open++)
	{
		part = bf_rows_of_input(f->places, batch, f->open, false, bits);
		if (part.n_selected > 0)
			bifang_file_writer_put(f->writer, &part, f->places);
		if (f->is_mixed || f->open == last)
			break;
		end_partition(f, f->open);
	}
	if (!f->is_mixed)
		return;
	part = bf_rows_of_input(f->places, batch, f->open, true, bits);
	bifang_sort_put(f->waiting, &part, f->places);
}

void
bifang_load_files_put(BifangLoadFiles *f, const BfBatch *batch)
{
	for (int32 row = -1; f->order != NULL && (row = bf_batch_next(batch, row + 1)) >= 0;)
		f->places[row].row = f->n_rows++;
	if (f->waiting != NULL)
		put_by_partition(f, batch);
	else
		bifang_file_writer_put(f->writer, batch, f->places);
}

const BfIceNewFile *
bifang_load_files_end(BifangLoadFiles *f, int32 *n, const int32 **order)
{
	end_partition(f, f->open);
	for (int32 i = 0; f->is_mixed && i < bf_partitions_count(f->partitions); i++)
	{
		const BfBatch *batch;

		while ((batch = bifang_sort_next(f->waiting, i)) != NULL)
			bifang_file_writer_put(f->writer, batch, bifang_sort_places(f->waiting));
		end_partition(f, i);
	}
	if (f->waiting != NULL)
		bifang_sort_end(f->waiting);
	f->waiting = NULL;
	*order = f->order != NULL ? (const int32 *) f->order->data : NULL;
	*n = f->n_files;
	return f->files;
}

void
bifang_load_files_watch(BifangLoadFiles *f)
{
	bifang_file_writer_watch(f->writer);
}
