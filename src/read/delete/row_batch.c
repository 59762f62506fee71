/*
 * read/delete/row_batch.c: see row_batch.h.
 */
#include "read/delete/row_batch.h"

#include "base/sort.h"

static int
compare_places(const void *a, const void *b)
{
	const BfRowToDelete *x = *(BfRowToDelete *const *) a;
	const BfRowToDelete *y = *(BfRowToDelete *const *) b;

	if (x->source.key != y->source.key)
		return x->source.key < y->source.key ? -1 : 1;
	if (x->row != y->row)
		return x->row < y->row ? -1 : 1;
	return (x > y) - (x < y);
}

int
bf_delete_group_size(BfRowToDelete *const *sorted, BfRowToDelete *const *end)
{
	int n = 0;

	while (sorted + n < end && sorted[n]->source.key == sorted[0]->source.key &&
		   sorted[n]->row / BF_DELETE_RANGE_ROWS == sorted[0]->row / BF_DELETE_RANGE_ROWS)
		n++;
	return n;
}

static int
count_records(BfRowToDelete *const *sorted, BfRowToDelete *const *end)
{
	int records = 0;

	while (sorted < end)
	{
		const int n = bf_delete_group_size(sorted, end);

		records += n < BF_DELETE_BITMAP_ROWS_MIN ? n : 1;
		sorted += n;
	}
	return records;
}

BfStatus
bf_delete_batch_sort(const BfHost *host, BfRowToDelete *rows, int *n, BfRowToDelete **sorted,
					 BfError *err)
{
	for (;; *n /= 2)
	{
		BF_TRY(bf_check_cancel(host, err));
		for (int i = 0; i < *n; i++)
			sorted[i] = &rows[i];
		bf_sort((void *) sorted, (size_t) *n, sizeof *sorted, compare_places);
		if (count_records(sorted, sorted + *n) <= BF_DELETE_BATCH_RECORDS_MAX)
			return BF_OK;
	}
}

int32_t
bf_successors_count(const bool *replaces, int32_t n)
{
	int32_t count = 0;

	for (int32_t i = 0; i < n; i++)
		count += replaces == NULL || replaces[i];
	return count;
}

BfView
bf_successors_detail(const int32_t *order, int32_t n, const bool *replaces, int32_t *room)
{
	for (int32_t i = 0; i < n; i++)
	{
		const int32_t row = order != NULL ? order[i] : i;

		room[i] = replaces == NULL || replaces[row] ? row : BF_NO_SUCCESSOR;
	}
	return (BfView){(const uint8_t *) room, (uint32_t) ((size_t) n * sizeof *room)};
}
