/*
 * pg/catalog/stamp.h: is a row of the catalog still what it was in an earlier transaction?
 *
 * A stamp says where a committed version of a row lies and which transactions stand in its header.
 * Whoever updates, deletes or locks the row, by whatever statement and long before COMMIT, puts his
 * own id there. So one look at the page answers, without snapshot, index or shared memory of ours.
 *
 * "Yes" is exact. "No" is also the answer when the page has left its buffer, or any relation was
 * altered or rewritten: the caller then reads the row as everybody does.
 */
#ifndef BIFANG_PG_CATALOG_STAMP_H
#define BIFANG_PG_CATALOG_STAMP_H

#include "postgres.h"

#include "access/htup.h"
#include "storage/buf.h"
#include "utils/rel.h"

/* All zero: one that never holds. */
typedef struct BifangStamp
{
	uint64 epoch;
	Oid file[3]; /* a BifangRelationFile */
	Buffer buffer;
	ItemPointerData tid;
	TransactionId xmin;
	TransactionId xmax;
} BifangStamp;

/* Of a version that is committed or this transaction's, and lies in the pinned buffer. */
extern BifangStamp bifang_stamp_of(Relation rel, HeapTuple tuple, Buffer buffer);
/* The version is the newest, nobody has been at it since, and the transaction sees it. */
extern bool bifang_stamp_holds(const BifangStamp *s);
/* Ends all other stamps of the row, in every backend, and renews this one. The row is locked to the
 * end of the transaction, not changed. The table has been locked since the stamp was taken.
 * False: somebody has changed the row. */
extern bool bifang_stamp_sign(Relation rel, BifangStamp *s);

#endif
