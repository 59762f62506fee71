/*
 * lake/moved_rows/sort.c: sorts arrays that have an element for each row, and can be cancelled.
 *
 * bf_sort does not poll, so it gets only short ranges. Longer ones are divided here, in place,
 * around the median of a sample.
 */
#include "lake/moved_rows/internal.h"

/* bf_sort takes some milliseconds for so many elements. */
#define SHORT_MAX 16384
#define SAMPLE 31
#define ELEMENT_BYTES_MAX 128
/* Medians of samples halve a range, so this is reached only if most elements compare equal. */
#define DIVISIONS_MAX 64

typedef struct Sort
{
	const BfHost *host;
	size_t size;
	BfCompare compare;
} Sort;

/* Moves the elements that come before the pivot to the front, and counts them. */
static BfStatus
divide(const Sort *s, uint8_t *base, size_t n, size_t *n_before, BfError *err)
{
	_Alignas(16) uint8_t sample[SAMPLE * ELEMENT_BYTES_MAX];
	uint8_t moved[ELEMENT_BYTES_MAX];
	const size_t size = s->size;

	for (size_t i = 0; i < SAMPLE; i++)
		memcpy(sample + i * size, base + i * (n / SAMPLE) * size, size);
	bf_sort(sample, SAMPLE, size, s->compare);
	*n_before = 0;
	for (size_t i = 0; i < n; i++)
	{
		if (i % SHORT_MAX == 0)
			BF_TRY(bf_check_cancel(s->host, err));
		if (s->compare(base + i * size, sample + SAMPLE / 2 * size) >= 0)
			continue;
		memcpy(moved, base + i * size, size);
		memmove(base + i * size, base + *n_before * size, size);
		memcpy(base + (*n_before)++ * size, moved, size);
	}
	return BF_OK;
}

static BfStatus
sort_range(const Sort *s, uint8_t *base, size_t n, int divisions, BfError *err)
{
	size_t n_before;

	if (n <= SHORT_MAX || divisions == 0)
	{
		bf_sort(base, n, s->size, s->compare);
		return bf_check_cancel(s->host, err);
	}
	BF_TRY(divide(s, base, n, &n_before, err));
	BF_TRY(sort_range(s, base, n_before, divisions - 1, err));
	return sort_range(s, base + n_before * s->size, n - n_before, divisions - 1, err);
}

BfStatus
bfi_follow_sort(const BfHost *host, void *base, int64_t n, size_t size, BfCompare compare,
				BfError *err)
{
	BF_NEVER(err, n < 0 || size > ELEMENT_BYTES_MAX);
	return sort_range(&(Sort){host, size, compare}, base, (size_t) n, DIVISIONS_MAX, err);
}
