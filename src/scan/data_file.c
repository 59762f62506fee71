/*
 * scan/data_file.c: see data_file.h.
 */
#include "scan/data_file.h"

#include "base/minmax.h"
#include "read/format/formats.h"

/* Rows that are nearer to each other are read as one range. */
#define GAP_ROWS 1024
#define CONTAINER_ROWS 65536

static BfStatus
reach_row(void *arg, uint64_t row, BfError *err)
{
	BfRangeSet *set = arg;

	(void) err;
	if (set->n == 0 || (int64_t) row > set->ranges[set->n - 1].last + GAP_ROWS)
		set->ranges[set->n++].first = (int64_t) row;
	set->ranges[set->n - 1].last = (int64_t) row;
	return BF_OK;
}

BfStatus
bf_scan_ranges_around(BfArena *a, const BfRows *rows, BfRangeSet *out, BfError *err)
{
	out->n = 0;
	BF_NEW(a, out->ranges, (size_t) rows->n * (CONTAINER_ROWS / GAP_ROWS), err);
	return bf_rows_visit(rows, reach_row, out, err);
}

BfStatus
bf_scan_data_file_filtered(BfArena *a, const BfIceTable *t, const BfIceDataFile *f,
						   const BfProjection *columns, const BfRowFilter *what, BfReader **out,
						   BfError *err)
{
	const BfFileAccess access = {.ref = bf_ice_file(t, f->path, f->file_size)};
	BfFileRead read = {.projection = columns, .filter = what, .verify_checksums = true};
	BfConstants *constants;
	BfOpenFile *file;

	BF_NEW(a, constants, 1, err);
	*constants = (BfConstants){f->n_constants, f->constant_ids, f->constants};
	BF_TRY(bf_file_open(a, bf_file_format_of(f), access, &file, err));
	BF_TRY(bf_file_expect_rows(file, f->record_count, err));
	read.constants = constants;
	read.end_group = file->n_groups;
	return bf_file_read(a, file, &read, out, err);
}

BfStatus
bf_scan_data_file(BfArena *a, const BfIceTable *t, const BfIceDataFile *f,
				  const BfProjection *columns, BfReader **out, BfError *err)
{
	return bf_scan_data_file_filtered(a, t, f, columns, NULL, out, err);
}

/* A file of unknown size is left alone, since opening it would wait. */
static BfStatus
announce(BfArena *a, BfFileRef ref, BfStoreRange range, BfError *err)
{
	BfStoreFile *file;
	BfStatus status;

	if (!bf_is_uri(ref.uri) || ref.size <= 0 || range.len <= 0)
		return BF_OK;
	status = bf_store_open(a, ref, &file, err);
	if (status == BF_OK)
		(void) bf_store_prefetch(file, &range, 1);
	else if (status != BF_ERR_CANCEL)
		bf_error_clear(err);
	return status == BF_ERR_CANCEL ? status : BF_OK;
}

BfStatus
bf_scan_prefetch_file(BfArena *a, const BfFileFormat *format, const BfFileAccess *access,
					  const BfIceDataFile *f, bool all_deletes, BfError *err)
{
	BF_TRY(announce(a, access->ref, format->first_read(access->footers, access->ref), err));
	for (int32_t i = 0; f != NULL && i < (all_deletes ? bf_ice_n_deletes(f) : f->own.n); i++)
	{
		const BfIceDeleteFile *d = bf_ice_delete(f, i);

		BF_TRY(announce(a, bf_file_ref_immutable(access->ref.store, d->path, d->file_size),
						(BfStoreRange){0, d->file_size}, err));
	}
	return BF_OK;
}

/* The row groups of a task, and its slice of them. */
typedef struct Share
{
	int32_t first;
	int32_t end;
	int32_t slices;
} Share;

static Share
share_of(const BfScanUnit *u, BfFileCut cut)
{
	const int32_t groups = u->n_groups > 0 ? u->n_groups : cut.n_groups;
	const int32_t slices = groups > 0 ? BF_MIN(cut.slices_max, u->pieces / groups) : 0;

	if (slices < 2)
		return (Share){bf_scan_piece_start(u, groups, u->piece, cut.tapers),
					   bf_scan_piece_start(u, groups, u->piece + 1, cut.tapers), 0};
	return (Share){u->first_group + BF_MIN(u->piece / slices, groups),
				   u->first_group + BF_MIN(u->piece / slices + 1, groups), slices};
}

bool
bf_scan_piece_is_empty(const BfScanUnit *u, BfFileCut cut)
{
	const Share own = share_of(u, cut);

	return own.first == own.end;
}

void
bf_scan_choose_row_groups(const BfScanUnit *u, BfFileCut cut, BfFileRead *read, BfRowFilter *once)
{
	const int64_t groups = u->n_groups > 0 ? u->n_groups : cut.n_groups;
	const Share own = share_of(u, cut);

	BF_ASSERT(own.slices == 0 || (read->kept == NULL && once->bound == NULL && !once->extremes));
	read->first_group = own.first;
	read->end_group = own.end;
	once->slices = own.slices;
	once->slice = own.slices > 0 ? u->piece % own.slices : 0;
	/* The best row groups are often neighbours, and would all be one thread's. */
	if (u->pieces > 1 && once->bound != NULL)
	{
		BF_ASSERT(read->kept == NULL && u->n_groups == 0);
		once->shares = u->pieces;
		once->share = cut.last_first ? u->pieces - 1 - u->piece : u->piece;
		read->first_group = 0;
		read->end_group = (int32_t) groups;
	}
	if (read->kept == NULL)
		read->filter = once;
}
