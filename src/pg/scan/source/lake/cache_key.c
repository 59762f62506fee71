/*
 * pg/scan/source/lake/cache_key.c: the aggregate cache's keys for data files and their sections.
 *
 * Two keys are equal only if two scans get the same rows.
 */
#include "pg/scan/source/lake/internal.h"

#include "read/format/formats.h"

#include "pg/scan/read/state.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/cache_key.h"
#include "scan/sections.h"

void
bifang_lake_identify_columns(const BifangScan *s, StringInfo key)
{
	const BfProjection columns = {s->cols.schema, s->cols.numbers, s->cols.n_vectors};
	BfArena *a = bifang_arena(CurrentMemoryContext, "cache key", BIFANG_ARENA_MAX_SCAN);
	BfBuffer *bytes = BIFANG_RESULT(BfBuffer *, bf_buffer_new, a, MaxAllocSize / 2);

	BIFANG_CALL(bf_scan_key_of_columns, bifang_lake_work(s->work)->point.table, &columns, bytes);
	appendBinaryStringInfo(key, (const char *) bytes->data, (int) bytes->len);
	bifang_arena_free(a);
}

bool
bifang_lake_identify_unit(BifangScan *s, const BfScanUnit *u, StringInfo key)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfDeletes *pending;
	BfBuffer *bytes;
	BfArena *a;
	BfRows gone;

	if (u->file == NULL || u->tier != BF_SCAN_PARQUET || u->part != NULL || u->ranges.n > 0)
		return false;
	if (key == NULL)
		return true;
	bifang_check_file_access(s->relid, lake->point.table, u->file);
	a = bifang_arena(CurrentMemoryContext, "cache key", BIFANG_ARENA_MAX_SCAN);
	bytes = BIFANG_RESULT(BfBuffer *, bf_buffer_new, a, MaxAllocSize / 2);
	BIFANG_CALL(bf_scan_key_of_unit, u, bytes);
	pending = u->n_groups == 0 ? bifang_taken_of_file(lake->taken, a, u->file, NULL) : NULL;
	if (pending != NULL)
	{
		gone = bifang_rows_of_deletes(a, pending);
		BIFANG_CALL(bf_rows_write, &gone, bytes);
	}
	appendBinaryStringInfo(key, (const char *) bytes->data, (int) bytes->len);
	bifang_arena_free(a);
	return true;
}

List *
bifang_lake_sections(BifangScan *s, BfScanUnit *u, uint32 conditions, int64 rows_min)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfSectionRule rule = {
		s->cols.schema,
		s->work->schema->n_fields,
		s->pred.prune,
		conditions,
		s->work->misses,
		s->work->member_misses,
		rows_min,
		bifang_taken_touches(lake->taken, bifang_source_of_file(lake->point.table, u->path))};
	List *sections = NIL;
	BfOpenFile *file;
	BfScanUnit *all;
	BfArena *a;
	int32 n;

	if (bf_file_format_of(u->file)->row_groups == NULL || (conditions == 0 && !rule.is_changing))
		return NIL;
	bifang_check_file_access(s->relid, lake->point.table, u->file);
	a = bifang_arena(CurrentMemoryContext, "sections", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bifang_unit_open, s->work, a, u, &s->count.io, &file);
	BIFANG_CALL(bf_scan_sections, a, file, u, &rule, &all, &n);
	if (n > 0)
	{
		const BfRows deleted = bifang_lake_deleted_rows(s, a, u);

		bf_scan_sections_digest(all, n, &deleted);
	}
	for (int32 i = 0; i < n; i++)
		sections = lappend(sections, bifang_copy_bytes(&all[i], sizeof *all));
	bifang_arena_free(a);
	return sections;
}
