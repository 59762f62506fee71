/*
 * lake/policy/compact.c: see compact.h.
 */
#include "lake/policy/compact.h"

#include <string.h>

#include "base/sort.h"

#define MANY_FILES 32
#define TOO_MANY_FILES 96
#define GROWTH 4.0
#define GROWTH_MANY 24.0
#define GROWTH_QUIET 1.5
#define DELETED_SHARE 5

static int
compare_sizes(const void *x, const void *y)
{
	const BfCompactFile *a = x, *b = y;

	if (a->bytes != b->bytes)
		return a->bytes < b->bytes ? -1 : 1;
	return (a->number > b->number) - (a->number < b->number);
}

/* How many of the smallest are due. Those of one commit alone are not, when they fill a file: that
 * is what writing them made, and would make again. */
static int32_t
small_ones_due(const BfCompactRule *rule, const BfCompactFile *files, int32_t n, bool quiet)
{
	bool one_commit = true;
	int32_t due = 0;
	double sum = 0;

	for (int32_t i = 0; i < n; i++)
	{
		double largest = (double) files[i].bytes;
		bool full;

		BF_ASSERT(i == 0 || files[i - 1].bytes <= files[i].bytes);
		sum += largest;
		full = sum >= (double) rule->target_bytes;
		one_commit = one_commit && files[i].commit == files[0].commit;
		if (i == 0 || (full && one_commit))
			continue;
		if ((quiet && sum >= GROWTH_QUIET * largest) ||
			((full || i + 1 >= TOO_MANY_FILES) && sum >= GROWTH * largest) ||
			(i + 1 >= MANY_FILES && sum >= GROWTH_MANY * largest))
			due = i + 1;
	}
	return due;
}

static bool
deletes_count(const BfCompactRule *rule, const BfCompactFile *f)
{
	if (f->deleted_at == BF_TIME_NEVER)
		return false;
	return rule->rewrite != BF_REWRITE_DUE || f->deleted_at <= rule->old ||
		   f->rows_deleted > (f->rows - 1) / DELETED_SHARE;
}

void
bf_compact_choose(const BfCompactRule *rule, BfCompactFile *files, int32_t n)
{
	int32_t n_small = 0;
	bool quiet = true;

	BF_ASSERT(rule->rewrite > BF_REWRITE_NONE && rule->rewrite < BF_REWRITE_COUNT);
	BF_ASSERT(rule->target_bytes > 0 && n > 0);
	bf_sort(files, (size_t) n, sizeof *files, compare_sizes);
	for (int32_t i = 0; i < n; i++)
	{
		n_small += files[i].bytes < rule->target_bytes / 2;
		quiet = quiet && files[i].written_at <= rule->old;
	}
	if (rule->rewrite == BF_REWRITE_DUE)
		n_small = small_ones_due(rule, files, n_small, quiet);
	for (int32_t i = 0; i < n; i++)
		if (rule->rewrite == BF_REWRITE_PARTITIONING)
			files[i].chosen = files[i].is_outdated;
		else
			files[i].chosen = rule->rewrite == BF_REWRITE_ALL || (n_small > 1 && i < n_small) ||
							  deletes_count(rule, &files[i]);
}

bool
bf_rewrite_named(const char *word, BfRewrite *out)
{
	static const char *const words[BF_REWRITE_COUNT] = {[BF_REWRITE_NONE] = "none",
														[BF_REWRITE_DUE] = "due",
														[BF_REWRITE_SMALL] = "small",
														[BF_REWRITE_PARTITIONING] = "partitioning",
														[BF_REWRITE_ALL] = "all"};

	for (*out = 0; *out < BF_REWRITE_COUNT; ++*out)
		if (strcmp(word, words[*out]) == 0)
			return true;
	return false;
}
