/*
 * Batches whose columns are encoded by several threads (writer.h).
 *
 * Columns have nothing in common but the writer's scratch space and its count of rows. So each
 * thread works with a copy of the writer that has a scratch space of its own, and takes one column
 * after the other through all batches. The columns with the most bytes go first.
 *
 * A column with more than a thread's part of the bytes would set the pace. Its thread only encodes
 * its pages, and queues them. Any thread without a column compresses them, and they go into their
 * chunk in order when all threads have ended.
 */
#include <stdatomic.h>

#include "base/sort.h"
#include "parquet/write/internal.h"
#include "vec/bits.h"

#define LANE_BYTES_MAX ((size_t) 1 << 32)
/* Pages beyond these are compressed by their own thread. */
#define QUEUED_PAGES_MAX 256

typedef struct Page
{
	BfiDataPage page;
	struct Page *next; /* from the same lane */
} Page;

typedef struct Lane
{
	BfiPageQueue queue;	  /* first: it stands for the whole */
	BfParquetWriter *own; /* the writer's copy, while a thread works here */
	BfArena
		*pages;	 /* owned by `arena`; has the pages that wait, and what this lane has compressed */
	Page *first; /* of the pages that this lane has encoded */
	Page **end;
	BfArena *arena; /* owned; arenas of one tree must not be used by two threads */
	BfiScratch scratch;
	BfiShred *shred;
	BfError error;
} Lane;

typedef struct Task
{
	int32_t column;
	int32_t leaf; /* the first of the column */
	size_t bytes;
	bool is_wide;
} Task;

struct BfiShare
{
	const BfBatch *const *batches;
	int32_t n_batches;
	int64_t rows;
	size_t text_bytes;
	int64_t expected_rows;
	Task *tasks;
	atomic_int next_task;
	atomic_int n_wide;	 /* columns that are being encoded, or have yet to be */
	atomic_int n_queued; /* may exceed the queue's length */
	atomic_int n_taken;
	Page *_Atomic queued[QUEUED_PAGES_MAX];
	Lane lanes[BF_PARQUET_LANES_MAX];
};

static void
free_lanes(void *arg)
{
	BfiShare *s = arg;

	for (int32_t i = 0; i < BF_PARQUET_LANES_MAX; i++)
		if (s->lanes[i].arena != NULL)
			bf_arena_free(s->lanes[i].arena);
}

/* ---- the pages of wide columns ---- */

static BfStatus
pack_page(Lane *l, BfiDataPage *p, BfError *err)
{
	BF_TRY(bfi_page_pack(l->own, p, err));
	if (p->is_compressed)
		BF_TRY_PTR(l->pages, p->packed.ptr, bf_arena_memdup(l->pages, p->packed.ptr, p->packed.len),
				   err);
	return BF_OK;
}

static BfStatus
queue_page(BfiPageQueue *q, const BfiDataPage *page, BfError *err)
{
	Lane *l = (Lane *) (void *) q;
	BfiShare *s = l->own->share;
	Page *p;
	int at;

	BF_NEW(l->pages, p, 1, err);
	p->page = *page;
	BF_TRY_PTR(l->pages, p->page.body.ptr,
			   bf_arena_memdup(l->pages, page->body.ptr, page->body.len), err);
	*l->end = p;
	l->end = &p->next;
	at = atomic_fetch_add(&s->n_queued, 1);
	if (at >= QUEUED_PAGES_MAX)
		return pack_page(l, &p->page, err);
	atomic_store(&s->queued[at], p);
	return BF_OK;
}

/* Returns NULL if no page waits now. */
static Page *
take_page(BfiShare *s)
{
	int at = atomic_load(&s->n_taken);
	Page *p;

	do
		p = at < QUEUED_PAGES_MAX ? atomic_load(&s->queued[at]) : NULL;
	while (p != NULL && !atomic_compare_exchange_weak(&s->n_taken, &at, at + 1));
	return p;
}

static BfStatus
append_pages(const BfParquetWriter *w, Lane *l, BfError *err)
{
	for (Page *p = l->first; p != NULL; p = p->next)
	{
		BF_NEVER(err, p->page.packed.ptr == NULL);
		BF_TRY(bfi_page_append(w, &p->page, err));
	}
	l->first = NULL;
	return BF_OK;
}

static void
clear_pages(BfiShare *s, int32_t n_lanes)
{
	for (Lane *l = s->lanes; l < s->lanes + n_lanes; l++)
	{
		bf_arena_reset(l->pages);
		l->end = &l->first;
	}
	for (int i = 0; i < QUEUED_PAGES_MAX; i++)
		atomic_store(&s->queued[i], NULL);
	atomic_store(&s->n_queued, 0);
	atomic_store(&s->n_taken, 0);
}

/* ---- lanes and columns ---- */

static BfStatus
make_lanes(BfParquetWriter *w, int32_t n_lanes, BfError *err)
{
	if (w->share == NULL)
	{
		BF_NEW(w->arena, w->share, 1, err);
		BF_NEW(w->arena, w->share->tasks, w->schema->n_fields, err);
		if (!bf_arena_on_cleanup(w->arena, free_lanes, w->share))
			return bf_arena_fail(w->arena, 0, err);
	}
	for (Lane *l = w->share->lanes; l < w->share->lanes + n_lanes; l++)
	{
		if (l->arena != NULL)
			continue;
		BF_TRY_PTR(w->arena, l->arena,
				   bf_arena_new(bf_arena_host(w->arena), "Parquet lane", LANE_BYTES_MAX), err);
		BF_TRY(bfi_scratch_new(l->arena, &l->scratch, err));
		BF_TRY(bfi_shred_new(l->arena, &l->shred, err));
		BF_TRY(bf_arena_child(l->arena, "Parquet pages", LANE_BYTES_MAX, &l->pages, err));
		l->queue.put = queue_page;
	}
	return BF_OK;
}

static int
compare_tasks(const void *a, const void *b)
{
	const Task *x = a;
	const Task *y = b;

	return x->bytes != y->bytes ? (x->bytes < y->bytes ? 1 : -1) : x->column - y->column;
}

static size_t
column_bytes(const BfBatch *b, int32_t column)
{
	size_t bytes = 0;

	if (b->selected == NULL)
		return bfi_raw_bytes(&b->cols[column], 0, b->n_rows);
	for (int32_t row = bf_batch_next(b, 0); row >= 0; row = bf_batch_next(b, row + 1))
		bytes += bfi_raw_bytes(&b->cols[column], row, row + 1);
	return bytes;
}

size_t
bf_parquet_batch_bytes(const BfBatch *batch)
{
	size_t bytes = 0;

	for (int32_t c = 0; c < batch->n_cols; c++)
		bytes += column_bytes(batch, c);
	return bytes;
}

/* Returns the bytes of all values. */
static size_t
make_tasks(const BfParquetWriter *w, BfiShare *s, int32_t n_lanes)
{
	size_t all = 0;
	int32_t leaf = 0;
	int32_t n_wide = 0;

	s->text_bytes = 0;
	for (int32_t c = 0; c < w->schema->n_fields; c++)
	{
		Task *task = &s->tasks[c];

		*task = (Task){.column = c, .leaf = leaf};
		for (int32_t i = 0; i < s->n_batches; i++)
			task->bytes += column_bytes(s->batches[i], c);
		s->text_bytes += task->bytes;
		for (; leaf < w->n_leaves && w->leaves[leaf].top == c; leaf++)
			task->bytes +=
				(size_t) s->rows * (w->leaves[leaf].width > 0 ? w->leaves[leaf].width : 4);
		all += task->bytes;
	}
	bf_sort(s->tasks, (size_t) w->schema->n_fields, sizeof *s->tasks, compare_tasks);
	for (; n_wide < w->schema->n_fields && s->tasks[n_wide].bytes > all / (size_t) n_lanes;
		 n_wide++)
		s->tasks[n_wide].is_wide = true;
	atomic_store(&s->n_wide, n_wide);
	return all;
}

/* The race of a first row group would ask the other columns, which are changing. Encoded values
 * are taken to be a quarter of their bytes. */
static int64_t
expected_rows(const BfParquetWriter *w, int64_t rows, size_t bytes)
{
	double fit = (double) w->options.row_group_bytes * 4 / (double) (bytes + 1) * (double) rows;

	if (w->expected_rows > 0)
		return w->expected_rows;
	return fit < (double) w->options.row_group_rows ? (int64_t) fit + 1 : w->options.row_group_rows;
}

BfStatus
bf_parquet_writer_share(BfParquetWriter *w, const BfBatch *const *batches, int32_t n_batches,
						int32_t n_lanes, BfError *err)
{
	int64_t rows = 0;

	BF_NEVER(err, w->failed || n_lanes > BF_PARQUET_LANES_MAX);
	w->failed = true;
	for (int32_t i = 0; i < n_batches; i++)
	{
		BF_NEVER(err, batches[i]->n_cols != w->schema->n_fields);
		for (int32_t c = 0; c < w->schema->n_fields; c++)
			BF_NEVER(err, !bf_type_equal(batches[i]->cols[c].type, w->schema->fields[c].type));
		rows += bf_batch_n(batches[i]);
	}
	BF_NEVER(err, rows == 0 || rows > w->options.row_group_rows);
	if (w->group_rows + rows > w->options.row_group_rows)
		BF_TRY(bfi_row_group_end(w, err));
	BF_TRY(make_lanes(w, n_lanes, err));
	w->share->batches = batches;
	w->share->n_batches = n_batches;
	w->share->rows = rows;
	w->share->expected_rows = expected_rows(w, rows, make_tasks(w, w->share, n_lanes));
	clear_pages(w->share, n_lanes);
	atomic_store(&w->share->next_task, 0);
	return BF_OK;
}

static BfStatus
write_column(BfParquetWriter *own, const BfiShare *s, const Task *task, BfError *err)
{
	uint16_t list[BF_BATCH_ROWS];

	for (int32_t i = 0; i < s->n_batches; i++)
	{
		const BfBatch *b = s->batches[i];
		int32_t n = b->selected != NULL ? bf_bits_list(b->selected, b->n_rows, list) : b->n_rows;

		BF_TRY(bf_check_cancel(bf_arena_host(own->arena), err));
		for (int32_t done = 0; done < n; done += BFI_PIECE_ROWS)
		{
			const BfiRows rows = {b->selected != NULL ? list + done : NULL, done,
								  n - done < BFI_PIECE_ROWS ? n - done : BFI_PIECE_ROWS};

			BF_TRY(bfi_shred_column(own, &own->schema->fields[task->column], &b->cols[task->column],
									&rows, &own->columns[task->leaf], err));
		}
	}
	return BF_OK;
}

bool
bf_parquet_writer_help(const BfParquetWriter *w, int32_t lane)
{
	BfiShare *s = w->share;
	Lane *l = &s->lanes[lane];
	BfParquetWriter own = *w;
	bool may_get_pages;
	Page *p;
	int at;

	l->own = &own;
	own.arena = l->arena;
	own.scratch = l->scratch;
	own.shred = l->shred;
	own.expected_rows = s->expected_rows;
	own.checks_sizes = true;
	while (l->error.code == BF_OK &&
		   (at = atomic_fetch_add(&s->next_task, 1)) < w->schema->n_fields)
	{
		own.page_queue = s->tasks[at].is_wide ? &l->queue : NULL;
		if (write_column(&own, s, &s->tasks[at], &l->error) != BF_OK)
			(void) bf_error_column(&l->error, w->schema->fields[s->tasks[at].column].name);
		atomic_fetch_sub(&s->n_wide, s->tasks[at].is_wide);
	}
	may_get_pages = atomic_load(&s->n_wide) > 0;
	while (l->error.code == BF_OK && (p = take_page(s)) != NULL)
		if (bf_check_cancel(bf_arena_host(l->arena), &l->error) == BF_OK)
			(void) pack_page(l, &p->page, &l->error);
	l->own = NULL;
	return may_get_pages && l->error.code == BF_OK;
}

BfStatus
bf_parquet_writer_gather(BfParquetWriter *w, BfError *err)
{
	BfiShare *s = w->share;

	for (int32_t i = 0; i < BF_PARQUET_LANES_MAX; i++)
		if (s->lanes[i].error.code != BF_OK)
		{
			*err = s->lanes[i].error;
			return err->code;
		}
	BF_NEVER(err, atomic_load(&s->next_task) < w->schema->n_fields);
	for (int32_t i = 0; i < BF_PARQUET_LANES_MAX; i++)
		BF_TRY(append_pages(w, &s->lanes[i], err));
	w->rows += s->rows;
	w->group_rows += s->rows;
	w->group_bytes += s->text_bytes;
	if (w->group_rows == w->options.row_group_rows || bfi_row_group_is_full(w))
		BF_TRY(bfi_row_group_end(w, err));
	w->failed = false;
	return BF_OK;
}
