/*
 * pg/catalog/pages.h: rows that fill a page each, by an index, at the speed of memory.
 *
 * Most of what such a row costs is waiting: for the table of buffers, then for the page. Here a
 * page is looked for in the buffer behind that of the last one first, and is on its way into the
 * CPU's cache while the row before it is copied.
 */
#ifndef BIFANG_PG_CATALOG_PAGES_H
#define BIFANG_PG_CATALOG_PAGES_H

#include "postgres.h"

#include "storage/buf.h"

#include "pg/catalog/rows.h"

typedef struct BifangPagePlace
{
	ItemPointerData tid;
	Buffer buffer; /* pinned; InvalidBuffer: there is no row */
} BifangPagePlace;

typedef struct BifangPages
{
	BifangRows rows; /* owned */
	BifangPagePlace current;
	BifangPagePlace next;
	HeapTupleData tuple;
} BifangPages;

/* Takes over a scan of an index that has just begun. */
extern BifangPages bifang_pages_begin(BifangRows rows);
/* As bifang_rows_next. */
extern HeapTuple bifang_pages_next(BifangPages *p);
/* memcpy, of bytes of the last row. */
extern void bifang_pages_copy(const BifangPages *p, uint8 *to, const uint8 *from, size_t n);
extern void bifang_pages_end(BifangPages *p);

#endif
