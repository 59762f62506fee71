/*
 * pg/ingest/mirror/dropped_partitions.h: the rows that a mirror keeps of dropped partitions.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_DROPPED_PARTITIONS_H
#define BIFANG_PG_INGEST_MIRROR_DROPPED_PARTITIONS_H

#include "postgres.h"

#include "pg/ingest/mirror/internal.h"

/* Notes a fault, and returns true, if kept rows lie within these leaves' bounds. */
extern bool bifang_note_shared_bounds(Oid target, const BifangPlan *p, const List *leaves);

#endif
