/*
 * read/key_index/fences.c: see fences.h.
 */
#include "read/key_index/fences.h"

#include <string.h>

#define FIRST_STRIDE 8

BfPkFences
bf_pk_fences_begin(BfPkKey *room)
{
	return (BfPkFences){room, 0, FIRST_STRIDE};
}

void
bf_pk_fences_add_block(BfPkFences *f, int32_t n_blocks, const BfPkKey *last)
{
	if (n_blocks % f->stride != 0)
		return;
	f->all[f->n++] = *last;
	if (f->n < BF_PK_FENCES_MAX)
		return;
	f->n /= 2;
	f->stride *= 2;
	for (int32_t i = 0; i < f->n; i++)
		f->all[i] = f->all[2 * i + 1];
}

BfView
bf_pk_fences_write(const BfPkKey *fences, int32_t n, uint8_t *room)
{
	uint32_t len = 0;

	for (int32_t i = 0; i < n; i++)
	{
		room[len++] = fences[i].len;
		memcpy(room + len, fences[i].bytes, fences[i].len);
		len += fences[i].len;
	}
	return (BfView){room, len};
}

int32_t
bf_pk_fences_read(BfView bytes, BfPkKey *out)
{
	const uint8_t *end = bytes.ptr + bytes.len;
	int32_t n = 0;

	for (const uint8_t *p = bytes.ptr; p < end && *p <= BF_PK_BYTES_MAX && *p < end - p;
		 p += 1 + *p)
	{
		if (out != NULL)
		{
			out[n].len = *p;
			memcpy(out[n].bytes, p + 1, *p);
		}
		n++;
	}
	return n;
}

BfView
bf_pk_files_write(const int64_t *files, int32_t n, uint8_t *room)
{
	for (int32_t i = 0; i < n; i++)
		bf_store64le(room + (size_t) i * sizeof *files, (uint64_t) files[i]);
	return (BfView){room, (uint32_t) ((size_t) n * sizeof *files)};
}

void
bf_pk_files_read(const uint8_t *bytes, int32_t n, int64_t *out)
{
	for (int32_t i = 0; i < n; i++)
		out[i] = (int64_t) bf_load64le(bytes + (size_t) i * sizeof *out);
}
