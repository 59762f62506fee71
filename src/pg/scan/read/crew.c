/*
 * pg/scan/read/crew.c: a scan whose readers run on threads (pg/scan/read/ahead.h); see internal.h.
 *
 * The backend opens and closes units, and gets their batches in the usual order. How far it lets
 * threads go ahead depends on who reads:
 *
 *   rows          One thread, within the open unit, once some batches have shown that more than a
 *                 few rows are wanted. Nothing is opened, and can fail, before it is needed.
 *   the best N    All threads, a piece of the table each, once the first batch has given a bound.
 *   all of it     All threads: a piece each if rows are few, else small pieces that fit the queues.
 *   with takers   All threads, on many pieces, at once.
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

#include "pg/scan/read/ahead.h"
#include "pg/scan/read/learned.h"
#include "pg/scan/read/unit.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/threads.h"

/* Of bifang.thread_rows_min, the part that is given before a thread starts to read ahead. */
#define ROWS_ALONE_PART 8
#define PIECES_PER_TAKER 4
#define DENSE_PIECE_ROWS 100000
#define DENSE_PIECES_MAX 4096
#define QUEUE_BYTES_MAX ((size_t) 8 << 20)
#define WAIT_US 20000

typedef struct Member
{
	BifangThread thread; /* first: it stands for the whole */
	BifangAhead *ahead;
	BfTaker *taker;
} Member;

typedef struct Slot
{
	BifangScanOpen open;
	BifangCounters count;
	bool on_thread;
} Slot;

struct BifangCrew
{
	BifangScan *scan;
	BifangScanOpen closed; /* what scan->open is between units */
	BfScanList list;
	BfPathInfo file; /* of the piece that was opened last */
	int32 n_slots;
	Slot *slots;	/* a ring of open units */
	int32 n_closed; /* of the list; n_closed <= n_offered <= n_opened */
	int32 n_offered;
	int32 n_opened;
	int64 rows_alone; /* still to be given before threads start */
	int n_wanted;	  /* 0 once they have been started */
	int n_running;
	Member *members;
	BifangAhead *ahead;
	MemoryContext guard; /* NULL: no thread runs */
};

/* ---- threads ---- */

static void
work(BifangThread *t)
{
	bifang_ahead_work(((Member *) t)->ahead, ((Member *) t)->taker);
}

static void
join_threads(BifangCrew *c)
{
	bifang_ahead_stop(c->ahead);
	while (c->n_running > 0)
		bifang_thread_join(&c->members[--c->n_running].thread);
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
	for (; c->n_running < c->n_wanted; c->n_running++)
	{
		Member *m = &c->members[c->n_running];

		m->thread.run = work;
		m->ahead = c->ahead;
		m->taker = s->use.new_taker == NULL ? NULL : s->use.new_taker(s->use.arg, c->n_wanted);
		if (!bifang_thread_start(&m->thread))
			break;
	}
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

static Slot *
slot_at(const BifangCrew *c, int32 number)
{
	Assert(number >= c->n_closed && number < c->n_closed + c->n_slots);
	return &c->slots[number % c->n_slots];
}

static BfPathInfo
file_of(const BfScanUnit *u)
{
	BfPathInfo info;
	BfError err = {0};

	BIFANG_CHECK(bifang_host()->stat(bifang_host(), u->path, &info, &err), &err);
	return info;
}

/* Each piece opens its file anew, and somebody may replace a plain one meanwhile. A store checks
 * the version itself. */
static void
check_same_file(const BifangCrew *c, const BfScanUnit *u)
{
	BfPathInfo now = file_of(u);

	if (!bf_same_file(&c->file, &now))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("file \"%s\" has changed while it was read", u->path),
						errhint("Run the query again.")));
}

static void
open_next(BifangCrew *c)
{
	BifangScan *s = c->scan;
	bool backwards = s->pred.bound.last_first;
	BfScanUnit *u = &c->list.units[backwards ? c->list.n_units - 1 - c->n_opened : c->n_opened];
	bool may_change = u->pieces > 1 && u->file == NULL && !bf_is_uri(u->path);
	Slot *slot = slot_at(c, c->n_opened);

	if (may_change && u->piece == (backwards ? u->pieces - 1 : 0))
		c->file = file_of(u);
	*slot = (Slot){.open = {.cxt = slot->open.cxt, .count = &slot->count}};
	s->open = slot->open;
	s->open.for_thread = c->n_slots > 1 || bifang_threads_for((double) u->rows) > 0;
	bifang_prefetch_footers(s, &c->list, c->n_closed, c->n_opened);
	bifang_scan_open_unit(s, u);
	slot->open = s->open;
	bifang_prefetch_row_groups(s, &c->list, c->n_opened);
	c->n_opened++;
	if (may_change)
		check_same_file(c, u);
}

static void
close_first(BifangCrew *c)
{
	Slot *slot = slot_at(c, c->n_closed);

	bifang_counters_add(&c->scan->count, &slot->count);
	MemoryContextReset(slot->open.cxt);
	c->scan->open = c->closed;
	c->n_closed++;
	c->n_offered = Max(c->n_offered, c->n_closed);
}

/* The open units to the threads. The backend holds no batch now. */
static void
offer_units(BifangCrew *c)
{
	bifang_ahead_tighten(c->ahead, &c->scan->pred.bound.rows);
	for (; c->rows_alone <= 0 && c->n_offered < c->n_opened; c->n_offered++)
	{
		Slot *slot = slot_at(c, c->n_offered);

		if (slot->open.for_thread && c->n_wanted > 0)
			start_threads(c);
		slot->on_thread = slot->open.for_thread && c->n_running > 0;
		if (!slot->on_thread)
			continue;
		/* Pages for the next scan are kept where only the backend may look. */
		if (slot->open.file != NULL)
			bf_parquet_keep_pages(slot->open.file, NULL);
		bifang_ahead_add(c->ahead, slot->open.reader, slot->open.bound);
	}
}

static bool
enter_next(BifangCrew *c)
{
	while (c->n_opened < Min(c->list.n_units, c->n_closed + c->n_slots))
	{
		open_next(c);
		offer_units(c);
	}
	if (c->n_closed == c->n_opened)
		return false;
	c->scan->open = slot_at(c, c->n_closed)->open;
	bifang_scan_enter_unit(c->scan);
	return true;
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

/* Where footers are likely to answer, only logs are work. Several files may be what pruning
 * has left already. */
static double
rows_to_decode(const BifangScan *s)
{
	const BfScanList *l = &s->work->list;
	bool by_footers = s->use.extremes && bifang_learned_exact_bounds(s->relid);
	double rows = 0;

	for (int i = 0; l->tiers[i].name != NULL; i++)
		if (l->tiers[i].log)
			rows += bifang_scan_by_key(s) ? 0 : (double) l->totals.rows_of_tier[i];
		else if (!by_footers && s->cols.n_vectors > 0)
			rows += (double) l->totals.rows_of_tier[i] * (l->n_units == 1 ? 1 - s->use.pruned : 1);
	return rows;
}

static int32
pieces_for(const BifangScan *s, int n_threads)
{
	if (s->use.new_taker != NULL)
		return n_threads * PIECES_PER_TAKER;
	if (s->use.extent != BIFANG_EXTENT_DENSE)
		return n_threads;
	return (int32) Min(rows_to_decode(s) / DENSE_PIECE_ROWS + 1, DENSE_PIECES_MAX);
}

BifangCrew *
bifang_crew_new(BifangScan *s)
{
	int n = bifang_threads_for(rows_to_decode(s));
	bool takers = s->use.new_taker != NULL;
	BifangCrew *c;
	BfArena *a;
	BfError err = {0};

	/* Beside parallel workers, only a scan that aggregates is worth more threads. */
	if (n == 0 || !s->use.threads || s->again || (IsInParallelMode() && !takers) ||
		s->options.format->cluster)
		return NULL;
	a = bifang_arena(s->cxt, "threads", BIFANG_ARENA_MAX_METADATA);
	c = MemoryContextAlloc(s->cxt, sizeof *c);
	*c = (BifangCrew){s,
					  s->open,
					  s->work->list,
					  .n_slots = 1,
					  .n_wanted = 1,
					  .rows_alone = bifang_thread_rows_min / ROWS_ALONE_PART};
	if (takers || s->pred.bound.attnum != 0 || s->use.extent != BIFANG_EXTENT_UNKNOWN)
	{
		BIFANG_CHECK(bf_scan_list_cut(&s->work->list, a, pieces_for(s, n), &c->list, &err), &err);
		c->n_wanted = Min(n, c->list.n_units);
		c->n_slots = 2 * n;
		c->rows_alone = takers ? s->use.first_batch_alone : s->pred.bound.attnum != 0;
	}
	c->members = MemoryContextAlloc(s->cxt, c->n_wanted * sizeof *c->members);
	c->slots = MemoryContextAlloc(s->cxt, c->n_slots * sizeof *c->slots);
	for (int32 i = 0; i < c->n_slots; i++)
		c->slots[i].open.cxt = AllocSetContextCreate(s->cxt, "bifang unit", ALLOCSET_SMALL_SIZES);
	BIFANG_CHECK(bifang_ahead_new(a, c->n_slots,
								  Min((size_t) work_mem * 1024 / c->n_slots, QUEUE_BYTES_MAX),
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
		if (slot_at(c, c->n_closed)->on_thread)
			wait_for_batch(c);
		else
			bifang_scan_read_unit(s);
		if (s->open.batch != NULL)
		{
			c->rows_alone -= s->open.batch->n_rows;
			return true;
		}
		close_first(c);
	}
	end_threads(c);
	return false;
}

void
bifang_crew_end(BifangCrew *c)
{
	end_threads(c);
	while (c->n_closed < c->n_opened)
		close_first(c);
}
