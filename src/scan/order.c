/*
 * scan/order.c: see order.h.
 */
#include "scan/order.h"

#include <stdlib.h>

#include "base/sort.h"
#include "vec/bits.h"

/* The ranks of a task's first and last rows. first > last: the task has no rows. */
typedef struct Span
{
	int64_t first;
	int64_t last;
	const BfScanUnit *task; /* a copy, outside of the list */
} Span;

struct BfOrderProof
{
	BfScanList *list;
	bool descending;
	Span *spans;
};

BfStatus
bf_order_proof_new(BfArena *a, BfScanList *list, bool descending, BfOrderProof **out, BfError *err)
{
	BfOrderProof *p;
	BfScanUnit *copies;

	BF_NEW_RAW(a, p, 1, err);
	*p = (BfOrderProof){.list = list, .descending = descending};
	BF_NEW_RAW(a, p->spans, list->n_units, err);
	BF_NEW_RAW(a, copies, list->n_units, err);
	for (int32_t i = 0; i < list->n_units; i++)
	{
		copies[i] = list->units[i];
		p->spans[i] = (Span){INT64_MAX, INT64_MIN, &copies[i]};
	}
	*out = p;
	return BF_OK;
}

bool
bf_order_proof_add(BfOrderProof *p, const BfScanUnit *task, const int64_t *values,
				   const uint64_t *valid, const uint64_t *rows, int32_t n)
{
	Span *span = &p->spans[task - p->list->units];
	const int64_t first = bf_order_rank(values[bf_bits_next(rows, n, 0)], p->descending);
	const int64_t flip = bf_order_rank(0, p->descending);
	int64_t last = span->last;
	bool in_order = true;

	for (int32_t i = 0; i < n; i++)
	{
		if (!bf_valid(rows, i))
			continue;
		in_order &= bf_valid(valid, i) && (values[i] ^ flip) >= last;
		last = values[i] ^ flip;
	}
	span->first = first < span->first ? first : span->first;
	span->last = last;
	return in_order;
}

static int
compare_spans(const void *x, const void *y)
{
	const Span *a = x;
	const Span *b = y;

	return a->first != b->first ? (a->first < b->first ? -1 : 1)
								: (a->last > b->last) - (a->last < b->last);
}

bool
bf_order_proof_arrange(BfOrderProof *p)
{
	const int32_t n = p->list->n_units;

	bf_sort(p->spans, (size_t) n, sizeof *p->spans, compare_spans);
	for (int32_t i = 1; i < n; i++)
		if (p->spans[i - 1].last > p->spans[i].first)
			return false;
	for (int32_t i = 0; i < n; i++)
		p->list->units[i] = *p->spans[i].task;
	return true;
}
