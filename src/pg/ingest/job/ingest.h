/*
 * pg/ingest/job/ingest.h: writes new Kafka records, or the changes of a mirror's source, into a
 * lake table.
 */
#ifndef BIFANG_PG_INGEST_JOB_INGEST_H
#define BIFANG_PG_INGEST_JOB_INGEST_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* Ingests all new records or changes, except those of the feeds, or the mirror, in `left_out`. */
extern void bifang_ingest_without(Oid relid, const List *left_out);
/*
 * Asks the sources without which a query of the table goes on, and gives each a few seconds.
 * Returns the OIDs of the feeds, or of the mirror, that have got no answer and are not in `known`.
 */
extern List *bifang_ingest_outages(Oid relid, const List *known);

/* The context of the worker's call of bifang.ingest(). */
typedef struct BifangIngestJob
{
	NodeTag type;			  /* T_Invalid */
	const ErrorData *failure; /* that holds a partition back, to be raised after the commit */
} BifangIngestJob;

#endif
