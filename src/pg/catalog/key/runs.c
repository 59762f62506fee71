/*
 * pg/catalog/key/runs.c: see runs.h.
 */
#include "pg/catalog/key/runs.h"

#include "access/table.h"
#include "access/xact.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/version.h"

enum
{
	RUN_TABLE = 1,
	RUN_ID,
	RUN_FORMAT,
	RUN_ITEMS,
	RUN_FILES,
	RUN_FENCES,
	RUN_NATTS = RUN_FENCES
};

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

/* Each is stored as its length in one byte, and its bytes. */
static void
read_fences(Datum fences, BifangKeyRun *run)
{
	const bytea *bytes = DatumGetByteaPP(fences);
	const uint8 *start = (const uint8 *) VARDATA_ANY(bytes);
	const uint8 *end = start + VARSIZE_ANY_EXHDR(bytes);
	const uint8 *p;

	for (p = start; p < end && *p <= BF_PK_BYTES_MAX && *p < end - p; p += 1 + *p)
		run->n_fences++;
	run->fences = palloc(sizeof *run->fences * (Size) run->n_fences);
	p = start;
	for (int32 i = 0; i < run->n_fences; i++, p += 1 + *p)
	{
		run->fences[i].len = *p;
		memcpy(run->fences[i].bytes, p + 1, *p);
	}
}

List *
bifang_key_runs(int64 table_id, Snapshot snap, bool whole)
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
		if (snap->snapshot_type == SNAPSHOT_DIRTY)
			run->running = snap->xmin;
		if (whole)
		{
			read_files(values[BIFANG_SLOT(RUN_FILES)], run);
			read_fences(values[BIFANG_SLOT(RUN_FENCES)], run);
		}
		runs = lappend(runs, run);
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return runs;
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

static Datum
fences_datum(const BifangKeyRun *run)
{
	StringInfoData bytes;

	initStringInfo(&bytes);
	for (int32 i = 0; i < run->n_fences; i++)
	{
		appendStringInfoChar(&bytes, (char) run->fences[i].len);
		appendBinaryStringInfo(&bytes, (const char *) run->fences[i].bytes, run->fences[i].len);
	}
	return PointerGetDatum(cstring_to_text_with_len(bytes.data, bytes.len));
}

void
bifang_key_run_insert(int64 table_id, const BifangKeyRun *run, CommandId cid)
{
	Relation rel = bifang_rows_open("key_run", RowExclusiveLock);
	Datum values[RUN_NATTS] = {Int64GetDatum(table_id),
							   Int64GetDatum(run->id),
							   Int64GetDatum(run->format),
							   Int64GetDatum(run->n_items),
							   files_datum(run->files, run->n_files),
							   fences_datum(run)};
	bool nulls[RUN_NATTS] = {false};

	bifang_rows_insert_at(rel, values, nulls, cid);
	table_close(rel, NoLock);
	CommandCounterIncrement();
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
