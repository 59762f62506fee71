/*
 * pg/dml/change/kept_values.c: see kept_values.h.
 */
#include "pg/dml/change/kept_values.h"

#include "access/sysattr.h"
#include "utils/lsyscache.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/point.h"
#include "pg/dml/change/spelling.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/variant_tags.h"

struct BifangKeptValues
{
	MemoryContext cxt;
	BfArena *arena;
	const BifangBinding *to; /* borrowed */
	Snapshot snap;
	BfVariantTags tags;		  /* of the columns with variants that are not assigned */
	BifangSpelling *spelling; /* of the other columns that are not assigned; may be NULL */
	const BifangLake *lake;	  /* NULL before the first row of a data file */
	BfMap files;			  /* the key of a source -> its place in the lake's plan */
	bool *may_read;			  /* by that place: access to the file has been checked */
	bool checks_all;		  /* the table is written again, and deleted rows are refused too */
};

BifangKeptValues *
bifang_kept_values_new(const BifangBinding *to, const Bitmapset *assigned, Snapshot snap)
{
	int32 *fields = palloc(sizeof *fields * (Size) to->n_cols);
	BifangSpelling *spelling = bifang_spelling_new(to, assigned);
	BifangKeptValues *g;
	int32 n = 0;

	for (int32 i = 0; i < to->n_cols; i++)
		if (bf_fields_have_variant(to->cols[i].field, 1) &&
			!bms_is_member(to->cols[i].attnum - FirstLowInvalidHeapAttributeNumber, assigned))
			fields[n++] = i;
	if (n == 0 && spelling == NULL)
		return NULL;
	g = BIFANG_NEW(BifangKeptValues, .cxt = CurrentMemoryContext,
				   .arena =
					   bifang_arena(CurrentMemoryContext, "kept values", BIFANG_ARENA_MAX_SCAN),
				   .to = to, .snap = snap, .spelling = spelling);
	BIFANG_CALL(bf_variant_tags_init, &g->tags, g->arena, to->target.schema, fields, n);
	bf_map_init(&g->files, g->arena, 0);
	return g;
}

static void
list_files(BifangKeptValues *g)
{
	const BifangTable *t = &g->to->table;
	int64_t *ignored;

	g->lake = bifang_lake_open(g->cxt, t->ice->location.store,
							   bifang_metadata_path(&t->options, g->snap));
	g->may_read =
		MemoryContextAllocZero(g->cxt, sizeof *g->may_read * (Size) g->lake->plan->n_files);
	for (int32 i = 0; i < g->lake->plan->n_files; i++)
		BIFANG_CALL(bf_map_put_number, &g->files,
					bifang_source_of_file(g->lake->table, g->lake->plan->files[i].path).key, i,
					&ignored);
}

BIFANG_NORETURN static void
refuse(const BifangKeptValues *g, const char *why)
{
	ereport(
		ERROR,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg(g->checks_all ? "cannot write the rows of foreign table \"%s\" again"
							  : "cannot update a row of foreign table \"%s\"",
				get_rel_name(g->to->table.options.relid)),
		 errdetail_internal("%s", why),
		 errhint("To store the value as PostgreSQL shows it, assign the column to itself in %s.",
				 g->checks_all ? "an UPDATE, and then call bifang.optimize() with rewrite => 'all'"
							   : "SET")));
}

void
bifang_kept_values_check(BifangKeptValues *g, BifangSource source, int64 row)
{
	const int64_t *file;
	const BfIceDataFile *f;
	int32 field = -1;

	if (g == NULL || source.file == NULL)
		return;
	if (g->lake == NULL)
		list_files(g);
	file = bf_map_find_number(&g->files, source.key);
	if (file == NULL)
		elog(ERROR, "data file \"%s\" is not in the statement's snapshot", source.file);
	f = &g->lake->plan->files[*file];
	if (!g->may_read[*file])
		bifang_check_file_access(g->to->table.options.relid, g->lake->table, f);
	g->may_read[*file] = true;
	if (g->tags.columns.n_fields > 0)
		BIFANG_CALL(bf_variant_tags_find, &g->tags, g->lake->table, f, (int32) *file, row, &field);
	if (field >= 0)
		refuse(g, psprintf("A variant in its column \"%s\" has a value of a type that jsonb lacks, "
						   "such as a date or a float, and would lose that type.",
						   g->to->cols[field].name));
	field = g->spelling != NULL ? bifang_spelling_find(g->spelling, g->lake->table, f, row) : -1;
	if (field >= 0)
		refuse(g, psprintf("Its column \"%s\" has another engine's string, which would get another "
						   "spelling. A column of the type text keeps every string.",
						   g->to->cols[field].name));
}

void
bifang_kept_values_check_all(BifangKeptValues *g)
{
	if (g == NULL)
		return;
	g->checks_all = true;
	list_files(g);
	for (int32 i = 0; i < g->lake->plan->n_files; i++)
	{
		const BfIceDataFile *f = &g->lake->plan->files[i];
		const BifangSource source = bifang_source_of_file(g->lake->table, f->path);

		for (int64 row = 0; !f->logical && row < f->record_count; row++)
			bifang_kept_values_check(g, source, row);
	}
}
