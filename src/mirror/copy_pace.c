/*
 * mirror/copy_pace.c: see copy_pace.h.
 */
#include "mirror/copy_pace.h"

/* Each step compares its keys with those of the earlier ones. */
#define STEPS_MAX 32
/* Each step sets up a load, so one that is fast reads more. */
#define STEP_MS 2000
#define STEP_GROWTH_MAX 4

#define FIRST_PAGES 8
#define PAGE_ITEMS 256 /* the last part of a page has all further items */
#define PAGE_MAX (UINT32_MAX - 1)
#define CHUNK_BYTES (4 << 20)
#define CHUNK_MS 200

#define RETRY_MS 250
#define RETRY_DOUBLINGS_MAX 8
#define RETRY_PAUSES 4 /* a pause is at least so many times as long as the attempt */
#define RETRY_MS_MAX 3600000

static int64_t
least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t
greatest(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

BfCopyPace
bf_copy_pace(uint32_t first_page, int64_t pages, int64_t bytes, int32_t block_bytes)
{
	BfCopyPace p = {.end = {first_page, 0},
					.pages = pages,
					.page_bytes = greatest(bytes / greatest(pages, 1), block_bytes)};

	p.items_max = greatest((int64_t) 2 * CHUNK_BYTES * PAGE_ITEMS / p.page_bytes, 1);
	p.items = least((int64_t) FIRST_PAGES * PAGE_ITEMS, p.items_max);
	return p;
}

bool
bf_copy_pace_next(BfCopyPace *p)
{
	const BfHeapTid at = p->end;
	const int64_t pages = at.item == 0 ? p->items / PAGE_ITEMS : 0;
	const int64_t items = pages > 0 ? pages * PAGE_ITEMS : least(p->items, PAGE_ITEMS - at.item);

	if (at.page >= p->pages)
		return false;
	p->first = at;
	if (at.item + p->items < PAGE_ITEMS)
		p->end.item = (uint16_t) (at.item + p->items);
	else
		p->end = (BfHeapTid){(uint32_t) least(at.page + greatest(pages, 1), PAGE_MAX), 0};
	p->bytes = items * p->page_bytes / PAGE_ITEMS;
	return true;
}

void
bf_copy_pace_adjust(BfCopyPace *p, int64_t bytes, int64_t ms)
{
	const int64_t load = greatest(bytes / CHUNK_BYTES, ms / CHUNK_MS);

	p->items = load == 0 ? least(2 * p->items, p->items_max) : greatest(p->items / load, 1);
}

BfCopyStep
bf_copy_step(int64_t table_bytes, int64_t least_bytes)
{
	return (BfCopyStep){greatest(least_bytes, table_bytes / STEPS_MAX), STEP_MS,
						STEP_GROWTH_MAX * least_bytes};
}

int64_t
bf_retry_pause_ms(int32_t failures, bool passes, int64_t attempt_ms)
{
	const int64_t doubled_ms = (int64_t) RETRY_MS
							   << (passes ? least(failures, BF_TRANSIENT_DOUBLINGS_MAX)
										  : least(failures + 2, RETRY_DOUBLINGS_MAX));

	return least(greatest(doubled_ms, passes ? 0 : RETRY_PAUSES * attempt_ms), RETRY_MS_MAX);
}
