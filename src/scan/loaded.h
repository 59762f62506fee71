/*
 * scan/loaded.h: entries of a direct load (iceberg/commit/load_file.h) as rows of its table.
 */
#ifndef BF_SCAN_LOADED_H
#define BF_SCAN_LOADED_H

#include "read/filter/filter.h"
#include "read/reader.h"
#include "iceberg/commit/load_file.h"
#include "log/offload/gone.h"

/*
 * Opens a reader for one or more entries of a direct load. Unlike a ledger's reader, it may return
 * batches with rows that are not selected. Of `where`, which may be NULL, only the predicate
 * counts, and rows that fail it may still come. An entry that no file has is BF_ERR_CORRUPT. All
 * arguments are borrowed.
 */
extern BfStatus
bf_scan_loaded(BfArena *a, const BfIceTable *t, const BfIceLoaded *load, const BfRangeSet *entries,
			   const BfProjection *columns, const BfRowFilter *where, BfReader **out,
			   BfError *err) BF_MUST_CHECK;

/*
 * Reads the given entries of a direct load that has n_entries, and lists the entries whose files
 * are missing or damaged. `load` is NULL if reading the load file at `path` has failed with *err.
 */
extern BfStatus
bf_scan_loaded_damage(BfArena *a, const BfIceTable *t, const BfIceLoaded *load, const char *path,
					  int64_t n_entries, const BfRangeSet *entries, BfGoneList *out,
					  BfError *err) BF_MUST_CHECK;

#endif
