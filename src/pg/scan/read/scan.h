/*
 * pg/scan/read/scan.h: rows of a foreign table, many at a time.
 *
 * A scan walks over the units of its worklist. Each gives column batches, which are turned into
 * Datums column by column for a whole slice of rows; whoever iterates then copies one row's Datums
 * per call. The worklist is made once, at the first fill, under the snapshot given there; a restart
 * reads the same rows again.
 *
 * With predicates, the worklist is planned at the first fill and again when their values change;
 * rows that are deleted or fail a predicate are left out before they become Datums: the reader of a
 * unit gives those that count (read/filter/filter.h).
 *
 *   new --restart--> ready --fill--> slice --fill--> ... --fill--> end --restart--> ready
 */
#ifndef BIFANG_PG_SCAN_SCAN_H
#define BIFANG_PG_SCAN_SCAN_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "base/json_pick.h"
#include "json/members.h"
#include "pg/catalog/option/options.h"
#include "pg/convert/out.h"
#include "pg/expr/push/pushdown.h"
#include "pg/scan/read/ctid.h"
#include "pg/scan/read/worklist.h"
#include "scan/counters.h"
#include "scan/next.h"

struct ExplainState;

typedef struct BifangScan BifangScan;

typedef enum BifangSourceKind
{
	BIFANG_FROM_FIELD, /* a field of the table's schema */
	BIFANG_FROM_NAME,  /* a column that each unit has by name */
	BIFANG_FROM_META   /* BfFact */
} BifangSourceKind;

typedef struct BifangColumn
{
	AttrNumber attnum;
	Oid typid;
	int32 typmod;
	const char *name;
	const char *source; /* the name that is looked for, when there is no id */
	int32 occurrence;	/* among columns of that name */
	int32 field_id;		/* 0 = by name */
	bool is_literal;	/* by its option it is stored as text, which its type usually is not */
	BifangSourceKind kind;
	int32 number;			  /* field or BfFact; after binding */
	int32 vector;			  /* number of the batch's vector; -1 for META */
	BifangOut *out;			  /* NULL for META, and before the first unit */
	BfField out_field;		  /* what `out` reads, without its parts */
	const pg_tz *zone;		  /* of plain files and records, as in BifangOutWhat */
	bool rounds_time;		  /* its conversion does that; after binding */
	BfMembers members;		  /* that are wanted of its values */
	const BfMemberTree *tree; /* the same members, of a jsonb; NULL: it has no member lanes */
	bool *places;	 /* for EXPLAIN, by node: was it in columns? Then again: was it only in text? */
	BfBuffer *texts; /* of the current slice, if it is made of a member vector */
	Datum *values;	 /* of the current slice */
	bool *isnull;
	bool has_nulls; /* in the current slice; isnull is filled in any case */
	Datum text;		/* META: tier or file of the unit ... */
	int64 text_of;	/* ... with this number */
} BifangColumn;

/* What the processes of a parallel scan have in common; parallel.c knows more. */
typedef struct BifangShared BifangShared;

/* All processes must have planned the same. */
typedef void (*BifangPlannedFn)(BifangShared *shared, const BifangWorklist *w);

/* The bit of BfScanUnit.matches for the first of BifangScanUse.asked. */
#define BIFANG_FIRST_ASKED 8

/* What whoever reads the scan allows it; set before the first batch. */
typedef struct BifangScanUse
{
	bool extremes; /* see BfRowFilter */
	bool null_counts;
	bool threads; /* it promises to call bifang_scan_stop before the scan's context is deleted */
	bool deletes; /* its statement may delete the rows whose ctids it gets */
	bool whole_files; /* it wants to know of which data files all rows match */
	bool conditions;  /* likewise for each of the first pushed conditions, and then for `asked` */
	List *asked;	  /* BifangPushdown * of one clause with constants, or NULL */
	bool sparse;	  /* it will read all rows, and expects few */
	bool explains;	  /* EXPLAIN ANALYZE will show it */
	bool by_place;	  /* it reads rows whose places it knows */
	bool tapers;	  /* the pieces of a file are to get smaller and smaller */
	/* Larger row groups are cut into slices, so that all workers get some; 0: none is. */
	int64 slice_rows;
	double pruned; /* the part of the rows of files that the planner expects not to be read */
	/* Called once the worklist is pinned, to leave rows out (BifangFileCalls.hide); may be NULL. */
	void (*hides)(void *arg, BifangWorklist *w);
	void *hides_arg;
} BifangScanUse;

typedef enum BifangScanPurpose
{
	BIFANG_SCAN_ESTIMATE, /* only how many rows there are: nothing will be read */
	BIFANG_SCAN_EXPLAIN,  /* only what is known without running anything */
	BIFANG_SCAN_SAMPLE,	  /* it is read for ANALYZE */
	BIFANG_SCAN_RESCANS	  /* it is expected to run more than once */
} BifangScanPurpose;

/* The rows that are Datums now, in the arrays of the columns. The reader advances `row`. */
typedef struct BifangSlice
{
	int32 row; /* next row of the slice to hand out */
	int32 n;
	ItemPointerData *ctids; /* NULL: nobody wants them */
} BifangSlice;

/* ---- before anything is read ---- */

/* `attrs`: attribute numbers to fill; those of the predicates are among them. `push` may be NULL.
 * `options`: of the table, from who has them already; NULL: they are looked up. Opens nothing. */
extern BifangScan *bifang_scan_new(MemoryContext cxt, Relation rel, List *attrs,
								   BifangPushdown *push, const BifangOptions *options);
extern void bifang_scan_set_purpose(BifangScan *s, BifangScanPurpose purpose);
extern BifangScanUse *bifang_scan_use(BifangScan *s);
/* Files and stores are read with that role's rights. */
extern void bifang_scan_read_as(BifangScan *s, Oid userid);
/* Values need have only these members: for each column a List of paths, or NIL for all. */
extern void bifang_scan_want_members(BifangScan *s, List *paths);
/* The members at the paths of one jsonb, for lanes. Returns NULL if lanes cannot take them. */
extern const BfMemberTree *bifang_member_tree(List *paths);
/* Returns the tree whose only node is the whole document. */
extern const BfMemberTree *bifang_whole_member_tree(void);
/* Lets a numeric without a precision come as a member vector, if a file has its parts. */
extern void bifang_scan_want_numbers(BifangScan *s, BifangColumn *c);
/* Values have the base types of domains, whose constraints are not checked. */
extern void bifang_scan_want_base_types(BifangScan *s);
/* Slices say which rows they are of (ctid.h). */
extern void bifang_scan_want_ctids(BifangScan *s, bool to_delete);
/* Only every n-th unit is read. For a scan that reads alone. */
extern void bifang_scan_sample(BifangScan *s, int32 n);
/* Makes the first run give its rows in the order of a column that is INT in lanes, if they are
 * stored so and the proof pays for `rows` wanted rows. False: they come in any order. */
extern bool bifang_scan_order_by(BifangScan *s, Relation rel, Snapshot snapshot, Var *column,
								 bool descending, double rows);

/* ---- the worklist ---- */

/* The worklist, pinned but perhaps not planned. */
extern BifangWorklist *bifang_scan_pin(BifangScan *s, Snapshot snapshot);
/* The worklist, made and planned if it is not. */
extern BifangWorklist *bifang_scan_work(BifangScan *s, Snapshot snapshot);
/* The worklist as it is; NULL before it is pinned. */
extern BifangWorklist *bifang_scan_worklist(const BifangScan *s);
/* In a parallel worker: makes the worklist of what the leader has pinned and packed. */
extern BifangWorklist *bifang_scan_join(BifangScan *s, Snapshot snapshot, BfView pins);
/* Units are shared with other processes, from now on or (all NULL) no more. */
extern void bifang_scan_share(BifangScan *s, BifangShared *shared, BfScanCounter *next,
							  BifangPlannedFn planned);

/* ---- rows ---- */

/* Fills the next slice (n >= 1, row = 0); false at the end. */
extern bool bifang_scan_fill(BifangScan *s, Snapshot snapshot);
/* The same in steps: the next batch, and its slices. */
extern bool bifang_scan_next_batch(BifangScan *s, Snapshot snapshot);
extern bool bifang_scan_next_slice(BifangScan *s);
/* The same struct for the whole life of the scan. */
extern BifangSlice *bifang_scan_slice(BifangScan *s);
/* Copies the Datums of the slice's current row into arrays by attribute number. */
extern void bifang_scan_copy_row(const BifangScan *s, Datum *values, bool *isnull);
/* The current batch and its unit; NULL if there is none. */
extern const BfBatch *bifang_scan_batch(const BifangScan *s);
extern const BfScanUnit *bifang_scan_unit(const BifangScan *s);
/* To the first row again, or for the first time; predicates take their values anew. */
extern void bifang_scan_restart(BifangScan *s);
/* False if a pushed condition has another value now than the one by which the scan skips rows. */
extern bool bifang_scan_values_are_current(BifangScan *s);
/* From the next restart or resumption on, no condition that can change skips rows. For
 * `only_time`, see bifang_pushdown_drop_changing(). */
extern void bifang_scan_drop_changing_conditions(BifangScan *s, bool only_time);
/* From now on it reads little more than these rows of a lake table's file or ledger, deleted or
 * not. The ranges are borrowed. */
extern void bifang_scan_restart_at(BifangScan *s, Snapshot snapshot, int64 source, BfRangeSet rows);
/* Nothing more is read until a restart: threads are joined, and the counters are complete. */
extern void bifang_scan_stop(BifangScan *s);
/* A scan that may use threads must have been stopped. */
/* Tells the user of the lines that a stopped scan has left out, unless an earlier pass has. */
extern void bifang_scan_tell_left_out(BifangScan *s);
extern void bifang_scan_free(BifangScan *s);

/* ---- about a scan ---- */

/* In the order of `attrs`. */
extern const BifangColumn *bifang_scan_columns(const BifangScan *s, int32 *n);
/* NULL: it is none of those that are filled. */
extern BifangColumn *bifang_scan_column(const BifangScan *s, AttrNumber attnum);
extern const BifangOptions *bifang_scan_options(const BifangScan *s);
/* For memory that lives as long as the scan. */
extern MemoryContext bifang_scan_context(const BifangScan *s);
/* Up to now, with those of its store. Other processes and operators add theirs here. */
extern BfReadCounters *bifang_scan_counters(BifangScan *s);
extern void bifang_scan_explain_members(const BifangScan *s, struct ExplainState *es);
/* For a scan that is planned and stopped. */
extern void bifang_scan_explain(const BifangScan *s, bool is_parallel, struct ExplainState *es);
/* Text: one line `Parquet Read: row groups=5 pages=10`; other formats: one property each. */
extern void bifang_explain_counters(const char *group, const BfNamedCounter *counters, int n,
									struct ExplainState *es);
/* One property, which is left out unless it is positive. */
extern void bifang_explain_count(const char *label, int64 value, struct ExplainState *es);

#endif
