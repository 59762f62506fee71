/*
 * exec/group/spool.c: see spool.h.
 */
#include "exec/group/spool.h"

#define EXTENT_BYTES_MIN ((size_t) 32 << 10)
#define EXTENT_BYTES_MAX ((size_t) 256 << 10)
/* A writer has a buffer for one extent, which must be a small part of the memory. */
#define EXTENTS_IN_MEMORY 8

size_t
bf_spool_extent_bytes(const BfSpool *s)
{
	return s->bytes_max >= EXTENT_BYTES_MAX * EXTENTS_IN_MEMORY ? EXTENT_BYTES_MAX
																: EXTENT_BYTES_MIN;
}

/* A thread that finds the list locked does without it. */
int64_t
bf_spool_take_extent(BfSpool *s)
{
	int64_t position = -1;

	if (!atomic_exchange(&s->locked, true))
	{
		position = s->n_free > 0 ? s->free[--s->n_free] : -1;
		s->locked = false;
	}
	return position >= 0 ? position : bf_spool_take_range(s, bf_spool_extent_bytes(s));
}

void
bf_spool_give_extent(BfSpool *s, int64_t position, uint32_t generation)
{
	if (generation != s->generation || atomic_exchange(&s->locked, true))
		return;
	if (s->n_free < BF_SPOOL_FREE_MAX)
		s->free[s->n_free++] = position;
	s->locked = false;
}

void
bf_spool_forget_file(BfSpool *s)
{
	s->file = NULL;
	s->file_bytes = 0;
	s->n_free = 0;
	s->generation++;
}
