/*
 * pg/scan/source/lake/remainder.h: the remainder of a read point, which is all that its snapshot of
 * main lacks.
 *
 * A read point stores nothing, so a standby can make and read one. Its token has the ends of the
 * ledgers and writer slots (scan/position.h), from which any later snapshot finds the remainder
 * again:
 *
 *   rows      entries below those ends that main's snapshot does not have as Parquet. Those that
 *             were deleted since are added back.
 *   deletes   changes below those ends that were still pending, as far as they concern data files.
 *
 * Main's snapshot keeps the ledgers from being released. The token's two counts detect a server
 * that has fewer rows or changes, such as a standby that lags.
 */
#ifndef BIFANG_PG_SCAN_LAKE_REMAINDER_H
#define BIFANG_PG_SCAN_LAKE_REMAINDER_H

#include "postgres.h"

#include "utils/tuplestore.h"

#include "pg/scan/read/worklist.h"
#include "scan/read_point.h"

typedef BfReadPointToken BifangRemainderToken;

typedef struct BifangRemainderRequest
{
	Oid relid;
	BifangRemainderToken token;
	int32 piece; /* from 0 */
	int32 pieces;
	bool changed_files; /* also the remaining rows of the data files that have deletes */
} BifangRemainderRequest;

/* A data file of main's snapshot with deletes that were pending. */
typedef struct BifangChangedFile
{
	const BfIceDataFile *file;
	BfRows *deleted; /* NULL: all its rows */
} BifangChangedFile;

typedef struct BifangRemainder
{
	const BfIceSnapshot *main; /* NULL: there was none */
	List *files;			   /* BifangChangedFile * */
	List *ledgers;			   /* the entries of each; private to remainder.c */
	List *later;			   /* BifangTouched *: the changes after the read point */
	BfArena *arena;
	const BifangRemainderRequest *request; /* the part that a scan reads; else NULL */
} BifangRemainder;

/* For a work list of the table as it is. */
extern BifangRemainderToken bifang_remainder_token_now(BifangWorklist *w, const BifangOptions *o);
/* Lives in w->cxt. Raises 55000 unless all of the remainder is known. */
extern BifangRemainder *
bifang_remainder_find(BifangWorklist *w, const BifangOptions *o, const BifangRemainderToken *token);

/* Stores the rows of the requested part. A query reads them, so that privileges and row security
 * apply. */
extern void bifang_remainder_read(const BifangRemainderRequest *request, Tuplestorestate *to);
/* Is such a query running? */
extern bool bifang_remainder_is_being_read(void);
/* The remainder that a scan of that query reads in place of its table; NULL for any other scan. */
extern const BifangRemainder *bifang_remainder_of_scan(BifangWorklist *w, const BifangOptions *o);
extern void bifang_remainder_plan(BifangWorklist *w, const BifangRemainder *rest);

#endif
