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
 * unit gives those that count (exec/filter/filter.h).
 *
 *   new --restart--> ready --fill--> slice --fill--> ... --fill--> end --restart--> ready
 */
#ifndef BIFANG_PG_SCAN_SCAN_H
#define BIFANG_PG_SCAN_SCAN_H

#include "postgres.h"

#include "utils/rel.h"
#include "utils/snapshot.h"

#include "engine/compute/feed.h"
#include "exec/delete/load.h"
#include "exec/filter/filter.h"
#include "exec/keep/keep.h"
#include "exec/reader.h"
#include "log/kafka/segment.h"
#include "parquet/parquet.h"
#include "pg/catalog/option/options.h"
#include "pg/convert/out.h"
#include "pg/expr/push/pushdown.h"
#include "pg/scan/read/ctid.h"
#include "pg/scan/read/worklist.h"
#include "scan/next.h"
#include "pg/expr/compute/form.h"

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
	BifangSourceKind kind;
	int32 number;	/* field or BfFact; after binding */
	int32 vector;	/* number of the batch's vector; -1 for META */
	BifangOut *out; /* NULL for META, and before the first unit */
	BfType out_type;
	BfMembers members; /* that are wanted of its values */
	Datum *values;	   /* of the current slice */
	bool *isnull;
	bool has_nulls; /* in the current slice; isnull is filled in any case */
	Datum text;		/* META: tier or file of the unit ... */
	int64 text_of;	/* ... with this number */
} BifangColumn;

/* What it took, for EXPLAIN: 64-bit counters only, those of all processes are added up. */
typedef struct BifangCounters
{
	int64 units_read;
	int64 rows_out;
	int64 threads;
	BfFilterCounters filter;
	BfIoCounters io;
	BfParquetCounters parquet;
	BfLogCounters log;
	int64 batches_shared;
	BfDeleteCounters deletes;
	BfKeepCounters keep;
	struct
	{
		int64 requests;
		int64 retries;
		int64 bytes;
		int64 cache_hits;
		int64 cache_bytes;
		int64 waits;
	} store;
	struct
	{
		int64 by_filter;
		int64 by_join;
		int64 one_by_one; /* that the server has tested */
	} removed;			  /* on vectors */
} BifangCounters;

/* The columns to fill, and what readers are asked for: one field per vector. */
typedef struct BifangScanColumns
{
	int32 n;
	BifangColumn *list;
	int32 n_vectors;
	int32 *numbers;		/* of fields, by vector */
	const char **names; /* by vector */
	bool want_entry;
	bool want_lineage;		/* row_id or last_updated_sequence_number */
	bool bound;				/* columns have been matched with the schema */
	const BfSchema *schema; /* the table's, without members of structs that nobody wants */
} BifangScanColumns;

/* Where only the best rows are wanted. */
typedef struct BifangScanBound
{
	AttrNumber attnum; /* 0: there is none */
	bool last_first;   /* greater values are better, and those tend to be written later */
	int32 n_best;	   /* how many, if no condition has a say and footers may; else 0 */
} BifangScanBound;

/* The keys of a join, as an INT lane has them. No other value of the column is wanted. */
typedef struct BifangScanKeys
{
	AttrNumber attnum;
	BifangForm form;
	int64 low;
	int64 high;
	const int64 *values; /* borrowed; NULL: there are many */
	int32 n_values;
} BifangScanKeys;

/* What rows must be like. As long as the values of its parameters stay. */
typedef struct BifangScanPred
{
	BifangPushdown *push; /* NULL = none */
	BfArena *arena;
	const BfPred *tree; /* NULL = all rows; its fields: see scan/work.h */
	uint32 prune;
	List *keys; /* BifangScanKeys *, borrowed for one run */
	BifangScanBound bound;
} BifangScanPred;

/* What the processes of a parallel scan have in common; parallel.c knows more. */
typedef struct BifangShared BifangShared;

/* All processes must have planned the same. */
typedef void (*BifangPlannedFn)(BifangShared *shared, const BifangWorklist *w);

/* Whose turn it is: which unit this process takes next. */
typedef struct BifangScanTurn
{
	BifangShared *shared;	 /* parallel: what all processes have */
	BifangPlannedFn planned; /* parallel: told of each plan */
	BfScanNext *next;		 /* of the two below */
	BfScanAlone alone;
	BfScanShared with_others;
} BifangScanTurn;

/* The unit that is being read, from opening it to its last batch. */
typedef struct BifangScanOpen
{
	MemoryContext cxt; /* reset when the unit is closed */
	BfScanUnit *unit;  /* NULL = none is open */
	BfKept *kept;	   /* what earlier runs of the scan left of it; NULL: nothing is kept */
	BfReader *reader;
	const BfType *types; /* by name: of its vectors */
	int32 lineage_vector;
	BifangSource source;	/* key 0: its rows have no ctid */
	const BfSchema *schema; /* of its values: the table's, or by name one field per vector */
	BfParquetFile *file;	/* NULL: it reads none */
	BfRowBound *bound;		/* NULL: none */
	BifangCounters *count;	/* what its reader adds to */
	bool for_thread; /* the reader calls nothing of the server's, and changes nothing shared */
	const BfBatch *batch;
	int64 number; /* among the scan's units, from 1; 0: it has not been entered */
} BifangScanOpen;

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
	bool tapers;	  /* the pieces of a file are to get smaller and smaller */
	double pruned;	  /* the part of the rows of files that the planner expects not to be read */
} BifangScanUse;

typedef struct BifangReadAhead BifangReadAhead;
typedef struct BifangPrefetch BifangPrefetch;

/* Rows of the batch that are Datums. */
typedef struct BifangScanSlice
{
	BfBatch narrowed;				  /* the batch, where fewer rows are wanted than count ... */
	uint64 wanted[BF_VALIDITY_WORDS]; /* ... and which */
	uint16 *rows;					  /* of the batch, where not all count: which do */
	int32 at;						  /* of those, the first that is not in a slice yet */
	int32 row;						  /* next row of the slice to hand out */
	int32 rows_max;					  /* of the last one, while they grow; 0: none yet */
	int32 n;
	ItemPointerData *ctids; /* NULL: nobody wants them */
} BifangScanSlice;

typedef struct BifangScan
{
	BifangOptions options;
	const char *relname;
	Oid relid;
	double
		analyzed_rows; /* what ANALYZE found in analyzed_bytes; 0 bytes: nobody has analyzed it */
	double analyzed_bytes;
	MemoryContext cxt;	  /* the scan's; everything below is in it or its children */
	BifangWorklist *work; /* NULL until the first fill */
	bool explain;		  /* only what is known without running anything */
	bool estimate;		  /* only how many rows there are: nothing will be read */
	bool is_sample;		  /* it is read for ANALYZE */
	bool again;			  /* it runs more than once, or is expected to */
	bool planned;		  /* the worklist is planned for the predicate's values as they are */
	BifangScanColumns cols;
	BifangScanPred pred;
	BifangScanTurn turn;
	BifangScanOpen open;
	BifangScanSlice slice;
	BifangScanUse use;
	BifangReadAhead *read_ahead; /* NULL: the backend reads alone */
	BifangPrefetch *prefetch;	 /* NULL: no file of a store has come up */
	BfKeep *keep;				 /* NULL: nothing is kept */
	BifangCounters count;
} BifangScan;

/* `attrs`: attribute numbers to fill; those of the predicates are among them. `push` may be NULL.
 * `options`: of the table, from who has them already; NULL: they are looked up. Opens nothing. */
extern BifangScan *bifang_scan_new(MemoryContext cxt, Relation rel, List *attrs,
								   BifangPushdown *push, const BifangOptions *options);
/* NULL: it is none of those that are filled. */
extern BifangColumn *bifang_scan_column(const BifangScan *s, AttrNumber attnum);
/* To the first row again, or for the first time; predicates take their values anew. */
extern void bifang_scan_restart(BifangScan *s);
/* Nothing more is read until a restart: threads are joined, and the counters are complete. */
extern void bifang_scan_stop(BifangScan *s);
extern void bifang_counters_add(BifangCounters *to, const BifangCounters *from);
/* Values need have only these members (members.h). Before anything is read. */
extern void bifang_scan_want_members(BifangScan *s, List *paths);
/* Slices say which rows they are of (ctid.h). Before anything is read. */
extern void bifang_scan_want_ctids(BifangScan *s, bool to_delete);
/* Only every n-th unit is read. For one that reads alone, before anything is read. */
extern void bifang_scan_sample(BifangScan *s, int32 n);
/* Units are shared with other processes, from now on or (all NULL) no more. */
extern void bifang_scan_share(BifangScan *s, BifangShared *shared, BfScanCounter *next,
							  BifangPlannedFn planned);
/* Fills the next slice (n_rows >= 1, row = 0); false at the end. */
extern bool bifang_scan_fill(BifangScan *s, Snapshot snapshot);
/* The same in steps: the next batch into open.batch, and its slices. */
extern bool bifang_scan_next_batch(BifangScan *s, Snapshot snapshot);
extern bool bifang_scan_next_slice(BifangScan *s);
/* Of a new batch only those rows stay that still count in its feed. */
extern void bifang_scan_narrow_batch(BifangScan *s, const BfFeed *f);
/* The worklist, made and planned if it is not. */
extern BifangWorklist *bifang_scan_work(BifangScan *s, Snapshot snapshot);
/* Before a worklist is made: checks the rights, and gives the scan a store that counts for it. */
extern void bifang_scan_take_store(BifangScan *s);
/* Moves what that store has counted into s->count. */
extern void bifang_scan_count_store(BifangScan *s);
/* The worklist, pinned but perhaps not planned. */
extern BifangWorklist *bifang_scan_pin(BifangScan *s, Snapshot snapshot);

#endif
