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
 */
#include "pg/dml/keys/internal.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "executor/instrument.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/keys/keys.h"
#include "pg/dml/writes.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/write/choices.h"

typedef BifangGuard Guard;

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

/* ---- taking old rows ---- */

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
	if (ordinal >= 0 && bifang_guard_may_be_late(u, p))
		(void) bifang_binding_check_newest(u->to);
	bifang_guard_check_taken(u, p, ordinal >= 0);
	if (u->do_update == NULL && u->rri->ri_WithCheckOptions != NIL && !bifang_guard_has_added(u, p))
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
		List *rows = bifang_guard_search(u, key);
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
							   bifang_guard_snapshot(u), &taker) &&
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

/* Returns the number of rows that had the key. If there is none, the key is latched. */
static int
update_row(Guard *u, const BfPkKey *key, TupleTableSlot **row)
{
	List *rows;

	do
	{
		rows = bifang_guard_search(u, key);
		if (rows == NIL)
			return 0;
		bifang_keys_unlatch(u->index, key, InvalidTransactionId);
		bifang_guard_check_found(u, rows);
	} while (!try_update(u, linitial(rows), row));
	InstrCountTuples2(&u->do_update->node->ps, 1);
	InstrCountFiltered1(&u->do_update->node->ps, *row == NULL);
	return list_length(rows);
}

/* Like bifang_guard_search, for a key whose only row this statement has just taken. That row has
 * kept other writers from the key. Only a load may have it, which announces its run before it
 * searches. */
static List *
search_taken_key(Guard *u, const BfPkKey *key)
{
	bifang_keys_latch_only(u->index, key);
	if (bifang_key_index_late_runs(u->index) == NIL)
		return NIL;
	bifang_keys_unlatch(u->index, key, InvalidTransactionId);
	return bifang_guard_search(u, key);
}

/* ---- the statement ---- */

static MemoryContext
begin_row(Guard *u)
{
	MemoryContext caller;

	bifang_guard_open(u);
	MemoryContextReset(u->row_cxt);
	caller = MemoryContextSwitchTo(u->row_cxt);
	/* Beside another part of WITH, bifang_guard_has_added knows only the rows that are remembered.
	 */
	u->repeats = u->action == BF_CONFLICT_UPDATE &&
				 (u->unbound != NULL || u->rri->ri_WithCheckOptions != NIL) &&
				 !bifang_modify_writes_alone(u->modify, true);
	if (TransactionIdIsValid(u->neighbours.placer))
		bifang_neighbours_enter(u);
	bifang_guard_place_claims(u);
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

/* ---- a row ---- */

static void
place_again(BifangKeyGuard *guard)
{
	bifang_neighbours_enter((Guard *) guard);
	bifang_guard_place_claims((Guard *) guard);
}

/* The new version of DO UPDATE may have another key, and is admitted like that of an UPDATE. */
static TupleTableSlot *
admit_alone(Guard *u, BfPkKey key, TupleTableSlot *slot)
{
	bool replaces = false;
	List *rows = NIL;

	if (u->action != BF_CONFLICT_UPDATE)
		rows = bifang_guard_search(u, &key);
	else if (u->do_update == NULL)
		replaces = take_rows(u, &key, slot);
	else
	{
		const BfPkKey old_key = key;
		const int n_old = update_row(u, &key, &slot);

		replaces = n_old > 0;
		if (replaces && slot != NULL)
		{
			key = needed_key(u, slot);
			rows = n_old == 1 && bf_pk_compare(&key, &old_key) == 0 ? search_taken_key(u, &key)
																	: bifang_guard_search(u, &key);
		}
	}
	if (slot != NULL && rows == NIL)
		bifang_guard_make_entry(u, &key, replaces);
	if (slot != NULL)
		bifang_keys_unlatch(u->index, &key, InvalidTransactionId);
	if (rows != NIL && u->action != BF_CONFLICT_IGNORE)
		bifang_guard_refuse_duplicate(u, slot);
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

	if (bifang_neighbours_may_take(u, &key))
		bifang_neighbours_add(u, &key, slot);
	else
	{
		bifang_neighbours_enter(u);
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

	bifang_neighbours_enter(u);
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
	u->guard = (BifangKeyGuard){admit, bifang_guard_note_written, place_again, end_statement,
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
