/*
 * pg/scan/source/lake/cache_key.c: the aggregate cache's keys for data files, their sections, and
 * the sections of ledgers.
 *
 * Two keys are equal only if two scans get the same rows.
 */
#include "pg/scan/source/lake/internal.h"

#include "read/format/formats.h"

#include "lake/write/file_names.h"
#include "manifest/pred.h"
#include "pg/catalog/log/segment_cache.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/unit.h"
#include "pg/scan/source/origins.h"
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

/* Does the query read a column that tells where a row is? */
static bool
shows_places(const BifangScan *s)
{
	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
		if (c->kind == BIFANG_FROM_META)
			return true;
	return s->slice.ctids != NULL;
}

/* The key outlives an offload and a flush, unless the query can tell where the rows are. */
static void
identify_by_digest(const BifangScan *s, const BfScanUnit *u, StringInfo key)
{
	appendBinaryStringInfo(key, (const char *) u->digest, sizeof u->digest);
	if (shows_places(s))
		appendStringInfoString(key, u->path);
}

/* Notes the conditions on ranges that all rows of a section fulfil, as far as the column cache has
 * their bounds. That is how a moving time window finds the section again. */
static void
find_windows(const BifangScan *s, BfArena *a, const BfScanLedger *l, BfScanUnit *sections, int32 n)
{
	const BfSchema *schema = s->work->schema;
	const BfColumnCache columns = bifang_ledger_columns(l);

	for (int bit = 0; columns.pages.cache != NULL && bit < BF_ICE_MISSES_MAX; bit++)
	{
		const BfPred *misses;

		if (s->work->misses[bit] == NULL || !bf_pred_has_range(s->work->misses[bit]) ||
			(s->pred.prune & BF_PRUNE_ROW_GROUP) == 0)
			continue;
		BIFANG_CALL(bf_scan_pred_below, a, s->work->misses[bit], schema->n_fields, &misses);
		for (BfScanUnit *u = sections; misses != NULL && u < sections + n && u->is_ledger_section;
			 u++)
		{
			const BfRange span = {u->ranges.ranges[0].first,
								  u->ranges.ranges[u->ranges.n - 1].last};

			if (!BIFANG_RESULT(bool, bf_column_cache_may_match, a, &columns, span, schema, misses))
				u->matches |= (uint32) 1 << bit;
		}
	}
}

/* Completes the first sections of `all`, which know only their entries so far. */
static void
describe_sections(const BifangScan *s, BfArena *a, const BfScanLedger *l, BfScanUnit *all, int32 n)
{
	const BifangCacheKey identity = bifang_ledger_identity(l->id, l->created_at);

	for (BfScanUnit *u = all; u < all + n && u->is_ledger_section; u++)
		for (int i = 0; i < 2; i++)
			u->digest[i] ^= identity.words[i];
	find_windows(s, a, l, all, n);
}

/* The sections are in the current memory context. Look-ups read less than one of them, a load is
 * data files by another name, and another server's ledgers have no identity here. */
static List *
ledger_sections(BifangScan *s, const BfScanUnit *u)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfScanLedger *l = bf_scan_pins_ledger(s->work->pins, u->ledger_id);
	List *sections = NIL;
	BfScanUnit *all;
	BfRows deleted;
	BfArena *a;
	int32 n;

	if (l->committed < BF_LEDGER_SECTION_ENTRIES || u->part != NULL || lake->by_key ||
		bifang_scan_by_key(s) || bf_is_load_file(u->path) || lake->served != NULL)
		return NIL;
	a = bifang_arena(CurrentMemoryContext, "sections", BIFANG_ARENA_MAX_SCAN);
	deleted = bifang_rows_of_deletes(a, bifang_taken_of_ledger(lake->taken, l->id));
	BIFANG_CALL(bf_scan_ledger_sections, a, u, l->committed,
				l->place == BF_SCAN_IN_FILE && l->committed == l->end, &deleted, &all, &n);
	if (n > 0)
		describe_sections(s, a, l, all, n);
	for (int32 i = 0; i < n; i++)
		sections = lappend(sections, &all[i]);
	return sections;
}

bool
bifang_lake_is_changing(BifangScan *s, const BfScanUnit *u)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);

	if (u->file == NULL)
		return u->has_deleted_entries;
	return bifang_taken_touches(lake->taken, bifang_source_of_file(lake->point.table, u->path));
}

bool
bifang_lake_identify_unit(BifangScan *s, const BfScanUnit *u, StringInfo key)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfDeletes *pending;
	BfBuffer *bytes;
	BfArena *a;
	BfRows gone;
	uint64_t digest[2];

	if (u->file == NULL && key != NULL)
		identify_by_digest(s, u, key);
	if (u->file == NULL || u->tier != BF_SCAN_PARQUET || u->part != NULL || u->ranges.n > 0)
		return u->is_ledger_section;
	if (key == NULL)
		return true;
	bifang_check_file_access(s->relid, lake->point.table, u->file);
	a = bifang_arena(CurrentMemoryContext, "cache key", BIFANG_ARENA_MAX_SCAN);
	bytes = BIFANG_RESULT(BfBuffer *, bf_buffer_new, a, MaxAllocSize / 2);
	BIFANG_CALL(bf_scan_digest_of_unit, u, bytes, digest);
	appendBinaryStringInfo(key, (const char *) digest, sizeof digest);
	pending = u->n_groups == 0 ? bifang_taken_of_file(lake->taken, a, u->file, NULL) : NULL;
	if (pending != NULL)
	{
		gone = bifang_rows_of_deletes(a, pending);
		BIFANG_CALL(bf_rows_write, &gone, bytes);
	}
	if (bytes->len > 0)
		appendBinaryStringInfo(key, (const char *) bytes->data, (int) bytes->len);
	bifang_arena_free(a);
	return true;
}

static List *
file_sections(BifangScan *s, BfScanUnit *u, uint32 conditions, int64 rows_min)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfSectionRule rule = {
		s->cols.schema,	 s->work->schema->n_fields, s->pred.prune, conditions,
		s->work->misses, s->work->member_misses,	rows_min,	   bifang_lake_is_changing(s, u)};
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

List *
bifang_lake_sections(BifangScan *s, BfScanUnit *u, uint32 conditions, int64 rows_min)
{
	return u->ledger_id >= 0 ? ledger_sections(s, u) : file_sections(s, u, conditions, rows_min);
}

/* The ledger's row may be gone, so its committed end is unknown. No limit is needed, because the
 * column cache has only committed blocks. */
static BifangOrigin *
origin_in_ledger(const BifangScan *s, BfArena *a, BfFileOrigin *is)
{
	const BfScanLedger l = {
		.id = is->ledger_id, .created_at = is->ledger_created_at, .committed = PG_INT64_MAX};
	BifangOrigin *o = BIFANG_NEW(BifangOrigin,
								 {.ledger_id = l.id,
								  .ranges = {1, &is->entries},
								  .is_ledger_section = true,
								  .digest = {is->digest[0], is->digest[1]}},
								 is->rows);

	describe_sections(s, a, &l, &o->section, 1);
	return o;
}

/* The bounds of the former file are gone. Its rows fulfil at least the conditions that all rows of
 * the new one do. */
static BifangOrigin *
origin_in_file(const BfScanUnit *u, const BfFileOrigin *is)
{
	return BIFANG_NEW(
		BifangOrigin,
		{.ledger_id = -1, .digest = {is->digest[0], is->digest[1]}, .matches = u->matches},
		is->rows);
}

List *
bifang_lake_origins(BifangScan *s, const BfScanUnit *u)
{
	BfFileOrigin *stored;
	List *origins = NIL;
	BfArena *a;
	int32 n;

	if (u->file == NULL || u->n_groups > 0 || bf_ice_n_deletes(u->file) > 0 || shows_places(s))
		return NIL;
	n = bifang_origins_get(bifang_lake_work(s->work)->point.table, u->file, &stored);
	if (n == 0 || bifang_lake_is_changing(s, u))
		return NIL;
	a = bifang_arena(CurrentMemoryContext, "origins", BIFANG_ARENA_MAX_SCAN);
	for (int32 i = 0; i < n; i++)
		origins = lappend(origins, stored[i].ledger_id >= 0 ? origin_in_ledger(s, a, &stored[i])
															: origin_in_file(u, &stored[i]));
	bifang_arena_free(a);
	return origins;
}
