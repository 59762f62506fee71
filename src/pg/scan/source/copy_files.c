/*
 * pg/scan/source/copy_files.c: see copy_files.h and copy.h.
 */
#include "pg/scan/source/copy_files.h"

#include "commands/progress.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "utils/memutils.h"

#include "pg/server/encoding.h"
#include "pg/server/host.h"

#define COLUMN_BYTES_MAX (1 << 20)

BifangCopyFiles *
bifang_copy_files(const BifangFormat *format, const char *path, TupleDesc columns)
{
	BifangCopyFiles *c = palloc0(sizeof *c);

	c->calls = format->paths;
	c->desc = columns;
	c->path = c->calls->list(path, columns, &c->paths);
	c->econtext = CreateStandaloneExprContext();
	c->cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang file", ALLOCSET_DEFAULT_SIZES);
	return c;
}

double
bifang_copy_estimate(BifangCopyFiles *c)
{
	BfArena *a = bifang_arena(c->cxt, "Parquet file", BIFANG_ARENA_MAX_SCAN);

	return c->paths == NIL ? 0
						   : (double) c->calls->count_rows(c->path, a, linitial(c->paths)) *
								 list_length(c->paths);
}

void
bifang_copy_context(void *files)
{
	const BifangCopyFiles *c = files;
	const int32 failed = c->column != NULL ? bifang_out_failed_row(c->column->out) : -1;

	if (failed >= 0)
		errcontext("file \"%s\", row " INT64_FORMAT ", column %s", c->name, c->batch_row + failed,
				   NameStr(TupleDescAttr(c->desc, c->column - c->columns)->attname));
	else if (c->name != NULL && c->last_row > c->row)
		errcontext("file \"%s\", one of the rows " INT64_FORMAT " to " INT64_FORMAT, c->name,
				   c->row, c->last_row);
	else if (c->name != NULL && c->row > 0)
		errcontext("file \"%s\", row " INT64_FORMAT, c->name, c->row);
	else if (c->name != NULL)
		errcontext("file \"%s\"", c->name);
}

static BifangCopyColumn
column_of(const FormData_pg_attribute *a, const BfField *field, const char *path)
{
	const BifangOutWhat what = {.field = field,
								.typid = a->atttypid,
								.typmod = a->atttypmod,
								.column = NameStr(a->attname),
								.chooser = GetUserId(),
								.file = path,
								.zone = session_timezone};
	const BifangCopyColumn column = {bifang_out_new(CurrentMemoryContext, &what),
									 palloc(BF_BATCH_ROWS * sizeof(Datum)), palloc(BF_BATCH_ROWS)};

	bifang_out_begin(column.out, path);
	return column;
}

bool
bifang_copy_next_file(BifangCopyFiles *c)
{
	const char *path = c->paths != NIL ? linitial(c->paths) : NULL;
	const BfField *fields;
	MemoryContext caller;

	c->name = NULL;
	c->reader = NULL;
	c->row = 0;
	MemoryContextReset(c->cxt);
	if (path == NULL)
		return false;
	c->paths = list_delete_first(c->paths);
	caller = MemoryContextSwitchTo(c->cxt);
	c->reader = c->calls->read(c->path, bifang_arena(c->cxt, "Parquet file", BIFANG_ARENA_MAX_SCAN),
							   path, &fields);
	c->columns = palloc((Size) (c->desc->natts + 1) * sizeof *c->columns);
	for (int i = 0; i < c->desc->natts; i++)
		c->columns[i] = column_of(TupleDescAttr(c->desc, i), &fields[i], path);
	c->name = pstrdup(bifang_shown(path));
	MemoryContextSwitchTo(caller);
	return true;
}

void
bifang_copy_count(BifangCopyFiles *c, int64 n)
{
	c->n_read += n;
	if (MyBEEntry != NULL && MyBEEntry->st_progress_command == PROGRESS_COMMAND_COPY)
		pgstat_progress_update_param(PROGRESS_COPY_TUPLES_PROCESSED, c->n_read);
}

int32
bifang_copy_fit(const BifangCopyFiles *c, int column, const BfBatch *batch,
				const BifangRowNumbers *rows)
{
	return bifang_out_fit(c->columns[column].out, &batch->cols[column], rows, COLUMN_BYTES_MAX);
}

void
bifang_copy_convert(BifangCopyFiles *c, int column, const BfBatch *batch,
					const BifangRowNumbers *rows)
{
	const BifangCopyColumn *to = &c->columns[column];

	c->row = rows->n > 0 ? batch->first_row + bifang_row(rows, 0) + 1 : 0;
	c->last_row = rows->n > 0 ? batch->first_row + bifang_row(rows, rows->n - 1) + 1 : 0;
	c->batch_row = batch->first_row + 1;
	c->column = to;
	(void) bifang_out_convert(to->out, &batch->cols[column], rows, to->values, to->isnull);
	c->column = NULL;
	c->row = c->last_row = 0;
}
