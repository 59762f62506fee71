/*
 * scan/prefetch.c: see prefetch.h.
 */
#include "scan/prefetch.h"

#include "base/minmax.h"
#include "scan/data_file.h"

#define FILES_FIRST 16
#define FILES_MAX 64
/* A process takes at most so many units early, and at most this part of those that are left. */
#define EARLY_UNITS_MAX 8
#define EARLY_PART 8
/* Of row groups that belong to units which are not open yet. */
#define ROW_GROUP_BYTES_MAX ((int64_t) 32 << 20)

struct BfPrefetch
{
	const BfHost *host;
	BfPrefetchFile files[FILES_MAX]; /* in the order of their units */
	int32_t n_files;
	int32_t n_passed; /* units that were looked at */
	int32_t n_done;	  /* files that were read */
};

const BfScanUnit *
bf_prefetch_unit(BfUnitOrder order, int32_t number)
{
	return &order.list->units[order.last_first ? order.list->n_units - 1 - number : number];
}

bool
bf_prefetch_is_remote(BfUnitOrder order, int32_t number)
{
	const BfScanUnit *u = bf_prefetch_unit(order, number);

	return !order.list->tiers[u->tier].log && bf_is_uri(u->path);
}

static void
free_files(void *arg)
{
	BfPrefetch *p = arg;

	while (p->n_files > 0)
		bf_arena_free(p->files[--p->n_files].arena);
}

BfStatus
bf_prefetch_new(BfArena *a, int32_t next, BfPrefetch **out, BfError *err)
{
	BfPrefetch *p;

	BF_NEW(a, p, 1, err);
	p->host = bf_arena_host(a);
	p->n_passed = next;
	if (!bf_arena_on_cleanup(a, free_files, p))
		return bf_arena_fail(a, 0, err);
	*out = p;
	return BF_OK;
}

static BfStatus
add_file(BfPrefetch *p, BfUnitOrder order, int32_t first, int32_t last, BfError *err)
{
	BfArena *arena = bf_arena_new(p->host, "prefetched file", BF_SCAN_METADATA_BYTES_MAX);

	BF_ASSERT(p->n_files < FILES_MAX);
	if (arena == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	p->files[p->n_files] = (BfPrefetchFile){.first = first,
											.last = last,
											.arena = arena,
											.needs_footer = bf_prefetch_is_remote(order, first),
											.is_first_of_scan = p->n_done == 0 && p->n_files == 0,
											.bytes = -1};
	p->n_files++;
	p->n_passed = last + 1;
	return BF_OK;
}

static void
drop_first_file(BfPrefetch *p)
{
	bf_arena_free(p->files[0].arena);
	p->n_files--;
	memmove(p->files, p->files + 1, (size_t) p->n_files * sizeof *p->files);
	p->n_done++;
}

BfStatus
bf_prefetch_advance(BfPrefetch *p, BfUnitOrder order, int32_t first_open, BfError *err)
{
	while (p->n_files > 0 && p->files[0].last < first_open)
		drop_first_file(p);
	while (p->n_passed < order.list->n_units &&
		   p->n_files < BF_MIN(FILES_FIRST + p->n_done, FILES_MAX))
	{
		const int32_t first = p->n_passed;

		if (bf_prefetch_is_remote(order, first))
			BF_TRY(
				add_file(p, order, first, first + bf_prefetch_unit(order, first)->pieces - 1, err));
		else
			p->n_passed++;
	}
	return BF_OK;
}

int32_t
bf_prefetch_pop(BfPrefetch *p)
{
	if (p->n_files > 0)
		drop_first_file(p);
	return p->n_files > 0 ? p->files[0].first : -1;
}

BfStatus
bf_prefetch_take_early(BfPrefetch *p, BfUnitOrder order, int32_t number, BfScanNext *next,
					   BfError *err)
{
	const int32_t n_units = order.list->n_units;

	if (p->n_files == 0)
		BF_TRY(add_file(p, order, number, number, err));
	while (p->n_files <= BF_MIN(EARLY_UNITS_MAX, (n_units - p->n_passed) / EARLY_PART) &&
		   bf_prefetch_is_remote(order, p->n_passed) && (number = next->take(next, n_units)) >= 0)
		BF_TRY(add_file(p, order, number, number, err));
	return BF_OK;
}

BfPrefetchFile *
bf_prefetch_next_footer(BfPrefetch *p)
{
	for (BfPrefetchFile *f = p->files; f < p->files + p->n_files; f++)
		if (f->needs_footer)
		{
			f->needs_footer = false;
			return f;
		}
	return NULL;
}

BfPrefetchFile *
bf_prefetch_next_row_groups(BfPrefetch *p, BfUnitOrder order, int32_t opened)
{
	int64_t bytes = 0;

	for (int32_t i = 0; i < p->n_files; i++)
	{
		BfPrefetchFile *f = &p->files[i];

		if (f->first <= opened || !bf_prefetch_is_remote(order, f->first))
			continue;
		if (bytes >= ROW_GROUP_BYTES_MAX || i >= (FILES_FIRST + p->n_done) / 2)
			break;
		if (f->bytes < 0)
		{
			f->bytes = 0;
			return f;
		}
		bytes += f->bytes;
	}
	return NULL;
}
