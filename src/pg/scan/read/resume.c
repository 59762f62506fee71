/*
 * pg/scan/read/resume.c: see resume.h.
 */
#include "pg/scan/read/resume.h"

#include "pg/scan/read/internal.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/read/narrow.h"
#include "pg/server/host.h"
#include "read/format/format.h"

/* A task of the old plan. */
typedef struct OldTask
{
	const char *path;
	int64 ledger_id;
	int order; /* negative: it is passed; 0: it is the current one; positive: it is still to come */
	bool is_found;
} OldTask;

static OldTask
task_of(const BfScanUnit *u)
{
	return (OldTask){u->path != NULL ? u->path : "", u->ledger_id};
}

static int
compare_tasks(const void *a, const void *b)
{
	const OldTask *x = a;
	const OldTask *y = b;

	return x->ledger_id != y->ledger_id ? (x->ledger_id > y->ledger_id ? 1 : -1)
										: strcmp(x->path, y->path);
}

static bool
is_task(const BfScanUnit *u, OldTask task)
{
	const OldTask own = task_of(u);

	return compare_tasks(&own, &task) == 0;
}

/* Returns a number that ascends within the open task, or -1 if its rows have none. */
static int64
place_of(const BifangScan *s, int32 row)
{
	const BfBatch *b = s->open.batch;
	const BifangFormat *format = &s->work->kind->format;

	if (b->first_row >= 0)
		return b->first_row + row;
	return b->entry != NULL && (format->lake || format->cluster) ? b->entry[row] : -1;
}

static int64
place_of_last_row(const BifangScan *s)
{
	const int32 at = s->cut.at - s->slice.n + s->slice.row - 1;

	Assert(s->slice.row > 0 && at >= 0);
	return place_of(s, s->open.batch->selected != NULL ? s->cut.rows[at] : at);
}

/* Returns the tasks of the plan, sorted for a search. Threads read pieces of those tasks. */
static OldTask *
old_tasks(const BifangScan *s)
{
	const BfScanList *list = &s->work->list;
	OldTask *tasks = palloc_extended(list->n_units * sizeof *tasks, MCXT_ALLOC_HUGE);
	int order = -1;

	for (int32 i = 0; i < list->n_units; i++)
	{
		const bool is_current = is_task(s->open.unit, task_of(&list->units[i]));

		tasks[i] = task_of(&list->units[i]);
		tasks[i].path = pstrdup(tasks[i].path);
		tasks[i].order = is_current ? 0 : order;
		order = is_current ? 1 : order;
	}
	qsort(tasks, list->n_units, sizeof *tasks, compare_tasks);
	return tasks;
}

/* Leaves the current task and those behind it in the new plan. A look-up of keys has another order
 * than a scan, so the old plan decides about its own tasks. Each must be in the new plan once. */
static bool
drop_passed_tasks(BfScanList *list, OldTask *old, int32 n_old)
{
	BfScanUnit *kept = palloc_extended((list->n_units + 1) * sizeof *kept, MCXT_ALLOC_HUGE);
	bool is_behind = false;
	int32 n_found = 0;
	int32 n = 1;

	for (int32 i = 0; i < list->n_units; i++)
	{
		const OldTask key = task_of(&list->units[i]);
		OldTask *task = bsearch(&key, old, n_old, sizeof *old, compare_tasks);

		if (task != NULL && task->is_found)
			return false;
		if (task != NULL && task->order == 0)
			kept[0] = list->units[i];
		else if (task != NULL ? task->order > 0 : is_behind)
			kept[n++] = list->units[i];
		if (task == NULL)
			continue;
		task->is_found = true;
		is_behind |= task->order == 0;
		n_found++;
	}
	if (n_found < n_old || !is_behind)
		return false;
	memcpy(list->units, kept, n * sizeof *kept);
	list->n_units = n;
	return true;
}

bool
bifang_scan_may_resume(const BifangScan *s)
{
	const BifangFormat *format = s->options.format;

	return format->lake || format->cluster ||
		   (format->file_format != NULL && !format->file_format->is_text);
}

bool
bifang_scan_resume(BifangScan *s, Snapshot snapshot)
{
	const int64 place = place_of_last_row(s);
	const int32 n_old = s->work->list.n_units;
	MemoryContext caller;
	BifangScratch scratch;
	OldTask *old;
	bool resumes;

	if (place < 0 || s->order != NULL || s->turn.shared != NULL || s->work->files_dropped > 0)
		return false;
	/* Planning resets the memory of the current row. */
	caller = MemoryContextSwitchTo(s->cxt);
	scratch = bifang_scratch_begin("bifang resume");
	old = old_tasks(s);
	bifang_scan_stop(s);
	bifang_scan_rewind(s);
	s->planned = false;
	resumes = drop_passed_tasks(&bifang_scan_work(s, snapshot)->list, old, n_old);
	s->resumed = (BifangScanResumed){.is_on = true, .is_passing = true, .place = place};
	bifang_scratch_end(scratch);
	MemoryContextSwitchTo(caller);
	return resumes;
}

/* A record of a topic can give several rows, which have the same place. */
bool
bifang_scan_drop_passed(BifangScan *s)
{
	BifangScanResumed *r = &s->resumed;
	uint64 later[BF_VALIDITY_WORDS] = {0};

	r->is_passing = r->is_passing && is_task(s->open.unit, task_of(&s->work->list.units[0]));
	if (!r->is_passing)
		return true;
	for (int32 i = 0; i < s->open.batch->n_rows; i++)
	{
		const int64 place = place_of(s, i);

		if (place < 0 || (place == r->place && r->is_met))
			return false;
		r->is_met |= place == r->place;
		r->is_passing = place <= r->place;
		bf_validity_set(later, i, place > r->place);
	}
	bifang_scan_keep_rows(s, later);
	return true;
}
