/*
 * pg/dml/keys/upsert_load.c: a large upsert as one direct load and bitmaps of its old rows.
 *
 * The statement's input is read ahead into a set (upsert_set.c). The set is resolved under one
 * snapshot and written as a load, without a lock. Then a subtransaction claims all at once:
 *
 *   1. It announces the load's keys, so that later writers of them wait (load.h).
 *   2. It looks for keys that others have added since the snapshot.
 *   3. It takes the old rows, which nobody may have deleted or locked since.
 *
 * If another transaction is in the way, the claim is rolled back, and the set is resolved again
 * when that one has ended. Nothing is held meanwhile, so this adds no deadlock. In the end the rows
 * go to the executor, which hands them to unique.c one by one. So do small sets, and those of
 * statements that report rows. DO UPDATE still has their old rows at hand.
 */
#include "pg/dml/writes.h"

#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/tuplestore.h"

#include "pg/dml/change/batch.h"
#include "pg/dml/change/batch_plan.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/keys/internal.h"
#include "pg/dml/keys/load.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/write/choices.h"

#define CLAIMS_MAX 3
/* The old rows of fewer proposed ones are read one by one. */
#define SEARCHED_ROWS_MIN 8
#define TAKEN_AT_ONCE 16384

typedef struct Upsert
{
	BifangRowSource source;
	ModifyTableState *node;
	BifangUpsertSet set;
	int32 next; /* the number of the row that the executor gets next */
	bool may_load;
	bool input_has_ended;
} Upsert;

/* One attempt to write a set. */
typedef struct Claim
{
	BifangUpsertSet *set;
	BifangLoad *load;
	bool *replaces; /* by ordinal */
	int32 *entries; /* by ordinal; NULL: they are equal */
	int64 n_conflicts;
	BifangRowDeleter deleter;
	bool has_given_way;
	TransactionId rival; /* to wait for; may be invalid */
} Claim;

/* ---- the load ---- */

static bool
wants_load(const BifangUpsertSet *s, const BifangBuffer *sample)
{
	return s->guard->own_loads != NIL || bifang_modify_wants_load(s->guard->modify, s->n, sample);
}

static void
put_buffer(Claim *c, BifangBuffer *b)
{
	bf_batch_complete(b->batch);
	c->set->needs_rows |= b->batch->n_rows > 0 && !wants_load(c->set, b);
	if (b->batch->n_rows > 0 && !c->set->needs_rows)
		c->load->put(c->load, b->batch);
	bifang_buffer_clear(b);
}

/* Returns NULL if the old row stays. A new key needs a search of its own. */
static TupleTableSlot *
updated_row(BifangUpsertSet *s, int32 number)
{
	TupleTableSlot *row;

	bifang_upsert_set_offer_old(s, number);
	row = bifang_do_update_apply(s->guard->do_update, s->row);
	s->needs_rows |= row != NULL && !bifang_modify_keeps_key(s->guard->modify, row, s->row);
	return row;
}

static void
write_rows(Claim *c)
{
	BifangUpsertSet *s = c->set;
	const BifangGuard *u = s->guard;
	BifangBuffer *b = bifang_buffer_take(u->to);
	MemoryContext caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(u->estate));
	int32 n = 0;

	bifang_upsert_set_rewind(s);
	for (int32 number = 0; number < s->n && !s->needs_rows; number++)
	{
		const bool matches = s->fates[number] == BIFANG_PROPOSED_MATCHES;
		TupleTableSlot *row = s->fates[number] == BIFANG_PROPOSED_SKIPPED ? NULL : s->row;

		bifang_upsert_set_next_row(s);
		bifang_modify_check_row(u->modify, u->rri, s->row);
		if (matches && u->do_update != NULL)
		{
			ResetExprContext(u->do_update->node->ps.ps_ExprContext);
			row = updated_row(s, number);
			c->n_conflicts++;
		}
		c->replaces[n] = matches;
		s->fates[number] = row != NULL ? n++ : BIFANG_PROPOSED_SKIPPED;
		if (row != NULL && bifang_buffer_add(b, u->to, row))
			put_buffer(c, b);
	}
	MemoryContextSwitchTo(caller);
	put_buffer(c, b);
	c->load->complete(c->load);
	if (c->load->order != NULL && !s->needs_rows)
		c->entries = palloc(sizeof *c->entries * (Size) n);
	for (int32 i = 0; c->entries != NULL && i < n; i++)
		c->entries[c->load->order[i]] = i;
}

static int64
entry_of(const Claim *c, int64 number)
{
	return c->entries != NULL ? c->entries[c->set->fates[number]] : c->set->fates[number];
}

/* ---- the claim ---- */

BIFANG_NORETURN static void
give_way(Claim *c, TransactionId rival)
{
	c->has_given_way = true;
	c->rival = rival;
	elog(ERROR, "another transaction has a key of the upsert");
}

/* A run has an item for each row. Of the rows with one key only the last is left, so all their
 * items name that one. */
static void
write_run(const Claim *c)
{
	const BifangGuard *u = c->set->guard;
	BifangRunWriter *run = bifang_run_create(&u->index->key, u->deleter.cid);
	BfPkItem last = {0};
	int32 repeats = 0;
	BfPkItem item;

	bifang_key_sort_rewind(c->set->keys);
	for (bool more = true; more;)
	{
		more = bifang_key_sort_next(c->set->keys, &item);
		if (more && c->set->fates[item.row] == BIFANG_PROPOSED_SKIPPED)
			continue;
		if (!more || bf_pk_compare(&item.key, &last.key) != 0)
			for (; repeats > 0; repeats--)
				bifang_run_add(run, &last);
		if (more)
			last = (BfPkItem){item.key, 0, entry_of(c, item.row)};
		repeats++;
	}
	bifang_keys_publish_run(run, u->key.table_id, c->load->ledger_id);
}

static void
check_late_keys(Claim *c)
{
	BifangKeyIndex *x = c->set->guard->index;
	BifangKeyWalk *walk;
	BfPkKey last = {0};
	BfPkItem item;

	x->own_load = c->load->ledger_id;
	walk = bifang_key_walk_begin(x, true);
	bifang_key_sort_rewind(c->set->keys);
	for (; bifang_key_walk_has_more(walk) && bifang_key_sort_next(c->set->keys, &item);
		 last = item.key)
	{
		const List *found =
			bf_pk_compare(&item.key, &last) != 0 ? bifang_key_walk_find(walk, &item.key) : NIL;

		if (found != NIL)
			give_way(c, ((const BifangKeyPlace *) llast(found))->running);
	}
	bifang_key_walk_end(walk);
}

static void
take_listed(Claim *c, BifangRowToDelete *rows, int n)
{
	Snapshot seen = c->set->guard->index->snap;
	const BifangScratch scratch = bifang_scratch_begin("bifang taken batch");

	for (int at = 0, end = 0; at < n; at++)
	{
		const BifangRowLock wanted = {c->deleter.like.table_id, rows[at].source.key, rows[at].row,
									  .exclusive = true};
		BifangTaker taker = {0};

		if (at == end)
			end += bifang_deleter_try_all(&c->deleter, rows + at, n - at, BIFANG_AS_LISTED, seen);
		if (at < end && rows[at].taken)
			continue;
		(void) bifang_row_is_free(&c->deleter, &wanted, seen, &taker);
		give_way(c, taker.running);
	}
	bifang_scratch_end(scratch);
}

static void
take_old_rows(Claim *c, bool only_tests)
{
	BifangUpsertSet *s = c->set;
	BifangRowToDelete *rows = palloc(sizeof *rows * TAKEN_AT_ONCE);
	const int64 kept = s->guard->do_update != NULL ? BIFANG_ONLY_LOCK : BIFANG_ONLY_LOOK;
	BifangKeyPlace p = {0};
	int32 n_replaced = 0;
	int32 number;
	int n = 0;

	bifang_key_sort_rewind(s->matches);
	while (bifang_upsert_set_next_match(s, &p, &number))
	{
		const int64 fate = s->fates[number] != BIFANG_PROPOSED_SKIPPED ? s->fates[number] : kept;
		const int64 ordinal = only_tests ? BIFANG_ONLY_TEST : fate;

		if (ordinal >= 0 && n_replaced++ == 0)
			bifang_choices_check_change(&s->guard->to->table, true);
		if (ordinal >= 0 && p.source.key != 0)
			bifang_guard_check_taken(s->guard, &p, true);
		rows[n++] = p.source.key != 0
						? (BifangRowToDelete){p.source, p.row, ordinal}
						: (BifangRowToDelete){{c->load->ledger_id}, entry_of(c, p.row), ordinal};
		if (n < TAKEN_AT_ONCE)
			continue;
		take_listed(c, rows, n);
		n = 0;
	}
	take_listed(c, rows, n);
}

/* DO UPDATE must not fail for an old value that another transaction is changing. */
static void
test_old_rows(void *arg)
{
	Claim *c = arg;
	const BifangGuard *u = c->set->guard;

	c->deleter = (BifangRowDeleter){u->deleter.like, u->deleter.cid, c->set->cxt};
	take_old_rows(c, true);
	bifang_deleter_end(&c->deleter);
}

static void
claim(void *arg)
{
	Claim *c = arg;
	const BifangGuard *u = c->set->guard;

	c->deleter = (BifangRowDeleter){u->deleter.like, u->deleter.cid, c->set->cxt};
	c->load->seal(c->load);
	bifang_latch_key_set(u->key.table_id, true);
	if (c->load->n_rows > 0)
		write_run(c);
	check_late_keys(c);
	take_old_rows(c, false);
	bifang_deleter_note(&c->deleter, c->load->ledger_id, 0, c->load->order, (int32) c->load->n_rows,
						c->replaces);
	bifang_deleter_end(&c->deleter);
	bifang_latch_key_set(u->key.table_id, false);
}

/* ---- a set ---- */

static void
count_rows(const Upsert *up, const Claim *c)
{
	BifangGuard *u = up->set.guard;
	MemoryContext caller = MemoryContextSwitchTo(u->estate->es_query_cxt);
	BifangInstrumentation *input = outerPlanState(up->node)->instrument;

	u->own_loads = lappend(u->own_loads, bifang_copy_bytes(&c->load->ledger_id, sizeof(int64)));
	MemoryContextSwitchTo(caller);
	bifang_modify_count_load(u->modify, c->load);
	if (up->node->canSetTag)
		u->estate->es_processed += (uint64) c->load->n_rows;
	if (input != NULL)
		InstrUpdateTupleCount(input, up->set.n);
	InstrCountTuples2(&up->node->ps, (double) c->n_conflicts);
}

/* Returns true if the set is written. Else *c says whether another attempt may succeed. */
static bool
try_load(Upsert *up, Claim *c)
{
	BifangUpsertSet *s = &up->set;
	MemoryContext caller = MemoryContextSwitchTo(s->cxt);
	ErrorData *error = NULL;

	*c = (Claim){s};
	if (!s->needs_rows && s->guard->deleter.digester == NULL)
		c->load = bifang_modify_new_load(s->guard->modify, s->guard->rri);
	if (c->load != NULL)
	{
		c->replaces = palloc(sizeof *c->replaces * (Size) s->n);
		if (s->guard->do_update != NULL)
			error = bifang_attempt(test_old_rows, c);
		if (error == NULL)
			write_rows(c);
		if (!s->needs_rows && error == NULL)
			error = bifang_attempt(claim, c);
		if (error != NULL && !c->has_given_way)
			ReThrowError(error);
		if (!s->needs_rows && error == NULL)
			count_rows(up, c);
		c->load->free(c->load);
		s->guard->index->own_load = 0;
	}
	MemoryContextSwitchTo(caller);
	return c->load != NULL && !s->needs_rows && error == NULL;
}

static void
resolve_set(Upsert *up)
{
	BifangUpsertSet *s = &up->set;
	Claim c = {0};

	up->may_load &= wants_load(s, NULL);
	for (int attempt = 1; up->may_load; attempt++)
	{
		bifang_upsert_set_search(s);
		up->next = try_load(up, &c) ? s->n : 0;
		up->may_load = up->next == s->n || (c.has_given_way && attempt < CLAIMS_MAX);
		if (!up->may_load)
			return;
		bifang_upsert_set_forget(s);
		bifang_guard_close(s->guard, up->next == s->n && c.deleter.deleted != NULL);
		if (up->next == s->n)
			return;
		if (TransactionIdIsValid(c.rival))
			XactLockTableWait(c.rival, NULL, NULL, XLTW_None);
	}
	if (s->guard->do_update != NULL && s->n >= SEARCHED_ROWS_MIN)
		bifang_upsert_set_search(s);
}

static void
read_set(Upsert *up, PlanState *input)
{
	BifangUpsertSet *s = &up->set;
	const int32 most = bifang_modify_ordered_rows_max();

	bifang_upsert_set_forget(s);
	tuplestore_clear(s->proposed);
	for (s->n = up->next = 0; s->n < most && !up->input_has_ended;)
	{
		TupleTableSlot *slot = ExecProcNode(input);

		up->input_has_ended = TupIsNull(slot);
		if (!up->input_has_ended)
			tuplestore_puttupleslot(s->proposed, slot);
		s->n += !up->input_has_ended;
	}
	if (s->n > 0)
		resolve_set(up);
	bifang_upsert_set_rewind(s);
}

static TupleTableSlot *
next_row(BifangRowSource *source, PlanState *input)
{
	Upsert *up = (Upsert *) source;
	BifangUpsertSet *s = &up->set;

	while (up->next == s->n && !up->input_has_ended &&
		   (up->may_load || s->guard->do_update != NULL))
		read_set(up, input);
	if (up->next < s->n)
	{
		(void) tuplestore_gettupleslot(s->proposed, true, false, s->stored);
		bifang_upsert_set_offer_old(s, up->next++);
		return s->stored;
	}
	bifang_upsert_set_forget(s);
	if (s->proposed != NULL)
		tuplestore_end(s->proposed);
	s->proposed = NULL;
	return up->input_has_ended ? NULL : ExecProcNode(input);
}

void
bifang_keys_begin_upsert(BifangKeyGuard *guard, ModifyTableState *node, const List *planned)
{
	BifangGuard *u = (BifangGuard *) guard;
	const ModifyTable *plan = (const ModifyTable *) node->ps.plan;
	const TriggerDesc *t = u->rri->ri_TrigDesc;
	MemoryContext caller = MemoryContextSwitchTo(u->estate->es_query_cxt);
	Upsert *up = palloc(sizeof *up);

	if (plan->onConflictAction == ONCONFLICT_UPDATE)
	{
		bifang_change_check_targets(u->rri, u->estate);
		bifang_change_check_present(u->rri, &u->to->table);
		u->do_update = bifang_do_update_new(node, u->rri);
	}
	/* The option on_conflict asks for the last row, and has no EXCLUDED. */
	u->is_do_update = plan->exclRelTlist != NIL;
	*up = (Upsert){{next_row}, node, {u}};
	up->may_load = bifang_enable_direct_load && plan->withCheckOptionLists == NIL &&
				   plan->returningLists == NIL &&
				   (t == NULL || !(t->trig_insert_after_row || t->trig_update_after_row));
	if (bifang_batch_is_planned(planned) &&
		(t == NULL || !(t->trig_insert_before_row || t->trig_update_before_row)) &&
		bifang_batch_hand_over(node, &up->source))
	{
		up->set.proposed = tuplestore_begin_heap(false, false, work_mem);
		up->set.stored = ExecInitExtraTupleSlot(u->estate, ExecGetResultType(outerPlanState(node)),
												&TTSOpsMinimalTuple);
		up->set.row = ExecInitExtraTupleSlot(u->estate, RelationGetDescr(u->rri->ri_RelationDesc),
											 &TTSOpsVirtual);
	}
	MemoryContextSwitchTo(caller);
}
