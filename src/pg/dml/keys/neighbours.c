/*
 * pg/dml/keys/neighbours.c: consecutive rows of a COPY share one index entry.
 *
 * A COPY often brings keys that follow each other. One search then tells which keys
 * of their group are unused, and rows with such keys are admitted without an entry. These
 * neighbours get one entry together, under the lock of the group, before any other row is admitted
 * and before the buffer is written out. If another transaction has used one of the keys meanwhile,
 * or holds the lock, each is searched by itself.
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "port/pg_bitutils.h"
#include "utils/datum.h"
#include "utils/memutils.h"

#include "pg/table/ledger/locks.h"

/* Keys that are further apart than this leave too few rows to share an entry. */
#define NEIGHBOUR_DISTANCE_MAX 8

typedef BifangGuard Guard;

/* The context of COPY would name its current line, which is a later one. */
static void
refuse_neighbour(const Guard *u, int32 i)
{
	TupleTableSlot *slot =
		MakeSingleTupleTableSlot(RelationGetDescr(u->rri->ri_RelationDesc), &TTSOpsVirtual);

	for (int32 k = 0; k < u->key.is.n; k++)
		slot->tts_values[list_nth_int(u->guard.columns, k) - 1] =
			u->neighbours.values[i * u->key.is.n + k];
	error_context_stack = NULL;
	bifang_guard_refuse_duplicate(u, slot);
}

static void
note_entry(const BifangNeighbours *g, int32 i, ItemPointerData tid)
{
	if (g->ledger_id == BIFANG_KEY_UNPLACED)
		g->claims[i]->tid = tid;
}

static bool
enter_together(Guard *u)
{
	const BifangNeighbours *g = &u->neighbours;
	bool are_unused;

	if (g->n == 1 ||
		!bifang_latch_key_group(u->key.table_id, bifang_keys_group_hash(&g->first), false))
		return false;
	are_unused = (g->members & ~bifang_key_index_unused(u->index, &g->first)) == 0;
	if (are_unused)
	{
		const ItemPointerData tid = bifang_key_entries_put_shared(
			u->index->entries, &g->first, g->members, g->ledger_id, g->first_entry, u->deleter.cid);

		for (int32 i = 0; i < g->n; i++)
			note_entry(g, i, tid);
	}
	bifang_unlatch_key_group(u->key.table_id, bifang_keys_group_hash(&g->first));
	return are_unused;
}

static void
enter_each(Guard *u)
{
	const BifangNeighbours *g = &u->neighbours;
	uint64 left = g->members;

	for (int32 i = 0; i < g->n; i++, left &= left - 1)
	{
		const BfPkKey key = bf_pk_group_key(&g->first, pg_rightmost_one_pos64(left));
		const bool exists = bifang_guard_search(u, &key) != NIL;

		if (!exists)
			note_entry(g, i,
					   bifang_guard_put_entry(u, &key, g->ledger_id, g->first_entry + i, false));
		bifang_keys_unlatch(u->index, &key, InvalidTransactionId);
		if (exists)
			refuse_neighbour(u, i);
	}
}

/* A function that reads the table gets here in its own subtransaction, which may be rolled back. So
 * the neighbours are forgotten only in the statement's. */
void
bifang_neighbours_enter(Guard *u)
{
	BifangNeighbours *g = &u->neighbours;

	if (g->n == 0)
		return;
	if (!TransactionIdIsCurrentTransactionId(g->placer))
	{
		MemoryContext caller = MemoryContextSwitchTo(g->cxt);

		g->placer = GetCurrentTransactionId();
		if (!enter_together(u))
			enter_each(u);
		MemoryContextSwitchTo(caller);
	}
	if (GetCurrentSubTransactionId() != u->subid)
		return;
	MemoryContextReset(g->cxt);
	g->placer = InvalidTransactionId;
	g->members = 0;
	g->n = 0;
	g->is_searched = false;
}

/* Until their entry is made, other sessions can take the neighbours' keys. A COPY into a heap puts
 * off its entries too. But an INSERT does not, and a trigger or another partition could wait for
 * such a session, which would be a deadlock. */
static bool
may_put_off_entries(const Guard *u)
{
	return u->guard.only_refuses && u->estate->es_plannedstmt == NULL &&
		   u->rri->ri_TrigDesc == NULL && u->rri->ri_RootResultRelInfo == NULL;
}

static bool
follows_closely(const BfPkKey *last, const BfPkKey *key)
{
	return bf_pk_share_group(last, key) && bf_pk_compare(last, key) < 0 &&
		   bf_pk_group_number(key) - bf_pk_group_number(last) <= NEIGHBOUR_DISTANCE_MAX;
}

/* A key that follows no other key closely may begin a new entry. That costs a search, so it is
 * tried only for the statement's first key, and after keys that have shared an entry. */
bool
bifang_neighbours_may_take(Guard *u, const BfPkKey *key)
{
	BifangNeighbours *g = &u->neighbours;

	if (!may_put_off_entries(u))
		return false;
	if (!follows_closely(&g->last, key))
	{
		const bool is_promising = g->last.len == 0 || g->n > 1;

		bifang_neighbours_enter(u);
		g->is_searched = false;
		if (!is_promising)
			return false;
	}
	if (GetCurrentSubTransactionId() != u->subid || !bifang_modify_writes_alone(u->modify, false) ||
		!bifang_key_entries_can_share(u->index->entries))
		return false;
	if (!g->is_searched)
		g->unused = bifang_key_index_unused(u->index, key);
	g->is_searched = true;
	return (g->unused & bf_pk_group_bit(key)) != 0;
}

/* The neighbours before this one are in the buffer, and so just before it in the ledger. */
void
bifang_neighbours_add(Guard *u, const BfPkKey *key, const TupleTableSlot *slot)
{
	BifangNeighbours *g = &u->neighbours;
	int64 ledger_id;
	int64 entry;
	BifangClaimedKey *claim = bifang_guard_buffer_row(u, key, false, &ledger_id, &entry);
	MemoryContext caller;

	if (g->cxt == NULL)
		g->cxt = AllocSetContextCreate(u->deleter.cxt, "bifang neighbours", ALLOCSET_DEFAULT_SIZES);
	caller = MemoryContextSwitchTo(g->cxt);
	if (g->n == 0)
	{
		g->values = palloc(sizeof *g->values * BF_PK_GROUP_KEYS * (Size) u->key.is.n);
		g->first = *key;
		g->ledger_id = ledger_id;
		g->first_entry = entry;
	}
	Assert(claim != NULL || (ledger_id == g->ledger_id && entry == g->first_entry + g->n));
	for (int32 k = 0; k < u->key.is.n; k++)
	{
		const int at = list_nth_int(u->guard.columns, k) - 1;
		const FormData_pg_attribute *a = TupleDescAttr(slot->tts_tupleDescriptor, at);

		g->values[g->n * u->key.is.n + k] = datumCopy(slot->tts_values[at], a->attbyval, a->attlen);
	}
	g->claims[g->n++] = claim;
	g->members |= bf_pk_group_bit(key);
	MemoryContextSwitchTo(caller);
}
