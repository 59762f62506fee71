/*
 * pg/dml/keys/buffered_rows.c: makes the index entries of the rows in a statement's buffer.
 *
 * An entry names the place of its row. Without partitions that place is known beforehand. With
 * partitions the buffer is regrouped when it is written out, so the key is first claimed by an
 * entry without a place, which is replaced then.
 *
 * Removed entries stay in the B-tree while their transaction runs, and a search passes them all. So
 * a statement remembers the newest entry of each key that it repeats.
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"

#include "pg/server/host.h"
#include "pg/table/ledger/locks.h"

typedef BifangGuard Guard;

/* An entry of another subtransaction may be rolled back, and is not remembered. */
ItemPointerData
bifang_guard_put_entry(Guard *u, const BfPkKey *key, int64 ledger_id, int64 entry, bool repeats)
{
	const ItemPointerData tid =
		bifang_key_entries_put(u->index->entries, key, ledger_id, entry, u->deleter.cid);
	BifangKeyEntry *newest = bifang_guard_newest(u, key);
	int64_t *ignored;

	if (newest == NULL && repeats)
	{
		newest = MemoryContextAlloc(u->deleter.cxt, sizeof *newest);
		BIFANG_CALL(bf_map_put, &u->newest, key->bytes, key->len,
					bf_map_hash(&u->newest, key->bytes, key->len), (intptr_t) newest, &ignored);
	}
	if (newest != NULL && GetCurrentSubTransactionId() == u->subid)
		*newest =
			(BifangKeyEntry){ledger_id, entry, tid, GetCurrentTransactionId(), u->deleter.cid};
	else if (newest != NULL)
		ItemPointerSetInvalid(&newest->tid);
	return tid;
}

/* Returns how many claims from the i-th on share an entry, and have got consecutive places. */
static int
count_together(const List *claims, int i, uint64 *members)
{
	const BifangClaimedKey *first = list_nth(claims, i);
	int n = 0;

	for (*members = 0; i + n < list_length(claims); n++)
	{
		BifangClaimedKey *c = list_nth(claims, i + n);

		if (!ItemPointerEquals(&c->tid, (ItemPointer) &first->tid) || c->placer != first->placer ||
			c->ledger_id != first->ledger_id || c->entry != first->entry + n)
			break;
		*members |= bf_pk_group_bit(&c->key);
	}
	return n;
}

/* The lock keeps a search from missing both entries: the new one because it has read the B-tree too
 * early, and the old one because this transaction has committed since. */
static void
replace_claim(Guard *u, BifangClaimedKey *c, uint64 members)
{
	if (members == bf_pk_group_bit(&c->key))
	{
		bifang_keys_latch_only(u->index, &c->key);
		(void) bifang_guard_put_entry(u, &c->key, c->ledger_id, c->entry, false);
		bifang_keys_unlatch(u->index, &c->key, InvalidTransactionId);
	}
	else
	{
		(void) bifang_latch_key_group(u->key.table_id, bifang_keys_group_hash(&c->key), true);
		(void) bifang_key_entries_put_shared(u->index->entries, &c->key, members, c->ledger_id,
											 c->entry, u->deleter.cid);
		bifang_unlatch_key_group(u->key.table_id, bifang_keys_group_hash(&c->key));
	}
	bifang_key_entries_remove(u->index->entries, &c->tid);
}

/* The subtransaction that has placed the keys before may have been rolled back. */
void
bifang_guard_place_claims(Guard *u)
{
	const List *claims = u->buffered.placed;

	for (int i = 0, n; i < list_length(claims); i += n)
	{
		BifangClaimedKey *c = list_nth(claims, i);
		uint64 members;

		n = count_together(claims, i, &members);
		if (TransactionIdIsCurrentTransactionId(c->placer))
			continue;
		replace_claim(u, c, members);
		for (int k = 0; k < n; k++)
			((BifangClaimedKey *) list_nth(claims, i + k))->placer = GetCurrentTransactionId();
	}
	if (GetCurrentSubTransactionId() != u->subid)
		return;
	list_free_deep(u->buffered.placed);
	u->buffered.placed = NIL;
}

void
bifang_guard_note_written(BifangKeyGuard *guard, int64 ledger_id, int64 first, const int32 *order,
						  int32 n)
{
	Guard *u = (Guard *) guard;
	MemoryContext caller = MemoryContextSwitchTo(u->deleter.cxt);

	if (n != u->buffered.n ||
		(u->buffered.claims == NIL && (first != u->buffered.first_entry || order != NULL)))
		elog(ERROR, "rows were not written where the index of their primary key expects them");
	bifang_deleter_note(&u->deleter, ledger_id, first, order, n, u->buffered.replaces);
	for (int32 i = 0; i < list_length(u->buffered.claims); i++)
	{
		BifangClaimedKey *c = list_nth(u->buffered.claims, order != NULL ? order[i] : i);

		c->ledger_id = ledger_id;
		c->entry = first + i;
	}
	u->buffered.placed = list_concat(u->buffered.placed, u->buffered.claims);
	list_free(u->buffered.claims);
	u->buffered.claims = NIL;
	u->buffered.n = 0;
	MemoryContextSwitchTo(caller);
	bifang_guard_place_claims(u);
}

BifangClaimedKey *
bifang_guard_buffer_row(Guard *u, const BfPkKey *key, bool replaces, int64 *ledger_id, int64 *entry)
{
	BifangClaimedKey *c = NULL;

	if (bifang_modify_next_place(u->modify, ledger_id, entry))
		u->buffered.first_entry = *entry - u->buffered.n;
	else
	{
		MemoryContext caller = MemoryContextSwitchTo(u->deleter.cxt);

		c = BIFANG_NEW(BifangClaimedKey, .key = *key);
		u->buffered.claims = lappend(u->buffered.claims, c);
		MemoryContextSwitchTo(caller);
		*ledger_id = BIFANG_KEY_UNPLACED;
		*entry = 0;
	}
	u->buffered.replaces[u->buffered.n++] = replaces;
	return c;
}

void
bifang_guard_make_entry(Guard *u, const BfPkKey *key, bool replaces)
{
	int64 ledger_id;
	int64 entry;
	BifangClaimedKey *c = bifang_guard_buffer_row(u, key, replaces, &ledger_id, &entry);
	const ItemPointerData tid = bifang_guard_put_entry(u, key, ledger_id, entry, u->repeats);

	if (c != NULL)
		c->tid = tid;
}
