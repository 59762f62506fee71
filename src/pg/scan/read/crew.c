/*
 * pg/scan/read/crew.c: a scan whose readers run on threads (pg/scan/read/ahead.h); see internal.h.
 *
 * The backend opens and closes units, and gets their batches in the usual order. How far it lets
 * threads go ahead depends on who reads:
 *
 *   any rows      One thread, within the open unit, once some batches have shown that more than a
 *                 few rows are wanted. Nothing is opened, and can fail, before it is needed.
 *   few rows      All threads, a piece of the table each.
 *
 * Threads go on while the backend is elsewhere, and an error there deletes memory contexts in no
 * order that one could rely on. So as long as they run, the scan's context, which has all that they
 * use, is taken out of the query's. A guard stands in its place and joins them when it is deleted.
 */
#include "pg/scan/read/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/wait_event.h"

#include "engine/pipeline/work.h"
#include "pg/scan/read/ahead.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/threads.h"
#include "pg/scan/read/splits.h"

/* Of bifang.thread_rows_min, the part that is given before a thread starts to read ahead. */
#define ROWS_ALONE_PART 8
#define QUEUE_BYTES_MAX ((size_t) 8 << 20)
#define WAIT_US 20000

struct BifangCrew
{
	BifangScan *scan;
	BifangPieces *pieces;
	int32 n_open_max;
	int32 n_offered;  /* of all pieces so far */
	int64 rows_alone; /* still to be given before threads start */
	int n_wanted;	  /* 0 once they have been started */
	int n_running;
	BfThreadPool *pool;
	BifangAhead *ahead;
	MemoryContext guard; /* NULL: no thread runs */
};

/* ---- threads ---- */

static void
work(void *ahead, int32 number)
{
	bifang_ahead_work(ahead);
}

static void
join_threads(BifangCrew *c)
{
	bifang_ahead_stop(c->ahead);
	bf_work_cancel(c->pool);
	c->n_running = 0;
}

static void
guard_is_deleted(void *arg)
{
	BifangCrew *c = arg;

	join_threads(c);
	if (c->guard != NULL)
		MemoryContextDelete(c->scan->cxt);
}

static void
start_threads(BifangCrew *c)
{
	BifangScan *s = c->scan;
	MemoryContext guard = AllocSetContextCreate(MemoryContextGetParent(s->cxt), "bifang threads",
												ALLOCSET_SMALL_SIZES);
	MemoryContextCallback *callback = MemoryContextAlloc(guard, sizeof *callback);

	Assert(c->guard == NULL && c->n_running == 0);
	*callback = (MemoryContextCallback){guard_is_deleted, c};
	MemoryContextRegisterResetCallback(guard, callback);
	MemoryContextSetParent(s->cxt, TopMemoryContext);
	c->guard = guard;
	c->n_running = bf_work_start(c->pool, c->n_wanted, work, c->ahead);
	s->count.threads += c->n_running;
	c->n_wanted = 0;
}

static void
end_threads(BifangCrew *c)
{
	MemoryContext guard = c->guard;

	if (guard == NULL)
		return;
	c->guard = NULL;
	MemoryContextSetParent(c->scan->cxt, MemoryContextGetParent(guard));
	MemoryContextDelete(guard);
	Assert(c->n_running == 0);
}

/* ---- units ---- */

static BifangPiece *
first_piece(const BifangCrew *c)
{
	return linitial(c->pieces->open);
}

/* Hands the open units to the threads. The backend holds no batch now. */
static void
offer_units(BifangCrew *c)
{
	c->n_offered = Max(c->n_offered, first_piece(c)->number);
	for (; c->rows_alone <= 0 && c->n_offered < c->pieces->n_opened; c->n_offered++)
	{
		BifangPiece *piece = list_nth(c->pieces->open, c->n_offered - first_piece(c)->number);

		if (piece->open.for_thread && c->n_wanted > 0)
			start_threads(c);
		piece->open.for_thread &= c->n_running > 0;
		if (!piece->open.for_thread)
			continue;
		/* Pages for the next scan are kept where only the backend may look. */
		if (piece->open.file != NULL)
			bf_parquet_keep_pages(piece->open.file, NULL);
		bifang_ahead_add(c->ahead, piece->open.reader);
	}
}

static bool
enter_next(BifangCrew *c)
{
	while (list_length(c->pieces->open) < c->n_open_max &&
		   bifang_pieces_open(c->pieces, c->n_open_max > 1 ? 0 : bifang_thread_rows_min) != NULL)
		offer_units(c);
	if (c->pieces->open != NIL)
		bifang_pieces_enter(c->pieces, first_piece(c));
	return c->pieces->open != NIL;
}

static void
wait_for_batch(BifangCrew *c)
{
	BfError err;

	pgstat_report_wait_start(PG_WAIT_EXTENSION);
	while (!bifang_ahead_wait(c->ahead, WAIT_US))
		CHECK_FOR_INTERRUPTS();
	pgstat_report_wait_end();
	BIFANG_CHECK(bifang_ahead_next(c->ahead, &c->scan->open.batch, &err), &err);
}

/* ---- a crew ---- */

BifangCrew *
bifang_crew_new(BifangScan *s)
{
	const double rows = bifang_scan_thread_rows(s);
	const int n = rows > 0 ? bifang_threads_for(rows) : 0;
	BifangCrew *c;
	BfError err = {0};

	if (n == 0 || IsInParallelMode())
		return NULL;
	c = MemoryContextAlloc(s->cxt, sizeof *c);
	*c = (BifangCrew){s, bifang_pieces_new(s, s->use.sparse ? n : 0), 1, .n_wanted = 1,
					  .rows_alone = bifang_thread_rows_min / ROWS_ALONE_PART};
	if (s->use.sparse)
	{
		c->n_wanted = Min(n, c->pieces->list.n_units);
		c->n_open_max = 2 * n;
		c->rows_alone = 0;
	}
	BIFANG_CHECK(bf_thread_pool_new(bifang_arena(s->cxt, "pool", SIZE_MAX), &c->pool, &err), &err);
	BIFANG_CHECK(bifang_ahead_new(bifang_arena(s->cxt, "threads", BIFANG_ARENA_MAX_METADATA),
								  c->n_open_max,
								  Min((size_t) work_mem * 1024 / c->n_open_max, QUEUE_BYTES_MAX),
								  &c->ahead, &err),
				 &err);
	return c;
}

bool
bifang_crew_next_batch(BifangCrew *c)
{
	BifangScan *s = c->scan;

	while (s->open.unit != NULL || enter_next(c))
	{
		CHECK_FOR_INTERRUPTS();
		offer_units(c);
		if (first_piece(c)->number < c->n_offered && first_piece(c)->open.for_thread)
			wait_for_batch(c);
		else
			bifang_scan_read_unit(s);
		if (s->open.batch != NULL)
		{
			c->rows_alone -= s->open.batch->n_rows;
			return true;
		}
		bifang_pieces_close(c->pieces, first_piece(c));
	}
	end_threads(c);
	return false;
}

void
bifang_crew_end(BifangCrew *c)
{
	end_threads(c);
	bifang_pieces_free(c->pieces);
}
