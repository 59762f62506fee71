/*
 * lake/maintain/prefetch.c: see prefetch.h.
 */
#include "lake/maintain/prefetch.h"

#include "base/minmax.h"

#define WHOLE_BYTES_MAX (INT64_C(2) << 20)
#define FOOTER_BYTES (INT64_C(64) << 10)

int64_t
bf_input_prefetch_bytes(int64_t file_size)
{
	return file_size <= WHOLE_BYTES_MAX ? BF_MAX(file_size, 0) : FOOTER_BYTES;
}

static void
announce(BfArena *a, const BfIceTable *t, const char *path, int64_t size)
{
	bf_store_prefetch_end(a, bf_ice_file(t, path, size), bf_input_prefetch_bytes(size));
}

void
bf_input_prefetch(BfArena *a, const BfIceTable *t, const BfIceDataFile *f)
{
	announce(a, t, f->path, f->file_size);
	for (int32_t i = 0; i < f->own.n; i++)
		announce(a, t, f->own.files[i]->path, f->own.files[i]->file_size);
}
