/*
 * pg/query/vector/fragment/engine.h: the engine of one execution of a statement, and the operators
 * built for it.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_FRAGMENT_ENGINE_H
#define BIFANG_PG_QUERY_VECTOR_FRAGMENT_ENGINE_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "engine/pipeline/engine.h"
#include "pg/scan/read/vectors.h"

/* The operator that gives the rows of a plan node. */
typedef struct BifangBuilt
{
	PlanState *node; /* NULL: it only keeps rows */
	BfOperator *op;
	int plan_id;	  /* of a subplan whose rows it keeps; else 0 */
	BfOperator *kept; /* has its rows for all runs and readers; may be NULL */
	List *fields;	  /* of those rows, by column */
	bool in_order;
} BifangBuilt;

typedef struct BifangEngine
{
	BfEngine *core;
	EState *estate;
	MemoryContext cxt;
	List *built;   /* BifangBuilt *, inputs first */
	List *streams; /* BfStream ** of the nodes that return rows */
	BifangScanGroup scans;
	bool has_parsed_times; /* the server may have cast a member such as "now" to a time */
	MemoryContextCallback callback;
} BifangEngine;

/* Returns the engine of the execution, and makes it at the first call. */
extern BifangEngine *bifang_engine_of(EState *estate);
/* Adds what PostgreSQL would allow a node that keeps rows to the budget. */
extern void bifang_engine_allow_node(BifangEngine *e);
/* Returns NULL if no operator has been built for the node. */
extern BifangBuilt *bifang_engine_built(const BifangEngine *e, const PlanState *node);
/* Stops all operators and threads. The counters are then complete. */
extern void bifang_engine_stop(BifangEngine *e);

#endif
