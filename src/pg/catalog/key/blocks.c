/*
 * pg/catalog/key/blocks.c: see runs.h.
 */
#include "pg/catalog/key/runs.h"

#include "access/table.h"
#include "commands/sequence.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "base/sort.h"
#include "read/key_index/fences.h"

enum
{
	BLOCK_RUN = 1,
	BLOCK_NUMBER,
	BLOCK_LAST_KEY,
	BLOCK_ITEMS,
	BLOCK_NATTS = BLOCK_ITEMS
};

/* ---- reading ---- */

void
bifang_run_begin(BifangRunReader *r, const BifangIndexed *b, const BifangKeyRun *run,
				 const BfPkKey *from, Snapshot snap)
{
	ScanKeyData keys[3];
	int n_keys = 1;
	int32 at = run->n_fences;

	*r = (BifangRunReader){.n_files = run->n_files, .rel = b->rel, .wanted = from};
	bifang_rows_key_int8(&keys[0], BLOCK_RUN, run->id);
	if (from != NULL)
	{
		ScanKeyInit(&keys[n_keys++], BLOCK_LAST_KEY, BTGreaterEqualStrategyNumber, F_BYTEAGE,
					bifang_key_datum(from, &r->from));
		BF_SEARCH(int32, at, run->n_fences, i, bf_pk_compare(&run->fences[i], from) <= 0);
	}
	if (at < run->n_fences)
		ScanKeyInit(&keys[n_keys++], BLOCK_LAST_KEY, BTLessEqualStrategyNumber, F_BYTEALE,
					bifang_key_datum(r->end = &run->fences[at], &r->fence));
	r->rows = bifang_rows_begin_on(b->rel, b->index, snap, n_keys, keys);
}

static void
forget_copy(BifangRunReader *r)
{
	if (r->copy != NULL)
		pfree(r->copy);
	r->copy = NULL;
}

static bool
next_block(BifangRunReader *r)
{
	HeapTuple tuple = bifang_rows_next(&r->rows);
	Datum values[BLOCK_NATTS];
	bool nulls[BLOCK_NATTS];
	const bytea *last;
	bytea *items;

	forget_copy(r);
	if (tuple == NULL)
		return false;
	bifang_rows_read(r->rel, tuple, BLOCK_NATTS, values, nulls);
	last = DatumGetByteaPP(values[BIFANG_SLOT(BLOCK_LAST_KEY)]);
	r->last.len = (uint8) Min(VARSIZE_ANY_EXHDR(last), BF_PK_BYTES_MAX);
	memcpy(r->last.bytes, VARDATA_ANY(last), r->last.len);
	items = DatumGetByteaPP(values[BIFANG_SLOT(BLOCK_ITEMS)]);
	if (PointerGetDatum(items) != values[BIFANG_SLOT(BLOCK_ITEMS)])
		r->copy = items;
	r->block = (BfPkCursor){bf_cursor(VARDATA_ANY(items), VARSIZE_ANY_EXHDR(items), 0)};
	return true;
}

bool
bifang_run_next(BifangRunReader *r)
{
	static BfError err;
	const BfPkKey *wanted = r->wanted;
	bool found = true;

	if (!bf_pk_block_has_more(&r->block) && !next_block(r))
		return false;
	r->wanted = NULL;
	if ((wanted != NULL ? bf_pk_block_seek(&r->block, wanted, &found, &err)
						: bf_pk_block_next(&r->block, &err)) == BF_OK &&
		found && r->block.item.file < r->n_files)
		return true;
	bf_error_clear(&err);
	ereport(ERROR,
			(errcode(ERRCODE_INDEX_CORRUPTED), errmsg("a row of \"bifang.key_block\" is damaged"),
			 errhint("Call bifang.reindex() for the table.")));
}

/* The index is searched again only for a key beyond the next fence. */
bool
bifang_run_seek(BifangRunReader *r, const BifangIndexed *b, const BifangKeyRun *run,
				const BfPkKey *key, Snapshot snap)
{
	if (r->rel == NULL || (r->end != NULL && bf_pk_compare(r->end, key) <= 0))
	{
		if (r->rel != NULL)
			bifang_run_end(r);
		bifang_run_begin(r, b, run, key, snap);
		return bifang_run_next(r);
	}
	if (bf_pk_compare(&r->block.item.key, key) >= 0)
		return true;
	while (bf_pk_compare(&r->last, key) < 0)
		if (!next_block(r))
			return false;
	r->wanted = key;
	return bifang_run_next(r);
}

void
bifang_run_end(BifangRunReader *r)
{
	forget_copy(r);
	bifang_rows_end(&r->rows);
}

/* ---- writing ---- */

struct BifangRunWriter
{
	const BifangKey *key;
	CommandId cid;
	int64 id;
	int64 n_items;
	int32 n_blocks;
	Relation rel;
	BifangInserter *inserter;
	BfPkBlock block;
	BfPkFences fences;
};

BifangRunWriter *
bifang_run_create(const BifangKey *key, CommandId cid)
{
	BifangRunWriter *w = palloc0(sizeof *w);

	w->key = key;
	w->cid = cid;
	w->fences = bf_pk_fences_begin(palloc(BF_PK_FENCES_MAX * sizeof(BfPkKey)));
	w->id = nextval_internal(bifang_rows_relid("key_run_id_seq"), false);
	w->rel = bifang_rows_open("key_block", RowExclusiveLock);
	w->inserter = bifang_inserter_begin(w->rel);
	return w;
}

static void
write_block(BifangRunWriter *w)
{
	const BfView bytes = bf_pk_block_finish(&w->block);
	text *items = cstring_to_text_with_len((const char *) bytes.ptr, (int) bytes.len);
	BifangKeyDatum room;
	Datum values[BLOCK_NATTS] = {Int64GetDatum(w->id), Int32GetDatum(w->n_blocks++),
								 bifang_key_datum(&w->block.last.key, &room),
								 PointerGetDatum(items)};
	bool nulls[BLOCK_NATTS] = {false};

	(void) bifang_inserter_put(w->inserter, values, nulls, w->cid);
	pfree(items);
	bf_pk_fences_add_block(&w->fences, w->n_blocks, &w->block.last.key);
}

void
bifang_run_add(BifangRunWriter *w, const BfPkItem *item)
{
	while (!bf_pk_block_add(&w->block, item))
		write_block(w);
	w->n_items++;
}

/* A full block takes no steps, so the reader keeps them. */
void
bifang_run_add_following(BifangRunWriter *w, BifangRunReader *r, const BfPkKey *key)
{
	BfPkCursor ahead;
	BfPkSteps steps;

	if (r->block.left.n == 0)
		return;
	ahead = r->block;
	steps = bf_pk_block_skip(&ahead, key);
	if (steps.n == 0 || !bf_pk_block_add_steps(&w->block, steps))
		return;
	r->block = ahead;
	w->n_items += steps.n;
}

void
bifang_run_finish(BifangRunWriter *w, int64 *files, int32 n_files)
{
	if (w->block.len > 0)
		write_block(w);
	bifang_inserter_end(w->inserter);
	table_close(w->rel, NoLock);
	bifang_key_run_insert(w->key->table_id,
						  &(BifangKeyRun){w->id, w->key->format, w->n_items, n_files, files,
										  w->fences.n, w->fences.all},
						  w->cid);
	pfree(w->fences.all);
	pfree(w);
}
