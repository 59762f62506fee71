/*
 * pg/dml/keys/unbound_columns.c: see unbound_columns.h.
 */
#include "pg/dml/keys/unbound_columns.h"

#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "exec/filter/rows.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "scan/data_file.h"

struct BifangUnbound
{
	const BifangKeyIndex *index; /* borrowed */
	BfProjection columns;
	BfArena *arena;
	BfRows **filled; /* by file, the rows with a value for each column; NULL = not read yet */
};

/* The field usually has the same place in the binding as in the schema, so that place is tried
 * first. */
static bool
is_bound(const BifangBinding *to, int32 place, int32 field_id)
{
	for (int i = 0; i < to->n_cols; i++)
	{
		const BifangColumnIn *c = &to->cols[(place + i) % to->n_cols];

		if (c->field->id == field_id)
			return c->attnum != 0;
	}
	return false;
}

BifangUnbound *
bifang_unbound_find(const BifangBinding *to, const BifangKeyIndex *x)
{
	const BfSchema *schema = x->lake->table->schema;
	int32 *fields = palloc(sizeof *fields * (Size) schema->n_fields);
	BifangUnbound *u;
	int32 n = 0;

	for (int32 i = 0; i < schema->n_fields; i++)
		if (!is_bound(to, i, schema->fields[i].id))
			fields[n++] = i;
	if (n == 0)
		return NULL;
	u = palloc(sizeof *u);
	*u = (BifangUnbound){
		.index = x,
		.columns = {schema, fields, n, false},
		.arena = bifang_arena(CurrentMemoryContext, "unbound values", BIFANG_ARENA_MAX_SCAN),
		.filled = palloc0(sizeof *u->filled * (Size) x->lake->plan->n_files)};
	return u;
}

static void
note_values(const BfVector *v, int32 n_rows, uint64 first, BfRows *out)
{
	BfValue value;
	BfError err = {0};

	for (int32 row = 0; row < n_rows; row++)
		if (bf_vector_get(v, row, &value))
			BIFANG_CHECK(bf_rows_add(out, first + (uint64) row, &err), &err);
}

static BfRows *
read_file(const BifangUnbound *u, const BfIceDataFile *f)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "unbound columns", BIFANG_ARENA_MAX_SCAN);
	const BfIceTable *t = u->index->lake->table;
	BfRows *filled = MemoryContextAlloc(GetMemoryChunkContext(u->filled),
										sizeof *filled * (Size) u->columns.n_fields);
	const BfBatch *batch;
	BfReader *reader;
	BfError err = {0};

	for (int32 i = 0; i < u->columns.n_fields; i++)
		bf_rows_init(&filled[i], u->arena);
	bifang_check_file_access(u->index->relid, t, f);
	BIFANG_CHECK(bf_scan_data_file(a, t, f, &u->columns, &reader, &err), &err);
	for (uint64 first = 0;; first += (uint64) batch->n_rows)
	{
		CHECK_FOR_INTERRUPTS();
		BIFANG_CHECK(reader->next(reader, &batch, &err), &err);
		if (batch == NULL)
			break;
		for (int32 i = 0; i < u->columns.n_fields; i++)
			note_values(&batch->cols[i], batch->n_rows, first, &filled[i]);
	}
	bifang_arena_free(a);
	return filled;
}

void
bifang_unbound_check(BifangUnbound *u, int32 file, int64 row)
{
	if (u->filled[file] == NULL)
		u->filled[file] = read_file(u, &u->index->lake->plan->files[file]);
	for (int32 i = 0; i < u->columns.n_fields; i++)
		if (bf_rows_has(&u->filled[file][i], (uint64) row))
			ereport(
				ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot replace a row of foreign table \"%s\"",
						get_rel_name(u->index->relid)),
				 errdetail("It lacks column \"%s\" of the lake table, whose values would be lost.",
						   bifang_shown(u->columns.schema->fields[u->columns.fields[i]].name)),
				 errhint("Add the column with ALTER FOREIGN TABLE, or import the table again.")));
}
