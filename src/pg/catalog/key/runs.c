/*
 * pg/catalog/key/runs.c: see runs.h.
 */
#include "pg/catalog/key/runs.h"

#include "access/table.h"
#include "access/xact.h"
#include "commands/sequence.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"

#include "pg/server/version.h"

enum
{
	RUN_TABLE = 1,
	RUN_ID,
	RUN_FORMAT,
	RUN_ITEMS,
	RUN_FILES,
	RUN_NATTS = RUN_FILES
};

enum
{
	BLOCK_RUN = 1,
	BLOCK_NUMBER,
	BLOCK_LAST_KEY,
	BLOCK_ITEMS,
	BLOCK_NATTS = BLOCK_ITEMS
};

/* ---- the list ---- */

static void
read_files(Datum files, BifangKeyRun *run)
{
	const bytea *bytes = DatumGetByteaPP(files);

	run->n_files = (int32) (VARSIZE_ANY_EXHDR(bytes) / sizeof(int64));
	run->files = palloc(sizeof *run->files * (Size) run->n_files);
	for (int32 i = 0; i < run->n_files; i++)
		run->files[i] =
			(int64) bf_load64le((const uint8 *) VARDATA_ANY(bytes) + (Size) i * sizeof(int64));
}

List *
bifang_key_runs(int64 table_id, Snapshot snap, bool with_files)
{
	Relation rel = bifang_rows_open("key_run", AccessShareLock);
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;
	List *runs = NIL;

	bifang_rows_key_int8(&key, RUN_TABLE, table_id);
	rows = bifang_rows_begin(rel, "key_run_pkey", snap, 1, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		BifangKeyRun *run = palloc(sizeof *run);
		Datum values[RUN_NATTS];
		bool nulls[RUN_NATTS];

		bifang_rows_read(rel, tuple, RUN_NATTS, values, nulls);
		*run = (BifangKeyRun){.id = DatumGetInt64(values[BIFANG_SLOT(RUN_ID)]),
							  .format = DatumGetInt64(values[BIFANG_SLOT(RUN_FORMAT)]),
							  .n_items = DatumGetInt64(values[BIFANG_SLOT(RUN_ITEMS)])};
		if (with_files)
			read_files(values[BIFANG_SLOT(RUN_FILES)], run);
		runs = lappend(runs, run);
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return runs;
}

void
bifang_key_run_delete(int64 table_id, int64 run_id)
{
	Relation rel = bifang_rows_open("key_run", RowExclusiveLock);
	ScanKeyData keys[2];
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&keys[0], RUN_TABLE, table_id);
	bifang_rows_key_int8(&keys[1], RUN_ID, run_id);
	rows = bifang_rows_begin(rel, "key_run_pkey", SnapshotSelf, 2, keys);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
		bifang_rows_delete(rel, &tuple->t_self);
	bifang_rows_end(&rows);
	table_close(rel, NoLock);
	bifang_rows_delete_of("key_block", "key_block_idx", run_id);
}

void
bifang_key_runs_drop(int64 table_id)
{
	ListCell *lc;

	foreach (lc, bifang_key_runs(table_id, SnapshotSelf, false))
		bifang_key_run_delete(table_id, ((const BifangKeyRun *) lfirst(lc))->id);
	CommandCounterIncrement();
}

/* ---- reading ---- */

BifangKeyBlocks
bifang_key_blocks_open(void)
{
	Relation rel = bifang_rows_open("key_block", AccessShareLock);

	return (BifangKeyBlocks){rel, index_open(bifang_rows_relid("key_block_idx"), AccessShareLock)};
}

void
bifang_key_blocks_close(BifangKeyBlocks *b)
{
	index_close(b->index, AccessShareLock);
	table_close(b->rel, AccessShareLock);
}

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

static Datum
files_datum(const int64 *files, int32 n)
{
	Size size = VARHDRSZ + (Size) n * sizeof *files;
	bytea *bytes = palloc(size);

	SET_VARSIZE(bytes, size);
	for (int32 i = 0; i < n; i++)
		bf_store64le((uint8 *) VARDATA(bytes) + (Size) i * sizeof *files, (uint64) files[i]);
	return PointerGetDatum(bytes);
}

void
bifang_run_finish(BifangRunWriter *w, const int64 *files, int32 n_files)
{
	Relation rel = bifang_rows_open("key_run", RowExclusiveLock);
	Datum values[RUN_NATTS] = {Int64GetDatum(w->key->table_id), Int64GetDatum(w->id),
							   Int64GetDatum(w->key->format), Int64GetDatum(w->n_items),
							   files_datum(files, n_files)};
	bool nulls[RUN_NATTS] = {false};

	if (w->block.len > 0)
		write_block(w);
	bifang_inserter_end(w->inserter);
	table_close(w->rel, NoLock);
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	pfree(w);
	CommandCounterIncrement();
}
