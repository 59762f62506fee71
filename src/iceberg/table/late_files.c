/*
 * iceberg/table/late_files.c: see late_files.h.
 *
 * Field ids only grow. So a file is older than a replacing field if it has no field from that id
 * upward, but has values in a field that the table has given up.
 */
#include "iceberg/table/late_files.h"

#include "avro/container.h"
#include "base/names.h"
#include "iceberg/table/columns.h"
#include "iceberg/table/fork.h"
#include "iceberg/table/internal.h"
#include "parquet/parquet.h"

/* No write takes longer, because Iceberg's removal of orphan files deletes older ones by default.
 */
#define WRITE_MS_MAX (INT64_C(3) * 24 * 60 * 60 * 1000)

typedef struct Search
{
	BfArena *entries; /* is reset for each entry of a manifest */
	const BfIceTable *table;
	const BfSchema *schema;
	int32_t replacing_id;
	bool is_recent; /* a write that began before the replacement may still run */
	bool is_found;
	bool is_in_doubt; /* the file that was found may not be late */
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

/* The top-level fields of a data file, or the key of an equality delete. */
typedef struct FieldIds
{
	int32_t *all;
	int32_t n;
} FieldIds;

static bool
are_late(const Search *s, const BfIceFile *file, FieldIds ids)
{
	bool has_new = false, has_old = false;

	for (int32_t i = 0; i < ids.n; i++)
	{
		has_new |= ids.all[i] >= s->replacing_id;
		has_old |= ids.all[i] > 0 && is_given_up(s, file, ids.all[i], true);
	}
	return has_old && !has_new;
}

static BfStatus
read_parquet_ids(BfArena *a, BfSource *source, FieldIds *out, BfError *err)
{
	const BfSchema *schema;
	BfParquetFile *parquet;

	BF_TRY(bf_parquet_open(a, source, NULL, &parquet, err));
	schema = bf_parquet_schema(parquet);
	BF_NEW(a, out->all, schema->n_fields, err);
	for (out->n = 0; out->n < schema->n_fields; out->n++)
		out->all[out->n] = schema->fields[out->n].id;
	return BF_OK;
}

static BfStatus
read_avro_ids(BfArena *a, BfSource *source, FieldIds *out, BfError *err)
{
	const BfAvroSchema *schema;
	BfAvroReader *reader;

	BF_TRY(bf_avro_open(a, source, &reader, err));
	schema = bf_avro_reader_schema(reader);
	*out = (FieldIds){schema->field_ids, schema->type == BF_AVRO_RECORD ? schema->n_children : 0};
	return BF_OK;
}

/* A writer may leave any column out of the metrics, but not out of the file's own schema. */
static BfStatus
search_schema(Search *s, const BfIceFile *file, BfError *err)
{
	const bool is_avro = strcmp(file->format, "AVRO") == 0;
	FieldIds ids = {NULL, 0};
	BfSource *source;
	const char *path;

	if (!is_avro && strcmp(file->format, "PARQUET") != 0)
	{
		s->is_found = s->is_in_doubt = s->is_recent && strcmp(file->format, "ORC") == 0;
		return BF_OK;
	}
	BF_TRY(bf_location_resolve(s->entries, &s->table->location, file->path, &path, err));
	BF_TRY(bf_source_open_file(s->entries, bf_ice_file(s->table, path, file->file_size), NULL,
							   &source, err));
	BF_TRY(is_avro ? read_avro_ids(s->entries, source, &ids, err)
				   : read_parquet_ids(s->entries, source, &ids, err));
	s->is_found = are_late(s, file, ids);
	bf_source_close(source);
	return BF_OK;
}

static BfStatus
search_data_file(Search *s, const BfIceFile *file, BfError *err)
{
	const BfIceFileMetrics *m = &file->metrics;

	s->is_found = is_late_by(s, file, m->sizes, m->n_sizes) ||
				  is_late_by(s, file, m->value_counts, m->n_value_counts) ||
				  is_late_by(s, file, m->null_counts, m->n_null_counts);
	if (s->is_found || has_new_field(s, m->sizes, m->n_sizes) ||
		has_new_field(s, m->value_counts, m->n_value_counts))
		return BF_OK;
	return search_schema(s, file, err);
}

static BfStatus
visit_file(void *arg, const BfIceFile *file, BfError *err)
{
	Search *s = arg;

	if (file->status == BF_ICE_ADDED && !s->is_found)
	{
		if (file->content == BF_ICE_DATA)
			BF_TRY(search_data_file(s, file, err));
		else if (file->content == BF_ICE_EQUALITY_DELETES)
			s->is_found = are_late(
				s, file, (FieldIds){file->deletes.equality_ids, file->deletes.n_equality_ids});
	}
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

		if (m->added_snapshot_id != snapshot->id || m->added_files == 0)
			continue;
		BF_TRY(bf_location_resolve(a, &t->location, m->path, &path, err));
		BF_TRY(bf_ice_read_manifest(s->entries, bf_ice_file(t, path, m->length), m, t->metadata,
									NULL, visit_file, s, err));
	}
	return BF_OK;
}

/* A file that cannot be read now may be a late one, and may be readable later. */
static BfStatus
refuse_unreadable(const BfIceTable *t, BfStatus status, BfError *err)
{
	const BfError cause = *err;

	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST ||
		(status == BF_ERR_IO && bf_is_uri(t->metadata_path)))
		return status;
	(void) bf_error(err, BF_ERR_CONFLICT, "its file \"%.100s\" cannot be read: %.200s",
					bf_path_name(cause.object), cause.text);
	err->hint = "Make the file readable for the server, and repeat the statement.";
	return BF_ERR_CONFLICT;
}

BfStatus
bf_ice_refuse_late_files(BfArena *a, const BfIceMetadata *old, const BfIceTable *next, BfError *err)
{
	const BfIceMetadata *m = next->metadata;
	Search s = {.table = next,
				.schema = bf_ice_current_schema(old),
				.replacing_id = bfi_last_replacing_field(old)};
	BfStatus status = BF_OK;
	const char *column;

	if (s.replacing_id == 0)
		return BF_OK;
	s.is_recent = m->last_updated_ms < bf_ice_property_number(old, BF_ICE_REPLACED_AT_KEY, 0,
															  INT64_MAX - WRITE_MS_MAX, 0) +
										   WRITE_MS_MAX;
	s.entries = bf_arena_new(bf_arena_host(a), "manifest entry", BF_ICE_RECORD_BYTES_MAX);
	if (s.entries == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	for (int32_t i = 0; i < m->snapshots.n && status == BF_OK && !s.is_found; i++)
		if (bf_ice_snapshot(old, m->snapshots.all[i].id) == NULL &&
			!bf_ice_is_restored(old, &m->snapshots.all[i]))
			status = search_snapshot(a, &s, next, &m->snapshots.all[i], err);
	bf_arena_free(s.entries);
	if (status != BF_OK)
		return refuse_unreadable(next, status, err);
	if (!s.is_found)
		return BF_OK;
	column = s.schema->fields[bf_schema_find_id(s.schema, s.replacing_id)].name;
	(void) bf_error(err, BF_ERR_CONFLICT,
					"it adds %s written before column \"%.100s\" got another type",
					s.is_in_doubt ? "an ORC file that may have been" : "a file that was", column);
	err->hint = s.is_in_doubt ? "Let the engine write metrics for that column, or wait until the "
								"change is three days old. Then repeat the statement."
							  : "Load the table again, and repeat the statement.";
	return BF_ERR_CONFLICT;
}
