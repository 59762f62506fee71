/*
 * pg/ingest/mirror/dropped_partitions.h: the rows that a mirror keeps of dropped partitions.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_DROPPED_PARTITIONS_H
#define BIFANG_PG_INGEST_MIRROR_DROPPED_PARTITIONS_H

#include "postgres.h"

#include "pg/ingest/mirror/internal.h"

/* Warns, and returns true, if rows kept of dropped partitions lie within these leaves' bounds. */
extern bool bifang_warn_of_shared_bounds(Oid target, const BifangPlan *p, const List *leaves);

#endif
