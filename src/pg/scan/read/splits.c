/*
 * pg/scan/read/splits.c: the splits of a scan, of which several can be open at once for threads.
 *
 * A split is a scan task, or a part of one. The backend opens and closes splits. The scan's member
 * `open` stands for one split at a time, and only that split's rows can become Datums.
 */
#include "pg/scan/read/internal.h"

#include "utils/memutils.h"

#include "pg/scan/read/unit.h"
#include "pg/scan/read/worklist.h"
#include "base/map.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/scan/read/kind.h"

/* If footers are likely to answer the query, only the rows of logs count. The planner's estimate of
 * pruning applies only to a single file, because several may be what pruning has left already. */
double
bifang_scan_thread_rows(const BifangScan *s)
{
	const BfScanList *l = &s->work->list;
	const bool by_footers = s->use.extremes && bifang_learned_exact_bounds(s->relid);
	double rows = 0;

	if (!s->use.threads || s->again || !bifang_reads_on_threads(s->work->kind))
		return 0;
	for (int i = 0; l->tiers[i].name != NULL; i++)
		if (l->tiers[i].log)
			rows += bifang_scan_by_key(s) ? 0 : (double) l->totals.rows_of_tier[i];
		else if (!bifang_worklist_has_row_groups(s->work) || (!by_footers && s->cols.n_vectors > 0))
			rows += (double) l->totals.rows_of_tier[i] * (l->n_units == 1 ? 1 - s->use.pruned : 1);
	return rows;
}

BifangSplits *
bifang_splits_new(BifangScan *s, int32 n)
{
	MemoryContext cxt = AllocSetContextCreate(s->cxt, "bifang splits", ALLOCSET_SMALL_SIZES);
	BifangSplits *p = MemoryContextAlloc(cxt, sizeof *p);

	*p = (BifangSplits){s, cxt, s->open, s->work->list};
	if (n > 0)
		BIFANG_CALL(bf_scan_list_cut, &s->work->list,
					bifang_arena(cxt, "splits", BIFANG_ARENA_MAX_METADATA), n, &p->list);
	if (s->cut.rows == NULL)
		bifang_scan_make_room(s);
	return p;
}

static BfPathInfo
file_of(const BfScanUnit *u)
{
	BfPathInfo info;

	BIFANG_CALL(bifang_host()->stat, bifang_host(), u->path, &info);
	return info;
}

/* Each split opens its file anew, and somebody may replace a plain file meanwhile. An object
 * store checks the version itself. */
static void
check_same_file(const BifangSplits *p, const BfScanUnit *u)
{
	const BfPathInfo now = file_of(u);

	if (!bf_same_file(&p->file, &now))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("file \"%s\" has changed while it was read", u->path),
						errhint("Run the query again.")));
}

static BifangSplit *
add_split(BifangSplits *p)
{
	MemoryContext old = MemoryContextSwitchTo(p->cxt);
	BifangSplit *split = palloc0(sizeof *split);

	split->number = p->n_opened++;
	split->open.cxt = AllocSetContextCreate(p->cxt, "bifang unit", ALLOCSET_SMALL_SIZES);
	split->open.count = &split->count;
	p->open = lappend(p->open, split);
	MemoryContextSwitchTo(old);
	return split;
}

/* A file may have fewer row groups than pieces, which shows only once the file is open. */
static void
skip_empty_pieces(BifangSplits *p, const BfScanUnit *u, const BfOpenFile *file)
{
	const BifangScan *s = p->scan;

	if (file == NULL || s->use.slice_rows == 0 || s->pred.bound.attnum != 0 || s->prefetch != NULL)
		return;
	for (; u->piece + 1 < u->pieces &&
		   bf_scan_piece_is_empty(u + 1, bifang_scan_file_cut(s, u + 1, file));
		 u++)
		p->n_opened++;
}

BifangSplit *
bifang_splits_open(BifangSplits *p, int64 thread_rows)
{
	BifangScan *s = p->scan;
	const BifangScanOpen entered = s->open;
	const bool backwards = s->pred.bound.last_first;
	BifangSplit *split;
	BfScanUnit *u;
	bool may_change;

	if (p->n_opened == p->list.n_units)
		return NULL;
	split = add_split(p);
	u = &p->list.units[backwards ? p->list.n_units - 1 - split->number : split->number];
	may_change = u->pieces > 1 && u->file == NULL && !bf_is_uri(u->path);
	if (may_change && u->piece == (backwards ? u->pieces - 1 : 0))
		p->file = file_of(u);
	s->open = split->open;
	s->open.for_thread = u->rows >= thread_rows;
	bifang_prefetch_footers(s, &p->list, ((BifangSplit *) linitial(p->open))->number,
							split->number);
	bifang_scan_open_unit(s, u);
	split->open = s->open;
	split->core.reader = s->open.reader;
	bifang_prefetch_row_groups(s, &p->list, split->number);
	s->open = entered;
	if (may_change)
		check_same_file(p, u);
	skip_empty_pieces(p, u, split->open.file);
	return split;
}

void
bifang_splits_make_task(BifangSplit *split, BfTask *task)
{
	split->core.identity = bf_hash(0, split->open.unit->path, strlen(split->open.unit->path));
	task->data = split;
	task->owner_only = !split->open.for_thread;
}

void
bifang_splits_enter(BifangSplits *p, BifangSplit *split)
{
	BifangScan *s = p->scan;

	if (s->open.cxt == split->open.cxt)
		return;
	s->open = split->open;
	bifang_scan_enter_unit(s);
	split->open.number = s->open.number;
}

void
bifang_splits_close(BifangSplits *p, BifangSplit *split)
{
	if (p->scan->open.cxt == split->open.cxt)
		p->scan->open = p->closed;
	bf_read_counters_add(&p->scan->count, &split->count);
	p->open = list_delete_ptr(p->open, split);
	MemoryContextDelete(split->open.cxt);
	pfree(split);
}

void
bifang_splits_free(BifangSplits *p)
{
	while (p->open != NIL)
		bifang_splits_close(p, linitial(p->open));
	MemoryContextDelete(p->cxt);
}
