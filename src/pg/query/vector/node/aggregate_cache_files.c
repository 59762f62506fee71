/*
 * pg/query/vector/node/aggregate_cache_files.c: splits a scan into the files that are aggregated
 * one by one; see aggregate_cache.h.
 *
 * The split does not depend on the cache's contents, so float sums are the same with the cache on
 * or off.
 */
#include "pg/query/vector/node/aggregate_cache.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/scan/read/kind.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "scan/sections.h"

#define SECTION_ROWS_MIN 200000
/* A condition that more files leave open is no window, and their footers stay unread. */
#define EDGES_MAX 8

BifangCachedScan *
bifang_group_cache_source(const BifangGroupCache *m, const PlanState *ps)
{
	bifang_foreach (BifangCachedScan, source, m != NULL ? m->sources : NIL)
		if (source->ps == ps)
			return source;
	return NULL;
}

static bool
has_sections(BifangScan *s, const BfScanUnit *u)
{
	return u->rows >= (int64) 2 * SECTION_ROWS_MIN &&
		   bifang_scan_worklist(s)->kind->files->identify_unit(s, u, NULL);
}

static uint32
windows_of(BifangScan *s)
{
	const BfScanList *l = &bifang_scan_worklist(s)->list;
	uint32 windows = 0;

	for (int i = 0; i < BF_ICE_MISSES_MAX; i++)
	{
		int32 n_edges = 0;

		if (bifang_scan_worklist(s)->misses[i] == NULL ||
			!bf_pred_has_range(bifang_scan_worklist(s)->misses[i]))
			continue;
		for (const BfScanUnit *u = l->units; u < l->units + l->n_units; u++)
			n_edges += (bifang_group_cache_settled(u) >> i & 1) == 0 && has_sections(s, u);
		windows |= (uint32) (n_edges <= EDGES_MAX) << i;
	}
	return windows;
}

static void
list_units(BifangCachedScan *source)
{
	BifangScan *s = source->choice.scan;
	const BfScanList *l = &bifang_scan_worklist(s)->list;
	const uint32 windows = windows_of(s);
	const uint32 of_members = bf_scan_member_windows(bifang_scan_worklist(s)->member_misses);

	source->units = NIL;
	for (BfScanUnit *u = l->units; u < l->units + l->n_units; u++)
	{
		const BifangFileCalls *files = bifang_scan_worklist(s)->kind->files;
		const uint32 open =
			of_members | (has_sections(s, u) ? windows & ~bifang_group_cache_settled(u) : 0);
		List *sections = u->ledger_id >= 0 || has_sections(s, u) ||
								 (of_members != 0 && u->rows >= BF_GROUP_CACHE_ROWS_MIN &&
								  files->identify_unit(s, u, NULL))
							 ? files->sections(s, u, open, SECTION_ROWS_MIN)
							 : NIL;

		CHECK_FOR_INTERRUPTS();
		source->units =
			sections != NIL ? list_concat(source->units, sections) : lappend(source->units, u);
	}
}

static void
add_files(BifangGroupCache *m, BifangCachedScan *source)
{
	const int64 rows_min =
		m->core.adds_floats ? BF_GROUP_CACHE_FLOAT_ROWS_MIN : BF_GROUP_CACHE_ROWS_MIN;

	source->first_file = list_length(m->files);
	bifang_foreach (BfScanUnit, u, source->units)
	{
		if (u->rows < rows_min || !bifang_scan_worklist(source->choice.scan)
									   ->kind->files->identify_unit(source->choice.scan, u, NULL))
			continue;
		m->files = lappend(m->files, u);
		m->of_file = lappend(m->of_file, source);
		m->places = lappend_int(m->places, foreach_current_index(u));
	}
}

static void
find_files(BifangGroupCache *m)
{
	MemoryContext caller = MemoryContextSwitchTo(m->cxt);
	double rows = 0;

	MemoryContextReset(m->cxt);
	m->files = m->of_file = m->places = NIL;
	bifang_foreach (BifangCachedScan, source, m->sources)
	{
		source->first_file = -1;
		if (source->choice.scan == NULL || bifang_scan_use(source->choice.scan)->extremes)
			continue;
		rows += bifang_scan_thread_rows(source->choice.scan);
		list_units(source);
		add_files(m, source);
	}
	m->core.has_threads =
		m->aggregate->engine->core->n_workers > 1 && rows > 0 && rows >= bifang_thread_rows_min;
	m->core.n_files = list_length(m->files);
	m->core.files = palloc0((Size) m->core.n_files * sizeof *m->core.files);
	for (int32 i = 0; i < m->core.n_files; i++)
		m->core.files[i] =
			(BfCachedFile){.rows = ((const BfScanUnit *) list_nth(m->files, i))->rows,
						   .input = ((const BifangCachedScan *) list_nth(m->of_file, i))->branch,
						   .place = list_nth_int(m->places, i)};
	bf_group_cache_link_files(&m->core, m->append != NULL);
	if (m->files != NIL)
		bifang_group_cache_make_keys(m);
	MemoryContextSwitchTo(caller);
}

/* An Append would start its inputs one after the other. */
BfStatus
bifang_group_cache_list(BfGroupCache *core, BfError *err)
{
	BifangGroupCache *m = (BifangGroupCache *) core;

	for (int i = 0; i < list_length(m->sources); i++)
	{
		BifangCachedScan *source = list_nth(m->sources, i);

		if (source->is_wanted && source->op != NULL)
			BF_TRY(bf_operator_start(source->op, err));
		source->is_wanted = false;
	}
	return BIFANG_GUARD(find_files(m), err);
}

void
bifang_group_cache_prune(BifangGroupCache *m, bool *pruned, int n_inputs)
{
	bifang_foreach (BifangCachedScan, source, m->core.is_running ? NIL : m->sources)
		source->is_wanted = !pruned[source->branch];
	for (int i = 0; m->core.is_running && i < n_inputs; i++)
		pruned[i] |= !bf_group_cache_reads_input(&m->core, i);
}

bool
bifang_group_cache_is_reading(const BifangTaskChoice *choice)
{
	const BifangCachedScan *source = (const BifangCachedScan *) choice;

	return source->cache->core.is_running && source->first_file >= 0;
}

BfScanList
bifang_group_cache_units(const BifangTaskChoice *choice)
{
	const BifangCachedScan *source = (const BifangCachedScan *) choice;
	const BifangGroupCache *m = source->cache;
	BfScanList list = bifang_scan_worklist(source->choice.scan)->list;
	BfCacheTasks tasks = bf_group_cache_tasks(&m->core, source->branch, source->first_file,
											  list_length(source->units));

	list.units = MemoryContextAlloc(m->cxt, (Size) (tasks.end - tasks.place) * sizeof *list.units);
	list.n_units = 0;
	list.totals = (BfScanTotals){.exact = list.totals.exact};
	for (int32 place; (place = bf_group_cache_next_task(&m->core, &tasks)) >= 0;)
	{
		BfScanUnit *u = &list.units[list.n_units++];

		*u = *(const BfScanUnit *) list_nth(source->units, place);
		if (m->core.reading != BF_GROUP_CACHE_REST &&
			m->core.files[m->core.reading].unknown_rows.n > 0)
		{
			u->ranges = m->core.files[m->core.reading].unknown_rows;
			u->rows = bf_rangeset_count(&u->ranges);
		}
		bf_scan_list_count(&list, u->tier, 1, u->rows, u->bytes);
	}
	return list;
}
