/*
 * scan/loaded.c: see loaded.h.
 */
#include "scan/loaded.h"

#include <string.h>

#include "read/format/formats.h"

#include "read/readers/retyped.h"
#include "json/members.h"
#include "scan/data_file.h"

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
	BfArena *lasting;	 /* borrowed */
	BfVector *cols;
	BfVector **parts; /* by column: the children of its member vector; NULL: it has had none */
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
	BF_TRY(bf_hide_retyped_columns(r->arena, file->schema, r->columns, &read.projection, err));
	read.end_group = file->n_groups;
	return bf_file_read(r->arena, file, &read, &r->rows, err);
}

/* Each file counts its dictionaries anew, and has them where the last one had its own. */
static void
number_dictionary(LoadReader *r, BfVector *v)
{
	if (v->form != BF_VEC_DICT)
		return;
	v->dict_epoch += r->epochs_before;
	if (v->dict_epoch > r->last_epoch)
		r->last_epoch = v->dict_epoch;
}

/* Of nested vectors, only a member vector has dictionaries. */
static BfStatus
number_dictionaries(LoadReader *r, BfError *err)
{
	BF_ASSERT(r->batch.n_cols <= r->columns->n_fields);
	for (int32_t i = 0; i < r->batch.n_cols; i++)
	{
		BfVector *v = &r->cols[i];

		*v = r->batch.cols[i];
		number_dictionary(r, v);
		if (!bf_is_member_vector(v))
			continue;
		if (r->parts[i] == NULL)
			BF_NEW(r->lasting, r->parts[i], v->n_children, err);
		v->children = memcpy(r->parts[i], v->children, (size_t) v->n_children * sizeof *v);
		for (int32_t k = 0; k < v->n_children; k++)
			number_dictionary(r, &v->children[k]);
	}
	r->batch.cols = r->cols;
	return BF_OK;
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
	BF_TRY(number_dictionaries(r, err));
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
	BF_NEW(a, r->parts, columns->n_fields, err);
	r->lasting = a;
	r->base = (BfReader){.next = next_batch, .name = file_name};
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

/* ---- damage ---- */

static BfStatus
read_all(BfArena *a, const BfIceTable *t, const BfIceLoaded *load, const BfRangeSet *entries,
		 BfError *err)
{
	BfProjection columns = {.schema = t->schema, .n_fields = t->schema->n_fields};
	const BfBatch *batch;
	BfReader *reader;
	int32_t *fields;

	BF_NEW(a, fields, columns.n_fields, err);
	for (int32_t i = 0; i < columns.n_fields; i++)
		fields[i] = i;
	columns.fields = fields;
	BF_TRY(bf_scan_loaded(a, t, load, entries, &columns, NULL, &reader, err));
	do
		BF_TRY(reader->next(reader, &batch, err));
	while (batch != NULL);
	return BF_OK;
}

/* Returns the error unless it means damage. */
static BfStatus
add_damage(BfArena *a, BfRange entries, BfGoneList *out, BfError *err)
{
	char *why;

	if (err->code != BF_ERR_CORRUPT && err->code != BF_ERR_NOTFOUND)
		return err->code;
	BF_TRY_PTR(a, why, bf_arena_printf(a, "\"%s\": %s", err->object, err->text), err);
	out->items[out->n++] = (BfGone){entries, why};
	bf_error_clear(err);
	return BF_OK;
}

BfStatus
bf_scan_loaded_damage(BfArena *a, const BfIceTable *t, const BfIceLoaded *load, const char *path,
					  int64_t n_entries, const BfRangeSet *entries, BfGoneList *out, BfError *err)
{
	BfArena *rows;
	char *why;

	*out = (BfGoneList){0};
	BF_NEW(a, out->items, load != NULL ? load->n_files + 1 : 1, err);
	if (load == NULL)
		return add_damage(a, (BfRange){0, n_entries - 1}, out, err);
	BF_TRY(bf_arena_child(a, "loaded rows", BF_SCAN_READER_BYTES_MAX, &rows, err));
	for (int32_t i = 0; i < load->n_files; i++)
	{
		BfRange of_file = load->files[i].entries;
		BfRangeSet wanted;

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_rangeset_intersect(a, entries, &(BfRangeSet){1, &of_file}, &wanted, err));
		if (wanted.n > 0 && read_all(rows, t, load, &wanted, err) != BF_OK)
			BF_TRY(add_damage(
				a, (BfRange){wanted.ranges[0].first, wanted.ranges[wanted.n - 1].last}, out, err));
		bf_arena_reset(rows);
	}
	if (load->rows >= n_entries)
		return BF_OK;
	BF_TRY_PTR(a, why, bf_arena_printf(a, "\"%s\" is cut short", path), err);
	out->items[out->n++] = (BfGone){{load->rows, n_entries - 1}, why};
	return BF_OK;
}
