/*
 * pg/maintain/release.c: see release.h.
 *
 * "All ledgers below this id" must not take in one that is not to be seen yet. Ids are given out of
 * order with commits, so ledgers are looked at as of now, whatever the transaction's snapshot is,
 * and only up to the first that a running transaction is making.
 */
#include "pg/maintain/release.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "iceberg/table/boundary.h"
#include "pg/catalog/log/segment_cache.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/owner/owner.h"

int64
bifang_ledgers_parquet_below(const BfIceTable *t)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	BfCoverage covered;

	BIFANG_CALL(bf_ice_covered_parquet, a, t, bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN),
				&covered);
	bifang_arena_free(a);
	return covered.whole_below;
}

List *
bifang_ledgers_at_work(int64 table_id, const BfIceTable *t, Snapshot snap)
{
	return bifang_catalog_some_ledgers(table_id, bifang_ledgers_parquet_below(t), PG_INT32_MAX,
									   snap);
}

static List *
from_id(List *ledgers, int64 first)
{
	int n = 0;

	while (n < list_length(ledgers) && ((BifangLedger *) list_nth(ledgers, n))->id < first)
		n++;
	return list_copy_tail(ledgers, n);
}

static List *
latest_ledgers(int64 table_id, int64 first, int n_max)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	List *ledgers = from_id(bifang_catalog_some_ledgers(table_id, first, n_max, snap), first);

	UnregisterSnapshot(snap);
	return ledgers;
}

static int64
id_at(const List *ledgers, int i)
{
	return ((const BifangLedger *) list_nth(ledgers, i))->id;
}

/* `known` up to the first of `others` that it lacks. Both ascend. */
static List *
before_unknown(List *known, const List *others)
{
	int at = 0;

	for (int i = 0; i < list_length(others); i++)
	{
		Assert(i == 0 || id_at(others, i - 1) <= id_at(others, i));
		while (at < list_length(known) && id_at(known, at) < id_at(others, i))
			at++;
		if (at == list_length(known) || id_at(known, at) != id_at(others, i))
			return list_truncate(known, at);
	}
	return known;
}

/* The first ones from an id on that are not released, with no other between them, now or later. */
static List *
first_ledgers(int64 table_id, const BfIceTable *t, int64 first)
{
	List *ledgers = latest_ledgers(table_id, first, PG_INT32_MAX);

	if (ledgers == NIL || !bifang_numbering_is_idle(table_id))
		return NIL;
	ledgers = before_unknown(ledgers, from_id(bifang_catalog_there_or_coming(table_id), first));
	/* That scan can miss a row whose update is committed under it. */
	ledgers = before_unknown(ledgers, latest_ledgers(table_id, first, PG_INT32_MAX));
	if (ledgers == NIL || !((BifangLedger *) linitial(ledgers))->released)
		return ledgers;
	return id_at(ledgers, 0) < bf_ice_released(t->metadata) ? list_delete_first(ledgers) : NIL;
}

BfCoverage
bifang_ledgers_ended(BfArena *a, int64 table_id, const BfIceTable *t)
{
	List *ledgers = first_ledgers(table_id, t, bifang_ledgers_parquet_below(t));
	int n = 0;

	while (n < list_length(ledgers) &&
		   ((BifangLedger *) list_nth(ledgers, n))->state != BIFANG_LEDGER_OPEN)
		n++;
	return bifang_ledgers_entries(a, list_truncate(ledgers, n));
}

static List *
cut_to_releasable(BfArena *a, List *ledgers, const BfIceTable *t)
{
	BfCoverage entries = bifang_ledgers_entries(a, ledgers);

	BIFANG_CALL(bf_ice_releasable, a, t, &entries);
	return list_truncate(ledgers, entries.n);
}

List *
bifang_ledgers_releasable(BfArena *a, int64 table_id, const BfIceTable *t)
{
	return cut_to_releasable(a, first_ledgers(table_id, t, 0), t);
}

const BifangLedger *
bifang_ledgers_first_releasable(BfArena *a, int64 table_id, const BfIceTable *t)
{
	List *ledgers = latest_ledgers(table_id, 0, 2);

	if (ledgers != NIL && ((BifangLedger *) linitial(ledgers))->released)
		ledgers = list_delete_first(ledgers);
	ledgers = cut_to_releasable(a, list_truncate(ledgers, 1), t);
	return ledgers == NIL ? NULL : linitial(ledgers);
}

/* One that this transaction writes still has its commit before it. */
static bool
hold(const BifangLedger *l)
{
	const BifangLedger *now;

	if (bifang_ledger_is_locked(l->id))
		return false;
	if (l->state != BIFANG_LEDGER_OPEN)
		return true;
	if (!bifang_lock_ledger(l->id, false))
		return false;
	now = bifang_catalog_ledger(l->id, NULL);
	if (now != NULL && now->end_entry == l->end_entry)
		return true;
	bifang_unlock_ledger(l->id);
	return false;
}

List *
bifang_ledgers_hold(List *releasable)
{
	int n = 0;

	while (n < list_length(releasable) && hold(list_nth(releasable, n)))
		n++;
	return list_truncate(releasable, n);
}

void
bifang_ledgers_release(const List *held)
{
	const BifangLedger *last = llast(held);
	const BifangLedger *before = linitial(latest_ledgers(last->table_id, 0, 1));
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());

	Assert(bifang_table_is_locked(last->table_id, BIFANG_TABLE_MAINTAIN));
	if (before->released)
		bifang_catalog_delete_ledger(before->id);
	bifang_foreach (const BifangLedger, l, held)
	{
		bool live = l->state == BIFANG_LEDGER_OPEN || l->state == BIFANG_LEDGER_CLOSED;

		CHECK_FOR_INTERRUPTS();
		Assert(!l->released);
		if (l == last)
			bifang_catalog_release_ledger(l->id);
		else
			bifang_catalog_delete_ledger(l->id);
		(void) bifang_catalog_prune_appends(l->id, PG_INT64_MAX, snap);
		bifang_ledger_delete_tail(l, snap);
		if (live && bifang_owner_has_directory(l))
			bifang_catalog_insert_garbage(l->live_dir, true, "ledger released");
	}
	UnregisterSnapshot(snap);
}
