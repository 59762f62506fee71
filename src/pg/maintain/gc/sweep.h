/*
 * pg/maintain/gc/sweep.h: garbage removal in one table, and when the worker runs it.
 *
 * Every sweep brings the table's commit marker up to date (pg/table/owner/witness.h). It is due
 * bifang.worker_garbage_interval after the last one, if the table has changed since.
 *
 * A search lists the table's files too, so the worker leaves a third of bifang.garbage_grace
 * between two searches. A search is due if the table has changed since the last, or a file's grace
 * period ends. A transaction that rolled back changes nothing, and its files are found by a search
 * each week.
 *
 * A table with very many commits is searched in slices (lake/maintain/inventory.h).
 *
 * A sweep holds no lock on the table.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_SWEEP_H
#define BIFANG_PG_MAINTAIN_GC_SWEEP_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"
#include "pg/maintain/gc/run.h"

typedef enum BifangSweepKind
{
	BIFANG_SWEEP_ORPHANS, /* only the files of lost transactions (orphans.c) */
	BIFANG_SWEEP_ALL,
	BIFANG_SWEEP_DUE /* the worker's sweep, which is recorded */
} BifangSweepKind;

/* Removes the table's garbage. Returns false if a part of it could not be read. */
extern bool bifang_sweep(BifangGarbageRun *run, int64 table_id, BifangSweepKind kind);
/* Returns when the worker's next sweep of the table is due. Makes no request to a store. */
extern TimestampTz bifang_sweep_due(const BifangLakeTable *row);

#endif
