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

#include "base/map.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"
#include "pg/table/partition.h"

/* Temporary files hold the rows of inputs of so many target sizes. */
#define PORTION_TARGETS 8
#define KEY_BYTES_MAX ((size_t) 1 << 20)

typedef struct Regrouping
{
	BifangPass *pass;
	const BfIceSpec *spec;
	BifangSort *rows;
	BfMap numbers;		  /* a partition's key -> its place in `partitions` */
	BfBuffer *partitions; /* BifangInput */
	BfBuffer *key;
	BfValue *values; /* of one row */
} Regrouping;

/* The values last until the commit. */
static BfStatus
add_partition(Regrouping *g, BfError *err)
{
	BfArena *a = g->pass->arena;
	BfIceDataFile *f;

	BF_NEW(a, f, 1, err);
	*f = (BfIceDataFile){.spec_id = g->spec->spec_id, .n_partition = g->spec->n_fields};
	BF_NEW(a, f->partition, f->n_partition, err);
	for (int32 i = 0; i < f->n_partition; i++)
	{
		BfView *view = &f->partition[i].v.view;

		f->partition[i] = g->values[i];
		if (!g->values[i].is_null && bf_type_storage(g->values[i].type) == BF_STORE_VIEW)
			BF_TRY_PTR(a, view->ptr, bf_arena_memdup(a, view->ptr, view->len), err);
	}
	return bf_buffer_append(g->partitions, &(BifangInput){.file = f}, sizeof(BifangInput), err);
}

static BfStatus
place_row(Regrouping *g, const BfBatch *batch, int32 row, BifangInputRow *out, BfError *err)
{
	const int64 n_known = g->numbers.n;
	int64_t *number;

	/* The key must not be empty in a table without partitions. */
	g->key->len = 0;
	BF_TRY(bf_buffer_u32be(g->key, 0, err));
	BF_TRY(bifang_partition_of_row(g->spec, g->pass->layout.columns.schema, batch, row, g->values,
								   g->key, err));
	BF_TRY(bf_map_put(&g->numbers, g->key->data, g->key->len,
					  bf_map_hash(&g->numbers, g->key->data, g->key->len), n_known, &number, err));
	*out = (BifangInputRow){.input = *number};
	return *number == n_known ? add_partition(g, err) : BF_OK;
}

static BfStatus
read_input(Regrouping *g, const BifangInput *input, BfError *err)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "rows", BIFANG_ARENA_MAX_SCAN);
	BifangInputRow *places = palloc(sizeof *places * BF_BATCH_ROWS);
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
			BF_TRY(place_row(g, batch, row, &places[row], err));
		bifang_sort_put(g->rows, batch, places);
	}
}

/* Returns the number of inputs. */
static int
read_portion(Regrouping *g, int start)
{
	BifangPass *p = g->pass;
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang input", ALLOCSET_DEFAULT_SIZES);
	int64 room = PORTION_TARGETS * p->target_bytes;
	int end = start;
	BfError err = {0};

	p->deletes = bifang_delete_set_new(CurrentMemoryContext, p->lake->table, true, NULL,
									   palloc0(sizeof(BfDeleteCounters)));
	for (; end < p->inputs.n && p->inputs.all[end].is_outdated && room > 0; end++)
	{
		const BifangInput *input = &p->inputs.all[end];
		MemoryContext caller = MemoryContextSwitchTo(cxt);

		bifang_pass_prefetch(p, end);
		BIFANG_CHECK(read_input(g, input, &err), &err);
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
begin_regrouping(Regrouping *g, BifangPass *p, const BifangLayout *layout)
{
	const BfIceMetadata *m = p->lake->table->metadata;
	BfArena *a = bifang_arena(CurrentMemoryContext, "partitions", BIFANG_ARENA_MAX_METADATA);
	uint64 seed;
	BfError err = {0};

	*g = (Regrouping){p, bf_ice_spec(m, m->specs.default_id), bifang_sort_begin_grouped(a, layout)};
	g->values = palloc(sizeof *g->values * (Size) g->spec->n_fields);
	BIFANG_CHECK(bifang_host()->random(bifang_host(), &seed, sizeof seed, &err), &err);
	bf_map_init(&g->numbers, a, seed);
	BIFANG_CHECK(bf_buffer_new(a, KEY_BYTES_MAX, &g->key, &err), &err);
	BIFANG_CHECK(bf_buffer_new(a, MaxAllocSize, &g->partitions, &err), &err);
}

int
bifang_pass_repartition(BifangPass *p, int start)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang repartition", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	BifangPass writing = *p;
	Regrouping g;
	int n;

	/* Only a worker's rows change meanwhile, and it rewrites what is due. */
	Assert(p->moves == NULL && p->spool == NULL);
	if (writing.layout.order.n_fields > 0)
		writing.layout.sort_kb /= 2;
	begin_regrouping(&g, p, &writing.layout);
	n = read_portion(&g, start);
	writing.inputs = (BifangInputs){(BifangInput *) g.partitions->data, (int) g.numbers.n};
	writing.spool = g.rows;
	writing.done = palloc(sizeof *writing.done * (Size) writing.inputs.n);
	writing.n_done = 0;
	MemoryContextSwitchTo(caller);
	for (int i = 0; i < writing.inputs.n; i++)
		(void) bifang_pass_write_partition(&writing, &writing.inputs.all[i], 1);
	bifang_sort_end(g.rows);
	MemoryContextDelete(cxt);
	p->files = writing.files;
	p->n_files = writing.n_files;
	p->n_files_max = writing.n_files_max;
	p->rows = writing.rows;
	p->bytes = writing.bytes;
	return n;
}
