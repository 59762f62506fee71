/*
 * pg/join/internal.h: what the files of pipeline.h share.
 */
#ifndef BIFANG_PG_JOIN_INTERNAL_H
#define BIFANG_PG_JOIN_INTERNAL_H

#include "postgres.h"

#include "utils/tuplestore.h"

#include "pg/join/pipeline.h"

struct BifangBuild
{
	BfJoinTable *table;
	BifangForm *forms; /* by column of the table */
	List *odd_values;  /* the Datums of its odd cells */
	MemoryContext odd_cxt;
	size_t bytes_dropped; /* of a table that proved too large, to find its number of passes */
	int64 rows_max;		  /* for EXPLAIN */
	/* The source is a pipeline ... */
	BifangPipeline *source;
	BifangLanes *lanes;
	int32 condition;
	int32 *results;
	ExprState **result_states;
	bool source_has_run;
	/* ... or a plan, whose rows are kept for further passes. */
	PlanState *plan;
	Tuplestorestate *spool;
	TupleTableSlot *spooled;
	/* For rows that are joined one by one. */
	List *keys; /* ExprState * */
	BifangForm key_forms[BF_JOIN_KEYS_MAX];
	ExprState *on;
	ExprState *after;
	int first_column; /* of the wide row, from 0 */
};

/* build.c */
extern void
bifang_build_begin(BifangBuild *b, const List *join, const List *children, MemoryContext table_cxt);
/* For the table's pass. In the first, the table gets more passes if it proves too large. */
extern void bifang_build_fill(BifangBuild *b, bool may_divide);
extern void bifang_build_rescan(BifangBuild *b);

/* rows.c */
/* A lane of one row, which borrows the cell. */
extern BfLane bifang_lane_of_cell(BfLaneKind kind, const BfCell *cell);

#endif
