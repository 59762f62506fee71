/*
 * pg/dml/keys/verify.c: compares the index of a primary key with the rows.
 *
 * Files are compared by a sum of hashes of (key, position), which needs no sort.
 */
#include "pg/dml/keys/keys.h"

#include "common/hashfn.h"

#include "pg/catalog/key/runs.h"
#include "pg/dml/keys/internal.h"
#include "pg/server/host.h"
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
	BifangIndexed blocks = bifang_key_blocks_open();
	BfPkKey last = {0};
	BifangRunReader r;

	bifang_run_begin(&r, &blocks, run, NULL, x->snap);
	while (bifang_run_next(&r))
		if (bf_pk_compare(&last, &r.block.item.key) <= 0)
		{
			sums[r.block.item.file] += hash_of(&r.block.item.key, r.block.item.row);
			last = r.block.item.key;
		}
	bifang_run_end(&r);
	bifang_indexed_close(blocks);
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

/* The keys of the log's rows. An item's file is an index into `ledgers`. */
typedef struct Logged
{
	BifangKeySort *keys;
	List *ledgers; /* int64 * */
} Logged;

static void
add_logged(void *arg, const BfPkKey *key, int64 ledger_id, int64 row)
{
	Logged *l = arg;

	if (l->ledgers == NIL || *(int64 *) llast(l->ledgers) != ledger_id)
		l->ledgers = lappend(l->ledgers, bifang_copy_bytes(&ledger_id, sizeof ledger_id));
	bifang_key_sort_put(l->keys, &(BfPkItem){*key, list_length(l->ledgers) - 1, row});
}

int64
bifang_keys_missing_entries(BifangKeyIndex *x)
{
	Logged l = {bifang_key_sort_begin(1)};
	const List *places = NIL;
	BifangKeyWalk *walk;
	int64 missing = 0;

	bifang_key_index_begin(x, false);
	bifang_keys_visit_log(x, add_logged, &l);
	bifang_key_sort_rewind(l.keys);
	x->only_log = true;
	walk = bifang_key_walk_begin(x, false);
	for (BfPkItem item, last = {0}; bifang_key_sort_next(l.keys, &item); last = item)
	{
		const BifangKeyPlace row = {{*(int64 *) list_nth(l.ledgers, item.file)}, item.row, -1};
		bool found = bifang_key_walk_is_gone(walk, &row);

		if (bf_pk_compare(&item.key, &last.key) != 0)
			places = bifang_key_walk_find(walk, &item.key);
		bifang_foreach (const BifangKeyPlace, p, places)
			found |= p->source.key == row.source.key && p->row == row.row;
		missing += !found;
	}
	bifang_key_walk_end(walk);
	bifang_key_sort_end(l.keys);
	bifang_key_index_end(x);
	return missing;
}
