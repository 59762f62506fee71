/*
 * pg/catalog/key/runs.c: see runs.h.
 */
#include "pg/catalog/key/runs.h"

#include "access/xact.h"
#include "utils/snapmgr.h"

#include "read/key_index/fences.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

/* The two columns that are read only for whole runs. */
enum
{
	RUN_FILES = 5,
	RUN_FENCES
};

typedef struct Row
{
	BifangKeyRun run;
	int64 table_id;
	BfView files;
	BfView fences;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(table_id),
							   AT(run.id),
							   AT(run.format),
							   AT(run.n_items),
							   AT(files) | BIFANG_AS_VIEW,
							   AT(fences) | BIFANG_AS_VIEW};
static const BifangFields fields = BIFANG_FIELDS("key_run", Row, BIFANG_NO_MEMBER, columns);

static void
read_files(Datum files, BifangKeyRun *run)
{
	const bytea *bytes = DatumGetByteaPP(files);

	run->n_files = (int32) (VARSIZE_ANY_EXHDR(bytes) / sizeof(int64));
	run->files = palloc(sizeof *run->files * (Size) run->n_files);
	bf_pk_files_read((const uint8 *) VARDATA_ANY(bytes), run->n_files, run->files);
}

static void
read_fences(Datum fences, BifangKeyRun *run)
{
	const bytea *bytes = DatumGetByteaPP(fences);
	const BfView stored = {(const uint8 *) VARDATA_ANY(bytes), (uint32) VARSIZE_ANY_EXHDR(bytes)};

	run->fences = palloc(sizeof *run->fences * (Size) bf_pk_fences_read(stored, NULL));
	run->n_fences = bf_pk_fences_read(stored, run->fences);
}

List *
bifang_key_runs(int64 table_id, Snapshot snap, bool whole)
{
	List *runs = NIL;
	BifangCursor c;

	bifang_cursor_open(&c, &fields, &(BifangLookup){"key_run_pkey", {BIFANG_IS(table_id)}, snap});
	while (bifang_cursor_next(&c, NULL))
	{
		BifangKeyRun *run = bifang_cursor_row(&c);

		if (snap->snapshot_type == SNAPSHOT_DIRTY)
			run->running = snap->xmin;
		if (whole)
		{
			read_files(bifang_cursor_value(&c, RUN_FILES), run);
			read_fences(bifang_cursor_value(&c, RUN_FENCES), run);
		}
		runs = lappend(runs, run);
	}
	bifang_cursor_close(&c);
	return runs;
}

void
bifang_key_run_insert(int64 table_id, const BifangKeyRun *run, CommandId cid)
{
	const BfView files = bf_pk_files_write(run->files, run->n_files,
										   palloc(sizeof *run->files * (Size) run->n_files));
	const BfView fences = bf_pk_fences_write(run->fences, run->n_fences,
											 palloc(sizeof *run->fences * (Size) run->n_fences));

	(void) bifang_fields_insert_at(&fields, &(Row){*run, table_id, files, fences}, cid);
	CommandCounterIncrement();
}

void
bifang_key_run_delete(int64 table_id, int64 run_id)
{
	bifang_fields_delete_all(
		&fields,
		&(BifangLookup){"key_run_pkey", {BIFANG_IS(table_id), BIFANG_IS(run_id)}, SnapshotSelf});
	bifang_rows_delete_of("key_block", "key_block_idx", run_id);
}

void
bifang_key_runs_drop(int64 table_id)
{
	bifang_foreach (const BifangKeyRun, run, bifang_key_runs(table_id, SnapshotSelf, false))
		bifang_key_run_delete(table_id, run->id);
	CommandCounterIncrement();
}

BifangIndexed
bifang_key_blocks_open(void)
{
	return bifang_indexed_open("key_block", "key_block_idx");
}
