/*
 * pg/ingest/mirror/dropped_partitions.h: the rows of dropped partitions outlive a new copy of their
 * mirror.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_DROPPED_PARTITIONS_H
#define BIFANG_PG_INGEST_MIRROR_DROPPED_PARTITIONS_H

#include "postgres.h"

#include "pg/ingest/mirror/internal.h"

/* Forgets the kept rows if the mirror's option does not ask for them. */
extern void bifang_kept_rows_choose(BifangMirror *m);
/* Reads the kept rows as rows of the plan's shape. Partitions that were dropped since the mirror's
 * shape are added to the plan's kept rows first. NULL: there are none. */
extern BifangInbox *bifang_kept_rows_take(BifangMirror *m, BifangPlan *p);
/* Call it before a leaf that is new to the mirror is copied. A leaf that comes back replaces its
 * kept rows. */
extern void bifang_kept_rows_admit(BifangPlan *p, Oid target, Oid leaf);
/* Writes the kept rows back after a copy. A row is left out if the source has its key, or without a
 * key an equal row. */
extern void
bifang_kept_rows_restore(const BifangRun *r, BifangInbox *rows, const BifangPlan *p, Oid relid);

#endif
