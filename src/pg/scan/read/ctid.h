/*
 * pg/scan/read/ctid.h: which row it is, in the 48 bits that the executor carries for that.
 *
 * A file and a position don't fit. So stretches of rows get block numbers as scans come across
 * them, which mean something in this transaction alone. Only statements that change or lock rows
 * are given such a ctid: one that a program keeps from a query must not come to name another row.
 */
#ifndef BIFANG_PG_SCAN_CTID_H
#define BIFANG_PG_SCAN_CTID_H

#include "postgres.h"

#include "storage/itemptr.h"

#include "pg/catalog/changes/changes.h"

extern ItemPointerData bifang_ctid_of(BifangSource source, int64 row);
/* False: it is none of these. The source lives as long as the transaction. */
extern bool bifang_ctid_row(ItemPointer ctid, BifangSource *source, int64 *row);

#endif
