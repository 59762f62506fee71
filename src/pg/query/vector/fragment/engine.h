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
	PlanState *node; /* the plan node; NULL: the operator only materializes rows */
	BfOperator *op;
	int plan_id; /* id of the subplan whose rows are materialized; else 0 */
	/* Operator that materializes the rows for all rescans and readers; may be NULL. */
	BfOperator *kept;
	List *fields; /* the fields of the materialized rows, by column */
	bool in_order;
} BifangBuilt;

typedef struct BifangEngine
{
	BfEngine *core;
	EState *estate;
	MemoryContext cxt;
	List *built;   /* BifangBuilt *: all operators, each after its inputs */
	List *streams; /* BfStream ** of the nodes that return rows */
	List *unbuilt; /* BifangTopNode *: those that wait for the first row */
	Oid starter;   /* the role that has started the run */
	BifangScanGroup scans;
	bool has_parsed_times; /* the server may have cast a member such as "now" to a time */
	MemoryContextCallback callback;
} BifangEngine;

/* Returns the engine of the execution, and makes it at the first call. */
extern BifangEngine *bifang_engine_of(EState *estate);
/* Raises the engine's memory budget by PostgreSQL's allowance for one node that stores rows. */
extern void bifang_engine_allow_node(BifangEngine *e);
/* Returns the operator that was built for the plan node, or NULL if there is none. */
extern BifangBuilt *bifang_engine_built(const BifangEngine *e, const PlanState *node);
/* Stops all operators and threads. The counters are then complete. */
extern void bifang_engine_stop(BifangEngine *e);

#endif
