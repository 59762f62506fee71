/*
 * maintain/busy_time.c: see busy_time.h.
 */
#include "maintain/busy_time.h"

#include <string.h>

#include "base/ascii.h"
#include "base/minmax.h"
#include "base/sort.h"
#include "iceberg/table/pace.h"

#define PAUSE_US ((int64_t) BF_ICE_BUSY_PAUSE_MS * 1000)

int64_t
bf_metadata_version(const char *path)
{
	const char *name = bf_path_name(path);
	int64_t version;

	(void) bf_ascii_number(name, strlen(name), INT64_MAX, &version);
	return version < 0 ? INT64_MAX : version;
}

static int
newest_first(const void *x, const void *y)
{
	const int64_t a = bf_metadata_version(*(const char *const *) x);
	const int64_t b = bf_metadata_version(*(const char *const *) y);

	return (a < b) - (a > b);
}

/* The newest files, as far as no version is missing between them. */
typedef struct Series
{
	int64_t *times; /* one for each version, the newest first */
	int32_t n;
	int64_t version;	/* the oldest */
	int64_t before_gap; /* no file of the versions before the first missing one is later */
} Series;

static void
add_file(Series *s, int64_t version, int64_t mtime_us)
{
	if (s->n > 0 && version == s->version)
		s->times[s->n - 1] = BF_MAX(s->times[s->n - 1], mtime_us);
	else if (s->n > 0 && version < s->version - 1)
		/* The files of one commit are uploaded together, in any order. */
		s->before_gap = BF_MAX(s->before_gap, mtime_us + PAUSE_US);
	else
	{
		s->version = version;
		s->times[s->n++] = mtime_us;
	}
}

static int64_t
busy_since(const Series *s, bool was_busy)
{
	for (int32_t i = 0; i < s->n - 1; i++)
	{
		const int32_t commits = BF_MIN(BF_ICE_BUSY_COMMITS, s->n - 1 - i);

		if (s->times[i] - s->times[i + commits] >= commits * PAUSE_US)
			return s->times[i];
	}
	if (s->n == 0)
		return INT64_MAX;
	return was_busy && s->version > 0 ? s->before_gap
									  : s->times[BF_MAX(s->n - 1 - BF_ICE_BUSY_COMMITS, 0)];
}

BfStatus
bf_search_find_busy_time(BfFileSearch *s, BfNames *metadata_files, BfError *err)
{
	const BfHost *host = bf_arena_host(s->arena);
	Series series = {.before_gap = INT64_MIN};

	BF_NEW(s->arena, series.times, metadata_files->n, err);
	if (metadata_files->n > 1)
		bf_sort((void *) metadata_files->all, (size_t) metadata_files->n,
				sizeof *metadata_files->all, newest_first);
	for (int32_t i = 0; i < metadata_files->n; i++)
	{
		const int64_t version = bf_metadata_version(metadata_files->all[i]);
		BfPathInfo info;

		BF_TRY(bf_check_cancel(host, err));
		BF_TRY(bf_directory_stat(host, s->listing, metadata_files->all[i], &info, err));
		if (info.kind == BF_PATH_FILE && version <= bf_metadata_version(s->metadata_path))
			add_file(&series, version, info.mtime_us);
	}
	s->busy_since_us = busy_since(&series, s->was_busy);
	return BF_OK;
}
