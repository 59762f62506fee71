/*
 * pg/dml/change/rewrite_conflicts.h: transactions that delete or lock one row on both sides of a
 * rewrite.
 *
 * They know the row by two places, so neither waits for the other. Each statement stores the
 * digests of its rows (row_digests.h), and then looks at those of the others. So the later one
 * raises 40001.
 */
#ifndef BIFANG_PG_DML_CHANGE_REWRITE_CONFLICTS_H
#define BIFANG_PG_DML_CHANGE_REWRITE_CONFLICTS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "base/map.h"
#include "exec/row_digest/record.h"

typedef struct BifangClaimant
{
	int64 table_id;
	int64 seen;			/* the result of bifang_change_seen */
	int64 statement_id; /* 0: the statement only locks rows */
	Snapshot snap;
	bool is_upsert; /* the statement has met other upserts at the key already */
	bool shares;	/* its locks are those of FOR SHARE */
} BifangClaimant;

/* Finds the digests of the rows that others have deleted since the snapshot, or hold locks on, in
 * another state of the table. */
extern void bifang_rewrite_conflicts_find(BfArena *a, const BifangClaimant *c, BfMap *out);
/* Raises if one of the statement's rows is among them. */
extern void bifang_rewrite_conflicts_check(const BfMap *rivals, const BfDigestRecord *own);

#endif
