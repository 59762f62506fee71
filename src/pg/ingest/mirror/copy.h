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

/* Size above which a table is copied by a separate background process, the copier. */
#define BIFANG_SMALL_COPY_BYTES (16 << 20)

/* One copy of a source table, or of its new partitions, into a mirror. */
typedef struct BifangCopy
{
	BifangRun *run;
	BifangMirror *mirror; /* the mirror to fill; unchanged until bifang_copy_record() */
	Jsonb *json;		  /* the source's definition under `snapshot`; NULL if it is gone */
	List *snapshot;
	/* the staging table with the snapshot's rows; NULL: read the source directly */
	const BifangStaging *staged;
	XLogRecPtr position; /* a remote source's WAL position just after the snapshot was taken */

	/* The remaining members are set by the copy. */
	BifangPlan *plan;
	Oid target;
	Oid shadow; /* a transient foreign table that the rows are written through, if any (target.h) */
	List *leaves;
	int64 bytes;
	int64 rows;
	TimestampTz began;
} BifangCopy;

/*
 * Chooses the leaf tables to copy (c->leaves), and returns the source's definition under the copy's
 * snapshot. Raises if the source is gone, cannot be mirrored, or does not match the changes that
 * are read for the mirror.
 */
extern BfSourceShape *bifang_copy_check(BifangCopy *c);
/*
 * Creates or updates the enums and collations that the copy needs (bifang_types_provide). `m` is
 * the copy's mirror, or its staging table presented as a mirror.
 */
extern void bifang_copy_provide_types(const BifangCopy *c, BifangMirror *m);

/*
 * First phase of a BifangCopy: creates the enums and collations that the mirror needs, and stores
 * the source's size in `bytes`.
 */
extern void bifang_copy_measure(void *copy);
/*
 * Second phase of a BifangCopy: writes the rows. Queries see the mirror's old rows meanwhile, but
 * must wait if the columns of a small mirror change.
 */
extern void bifang_copy_rows(void *copy);
/*
 * Last phase of a BifangCopy: gives the foreign table its final columns. Queries of the mirror may
 * have to wait from here to the commit.
 */
extern void bifang_copy_finish(void *copy);
/* Records a finished copy in the mirror's state `m`, which may be a newer read of c->mirror. */
extern void bifang_copy_record(const BifangCopy *c, const BifangMirrorSet *set, BifangMirror *m);

/* Creates the foreign table of a new mirror, and sets the copy's plan and target. */
extern void bifang_copy_create_table(BifangCopy *c);
/*
 * Writes the source's rows at the cursor, or the rows of c->staged, into table `relid`. The shape's
 * columns must be mapped to that table.
 */
extern void bifang_copy_write(BifangCopy *c, const BfSourceShape *shape, Oid relid,
							  BifangSourceCursor *at, BifangWriting how);

#endif
