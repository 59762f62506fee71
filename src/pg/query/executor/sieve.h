/*
 * pg/query/executor/sieve.h: rows that fail a scan's conditions never become Datums.
 *
 *   batch -> conditions that predicates can't say -> slices
 *
 * The executor still filters what is left. So a sieve may let any row pass, and does when a batch
 * can't be computed. Conditions are taken in the executor's order, up to the first that could raise
 * an error or have an effect: no row is spared such a one.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_SIEVE_H
#define BIFANG_PG_QUERY_EXECUTOR_SIEVE_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "pg/scan/read/scan.h"

typedef struct BifangSieve BifangSieve;

/* Nothing is compiled until there are rows enough. */
extern BifangSieve *bifang_sieve_new(ForeignScanState *node, BifangScan *s);
/* Drops rows of the scan's new batch that fail a condition. */
extern void bifang_sieve_batch(BifangSieve *v);
/* The number of the first condition that has been found to need the executor, from 1; 0: none. */
extern int bifang_sieve_first_left(const BifangSieve *v);

#endif
