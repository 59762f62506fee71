/*
 * read/format/format.c: what the readers of all formats share; see format.h.
 */
#include "read/format/format.h"

BfStatus
bf_file_open(BfArena *a, const BfFileFormat *format, BfFileAccess access, BfOpenFile **out,
			 BfError *err)
{
	BF_NEW_RAW(a, *out, 1, err);
	**out = (BfOpenFile){.format = format,
						 .access = access,
						 .n_rows = -1,
						 .n_rows_claimed = -1,
						 .needs_columns = true};
	return format->open(a, *out, err);
}

BfStatus
bf_file_expect_rows(BfOpenFile *f, int64_t n, BfError *err)
{
	if (f->n_rows >= 0)
		return bf_counted_check("file", f->access.ref.uri, f->n_rows, (BfRowClaim){.n = n}, err);
	f->n_rows_claimed = n;
	return BF_OK;
}

BfStatus
bf_file_read(BfArena *a, const BfOpenFile *f, const BfFileRead *read, BfReader **out, BfError *err)
{
	BfFileRead whole = *read;
	BfFilter *filter;
	BfReader *below;

	if (f->format->row_groups != NULL)
		return f->format->read(a, f, read, out, err);
	BF_TRY(bf_filter_new(a, read->projection, read->filter, &filter, err));
	whole.projection = bf_filter_projection(filter);
	BF_TRY(f->format->read(a, f, &whole, &below, err));
	if (f->n_rows_claimed >= 0)
		BF_TRY(bf_counted_reader(a, below, (BfRowClaim){.n = f->n_rows_claimed}, &below, err));
	if (read->kept != NULL)
		return bf_keep_reader(a, read->kept, filter, read->n_rows_estimated, below, out, err);
	return bf_filter_reader(a, filter, below, out, err);
}

BfStatus
bf_file_member_places(BfArena *a, const BfOpenFile *f, const BfField *field, bool *in_columns,
					  bool *in_text, BfError *err)
{
	if (f->format->row_groups != NULL)
		return f->format->row_groups->member_places(a, f, field, in_columns, in_text, err);
	for (int32_t node = 0; node < field->members->n; node++)
		in_text[node] = true;
	return BF_OK;
}
