/*
 * pg/dml/keys/unique.c: keeps the primary key unique while a statement adds rows.
 *
 * Before a row is added, its key is searched under a short lock of that key:
 *
 *   a running transaction inserts or deletes a row of it    wait for that one, search again
 *   no row has it                                           make its entry
 *   a row has it                                            raise 23505, or skip the new row, or
 *                                                           take the old one and make the entry
 *
 * DO UPDATE reads the old row first, and searches again if somebody has taken that row meanwhile.
 *
 * The search sees the table's newest state at every isolation level, as a unique B-tree does.
 *
 * An entry names the place of its row, which is still in the statement's buffer. Without partitions
 * that place is known beforehand. With partitions the buffer is regrouped when it is written out,
 * so the key is first claimed by an entry without a place, which is replaced then.
 *
 * A COPY often brings keys that follow each other. One search then tells which keys
 * of their group are unused, and rows with such keys are admitted without an entry. These
 * neighbours get one entry together, under the lock of the group, before any other row is admitted
 * and before the buffer is written out. If another transaction has used one of the keys meanwhile,
 * or holds the lock, each is searched by itself.
 *
 * Removed entries stay in the B-tree while their transaction runs, and a search passes them all. So
 * a statement remembers the newest entry of each key that it repeats.
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"
#include "common/hashfn.h"
#include "executor/executor.h"
#include "executor/instrument.h"
#include "miscadmin.h"
#include "port/pg_bitutils.h"
#include "storage/lmgr.h"
#include "utils/datum.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/point.h"
#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/keys/keys.h"
#include "pg/dml/writes.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/write/choices.h"
#include "pg/table/ledger/locks.h"

/* Keys that are further apart than this leave too few rows to share an entry. */
#define NEIGHBOUR_DISTANCE_MAX 8

/* A buffered row of a table with partitions. */
typedef struct Claim
{
	BfPkKey key;
	ItemPointerData tid;
	int64 ledger_id;
	int64 entry;
	TransactionId placer; /* the subtransaction that has given the key its place */
} Claim;

typedef BifangGuard Guard;

static void enter_neighbours(Guard *u);

/* ---- the first row ---- */

void
bifang_guard_open(Guard *u)
{
	MemoryContext cxt = u->deleter.cxt;
	MemoryContext caller;
	BfArena *vectors;

	if (u->index != NULL)
		return;
	caller = MemoryContextSwitchTo(cxt);
	vectors = bifang_arena(cxt, "key", BIFANG_ARENA_MAX_METADATA);
	u->shown = NULL;
	u->row_cxt = AllocSetContextCreate(cxt, "bifang key", ALLOCSET_DEFAULT_SIZES);
	u->bytes = bifang_arena(cxt, "key strings", BIFANG_ARENA_MAX_SCAN);
	bf_map_init(&u->newest, bifang_arena(cxt, "repeated keys", BIFANG_ARENA_MAX_SCAN), 0);
	u->values = palloc0(sizeof *u->values * (Size) u->key.is.n);
	for (int32 i = 0; i < u->key.is.n; i++)
	{
		BIFANG_CALL(bf_vector_init_field, vectors, &u->values[i],
					u->to->cols[u->key.fields[i]].field, 1);
		u->values[i].n = 1;
	}
	bifang_turn_to_look(&u->to->table.options, u->key.table_id);
	u->index = bifang_keys_complete(&u->to->table.options, &u->key);
	if (u->index->key.format != u->key.format)
		bifang_rows_refuse();
	bifang_key_index_begin(u->index, true);
	bf_map_init(&u->index->ends, vectors, 0);
	if (u->do_update != NULL)
	{
		(void) bifang_binding_check_newest(u->to);
		u->kept =
			bifang_kept_values_new(u->to, ExecGetUpdatedCols(u->rri, u->estate), u->index->snap);
	}
	else if (u->action == BF_CONFLICT_UPDATE)
		u->unbound = bifang_unbound_find(u->to, u->index);
	u->deleter.like.snapshot_id = bifang_change_seen(u->index->lake->table->metadata);
	u->deleter.digester =
		bifang_digester_new(u->index->lake->table, u->index->snap,
							u->do_update == NULL ? u->values : NULL, u->deleter.cid);
	MemoryContextSwitchTo(caller);
}

void
bifang_guard_close(Guard *u, bool has_changed)
{
	bifang_fetch_end(&u->fetch);
	bifang_key_index_end(u->index);
	bifang_deleter_end(&u->deleter);
	UnregisterSnapshot(u->index->snap);
	bifang_turn_end_look(u->key.table_id, has_changed || u->deleter.deleted != NULL);
	u->index = NULL;
}

AttrNumber
bifang_guard_key(Guard *u, const TupleTableSlot *slot, BfPkKey *out)
{
	bf_arena_reset(u->bytes);
	for (int32 i = 0; i < u->key.is.n; i++)
	{
		const BifangColumnIn *c = &u->to->cols[u->key.fields[i]];

		if (slot->tts_isnull[c->attnum - 1])
			return c->attnum;
		bifang_in_store(c, &u->values[i], 0, slot->tts_values[c->attnum - 1], false, u->bytes);
	}
	(void) bifang_key_of_row(&u->key, u->values, 0, out);
	return InvalidAttrNumber;
}

/* ---- locks ---- */

static uint32
hash_of_group(const BfPkKey *key)
{
	const BfPkKey end = bf_pk_group_end(key);

	return hash_bytes(end.bytes, end.len);
}

static void
latch(const BifangKeyIndex *x, const BfPkKey *key)
{
	bifang_latch_key(x->key.table_id, hash_of_group(key), hash_bytes(key->bytes, key->len));
}

void
bifang_keys_unlatch(const BifangKeyIndex *x, const BfPkKey *key, TransactionId running)
{
	bifang_unlatch_key(x->key.table_id, hash_of_group(key), hash_bytes(key->bytes, key->len));
	if (TransactionIdIsValid(running))
		XactLockTableWait(running, NULL, NULL, XLTW_None);
}

/* ---- buffered rows ---- */

static BifangKeyEntry *
newest_of(const Guard *u, const BfPkKey *key)
{
	const int64_t *known = bf_map_find(&u->newest, key->bytes, key->len,
									   bf_map_hash(&u->newest, key->bytes, key->len));

	return known != NULL ? (BifangKeyEntry *) (intptr_t) *known : NULL;
}

/* An entry of another subtransaction may be rolled back, and is not remembered. */
static ItemPointerData
put_entry(Guard *u, const BfPkKey *key, int64 ledger_id, int64 entry, bool repeats)
{
	const ItemPointerData tid =
		bifang_key_entries_put(u->index->entries, key, ledger_id, entry, u->deleter.cid);
	BifangKeyEntry *newest = newest_of(u, key);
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
	const Claim *first = list_nth(claims, i);
	int n = 0;

	for (*members = 0; i + n < list_length(claims); n++)
	{
		Claim *c = list_nth(claims, i + n);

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
replace_claim(Guard *u, Claim *c, uint64 members)
{
	if (members == bf_pk_group_bit(&c->key))
	{
		latch(u->index, &c->key);
		(void) put_entry(u, &c->key, c->ledger_id, c->entry, false);
		bifang_keys_unlatch(u->index, &c->key, InvalidTransactionId);
	}
	else
	{
		(void) bifang_latch_key_group(u->key.table_id, hash_of_group(&c->key), true);
		(void) bifang_key_entries_put_shared(u->index->entries, &c->key, members, c->ledger_id,
											 c->entry, u->deleter.cid);
		bifang_unlatch_key_group(u->key.table_id, hash_of_group(&c->key));
	}
	bifang_key_entries_remove(u->index->entries, &c->tid);
}

/* The subtransaction that has placed the keys before may have been rolled back. */
static void
place_claims(Guard *u)
{
	const List *claims = u->buffered.placed;

	for (int i = 0, n; i < list_length(claims); i += n)
	{
		Claim *c = list_nth(claims, i);
		uint64 members;

		n = count_together(claims, i, &members);
		if (TransactionIdIsCurrentTransactionId(c->placer))
			continue;
		replace_claim(u, c, members);
		for (int k = 0; k < n; k++)
			((Claim *) list_nth(claims, i + k))->placer = GetCurrentTransactionId();
	}
	if (GetCurrentSubTransactionId() != u->subid)
		return;
	list_free_deep(u->buffered.placed);
	u->buffered.placed = NIL;
}

static void
note_written(BifangKeyGuard *guard, int64 ledger_id, int64 first, const int32 *order, int32 n)
{
	Guard *u = (Guard *) guard;
	MemoryContext caller = MemoryContextSwitchTo(u->deleter.cxt);

	if (n != u->buffered.n ||
		(u->buffered.claims == NIL && (first != u->buffered.first_entry || order != NULL)))
		elog(ERROR, "rows were not written where the index of their primary key expects them");
	bifang_deleter_note(&u->deleter, ledger_id, first, order, n, u->buffered.replaces);
	for (int32 i = 0; i < list_length(u->buffered.claims); i++)
	{
		Claim *c = list_nth(u->buffered.claims, order != NULL ? order[i] : i);

		c->ledger_id = ledger_id;
		c->entry = first + i;
	}
	u->buffered.placed = list_concat(u->buffered.placed, u->buffered.claims);
	list_free(u->buffered.claims);
	u->buffered.claims = NIL;
	u->buffered.n = 0;
	MemoryContextSwitchTo(caller);
	place_claims(u);
}

/* Counts the row as buffered, and gets its place. Returns its claim if that is not known yet. */
static Claim *
buffer_row(Guard *u, const BfPkKey *key, bool replaces, int64 *ledger_id, int64 *entry)
{
	Claim *c = NULL;

	if (bifang_modify_next_place(u->modify, ledger_id, entry))
		u->buffered.first_entry = *entry - u->buffered.n;
	else
	{
		MemoryContext caller = MemoryContextSwitchTo(u->deleter.cxt);

		c = BIFANG_NEW(Claim, .key = *key);
		u->buffered.claims = lappend(u->buffered.claims, c);
		MemoryContextSwitchTo(caller);
		*ledger_id = BIFANG_KEY_UNPLACED;
		*entry = 0;
	}
	u->buffered.replaces[u->buffered.n++] = replaces;
	return c;
}

static void
make_entry(Guard *u, const BfPkKey *key, bool replaces)
{
	int64 ledger_id;
	int64 entry;
	Claim *c = buffer_row(u, key, replaces, &ledger_id, &entry);
	const ItemPointerData tid = put_entry(u, key, ledger_id, entry, u->repeats);

	if (c != NULL)
		c->tid = tid;
}

/* ---- searching ---- */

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
		latch(x, key);
		places = places_of(x, key, newest);
		bifang_foreach (const BifangKeyPlace, p, places)
			if (TransactionIdIsValid(p->running))
				running = p->running;
		if (!TransactionIdIsValid(running))
			return places;
		bifang_keys_unlatch(x, key, running);
	}
}

/* Returns the rows that have the key, which is latched then. The entry of a row that is gone is
 * removed, unless the transaction's snapshot may show the row. */
static List *
latch_and_search(Guard *u, const BfPkKey *key)
{
	for (;;)
	{
		bool unplaced = false;
		List *rows = NIL;

		bifang_foreach (BifangKeyPlace, p, bifang_keys_latch(u->index, key, newest_of(u, key)))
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

/* ---- rows that have the key ---- */

/* COPY has no snapshot in its state. */
static Snapshot
snapshot_of(const Guard *u)
{
	return u->estate->es_snapshot != NULL ? u->estate->es_snapshot : GetActiveSnapshot();
}

static bool
snapshot_shows_file(Guard *u, int32 file)
{
	const BifangLake *now = u->index->lake;

	if (u->shown == NULL)
	{
		const char *path = bifang_metadata_path(&u->to->table.options, snapshot_of(u));

		u->shown = bifang_lake_open(u->deleter.cxt, now->table->location.store, path)->plan;
		u->is_shown = MemoryContextAllocZero(u->deleter.cxt, (Size) now->plan->n_files);
	}
	for (int32 i = 0; u->shown != now->plan && !u->is_shown[file] && i < u->shown->n_files; i++)
		u->is_shown[file] = strcmp(u->shown->files[i].path, now->plan->files[file].path) == 0;
	return u->shown == now->plan || u->is_shown[file];
}

/* Does the snapshot show the row from before this statement? Its entry cannot tell, because an
 * index that is built anew gives old rows entries of the command that builds it. */
static bool
was_there_before(const Guard *u, const BifangKeyPlace *p, Snapshot snap)
{
	const int64 key[] = {p->source.key, snap == u->index->snap};
	BfMap *ends = &u->index->ends;
	int64_t *end;

	BIFANG_CALL(bf_map_put, ends, key, sizeof key, bf_map_hash(ends, key, sizeof key), -1, &end);
	if (*end < 0)
	{
		const BifangLedger *l;

		PushCopiedSnapshot(snap);
		GetActiveSnapshot()->curcid = u->deleter.cid;
		l = bifang_catalog_ledger(p->source.key, GetActiveSnapshot());
		PopActiveSnapshot();
		*end = l != NULL ? l->end_entry : 0;
	}
	return p->row < *end;
}

/* A loaded row has no entry, but its transaction holds the lock of its ledger. */
static bool
is_of_statement(const Guard *u, const BifangKeyPlace *p)
{
	const bool may_be_own =
		p->entry != NULL ? p->entry->cmin != InvalidCommandId && p->entry->cmin >= u->deleter.cid
						 : p->file < 0 && bifang_ledger_is_locked(p->source.key);

	return may_be_own && !was_there_before(u, p, u->index->snap);
}

/* The same without the rows that a trigger or another part of WITH may have added. */
static bool
is_of_guard(const Guard *u, const BifangKeyPlace *p)
{
	bifang_foreach (const int64, load, u->own_loads)
		if (*load == p->source.key)
			return true;
	return p->entry != NULL && is_of_statement(u, p) &&
		   (p->entry->is_remembered ||
			(p->entry->cmin == u->deleter.cid && bifang_modify_writes_alone(u->modify, true)));
}

/* Can another transaction have added the row since the index was opened? */
static bool
may_be_late(const Guard *u, const BifangKeyPlace *p)
{
	if (p->entry == NULL)
		return p->file < 0 && u->index->late_runs != NIL;
	return p->entry->cmin == InvalidCommandId && XidInMVCCSnapshot(p->entry->xmin, u->index->snap);
}

/* A row of this transaction that no snapshot shows belongs to the statement around this one. */
static bool
snapshot_lacks_entry(const Guard *u, const BifangKeyPlace *p)
{
	return !was_there_before(u, p, snapshot_of(u)) &&
		   (p->entry->cmin == InvalidCommandId || was_there_before(u, p, u->index->snap));
}

void
bifang_guard_refuse_repeat(void)
{
	ereport(ERROR,
			(errcode(ERRCODE_CARDINALITY_VIOLATION),
			 errmsg("ON CONFLICT DO UPDATE command cannot affect row a second time"),
			 errhint("Propose each key once, for example with DISTINCT ON. To let a key's last "
					 "row win, use a plain INSERT and the option on_conflict 'update'.")));
}

/* A transaction with one snapshot must not act on a row that it cannot see. */
void
bifang_guard_check_found(Guard *u, const List *rows)
{
	if (u->is_do_update && rows != NIL && is_of_statement(u, linitial(rows)))
		bifang_guard_refuse_repeat();
	bifang_foreach (const BifangKeyPlace, p, IsolationUsesXactSnapshot() ? rows : NIL)
	{
		if (is_of_statement(u, p))
			continue;
		if (p->entry != NULL ? snapshot_lacks_entry(u, p)
			: p->file < 0	 ? bifang_catalog_ledger(p->source.key, snapshot_of(u)) == NULL &&
								!bifang_ledger_is_locked(p->source.key)
						  : !snapshot_shows_file(u, p->file))
			ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							errmsg("could not serialize access due to concurrent update")));
	}
}

void
bifang_guard_check_taken(Guard *u, const BifangKeyPlace *p, bool is_replaced)
{
	const BifangLake *lake = u->index->lake;

	if (is_replaced && u->unbound != NULL && !is_of_guard(u, p))
		bifang_unbound_check(u->unbound, p);
	if (p->file < 0)
		return;
	BIFANG_CALL(bf_ice_can_delete, lake->table->metadata, &lake->plan->files[p->file]);
	bifang_kept_values_check(u->kept, p->source, p->row);
}

/* A row of the log may be newer than the scan's snapshot. */
static void
fetch_old_row(Guard *u, const BifangKeyPlace *p, TupleTableSlot *slot)
{
	if (u->fetched.source.key == p->source.key && u->fetched.row == p->row)
		return;
	u->fetched.source.key = 0;
	if (u->fetch.scan != NULL && bifang_fetch_row(&u->fetch, p->source.key, p->row, slot))
		return;
	bifang_fetch_begin(&u->fetch, u->deleter.cxt, u->rri->ri_RelationDesc, GetLatestSnapshot());
	if (!bifang_fetch_row(&u->fetch, p->source.key, p->row, slot))
		bifang_rows_refuse();
}

static void
check_views(Guard *u, const BifangKeyPlace *p)
{
	TupleTableSlot *old = ExecGetTriggerOldSlot(u->estate, u->rri);

	fetch_old_row(u, p, old);
	bifang_keys_check_visible(u->estate, u->rri, old);
}

/* Deletes the row. Returns false if another transaction has just deleted or locked it; *running may
 * become that transaction. */
static bool
take_row(Guard *u, const BifangKeyPlace *p, int64 ordinal, TransactionId *running)
{
	BifangTaker taker;

	if (u->deleter.like.statement_id == 0)
		bifang_choices_check_change(&u->to->table, ordinal >= 0);
	if (ordinal >= 0 && may_be_late(u, p))
		(void) bifang_binding_check_newest(u->to);
	bifang_guard_check_taken(u, p, ordinal >= 0);
	if (u->do_update == NULL && u->rri->ri_WithCheckOptions != NIL && !is_of_guard(u, p))
		check_views(u, p);
	bifang_deleter_open(&u->deleter);
	if (!bifang_deleter_try(&u->deleter, p->source, p->row, ordinal, u->index->snap, &taker))
	{
		*running = taker.running;
		return false;
	}
	if (p->entry != NULL)
		bifang_key_entries_remove(u->index->entries, &p->entry->tid);
	u->repeats |= p->entry != NULL && TransactionIdIsCurrentTransactionId(p->entry->xmin);
	return true;
}

/* Deletes the rows that have the key, and returns whether there was any; the key is latched then.
 * Only another engine can have left several. The first gets the successor, if there is one. */
static bool
take_rows(Guard *u, const BfPkKey *key, const TupleTableSlot *successor)
{
	bool any = false;

	for (;;)
	{
		List *rows = latch_and_search(u, key);
		TransactionId running = InvalidTransactionId;
		bool all = true;

		bifang_guard_check_found(u, rows);
		bifang_foreach (const BifangKeyPlace, p, rows)
		{
			bool taken = take_row(
				u, p, successor != NULL && !any ? u->deleter.n_written + u->buffered.n : -1,
				&running);

			any |= taken;
			all &= taken;
		}
		if (all)
			return any;
		bifang_keys_unlatch(u->index, key, running);
	}
}

/* ---- DO UPDATE ---- */

/* The clause can run a function, a trigger or a query of WITH that takes the old row. So can a
 * constraint or a policy, but only by a later command. The snapshot of the index may be too new to
 * tell. */
static bool
has_taken_itself(const Guard *u, const BifangKeyPlace *p)
{
	BifangTaker taker;

	return (u->do_update->locks_first || GetCurrentCommandId(false) != u->deleter.cid) &&
		   bifang_deleted_find(u->deleter.deleted, u->key.table_id, p->source.key, p->row,
							   snapshot_of(u), &taker) &&
		   bifang_taker_is_statement(&taker, u->deleter.cid, CMD_UPDATE);
}

/* Returns false if another transaction got to the old row first. Else *row is its new version, for
 * which it has been deleted, or NULL if it stays. */
static bool
try_update(Guard *u, const BifangKeyPlace *p, TupleTableSlot **row)
{
	const BifangRowLock wanted = {u->key.table_id, p->source.key, p->row, .exclusive = true};
	BifangTaker taker = {0};
	TupleTableSlot *updated;

	bifang_deleter_open(&u->deleter);
	/* The holder of a lock may yet change the value that the clause would fail for. */
	if (!u->do_update->locks_first)
		taker.running = bifang_row_locks_blocker(u->deleter.locks, &wanted);
	if (u->do_update->locks_first
			? bifang_deleter_lock(&u->deleter, &wanted, u->index->snap, &taker)
			: !TransactionIdIsValid(taker.running))
	{
		fetch_old_row(u, p, bifang_do_update_old(u->do_update));
		updated = bifang_do_update_apply(u->do_update, *row);
		if (updated != NULL && has_taken_itself(u, p))
			updated = NULL;
		if (updated == NULL || take_row(u, p, u->deleter.n_written + u->buffered.n, &taker.running))
		{
			*row = updated;
			return true;
		}
	}
	if (TransactionIdIsValid(taker.running))
		XactLockTableWait(taker.running, NULL, NULL, XLTW_None);
	return false;
}

/* Returns whether the key had a row. If not, the key is latched. */
static bool
update_row(Guard *u, const BfPkKey *key, TupleTableSlot **row)
{
	List *rows;

	do
	{
		rows = latch_and_search(u, key);
		if (rows == NIL)
			return false;
		bifang_keys_unlatch(u->index, key, InvalidTransactionId);
		bifang_guard_check_found(u, rows);
	} while (!try_update(u, linitial(rows), row));
	InstrCountTuples2(&u->do_update->node->ps, 1);
	InstrCountFiltered1(&u->do_update->node->ps, *row == NULL);
	return true;
}

/* ---- the statement ---- */

static MemoryContext
begin_row(Guard *u)
{
	MemoryContext caller;

	bifang_guard_open(u);
	MemoryContextReset(u->row_cxt);
	caller = MemoryContextSwitchTo(u->row_cxt);
	/* Beside another part of WITH, is_of_guard knows only the rows that are remembered. */
	u->repeats = u->action == BF_CONFLICT_UPDATE &&
				 (u->unbound != NULL || u->rri->ri_WithCheckOptions != NIL) &&
				 !bifang_modify_writes_alone(u->modify, true);
	if (TransactionIdIsValid(u->neighbours.placer))
		enter_neighbours(u);
	place_claims(u);
	bifang_deleter_record(&u->deleter);
	return caller;
}

static BfPkKey
needed_key(Guard *u, const TupleTableSlot *slot)
{
	BfPkKey key = {0};
	const AttrNumber null_column = bifang_guard_key(u, slot, &key);

	if (null_column != InvalidAttrNumber)
		bifang_keys_refuse_null(u->rri, null_column);
	return key;
}

/* A row that somebody has updated before another engine rewrote its file seems to be there twice,
 * until a later snapshot shows that update. */
static void
refuse_duplicate(const Guard *u, const TupleTableSlot *slot)
{
	if (ExecGetUpdatedCols(u->rri, u->estate) != NULL &&
		bifang_digester_has_concurrent_changes(u->deleter.digester, u->key.table_id,
											   snapshot_of(u)))
		bifang_rows_refuse();
	bifang_keys_refuse_duplicate(u->rri, u->to, &u->key, slot);
}

/* ---- neighbours ---- */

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
	refuse_duplicate(u, slot);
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

	if (g->n == 1 || !bifang_latch_key_group(u->key.table_id, hash_of_group(&g->first), false))
		return false;
	are_unused = (g->members & ~bifang_key_index_unused(u->index, &g->first)) == 0;
	if (are_unused)
	{
		const ItemPointerData tid = bifang_key_entries_put_shared(
			u->index->entries, &g->first, g->members, g->ledger_id, g->first_entry, u->deleter.cid);

		for (int32 i = 0; i < g->n; i++)
			note_entry(g, i, tid);
	}
	bifang_unlatch_key_group(u->key.table_id, hash_of_group(&g->first));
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
		const bool exists = latch_and_search(u, &key) != NIL;

		if (!exists)
			note_entry(g, i, put_entry(u, &key, g->ledger_id, g->first_entry + i, false));
		bifang_keys_unlatch(u->index, &key, InvalidTransactionId);
		if (exists)
			refuse_neighbour(u, i);
	}
}

/* A function that reads the table gets here in its own subtransaction, which may be rolled back. So
 * the neighbours are forgotten only in the statement's. */
static void
enter_neighbours(Guard *u)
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
may_be_neighbour(Guard *u, const BfPkKey *key)
{
	BifangNeighbours *g = &u->neighbours;
	int distance;

	if (!may_put_off_entries(u) || !bf_pk_share_group(&g->last, key) ||
		bf_pk_compare(&g->last, key) >= 0)
	{
		g->is_searched = false;
		return false;
	}
	distance = bf_pk_group_number(key) - bf_pk_group_number(&g->last);
	if (distance > NEIGHBOUR_DISTANCE_MAX || GetCurrentSubTransactionId() != u->subid ||
		!bifang_modify_writes_alone(u->modify, false) ||
		!bifang_key_entries_can_share(u->index->entries))
		return false;
	if (!g->is_searched)
		g->unused = bifang_key_index_unused(u->index, key);
	g->is_searched = true;
	return (g->unused & bf_pk_group_bit(key)) != 0;
}

/* The neighbours before this one are in the buffer, and so just before it in the ledger. */
static void
add_neighbour(Guard *u, const BfPkKey *key, const TupleTableSlot *slot)
{
	BifangNeighbours *g = &u->neighbours;
	int64 ledger_id;
	int64 entry;
	Claim *claim = buffer_row(u, key, false, &ledger_id, &entry);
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

static void
place_again(BifangKeyGuard *guard)
{
	enter_neighbours((Guard *) guard);
	place_claims((Guard *) guard);
}

/* ---- a row ---- */

/* The new version of DO UPDATE may have another key, and is admitted like that of an UPDATE. */
static TupleTableSlot *
admit_alone(Guard *u, BfPkKey key, TupleTableSlot *slot)
{
	bool replaces = false;
	List *rows = NIL;

	if (u->action != BF_CONFLICT_UPDATE)
		rows = latch_and_search(u, &key);
	else if (u->do_update == NULL)
		replaces = take_rows(u, &key, slot);
	else if ((replaces = update_row(u, &key, &slot)) && slot != NULL)
	{
		key = needed_key(u, slot);
		rows = latch_and_search(u, &key);
	}
	if (slot != NULL && rows == NIL)
		make_entry(u, &key, replaces);
	if (slot != NULL)
		bifang_keys_unlatch(u->index, &key, InvalidTransactionId);
	if (rows != NIL && u->action != BF_CONFLICT_IGNORE)
		refuse_duplicate(u, slot);
	bifang_guard_check_found(u, rows);
	if (slot != NULL && u->do_update != NULL)
		slot = bifang_do_update_done(u->do_update, slot, replaces);
	return rows == NIL ? slot : NULL;
}

static TupleTableSlot *
admit(BifangKeyGuard *guard, TupleTableSlot *slot)
{
	Guard *u = (Guard *) guard;
	MemoryContext caller = begin_row(u);
	const BfPkKey key = needed_key(u, slot);

	if (may_be_neighbour(u, &key))
		add_neighbour(u, &key, slot);
	else
	{
		enter_neighbours(u);
		slot = admit_alone(u, key, slot);
	}
	u->neighbours.last = key;
	MemoryContextSwitchTo(caller);
	return slot;
}

bool
bifang_keys_delete(BifangKeyGuard *guard, TupleTableSlot *slot)
{
	Guard *u = (Guard *) guard;
	MemoryContext caller = begin_row(u);
	bool found = false;
	BfPkKey key = {0};

	enter_neighbours(u);
	if (bifang_guard_key(u, slot, &key) == InvalidAttrNumber)
	{
		found = take_rows(u, &key, NULL);
		bifang_keys_unlatch(u->index, &key, InvalidTransactionId);
	}
	MemoryContextSwitchTo(caller);
	return found;
}

static void
end_statement(BifangKeyGuard *guard)
{
	Guard *u = (Guard *) guard;

	if (u->index == NULL)
		return;
	Assert(u->buffered.n == 0);
	place_again(guard);
	bifang_guard_close(u, false);
}

static BfOnConflict
action_of(const BifangOptions *o, BifangKeyUse use)
{
	switch (use)
	{
		case BIFANG_KEY_INSERT: return o->on_conflict;
		case BIFANG_KEY_DO_NOTHING: return BF_CONFLICT_IGNORE;
		case BIFANG_KEY_DO_UPDATE:
		case BIFANG_KEY_APPLY: return BF_CONFLICT_UPDATE;
		case BIFANG_KEY_UNIQUE:
		case BIFANG_KEY_UPDATE: break;
	}
	return BF_CONFLICT_ERROR;
}

static void
check_columns(const BifangBinding *to, Relation rel, const BifangKey *key)
{
	for (int32 i = 0; i < key->is.n; i++)
	{
		const BifangColumnIn *c = &to->cols[key->fields[i]];

		if (c->attnum == 0)
			(void) bifang_keys_need_column(rel, c->field);
		bifang_keys_check_column(rel, c->attnum, c->field);
	}
}

BifangKeyGuard *
bifang_keys_new_guard(BifangModify *m, EState *estate, ResultRelInfo *rri, BifangKeyUse use)
{
	const BifangBinding *to = bifang_modify_binding(m);
	BfOnConflict action = action_of(&to->table.options, use);
	BifangKey key;
	Guard *u;

	if (!bifang_keys_of_table(&to->table, &key))
	{
		if (action != BF_CONFLICT_ERROR && use != BIFANG_KEY_DO_NOTHING)
			ereport(ERROR,
					(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					 errmsg("foreign table \"%s\" has no primary key to resolve conflicts by",
							RelationGetRelationName(rri->ri_RelationDesc)),
					 errhint("Call bifang.set_primary_key(), or drop the option on_conflict.")));
		return NULL;
	}
	check_columns(to, rri->ri_RelationDesc, &key);
	if (action == BF_CONFLICT_UPDATE && use == BIFANG_KEY_INSERT)
		bifang_keys_check_may_replace(estate, rri);
	u = palloc0(sizeof *u);
	u->guard = (BifangKeyGuard){admit, note_written, place_again, end_statement,
								action == BF_CONFLICT_ERROR};
	for (int32 i = 0; i < key.is.n; i++)
		u->guard.columns = lappend_int(u->guard.columns, to->cols[key.fields[i]].attnum);
	u->modify = m;
	u->to = to;
	u->estate = estate;
	u->rri = rri;
	u->key = key;
	u->action = action;
	u->subid = GetCurrentSubTransactionId();
	u->deleter = (BifangRowDeleter){
		.like.table_id = key.table_id, .cid = bifang_modify_cid(m), .cxt = estate->es_query_cxt};
	return &u->guard;
}
