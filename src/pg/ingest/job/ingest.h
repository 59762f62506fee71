/*
 * pg/ingest/job/ingest.h: writes new Kafka records, or the changes of a mirror's source, into a
 * lake table.
 */
#ifndef BIFANG_PG_INGEST_JOB_INGEST_H
#define BIFANG_PG_INGEST_JOB_INGEST_H

#include "postgres.h"

/*
 * Writes new Kafka records or a mirror's changes into the table, with the checks and locks of
 * bifang.ingest(). Returns the number of ingested rows.
 */
extern int64 bifang_ingest_table(Oid relid, int64 at_most, bool accept_loss);

#endif
