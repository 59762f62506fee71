/*
 * pg/admin/calls/flush.h: bifang.flush() of one table.
 */
#ifndef BIFANG_PG_ADMIN_CALLS_FLUSH_H
#define BIFANG_PG_ADMIN_CALLS_FLUSH_H

#include "postgres.h"

#include "pg/maintain/optimize/optimize.h"

/* Flushes one table, with the checks and locks of the function, and adds the result to `sum`. */
extern void bifang_flush_table(Oid relid, BifangOptimizeResult *sum);

#endif
