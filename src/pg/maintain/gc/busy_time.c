/*
 * pg/maintain/gc/busy_time.c: see busy_time.h.
 */
#include "pg/maintain/gc/busy_time.h"

#include "miscadmin.h"

#include "iceberg/table/pace.h"

#define PAUSE_US ((int64) BF_ICE_BUSY_PAUSE_MS * 1000)

static int64
version_of(const char *path)
{
	return strtoi64(strrchr(path, '/') + 1, NULL, 10);
}

static int
newest_first(const ListCell *x, const ListCell *y)
{
	const int64 a = version_of(lfirst(x));
	const int64 b = version_of(lfirst(y));

	return (a < b) - (a > b);
}

int64
bifang_busy_since(BifangListing *listing, List *metadata_files, const char *current, bool was_busy)
{
	int64 *times = palloc(sizeof *times * (Size) (list_length(metadata_files) + 1));
	int64 before_gap = PG_INT64_MIN;
	int64 version = 0;
	int n = 0; /* the newest files, as far as no version is missing between them */
	ListCell *lc;

	list_sort(metadata_files, newest_first);
	foreach (lc, metadata_files)
	{
		const BfPathInfo info = bifang_listing_stat(listing, lfirst(lc));

		CHECK_FOR_INTERRUPTS();
		if (info.kind != BF_PATH_FILE || version_of(lfirst(lc)) > version_of(current))
			continue;
		if (n > 0 && version_of(lfirst(lc)) == version)
		{
			times[n - 1] = Max(times[n - 1], info.mtime_us);
			continue;
		}
		if (n > 0 && version_of(lfirst(lc)) < version - 1)
		{
			/* The files of one commit are uploaded together, in any order. */
			before_gap = Max(before_gap, info.mtime_us + PAUSE_US);
			continue;
		}
		version = version_of(lfirst(lc));
		times[n++] = info.mtime_us;
	}
	for (int i = 0; i < n - 1; i++)
	{
		const int commits = Min(BF_ICE_BUSY_COMMITS, n - 1 - i);

		if (times[i] - times[i + commits] >= commits * PAUSE_US)
			return times[i];
	}
	if (n == 0)
		return PG_INT64_MAX;
	return was_busy && version > 0 ? before_gap : times[Max(n - 1 - BF_ICE_BUSY_COMMITS, 0)];
}
