/*
 * pg/scan/read/state.h: the members of a BifangScan, which only pg/scan sees.
 */
#ifndef BIFANG_PG_SCAN_READ_STATE_H
#define BIFANG_PG_SCAN_READ_STATE_H

#include "postgres.h"

#include "read/reader.h"
#include "pg/expr/compute/form.h"
#include "pg/scan/read/scan.h"

/* The columns to fill, and what readers are asked for: one field per vector. */
typedef struct BifangScanColumns
{
	int32 n;
	BifangColumn *list;
	int32 n_vectors;
	int32 *numbers;		/* of fields, by vector */
	const char **names; /* by vector */
	BifangColumn *ctid; /* as a column for the engine; NULL if the rows get none */
	bool want_entry;
	bool want_lineage;		/* row_id or last_updated_sequence_number */
	bool bound;				/* columns have been matched with the schema */
	const BfSchema *schema; /* the table's, without members of structs that nobody wants */
	List *labels; /* Form_pg_enum: those of the columns' enums, under the scan's snapshot */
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
	const struct BfFilterGap
		*gaps; /* borrowed: values between `low` and `high` that are not wanted */
	int32 n_gaps;
} BifangScanKeys;

/* What rows must be like. As long as the values of its parameters stay. */
typedef struct BifangScanPred
{
	BifangPushdown *push; /* NULL = none */
	BfArena *arena;
	const BfPred *tree; /* NULL = all rows; its fields: see manifest/work.h */
	uint32 prune;
	List *keys; /* BifangScanKeys *, borrowed for one run */
	BifangScanBound bound;
} BifangScanPred;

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
	const BfField *fields; /* by name: of its vectors */
	int32 lineage_vector;
	BifangSource source;		   /* key 0: its rows have no ctid */
	const BfSchema *schema;		   /* of its values: the table's, or by name one field per vector */
	const struct BfOpenFile *file; /* NULL: it reads no row groups */
	BfRowBound *bound;			   /* NULL: none */
	BfReadCounters *count;		   /* what its reader adds to */
	bool for_thread; /* the reader calls nothing of the server's, and changes nothing shared */
	const BfBatch *batch;
	int64 number; /* among the scan's units, from 1; 0: it has not been entered */
} BifangScanOpen;

typedef struct BifangReadAhead BifangReadAhead;
typedef struct BifangPrefetch BifangPrefetch;
typedef struct BifangStoredOrder BifangStoredOrder;

/* How far the open batch has been cut into slices. */
typedef struct BifangScanCut
{
	BfBatch narrowed;				  /* the batch, where fewer rows are wanted than count ... */
	uint64 wanted[BF_VALIDITY_WORDS]; /* ... and which */
	uint16 *rows;					  /* of the batch, where not all count: which do */
	int32 at;						  /* of those, the first that is not in a slice yet */
	int32 rows_max;					  /* of the last slice, while they grow; 0: none yet */
} BifangScanCut;

/* Where a run has gone on with a new plan; see resume.h. */
typedef struct BifangScanResumed
{
	bool is_on;		 /* the plan lacks the tasks that the run had passed */
	bool is_passing; /* the first task has given no row behind `place` yet */
	bool is_met;	 /* it has given a row at `place` */
	int64 place;	 /* of the last row before the new plan */
} BifangScanResumed;

struct BifangScan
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
	BfPageAccess pages;	  /* of the current run */
	BifangScanColumns cols;
	BifangScanPred pred;
	BifangScanTurn turn;
	BifangScanOpen open;
	BifangScanCut cut;
	BifangScanResumed resumed;
	BifangSlice slice;
	BifangScanUse use;
	BifangReadAhead *read_ahead; /* NULL: the backend reads alone */
	BifangPrefetch *prefetch;	 /* NULL: no file of a store has come up */
	BifangStoredOrder *order;	 /* NULL: the rows come in any order */
	BfKeep *keep;				 /* NULL: nothing is kept */
	BfReadCounters count;
	bool has_told_left_out;
};

#endif
