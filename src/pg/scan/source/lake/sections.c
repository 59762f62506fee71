/*
 * pg/scan/source/lake/sections.c: a data file as runs of its row groups.
 *
 * That pays at the edge of a window, and while rows of the file are being deleted.
 */
#include "pg/scan/source/lake/internal.h"

#include "base/map.h"
#include "exec/read/parquet_reader.h"
#include "pg/catalog/cache.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/unit.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/pred.h"

#define BLOCK_ROWS 16384

/* For each row group, those of the conditions that all its rows fulfil. */
static uint32 *
matches_of(BifangScan *s, BfArena *a, const BfIceDataFile *f, BfParquetFile *file,
		   uint32 conditions)
{
	const BfConstants constants = {f->n_constants, f->constant_ids, f->constants};
	const BfProjection none = {.schema = s->cols.schema};
	const int32 n = bf_parquet_n_row_groups(file);
	uint32 *matches = palloc0((Size) n * sizeof *matches);
	bool *may_miss = palloc((Size) n * sizeof *may_miss);
	BfError err = {0};

	for (int i = 0; i < BF_ICE_MISSES_MAX; i++)
	{
		BfRowFilter misses = {.prune = s->pred.prune};

		if ((conditions >> i & 1) == 0)
			continue;
		BIFANG_CHECK(bf_scan_pred_below(a, s->work->misses[i], s->work->schema->n_fields,
										&misses.pred, &err),
					 &err);
		BIFANG_CHECK(bf_exec_parquet_allows(a, file, &none, &constants, &misses, may_miss, &err),
					 &err);
		for (int32 g = 0; g < n; g++)
			matches[g] |= (uint32) !may_miss[g] << i;
	}
	return matches;
}

static void
digest_deletes(const BfRows *gone, int64 first, BfScanUnit *section)
{
	uint64 bits[BLOCK_ROWS / 64];

	section->deleted[0] = 0;
	section->deleted[1] = 1;
	if (bf_rows_from(gone, (uint64) first) == bf_rows_from(gone, (uint64) (first + section->rows)))
		return;
	for (int64 at = 0; at < section->rows; at += BLOCK_ROWS)
	{
		memset(bits, 0xff, sizeof bits);
		bf_rows_clear(gone, (uint64) (first + at), (int32) Min(BLOCK_ROWS, section->rows - at),
					  bits);
		for (int i = 0; i < (int) lengthof(section->deleted); i++)
			section->deleted[i] = bf_hash(section->deleted[i], bits, sizeof bits);
	}
}

/* Neighbours that gain nothing by being apart stay together. */
static List *
add_section(List *sections, const BfScanUnit *next, const BfScanUnit *whole, bool is_changing)
{
	BfScanUnit *last = sections != NIL ? llast(sections) : NULL;

	if (last == NULL || is_changing || last->matches != whole->matches ||
		next->matches != whole->matches)
		return lappend(sections, memcpy(palloc(sizeof *next), next, sizeof *next));
	last->n_groups += next->n_groups;
	last->rows += next->rows;
	return sections;
}

static List *
sections_of(BfParquetFile *file, const BfScanUnit *u, const uint32 *matches, int64 rows_min,
			bool is_changing)
{
	int64 left = bf_parquet_n_rows(file);
	List *sections = NIL;
	BfScanUnit next = *u;

	for (int32 g = 0; g < bf_parquet_n_row_groups(file); g++)
	{
		if (next.n_groups++ == 0)
		{
			next.first_group = g;
			next.rows = 0;
			next.matches = PG_UINT32_MAX;
		}
		next.matches &= u->matches | matches[g];
		next.rows += bf_parquet_row_group_rows(file, g);
		left -= bf_parquet_row_group_rows(file, g);
		if (g + 1 < bf_parquet_n_row_groups(file) && (next.rows < rows_min || left < rows_min))
			continue;
		sections = add_section(sections, &next, u, is_changing);
		next.n_groups = 0;
	}
	return list_length(sections) > 1 ? sections : NIL;
}

List *
bifang_lake_sections(BifangScan *s, const BfScanUnit *u, uint32 conditions, int64 rows_min)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const bool is_changing =
		bifang_taken_touches(lake->taken, bifang_source_of_file(lake->point.table, u->path));
	BfParquetFile *file;
	List *sections;
	BfRows gone;
	BfArena *a;
	ListCell *lc;
	BfError err = {0};

	if (u->file->format != BF_ICE_FORMAT_PARQUET || (conditions == 0 && !is_changing))
		return NIL;
	bifang_check_file_access(s->relid, lake->point.table, u->file);
	a = bifang_arena(CurrentMemoryContext, "sections", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CHECK(bf_footer_open(bifang_footer_cache(), a, bifang_unit_file(s->work, u),
								&s->count.io, &file, &err),
				 &err);
	sections =
		sections_of(file, u, matches_of(s, a, u->file, file, conditions), rows_min, is_changing);
	if (sections != NIL)
		gone = bifang_lake_deleted_rows(s, a, u);
	foreach (lc, sections)
	{
		BfScanUnit *section = lfirst(lc);

		section->bytes = (int64) ((double) u->bytes * (double) section->rows / (double) u->rows);
		digest_deletes(&gone, bf_parquet_row_group_first_row(file, section->first_group), section);
	}
	bifang_arena_free(a);
	return sections;
}
