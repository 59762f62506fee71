/*
 * iceberg/commit/load_file.c: see load_file.h.
 */
#include "iceberg/commit/load_file.h"

#include <string.h>

#include "iceberg/commit/commit_internal.h"
#include "io/publish.h"

BfStatus
bf_ice_loaded_write(BfArena *a, const BfIceTable *t, const char *path, const BfIceNewFile *files,
					int32_t n_files, int64_t time_ms, BfError *err)
{
	const BfIceSpec *spec = bf_ice_spec(t->metadata, files[0].spec_id);
	BfIceNewFile *recorded;
	BfiNewEntry *entries;
	BfView bytes;

	BF_NEVER(err, spec == NULL);
	BF_NEW(a, recorded, n_files, err);
	BF_NEW(a, entries, n_files, err);
	for (int32_t i = 0; i < n_files; i++)
	{
		BF_ASSERT(files[i].spec_id == spec->spec_id && files[i].record_count > 0);
		recorded[i] = files[i];
		recorded[i].format = "PARQUET";
		BF_TRY(bf_location_record(a, &t->location, files[i].path, &recorded[i].path, err));
		entries[i] = (BfiNewEntry){BF_ICE_ADDED, time_ms, -1, -1, .file = &recorded[i]};
	}
	BF_TRY(bfi_manifest_bytes(a, t->metadata, spec, entries, n_files, &bytes, err));
	return bf_publish_bytes(a, t->location.store, path, bytes.ptr, bytes.len, err);
}

typedef struct Reading
{
	BfArena *arena;
	const BfIceTable *table;
	BfIceLoaded *out;
	int32_t room;
} Reading;

static BfStatus
make_room(Reading *r, BfError *err)
{
	BfIceLoadedFile *more;

	if (r->out->n_files < r->room)
		return BF_OK;
	r->room = r->room > 0 ? 2 * r->room : 4;
	BF_NEW_RAW(r->arena, more, r->room, err);
	if (r->out->n_files > 0)
		memcpy(more, r->out->files, (size_t) r->out->n_files * sizeof *more);
	r->out->files = more;
	return BF_OK;
}

static BfStatus
add_file(void *arg, const BfIceFile *file, BfError *err)
{
	Reading *r = arg;
	BfIceLoadedFile f = {.is = {.spec_id = file->spec_id,
								.n_partition = file->n_partition,
								.partition = file->partition,
								.record_count = file->record_count,
								.file_size = file->file_size},
						 .entries.first = r->out->rows};

	BF_DATA(err,
			file->status == BF_ICE_ADDED && file->content == BF_ICE_DATA &&
				file->record_count > 0 && strcmp(file->format, "PARQUET") == 0 &&
				!bf_is_logical_path(file->path),
			-1, "%.300s is not a Parquet file of a load", file->path);
	BF_TRY(bf_location_resolve(r->arena, &r->table->location, file->path, &f.is.path, err));
	BF_TRY(bfi_entry_again(r->arena, file, &f.is, err));
	BF_TRY(bfi_count_add(&r->out->rows, file->record_count, err));
	BF_TRY(bfi_count_add(&r->out->bytes, file->file_size, err));
	BF_TRY(make_room(r, err));
	f.entries.last = r->out->rows - 1;
	r->out->files[r->out->n_files++] = f;
	r->out->time_ms = file->snapshot_id;
	return BF_OK;
}

static BfStatus
read_as(BfArena *a, const BfIceTable *t, BfFileRef ref, int32_t spec_id, BfIceLoaded *out,
		BfError *err)
{
	const BfIceManifest unlisted = bf_ice_manifest_unlisted(ref.uri, spec_id);
	Reading r = {.arena = a, .table = t, .out = out};

	*out = (BfIceLoaded){0};
	return bf_ice_read_manifest(a, ref, &unlisted, t->metadata, NULL, add_file, &r, err);
}

/* Another engine may have removed the load's spec, or replaced the columns that it partitions. */
BfStatus
bf_ice_loaded_read(BfArena *a, const BfIceTable *t, BfFileRef ref, BfIceLoaded *out, BfError *err)
{
	BfStatus status = read_as(a, t, ref, -1, out, err);

	if (status == BF_ERR_CORRUPT)
	{
		bf_error_clear(err);
		status = read_as(a, t, ref, BF_ICE_NO_SPEC, out, err);
	}
	return status == BF_OK ? BF_OK : bf_error_object(err, ref.uri);
}
