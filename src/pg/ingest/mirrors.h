/*
 * pg/ingest/mirrors.h: the interface of mirrors for workers and administrative functions.
 *
 * A table is named by the OID of its foreign table, and a schema's set by the OID of its schema.
 */
#ifndef BIFANG_PG_INGEST_MIRRORS_H
#define BIFANG_PG_INGEST_MIRRORS_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "fmgr.h"
#include "nodes/pg_list.h"

#include "pg/catalog/tables/tables.h"

typedef struct BifangMirrorProgress
{
	bool is_single;			/* the table is a single mirror; otherwise all members are zero */
	bool caught_up;			/* the last ingest read the WAL to its end */
	TimestampTz applied_at; /* the mirror shows the source as of this time */
} BifangMirrorProgress;

extern BifangMirrorProgress bifang_mirror_progress(Oid target);

/* Why a mirror, or a view of it, does not show what its source has. */
typedef struct BifangMirrorAlert
{
	const char *name; /* for the column alert of bifang.lag */
	const char *message;
	const char *hint;
} BifangMirrorAlert;

/* Returns all causes that the owner has not acknowledged, as one alert. NULL: there is none. */
extern BifangMirrorAlert *bifang_mirror_alert(Oid target);
/* Raises if the foreign table is a mirror whose rows are known to differ from its source's. */
extern void bifang_mirror_check_load(Oid relid);
/* Accepts the present causes of alerts and of failing queries, and returns their number. */
extern int bifang_mirror_acknowledge(Oid relid);
/*
 * Returns when the worker is to compare the table with its source; DT_NOEND if never. Without
 * `row`, it reads no metadata, and so misses other engines' commits.
 */
extern TimestampTz bifang_mirror_check_due(const BifangOptions *o, const BifangLakeTable *row);
/* Compares a mirror with its source, and acts on the result. False: that is not possible now. */
extern bool bifang_mirror_check_job(Oid target, int64 table_id);

/* Returns the OIDs of the schemas that have a set of mirrors. */
extern List *bifang_mirrored_schemas(void);

/*
 * Starts or reconfigures the mirroring of a schema, from the arguments of bifang.mirror_schema().
 * Returns the target schema.
 */
extern Oid bifang_mirror_define_schema(FunctionCallInfo fcinfo);
/*
 * Marks a mirror as needing a new copy of its source, until which its queries fail. Returns false
 * if it is no active mirror.
 */
extern bool bifang_mirror_outdate(Oid target);
/* Raises if the current user could not mirror from that server. */
extern void bifang_remote_upstream_try(Oid server, bool *logged_in);
/* Raises if that server does not take a login and answer a query, each within `timeout_s`. */
extern void bifang_remote_upstream_ping(Oid server, int timeout_s);
/* Drops the single mirrors whose tables are gone, and the slots that no mirror uses. */
extern void bifang_capture_sweep(void);
/*
 * Returns the mirrored schemas that this database owned under its former identity, and does not own
 * now. bifang.adopt() calls it before it takes the leases.
 */
extern List *bifang_mirrors_to_adopt(const char *former_origin);
/*
 * Makes this database the owner of these schemas' mirrors. Without `force`, a slot that another
 * server reads is left alone.
 */
extern void bifang_mirrors_adopt(const List *schemas, bool force);
/*
 * Drops the mirrors' slots on a former primary that is now a standby, where they would keep WAL for
 * ever. It needs no database connection.
 */
extern void bifang_slots_drop_on_standby(void);

/* The update's step: gives the stored mirrors today's rules, and names those that change. */
extern void bifang_mirrors_migrate(void);

#endif
