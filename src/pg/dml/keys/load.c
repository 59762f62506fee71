/*
 * pg/dml/keys/load.c: see load.h.
 */
#include "pg/dml/keys/load.h"

#include "utils/snapmgr.h"

#include "pg/dml/change/turn.h"
#include "pg/dml/keys/internal.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"

/* The check lets rows move after each step of this many keys, so a long check keeps no flush
 * waiting. */
#define KEYS_AT_ONCE 4000000

typedef struct Check
{
	const BifangLoadSpec *spec;
	const BifangLedger *ledger;
	BifangKey key;
	BifangKeyIndex *index;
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
	BfPkKey last = {0};
	BfPkItem item;

	c->sort = bifang_key_sort_begin(1);
	bifang_keys_visit_ledger(c->index, c->ledger, NIL, sort_key, c);
	if (c->n_keys < c->ledger->end_entry)
		refuse(c, c->first_null >= 0 ? c->first_null : c->n_keys);
	bifang_key_sort_rewind(c->sort);
	while (bifang_key_sort_next(c->sort, &item))
	{
		if (bf_pk_compare(&item.key, &last) == 0)
			refuse(c, item.row);
		bifang_run_add(run, &item);
		last = item.key;
	}
	bifang_keys_publish_run(run, c->key.table_id, c->ledger->id);
}

void
bifang_keys_publish_run(BifangRunWriter *run, int64 table_id, int64 ledger_id)
{
	bifang_run_finish(run, &ledger_id, 1);
	bifang_key_index_notify_load();
	bifang_await_key_latches(table_id);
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
	const BifangScratch scratch = bifang_scratch_begin("bifang key");
	bool found = false;

	bifang_foreach (const BifangKeyPlace, p, bifang_keys_latch(c->index, key, NULL))
		found |= p->fate == BIFANG_ROW_THERE && p->source.key != c->ledger->id;
	bifang_keys_unlatch(c->index, key, InvalidTransactionId);
	bifang_scratch_end(scratch);
	return found;
}

/* Returns false after the last key. Only a key that may have another row is searched by itself. */
static bool
check_some_keys(Check *c)
{
	BifangKeyWalk *seen;
	BifangKeyWalk *late;
	BfPkItem item;
	bool more = true;

	open_index(c);
	c->index->own_load = c->ledger->id;
	seen = bifang_key_walk_begin(c->index, false);
	late = bifang_key_walk_begin(c->index, true);
	for (int64 n = 0; n < KEYS_AT_ONCE && more; n++)
	{
		more = (bifang_key_walk_has_more(seen) || bifang_key_walk_has_more(late)) &&
			   bifang_key_sort_next(c->sort, &item);
		if (more &&
			(bifang_key_walk_find(seen, &item.key) != NIL ||
			 bifang_key_walk_find(late, &item.key) != NIL) &&
			exists(c, &item.key))
			refuse(c, item.row);
	}
	bifang_key_walk_end(late);
	bifang_key_walk_end(seen);
	close_index(c);
	return more;
}

void
bifang_keys_load(const BifangLoadSpec *spec, const BifangLedger *ledger)
{
	Check c = {.spec = spec, .ledger = ledger, .first_null = -1};
	BifangKeyIndex reading;

	if (!bifang_keys_of_table(&spec->to->table, &c.key))
		elog(ERROR, "the primary key was removed during a load");
	/* The load's own files stay where they are, so they are read without the lock against moves. */
	open_index(&c);
	reading = *c.index;
	reading.snap = RegisterSnapshot(reading.snap);
	close_index(&c);
	c.index = &reading;
	write_run(&c);
	bifang_key_sort_rewind(c.sort);
	for (bool more = spec->keys == BIFANG_KEYS_NEW; more;)
		more = check_some_keys(&c);
	bifang_key_sort_end(c.sort);
	UnregisterSnapshot(reading.snap);
}
