/*
 * scan/loaded.c: see loaded.h.
 */
#include "scan/loaded.h"

#include "format/format.h"

#include "exec/read/retyped.h"

#define FILE_BYTES_MAX ((size_t) 2 << 30)

typedef struct LoadReader
{
	BfReader base;
	const BfIceTable *table;
	const BfIceLoaded *load;
	const BfRangeSet *entries;
	const BfProjection *columns;
	BfRowFilter filter;
	BfFilterCounters counters;
	int32_t next_file;
	uint64_t last_epoch; /* the highest that a dictionary was given */
	BfVector *cols;
	/* Of the file that is open. */
	BfArena *arena;
	const BfIceLoadedFile *file;
	uint64_t epochs_before;
	BfRangeSet positions;
	BfReader *rows; /* NULL: none is */
	BfBatch batch;
	int64_t entry[BF_BATCH_ROWS];
	int64_t timestamp[BF_BATCH_ROWS];
} LoadReader;

static BfStatus
open_file(LoadReader *r, const BfIceLoadedFile *f, BfError *err)
{
	const BfFileAccess access = {.ref = bf_ice_file(r->table, f->is.path, f->is.file_size)};
	BfFileRead read = {.filter = &r->filter, .verify_checksums = true};
	BfRange whole = f->entries;
	BfRangeSet wanted;
	BfOpenFile *file;

	BF_TRY(bf_rangeset_intersect(r->arena, r->entries, &(BfRangeSet){1, &whole}, &wanted, err));
	if (wanted.n == 0)
		return BF_OK;
	r->file = f;
	r->epochs_before = r->last_epoch;
	r->positions.n = wanted.n;
	BF_NEW_RAW(r->arena, r->positions.ranges, wanted.n, err);
	for (int32_t i = 0; i < wanted.n; i++)
		r->positions.ranges[i] =
			(BfRange){wanted.ranges[i].first - whole.first, wanted.ranges[i].last - whole.first};
	r->filter.rows = bf_rangeset_count(&wanted) < f->is.record_count ? &r->positions : NULL;
	BF_TRY(bf_file_open(r->arena, bf_file_format_written(), access, &file, err));
	BF_TRY(bf_file_expect_rows(file, f->is.record_count, err));
	BF_TRY(bf_exec_hide_retyped(r->arena, file->schema, r->columns, &read.projection, err));
	read.end_group = file->n_groups;
	return bf_file_read(r->arena, file, &read, &r->rows, err);
}

/* Each file counts its dictionaries anew, and has them where the last one had its own. */
static void
number_dictionaries(LoadReader *r)
{
	BF_ASSERT(r->batch.n_cols <= r->columns->n_fields);
	for (int32_t i = 0; i < r->batch.n_cols; i++)
	{
		BfVector *v = &r->cols[i];

		*v = r->batch.cols[i];
		if (v->form != BF_VEC_DICT)
			continue;
		v->dict_epoch += r->epochs_before;
		if (v->dict_epoch > r->last_epoch)
			r->last_epoch = v->dict_epoch;
	}
	r->batch.cols = r->cols;
}

static BfStatus
next_batch(BfReader *base, const BfBatch **out, BfError *err)
{
	LoadReader *r = (LoadReader *) base;

	*out = NULL;
	while (r->rows != NULL || r->next_file < r->load->n_files)
	{
		if (r->rows == NULL)
		{
			bf_arena_reset(r->arena);
			BF_TRY(open_file(r, &r->load->files[r->next_file++], err));
			continue;
		}
		BF_TRY(r->rows->next(r->rows, out, err));
		if (*out != NULL)
			break;
		r->rows = NULL;
	}
	if (*out == NULL)
		return BF_OK;
	r->batch = **out;
	number_dictionaries(r);
	for (int32_t i = 0; i < r->batch.n_rows; i++)
		r->entry[i] = r->file->entries.first + r->batch.first_row + i;
	r->batch.entry = r->entry;
	r->batch.timestamp = r->timestamp;
	r->batch.first_row = -1;
	*out = &r->batch;
	return BF_OK;
}

static const char *
file_name(const BfReader *base)
{
	const LoadReader *r = (const LoadReader *) base;

	return r->file->is.path;
}

BfStatus
bf_scan_loaded(BfArena *a, const BfIceTable *t, const BfIceLoaded *load, const BfRangeSet *entries,
			   const BfProjection *columns, const BfRowFilter *where, BfReader **out, BfError *err)
{
	LoadReader *r;

	BF_ASSERT(entries->n > 0);
	BF_DATA(err, entries->ranges[entries->n - 1].last < load->rows, -1,
			"the files of a load have %lld rows, and entry %lld is needed", (long long) load->rows,
			(long long) entries->ranges[entries->n - 1].last);
	BF_NEW(a, r, 1, err);
	BF_NEW(a, r->cols, columns->n_fields, err);
	r->base = (BfReader){next_batch, file_name};
	r->table = t;
	r->load = load;
	r->file = load->files;
	r->entries = entries;
	r->columns = columns;
	r->filter.counters = &r->counters;
	if (where != NULL)
	{
		r->filter.pred = where->pred;
		r->filter.prune = where->prune;
	}
	for (int32_t i = 0; i < BF_BATCH_ROWS; i++)
		r->timestamp[i] = load->time_ms;
	BF_TRY(bf_arena_child(a, "loaded file", FILE_BYTES_MAX, &r->arena, err));
	*out = &r->base;
	return BF_OK;
}
