/*
 * pg/maintain/optimize/repartition.c: rows of files of an earlier partition spec move into the
 * partitions of the current one.
 *
 *   a portion of the inputs --> sorted by new partition --> write.c, as a pass of its own
 *
 * That pass has one input for each new partition, whose file is only the partition's values.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/dml/files/sort.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "lake/write/partitions.h"

/* A portion's inputs, whose rows wait in temporary files, have this many times the target size. */
#define PORTION_TARGETS 8

typedef struct Regrouping
{
	BifangPass *pass;
	const BfIceSpec *spec;
	BifangSort *rows;
	BfPartitions *partitions;
} Regrouping;

static BfStatus
read_input(Regrouping *g, const BfInput *input, BfError *err)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "rows", BIFANG_ARENA_MAX_SCAN);
	BfInputRow *places = palloc0(sizeof *places * BF_BATCH_ROWS);
	const BfBatch *batch;
	BfReader *reader;

	BF_TRY(bifang_pass_read(g->pass, input, a, &reader, err));
	for (;;)
	{
		CHECK_FOR_INTERRUPTS();
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			return BF_OK;
		for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
			BF_TRY(bf_partitions_number(g->partitions, batch, row, &places[row].input, err));
		bifang_sort_put(g->rows, batch, places);
	}
}

/* Sorts the rows of one portion by their new partitions, and returns the number of its inputs. */
static int
read_portion(Regrouping *g, int start)
{
	BifangPass *p = g->pass;
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang input", ALLOCSET_DEFAULT_SIZES);
	int64 room = PORTION_TARGETS * p->target_bytes;
	int end = start;

	p->deletes = bifang_delete_set_new(CurrentMemoryContext, p->lake->table, true, NULL,
									   palloc0(sizeof(BfDeleteCounters)));
	for (; end < p->inputs.n && p->inputs.all[end].is_outdated && room > 0; end++)
	{
		const BfInput *input = &p->inputs.all[end];
		MemoryContext caller = MemoryContextSwitchTo(cxt);

		bifang_pass_prefetch(p, end);
		BIFANG_CALL(read_input, g, input);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(cxt);
		p->done[p->n_done++] = input->file;
		room -= input->file->file_size;
		bifang_progress_add(1, input->file->file_size);
	}
	p->deletes = NULL;
	return end - start;
}

static void
begin_regrouping(Regrouping *g, BifangPass *p, const BfFileLayout *layout)
{
	const BfIceMetadata *m = p->lake->table->metadata;
	BfArena *a = bifang_arena(CurrentMemoryContext, "partitions", BIFANG_ARENA_MAX_METADATA);

	*g = (Regrouping){p, bf_ice_spec(m, m->specs.default_id), bifang_sort_begin_grouped(a, layout)};
	BIFANG_CALL(bf_partitions_new, a, g->spec, layout->columns.schema, false, &g->partitions);
}

int
bifang_pass_repartition(BifangPass *p, int start)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang repartition");
	BifangPass writing = *p;
	Regrouping g;
	int n;

	/* Only a worker's rows change meanwhile, and it rewrites what is due. */
	Assert(p->moves == NULL && p->spool == NULL);
	if (writing.layout.order.n_fields > 0)
		writing.layout.sort_bytes /= 2;
	begin_regrouping(&g, p, &writing.layout);
	n = read_portion(&g, start);
	writing.inputs = (BfInputs){.n = (int) bf_partitions_count(g.partitions)};
	writing.inputs.all =
		palloc_extended(sizeof(BfInput) * (Size) writing.inputs.n, MCXT_ALLOC_HUGE);
	/* The new files refer to the values until the commit. */
	BIFANG_CALL(bf_inputs_of_partitions, p->arena, g.spec, g.partitions, &writing.inputs);
	writing.ahead = (BifangInputPrefetch){0};
	writing.spool = g.rows;
	writing.done = palloc(sizeof *writing.done * (Size) writing.inputs.n);
	writing.n_done = 0;
	MemoryContextSwitchTo(scratch.caller);
	for (int i = 0; i < writing.inputs.n; i++)
		bifang_pass_write_partition(&writing, &writing.inputs.all[i], 1);
	bifang_sort_end(g.rows);
	bifang_scratch_end(scratch);
	p->files = writing.files;
	p->n_files = writing.n_files;
	p->n_files_max = writing.n_files_max;
	p->rows = writing.rows;
	p->bytes = writing.bytes;
	return n;
}
