/*
 * pg/dml/load/files.c: see files.h.
 */
#include "pg/dml/load/files.h"

#include "miscadmin.h"

#include "base/map.h"
#include "write/encoder.h"
#include "pg/maintain/inputs.h"
#include "pg/dml/files/layout.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/remove.h"
#include "pg/table/write/choices.h"
#include "pg/table/partition.h"

#define KEY_BYTES_MAX ((size_t) 1 << 30)

struct BifangLoadFiles
{
	const BfIceTable *table;
	BfArena *arena;
	BifangLayout layout;
	BifangDataPlace place;
	BifangEncoder *encoder;
	int32 n_watched;
	BifangSort *waiting; /* by partition, else by the order; NULL: rows are encoded as they come */
	BifangInputRow *places; /* of a batch: the numbers of its rows' partitions */

	const BfIceSpec *spec;
	BfValue *values; /* of one row */
	BfBuffer *key;
	BfMap numbers;	  /* a partition's key -> its number */
	List *partitions; /* const BfValue *, by number */

	BfIceNewFile *files;
	int32 n_files;
};

static BfStatus
next_name(void *arg, const char **path, BfError *err)
{
	const BifangLoadFiles *f = arg;

	return bifang_new_data_path(f->arena, f->place, BIFANG_DATA_FILE_SUFFIX, path, err);
}

static bool
has_unknown(const BfField *fields, int32 n)
{
	bool any = false;

	for (int32 i = 0; i < n; i++)
		any |= fields[i].type.kind == BF_KIND_NULL ||
			   has_unknown(fields[i].children, fields[i].n_children);
	return any;
}

static BfStatus
begin_partitions(BifangLoadFiles *f, BfError *err)
{
	BF_NEW(f->arena, f->values, f->spec->n_fields, err);
	bf_map_init(&f->numbers, f->arena, (uint64) MyStartTimestamp);
	return bf_buffer_new(f->arena, KEY_BYTES_MAX, &f->key, err);
}

BifangLoadFiles *
bifang_load_files_new(const BifangTable *t)
{
	const BfIceMetadata *m = t->ice->metadata;
	BifangLoadFiles *f = palloc0(sizeof *f);
	BfError err = {0};

	f->table = t->ice;
	f->spec = bf_ice_spec(m, m->specs.default_id);
	if (f->spec == NULL || has_unknown(t->ice->schema->fields, t->ice->schema->n_fields))
		return NULL;
	f->arena = bifang_arena(CurrentMemoryContext, "loaded files", BIFANG_ARENA_MAX_METADATA);
	f->place = bifang_load_place(f->arena, t);
	f->places = palloc0(sizeof *f->places * BF_BATCH_ROWS);
	f->files = palloc(sizeof *f->files);
	bifang_layout_of(f->arena, t->ice, false, &f->layout);
	if (f->spec->n_fields > 0)
	{
		BIFANG_CHECK(begin_partitions(f, &err), &err);
		if (f->layout.order.n_fields > 0)
			f->layout.sort_kb /= 2;
		f->waiting = bifang_sort_begin_grouped(f->arena, &f->layout);
	}
	else if (f->layout.order.n_fields > 0)
		f->waiting = bifang_sort_begin(f->arena, &f->layout);
	f->encoder = bifang_encoder_new(&(BfDataFilesWhat){.schema = f->layout.columns.schema,
													   .parquet = &f->layout.parquet,
													   .target_bytes = bifang_target_bytes(m),
													   .store = t->ice->location.store,
													   .name = next_name,
													   .arg = f});
	return f;
}

/* ---- rows ---- */

/* The values of the current row, with what they point to. */
static BfStatus
keep_partition(BifangLoadFiles *f, BfValue **out, BfError *err)
{
	BF_NEW(f->arena, *out, f->spec->n_fields, err);
	for (int32 i = 0; i < f->spec->n_fields; i++)
	{
		BfValue *v = &(*out)[i];

		*v = f->values[i];
		BF_TRY(bf_transform_check_result(f->spec->fields[i].transform, v, true, err));
		if (!v->is_null && bf_type_storage(v->type) == BF_STORE_VIEW)
			BF_TRY_PTR(f->arena, v->v.view.ptr,
					   bf_arena_memdup(f->arena, v->v.view.ptr, v->v.view.len), err);
	}
	return BF_OK;
}

static int64
partition_of(BifangLoadFiles *f, const BfBatch *batch, int32 row, BfError *err)
{
	BfBuffer *key = f->key;
	int64_t *number;
	BfValue *values;

	key->len = 0;
	BIFANG_CHECK(
		bifang_partition_of_row(f->spec, f->table->schema, batch, row, f->values, key, err), err);
	BIFANG_CHECK(bf_map_put(&f->numbers, key->data, key->len,
							bf_map_hash(&f->numbers, key->data, key->len),
							list_length(f->partitions), &number, err),
				 err);
	if (*number == list_length(f->partitions))
	{
		BIFANG_CHECK(keep_partition(f, &values, err), err);
		f->partitions = lappend(f->partitions, values);
	}
	return *number;
}

void
bifang_load_files_put(BifangLoadFiles *f, const BfBatch *batch)
{
	BfError err = {0};

	for (int32 row = f->spec->n_fields > 0 ? bf_batch_next(batch, 0) : -1; row >= 0;
		 row = bf_batch_next(batch, row + 1))
		f->places[row].input = partition_of(f, batch, row, &err);
	if (f->waiting != NULL)
		bifang_sort_put(f->waiting, batch, f->places);
	else
		bifang_encoder_put(f->encoder, batch);
}

/* ---- files ---- */

static void
encode_sorted(BifangLoadFiles *f, BifangSort *sort, int32 group)
{
	const BfBatch *batch;

	while ((batch = bifang_sort_next(sort, group)) != NULL)
		bifang_encoder_put(f->encoder, batch);
}

static void
encode_partition(BifangLoadFiles *f, int32 number)
{
	BfArena *a;
	const BfBatch *batch;
	BifangSort *ordered;

	if (f->layout.order.n_fields == 0)
	{
		encode_sorted(f, f->waiting, number);
		return;
	}
	a = bifang_arena(CurrentMemoryContext, "partition", BIFANG_ARENA_MAX_SCAN);
	ordered = bifang_sort_begin(a, &f->layout);
	while ((batch = bifang_sort_next(f->waiting, number)) != NULL)
		bifang_sort_put(ordered, batch, f->places);
	encode_sorted(f, ordered, 0);
	bifang_sort_end(ordered);
	bifang_arena_free(a);
}

static void
end_partition(BifangLoadFiles *f, const BfValue *partition)
{
	const BfDataFile *written;
	int32 n;

	bifang_encoder_end_file(f->encoder);
	written = bifang_encoder_files(f->encoder, &n);
	f->files = repalloc_huge(f->files, sizeof *f->files * (Size) Max(n, 1));
	for (; f->n_files < n; f->n_files++)
	{
		BfIceNewFile *file = &f->files[f->n_files];

		*file = bifang_layout_file(f->arena, &f->layout, f->table->schema, &written[f->n_files]);
		file->spec_id = f->spec->spec_id;
		file->n_partition = f->spec->n_fields;
		file->partition = partition;
	}
}

const BfIceNewFile *
bifang_load_files_end(BifangLoadFiles *f, int32 *n)
{
	for (int32 i = 0; i < list_length(f->partitions); i++)
	{
		encode_partition(f, i);
		end_partition(f, list_nth(f->partitions, i));
	}
	if (f->spec->n_fields == 0 && f->waiting != NULL)
		encode_sorted(f, f->waiting, 0);
	if (f->spec->n_fields == 0)
		end_partition(f, NULL);
	if (f->waiting != NULL)
		bifang_sort_end(f->waiting);
	f->waiting = NULL;
	*n = f->n_files;
	return f->files;
}

void
bifang_load_files_watch(BifangLoadFiles *f)
{
	int32 n;
	const BfDataFile *written = bifang_encoder_files(f->encoder, &n);

	for (; f->n_watched < n; f->n_watched++)
		bifang_remove_on_abort(written[f->n_watched].path, 1);
}

void
bifang_load_files_stop(BifangLoadFiles *f)
{
	bifang_encoder_stop(f->encoder);
}
