/*
 * pg/scan/read/scan.c: rows of a foreign table, many at a time; see scan.h.
 */
#include "pg/scan/read/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/catalog/store/access.h"
#include "pg/catalog/travel.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/read/unit.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/storage/page_file.h"
#include "scan/cost.h"

/* ---- making one ---- */

BifangScan *
bifang_scan_new(MemoryContext cxt, Relation rel, List *attrs, BifangPushdown *push,
				const BifangOptions *options)
{
	MemoryContext scan_cxt = AllocSetContextCreate(cxt, "bifang scan", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(scan_cxt);
	BifangScan *s = palloc0(sizeof *s);
	ListCell *lc;
	int i = 0;

	s->cxt = scan_cxt;
	s->open.cxt = AllocSetContextCreate(scan_cxt, "bifang unit", ALLOCSET_SMALL_SIZES);
	s->open.count = &s->count;
	s->relid = RelationGetRelid(rel);
	s->relname = pstrdup(RelationGetRelationName(rel));
	if (rel->rd_rel->reltuples > 0)
	{
		s->analyzed_rows = rel->rd_rel->reltuples;
		s->analyzed_bytes = (double) rel->rd_rel->relpages * BLCKSZ;
	}
	if (options != NULL)
		s->options = *options;
	else
		bifang_options_get(s->relid, &s->options);
	s->options.store = NULL;
	bifang_travel_keep(&s->options);
	s->cols.n = list_length(attrs);
	s->cols.list = palloc0((Size) s->cols.n * sizeof *s->cols.list);
	foreach (lc, attrs)
		bifang_scan_init_column(s, &s->cols.list[i++],
								TupleDescAttr(RelationGetDescr(rel), lfirst_int(lc) - 1));
	bf_scan_next_alone(&s->turn.alone, 1);
	s->turn.next = &s->turn.alone.next;
	s->pred.push = push;
	s->pred.arena = bifang_arena(scan_cxt, "predicates", BIFANG_ARENA_MAX_METADATA);
	MemoryContextSwitchTo(old);
	return s;
}

void
bifang_scan_set_purpose(BifangScan *s, BifangScanPurpose purpose)
{
	s->estimate |= purpose == BIFANG_SCAN_ESTIMATE;
	s->explain |= purpose == BIFANG_SCAN_EXPLAIN;
	s->is_sample |= purpose == BIFANG_SCAN_SAMPLE;
	s->again |= purpose == BIFANG_SCAN_RESCANS;
}

void
bifang_scan_read_as(BifangScan *s, Oid userid)
{
	s->options.userid = userid;
}

void
bifang_scan_free(BifangScan *s)
{
	MemoryContextDelete(s->cxt);
}

BifangScanUse *
bifang_scan_use(BifangScan *s)
{
	return &s->use;
}

const BifangOptions *
bifang_scan_options(const BifangScan *s)
{
	return &s->options;
}

MemoryContext
bifang_scan_context(const BifangScan *s)
{
	return s->cxt;
}

/* Moves what that store has counted into s->count. */
static void
count_store(BifangScan *s)
{
	if (s->options.store != NULL)
		bf_read_counters_take_store(&s->count, &s->options.store->counters);
}

BfReadCounters *
bifang_scan_counters(BifangScan *s)
{
	count_store(s);
	return &s->count;
}

/* ---- units ---- */

/* Before a worklist is made: checks the rights, and gives the scan a store that counts for it. */
static void
take_store(BifangScan *s)
{
	bifang_options_check_read(&s->options);
	s->options.store = bifang_store_copy(s->cxt, bifang_store_of(&s->options));
}

BifangWorklist *
bifang_scan_pin(BifangScan *s, Snapshot snapshot)
{
	if (s->work == NULL)
	{
		MemoryContext old = MemoryContextSwitchTo(s->cxt);

		take_store(s);
		s->work = bifang_worklist_open_for(
			s->cxt, &s->options, snapshot,
			s->pred.push != NULL || s->pred.keys != NIL || s->use.by_place, s->estimate);
		if (s->use.hides != NULL)
			s->use.hides(s->use.hides_arg, s->work);
		if (s->estimate && s->work->kind->look != NULL)
			s->work->kind->look(s->work, s->relid);
		bf_scan_pins_estimate(s->work->pins, s->analyzed_rows, s->analyzed_bytes, BLCKSZ);
		MemoryContextSwitchTo(old);
	}
	return s->work;
}

BifangWorklist *
bifang_scan_join(BifangScan *s, Snapshot snapshot, BfView pins)
{
	Assert(s->work == NULL);
	take_store(s);
	s->work = bifang_worklist_join(s->cxt, &s->options, snapshot, pins);
	return s->work;
}

BifangWorklist *
bifang_scan_worklist(const BifangScan *s)
{
	return s->work;
}

static const BfPred *
misses_of_bit(BifangScan *s, int bit)
{
	const bool is_asked = bit >= BIFANG_FIRST_ASKED;
	const BifangPushdown *p =
		is_asked ? list_nth(s->use.asked, bit - BIFANG_FIRST_ASKED) : s->pred.push;

	return p == NULL ? NULL
					 : bifang_pushdown_misses_of(p, is_asked ? 0 : bit, s->pred.arena,
												 bifang_scan_push_column, s);
}

BifangWorklist *
bifang_scan_work(BifangScan *s, Snapshot snapshot)
{
	MemoryContext old;

	bifang_scan_pin(s, snapshot);
	if (s->planned)
		return s->work;
	Assert(s->open.unit == NULL); /* it would be gone with the earlier plan */
	old = MemoryContextSwitchTo(s->cxt);
	if (!s->cols.bound)
		bifang_scan_bind_columns(s);
	s->open.fields = NULL;
	s->pred.prune = bifang_prune_flags();
	if (s->pred.push != NULL)
		bifang_pushdown_eval(s->pred.push, s->explain);
	bf_arena_reset(s->pred.arena);
	s->pred.tree = bifang_scan_pred(s, s->pred.arena);
	if (s->use.whole_files)
		s->work->misses[0] =
			bifang_pushdown_misses(s->pred.push, s->pred.arena, bifang_scan_push_column, s);
	for (int i = 0; s->use.conditions && i < BIFANG_FIRST_ASKED + list_length(s->use.asked); i++)
		s->work->misses[i] = misses_of_bit(s, i);
	memset(s->work->member_misses, 0, sizeof s->work->member_misses);
	for (int i = 0; s->use.conditions && bifang_member_columns && i < BIFANG_FIRST_ASKED; i++)
		bifang_pushdown_member_misses(s->pred.push, i, s->pred.arena, bifang_scan_push_column, s,
									  &s->work->member_misses[i]);
	bifang_scan_check_labels(s);
	if (s->work->kind->prune != NULL)
		s->work->kind->prune(s);
	bifang_worklist_plan(s->work, s->pred.tree, s->pred.prune,
						 s->estimate			  ? BF_SCAN_ESTIMATE
						 : s->turn.shared != NULL ? BF_SCAN_CUT
												  : BF_SCAN_UNITS);
	if (s->turn.shared != NULL)
		s->turn.planned(s->turn.shared, s->work);
	s->planned = true;
	MemoryContextSwitchTo(old);
	return s->work;
}

static void
close_unit(BifangScan *s)
{
	s->open = (BifangScanOpen){.cxt = s->open.cxt, .count = &s->count};
	MemoryContextReset(s->open.cxt);
}

/* Returns false if no unit is left for this process. */
static bool
open_next_unit(BifangScan *s)
{
	const BfScanList *list = &s->work->list;
	int32 n = bifang_prefetch_take(s, list);

	Assert(n < list->n_units);
	if (n < 0)
		return false;
	bifang_prefetch_footers(s, list, n, n);
	bifang_scan_open_unit(s, &list->units[n]);
	bifang_prefetch_row_groups(s, list, n);
	return true;
}

void
bifang_scan_sample(BifangScan *s, int32 n)
{
	Assert(s->turn.shared == NULL && s->open.unit == NULL);
	bf_scan_next_alone(&s->turn.alone, n);
}

void
bifang_scan_share(BifangScan *s, BifangShared *shared, BfScanCounter *next, BifangPlannedFn planned)
{
	Assert(shared == NULL || (next != NULL && s->open.unit == NULL));
	s->turn.shared = shared;
	s->turn.planned = planned;
	s->turn.next = &s->turn.alone.next;
	if (shared == NULL)
		return;
	bf_scan_next_shared(&s->turn.with_others, next);
	s->turn.next = &s->turn.with_others.next;
	s->planned = false;
}

void
bifang_scan_stop(BifangScan *s)
{
	if (s->read_ahead != NULL)
		bifang_read_ahead_end(s->read_ahead);
	s->read_ahead = NULL;
	close_unit(s);
	bifang_prefetch_end(s);
	count_store(s);
}

void
bifang_scan_tell_left_out(BifangScan *s)
{
	if (s->has_told_left_out || bf_left_out_count(&s->count.left_out) == 0)
		return;
	s->has_told_left_out = true;
	s->work->kind->tell_left_out(s);
}

bool
bifang_scan_values_are_current(BifangScan *s)
{
	return s->pred.push == NULL || bifang_pushdown_is_current(s->pred.push);
}

void
bifang_scan_drop_changing_conditions(BifangScan *s, bool only_time)
{
	if (s->pred.push != NULL)
		bifang_pushdown_drop_changing(s->pred.push, only_time);
}

void
bifang_scan_rewind(BifangScan *s)
{
	bf_scan_next_alone(&s->turn.alone, s->turn.alone.step);
	s->slice.row = 0;
	s->slice.n = 0;
	s->cut.rows_max = 0;
}

/* A further pass would count the same lines again. A shared scan has only a part of them yet. */
void
bifang_scan_restart(BifangScan *s)
{
	bifang_scan_stop(s);
	if (s->turn.shared == NULL)
		bifang_scan_tell_left_out(s);
	s->again |= s->count.units_read > 0;
	if (s->again || s->use.by_place)
		bifang_page_access_renew();
	s->pages = (BfPageAccess){0};
	if (s->again)
		s->order = NULL;
	s->planned &= !s->resumed.is_on;
	s->resumed = (BifangScanResumed){0};
	if (s->pred.push != NULL && s->planned && bifang_pushdown_eval(s->pred.push, s->explain))
		s->planned = false;
	bifang_scan_rewind(s);
}

void
bifang_scan_restart_at(BifangScan *s, Snapshot snapshot, int64 source, BfRangeSet rows)
{
	s->use.by_place = true;
	bifang_scan_pin(s, snapshot)->only_source = source;
	s->work->only_rows = rows;
	bifang_scan_restart(s);
	s->planned = s->again = false;
}

static bool
next_batch_alone(BifangScan *s)
{
	for (;; close_unit(s))
	{
		CHECK_FOR_INTERRUPTS();
		if (s->open.reader == NULL)
		{
			if (!open_next_unit(s))
				return false;
			bifang_scan_enter_unit(s);
		}
		bifang_scan_read_unit(s);
		Assert(s->open.batch == NULL || bf_batch_n(s->open.batch) > 0);
		if (s->open.batch != NULL)
			return true;
	}
}

bool
bifang_scan_next_batch(BifangScan *s, Snapshot snapshot)
{
	if (!s->planned)
		bifang_scan_work(s, snapshot);
	if (s->cut.rows == NULL)
	{
		bifang_scan_make_room(s);
		s->read_ahead = bifang_read_ahead_new(s);
	}
	s->slice.row = s->slice.n = s->cut.at = 0;
	if (s->read_ahead != NULL ? bifang_read_ahead_next_batch(s->read_ahead) : next_batch_alone(s))
		return true;
	/* A cursor may never be closed. */
	if (s->turn.shared == NULL)
		bifang_scan_tell_left_out(s);
	return false;
}

bool
bifang_scan_next_slice(BifangScan *s)
{
	CHECK_FOR_INTERRUPTS();
	if (s->open.batch == NULL || s->cut.at == bf_batch_n(s->open.batch))
		return false;
	bifang_scan_fill_slice(s);
	if (s->order != NULL)
		bifang_scan_check_order(s);
	return true;
}

bool
bifang_scan_fill(BifangScan *s, Snapshot snapshot)
{
	return bifang_scan_next_slice(s) ||
		   (bifang_scan_next_batch(s, snapshot) && bifang_scan_next_slice(s));
}

const BfBatch *
bifang_scan_batch(const BifangScan *s)
{
	return s->open.batch;
}

const BfScanUnit *
bifang_scan_unit(const BifangScan *s)
{
	return s->open.unit;
}
