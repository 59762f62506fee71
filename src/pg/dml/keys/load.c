/*
 * pg/dml/keys/load.c: see load.h.
 */
#include "pg/dml/keys/load.h"

#include "common/hashfn.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/key/key.h"
#include "pg/catalog/key/runs.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/keys/keys.h"
#include "pg/dml/keys/rows.h"
#include "pg/dml/keys/sort.h"
#include "pg/table/ledger/locks.h"

/* The check lets rows move after each step of this many keys, so a long check keeps no flush
 * waiting. */
#define KEYS_AT_ONCE 100000

typedef struct Check
{
	const BifangLoadSpec *spec;
	const BifangLedger *ledger;
	BifangKey key;
	BifangKeyIndex *index;
	MemoryContext key_cxt;
	BifangKeySort *sort;
	int64 n_keys;
	int64 first_null; /* the entry of a row that has no key; -1 = none was seen */
} Check;

static void
refuse(const Check *c, int64 entry)
{
	bifang_keys_refuse_loaded(c->spec, &c->index->key, c->index->lake->table, c->ledger, entry);
}

/* ---- the run ---- */

static void
sort_key(void *arg, const BfPkKey *key, int64 ledger_id, int64 entry)
{
	Check *c = arg;

	if (entry != c->n_keys && c->first_null < 0)
		c->first_null = c->n_keys;
	c->n_keys++;
	bifang_key_sort_put(c->sort, &(BfPkItem){*key, 0, entry});
}

static void
write_run(Check *c)
{
	BifangRunWriter *run = bifang_run_create(&c->index->key, c->spec->cid);
	int64 source = c->ledger->id;
	BfPkKey last = {0};
	BfPkItem item;

	c->sort = bifang_key_sort_begin();
	bifang_keys_visit_load(c->index, c->ledger, sort_key, c);
	if (c->n_keys < c->ledger->end_entry)
		refuse(c, c->first_null >= 0 ? c->first_null : c->n_keys);
	while (bifang_key_sort_next(c->sort, &item))
	{
		if (bf_pk_compare(&item.key, &last) == 0)
			refuse(c, item.row);
		bifang_run_add(run, &item);
		last = item.key;
	}
	bifang_key_sort_end(c->sort);
	bifang_run_finish(run, &source, 1);
	bifang_key_index_announce_load();
}

/* ---- other rows ---- */

static void
open_index(Check *c)
{
	bifang_turn_to_look(&c->spec->to->table.options, c->key.table_id);
	c->index = bifang_keys_complete(&c->spec->to->table.options, &c->key);
	bifang_key_index_begin(c->index, true);
}

static void
close_index(Check *c)
{
	bifang_key_index_end(c->index);
	UnregisterSnapshot(c->index->snap);
	bifang_turn_end_look(c->key.table_id, false);
}

/* Does a row outside the load have the key? */
static bool
exists(Check *c, const BfPkKey *key)
{
	const uint32 hash = hash_bytes(key->bytes, key->len);
	MemoryContext caller = MemoryContextSwitchTo(c->key_cxt);
	TransactionId running;
	bool found;

	do
	{
		ListCell *lc;

		CHECK_FOR_INTERRUPTS();
		running = InvalidTransactionId;
		found = false;
		bifang_latch_key(c->key.table_id, hash);
		foreach (lc, bifang_key_index_find(c->index, key))
		{
			const BifangKeyPlace *p = lfirst(lc);

			if (TransactionIdIsValid(p->running))
				running = p->running;
			found |= p->fate == BIFANG_ROW_THERE && p->source.key != c->ledger->id;
		}
		bifang_unlatch_key(c->key.table_id, hash);
		if (TransactionIdIsValid(running))
			XactLockTableWait(running, NULL, NULL, XLTW_None);
	} while (TransactionIdIsValid(running));
	MemoryContextSwitchTo(caller);
	MemoryContextReset(c->key_cxt);
	return found;
}

static void
check_own_key(void *arg, const BfPkKey *key, int64 ledger_id, int64 entry)
{
	Check *c = arg;

	if (++c->n_keys % KEYS_AT_ONCE == 0)
	{
		close_index(c);
		open_index(c);
	}
	c->index->own_load = c->ledger->id;
	if (exists(c, key))
		refuse(c, entry);
}

static void
check_other_key(void *arg, const BfPkKey *key, int64 ledger_id, int64 entry)
{
	Check *c = arg;
	ListCell *lc;

	foreach (lc, bifang_key_index_find(c->index, key))
		if (((BifangKeyPlace *) lfirst(lc))->source.key == c->ledger->id && exists(c, key))
			refuse(c, ((BifangKeyPlace *) lfirst(lc))->row);
}

/* If the load is alone in the log, nobody else writes, and the table's few other keys are searched
 * in the load instead. */
static bool
is_alone_in_log(const Check *c)
{
	const BifangKeyCover *cover = c->index->cover;
	bool alone = bifang_table_is_locked(c->key.table_id, BIFANG_TABLE_DROP);

	for (int32 i = 0; i < cover->n_runs; i++)
		alone &= cover->runs[i].n_live_files == 0 &&
				 (!cover->runs[i].in_log || cover->runs[i].run.files[0] == c->ledger->id);
	return alone;
}

void
bifang_keys_load(const BifangLoadSpec *spec, const BifangLedger *ledger)
{
	Check c = {.spec = spec, .ledger = ledger, .first_null = -1};
	BifangKeyIndex reading;

	if (!bifang_keys_of_table(&spec->to->table, &c.key))
		elog(ERROR, "the primary key was removed during a load");
	c.key_cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang key", ALLOCSET_DEFAULT_SIZES);
	/* The load's own files stay where they are, so they are read without the lock against moves. */
	open_index(&c);
	reading = *c.index;
	reading.snap = RegisterSnapshot(reading.snap);
	close_index(&c);
	c.index = &reading;
	write_run(&c);
	open_index(&c);
	if (is_alone_in_log(&c))
		bifang_keys_visit_log(c.index, ledger->id, check_other_key, &c);
	else
		bifang_keys_visit_load(&reading, ledger, check_own_key, &c);
	close_index(&c);
	UnregisterSnapshot(reading.snap);
}
