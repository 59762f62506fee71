/*
 * pg/maintain/gc/purge.h: the ledgers and directories of a table that has left the catalog become
 * garbage.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_PURGE_H
#define BIFANG_PG_MAINTAIN_GC_PURGE_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "iceberg/table/table.h"
#include "pg/catalog/tables/tables.h"
#include "pg/maintain/gc/run.h"

/* Purges the managed tables that were dropped more than bifang.garbage_grace ago. */
extern void bifang_purge_dropped_tables(BifangGarbageRun *run);

#endif
