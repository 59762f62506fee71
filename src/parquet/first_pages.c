/*
 * The first pages of a scan's columns, decompressed side by side.
 *
 * A query that reads one row group has no pieces to give to threads, and spends its time on a few
 * large pages: dictionaries, and chunks that some writers make one page of. Those are needed
 * whichever rows are. They are decompressed into the place where page.c would put them, which then
 * finds that done. Whatever fails here is forgotten, and fails there again if the page is needed.
 */
#include "parquet/internal.h"

/* A smaller page takes no longer than a thread needs to start; a larger one would delay a cancel.
 */
#define PAGE_BYTES_MIN ((size_t) 128 << 10)
#define PAGE_BYTES_MAX ((size_t) 8 << 20)
#define PAGES_MAX 64
#define THREADS_MAX 8

typedef struct Work
{
	const BfHost *host;
	BfiFirstPage pages[PAGES_MAX];
	int32_t n;
	_Atomic int32_t next;
	BfCodecContext *codecs[THREADS_MAX];
} Work;

static void
add(Work *w, BfiColumn *c)
{
	BfiFirstPage *p = &w->pages[w->n];

	if (w->n < PAGES_MAX && bfi_page_first(c, PAGE_BYTES_MIN, PAGE_BYTES_MAX, p))
		w->n++;
}

static void
decompress(void *arg, int32_t thread)
{
	Work *w = arg;

	BF_ASSERT(thread < THREADS_MAX);
	for (int32_t i; (i = w->next++) < w->n;)
	{
		const BfiFirstPage *p = &w->pages[i];
		BfError ignored = {0};

		if (bf_decompress_exact(w->codecs[thread], p->column->chunk.codec, p->from.ptr, p->from.len,
								p->to->data, p->bytes, &ignored) == BF_OK)
			p->column->chunk.first_bytes = p->bytes;
		/* Only the caller's own thread hears of it, and leaves the others nothing to take. */
		if (w->host->cancelled(w->host))
			w->next = w->n;
	}
}

void
bfi_first_pages(BfiShared *shared, BfiColumn *const *columns, int32_t n_needed, int32_t n)
{
	const BfHelpers *helpers = bf_host_helpers(bf_arena_host(shared->arena));
	int threads = helpers == NULL ? 1 : 1 + helpers->spare(shared->file->n_rows);
	BfError ignored = {0};
	Work w = {bf_arena_host(shared->arena), .codecs[0] = shared->codecs};

	BF_ASSERT(n_needed <= n);
	if (threads == 1 || n < 2)
		return;
	threads = threads < THREADS_MAX ? threads : THREADS_MAX;
	for (int32_t i = 0; i < n && (i < n_needed || (w.n > 0 && w.n < threads)); i++)
		add(&w, columns[i]);
	threads = threads < w.n ? threads : w.n;
	for (int i = 1; i < threads; i++)
		if (bf_codec_context_new(shared->arena, &w.codecs[i], &ignored) != BF_OK)
			return;
	if (threads < 2)
		return;
	helpers->run(w.host, threads, decompress, &w);
	shared->counters->pages_side_by_side += w.n;
}
