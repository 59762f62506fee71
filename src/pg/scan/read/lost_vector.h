/*
 * pg/scan/read/lost_vector.h: the deleted entries of a ledger whose vector is gone.
 *
 * Published changes stay in the catalog until their snapshots expire, so they often have all that
 * the vector had.
 */
#ifndef BIFANG_PG_SCAN_LOST_VECTOR_H
#define BIFANG_PG_SCAN_LOST_VECTOR_H

#include "postgres.h"

#include "pg/scan/read/taken.h"

/* NULL: the ledger has no vector, or it can be read. Else the part of its entries that the catalog
 * still knows. */
extern BfRows *bifang_lost_vector_rows(BfArena *a, const BfIceTable *t, int64 table_id,
									   int64 ledger_id, Snapshot snap);

#endif
