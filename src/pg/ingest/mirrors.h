/*
 * pg/ingest/mirrors.h: what workers and administrative functions need to know of mirrors, and do to
 * them.
 *
 * A table is named by the OID of its foreign table, and a schema's set by the OID of its schema.
 */
#ifndef BIFANG_PG_INGEST_MIRRORS_H
#define BIFANG_PG_INGEST_MIRRORS_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "fmgr.h"
#include "nodes/pg_list.h"

typedef struct BifangMirrorProgress
{
	bool is_single;			/* false: the table is no single mirror, and the rest is zero */
	bool caught_up;			/* its last ingest read the WAL to the end */
	TimestampTz applied_at; /* it shows the source's state of this time */
} BifangMirrorProgress;

extern BifangMirrorProgress bifang_mirror_progress(Oid target);
/* The OIDs of the schemas that have a set of mirrors. */
extern List *bifang_mirrored_schemas(void);

/* The work of bifang.mirror_schema(), with that function's arguments. Returns the target schema. */
extern Oid bifang_mirror_define_schema(FunctionCallInfo fcinfo);
/* Makes the next run replace all rows with a copy of the source. False: the table is no mirror. */
extern bool bifang_mirror_outdate(Oid target);
/* Raises if the current user could not mirror from that server. */
extern void bifang_remote_upstream_try(Oid server, bool *logged_in);
/* Drops the single mirrors whose tables are gone, and the slots that belong to no set. */
extern void bifang_capture_sweep(void);
/* For bifang.adopt(), before it takes the leases: the schemas whose sets this database had under
 * that origin, and does not own now. */
extern List *bifang_mirrors_to_adopt(const char *former_origin);
/* Takes those over. Without `force`, a slot that another server reads is left alone. */
extern void bifang_mirrors_adopt(const List *schemas, bool force);
/* On a standby that follows a primary: drops the mirrors' slots from its own time as the primary,
 * which would keep WAL for ever. It needs no database. */
extern void bifang_slots_drop_on_standby(void);

/* For the update to 0.5: gives each single mirror the rule of its release (capture/singles.h). A
 * WARNING names the mirrors whose rule 0.4 had changed, and the tables of other roles that a
 * schema's set may have taken over. `is_before_0_4` says which release made a foreign table. */
extern void bifang_mirrors_update(bool (*is_before_0_4)(Oid relid));

#endif
