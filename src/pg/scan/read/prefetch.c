/*
 * pg/scan/read/prefetch.c: what the next units of a scan will read from a store.
 *
 * A reader announces the ranges of its own file. That alone would cost two round trips for each
 * file, one after the other. So the scan announces the footers and delete files of the next units,
 * and then their first row groups. It looks further ahead the more units it has finished, which
 * keeps the cost of a LIMIT small. Nothing that fails here is an error: the unit's reader tells.
 *
 * A process of a parallel scan cannot know which units will be its own, so it takes a few early.
 *
 * Units are numbered in the order in which they are opened.
 */
#include "pg/scan/read/internal.h"

#include "utils/memutils.h"

#include "pg/catalog/cache.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "scan/data_file.h"

#define FILES_FIRST 16
#define FILES_MAX 64
/* A process takes at most so many units early, and at most this part of those that are left. */
#define EARLY_UNITS_MAX 8
#define EARLY_PART 8
/* Of row groups that belong to units which are not open yet. */
#define ROW_GROUP_BYTES_MAX ((int64) 32 << 20)

/* A file of the list. Its arena holds the handles that keep its announcements alive. */
typedef struct Announced
{
	int32 first; /* unit */
	int32 last;
	MemoryContext cxt;
	BfArena *arena;
	int64 bytes; /* of its row groups; -1 = they are not announced */
} Announced;

struct BifangPrefetch
{
	MemoryContext cxt;
	List *files;	/* Announced *, in the order of their units */
	int32 n_passed; /* units that were looked at */
	int32 n_done;	/* files that were read */
};

static const BfScanUnit *
unit_at(const BifangScan *s, const BfScanList *list, int32 number)
{
	return &list->units[s->pred.bound.last_first ? list->n_units - 1 - number : number];
}

/* A sample skips most units, and a rescan finds its rows in memory. */
static bool
is_useful(const BifangScan *s)
{
	return bifang_store_prefetch_kb > 0 && s->turn.alone.step == 1 && s->keep == NULL;
}

static void
ignore_failure(BfStatus status, const BfError *err)
{
	if (status == BF_ERR_CANCEL)
		bifang_report(err);
}

/* Delete files of a whole partition are read once, for the first file that needs them. */
static void
announce_file(const BifangScan *s, BfArena *a, const BfScanUnit *u)
{
	const BfFileAccess access = {bifang_unit_file(s->work, u), bifang_footer_cache()};
	bool is_first = s->prefetch->n_done == 0 && list_length(s->prefetch->files) == 1;
	BfError err = {0};

	BIFANG_CHECK(
		bf_scan_prefetch_file(a, bifang_unit_format(s->work, u), &access, u->file, is_first, &err),
		&err);
}

static bool
is_remote_file(const BfScanList *list, const BfScanUnit *u)
{
	return !list->tiers[u->tier].log && bf_is_uri(u->path);
}

static void
add_file(BifangScan *s, const BfScanList *list, int32 first, int32 last)
{
	const BfScanUnit *u = unit_at(s, list, first);
	BifangPrefetch *p = s->prefetch;
	MemoryContext cxt =
		AllocSetContextCreate(p->cxt, "bifang prefetched file", ALLOCSET_SMALL_SIZES);
	Announced *f = MemoryContextAlloc(cxt, sizeof *f);
	MemoryContext old = MemoryContextSwitchTo(p->cxt);

	*f = (Announced){first, last, cxt,
					 bifang_arena(cxt, "prefetched file", BIFANG_ARENA_MAX_METADATA), -1};
	p->files = lappend(p->files, f);
	MemoryContextSwitchTo(old);
	if (is_remote_file(list, u))
		announce_file(s, f->arena, u);
}

/* Returns false if there is nothing to announce from unit `next` on. */
static bool
begin(BifangScan *s, const BfScanList *list, int32 next)
{
	MemoryContext cxt;

	if (!is_remote_file(list, unit_at(s, list, next)) || !is_useful(s))
		return false;
	cxt = AllocSetContextCreate(s->cxt, "bifang prefetch", ALLOCSET_SMALL_SIZES);
	s->prefetch = MemoryContextAlloc(cxt, sizeof *s->prefetch);
	*s->prefetch = (BifangPrefetch){.cxt = cxt, .n_passed = next};
	return true;
}

static void
drop_first_file(BifangPrefetch *p)
{
	MemoryContextDelete(((Announced *) linitial(p->files))->cxt);
	p->files = list_delete_first(p->files);
	p->n_done++;
}

void
bifang_prefetch_footers(BifangScan *s, const BfScanList *list, int32 first_open, int32 next)
{
	BifangPrefetch *p;

	if (s->turn.shared != NULL || (s->prefetch == NULL && !begin(s, list, next)))
		return;
	p = s->prefetch;
	while (p->files != NIL && ((Announced *) linitial(p->files))->last < first_open)
		drop_first_file(p);
	while (p->n_passed < list->n_units &&
		   list_length(p->files) < Min(FILES_FIRST + p->n_done, FILES_MAX))
	{
		const BfScanUnit *u = unit_at(s, list, p->n_passed);

		if (is_remote_file(list, u))
			add_file(s, list, p->n_passed, p->n_passed + u->pieces - 1);
		p->n_passed += is_remote_file(list, u) ? u->pieces : 1;
	}
}

static void
add_taken(BifangScan *s, const BfScanList *list, int32 number)
{
	add_file(s, list, number, number);
	s->prefetch->n_passed = number + 1;
}

int32
bifang_prefetch_take(BifangScan *s, const BfScanList *list)
{
	BifangPrefetch *p = s->prefetch;
	int32 n;

	if (s->turn.shared == NULL)
		return s->turn.next->take(s->turn.next, list->n_units);
	if (p != NULL && p->files != NIL)
		drop_first_file(p);
	if (p == NULL || p->files == NIL)
	{
		n = s->turn.next->take(s->turn.next, list->n_units);
		if (n < 0 || (p == NULL && !begin(s, list, n)))
			return n;
		add_taken(s, list, n);
	}
	p = s->prefetch;
	while (list_length(p->files) <=
			   Min(EARLY_UNITS_MAX, (list->n_units - p->n_passed) / EARLY_PART) &&
		   is_remote_file(list, unit_at(s, list, p->n_passed)) &&
		   (n = s->turn.next->take(s->turn.next, list->n_units)) >= 0)
		add_taken(s, list, n);
	return ((Announced *) linitial(p->files))->first;
}

/* Where footers may answer, or only the best rows are wanted, most row groups are never read. */
static bool
reads_row_groups(const BifangScan *s)
{
	return s->work->announce_unit != NULL && s->cols.n_vectors > 0 && !s->use.extremes &&
		   s->pred.bound.attnum == 0;
}

void
bifang_prefetch_row_groups(BifangScan *s, const BfScanList *list, int32 opened)
{
	const BifangPrefetch *p = s->prefetch;
	int64 bytes = 0;

	if (p == NULL || !reads_row_groups(s))
		return;
	bifang_foreach (Announced, f, p->files)
	{
		BfError err = {0};

		if (f->first <= opened || !is_remote_file(list, unit_at(s, list, f->first)))
			continue;
		if (bytes >= ROW_GROUP_BYTES_MAX ||
			foreach_current_index(f) >= (FILES_FIRST + p->n_done) / 2)
			return;
		if (f->bytes < 0)
		{
			MemoryContext old = MemoryContextSwitchTo(f->cxt);

			f->bytes = 0;
			ignore_failure(
				s->work->announce_unit(s, f->arena, unit_at(s, list, f->first), &f->bytes, &err),
				&err);
			MemoryContextSwitchTo(old);
		}
		bytes += f->bytes;
	}
}

void
bifang_prefetch_end(BifangScan *s)
{
	if (s->prefetch != NULL)
		MemoryContextDelete(s->prefetch->cxt);
	s->prefetch = NULL;
}
