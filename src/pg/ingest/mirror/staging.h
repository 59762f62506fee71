/*
 * pg/ingest/mirror/staging.h: the lake tables that collect the copy of a large source table over
 * several transactions (steps.c), and their rows of bifang.mirror_copy.
 *
 * The staging table of a new mirror becomes that mirror. Any other is read into its mirror at the
 * end. A staging table is valid only while its mirror stays in the state COPYING, because the
 * mirror's changes are held for just that long.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_STAGING_H
#define BIFANG_PG_INGEST_MIRROR_STAGING_H

#include "postgres.h"

#include "pg/ingest/mirror/internal.h"

/* A staging table and the progress of its copy: a row of bifang.mirror_copy. */
typedef struct BifangStaging
{
	Oid table;
	Oid source;
	TimestampTz copy_began; /* the mirror's copy_began, which ties this table to one copy */
	/* the source's definition (jsonb) at the copy's first snapshot, or at the last once complete */
	Datum shape;
	List *targets;
	List *first_snapshot;
	List *last_snapshot; /* the copy's final snapshot; NIL while rows are still missing */
	int32 leaf;			 /* index of the leaf table in which the copy resumes, at `page` */
	int64 page;
	int64 bytes;
	int64 bytes_read;
	ItemPointerData row;
} BifangStaging;

extern bool bifang_staging_becomes_mirror(const BifangMirrorSet *set, const BifangMirror *m);
/* Returns the staging table of the mirror's current copy, or NULL. */
extern BifangStaging *bifang_staging_of(const BifangMirror *m);
/*
 * Creates a staging table with the plan's columns. If `created`, the table of a new mirror, is
 * valid, that table is used instead.
 */
extern BifangStaging *
bifang_staging_new(const BifangMirrorSet *set, const BifangMirror *m, BifangPlan *p, Oid created);
/* Returns a copy of `m` that has the staging table as its target. */
extern BifangMirror bifang_staging_as_mirror(const BifangStaging *s, const BifangMirror *m);
extern void bifang_staging_set_shape(BifangStaging *s, const BfSourceShape *shape);
/* Stores the row of bifang.mirror_copy. Read it again before storing it a second time. */
extern void bifang_staging_store(const BifangStaging *s);

/*
 * Calls `take` for each staged row, as a row of `target`, to which the shape's columns are mapped.
 */
extern void bifang_staging_read(const BifangStaging *s, const BfSourceShape *shape, Relation target,
								BifangRowFn take, void *arg);
/* Turns the staging table into the new mirror, and returns its planned columns and key. */
extern BifangPlan *
bifang_staging_release(const BifangRun *r, const BifangStaging *s, const BifangMirror *m);
/* Drops the staging tables of finished or abandoned table copies, unless they are in use. */
extern void bifang_staging_sweep(const BifangMirrorSet *set);

#endif
