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

/* The caller holds BIFANG_TABLE_DROP and has checked that the directory is ours to remove. The
 * files stay for bifang.garbage_grace, counted from `dropped_at`. */
extern void
bifang_purge_table(const BifangLakeTable *row, const BfIceTable *t, TimestampTz dropped_at);
/* Purges the managed tables that were dropped more than bifang.garbage_grace ago. */
extern void bifang_purge_dropped_tables(BifangGarbageRun *run);

#endif
