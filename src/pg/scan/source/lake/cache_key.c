/*
 * pg/scan/source/lake/cache_key.c: the aggregate cache's keys for data files and their sections.
 *
 * Two keys are equal only if two scans get the same rows.
 */
#include "pg/scan/source/lake/internal.h"

#include "pg/scan/read/state.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/sections.h"

static void
add_text(StringInfo key, const char *text)
{
	appendBinaryStringInfo(key, text, (int) strlen(text) + 1);
}

static void
add_value(StringInfo key, const BfValue *v)
{
	const BfStorage storage = v->is_null ? BF_STORE_NONE : bf_type_storage(v->type);

	appendStringInfo(key, "[%d %d %u ", v->type.kind, storage,
					 storage >= BF_STORE_VIEW ? v->v.view.len : 0);
	if (storage == BF_STORE_NESTED)
		for (uint32 i = 0; i < v->v.view.len; i++)
			add_value(key, &bf_value_children(v)[i]);
	else if (storage == BF_STORE_VIEW && v->v.view.len > 0)
		appendBinaryStringInfo(key, (const char *) v->v.view.ptr, (int) v->v.view.len);
	else if (storage != BF_STORE_VIEW)
		appendBinaryStringInfo(key, (const char *) &v->v, (int) bf_storage_size(storage));
}

/* The number of a schema comes again after a rollback. */
static void
add_field(StringInfo key, const BfField *f)
{
	appendStringInfo(key, "(%d %d %d %d %d %d %d %d %d %d ", f->id, f->type.kind, f->type.precision,
					 f->type.scale, f->type.length, f->required, f->mapped, f->n_aliases,
					 f->n_children, f->has_default);
	add_text(key, f->name != NULL ? f->name : "");
	for (int32 i = 0; i < f->n_aliases; i++)
		add_text(key, f->aliases[i]);
	for (int32 i = 0; i < f->n_children; i++)
		add_field(key, &f->children[i]);
	if (f->has_default)
		add_value(key, &f->initial_default);
}

void
bifang_lake_identify_columns(const BifangScan *s, StringInfo key)
{
	const BfIceTable *t = bifang_lake_work(s->work)->point.table;
	const BfStore *store = t->location.store;

	add_text(key, t->metadata->uuid);
	add_text(key, store != NULL && store->config.principal != NULL ? store->config.principal : "");
	for (int32 i = 0; i < s->cols.n_vectors; i++)
		add_field(key, &s->cols.schema->fields[s->cols.numbers[i]]);
}

static void
add_pending_deletes(BifangScan *s, const BfIceDataFile *f, StringInfo key)
{
	BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfDeletes *deletes;
	BfBuffer *bytes;
	BfArena *a;
	BfRows gone;
	BfError err = {0};

	if (!bifang_taken_touches(lake->taken, bifang_source_of_file(lake->point.table, f->path)))
		return;
	a = bifang_arena(CurrentMemoryContext, "deleted rows", BIFANG_ARENA_MAX_SCAN);
	deletes = bifang_taken_of_file(lake->taken, a, f, NULL);
	if (deletes != NULL)
	{
		bf_rows_init(&gone, a);
		BIFANG_CHECK(bf_deletes_rows(deletes, &gone, &err), &err);
		BIFANG_CHECK(bf_buffer_new(a, MaxAllocSize / 2, &bytes, &err), &err);
		BIFANG_CHECK(bf_rows_write(&gone, bytes, &err), &err);
		appendBinaryStringInfo(key, (const char *) bytes->data, (int) bytes->len);
	}
	bifang_arena_free(a);
}

bool
bifang_lake_identify_unit(BifangScan *s, const BfScanUnit *u, StringInfo key)
{
	const BfIceDataFile *f = u->file;
	int32 first;

	if (f == NULL || u->tier != BF_SCAN_PARQUET || u->part != NULL || u->ranges.n > 0)
		return false;
	if (key == NULL)
		return true;
	bifang_check_file_access(s->relid, bifang_lake_work(s->work)->point.table, f);
	first = u->n_groups > 0 ? f->own.n + f->position.n : 0;
	add_text(key, f->path);
	appendStringInfo(key, "%d %d %lld %lld %lld %lld %lld %d %d ", u->first_group, u->n_groups,
					 (long long) f->file_size, (long long) f->record_count,
					 (long long) f->snapshot_id, (long long) f->sequence_number,
					 (long long) f->first_row_id, f->spec_id, bf_ice_n_deletes(f) - first);
	for (int32 i = first; i < bf_ice_n_deletes(f); i++)
	{
		const BfIceDeleteFile *d = bf_ice_delete(f, i);

		add_text(key, d->path);
		appendStringInfo(key, "%lld %lld %lld ", (long long) d->file_size,
						 (long long) d->sequence_number, (long long) d->vector_offset);
	}
	if (u->n_groups > 0)
		appendBinaryStringInfo(key, (const char *) u->deleted, sizeof u->deleted);
	else
		add_pending_deletes(s, f, key);
	return true;
}

List *
bifang_lake_sections(BifangScan *s, const BfScanUnit *u, uint32 conditions, int64 rows_min)
{
	const BifangLakeWork *lake = bifang_lake_work(s->work);
	const BfSectionRule rule = {
		s->cols.schema,
		s->work->schema->n_fields,
		s->pred.prune,
		conditions,
		s->work->misses,
		rows_min,
		bifang_taken_touches(lake->taken, bifang_source_of_file(lake->point.table, u->path))};
	List *sections = NIL;
	BfError err = {0};
	BfOpenFile *file;
	BfScanUnit *all;
	BfArena *a;
	int32 n;

	if (bf_file_format_of(u->file)->row_groups == NULL || (conditions == 0 && !rule.is_changing))
		return NIL;
	bifang_check_file_access(s->relid, lake->point.table, u->file);
	a = bifang_arena(CurrentMemoryContext, "sections", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CHECK(bifang_unit_open(s->work, a, u, &s->count.io, &file, &err), &err);
	BIFANG_CHECK(bf_scan_sections(a, file, u, &rule, &all, &n, &err), &err);
	if (n > 0)
	{
		const BfRows deleted = bifang_lake_deleted_rows(s, a, u);

		bf_scan_sections_digest(all, n, &deleted);
	}
	for (int32 i = 0; i < n; i++)
		sections = lappend(sections, memcpy(palloc(sizeof *all), &all[i], sizeof *all));
	bifang_arena_free(a);
	return sections;
}
