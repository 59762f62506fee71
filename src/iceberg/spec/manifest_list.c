/*
 * Manifest lists: which manifests a snapshot has, and what is known of them without reading them.
 */
#include "iceberg/spec/internal.h"

/* Copies at most this deep; a partition summary is an array of records of scalars. */
#define COPY_DEPTH_MAX 8
#define SHAPES_MAX 64
#define READER_BYTES_MAX ((size_t) 1 << 30)

/* Copies of the reader's schemas, with what it takes to look at a value: its type, and the ids and
 * names of a record's fields. */
typedef struct Shapes
{
	int32_t n;
	const BfAvroSchema *read[SHAPES_MAX];
	BfAvroSchema *copy[SHAPES_MAX];
} Shapes;

static BfStatus
copy_shape(BfArena *a, Shapes *shapes, const BfAvroSchema *from, const BfAvroSchema **out,
		   BfError *err)
{
	const int32_t n_fields = from->type == BF_AVRO_RECORD ? from->n_children : 0;
	BfAvroSchema *to;

	for (int32_t i = 0; i < shapes->n; i++)
		if (shapes->read[i] == from)
		{
			*out = shapes->copy[i];
			return BF_OK;
		}
	BF_DATA(err, shapes->n < SHAPES_MAX, -1, "partitions: a summary has too many fields");
	BF_NEW(a, to, 1, err);
	*to =
		(BfAvroSchema){.type = from->type, .fixed_size = from->fixed_size, .n_children = n_fields};
	BF_NEW(a, to->field_ids, n_fields, err);
	BF_NEW(a, to->field_names, n_fields, err);
	for (int32_t i = 0; i < n_fields; i++)
	{
		to->field_ids[i] = from->field_ids[i];
		BF_TRY_PTR(a, to->field_names[i], bf_arena_strdup(a, from->field_names[i]), err);
	}
	shapes->read[shapes->n] = from;
	*out = shapes->copy[shapes->n++] = to;
	return BF_OK;
}

/* A deep copy, which outlives the record and the reader. */
static BfStatus
copy_value(BfArena *a, Shapes *shapes, const BfAvroValue *from, int depth, BfAvroValue *to,
		   BfError *err)
{
	BF_ASSERT(depth >= 0 && depth <= COPY_DEPTH_MAX);
	*to = *from;
	BF_TRY(copy_shape(a, shapes, from->schema, &to->schema, err));
	switch (from->schema->type)
	{
		case BF_AVRO_BYTES:
		case BF_AVRO_STRING:
		case BF_AVRO_FIXED: return bfi_copy_view(a, from->u.bytes, &to->u.bytes, err);
		case BF_AVRO_RECORD:
		case BF_AVRO_ARRAY:
			BF_DATA(err, depth < COPY_DEPTH_MAX, -1, "partitions: nested too deep");
			BF_NEW(a, to->u.list.items, from->u.list.n, err);
			for (int32_t i = 0; i < from->u.list.n; i++)
				BF_TRY(copy_value(a, shapes, &from->u.list.items[i], depth + 1,
								  &to->u.list.items[i], err));
			return BF_OK;
		case BF_AVRO_MAP: BF_FAIL(err, BF_ERR_CORRUPT, "partitions: a map is not expected");
		default: return BF_OK;
	}
}

static bool
schema_has(const BfAvroSchema *record, int32_t id, const char *name)
{
	for (int32_t i = 0; i < record->n_children; i++)
		if (record->field_ids[i] == id ||
			(record->field_ids[i] == 0 && strcmp(record->field_names[i], name) == 0))
			return true;
	return false;
}

static BfStatus
list_entry(BfArena *a, Shapes *shapes, const BfAvroValue *record, BfIceManifest *m, BfError *err)
{
	static const int64_t zero = 0, unknown = -1;
	const BfAvroValue *partitions = bf_avro_field(record, 507, "partitions");
	const BfAvroValue *key = bf_avro_field(record, 519, "key_metadata");
	/* Version 1 lists have no sequence numbers: 0. A null in a column that is there is different:
	 * nothing may inherit it. */
	const int64_t *sequence = schema_has(record->schema, 515, "sequence_number") ? &unknown : &zero;
	int64_t content;

	BF_TRY(bfi_record_text(a, record, 500, "manifest_path", &m->path, err));
	BF_TRY(bfi_record_number(record, 501, "manifest_length", NULL, &unknown, &m->length, err));
	BF_TRY(bfi_record_small(record, 502, "partition_spec_id", NULL, NULL, &m->spec_id, err));
	BF_TRY(bfi_record_number(record, 517, "content", NULL, &zero, &content, err));
	BF_DATA(err, content == 0 || content == 1, -1, "content %lld is neither data nor deletes",
			(long long) content);
	m->deletes = content == 1;
	BF_TRY(bfi_record_number(record, 515, "sequence_number", NULL, sequence, &m->sequence_number,
							 err));
	BF_TRY(bfi_record_number(record, 516, "min_sequence_number", NULL, &zero,
							 &m->min_sequence_number, err));
	BF_TRY(bfi_record_number(record, 503, "added_snapshot_id", NULL, &unknown,
							 &m->added_snapshot_id, err));
	BF_TRY(bfi_record_small(record, 504, "added_files_count", "added_data_files_count", &unknown,
							&m->added_files, err));
	BF_TRY(bfi_record_small(record, 505, "existing_files_count", "existing_data_files_count",
							&unknown, &m->existing_files, err));
	BF_TRY(bfi_record_small(record, 506, "deleted_files_count", "deleted_data_files_count",
							&unknown, &m->deleted_files, err));
	BF_TRY(bfi_record_number(record, 512, "added_rows_count", NULL, &unknown, &m->added_rows, err));
	BF_TRY(bfi_record_number(record, 513, "existing_rows_count", NULL, &unknown, &m->existing_rows,
							 err));
	BF_TRY(bfi_record_number(record, 514, "deleted_rows_count", NULL, &unknown, &m->deleted_rows,
							 err));
	BF_TRY(bfi_record_number(record, 520, "first_row_id", NULL, &unknown, &m->first_row_id, err));
	/* Delete files have no row ids, and DuckDB 1.5 can write any number for them. */
	if (m->deletes)
		m->first_row_id = -1;
	BF_DATA(err, m->first_row_id >= -1, -1, "first_row_id %lld is negative",
			(long long) m->first_row_id);
	if (key != NULL && (key->schema->type == BF_AVRO_BYTES || key->schema->type == BF_AVRO_FIXED))
		BF_TRY(bfi_copy_view(a, key->u.bytes, &m->key_metadata, err));
	if (partitions != NULL && partitions->schema->type == BF_AVRO_ARRAY)
	{
		BfAvroValue *copy;

		BF_NEW(a, copy, 1, err);
		BF_TRY(copy_value(a, shapes, partitions, 0, copy, err));
		m->partitions = copy;
	}
	return BF_OK;
}

typedef struct ManifestList
{
	BfIceManifest *items;
	int32_t n;
	int32_t capacity;
} ManifestList;

static BfStatus
list_room(BfArena *a, ManifestList *list, BfError *err)
{
	BfIceManifest *more;
	int32_t capacity = list->capacity > 0 ? list->capacity * 2 : 16;

	BF_ASSERT(list->n >= 0 && list->n <= list->capacity);
	if (list->n < list->capacity)
		return BF_OK;
	if (list->n >= BF_ICE_MANIFESTS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "the manifest list has more than %d manifests",
				BF_ICE_MANIFESTS_MAX);
	BF_NEW(a, more, capacity, err);
	if (list->n > 0)
		memcpy(more, list->items, (size_t) list->n * sizeof *more);
	list->items = more;
	list->capacity = capacity;
	return BF_OK;
}

/* Only the list goes into `a`, which may be a cache's. The reader lives in `work`. */
static BfStatus
read_list(BfArena *a, BfArena *work, BfSource *source, ManifestList *list, BfError *err)
{
	Shapes shapes = {0};
	BfArena *row;
	BfAvroReader *reader;
	const BfAvroValue *record;

	BF_TRY(bf_arena_child(work, "manifest list record", BF_ICE_RECORD_BYTES_MAX, &row, err));
	BF_TRY(bf_avro_open(work, source, &reader, err));
	BF_DATA(err, bf_avro_reader_schema(reader)->type == BF_AVRO_RECORD, -1,
			"a manifest list is made of records");
	bf_avro_mark_opaque(reader, 503);
	for (;;)
	{
		bf_arena_reset(row);
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_avro_next(reader, row, &record, err));
		if (record == NULL)
			return BF_OK;
		BF_TRY(list_room(a, list, err));
		if (list_entry(a, &shapes, record, &list->items[list->n], err) != BF_OK)
			return bfi_record_name(list->n + 1, err);
		BF_ASSERT(list->items[list->n].spec_id >= 0 && list->items[list->n].added_files >= -1);
		list->n++;
	}
}

BfStatus
bfi_manifest_list_read(BfArena *a, BfSource *source, BfIceManifest **out, int32_t *n, BfError *err)
{
	ManifestList list = {NULL, 0, 0};
	BfArena *work = bf_arena_new(bf_arena_host(a), "manifest list reader", READER_BYTES_MAX);
	BfStatus status;

	if (work == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = read_list(a, work, source, &list, err);
	bf_arena_free(work);
	if (status != BF_OK)
		return bf_error_object(err, bf_source_name(source));
	*out = list.items;
	*n = list.n;
	return BF_OK;
}

BfStatus
bf_ice_read_manifest_list(BfArena *a, BfFileRef ref, BfIoCounters *io, BfIceManifest **out,
						  int32_t *n, BfError *err)
{
	BfArena *work = bf_arena_new(bf_arena_host(a), "manifest list file", READER_BYTES_MAX);
	BfSource *source;
	BfStatus status;

	if (work == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = bf_source_open_file(work, ref, io, &source, err);
	if (status == BF_OK)
		status = bfi_manifest_list_read(a, source, out, n, err);
	bf_arena_free(work);
	return status;
}

/* Cut behind its header it is a well-formed list of nothing. Totals of a summary are inherited from
 * whoever wrote before, and prove nothing; what the snapshot itself has added does. */
BfStatus
bf_ice_read_list_of(BfArena *a, const BfIceSnapshot *s, BfFileRef ref, BfIoCounters *io,
					BfIceManifest **out, int32_t *n, BfError *err)
{
	const char *added = bf_ice_summary(s, "added-data-files");

	BF_TRY(bf_ice_read_manifest_list(a, ref, io, out, n, err));
	if (*n > 0 || added == NULL || added[0] < '1' || added[0] > '9' ||
		bf_ice_summary(s, BFI_MAIN_SNAPSHOT) != NULL)
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "the manifest list is empty, but its snapshot has added files");
	return bf_error_object(err, ref.uri);
}
