/*
 * pg/admin/calls/flush.h: bifang.flush() of one table.
 */
#ifndef BIFANG_PG_ADMIN_CALLS_FLUSH_H
#define BIFANG_PG_ADMIN_CALLS_FLUSH_H

#include "postgres.h"

#include "pg/maintain/optimize/optimize.h"

/* Checks rights, takes the locks, and adds to `sum`. */
extern void bifang_flush_table(Oid relid, BifangOptimizeResult *sum);

#endif
