/*
 * pg/scan/source/lake/changes.c: what has happened to a table since a position, as units of a scan.
 *
 * Each event is read where it happened, so whatever only moves rows has no part in it:
 *
 *   entries beyond a ledger's end of then       insert, or update_after where a change says so
 *   changes beyond their lane's end of then     delete, update_before; from the file or ledger of
 * then snapshots of other engines on main          insert and delete: how each differs from its
 * parent
 *
 * All snapshots of both branches since the position must be there. Then so is all else: no ledger
 * is released, no file removed and no change forgotten while a snapshot names it. Snapshots that
 * were thinned count as part of the next one (iceberg/commit/commit_thin.h).
 */
#include "pg/scan/source/lake/internal.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "base/map.h"
#include "iceberg/table/history.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/scan/read/state.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/write/modify.h"

/* Deleted entries that are nearer to each other are read as one range. */
#define GAP_ENTRIES 1024

/* A unit, before the predicate is asked. */
typedef struct Part
{
	BfScanPart rows;
	const BfIceDataFile *file; /* or: */
	const BfScanLedger *ledger;
	BfRangeSet ranges;
} Part;

/* The data files of a snapshot of main. */
typedef struct State
{
	int64 snapshot_id;
	const BfIcePlan *plan;
	BfMap by_name; /* BifangSource.file -> index */
} State;

typedef struct Search
{
	BifangWorklist *w;
	BifangLakeWork *lake;
	const BfIceTable *table;
	Oid relid;
	BfArena *arena;
	bool tells_kinds; /* the foreign table has a column for it; else it is given added rows alone */
	BfMap on_main;	  /* ids of its snapshots since the position */
	List *states;
} Search;

BIFANG_NORETURN static void
refuse(const Search *s, const char *why)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("changes of \"%s\" since the position are not known", get_rel_name(s->relid)),
			 errdetail_internal("%s", why),
			 errhint("Read the whole table and take a new position with it, in one statement or "
					 "REPEATABLE READ transaction.")));
}

BIFANG_NORETURN static void
refuse_expired(const Search *s, int64 snapshot_id)
{
	refuse(s, psprintf("Snapshot " INT64_FORMAT " has expired.", snapshot_id));
}

static BfIceSince
history_of(const Search *s, const char *branch, int64 from, int64 sequence_number)
{
	BfIceSince since = bf_ice_since_thinned(s->table->metadata, branch, from, sequence_number);
	const BfIceSnapshot *then = bf_ice_snapshot(s->table->metadata, from);

	/* Commits of other engines may stand before it that the position did not have. */
	if (bf_ice_is_local_copy(s->table->metadata) && strcmp(branch, BF_ICE_BRANCH_MAIN) == 0 &&
		then != NULL && sequence_number > 0 && then->sequence_number != sequence_number)
		refuse(s, psprintf("Snapshot " INT64_FORMAT " was rebased when it was delivered.", from));
	if (since.expired != -1)
		refuse_expired(s, since.expired);
	if (!since.whole && bf_ice_is_local_copy(s->table->metadata) && since.n == 1 &&
		since.oldest->parent_id == -1)
		refuse(s, psprintf("The catalog shows no history before snapshot " INT64_FORMAT ".",
						   since.oldest->id));
	if (!since.whole)
		refuse(s, psprintf("Branch %s has not come from snapshot " INT64_FORMAT ".", branch, from));
	return since;
}

static void
add(Search *s, Part part)
{
	Assert((part.file == NULL) != (part.ledger == NULL));
	if (part.ledger != NULL && bf_rangeset_overlaps(&part.ranges, &part.ledger->lost))
		refuse(s, psprintf("Entries of ledger " INT64_FORMAT " are lost.", part.ledger->id));
	if (part.file != NULL || part.ranges.n > 0)
		s->lake->parts = lappend(s->lake->parts, memcpy(palloc(sizeof part), &part, sizeof part));
}

/* ---- files of snapshots ---- */

static const char *
name_of(const Search *s, const BfIceDataFile *f)
{
	return bifang_source_of_file(s->table, f->path).file;
}

/* -1: before the first one. */
static const State *
state_of(Search *s, int64 snapshot_id)
{
	BfIceScan scan = {.point = {.main = bf_ice_snapshot(s->table->metadata, snapshot_id),
								.schema = s->table->schema},
					  .cache = bifang_manifest_cache()};
	BfIcePlan *plan;
	State *state;
	ListCell *lc;
	BfError err = {0};

	foreach (lc, s->states)
		if (((State *) lfirst(lc))->snapshot_id == snapshot_id)
			return lfirst(lc);
	if (scan.point.main == NULL && snapshot_id != -1)
		refuse_expired(s, snapshot_id);
	BIFANG_CHECK(bf_ice_plan_scan(s->arena, s->table, &scan, &plan, &err), &err);
	state = palloc(sizeof *state);
	*state = (State){.snapshot_id = snapshot_id, .plan = plan};
	bf_map_init(&state->by_name, s->arena, (uint64) MyStartTimestamp);
	for (int32 i = 0; i < plan->n_files; i++)
	{
		const char *name = name_of(s, &plan->files[i]);
		int64_t *at;

		CHECK_FOR_INTERRUPTS();
		if (plan->files[i].logical)
			refuse(s, "Branch main names logical files.");
		BIFANG_CHECK(bf_map_put_borrowed(&state->by_name, name, strlen(name),
										 bf_map_hash(&state->by_name, name, strlen(name)), i, &at,
										 &err),
					 &err);
	}
	s->states = lappend(s->states, state);
	return state;
}

static const BfIceDataFile *
file_in(const State *state, const char *name)
{
	const int64_t *at = bf_map_find(&state->by_name, name, strlen(name),
									bf_map_hash(&state->by_name, name, strlen(name)));

	return at == NULL ? NULL : &state->plan->files[*at];
}

/* ---- what other engines did ---- */

static bool
same_deletes(const BfIceDataFile *a, const BfIceDataFile *b)
{
	bool same = bf_ice_n_deletes(a) == bf_ice_n_deletes(b);

	for (int32 i = 0; same && i < bf_ice_n_deletes(a); i++)
		same = strcmp(bf_ice_delete(a, i)->path, bf_ice_delete(b, i)->path) == 0 &&
			   bf_ice_delete(a, i)->vector_offset == bf_ice_delete(b, i)->vector_offset;
	return same;
}

/* The rows that one state has and the other has not. */
static void
add_difference(Search *s, const State *with, const State *without, BfChange change)
{
	for (int32 i = 0; i < with->plan->n_files; i++)
	{
		const BfIceDataFile *f = &with->plan->files[i];
		const BfIceDataFile *other = file_in(without, name_of(s, f));

		CHECK_FOR_INTERRUPTS();
		if (other == NULL || (bf_ice_n_deletes(other) > 0 && !same_deletes(f, other)))
			add(s, (Part){.rows = {.change = change, .before = f, .after = other}, .file = f});
	}
}

/* Backwards. The last of a run of appends has the files of them all, so it alone is planned. */
static void
add_of_others(Search *s, int32 n_snapshots)
{
	const BfIceMetadata *m = s->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const State *run = NULL;
	BfError err = {0};

	for (; n_snapshots-- > 0; at = bf_ice_ancestor(m, at))
	{
		BfIceEffect effect = bf_ice_effect(at);
		int64_t *unused;

		CHECK_FOR_INTERRUPTS();
		BIFANG_CHECK(bf_map_put_number(&s->on_main, at->id, 0, &unused, &err), &err);
		run = effect != BF_ICE_APPENDS ? NULL : run != NULL ? run : state_of(s, at->id);
		for (int32 i = 0; run != NULL && i < run->plan->n_files; i++)
			if (run->plan->files[i].snapshot_id == at->id)
				add(s, (Part){.rows.change = BF_CHANGE_INSERT, .file = &run->plan->files[i]});
		if (effect == BF_ICE_OVERWRITES)
			add_difference(s, state_of(s, at->id), state_of(s, at->parent_id), BF_CHANGE_INSERT);
		if (effect == BF_ICE_OVERWRITES && s->tells_kinds)
			add_difference(s, state_of(s, at->parent_id), state_of(s, at->id), BF_CHANGE_DELETE);
	}
}

/* ---- what was done here ---- */

/* The snapshot of main that published a change to a data file, or the one in whose gap that was.
 * NULL: main has no such snapshot since the position. */
static const BfIceSnapshot *
publisher_of(const Search *s, const BifangChange *c)
{
	const BfIceMetadata *m = s->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);

	if (bf_map_find_number(&s->on_main, c->snapshot_id) != NULL)
		return bf_ice_snapshot(m, c->snapshot_id);
	for (uint32 i = 0; i < s->on_main.n; i++, at = bf_ice_ancestor(m, at))
	{
		BfIceGap gap = bf_ice_gap(at);

		if (gap.first_sequence < c->sequence_number)
			return gap.changes > 0 && c->sequence_number < at->sequence_number ? at : NULL;
	}
	return NULL;
}

/* All that the lake did not have at the position; it may have seen some of them pending. */
static List *
recent_changes(const Search *s, BfIceSince branch)
{
	const BfIceMetadata *m = s->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);
	List *changes;
	uint64 published = 0;
	ListCell *lc;

	if (branch.n == 0)
		return s->lake->pending;
	if (s->lake->point.table_id == 0 || !s->lake->point.current)
		refuse(s, "The table is written through another catalog.");
	for (int32 i = 0; i < branch.n; i++, at = bf_ice_ancestor(m, at))
		published += (uint64) (bf_ice_changes(at) + bf_ice_gap(at).changes);
	changes = bifang_changes_published(s->lake->point.table_id,
									   bf_ice_gap(branch.oldest).first_sequence, s->w->snap);
	if ((uint64) list_length(changes) != published)
		refuse(s, "Rows were deleted before the table came into this catalog.");
	foreach (lc, changes)
	{
		const BifangChange *c = lfirst(lc);

		CHECK_FOR_INTERRUPTS();
		if (c->sequence_number <= s->lake->since->branch_sequence)
			changes = foreach_delete_current(changes, lc);
		else if (c->source.file != NULL && publisher_of(s, c) == NULL)
			refuse(s, psprintf("Snapshot " INT64_FORMAT " was rolled back.", c->snapshot_id));
	}
	return list_concat(changes, s->lake->pending);
}

/* A change of a ledger tells of all its rows, also of those that have moved and have copies. */
static List *
unseen(const Search *s, const List *changes)
{
	List *result = NIL;
	ListCell *lc;

	foreach (lc, changes)
	{
		BifangChange *c = lfirst(lc);
		const BifangChange *origin = bifang_change_origin(c);

		if (origin->id > bf_position_end(&s->lake->since->lanes, origin->lane) &&
			(origin == c || origin->source.file != NULL))
			result = lappend(result, c);
	}
	return result;
}

/* Appends the ranges of the change's entries that have replaced a row. */
static void
add_successors(const Search *s, const BifangChange *c, StringInfo ranges)
{
	BfView order = bifang_changes_detail(c, s->w->snap);
	BfRange range = {c->first_entry, c->end_entry - 1};

	for (uint32 i = 0; i < order.len / sizeof(int32); i++)
	{
		BfRange before = {range.first, c->first_entry + i - 1};

		if ((int32) bf_load32le(order.ptr + i * sizeof(int32)) != BIFANG_CHANGE_NO_SUCCESSOR)
			continue;
		if (before.first <= before.last)
			appendBinaryStringInfo(ranges, (const char *) &before, sizeof before);
		range.first = c->first_entry + i + 1;
	}
	if (range.first <= range.last)
		appendBinaryStringInfo(ranges, (const char *) &range, sizeof range);
}

static void
add_new_entries(Search *s, const BfScanLedger *l, const List *changes)
{
	BfRange fresh = {bf_position_end(&s->lake->since->ledgers, l->id), l->end - 1};
	Part inserts = {.rows.change = BF_CHANGE_INSERT, .ledger = l};
	Part updates = {.rows.change = BF_CHANGE_AFTER, .ledger = l};
	StringInfoData updated;
	ListCell *lc;
	BfError err = {0};

	CHECK_FOR_INTERRUPTS();
	if (fresh.first > l->end)
		refuse(s, psprintf("It is beyond the end of ledger " INT64_FORMAT ".", l->id));
	if (fresh.first == l->end)
		return;
	initStringInfo(&updated);
	foreach (lc, changes)
	{
		const BifangChange *c = lfirst(lc);

		if (c->kind == BIFANG_CHANGE_AFTER && c->source.key == l->id)
			add_successors(s, c, &updated);
	}
	BIFANG_CHECK(bf_rangeset_make(s->arena, (const BfRange *) updated.data,
								  (int32) ((size_t) updated.len / sizeof(BfRange)), &updates.ranges,
								  &err),
				 &err);
	pfree(updated.data);
	BIFANG_CHECK(bf_rangeset_subtract(s->arena, &(BfRangeSet){1, &fresh}, &updates.ranges,
									  &inserts.ranges, &err),
				 &err);
	add(s, inserts);
	add(s, updates);
}

static BfRows *
rows_of(const Search *s, const List *changes, char kind)
{
	BfRows *rows = palloc(sizeof *rows);

	bf_rows_init(rows, s->arena);
	bifang_deleted_rows(changes, kind, s->w->snap, rows);
	return rows;
}

static BfStatus
reach_entry(void *arg, uint64_t row, BfError *err)
{
	BfRangeSet *set = arg;

	if (set->n == 0 || (int64) row > set->ranges[set->n - 1].last + GAP_ENTRIES)
		set->ranges[set->n++].first = (int64) row;
	set->ranges[set->n - 1].last = (int64) row;
	return BF_OK;
}

static void
add_old_entries(Search *s, int64 ledger_id, BfRows *rows, BfChange change)
{
	Part part = {.rows = {.change = change, .only = rows},
				 .ledger = bf_scan_pins_ledger(s->w->pins, ledger_id)};
	BfError err = {0};

	if (part.ledger == NULL || part.ledger->place == BF_SCAN_GONE)
		refuse(s, psprintf("Ledger " INT64_FORMAT " was released.", ledger_id));
	/* A container has 65536 rows. */
	part.ranges.ranges = palloc(sizeof(BfRange) * (Size) rows->n * (65536 / GAP_ENTRIES));
	BIFANG_CHECK(bf_rows_visit(rows, reach_entry, &part.ranges, &err), &err);
	add(s, part);
}

/* Of a file that another engine has rewritten since the position. */
static const BfIceDataFile *
rewritten_file(Search *s, const char *name)
{
	const BfIceMetadata *m = s->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const BfIceDataFile *f = NULL;

	for (uint32 i = 0; f == NULL && i < s->on_main.n; i++, at = bf_ice_ancestor(m, at))
		if (bf_ice_removes_files(at) && bf_ice_ancestor(m, at) != NULL)
			f = file_in(state_of(s, bf_ice_ancestor(m, at)->id), name);
	return f;
}

/* As the last snapshot had it before it was truncated; else as any has it. */
static const BfIceDataFile *
file_of(Search *s, const BifangTouched *t)
{
	const BfIceMetadata *m = s->table->metadata;
	const BifangChange *c = t->truncated != NULL ? t->truncated : llast(t->changes);
	const BfIceDataFile *f = NULL;

	for (int i = 0; f == NULL && t->truncated == NULL && i < list_length(s->states); i++)
		f = file_in(list_nth(s->states, i), t->source.file);
	if (f == NULL)
		f = file_in(state_of(s, c->sequence_number == 0 ? bf_ice_head_id(m, BF_ICE_BRANCH_MAIN)
								: t->truncated != NULL	? publisher_of(s, c)->parent_id
														: publisher_of(s, c)->id),
					t->source.file);
	if (f == NULL)
		f = rewritten_file(s, t->source.file);
	if (f == NULL)
		refuse(s, "Another engine has removed a file of which rows were deleted.");
	return f;
}

static void
add_old_rows(Search *s, const BifangTouched *t, BfRows *rows, BfChange change)
{
	if (rows->n > 0 && t->source.file != NULL)
		add(s, (Part){.rows = {.change = change, .only = rows}, .file = file_of(s, t)});
	else if (rows->n > 0)
		add_old_entries(s, t->source.key, rows, change);
}

static void
add_truncated(Search *s, const BifangTouched *t, const BifangChange *c)
{
	if (t->source.file != NULL)
	{
		const BfIceDataFile *f = file_of(s, t);

		add(s, (Part){.rows = {.change = BF_CHANGE_DELETE,
							   .before = f,
							   .except = rows_of(s, t->changes, 0)},
					  .file = f});
	}
	else
		add_old_rows(s, t, bifang_truncated_entries(s->arena, c, s->w->snap), BF_CHANGE_DELETE);
}

static void
add_taken(Search *s, const BifangTouched *t)
{
	List *changes = unseen(s, t->changes);
	ListCell *lc;

	add_old_rows(s, t, rows_of(s, changes, BIFANG_CHANGE_DELETE), BF_CHANGE_DELETE);
	add_old_rows(s, t, rows_of(s, changes, BIFANG_CHANGE_BEFORE), BF_CHANGE_BEFORE);
	foreach (lc, changes)
		if (((BifangChange *) lfirst(lc))->kind == BIFANG_CHANGE_TRUNCATE)
			add_truncated(s, t, lfirst(lc));
}

static bool
has_change_column(Oid relid)
{
	Relation rel = table_open(relid, AccessShareLock);
	BifangColumnOptions options = {.meta = BF_FACT_NONE};

	for (int i = 0; i < RelationGetDescr(rel)->natts && options.meta != BF_FACT_CHANGE; i++)
		if (!TupleDescAttr(RelationGetDescr(rel), i)->attisdropped)
			bifang_column_options_get(relid, (AttrNumber) (i + 1), &options);
	table_close(rel, AccessShareLock);
	return options.meta == BF_FACT_CHANGE;
}

/* Where the snapshots right after the position were thinned, only main's snapshot of that time, or
 * an earlier one, keeps the ledgers that have the new rows from being released. */
static void
check_ledgers_are_kept(const Search *s, BfIceSince main, BfIceSince branch)
{
	int64 keeper = main.in_gap ? bf_ice_gap(main.oldest).ancestor_id : s->lake->since->main_id;
	bool thinned =
		branch.n > 0 && bf_ice_gap(branch.oldest).ancestor_id != branch.oldest->parent_id;

	if (thinned && keeper != -1 && bf_ice_snapshot(s->table->metadata, keeper) == NULL)
		refuse_expired(s, keeper);
}

void
bifang_lake_find_changes(BifangWorklist *w, Oid relid)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BfPosition *since = lake->since;
	Search s = {.w = w,
				.lake = lake,
				.table = lake->point.table,
				.relid = relid,
				.arena = bifang_arena(w->cxt, "changes", BIFANG_ARENA_MAX_METADATA),
				.tells_kinds = has_change_column(relid)};
	BfIceSince main;
	BfIceSince branch = {.n = 0};
	List *changes;
	List *fresh;
	ListCell *lc;

	Assert(lake->parts == NIL && lake->point.newest);
	bifang_modify_check_settled(lake->point.table_id, "changes_since");
	bf_map_init(&s.on_main, s.arena, (uint64) MyStartTimestamp);
	main = history_of(&s, BF_ICE_BRANCH_MAIN, since->main_id, since->main_sequence);
	add_of_others(&s, main.n);
	/* The branch began at a snapshot of main. */
	if (since->branch_id != bf_ice_head_id(s.table->metadata, BF_ICE_BRANCH_BIFANG))
		branch = history_of(&s, BF_ICE_BRANCH_BIFANG,
							since->branch_id != -1 ? since->branch_id : since->main_id,
							since->branch_sequence);
	check_ledgers_are_kept(&s, main, branch);
	if (bifang_position_is_undone(since, &lake->point, w->snap))
		refuse(&s, "It counts rows or deletes that were rolled back, lost in a failover, or are "
				   "not visible yet.");
	changes = recent_changes(&s, branch);
	fresh = unseen(&s, changes);
	for (int32 i = 0; i < w->pins->n_ledgers; i++)
		if (w->pins->ledgers[i].place != BF_SCAN_GONE)
			add_new_entries(&s, &w->pins->ledgers[i], fresh);
	if (s.tells_kinds)
		foreach (lc, bifang_touched(changes))
			add_taken(&s, lfirst(lc));
}

void
bifang_lake_plan_changes(BifangWorklist *w)
{
	ListCell *lc;
	BfError err = {0};

	Assert(w->list.n_units == 0 && !w->list.totals.exact);
	foreach (lc, bifang_lake_work(w)->parts)
	{
		const Part *p = lfirst(lc);

		if (p->file != NULL)
			BIFANG_CHECK(bf_scan_add_file(&w->list, p->file, &p->rows, &err), &err);
		else
			BIFANG_CHECK(bf_scan_add_ledger(&w->list, p->ledger, &p->ranges, &p->rows, &err), &err);
	}
}
