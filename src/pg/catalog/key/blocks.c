/*
 * pg/catalog/key/blocks.c: see blocks.h.
 */
#include "pg/catalog/key/blocks.h"

#include "access/table.h"
#include "access/xact.h"
#include "commands/sequence.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "pg/server/version.h"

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
bifang_run_begin(BifangRunReader *r, const BifangKeyBlocks *b, const BifangKeyRun *run,
				 const BfPkKey *from, Snapshot snap)
{
	ScanKeyData keys[2];

	*r = (BifangRunReader){.n_files = run->n_files, .rel = b->rel};
	bifang_rows_key_int8(&keys[0], BLOCK_RUN, run->id);
	if (from != NULL)
		ScanKeyInit(&keys[1], BLOCK_LAST_KEY, BTGreaterEqualStrategyNumber, F_BYTEAGE,
					bifang_key_datum(from, &r->from));
	r->rows = bifang_rows_begin_on(b->rel, b->index, snap, from != NULL ? 2 : 1, keys);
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
	bytea *items;

	forget_copy(r);
	if (tuple == NULL)
		return false;
	bifang_rows_read(r->rel, tuple, BLOCK_NATTS, values, nulls);
	items = DatumGetByteaPP(values[BIFANG_SLOT(BLOCK_ITEMS)]);
	if (PointerGetDatum(items) != values[BIFANG_SLOT(BLOCK_ITEMS)])
		r->copy = items;
	r->block = bf_cursor(VARDATA_ANY(items), VARSIZE_ANY_EXHDR(items), 0);
	r->item.key.len = 0;
	return true;
}

bool
bifang_run_next(BifangRunReader *r)
{
	static BfError err;

	if (r->block.pos == r->block.end && !next_block(r))
		return false;
	if (bf_pk_block_next(&r->block, &r->item, &err) == BF_OK && r->item.file < r->n_files)
		return true;
	bf_error_clear(&err);
	ereport(ERROR,
			(errcode(ERRCODE_INDEX_CORRUPTED), errmsg("a row of \"bifang.key_block\" is damaged"),
			 errhint("Call bifang.reindex() for the table.")));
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
	int64 id;
	int64 n_items;
	int32 n_blocks;
	Relation rel;
	BifangInserter *inserter;
	BfPkBlock block;
};

BifangRunWriter *
bifang_run_create(const BifangKey *key)
{
	BifangRunWriter *w = palloc0(sizeof *w);

	w->key = key;
	w->id = nextval_internal(bifang_rows_relid("key_run_id_seq"), false);
	w->rel = bifang_rows_open("key_block", RowExclusiveLock);
	w->inserter = bifang_inserter_begin(w->rel);
	return w;
}

static void
write_block(BifangRunWriter *w)
{
	text *items = cstring_to_text_with_len((const char *) w->block.bytes, (int) w->block.len);
	BifangKeyDatum room;
	Datum values[BLOCK_NATTS] = {Int64GetDatum(w->id), Int32GetDatum(w->n_blocks++),
								 bifang_key_datum(&w->block.last, &room), PointerGetDatum(items)};
	bool nulls[BLOCK_NATTS] = {false};

	(void) bifang_inserter_put(w->inserter, values, nulls, GetCurrentCommandId(true));
	pfree(items);
	w->block.len = 0;
}

void
bifang_run_add(BifangRunWriter *w, const BfPkItem *item)
{
	while (!bf_pk_block_add(&w->block, item))
		write_block(w);
	w->n_items++;
}

void
bifang_run_finish(BifangRunWriter *w, int64 *files, int32 n_files)
{
	if (w->block.len > 0)
		write_block(w);
	bifang_inserter_end(w->inserter);
	table_close(w->rel, NoLock);
	bifang_key_run_insert(w->key->table_id,
						  &(BifangKeyRun){w->id, w->key->format, w->n_items, n_files, files});
	pfree(w);
}
