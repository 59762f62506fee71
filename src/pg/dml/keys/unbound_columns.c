/*
 * pg/dml/keys/unbound_columns.c: values that an upsert would erase because its foreign table lacks
 * their column.
 *
 * Another engine can add a column and fill it at any time. An upsert replaces the whole row, so it
 * is refused for a row that has a value there. So is a row of the log, which another foreign table
 * may have written. The columns are read once for each file and statement.
 */
#include "pg/dml/keys/internal.h"

#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/table/columns.h"
#include "pg/catalog/rows/rows.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "read/filter/rows.h"
#include "read/reader.h"
#include "scan/data_file.h"

/* So many entries of a ledger are read together. */
#define WINDOW_ROWS 4096

struct BifangUnbound
{
	const BifangBinding *to; /* borrowed, as is the index */
	const BifangKeyIndex *index;
	BfProjection columns;
	BfArena *arena;
	BfMap parts; /* Part * by file or window */
};

typedef struct Part
{
	int64 end;		/* the rows from here on were not there to be read */
	BfRows *filled; /* for each column, the rows with a value */
} Part;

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
		if (!is_bound(to, i, schema->fields[i].id) && !bf_ice_is_retired(&schema->fields[i]))
			fields[n++] = i;
	if (n == 0)
		return NULL;
	u = BIFANG_NEW(BifangUnbound, .to = to, .index = x, .columns = {schema, fields, n, false},
				   .arena =
					   bifang_arena(CurrentMemoryContext, "unbound values", BIFANG_ARENA_MAX_SCAN));
	bf_map_init(&u->parts, u->arena, 0);
	return u;
}

static BfStatus
note_values(const BfBatch *batch, int32_t column, bool by_entry, int64_t first, BfRows *out,
			BfError *err)
{
	BfValue value;

	for (int32_t row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		if (bf_vector_get(&batch->cols[column], row, &value))
			BF_TRY(bf_rows_add(out, (uint64_t) (by_entry ? batch->entry[row] : first + row), err));
	return BF_OK;
}

/* Finds the rows that have a value. *out gets a set for each column, in `a`. Rows are named by
 * their entries, or else by their positions. A reader that is NULL has no rows. */
static BfStatus
rows_with_values(BfArena *a, BfReader *reader, int32_t n_columns, bool by_entry, BfRows **out,
				 BfError *err)
{
	const BfBatch *batch;

	BF_NEW(a, *out, n_columns, err);
	for (int32_t i = 0; i < n_columns; i++)
		bf_rows_init(&(*out)[i], a);
	for (int64_t first = 0; reader != NULL; first += batch->n_rows)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			break;
		for (int32_t i = 0; i < n_columns; i++)
			BF_TRY(note_values(batch, i, by_entry, first, &(*out)[i], err));
	}
	return BF_OK;
}

static Part *
read_part(BifangUnbound *u, const BifangKeyPlace *p, const BfIceTable *t, Snapshot snap)
{
	const BifangKeyIndex *x = u->index;
	const int64 first = p->row - p->row % WINDOW_ROWS;
	const BfRangeSet others = {
		2, (BfRange[]){{-1, first - 1}, {first + WINDOW_ROWS, PG_INT64_MAX - 1}}};
	const BifangLedger *l = p->file < 0 ? bifang_catalog_ledger(p->source.key, snap) : NULL;
	BfArena *a = bifang_arena(CurrentMemoryContext, "unbound columns", BIFANG_ARENA_MAX_SCAN);
	Part *part = MemoryContextAlloc(GetMemoryChunkContext(u), sizeof *part);
	BfRangeSet entries;
	BfReader *reader = NULL;

	part->end = p->file >= 0 ? PG_INT64_MAX : l != NULL ? l->end_entry : 0;
	u->columns.want_entry = p->file < 0;
	if (p->file >= 0)
	{
		bifang_check_file_access(x->relid, t, &x->lake->plan->files[p->file]);
		BIFANG_CALL(bf_scan_data_file, a, t, &x->lake->plan->files[p->file], &u->columns, &reader);
	}
	else if (l != NULL && (entries = bifang_ledger_entries(a, l, &others)).n > 0)
		BIFANG_CALL(bifang_ledger_rows, a, x->relid, t, l, snap, &entries, &u->columns, &reader);
	BIFANG_CALL(rows_with_values, u->arena, reader, u->columns.n_fields, p->file < 0,
				&part->filled);
	bifang_arena_free(a);
	return part;
}

/* A row that even the latest snapshot lacks is still in another statement's buffer. */
void
bifang_unbound_check(BifangUnbound *u, const BifangKeyPlace *p)
{
	const int64 key[] = {p->source.key, p->file < 0 ? p->row / WINDOW_ROWS : -1 - p->file};
	const Part *part;
	int64_t *known;

	BIFANG_CALL(bf_map_put, &u->parts, key, sizeof key, bf_map_hash(&u->parts, key, sizeof key), 0,
				&known);
	part = *known != 0 ? (const Part *) (intptr_t) *known
					   : read_part(u, p, u->index->lake->table, u->index->snap);
	if (p->row >= part->end)
	{
		Snapshot latest = RegisterSnapshot(GetLatestSnapshot());
		const BfIceTable *t = bifang_binding_check_newest(u->to);

		/* A column whose type has changed would seem to be empty. */
		if (t->schema->schema_id != u->columns.schema->schema_id)
			bifang_rows_refuse();
		part = read_part(u, p, t, latest);
		UnregisterSnapshot(latest);
	}
	*known = (intptr_t) part;
	for (int32 i = 0; i < u->columns.n_fields; i++)
		if (p->row >= part->end || bf_rows_has(&part->filled[i], (uint64) p->row))
			ereport(
				ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot replace a row of foreign table \"%s\"",
						get_rel_name(u->index->relid)),
				 errdetail("It lacks column \"%s\" of the lake table, whose values would be lost.",
						   bifang_shown(u->columns.schema->fields[u->columns.fields[i]].name)),
				 errhint("Add the column with ALTER FOREIGN TABLE, or import the table again.")));
}
