/*
 * pg/dml/keys/verify.c: compares the index of a primary key with the rows.
 *
 * Files are compared by a sum of hashes of (key, position), which needs no sort.
 */
#include "pg/dml/keys/keys.h"

#include "common/hashfn.h"
#include "utils/memutils.h"

#include "pg/catalog/key/runs.h"
#include "pg/dml/keys/rows.h"
#include "pg/server/lists.h"

static uint64
hash_of(const BfPkKey *key, int64 row)
{
	return hash_bytes_extended(key->bytes, key->len, (uint64) row);
}

static void
subtract_row(void *sum, const BfPkKey *key, int64 ledger_id, int64 row)
{
	*(uint64 *) sum -= hash_of(key, row);
}

/* An item that is out of order cannot be found, so it is left out. */
static void
add_items(const BifangKeyIndex *x, const BifangKeyRun *run, uint64 *sums)
{
	BifangKeyBlocks blocks = bifang_key_blocks_open();
	BfPkKey last = {0};
	BifangRunReader r;

	bifang_run_begin(&r, &blocks, run, NULL, x->snap);
	while (bifang_run_next(&r))
		if (bf_pk_compare(&last, &r.item.key) <= 0)
		{
			sums[r.item.file] += hash_of(&r.item.key, r.item.row);
			last = r.item.key;
		}
	bifang_run_end(&r);
	bifang_key_blocks_close(&blocks);
}

List *
bifang_keys_wrong_files(const BifangKeyIndex *x)
{
	List *wrong = NIL;

	for (const BifangIndexedRun *r = x->cover->runs; r < x->cover->runs + x->cover->n_runs; r++)
	{
		uint64 *sums = palloc0(sizeof *sums * (Size) r->run.n_files);

		add_items(x, &r->run, sums);
		for (int32 i = 0; i < r->run.n_files; i++)
		{
			if (r->in_plan[i] < 0)
				continue;
			bifang_keys_visit_file(x, r->in_plan[i], subtract_row, &sums[i]);
			if (sums[i] != 0)
				wrong = lappend_int(wrong, r->in_plan[i]);
		}
		pfree(sums);
	}
	return wrong;
}

typedef struct Counting
{
	BifangKeyIndex *x;
	MemoryContext row_cxt;
	int64 missing;
} Counting;

static bool
has_entry(const BifangKeyIndex *x, const BfPkKey *key, int64 ledger_id, int64 row)
{
	bool found = false;

	bifang_foreach (const BifangKeyEntry, e, bifang_key_entries_find(x->entries, key, x->snap))
		found |= e->ledger_id == ledger_id && e->entry == row;
	return found;
}

/* The rows of a direct load have a run, and no entries. */
static bool
is_in_run(BifangKeyIndex *x, const BfPkKey *key, int64 ledger_id, int64 row)
{
	bool has_run = false;
	bool found = false;

	for (int32 i = 0; i < x->cover->n_runs; i++)
		has_run |= x->cover->runs[i].in_log && x->cover->runs[i].run.files[0] == ledger_id;
	if (!has_run)
		return false;
	bifang_foreach (const BifangKeyPlace, p, bifang_key_index_find(x, key))
		found |= p->source.key == ledger_id && p->row == row;
	return found;
}

static void
count_if_missing(void *arg, const BfPkKey *key, int64 ledger_id, int64 row)
{
	Counting *c = arg;
	MemoryContext caller = MemoryContextSwitchTo(c->row_cxt);
	bool found = has_entry(c->x, key, ledger_id, row) || is_in_run(c->x, key, ledger_id, row);

	c->missing += !found && bifang_key_index_has_entry(c->x, ledger_id, row);
	MemoryContextSwitchTo(caller);
	MemoryContextReset(c->row_cxt);
}

int64
bifang_keys_missing_entries(BifangKeyIndex *x)
{
	Counting c = {
		x, AllocSetContextCreate(CurrentMemoryContext, "bifang key", ALLOCSET_DEFAULT_SIZES)};

	bifang_key_index_begin(x, false);
	bifang_keys_visit_log(x, count_if_missing, &c);
	bifang_key_index_end(x);
	MemoryContextDelete(c.row_cxt);
	return c.missing;
}
