/*
 * lake/write/delete_file.c: see delete_file.h.
 */
#include "lake/write/delete_file.h"

#include "read/delete/write.h"
#include "lake/write/file_names.h"

static bool
takes_vectors(const BfIceTable *t)
{
	return t->metadata->format_version >= 3;
}

const char *
bf_delete_file_suffix(const BfIceTable *t)
{
	return takes_vectors(t) ? BF_VECTOR_FILE_SUFFIX : BF_DATA_FILE_SUFFIX;
}

BfStatus
bf_delete_file_write(BfArena *a, const BfIceTable *t, const BfRows *rows, BfIceThinned *thinned,
					 BfError *err)
{
	BfDeleteWritten is;

	BF_TRY((takes_vectors(t) ? bf_delete_write_vector : bf_delete_write_positions)(
		a, t->location.store, thinned->path, thinned->recorded, rows, &is, err));
	thinned->rows = is.rows;
	thinned->bytes = is.bytes;
	thinned->vector_offset = BF_DELETE_VECTOR_OFFSET;
	thinned->vector_length = is.vector_length;
	return BF_OK;
}
