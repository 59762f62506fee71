/*
 * scan/delete_set.h: the deleted rows of an Iceberg table's data files.
 *
 * A plan says which delete files apply to a data file (iceberg/table/table.h), and
 * read/delete/load.h reads them. A set reads each delete file once, however many data files it
 * applies to.
 */
#ifndef BF_SCAN_DELETE_SET_H
#define BF_SCAN_DELETE_SET_H

#include "read/delete/load.h"
#include "iceberg/table/table.h"

typedef struct BfDeleteSet BfDeleteSet;

/*
 * Creates a cache of a table's delete files, which lives as long as `a`. The table and the counters
 * are borrowed, and the counters may be NULL.
 */
extern BfStatus
bf_delete_set_new(BfArena *a, const BfIceTable *table, bool verify_checksums, BfIoCounters *io,
				  BfDeleteCounters *count, BfDeleteSet **out, BfError *err) BF_MUST_CHECK;
/*
 * Drops the delete file cache's references into the current plan. Call it before that plan is
 * freed.
 */
extern void bf_delete_set_replan(BfDeleteSet *s);
/*
 * Loads the deletes that apply to a data file. *out is in `a`, or NULL if no row of the file is
 * deleted. With `count`, deletes beyond the file's end are counted.
 */
extern BfStatus bf_delete_set_of(BfDeleteSet *s, BfArena *a, const BfIceDataFile *f, bool count,
								 BfDeletes **out, BfError *err) BF_MUST_CHECK;
/*
 * Adds the positions of the data file's deleted rows to `out`. The data file is read only if it has
 * equality deletes.
 */
extern BfStatus
bf_delete_set_rows(BfDeleteSet *s, const BfIceDataFile *f, BfRows *out, BfError *err) BF_MUST_CHECK;

#endif
