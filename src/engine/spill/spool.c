/*
 * engine/spill/spool.c: see spool.h.
 */
#include "engine/spill/spool.h"

#include <string.h>

#include "base/owner.h"

#define EXTENT_BYTES_MIN ((size_t) 32 << 10)
#define EXTENT_BYTES_MAX ((size_t) 256 << 10)
/* A writer has a buffer for one extent, which must be a small part of the memory. */
#define EXTENTS_IN_MEMORY 8
/* At most this part of a write is padding. */
#define PADDING_PART 16
#define SLAB_BYTES_MIN ((size_t) 16 << 10)
/* With the arena's header, this fills two huge pages. */
#define SLAB_BYTES_MAX (((size_t) 4 << 20) - 256)
/* So little takes no more than the buffers of a chunk do, whatever the budget says. */
#define WORKING_BYTES_MIN ((size_t) 256 << 10)

typedef struct Extent
{
	struct Extent *before;
	int64_t position;
} Extent;

struct BfSpoolWriter
{
	BfSpool *spool;
	_Atomic int64_t *spilled;
	BfArena *arena; /* borrowed */
	BfArena *slabs;
	uint8_t *slab;
	size_t slab_left;
	size_t own_bytes; /* that are left */
	size_t memory;	  /* of all slabs */
	size_t counted;	  /* of those, in the budget */
	size_t counted_max;
	Extent *extent; /* the one that is being filled; NULL: there is none */
	size_t extent_used;
	uint8_t *unwritten; /* the last bytes of the extent so far; NULL until needed */
	size_t n_unwritten;
};

/* The budget ---------------------------------------------------------------------------------- */

static size_t
count_workers(const BfSpool *s)
{
	return (size_t) s->n_threads + 1;
}

static size_t
budget_of(const BfSpool *s)
{
	return s->bytes_max > SIZE_MAX / count_workers(s) ? SIZE_MAX : s->bytes_max * count_workers(s);
}

size_t
bf_spool_working_bytes(const BfSpool *s)
{
	const size_t used = s->bytes / count_workers(s);
	const size_t half_of_rest = used < s->bytes_max ? (s->bytes_max - used) / 2 : 0;
	const size_t own = s->node_bytes > WORKING_BYTES_MIN ? s->node_bytes : WORKING_BYTES_MIN;

	return half_of_rest > own ? half_of_rest : own;
}

/* Half of its node's share is always the table's, so that others cannot make a small one spill. */
bool
bf_spool_resize(BfSpool *s, size_t *held, size_t wanted)
{
	if (wanted > *held && wanted > WORKING_BYTES_MIN && wanted > s->node_bytes / 2 &&
		s->bytes + (wanted - *held) > budget_of(s))
		return false;
	s->bytes += wanted - *held;
	*held = wanted;
	return true;
}

/* Extents ------------------------------------------------------------------------------------- */

size_t
bf_spool_extent_bytes(const BfSpool *s)
{
	return s->node_bytes >= EXTENT_BYTES_MAX * EXTENTS_IN_MEMORY ? EXTENT_BYTES_MAX
																 : EXTENT_BYTES_MIN;
}

int64_t
bf_spool_take_extent(BfSpool *s)
{
	int64_t position;

	pthread_mutex_lock(&s->lock);
	position = s->n_free > 0 ? s->free[--s->n_free] : -1;
	pthread_mutex_unlock(&s->lock);
	return position >= 0 ? position
						 : atomic_fetch_add(&s->file_bytes, (int64_t) bf_spool_extent_bytes(s));
}

void
bf_spool_give_extent(BfSpool *s, int64_t position)
{
	pthread_mutex_lock(&s->lock);
	if (s->n_free < BF_SPOOL_FREE_MAX)
		s->free[s->n_free++] = position;
	pthread_mutex_unlock(&s->lock);
}

/* Writers ------------------------------------------------------------------------------------- */

static void
give_back(void *writer)
{
	const BfSpoolWriter *w = writer;

	w->spool->bytes -= w->counted;
	w->spool->stored_bytes -= w->counted;
	for (const Extent *e = w->extent; e != NULL; e = e->before)
		bf_spool_give_extent(w->spool, e->position);
}

BfStatus
bf_spool_writer_new(BfArena *a, BfSpool *s, size_t own_bytes, _Atomic int64_t *spilled,
					BfSpoolWriter **out, BfError *err)
{
	BfSpoolWriter *w;

	BF_NEW(a, w, 1, err);
	*w = (BfSpoolWriter){.spool = s,
						 .spilled = spilled,
						 .arena = a,
						 .own_bytes = own_bytes,
						 .counted_max = SIZE_MAX};
	BF_TRY(bf_arena_child(a, "stored rows", SIZE_MAX, &w->slabs, err));
	bf_arena_dense(w->slabs);
	*out = w;
	return bf_arena_on_cleanup(a, give_back, w) ? BF_OK : bf_arena_fail(a, 0, err);
}

void
bf_spool_writer_limit(BfSpoolWriter *w, size_t bytes_max)
{
	w->counted_max = bytes_max;
}

/* Stored bytes leave half of the budget to tables and working memory. */
static bool
admit_slab(BfSpoolWriter *w, size_t bytes)
{
	BfSpool *s = w->spool;

	if (bytes <= w->own_bytes)
	{
		w->own_bytes -= bytes;
		return true;
	}
	if (s->bytes + bytes > budget_of(s) || s->stored_bytes + bytes > budget_of(s) / 2 ||
		w->counted + bytes > w->counted_max)
		return false;
	s->bytes += bytes;
	s->stored_bytes += bytes;
	w->counted += bytes;
	return true;
}

/* *out = NULL: there is no memory left. */
static BfStatus
take_memory(BfSpoolWriter *w, size_t bytes, uint8_t **out, BfError *err)
{
	*out = NULL;
	if (bytes > w->slab_left)
	{
		const size_t share = w->spool->bytes_max / 32;
		size_t slab = w->memory < SLAB_BYTES_MAX / 4 ? w->memory : SLAB_BYTES_MAX;

		slab = slab > share ? share : slab;
		slab = slab < SLAB_BYTES_MIN ? SLAB_BYTES_MIN : slab;
		slab = slab < bytes ? bytes : slab;
		if (!admit_slab(w, slab))
			return BF_OK;
		w->memory += slab;
		BF_NEW_RAW(w->slabs, w->slab, slab, err);
		w->slab_left = slab;
	}
	*out = w->slab;
	w->slab += bytes;
	w->slab_left -= bytes;
	return BF_OK;
}

BfStatus
bf_spool_flush(BfSpoolWriter *w, BfError *err)
{
	BfSpoolFile *file = w->spool->file;
	const size_t n = w->n_unwritten;

	BF_ASSERT(n == 0 || w->extent != NULL);
	w->n_unwritten = 0;
	return n == 0 ? BF_OK
				  : file->write(file, w->extent->position + (int64_t) (w->extent_used - n),
								w->unwritten, n, err);
}

static BfStatus
next_extent(BfSpoolWriter *w, BfError *err)
{
	const size_t rest = bf_spool_extent_bytes(w->spool) - w->extent_used;
	Extent *e;

	/* The kernel takes a whole extent in fewer and larger pages than most of one. */
	if (w->n_unwritten > rest * PADDING_PART)
	{
		memset(w->unwritten + w->n_unwritten, 0, rest);
		w->n_unwritten += rest;
		w->extent_used += rest;
	}
	BF_TRY(bf_spool_flush(w, err));
	BF_NEW_RAW(w->arena, e, 1, err);
	*e = (Extent){w->extent, bf_spool_take_extent(w->spool)};
	w->extent = e;
	w->extent_used = 0;
	return BF_OK;
}

/* Small pieces are gathered, because writers of one file wait for each other in each system call.
 */
static BfStatus
put_in_file(BfSpoolWriter *w, const uint8_t *bytes, size_t n, int64_t *position, BfError *err)
{
	const size_t extent_bytes = bf_spool_extent_bytes(w->spool);
	BfSpoolFile *file = w->spool->file;

	if (!w->spool->has_file)
		BF_TRY(bf_owner_call(file->create, file, err));
	w->spool->has_file = true;
	*w->spilled += (int64_t) n;
	if (n > extent_bytes)
	{
		*position = atomic_fetch_add(&w->spool->file_bytes, (int64_t) n);
		return file->write(file, *position, bytes, n, err);
	}
	if (w->extent == NULL || w->extent_used + n > extent_bytes)
		BF_TRY(next_extent(w, err));
	*position = w->extent->position + (int64_t) w->extent_used;
	if (n >= extent_bytes / 4 && w->n_unwritten == 0)
	{
		w->extent_used += n;
		return file->write(file, *position, bytes, n, err);
	}
	if (w->unwritten == NULL)
		BF_NEW_RAW(w->arena, w->unwritten, extent_bytes, err);
	memcpy(w->unwritten + w->n_unwritten, bytes, n);
	w->n_unwritten += n;
	w->extent_used += n;
	return BF_OK;
}

BfStatus
bf_spool_put(BfSpoolWriter *w, const uint8_t *bytes, size_t n, BfSpoolAddress *out, BfError *err)
{
	uint8_t *memory;

	BF_TRY(take_memory(w, (n + 2 * BF_SPOOL_SPARE_BYTES - 1) & ~(size_t) (BF_SPOOL_SPARE_BYTES - 1),
					   &memory, err));
	*out = (BfSpoolAddress){.memory = memory, .bytes = n};
	if (memory == NULL)
		return put_in_file(w, bytes, n, &out->position, err);
	memcpy(memory, bytes, n);
	return BF_OK;
}
