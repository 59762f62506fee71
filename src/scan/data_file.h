/*
 * scan/data_file.h: reading and prefetching one data file.
 */
#ifndef BF_SCAN_DATA_FILE_H
#define BF_SCAN_DATA_FILE_H

#include "read/filter/filter.h"

#include "read/format/format.h"
#include "iceberg/table/table.h"
#include "manifest/work.h"

/* Limits of the arenas that this layer makes: for metadata, and for the buffers of a reader. */
#define BF_SCAN_METADATA_BYTES_MAX ((size_t) 1 << 30)
#define BF_SCAN_READER_BYTES_MAX ((size_t) 2 << 30)

/*
 * Opens a reader for a data file. Applies no deletes. Verifies checksums and the manifest's row
 * count. `columns` is borrowed.
 */
extern BfStatus
bf_scan_data_file(BfArena *a, const BfIceTable *t, const BfIceDataFile *f,
				  const BfProjection *columns, BfReader **out, BfError *err) BF_MUST_CHECK;
/*
 * Opens a filtered reader for a data file. Applies no deletes, and verifies checksums and the
 * manifest's row count. The filter's row ranges save reading, but a file without row groups returns
 * rows outside them too.
 */
extern BfStatus bf_scan_data_file_filtered(BfArena *a, const BfIceTable *t, const BfIceDataFile *f,
										   const BfProjection *columns, const BfRowFilter *what,
										   BfReader **out, BfError *err) BF_MUST_CHECK;
/* Computes the row ranges to request from a reader to get `rows`. The ranges include small gaps. */
extern BfStatus
bf_scan_ranges_around(BfArena *a, const BfRows *rows, BfRangeSet *out, BfError *err) BF_MUST_CHECK;

/* How the pieces of a file share its row groups. */
typedef struct BfFileCut
{
	int32_t n_groups;
	bool tapers;
	bool last_first;
	/* Into how many slices a row group may be cut, if there are pieces enough; 0: none. */
	int32_t slices_max;
} BfFileCut;

/* True if a task would read no row group. That cannot happen under a bound. */
extern bool bf_scan_piece_is_empty(const BfScanUnit *u, BfFileCut cut);

/*
 * Sets the row groups that a task reads of a file. `once` is the filter of a
 * reader without the rescan cache, and becomes the read's filter if the read does not use that
 * cache.
 */
extern void
bf_scan_choose_row_groups(const BfScanUnit *u, BfFileCut cut, BfFileRead *read, BfRowFilter *once);

/*
 * Starts to fetch the bytes that opening a remote file will read, for as long as `a` lives. For a
 * lake table's file `f`, also fetches the delete files that apply only to it, or with `all_deletes`
 * all that apply. The only error is a cancel.
 */
extern BfStatus
bf_scan_prefetch_file(BfArena *a, const BfFileFormat *format, const BfFileAccess *access,
					  const BfIceDataFile *f, bool all_deletes, BfError *err) BF_MUST_CHECK;

#endif
