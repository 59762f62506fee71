/*
 * pg/scan/source/lake/remainder.c: the remainder of a read point, which is all that its snapshot of
 * main lacks.
 *
 * A read point stores nothing, so a standby can make and read one. Its token has the ends of the
 * ledgers and writer slots (scan/position.h), from which any later snapshot finds the remainder
 * again:
 *
 *   rows      entries below those ends that main's snapshot does not have as Parquet. Those that
 *             were deleted since are added back.
 *   deletes   changes below those ends that were still pending, as far as they concern data files.
 *
 * Main's snapshot keeps the ledgers from being released. The token's two counts detect a server
 * that has fewer rows or changes, such as a standby that lags.
 */
#include "pg/scan/source/lake/internal.h"

#include "access/htup_details.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "iceberg/table/boundary.h"
#include "iceberg/table/history.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "scan/ledger_entries.h"

typedef struct Entries
{
	const BfScanLedger *ledger;
	BfRangeSet ranges;
} Entries;

/* The request whose query is running. */
static const BifangRemainderRequest *running = NULL;

BIFANG_NORETURN static void
refuse(Oid relid, const char *why)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("the read point of \"%s\" is not valid here", get_rel_name(relid)),
					errdetail_internal("%s", why),
					errhint("Take a new one with bifang.read_point(). If this is a standby, it may "
							"not have replayed the read point yet.")));
}

static BfCoverage
covered_by(const BifangWorklist *w, BfArena *a, const BfIceSnapshot *main)
{
	return BIFANG_RESULT(BfCoverage, bf_ice_covered_parquet, a, bifang_lake_work(w)->point.table,
						 main);
}

static BfRangeSet
uncovered(BfArena *a, const BfScanLedger *l, int64 end, const BfCoverage *covered)
{
	return BIFANG_RESULT(BfRangeSet, bf_entries_left, a, end, &l->lost,
						 bf_coverage_of(covered, l->id));
}

/* Counts the changes that statements made. Copies may be added at any time, so they do not count.
 */
static int64
count_origins(const List *changes)
{
	int64 n = 0;

	bifang_foreach (const BifangChange, c, changes)
		n += c->origin == NULL;
	return n;
}

BifangRemainderToken
bifang_remainder_token_now(BifangWorklist *w, const BifangOptions *o)
{
	const BifangLakeWork *lake = bifang_lake_work(w);
	BfArena *a = bifang_arena(CurrentMemoryContext, "read point", BIFANG_ARENA_MAX_METADATA);
	const BfCoverage covered = covered_by(w, a, lake->point.at.main);
	BifangRemainderToken token = {.position = bifang_position_now(o, &lake->point, w->snap)};

	BIFANG_CALL(bf_read_point_count_entries, a, w->pins, &covered, &token);
	token.n_pending = count_origins(bifang_changes_pending(lake->point.table_id, w->snap, false));
	return token;
}

/* Finding it again ---------------------------------------------------------------------------- */

static void
find_entries(const BifangWorklist *w, const BifangOptions *o, const BifangRemainderToken *token,
			 BifangRemainder *rest)
{
	const BfCoverage covered = covered_by(w, rest->arena, rest->main);
	int64 n_entries = 0;

	for (int32 i = 0; i < token->position.ledgers.n; i++)
	{
		const BfPositionEnd *end = &token->position.ledgers.items[i];
		Entries *e = palloc(sizeof *e);

		e->ledger = bf_scan_pins_ledger(w->pins, end->id);
		if (e->ledger == NULL || e->ledger->place == BF_SCAN_GONE || end->end < 1 ||
			end->end > e->ledger->end)
			refuse(o->relid, psprintf("Ledger " INT64_FORMAT " was released.", end->id));
		e->ranges = uncovered(rest->arena, e->ledger, end->end, &covered);
		n_entries += bf_rangeset_count(&e->ranges);
		rest->ledgers = lappend(rest->ledgers, e);
	}
	if (n_entries != token->n_entries)
		refuse(o->relid, "Some of its rows are lost.");
}

/* The changes that the lake did not have at the read point, earlier and later ones. */
static List *
unpublished_changes(const BifangWorklist *w, const BifangOptions *o, const BfPosition *at)
{
	const BifangPoint *p = &bifang_lake_work(w)->point;
	List *changes = bifang_changes_pending(p->table_id, w->snap, true);

	if (at->branch_id == bf_ice_head_id(p->table->metadata, BF_ICE_BRANCH_BIFANG))
		return changes;
	/* Changes are forgotten with the snapshots that published them. */
	if (!bf_ice_since_thinned(p->table->metadata, BF_ICE_BRANCH_BIFANG,
							  at->branch_id != -1 ? at->branch_id : at->main_id,
							  at->branch_sequence)
			 .whole)
		refuse(o->relid, "The history of the table since then has expired.");
	return list_concat(
		bifang_changes_published(p->table_id, Max(at->branch_sequence + 1, 1), w->snap), changes);
}

static void
find_files(const BifangWorklist *w, const List *touched, BifangRemainder *rest)
{
	const BfIceTable *t = bifang_lake_work(w)->point.table;
	const BfIceScan scan = {.point = {.main = rest->main, .schema = t->schema},
							.cache = bifang_manifest_cache()};
	BfIcePlan *plan;

	/* Files come first in the list. */
	if (touched == NIL || ((const BifangTouched *) linitial(touched))->source.file == NULL)
		return;
	BIFANG_CALL(bf_ice_plan_scan, rest->arena, t, &scan, &plan);
	for (int32 i = 0; i < plan->n_files; i++)
	{
		const BifangTouched *of =
			bifang_touched_find(touched, bifang_source_of_file(t, plan->files[i].path));
		BifangChangedFile *f;

		CHECK_FOR_INTERRUPTS();
		if (of == NULL)
			continue;
		f = palloc(sizeof *f);
		f->file = &plan->files[i];
		f->deleted = of->truncated != NULL ? NULL : bifang_touched_rows(rest->arena, of, w->snap);
		rest->files = lappend(rest->files, f);
	}
}

static void
find_changes(const BifangWorklist *w, const BifangOptions *o, const BifangRemainderToken *token,
			 BifangRemainder *rest)
{
	List *changes = unpublished_changes(w, o, &token->position);
	List *earlier = NIL;
	List *later = NIL;

	bifang_foreach (BifangChange, c, changes)
	{
		/* The read point may have the file that was rewritten since. */
		c->copied = false;
		if (bf_position_counts(&token->position, c))
			earlier = lappend(earlier, c);
		else
			later = lappend(later, c);
	}
	if (count_origins(earlier) != token->n_pending)
		refuse(o->relid, "Some of its deletes are not visible.");
	rest->later = bifang_touched(later);
	find_files(w, bifang_touched(earlier), rest);
}

BifangRemainder *
bifang_remainder_find(BifangWorklist *w, const BifangOptions *o, const BifangRemainderToken *token)
{
	const BifangPoint *p = &bifang_lake_work(w)->point;
	const BfPosition *at = &token->position;
	MemoryContext old = MemoryContextSwitchTo(w->cxt);
	BifangRemainder *rest = palloc0(sizeof *rest);

	if (!bifang_position_is_of(at, p))
		refuse(o->relid, "It belongs to another lake table.");
	rest->arena = bifang_arena(w->cxt, "read point", BIFANG_ARENA_MAX_METADATA);
	rest->main = bf_ice_snapshot(p->table->metadata, at->main_id);
	if (rest->main == NULL && at->main_id != -1)
		refuse(o->relid, psprintf("Snapshot " INT64_FORMAT " has expired.", at->main_id));
	if (bifang_position_is_undone(at, p, w->snap))
		refuse(o->relid,
			   "It counts rows or deletes that were rolled back, lost in a failover, or are not "
			   "visible yet.");
	find_entries(w, o, token, rest);
	find_changes(w, o, token, rest);
	MemoryContextSwitchTo(old);
	return rest;
}

/* Reading it --------------------------------------------------------------------------------- */

static void
store_row(void *to, HeapTuple tuple, TupleDesc desc)
{
	bool is_null;
	HeapTupleData row = {.t_data = DatumGetHeapTupleHeader(heap_getattr(tuple, 1, desc, &is_null))};

	row.t_len = HeapTupleHeaderGetDatumLength(row.t_data);
	tuplestore_puttuple(to, &row);
}

/* The query runs as a cursor, because parallel workers would not see the request. */
void
bifang_remainder_read(const BifangRemainderRequest *request, Tuplestorestate *to)
{
	const BifangRemainderRequest *const outer = running;
	const char *name = bifang_qualified_name(request->relid);

	running = request;
	PG_TRY();
	{
		bifang_spi_each(psprintf("SELECT t.*::%s FROM ONLY %s t", name, name), store_row, to);
	}
	PG_FINALLY();
	{
		running = outer;
	}
	PG_END_TRY();
}

bool
bifang_remainder_is_being_read(void)
{
	return running != NULL;
}

const BifangRemainder *
bifang_remainder_of_scan(BifangWorklist *w, const BifangOptions *o)
{
	BifangRemainder *rest;

	if (running == NULL || running->relid != o->relid)
		return NULL;
	rest = bifang_remainder_find(w, o, &running->token);
	rest->request = running;
	return rest;
}

/* Planning ------------------------------------------------------------------------------------ */

/* A TRUNCATE also hides the entries that a flush has moved to Parquet since the read point. */
static void
add_truncated(const BifangWorklist *w, const BifangRemainder *rest, const BifangChange *c,
			  const BfRangeSet *ranges, BfRows *out)
{
	const BfRows *deleted = bifang_deleted_before_truncate(w->list.arena, c, w->snap);
	BfRange all = {0, c->end_entry - 1};
	BfRangeSet hidden;

	if (deleted == NULL)
		refuse(rest->request->relid, "An earlier release has truncated the table since then.");
	BIFANG_CALL(bf_rangeset_intersect, w->list.arena, ranges, &(BfRangeSet){1, &all}, &hidden);
	BIFANG_CALL(bf_entries_except, &hidden, deleted, out);
}

static BfRows *
deleted_later(const BifangWorklist *w, const BifangRemainder *rest, int64 ledger_id,
			  const BfRangeSet *ranges)
{
	const BifangTouched *of = bifang_touched_find(rest->later, (BifangSource){ledger_id, NULL});
	BfRows *rows = palloc(sizeof *rows);

	bf_rows_init(rows, w->list.arena);
	if (of == NULL)
		return rows;
	bifang_deleted_rows(of->changes, 0, w->snap, rows);
	bifang_foreach (BifangChange, c, of->changes)
		if (c->kind == BIFANG_CHANGE_TRUNCATE)
			add_truncated(w, rest, c, ranges, rows);
	return rows;
}

/* Two units: the entries that are rows today, and those that were deleted after the read point. */
static void
plan_entries(BifangWorklist *w, const BifangRemainder *rest, const BfScanLedger *l,
			 BfRangeSet ranges)
{
	BfScanPart *revived = palloc0(sizeof *revived);

	BIFANG_CALL(bf_scan_add_ledger, &w->list, l, &ranges, NULL);
	revived->change = BF_CHANGE_INSERT;
	revived->only = deleted_later(w, rest, l->id, &ranges);
	if (revived->only->n > 0)
		BIFANG_CALL(bf_scan_add_ledger, &w->list, l, &ranges, revived);
}

static void
plan_file(BifangWorklist *w, const BifangChangedFile *f)
{
	BfScanPart *remaining =
		BIFANG_NEW(BfScanPart, .change = BF_CHANGE_INSERT, .before = f->file, .except = f->deleted);

	BIFANG_CALL(bf_scan_add_file, &w->list, f->file, remaining);
}

/* Pieces depend on the token alone, so each connection cuts the same ones. */
void
bifang_remainder_plan(BifangWorklist *w, const BifangRemainder *rest)
{
	const BifangRemainderRequest *request = rest->request;
	const int64 per_piece = request->token.n_entries / request->pieces + 1;
	int64 first = per_piece * request->piece;

	bifang_foreach (const BifangChangedFile, f, rest->files)
		if (request->changed_files && f->deleted != NULL &&
			foreach_current_index(f) % request->pieces == request->piece)
			plan_file(w, f);
	bifang_foreach (const Entries, e, rest->ledgers)
	{
		const BfRangeSet slice = bf_scan_ranges_slice(&e->ranges, first, first + per_piece,
													  palloc(sizeof(BfRange) * (Size) e->ranges.n));

		if (slice.n > 0)
			plan_entries(w, rest, e->ledger, slice);
		first -= bf_rangeset_count(&e->ranges);
	}
}
