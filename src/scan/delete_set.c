/*
 * scan/delete_set.c: see delete_set.h.
 */
#include "scan/delete_set.h"

#include "base/map.h"
#include "iceberg/table/columns.h"
#include "scan/data_file.h"
#include "vec/key.h"

struct BfDeleteSet
{
	const BfIceTable *table;
	BfDeleteCache *cache;
	BfDeleteCounters counted; /* what of the cache's counters is in *count */
	BfDeleteCounters *count;  /* borrowed; may be NULL */
	BfArena *arena;
	BfArena *scratch; /* for the list of one data file's delete files */
	BfBuffer *key;	  /* scratch */
	BfMap scopes;	  /* spec and partition -> number */
	BfMap scope_ofs;  /* delete file of the plan, by its address -> number */
};

static BfStatus
resolve(void *arg, BfArena *a, const char *path, const char **out, BfError *err)
{
	const BfDeleteSet *s = arg;

	return bf_location_resolve(a, &s->table->location, path, out, err);
}

static BfStatus
column_of(void *arg, BfArena *a, int32_t id, const BfField **out, BfError *err)
{
	const BfDeleteSet *s = arg;

	return bf_ice_key_column(a, s->table->metadata, id, out, err);
}

BfStatus
bf_delete_set_new(BfArena *a, const BfIceTable *table, bool verify_checksums, BfIoCounters *io,
				  BfDeleteCounters *count, BfDeleteSet **out, BfError *err)
{
	BfDeleteOptions options = {.resolve = resolve,
							   .column_of = column_of,
							   .bytes_max = BF_SCAN_METADATA_BYTES_MAX,
							   .io = io,
							   .unverified = !verify_checksums};
	const BfHost *host = bf_arena_host(a);
	BfArena *cached;
	BfDeleteSet *s;
	uint64_t seed;

	BF_NEW(a, s, 1, err);
	*s = (BfDeleteSet){.table = table, .count = count};
	options.arg = *out = s;
	BF_TRY(bf_arena_child(a, "deletes", BF_SCAN_METADATA_BYTES_MAX, &cached, err));
	BF_TRY(bf_delete_cache_new(cached, &options, &s->cache, err));
	BF_TRY(bf_arena_child(a, "scopes of deletes", BF_SCAN_METADATA_BYTES_MAX, &s->arena, err));
	BF_TRY(bf_arena_child(a, "delete files", BF_SCAN_METADATA_BYTES_MAX, &s->scratch, err));
	BF_TRY(bf_buffer_new(s->arena, BF_SCAN_METADATA_BYTES_MAX, &s->key, err));
	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&s->scopes, s->arena, seed);
	bf_map_init(&s->scope_ofs, s->arena, seed);
	return BF_OK;
}

void
bf_delete_set_replan(BfDeleteSet *s)
{
	bf_map_clear(&s->scope_ofs);
}

/* ---- scopes of equality deletes: which of them apply to the same files, but for sequences ---- */

static BfStatus
new_scope(BfDeleteSet *s, const BfIceDeleteFile *f, int32_t *out, BfError *err)
{
	BfBuffer *key = s->key;
	int64_t *number;

	key->len = 0;
	if (f->n_partition > 0) /* unpartitioned ones apply everywhere, whatever their spec */
		BF_TRY(bf_buffer_append(key, &f->spec_id, sizeof f->spec_id, err));
	for (int32_t i = 0; i < f->n_partition; i++)
		BF_TRY(bf_key_value(key, &f->partition[i], BF_KEY_ZERO_SIGNED, err));
	BF_TRY(bf_map_put(&s->scopes, key->data, key->len, bf_map_hash(&s->scopes, key->data, key->len),
					  s->scopes.n, &number, err));
	*out = (int32_t) *number;
	return BF_OK;
}

static BfStatus
scope_of(BfDeleteSet *s, const BfIceDeleteFile *f, int32_t *out, BfError *err)
{
	int64_t *number = bf_map_find_number(&s->scope_ofs, (intptr_t) f);

	if (number != NULL)
	{
		*out = (int32_t) *number;
		return BF_OK;
	}
	BF_TRY(new_scope(s, f, out, err));
	return bf_map_put_number(&s->scope_ofs, (intptr_t) f, *out, &number, err);
}

/* ---- sources ---- */

static BfStatus
source_of(BfDeleteSet *s, const BfIceDeleteFile *f, BfDeleteSource *out, BfError *err)
{
	BfDeleteSource source = {.path = f->path,
							 .store = s->table->location.store,
							 .file_size = f->file_size,
							 .avro = f->avro,
							 .sequence = f->sequence_number,
							 .scope = BF_DELETE_SCOPE_OWN,
							 .record_count = f->record_count};

	switch (f->kind)
	{
		case BF_ICE_DELETE_POSITION: source.kind = BF_DELETE_POSITION; break;
		case BF_ICE_DELETE_EQUALITY:
			source.kind = BF_DELETE_EQUALITY;
			BF_TRY(scope_of(s, f, &source.scope, err));
			source.ids = f->equality_ids;
			source.n_ids = f->n_equality_ids;
			break;
		case BF_ICE_DELETE_VECTOR:
			source.kind = BF_DELETE_VECTOR;
			source.offset = f->vector_offset;
			source.length = f->vector_length;
			break;
	}
	*out = source;
	return BF_OK;
}

/* What the cache has counted since the last time. */
static void
count_more(BfDeleteSet *s)
{
	const BfDeleteCounters *now = bf_delete_counters(s->cache);

	BF_ASSERT(now->files_read >= s->counted.files_read && now->keys >= s->counted.keys);
	s->count->files_read += now->files_read - s->counted.files_read;
	s->count->positions += now->positions - s->counted.positions;
	s->count->keys += now->keys - s->counted.keys;
	s->count->dangling += now->dangling - s->counted.dangling;
	s->counted = *now;
}

BfStatus
bf_delete_set_of(BfDeleteSet *s, BfArena *a, const BfIceDataFile *f, bool count, BfDeletes **out,
				 BfError *err)
{
	const int32_t n = bf_ice_n_deletes(f);
	BfDeleteSource *sources;

	*out = NULL;
	if (n == 0)
		return BF_OK;
	bf_arena_reset(s->scratch);
	BF_NEW_RAW(s->scratch, sources, n, err);
	for (int32_t i = 0; i < n; i++)
		BF_TRY(source_of(s, bf_ice_delete(f, i), &sources[i], err));
	BF_TRY(bf_deletes_load(a, s->cache, f->path, f->sequence_number, sources, n, out, err));
	if (*out != NULL && count && f->record_count >= 0)
		bf_delete_count_dangling(s->cache, *out, f->record_count);
	if (s->count != NULL)
		count_more(s);
	return BF_OK;
}

/* Only a file's values tell which of its rows equality deletes take. */
static BfStatus
read_deleted(BfArena *a, const BfIceTable *t, const BfIceDataFile *f, BfDeletes *deletes,
			 BfRows *out, BfError *err)
{
	const BfProjection nothing = {.schema = t->schema};
	const BfRowFilter what = {.deletes = deletes};
	uint64_t left[BF_VALIDITY_WORDS];
	const BfBatch *batch;
	BfFilter *filter;
	BfReader *reader;
	int32_t n;

	BF_TRY(bf_filter_new(a, &nothing, &what, &filter, err));
	BF_TRY(bf_scan_data_file(a, t, f, bf_filter_projection(filter), &reader, err));
	for (;;)
	{
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			return BF_OK;
		BF_TRY(bf_filter_narrow(filter, batch, left, &n, err));
		for (int32_t row = 0; row < batch->n_rows; row++)
			if (!bf_valid(left, row))
				BF_TRY(bf_rows_add(out, (uint64_t) (batch->first_row + row), err));
	}
}

static BfStatus
deleted_rows(BfDeleteSet *s, BfArena *a, const BfIceDataFile *f, BfRows *out, BfError *err)
{
	BfDeletes *deletes;

	BF_TRY(bf_delete_set_of(s, a, f, false, &deletes, err));
	if (deletes == NULL)
		return BF_OK;
	return f->equality.n > 0 ? read_deleted(a, s->table, f, deletes, out, err)
							 : bf_deletes_rows(deletes, out, err);
}

BfStatus
bf_delete_set_rows(BfDeleteSet *s, const BfIceDataFile *f, BfRows *out, BfError *err)
{
	BfArena *a;
	BfStatus status;

	BF_TRY_PTR(s->arena, a,
			   bf_arena_new(bf_arena_host(s->arena), "deletes", BF_SCAN_READER_BYTES_MAX), err);
	status = deleted_rows(s, a, f, out, err);
	bf_arena_free(a);
	return status;
}
