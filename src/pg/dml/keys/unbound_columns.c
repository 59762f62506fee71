/*
 * pg/dml/keys/unbound_columns.c: see unbound_columns.h.
 */
#include "pg/dml/keys/unbound_columns.h"

#include "utils/lsyscache.h"

#include "base/map.h"
#include "exec/filter/filled.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "scan/data_file.h"

/* So many entries of a ledger are read together. */
#define WINDOW_ROWS 4096

struct BifangUnbound
{
	const BifangKeyIndex *index; /* borrowed */
	BfProjection columns;
	BfArena *arena;
	BfMap filled; /* BfRows * by file or window: for each column, the rows with a value */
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
		.arena = bifang_arena(CurrentMemoryContext, "unbound values", BIFANG_ARENA_MAX_SCAN)};
	bf_map_init(&u->filled, u->arena, 0);
	return u;
}

/* Returns NULL for entries that the index's snapshot lacks, which are the statement's own. */
static BfReader *
open_rows(BifangUnbound *u, BfArena *a, const BifangKeyPlace *p)
{
	const BifangKeyIndex *x = u->index;
	const int64 first = p->row - p->row % WINDOW_ROWS;
	const BfRangeSet others = {
		2, (BfRange[]){{-1, first - 1}, {first + WINDOW_ROWS, PG_INT64_MAX - 1}}};
	const BifangLedger *l = p->file < 0 ? bifang_catalog_ledger(p->source.key, x->snap) : NULL;
	BfRangeSet *entries = palloc0(sizeof *entries);
	BfReader *reader = NULL;
	BfError err = {0};

	u->columns.want_entry = p->file < 0;
	if (p->file >= 0)
	{
		bifang_check_file_access(x->relid, x->lake->table, &x->lake->plan->files[p->file]);
		BIFANG_CHECK(bf_scan_data_file(a, x->lake->table, &x->lake->plan->files[p->file],
									   &u->columns, &reader, &err),
					 &err);
	}
	else if (l != NULL && (*entries = bifang_ledger_entries(a, l, &others)).n > 0)
		BIFANG_CHECK(bifang_ledger_rows(a, x->relid, x->lake->table, l, x->snap, entries,
										&u->columns, &reader, &err),
					 &err);
	return reader;
}

static BfRows *
read_filled(BifangUnbound *u, const BifangKeyPlace *p)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "unbound columns", BIFANG_ARENA_MAX_SCAN);
	BfReader *reader = open_rows(u, a, p);
	BfRows *filled = NULL;
	BfError err = {0};

	BIFANG_CHECK(
		bf_rows_with_values(u->arena, reader, u->columns.n_fields, p->file < 0, &filled, &err),
		&err);
	bifang_arena_free(a);
	return filled;
}

void
bifang_unbound_refuse(const BifangUnbound *u, int32 column)
{
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot replace a row of foreign table \"%s\"", get_rel_name(u->index->relid)),
			 errdetail("It lacks column \"%s\" of the lake table, whose values would be lost.",
					   bifang_shown(u->columns.schema->fields[u->columns.fields[column]].name)),
			 errhint("Add the column with ALTER FOREIGN TABLE, or import the table again.")));
}

void
bifang_unbound_check(BifangUnbound *u, const BifangKeyPlace *p)
{
	const int64 part[] = {p->source.key, p->file < 0 ? p->row / WINDOW_ROWS : -1 - p->file};
	int64_t *filled;
	BfError err = {0};

	BIFANG_CHECK(bf_map_put(&u->filled, part, sizeof part,
							bf_map_hash(&u->filled, part, sizeof part), 0, &filled, &err),
				 &err);
	if (*filled == 0)
		*filled = (intptr_t) read_filled(u, p);
	for (int32 i = 0; i < u->columns.n_fields; i++)
		if (bf_rows_has((const BfRows *) (intptr_t) *filled + i, (uint64) p->row))
			bifang_unbound_refuse(u, i);
}
