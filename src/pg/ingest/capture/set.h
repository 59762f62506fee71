/*
 * pg/ingest/capture/set.h: mirrors, and the sets of them that share a replication slot and a
 * moment.
 *
 * bifang.mirror_schema() makes a set with a mirror for each table of a schema.
 * bifang.create_mirror() makes a single mirror, which is a set of one.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SET_H
#define BIFANG_PG_INGEST_CAPTURE_SET_H

#include "postgres.h"

#include "access/xlogdefs.h"
#include "datatype/timestamp.h"
#include "storage/itemptr.h"
#include "utils/jsonb.h"

#include "mirror/set_rules.h"
#include "mirror/shape.h"
#include "pg/ingest/capture/message.h"

typedef enum BifangMirrorState
{
	BIFANG_MIRROR_FOLLOWING, /* it shows the source's state at the set's position */
	BIFANG_MIRROR_WAITING,	 /* its changes could not be applied, and are held (held.h) */
	BIFANG_MIRROR_OUTDATED,	 /* it needs a copy, so its changes are not held */
	BIFANG_MIRROR_COPYING,	 /* another process copies it, and its changes are held */
	BIFANG_MIRROR_DROPPED,	 /* its source is gone */
	BIFANG_MIRROR_LEFT_OUT,
	BIFANG_MIRROR_STATES
} BifangMirrorState;

/* Which columns and rows of its source a mirror has. */
typedef struct BifangMirrored
{
	Datum stored; /* the shape as jsonb, perhaps toasted; 0: there is none */
	List *targets;
	List *fields;		  /* the targets' fields in the lake table; NIL: release 0.4 stored none */
	BfSourceShape *shape; /* see bifang_mirror_shape() */
	bool by_names;		  /* the shape's numbers, and the targets, may mean other columns by now */
	List *left_out;		  /* String: columns that stay out, whether the source has them or not */
	const char *kept;	  /* a condition of mirror/bounds.c, for rows of dropped partitions */
	List *pending;		  /* leaves of the shape whose rows it lacks */
	/* The last copy has the transactions of this snapshot, in these leaves. NIL: no change that is
	 * still to be applied is older. */
	List *copied_under;
	List *copied;
} BifangMirrored;

typedef struct BifangFailures
{
	int32 failures; /* in a row */
	TimestampTz retry_at;
	const char *error;
} BifangFailures;

typedef struct BifangMirror
{
	Oid schema;		  /* the schema of its set */
	const char *name; /* the name of its source; NULL for a single mirror */
	Oid source;
	Oid target; /* InvalidOid: it was never copied */
	BifangMirrorState state;
	List *leaves; /* the OIDs of the tables whose changes are read */
	BifangMirrored has;
	XLogRecPtr applied_lsn; /* its own position, while it does not follow the set */
	TimestampTz applied_at;
	int64 held_bytes;
	int64 copy_bytes; /* the size of the copy that is due; negative: not measured */
	BifangFailures trouble;
	const char *follows;	/* of a single mirror; see singles.h */
	List *entries;			/* whose writers a copy awaits; see mirror/writers.c */
	TimestampTz copy_began; /* when it has last entered the state COPYING */
	int32 restarts;			/* copies in a row that the source has changed under */
	List *seen;				/* which columns of its source stay out; see mirror/exclude.c */
	List *partitions; /* all that a round or a call has last seen; they inherit what stays out */

	/* Not stored. */
	ItemPointerData row; /* invalid: it is not stored yet */
	bool is_changed;
	bool is_removed;
	bool ends; /* the changes at hand are its last */
	int n_copies;
} BifangMirror;

/* The arguments of bifang.mirror_schema(). */
typedef struct BifangMirroring
{
	const char *source_schema;
	Oid server;
	Oid source_server;		 /* InvalidOid: the source is in this database */
	const char *publication; /* that the user has given; NULL: the set has one of the slot's name */
	List *exclude;			 /* String */
	List *admit;			 /* String; counts only during the call */
	Datum options;			 /* jsonb */
	bool replaces;			 /* counts only during the call, although release 0.4 stored it */
} BifangMirroring;

/* How the slot stood when the set was stored. */
typedef struct BifangSlotReport
{
	const char *status;
	int64 lag_bytes;
	int64 wal_bytes;
	XLogRecPtr wal_end; /* not stored; invalid: the source was not asked */
} BifangSlotReport;

typedef struct BifangMirrorSet
{
	Oid schema; /* InvalidOid: it is a single mirror */
	Oid owner;
	BifangMirroring asked;
	const char *holder; /* whom the slot serves; see ownership.h */
	const char *slot;
	const char *history;	/* identifies the source's WAL; NULL: there is no slot yet */
	XLogRecPtr slot_start;	/* no two slots of the set have the same */
	XLogRecPtr applied_lsn; /* the mirrors have all transactions that committed before it */
	TimestampTz applied_at; /* when the source had that state */
	bool caught_up;			/* the last run read the WAL to its end */
	const char *digest;		/* the digest of the source's catalog then */
	BifangSlotReport report;
	const char *error;
	BfMirrorRelease release;
	/* The servers' names when the set was last stored, because pg_upgrade changes their OIDs. */
	const char *server_name;
	const char *source_server_name;

	/* Not stored. */
	List *mirrors; /* BifangMirror * */
	ItemPointerData row;
	bool is_committed; /* another transaction has stored this version */
} BifangMirrorSet;

/* A position that a set has stored, and the slot in which it counts. */
typedef struct BifangSetPosition
{
	Oid schema;
	XLogRecPtr slot_start;
	XLogRecPtr lsn;
} BifangSetPosition;

static inline BifangSetPosition
bifang_set_position(const BifangMirrorSet *set)
{
	return (BifangSetPosition){set->schema, set->slot_start, set->applied_lsn};
}

extern const BfSetRules *bifang_set_rules(const BifangMirrorSet *set);
/* The release of a set that is made now. */
extern BfMirrorRelease bifang_mirror_release(void);

static inline bool
bifang_set_is_local(const BifangMirrorSet *set)
{
	return !OidIsValid(set->asked.source_server);
}

/* The OID that names the set's locks. */
static inline Oid
bifang_set_id(const BifangMirrorSet *set)
{
	return OidIsValid(set->schema) ? set->schema
								   : ((const BifangMirror *) linitial(set->mirrors))->target;
}

/* The mirror's stored shape, with the targets of its columns; NULL if it has none. */
extern BfSourceShape *bifang_mirror_shape(BifangMirror *m);
extern void bifang_mirror_set_shape(BifangMirror *m, BfSourceShape *shape);
/* Does the mirror need a copy of its whole source, or of new leaves? */
extern bool bifang_mirror_lacks_rows(const BifangMirror *m);
/* Are the mirror's changes applied or held? */
extern bool bifang_mirror_takes_changes(const BifangMirror *m);
/* Warns that the mirror's rows are replaced, because another table has the name of its source. */
extern void bifang_mirror_warn_of_new_source(const BifangMirror *m, const char *name);
/* The mirror with that foreign table, or NULL. */
extern BifangMirror *bifang_set_mirror(const BifangMirrorSet *set, Oid target);

/* Does the snapshot see the transaction? A snapshot of a source is a list of OIDs: xmin, xmax, and
 * the running transactions. */
extern bool bifang_xids_have(const List *snapshot, TransactionId xid);

#endif
