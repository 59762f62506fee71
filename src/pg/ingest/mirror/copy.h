/*
 * pg/ingest/mirror/copy.h: replaces a mirror's rows with a copy of its source, or adds those of new
 * partitions.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_COPY_H
#define BIFANG_PG_INGEST_MIRROR_COPY_H

#include "postgres.h"

#include "pg/dml/apply/writer.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/mirror/staging.h"

/* Copies above this size are left to the copier. */
#define BIFANG_SMALL_COPY_BYTES (16 << 20)

typedef struct BifangCopy
{
	BifangRun *run;
	BifangMirror *mirror; /* it is not changed before bifang_copy_record() */
	Jsonb *json;		  /* its source under the snapshot; NULL: that is gone */
	List *snapshot;
	const BifangStaging
		*staged;		 /* has the rows of that snapshot; NULL: they come from the source */
	XLogRecPtr position; /* of another server, after the snapshot was taken */

	/* Results. */
	BifangPlan *plan;
	Oid target;
	Oid shadow; /* see target.h */
	List *leaves;
	int64 bytes;
	int64 rows;
	TimestampTz began;
} BifangCopy;

/* Sets the copy's leaves, and returns its shape. Raises unless the mirror's changes fit that. */
extern BfSourceShape *bifang_copy_check(BifangCopy *c);
/* bifang_types_provide() for the copy's shape. `m` is its mirror, or its staging table as one. */
extern void bifang_copy_provide_types(const BifangCopy *c, BifangMirror *m);

/* The three phases take a BifangCopy. The first sets its bytes. */
extern void bifang_copy_measure(void *copy);
/* Queries see the mirror's old rows meanwhile, unless a small one gets other columns. */
extern void bifang_copy_rows(void *copy);
/* Queries of the mirror may have to wait from here to the commit. */
extern void bifang_copy_finish(void *copy);
/* Notes a finished copy in its mirror `m`, which may have been read again. */
extern void bifang_copy_record(const BifangCopy *c, const BifangMirrorSet *set, BifangMirror *m);

/* Creates the foreign table of a new mirror, and sets the copy's plan and target. */
extern void bifang_copy_create_table(BifangCopy *c);
/* Writes the rows that the cursor reads, or those of c->staged. The table has the shape's targets.
 */
extern void bifang_copy_write(BifangCopy *c, const BfSourceShape *shape, Oid relid,
							  BifangSourceCursor *at, BifangWriting how);

#endif
