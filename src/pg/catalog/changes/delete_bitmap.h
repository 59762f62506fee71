/*
 * pg/catalog/changes/delete_bitmap.h: the bitmap of a row of bifang.deleted, which takes many rows
 * at once.
 *
 * A stretch is BIFANG_STRETCH_ROWS consecutive rows of a file or ledger, so that its bitmap fits a
 * page and needs no TOAST. Rows count from the stretch's first. Numbers are little-endian.
 *
 *   'b'  uint16 first byte, bytes    bit k of byte i is row 8 * (first byte + i) + k
 *   'r'  { uint16 first row, uint16 number of rows, int32 successor of the first }
 *
 * Successors count from the ordinal of the catalog's row. They ascend by one in the order of the
 * bits, and within a run.
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_DELETE_BITMAP_H
#define BIFANG_PG_CATALOG_CHANGES_DELETE_BITMAP_H

#include "postgres.h"

#include "base/bytes.h"

#define BIFANG_STRETCH_ROWS 16384
#define BIFANG_STRETCH_BYTES_MAX (3 + BIFANG_STRETCH_ROWS / 8)

typedef struct BifangTakenRow
{
	int64 row;
	int64 ordinal; /* of its successor; -1 = it has none */
} BifangTakenRow;

/* The rows ascend within one stretch, and all or none have successors. Returns how many of the
 * first ones fit the bitmap, whose successors count from that of rows[0]. `room` has
 * BIFANG_STRETCH_BYTES_MAX bytes. */
extern int bifang_stretch_write(const BifangTakenRow *rows, int n, uint8 *room, BfView *out);

typedef void (*BifangStretchVisit)(void *arg, int64 row, int64 ordinal);
/* Its rows from `low` to `high`. `base` is the stretch's first row and the catalog's ordinal. */
extern void bifang_stretch_visit(BfView bitmap, BifangTakenRow base, int64 low, int64 high,
								 BifangStretchVisit visit, void *arg);

#endif
