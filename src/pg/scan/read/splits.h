/*
 * pg/scan/read/splits.h: several units of a scan that are open at once, for threads.
 *
 * The backend opens and closes them. The scan's `open` stands for one of them at a time, and only
 * that one's rows can become Datums.
 */
#ifndef BIFANG_PG_SCAN_READ_SPLITS_H
#define BIFANG_PG_SCAN_READ_SPLITS_H

#include "engine/operator/scan.h"
#include "pg/scan/read/scan.h"

typedef struct BifangPiece
{
	BfScanPiece core; /* first: it stands for the whole */
	BifangScanOpen open;
	BifangCounters count;
	int32 number; /* in the order of opening */
} BifangPiece;

typedef struct BifangPieces
{
	BifangScan *scan;
	MemoryContext cxt;
	BifangScanOpen closed; /* what scan->open is between units */
	BfScanList list;
	BfPathInfo file; /* of the piece that was opened last */
	int32 n_opened;
	List *open; /* BifangPiece *, the oldest first */
} BifangPieces;

/* How many rows of a planned scan are worth threads; 0 if it can have none. */
extern double bifang_scan_thread_rows(const BifangScan *s);

/* Cuts the units of a planned scan into about n pieces. With 0 they stay as they are. */
extern BifangPieces *bifang_pieces_new(BifangScan *s, int32 n);
/* Returns NULL after the last one. A unit of at least `thread_rows` is for a thread if it can be.
 */
extern BifangPiece *bifang_pieces_open(BifangPieces *p, int64 thread_rows);
/* Makes it the scan's open unit. */
extern void bifang_pieces_enter(BifangPieces *p, BifangPiece *piece);
extern void bifang_pieces_close(BifangPieces *p, BifangPiece *piece);
/* Closes those that are open. No thread may be at one. */
extern void bifang_pieces_free(BifangPieces *p);

#endif
