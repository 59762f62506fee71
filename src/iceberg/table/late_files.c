/*
 * iceberg/table/late_files.c: see late_files.h.
 *
 * Field ids only grow. So a file is older than a replacing field if it has no field from that id
 * upward, but has values in a field that the table has given up.
 */
#include "iceberg/table/late_files.h"

#include "iceberg/table/columns.h"
#include "iceberg/table/internal.h"
#include "parquet/parquet.h"

typedef struct Search
{
	BfArena *entries; /* is reset for each entry of a manifest */
	const BfIceTable *table;
	const BfSchema *schema;
	int32_t replacing_id;
	bool is_found;
} Search;

static const BfField *
find_field(const BfField *fields, int32_t n, int32_t id)
{
	const BfField *found = NULL;

	for (const BfField *f = fields; found == NULL && f < fields + n; f++)
		found = f->id == id			? f
				: f->n_children > 0 ? find_field(f->children, f->n_children, id)
									: NULL;
	return found;
}

/* Writers go on filling a retired column, with NULLs. `if_uncounted` is the answer for such a
 * column whose NULLs the metrics do not count. */
static bool
is_given_up(const Search *s, const BfIceFile *file, int32_t id, bool if_uncounted)
{
	const BfField *f = find_field(s->schema->fields, s->schema->n_fields, id);

	if (f == NULL || !bf_ice_is_retired(f))
		return f == NULL;
	for (int32_t i = 0; i < file->metrics.n_null_counts; i++)
		if (file->metrics.null_counts[i].field_id == id)
			return file->metrics.null_counts[i].count < file->record_count;
	return if_uncounted;
}

static bool
has_new_field(const Search *s, const BfIceCount *counts, int32_t n)
{
	return n > 0 && counts[n - 1].field_id >= s->replacing_id;
}

static bool
is_late_by(const Search *s, const BfIceFile *file, const BfIceCount *counts, int32_t n)
{
	if (has_new_field(s, counts, n))
		return false;
	for (int32_t i = 0; i < n; i++)
		if (is_given_up(s, file, counts[i].field_id, false))
			return true;
	return false;
}

/* A writer may leave any column out of the metrics, but not out of the file's own schema. */
static BfStatus
search_footer(Search *s, const BfIceFile *file, BfError *err)
{
	bool has_new = false, has_old = false;
	const BfSchema *schema;
	BfParquetFile *parquet;
	BfSource *source;
	const char *path;

	BF_TRY(bf_location_resolve(s->entries, &s->table->location, file->path, &path, err));
	BF_TRY(bf_source_open_file(s->entries, bf_ice_file(s->table, path, file->file_size), NULL,
							   &source, err));
	BF_TRY(bf_parquet_open(s->entries, source, NULL, &parquet, err));
	schema = bf_parquet_schema(parquet);
	for (const BfField *f = schema->fields; f < schema->fields + schema->n_fields; f++)
	{
		has_new |= f->id >= s->replacing_id;
		has_old |= f->id > 0 && is_given_up(s, file, f->id, true);
	}
	s->is_found = has_old && !has_new;
	bf_source_close(source);
	return BF_OK;
}

static BfStatus
visit_file(void *arg, const BfIceFile *file, BfError *err)
{
	const BfIceFileMetrics *m = &file->metrics;
	Search *s = arg;

	if (file->status == BF_ICE_ADDED)
		s->is_found |= is_late_by(s, file, m->sizes, m->n_sizes) ||
					   is_late_by(s, file, m->value_counts, m->n_value_counts) ||
					   is_late_by(s, file, m->null_counts, m->n_null_counts);
	if (file->status == BF_ICE_ADDED && !s->is_found && strcmp(file->format, "PARQUET") == 0 &&
		!has_new_field(s, m->sizes, m->n_sizes) &&
		!has_new_field(s, m->value_counts, m->n_value_counts))
		BF_TRY(search_footer(s, file, err));
	bf_arena_reset(s->entries);
	return BF_OK;
}

static BfStatus
search_snapshot(BfArena *a, Search *s, const BfIceTable *t, const BfIceSnapshot *snapshot,
				BfError *err)
{
	BfIceManifest *manifests;
	int32_t n;

	BF_TRY(bfi_snapshot_manifests(a, t, snapshot, NULL, &manifests, &n, err));
	for (int32_t i = 0; i < n && !s->is_found; i++)
	{
		const BfIceManifest *m = &manifests[i];
		const char *path;

		if (m->deletes || m->added_snapshot_id != snapshot->id || m->added_files == 0)
			continue;
		BF_TRY(bf_location_resolve(a, &t->location, m->path, &path, err));
		BF_TRY(bf_ice_read_manifest(s->entries, bf_ice_file(t, path, m->length), m, t->metadata,
									NULL, visit_file, s, err));
	}
	return BF_OK;
}

BfStatus
bf_ice_refuse_late_files(BfArena *a, const BfIceMetadata *old, const BfIceTable *next, BfError *err)
{
	const BfIceMetadata *m = next->metadata;
	Search s = {.table = next,
				.schema = bf_ice_current_schema(old),
				.replacing_id = bfi_last_replacing_field(old)};
	BfStatus status = BF_OK;

	if (s.replacing_id == 0)
		return BF_OK;
	s.entries = bf_arena_new(bf_arena_host(a), "manifest entry", BF_ICE_RECORD_BYTES_MAX);
	if (s.entries == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	for (int32_t i = 0; i < m->snapshots.n && status == BF_OK && !s.is_found; i++)
		if (bf_ice_snapshot(old, m->snapshots.all[i].id) == NULL)
			status = search_snapshot(a, &s, next, &m->snapshots.all[i], err);
	bf_arena_free(s.entries);
	if (status != BF_OK || !s.is_found)
		return status;
	(void) bf_error(err, BF_ERR_CONFLICT,
					"it adds a file that was written before column \"%.100s\" got another type",
					s.schema->fields[bf_schema_find_id(s.schema, s.replacing_id)].name);
	err->hint = "Load the table again, and repeat the statement.";
	return BF_ERR_CONFLICT;
}
