/*
 * pg/dml/change/variant_types.c: see variant_types.h.
 *
 * The variants of a file are read again with their types, a window of rows at a time. The first
 * rows that the statement finds in a window are read alone. After them the whole window is read
 * once, in whatever order the statement finds the others.
 */
#include "pg/dml/change/variant_types.h"

#include "access/sysattr.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "base/map.h"
#include "parquet/variant_text.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/point.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/data_file.h"

#define WINDOW_ROWS 8192
#define LONE_ROWS 2

struct BifangVariantGuard
{
	MemoryContext cxt;
	BfArena *arena;
	const BifangBinding *to; /* borrowed */
	Snapshot snap;
	BfSchema schema;
	BfProjection columns;	/* those with variants that are not assigned */
	const BifangLake *lake; /* NULL before the first row of a data file */
	BfMap files;			/* the key of a source -> its place in the lake's plan */
	/* A file's place and a window's number -> for each row 1 + the first column with a tagged
	 * value, or 0, as int16; NULL if no row has one. Before the window is read, -1 - the rows that
	 * were read alone. */
	BfMap windows;
};

BifangVariantGuard *
bifang_variant_guard_new(const BifangBinding *to, const Bitmapset *assigned, Snapshot snap)
{
	int32 *fields = palloc(sizeof *fields * (Size) to->n_cols);
	BifangVariantGuard *g;
	BfError err = {0};
	int32 n = 0;

	for (int32 i = 0; i < to->n_cols; i++)
		if (bf_fields_have_variant(to->cols[i].field, 1) &&
			!bms_is_member(to->cols[i].attnum - FirstLowInvalidHeapAttributeNumber, assigned))
			fields[n++] = i;
	if (n == 0)
		return NULL;
	g = palloc(sizeof *g);
	*g = (BifangVariantGuard){
		.cxt = CurrentMemoryContext,
		.arena = bifang_arena(CurrentMemoryContext, "variant types", BIFANG_ARENA_MAX_SCAN),
		.to = to,
		.snap = snap,
		.schema = *to->target.schema,
		.columns = {&g->schema, fields, n, false}};
	BIFANG_CHECK(bf_variant_keep_types(g->arena, &g->schema.fields, g->schema.n_fields, &err),
				 &err);
	bf_map_init(&g->files, g->arena, 0);
	bf_map_init(&g->windows, g->arena, 0);
	return g;
}

static void
list_files(BifangVariantGuard *g)
{
	const BifangTable *t = &g->to->table;
	BfError err = {0};
	int64_t *ignored;

	g->lake = bifang_lake_open(g->cxt, t->ice->location.store,
							   bifang_metadata_path(&t->options, g->snap));
	for (int32 i = 0; i < g->lake->plan->n_files; i++)
		BIFANG_CHECK(bf_map_put_number(
						 &g->files,
						 bifang_source_of_file(g->lake->table, g->lake->plan->files[i].path).key, i,
						 &ignored, &err),
					 &err);
}

static int16
first_tagged(const BifangVariantGuard *g, const BfBatch *b, int32 row)
{
	for (int32 i = 0; i < g->columns.n_fields; i++)
		if (bf_variant_has_tags(&g->schema.fields[g->columns.fields[i]], &b->cols[i], row))
			return (int16) (i + 1);
	return 0;
}

static int16 *
read_rows(const BifangVariantGuard *g, const BfIceDataFile *f, int64 first, int32 n)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "variants", BIFANG_ARENA_MAX_SCAN);
	const BfRangeSet rows = {1, &(BfRange){first, first + n - 1}};
	const BfRowFilter filter = {.rows = &rows};
	int16 *tagged = NULL;
	const BfBatch *b;
	BfReader *reader;
	BfError err = {0};

	bifang_check_file_access(g->to->table.options.relid, g->lake->table, f);
	BIFANG_CHECK(
		bf_scan_data_file_filtered(a, g->lake->table, f, &g->columns, &filter, &reader, &err),
		&err);
	for (;;)
	{
		CHECK_FOR_INTERRUPTS();
		BIFANG_CHECK(reader->next(reader, &b, &err), &err);
		/* Only Parquet numbers its rows, and no other format has variants that can be read. */
		if (b == NULL || b->first_row < 0)
			break;
		for (int32 row = bf_batch_next(b, 0); row >= 0; row = bf_batch_next(b, row + 1))
		{
			const int64 at = b->first_row + row - first;
			const int16 column = first_tagged(g, b, row);

			if (column == 0 || at < 0 || at >= n)
				continue;
			if (tagged == NULL)
				tagged = MemoryContextAllocZero(g->cxt, sizeof *tagged * (Size) n);
			tagged[at] = column;
		}
	}
	bifang_arena_free(a);
	return tagged;
}

BIFANG_NORETURN static void
refuse(const BifangVariantGuard *g, int16 column)
{
	ereport(
		ERROR,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg("cannot update a row of foreign table \"%s\"",
				get_rel_name(g->to->table.options.relid)),
		 errdetail("A variant in its column \"%s\" has a value of a type that jsonb lacks, such "
				   "as a date or a float, and would lose that type.",
				   g->to->cols[g->columns.fields[column - 1]].name),
		 errhint("To store the value as jsonb shows it, assign the column to itself in SET.")));
}

void
bifang_variant_guard_check(BifangVariantGuard *g, BifangSource source, int64 row)
{
	const int64_t *file;
	const int16 *tagged;
	int64_t *window;
	BfError err = {0};

	if (g == NULL || source.file == NULL)
		return;
	if (g->lake == NULL)
		list_files(g);
	file = bf_map_find_number(&g->files, source.key);
	if (file == NULL)
		elog(ERROR, "data file \"%s\" is not in the statement's snapshot", source.file);
	BIFANG_CHECK(bf_map_put_number(&g->windows, *file << 32 | row / WINDOW_ROWS, -1, &window, &err),
				 &err);
	if (*window < 0 && *window >= -LONE_ROWS)
	{
		--*window;
		tagged = read_rows(g, &g->lake->plan->files[*file], row, 1);
		if (tagged != NULL)
			refuse(g, *tagged);
		return;
	}
	if (*window < 0)
		*window = (intptr_t) read_rows(g, &g->lake->plan->files[*file], row - row % WINDOW_ROWS,
									   WINDOW_ROWS);
	tagged = (const int16 *) (intptr_t) *window;
	if (tagged != NULL && tagged[row % WINDOW_ROWS] != 0)
		refuse(g, tagged[row % WINDOW_ROWS]);
}
