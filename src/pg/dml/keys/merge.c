/*
 * pg/dml/keys/merge.c: keeps the runs of a primary key's index few.
 *
 * A look-up searches every run. So the smallest runs are merged until each is more than eight times
 * as large as all smaller ones together. The keys of files that are gone are left out on the way,
 * and a run of which more than half is about such files is written again.
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"
#include "lib/binaryheap.h"

#include "pg/catalog/key/runs.h"
#include "pg/server/lists.h"

#define GROWTH 8

typedef struct Input
{
	const BifangIndexedRun *run;
	int32 *numbers; /* the numbers of the run's files in the new run; -1: left out */
	BifangRunReader reader;
} Input;

static int
compare_sizes(const ListCell *a, const ListCell *b)
{
	const BifangIndexedRun *x = lfirst(a);
	const BifangIndexedRun *y = lfirst(b);

	return (x->n_live_rows > y->n_live_rows) - (x->n_live_rows < y->n_live_rows);
}

/* Chooses the runs to merge. `runs` ascend by size. */
static List *
choose_runs(List *runs, bool purge)
{
	int64 smaller = 0;
	int n = 0;

	bifang_foreach (const BifangIndexedRun, r, runs)
	{
		if ((foreach_current_index(r) > 0 && r->n_live_rows / GROWTH <= smaller) ||
			r->n_live_rows < r->run.n_items / 2 || (purge && r->n_live_files < r->run.n_files))
			n = foreach_current_index(r) + 1;
		smaller += r->n_live_rows;
	}
	return list_truncate(runs, n);
}

/* The order is reversed, because the heap has its greatest element on top. */
static int
compare_inputs(Datum a, Datum b, void *arg)
{
	return bf_pk_compare(&((const Input *) DatumGetPointer(b))->reader.block.item.key,
						 &((const Input *) DatumGetPointer(a))->reader.block.item.key);
}

/* The least key of all inputs but the first; NULL if there is no other. */
static const BfPkKey *
second_key(const binaryheap *heap)
{
	const int child =
		heap->bh_size > 2 && compare_inputs(heap->bh_nodes[2], heap->bh_nodes[1], NULL) > 0 ? 2 : 1;

	return child < heap->bh_size
			   ? &((const Input *) DatumGetPointer(heap->bh_nodes[child]))->reader.block.item.key
			   : NULL;
}

static void
copy_items(Input *inputs, int n, BifangRunWriter *to)
{
	binaryheap *heap = binaryheap_allocate(n, compare_inputs, NULL);

	for (int i = 0; i < n; i++)
		if (bifang_run_next(&inputs[i].reader))
			binaryheap_add(heap, PointerGetDatum(&inputs[i]));
	while (!binaryheap_empty(heap))
	{
		Input *least = (Input *) DatumGetPointer(binaryheap_first(heap));
		BfPkItem item = least->reader.block.item;

		item.file = least->numbers[item.file];
		if (item.file < 0)
			(void) bf_pk_block_skip(&least->reader.block, NULL);
		else
		{
			bifang_run_add(to, &item);
			bifang_run_add_following(to, &least->reader, second_key(heap));
		}
		if (bifang_run_next(&least->reader))
			binaryheap_replace_first(heap, PointerGetDatum(least));
		else
			(void) binaryheap_remove_first(heap);
	}
	binaryheap_free(heap);
}

static void
merge_runs(const BifangKeyIndex *x, const List *runs)
{
	int n = list_length(runs);
	Input *inputs = palloc(sizeof *inputs * (Size) n);
	int64 *files = palloc(sizeof *files * (Size) x->lake->plan->n_files);
	BifangIndexed blocks = bifang_key_blocks_open();
	BifangRunWriter *to = bifang_run_create(&x->key, GetCurrentCommandId(true));
	int32 n_files = 0;

	for (int i = 0; i < n; i++)
	{
		const BifangIndexedRun *r = inputs[i].run = list_nth(runs, i);

		inputs[i].numbers = palloc(sizeof *inputs[i].numbers * (Size) r->run.n_files);
		for (int32 f = 0; f < r->run.n_files; f++)
		{
			inputs[i].numbers[f] = r->in_plan[f] < 0 ? -1 : n_files;
			if (r->in_plan[f] >= 0)
				files[n_files++] = r->run.files[f];
		}
		bifang_run_begin(&inputs[i].reader, &blocks, &r->run, NULL, x->snap);
	}
	copy_items(inputs, n, to);
	for (int i = 0; i < n; i++)
		bifang_run_end(&inputs[i].reader);
	bifang_indexed_close(blocks);
	bifang_run_finish(to, files, n_files);
	for (int i = 0; i < n; i++)
		bifang_key_run_delete(x->key.table_id, inputs[i].run->run.id);
}

void
bifang_keys_merge(const BifangKeyIndex *x, bool purge)
{
	List *runs = NIL;

	for (int32 i = 0; i < x->cover->n_runs; i++)
		if (x->cover->runs[i].n_live_files > 0)
			runs = lappend(runs, &x->cover->runs[i]);
		else if (!x->cover->runs[i].in_log)
			bifang_key_run_delete(x->key.table_id, x->cover->runs[i].run.id);
	list_sort(runs, compare_sizes);
	runs = choose_runs(runs, purge);
	if (runs != NIL)
		merge_runs(x, runs);
	CommandCounterIncrement();
}
