/*
 * pg/query/executor/node.h: a scan's plan node, for the nodes above it.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_NODE_H
#define BIFANG_PG_QUERY_EXECUTOR_NODE_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "pg/scan/read/scan.h"

/* NULL: it is no scan of ours. */
extern BifangScan *bifang_scan_of(PlanState *ps);
/* Has `call` made once, when the scan's parameters have their values and nothing is read yet. */
extern void bifang_node_before_reading(ForeignScanState *node,
									   void (*call)(void *arg, BifangScan *scan), void *arg);
/* True for the node that spares a sort of rows which are stored in order. See sorted.c. */
extern bool bifang_plan_is_stored_order(const Plan *plan);

#endif
