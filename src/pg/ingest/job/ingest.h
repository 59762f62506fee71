/*
 * pg/ingest/job/ingest.h: records of the topics that feed a table, or the changes of the table that
 * it mirrors, become its rows.
 */
#ifndef BIFANG_PG_INGEST_JOB_INGEST_H
#define BIFANG_PG_INGEST_JOB_INGEST_H

#include "postgres.h"

/* bifang.ingest(), with its checks and locks; returns how many rows it made. */
extern int64 bifang_ingest_table(Oid relid, int64 at_most, bool accept_loss);

#endif
