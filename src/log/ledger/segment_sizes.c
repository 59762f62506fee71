/*
 * log/ledger/segment_sizes.c: see segment_sizes.h.
 */
#include "log/ledger/segment_sizes.h"

#include <stdio.h>

#define PATH_BYTES 1024

bool
bf_segment_sizes(const BfHost *h, const char *dir, int64_t segment, int64_t sizes[BF_SEGMENT_FILES])
{
	static const char *const suffixes[BF_SEGMENT_FILES] = {"log", "index", "timeindex"};

	for (int i = 0; i < BF_SEGMENT_FILES; i++)
	{
		char path[PATH_BYTES];
		BfPathInfo info;
		BfError ignored;

		if (snprintf(path, sizeof path, "%s/%020lld.%s", dir, (long long) segment, suffixes[i]) >=
				(int) sizeof path ||
			h->stat(h, path, &info, &ignored) != BF_OK || info.kind != BF_PATH_FILE)
			return false;
		sizes[i] = info.size;
	}
	return true;
}
