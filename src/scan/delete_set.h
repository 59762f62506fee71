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

/* The set ends with `a`. The table and the counters are borrowed, and the counters may be NULL. */
extern BfStatus
bf_delete_set_new(BfArena *a, const BfIceTable *table, bool verify_checksums, BfIoCounters *io,
				  BfDeleteCounters *count, BfDeleteSet **out, BfError *err) BF_MUST_CHECK;
/* Call it before the plan is freed whose files the set was asked for. */
extern void bf_delete_set_replan(BfDeleteSet *s);
/* *out is in `a`, or NULL if no row of the file is deleted. With `count`, deletes beyond the file's
 * end are counted. */
extern BfStatus bf_delete_set_of(BfDeleteSet *s, BfArena *a, const BfIceDataFile *f, bool count,
								 BfDeletes **out, BfError *err) BF_MUST_CHECK;
/* Adds the deleted positions to `out`. The data file is read only if it has equality deletes. */
extern BfStatus
bf_delete_set_rows(BfDeleteSet *s, const BfIceDataFile *f, BfRows *out, BfError *err) BF_MUST_CHECK;

#endif
