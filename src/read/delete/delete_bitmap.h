/*
 * read/delete/delete_bitmap.h: the bitmap of a row of bifang.deleted, which deletes many rows at
 * once.
 *
 * A bitmap covers one range of BF_DELETE_RANGE_ROWS consecutive rows of a file or ledger, so that
 * it fits a page and needs no TOAST. Rows count from the range's first. Numbers are little-endian.
 *
 *   'b'  uint16 first byte, bytes    bit k of byte i is row 8 * (first byte + i) + k
 *   'r'  { uint16 first row, uint16 number of rows, int32 successor of the first }
 *
 * The successor of an updated row is the ordinal of its new version. Successors count from the
 * ordinal of the catalog's row. They ascend by one in the order of the bits, and within a run.
 */
#ifndef BF_READ_DELETE_DELETE_BITMAP_H
#define BF_READ_DELETE_DELETE_BITMAP_H

#include "base/bytes.h"

#define BF_DELETE_RANGE_ROWS 16384
#define BF_DELETE_BITMAP_BYTES_MAX (3 + BF_DELETE_RANGE_ROWS / 8)
/* Minimum number of deleted rows in a range for which a bitmap is written. Fewer rows get a catalog
 * record each, so that a range has few bitmaps to search. */
#define BF_DELETE_BITMAP_ROWS_MIN 8

typedef struct BfRowAndSuccessor
{
	int64_t row;
	int64_t ordinal; /* ordinal of the row's new version; -1 if it has none */
} BfRowAndSuccessor;

/* Encodes deleted rows as a bitmap in `room`, which has BF_DELETE_BITMAP_BYTES_MAX bytes. Returns
 * how many of the first rows fit. The rows must ascend within one range, and all or none have
 * successors (new versions). Successors are stored relative to that of rows[0]. */
extern int bf_delete_bitmap_write(const BfRowAndSuccessor *rows, int n, uint8_t *room, BfView *out);

typedef struct BfDeleteBitmapReader
{
	BfView bitmap; /* the encoded bitmap; borrowed */
	BfRowAndSuccessor base;
	int64_t low;
	int64_t high;
	uint32_t at;	   /* offset of the next unread byte of the bitmap */
	uint32_t bits;	   /* the unread bits of the byte before `at` */
	int64_t row;	   /* row number of bit 0 of `bits`, or the next row of a run */
	int64_t run_end;   /* one past the last wanted row of the current run of consecutive rows */
	int64_t successor; /* ordinal of the next row's new version */
} BfDeleteBitmapReader;

/*
 * Starts to read a bitmap's deleted rows from `low` to `high`. `base` has the first row of the
 * bitmap's range, and the ordinal from which new row versions count. Returns false if the bytes are
 * not a valid bitmap.
 */
extern bool bf_delete_bitmap_open(BfDeleteBitmapReader *r, BfView bitmap, BfRowAndSuccessor base,
								  int64_t low, int64_t high);
/* Reads the next deleted row into *out. Returns false after the last row. */
extern bool bf_delete_bitmap_next(BfDeleteBitmapReader *r, BfRowAndSuccessor *out);

#endif
