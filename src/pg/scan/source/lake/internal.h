/*
 * pg/scan/source/lake/internal.h: what the files of lake.h share.
 */
#ifndef BIFANG_PG_SCAN_LAKE_INTERNAL_H
#define BIFANG_PG_SCAN_LAKE_INTERNAL_H

#include "postgres.h"

#include "utils/tuplestore.h"

#include "log/ledger/live.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/point.h"
#include "pg/catalog/position.h"
#include "pg/scan/read/import.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/read/taken.h"
#include "pg/scan/read/worklist.h"
#include "scan/change_feed.h"
#include "scan/read_point.h"

/* remainder.c */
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

typedef struct BifangServed BifangServed;

/* BifangWorklist.own of a lake table. */
typedef struct BifangLakeWork
{
	BifangPoint point;
	BifangServed *served;  /* NULL: no other database has its log */
	const BfIcePlan *plan; /* NULL before it is planned */
	BfDeleteSet *deletes;  /* NULL before a file has some */
	List *pending; /* BifangChange *; only where changes are read, or another database has them */
	int64 n_pending;
	List *touched; /* pending changes by their sources */
	BifangTaken *taken;
	const BfPosition *since;		/* NULL: rows are read, not changes */
	const BifangConsumer *consumer; /* whose position that is; NULL: nobody's */
	const BifangRemainder *rest;	/* of a read point; NULL: the table is read */
	const BfChangeFeed *changes;	/* since then */
	const List *hidden;				/* those of `touched` that only this scan takes for deleted */
	bool is_all_hidden;
	/* For look-ups by primary key. */
	Oid relid;
	BifangKey key;
	struct BifangKeyIndex *index; /* NULL before it is needed */
	bool lacks_pins;			  /* ledgers are pinned when a plan needs them */
	bool by_key;				  /* the ranges of the plan's units have only rows that count */
	int64 n_keys;				  /* that were looked up in all plans */
	const BfIcePlan *all_files; /* for rows that are read by their places; NULL before the first */
	BfMap file_of_source;		/* indexes into that plan */
} BifangLakeWork;

static inline BifangLakeWork *
bifang_lake_work(const BifangWorklist *w)
{
	return w->own;
}

/* lake.c: makes a work list that is not planned yet give the changes since a consumer's position.
 */
extern void
bifang_lake_open_consumer(BifangWorklist *w, const BifangOptions *o, const BifangConsumer *c);

/* changes.c */
/* Finds out what has changed; raises unless all of it is known. */
extern void bifang_lake_find_changes(BifangWorklist *w, Oid relid);
extern void bifang_lake_plan_changes(BifangWorklist *w);

/* columns.c */
/* The schema of the point with, behind it, what it lacks of the table's other schemas
 * (iceberg/table/columns.h). Lives in w->cxt. */
extern const BfSchema *bifang_lake_columns(BifangWorklist *w);
/* Of BifangKind. */
extern int32
bifang_lake_column(const BifangWorklist *w, const char *relname, int32 field_id, const char *name);

/* lookup.c */
/* Sets w->primary if the index of a primary key can serve the scan. */
extern void bifang_lake_find_key(BifangWorklist *w, const BifangOptions *o);
/* The files that may have rows for the list's predicate. */
typedef BfIcePlan *(*BifangLakeFiles)(BifangWorklist *w, uint32 prune);
/* False: the predicate names no keys, or too many, and nothing is planned. */
extern bool bifang_lake_plan_by_key(BifangWorklist *w, uint32 prune, BifangLakeFiles files);
/* The rows that `only_source` and `only_rows` name. */
extern void bifang_lake_plan_row(BifangWorklist *w);

/* pins.c */
/* Pins the ledgers, unless a look-up may need only some. Call it after bifang_lake_find_key. */
extern void bifang_lake_begin_pins(BifangWorklist *w);
/* Afterwards w->pins has all ledgers that a scan may read. */
extern void bifang_lake_pin_all(BifangWorklist *w);
/* NULL: the table has no such ledger. The result is valid until another ledger is pinned. */
extern const BfScanLedger *bifang_lake_pin(BifangWorklist *w, int64 ledger_id);

/* served.c */
/* Makes the point, the pins' ledgers and the pending changes. */
extern void bifang_served_open(BifangWorklist *w, const BifangOptions *o);
/* Afterwards those who get the pins open the same state. */
extern void bifang_served_share(BifangWorklist *w);
/* All of a live unit, in the current context and `a`. */
extern const BfLogTail *bifang_served_tail(BifangServed *s, BfArena *a, const BfScanUnit *u);
extern int64 bifang_served_requests(const BifangServed *s);

/* unit.c */
extern void bifang_lake_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u);
/* Of a data file, without those that equality deletes name. */
extern BfRows bifang_lake_deleted_rows(BifangScan *s, BfArena *a, const BfScanUnit *u);
extern int64 bifang_lake_rows_left(BifangScan *s, const BfScanUnit *u, BifangSource *file);
extern BfStatus bifang_lake_announce_unit(BifangScan *s, BfArena *a, const BfScanUnit *u,
										  int64 *bytes, BfError *err);

/* import.c */
extern void bifang_lake_import(BifangImport *im);

/* time_travel.c: for a read as of a time, a NOTICE with the time of the snapshot. */
extern void bifang_lake_report_time_travel(const BifangPoint *p, const BifangOptions *o);

/* cache_key.c */
extern List *bifang_lake_sections(BifangScan *s, BfScanUnit *u, uint32 conditions, int64 rows_min);
extern List *bifang_lake_origins(BifangScan *s, const BfScanUnit *u);
extern void bifang_lake_identify_columns(const BifangScan *s, StringInfo key);
extern bool bifang_lake_identify_unit(BifangScan *s, const BfScanUnit *u, StringInfo key);
extern bool bifang_lake_is_changing(BifangScan *s, const BfScanUnit *u);

#endif
