/*
 * pg/join/node.h: the plan node that returns the rows of a pipeline.
 *
 * It runs the whole pipeline into a side, on threads, before it returns the first row. So it is
 * only planned for queries that sort or aggregate. For ORDER BY with LIMIT, each thread keeps only
 * the rows that may be among the best.
 */
#ifndef BIFANG_PG_JOIN_NODE_H
#define BIFANG_PG_JOIN_NODE_H

#include "postgres.h"

#include "nodes/extensible.h"

/* The members of CustomScan.custom_private. */
typedef enum BifangJoinPrivate
{
	BIFANG_ROWS_SPEC,	  /* of spec.h; its first results are the node's columns */
	BIFANG_ROWS_IN_ORDER, /* Boolean: each run must give the rows in the same order */
	BIFANG_ROWS_TOP		  /* of scan/planner/top.h, with a key of the wide row; may be NIL */
} BifangJoinPrivate;

extern const CustomScanMethods *bifang_join_node(void);

#endif
