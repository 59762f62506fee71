/*
 * scan/offload_files.c: see offload_files.h.
 */
#include "scan/offload_files.h"

#include <string.h>

#include "base/ascii.h"
#include "base/minmax.h"
#include "base/names.h"
#include "log/offload/offload.h"

int64_t
bf_scan_offload_ledger(const char *path)
{
	const char *name = bf_path_name(path);
	int64_t id;

	return bf_ascii_number(name, strlen(name), BF_ENTRY_MAX - 1, &id) > 0 ? id : 0;
}

bool
bf_scan_offloads_fit(const char *x, const char *y)
{
	return bf_path_same_directory(x, y) && bf_scan_offload_ledger(x) != bf_scan_offload_ledger(y);
}

BfStatus
bf_scan_offload_pin(BfArena *a, BfStore *store, const char *path, BfScanLedger *out, BfError *err)
{
	const BfOffloadInfo *info;
	BfOffloadFile *file;

	BF_TRY(bf_offload_open(a, bf_file_ref(store, path), NULL, &file, err));
	info = bf_offload_info(file);
	*out = (BfScanLedger){.id = bf_scan_offload_ledger(path),
						  .place = BF_SCAN_IN_FILE,
						  .path = path,
						  .end = info->n_entries,
						  .entry_bytes = info->file_bytes / BF_MAX(info->n_entries, 1) + 1};
	return BF_OK;
}

BfStatus
bf_scan_plan_offloads(BfScanList *list, const BfScanPins *pins, BfError *err)
{
	BF_ASSERT(list->n_units == 0);
	list->totals.exact = true;
	for (const BfScanLedger *l = pins->ledgers; l < pins->ledgers + pins->n_ledgers; l++)
	{
		BfRangeSet all = {l->end > 0, NULL};

		BF_NEW(list->arena, all.ranges, 1, err);
		all.ranges[0] = (BfRange){0, l->end - 1};
		BF_TRY(bf_scan_add_ledger(list, l, &all, NULL, err));
	}
	return BF_OK;
}
