/*
 * pg/dml/keys/search.c: searches one key under its short lock, or under the lock of its group.
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "storage/lmgr.h"

#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"

typedef BifangGuard Guard;

/* ---- locks ---- */

uint32
bifang_keys_group_hash(const BfPkKey *key)
{
	const BfPkKey end = bf_pk_group_end(key);

	return hash_bytes(end.bytes, end.len);
}

void
bifang_keys_latch_only(const BifangKeyIndex *x, const BfPkKey *key)
{
	bifang_latch_key(x->key.table_id, bifang_keys_group_hash(key),
					 hash_bytes(key->bytes, key->len));
}

void
bifang_keys_unlatch(const BifangKeyIndex *x, const BfPkKey *key, TransactionId running)
{
	bifang_unlatch_key(x->key.table_id, bifang_keys_group_hash(key),
					   hash_bytes(key->bytes, key->len));
	if (TransactionIdIsValid(running))
		XactLockTableWait(running, NULL, NULL, XLTW_None);
}

/* ---- searching ---- */

BifangKeyEntry *
bifang_guard_newest(const Guard *u, const BfPkKey *key)
{
	const int64_t *known = bf_map_find(&u->newest, key->bytes, key->len,
									   bf_map_hash(&u->newest, key->bytes, key->len));

	return known != NULL ? (BifangKeyEntry *) (intptr_t) *known : NULL;
}

/* A row of this statement that still exists is the only one with its key. */
static List *
places_of(BifangKeyIndex *x, const BfPkKey *key, BifangKeyEntry *e)
{
	if (e == NULL || !ItemPointerIsValid(&e->tid) ||
		!bifang_key_index_has_entry(x, e->ledger_id, e->entry))
		return bifang_key_index_find(x, key);
	e->is_remembered = true;
	return list_make1(BIFANG_NEW(BifangKeyPlace, .source.key = e->ledger_id, .row = e->entry,
								 .file = -1, .entry = e, .fate = BIFANG_ROW_THERE));
}

List *
bifang_keys_latch(BifangKeyIndex *x, const BfPkKey *key, BifangKeyEntry *newest)
{
	for (;;)
	{
		TransactionId running = InvalidTransactionId;
		List *places;

		CHECK_FOR_INTERRUPTS();
		bifang_keys_latch_only(x, key);
		places = places_of(x, key, newest);
		bifang_foreach (const BifangKeyPlace, p, places)
			if (TransactionIdIsValid(p->running))
				running = p->running;
		if (!TransactionIdIsValid(running))
			return places;
		bifang_keys_unlatch(x, key, running);
	}
}

List *
bifang_guard_search(Guard *u, const BfPkKey *key)
{
	for (;;)
	{
		bool unplaced = false;
		List *rows = NIL;

		bifang_foreach (BifangKeyPlace, p,
						bifang_keys_latch(u->index, key, bifang_guard_newest(u, key)))
			if (p->source.key == BIFANG_KEY_UNPLACED)
				unplaced = true;
			else if (p->fate == BIFANG_ROW_THERE)
				rows = lappend(rows, p);
			else if (p->entry != NULL &&
					 (p->fate == BIFANG_ROW_OWN || !IsolationUsesXactSnapshot()))
				bifang_key_entries_remove(u->index->entries, &p->entry->tid);
		if (!unplaced)
			return rows;
		bifang_keys_unlatch(u->index, key, InvalidTransactionId);
		bifang_modify_place_keys(u->key.table_id);
	}
}
