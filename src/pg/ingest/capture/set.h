/*
 * pg/ingest/capture/set.h: the state of mirrors, and of sets of mirrors. The mirrors of a set share
 * one replication slot and one WAL position.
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
	BIFANG_MIRROR_FOLLOWING, /* the mirror shows the source as of the set's WAL position */
	BIFANG_MIRROR_WAITING,	 /* the mirror's changes are stored (held.h), to be applied later */
	BIFANG_MIRROR_OUTDATED,	 /* the mirror needs a new copy, so its changes are discarded */
	BIFANG_MIRROR_COPYING,	 /* another process copies the source; changes are stored */
	BIFANG_MIRROR_DROPPED,	 /* the source table is gone */
	BIFANG_MIRROR_LEFT_OUT,
	BIFANG_MIRROR_STATES
} BifangMirrorState;

/* Which columns and rows of its source a mirror has. */
typedef struct BifangMirrorContents
{
	Datum stored; /* the source's definition as jsonb, perhaps toasted; 0: there is none */
	List *targets;
	/* the Iceberg field id of each source column; NIL if release 0.4 stored the mirror */
	List *fields;
	BfSourceShape *shape; /* `stored` in parsed form, cached by bifang_mirror_shape() */
	/* match columns by name: the stored attribute numbers and targets may be stale */
	bool by_names;
	List *left_out; /* names (String) of excluded columns, whether the source has them or not */
	/* condition for the rows kept of dropped partitions (mirror/dropped_partitions.h) */
	const char *kept;
	List *pending; /* OIDs of the leaf partitions that are not copied yet */
	/*
	 * The snapshot of the last copy, and the leaves that it copied. Their changes that the snapshot
	 * sees are skipped. NIL once all changes still to be applied are newer.
	 */
	List *copied_under;
	List *copied;
	/* the rows are of no state of the source, until the next whole copy */
	bool is_incomplete;
} BifangMirrorContents;

typedef struct BifangFailures
{
	int32 failures; /* number of consecutive failures */
	TimestampTz retry_at;
	const char *error;
	bool is_lasting; /* the error is no outage or conflict, which would end by itself */
} BifangFailures;

/* What the worker's last comparison of a mirror with its source has found; see mirror/checks.c. */
typedef struct BifangMirrorCheck
{
	TimestampTz verified_at; /* when the rows were last equal; 0: never */
	TimestampTz checked_at;	 /* when they were last compared; 0: never */
	TimestampTz rests_until; /* DDL and other engines cause no earlier check than this */
	int64 shape;			 /* a hash of the source's definition; 0: another check is wanted */
	int64 snapshot;			 /* the id of the lake table's snapshot; -1: it had none */
	int64 sequence;			 /* that snapshot's sequence number */
	int64 differences;		 /* the rows that differ, until the next copy */
	int32 probation;		 /* checks that must pass before another difference gets a copy */
	List *missing; /* names (String) of the source's columns that the mirror should have too */
} BifangMirrorCheck;

/* The state of one mirror: a lake table that follows a source table. */
typedef struct BifangMirror
{
	Oid schema;		  /* the target schema, which identifies the mirror's set */
	const char *name; /* the source table's name; NULL for a single mirror */
	Oid source;
	Oid target; /* the mirror's foreign table; InvalidOid before the first copy */
	BifangMirrorState state;
	List *leaves; /* the OIDs of the tables whose changes are read */
	BifangMirrorContents has;
	XLogRecPtr applied_lsn; /* the mirror's own WAL position, while it is not FOLLOWING */
	TimestampTz applied_at;
	int64 held_bytes;
	int64 copy_bytes; /* the size of the source data to copy; negative: not measured */
	BifangFailures trouble;
	const char *follows; /* BIFANG_FOLLOWS_NAME (singles.h), once a single mirror is migrated */
	/* catalog events whose older writers a copy waits for (mirror/older_writers.h) */
	List *entries;
	TimestampTz copy_began; /* when the mirror last entered the state COPYING */
	int32 restarts; /* consecutive copies that failed, other than by an outage or a bad value */
	/* the source's column names, marked + (included) or - (excluded); see mirror/exclude.c */
	List *seen;
	/* OIDs of the source's partitions as last seen; they inherit its exclusions */
	List *partitions;
	/* pairs of a former and a present name (String) in the source; see mirror/alerts.c */
	List *former_names;
	List *acknowledged; /* the messages (String) of the alerts that the owner has accepted */
	BifangMirrorCheck check;
	List *faults;	   /* the messages (String) of differences that no copy mends */
	List *stale_views; /* OIDs of the views that were made for other columns */
	/*
	 * While the mirror is not FOLLOWING: its own OID, and those of the mirrors whose rows have
	 * changed since. Without its own, as after a restore, any mirror may have changed.
	 */
	List *ahead;
	/* While the mirror is FOLLOWING, its rows are the source's from here to the set's position. */
	XLogRecPtr changed_lsn;

	/* The remaining members are not stored in the catalog. */
	ItemPointerData row; /* TID of the catalog row; invalid if the mirror is not stored yet */
	TimestampTz slot_created_at; /* that of a single mirror's set, from bifang_single_seen() */
	bool is_changed;
	bool is_removed;
	bool has_new_rows; /* its rows have changed since the set last advanced */
	bool ends;		   /* the source is gone, so the changes now read are the mirror's last */
	int n_copies;
} BifangMirror;

/* The configuration of a mirrored schema, as given to bifang.mirror_schema(). */
typedef struct BifangMirrorSchemaArgs
{
	const char *source_schema;
	Oid server;
	Oid source_server; /* the source's foreign server; InvalidOid: the source is in this database */
	/* the user's publication; NULL: the mirrors have their own, named after the slot */
	const char *publication;
	List *exclude;		  /* patterns (String) of the tables and columns to leave out */
	List *newly_excluded; /* the patterns that this call has added; not stored */
	List *admit; /* patterns (String) of left-out tables and columns to include again; not stored */
	Datum options; /* table options for the mirrors, as jsonb */
	/* take over existing lake tables; applies only to this call, though release 0.4 stored it */
	bool replaces;
} BifangMirrorSchemaArgs;

/* The replication slot's status and lag at the time when the mirrors' state was stored. */
typedef struct BifangSlotReport
{
	const char *status;
	int64 lag_bytes;
	int64 wal_bytes;
	/* the end of the source's WAL; not stored, and invalid if the source was not asked */
	XLogRecPtr wal_end;
} BifangSlotReport;

#define BIFANG_MIRROR_RULES 1

/* Mirrors that share a replication slot and advance together. */
typedef struct BifangMirrorSet
{
	Oid schema; /* the schema that has the mirrors; InvalidOid for a single mirror */
	Oid owner;
	BifangMirrorSchemaArgs asked;
	const char *holder; /* the database and server that own the slot; see ownership.h */
	const char *slot;
	const char *history; /* identifies the source's WAL; NULL: there is no slot yet */
	/* the slot's first position, which tells it from the mirrors' former slots */
	XLogRecPtr slot_start;
	TimestampTz slot_created_at; /* 0: before release 0.7 */
	XLogRecPtr applied_lsn; /* the mirrors have all transactions that committed before this LSN */
	TimestampTz applied_at; /* when the source was at applied_lsn */
	bool caught_up;			/* the last read of changes reached the end of the WAL */
	const char *digest;		/* the digest of the source's catalog at applied_lsn */
	BifangSlotReport report;
	const char *error;
	int32 rules; /* BIFANG_MIRROR_RULES; 0 until the set is migrated (mirror/migration.c) */
	/* The servers' names when this row was last stored, because pg_upgrade changes their OIDs. */
	const char *server_name;
	const char *source_server_name;

	/* The remaining members are not stored in the set's catalog row. */
	List *mirrors; /* the set's mirrors (BifangMirror *) */
	ItemPointerData row;
	bool is_committed; /* the catalog row was written by a committed transaction, not by this one */
} BifangMirrorSet;

/* A WAL position that a set of mirrors has stored. `schema` and `slot_start` identify its slot. */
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

static inline bool
bifang_set_is_local(const BifangMirrorSet *set)
{
	return !OidIsValid(set->asked.source_server);
}

/*
 * True unless the sets are known to follow different databases. A database is known by its OID and
 * its cluster's system identifier, so a physical copy counts as its original.
 */
extern bool bifang_sets_share_source(const BifangMirrorSet *a, const BifangMirrorSet *b);
/* True if the set shares its source with the single mirrors, perhaps through a foreign server. */
extern bool bifang_set_shares_local_source(const BifangMirrorSet *set);
/*
 * True if `other` has met a failover or a replacement of their source that `set` has not. Their
 * positions cannot be compared then.
 */
extern bool bifang_set_has_earlier_wal(const BifangMirrorSet *set, const BifangMirrorSet *other);
/*
 * True if `set` has not followed its source since `other` got its slot. Whatever their identifiers
 * say, the source of `other` may then have replaced that of `set`, as after pg_upgrade or a
 * restore. This server's own database has not been replaced by a remote one.
 */
extern bool bifang_set_predates_slot(const BifangMirrorSet *set, const BifangMirrorSet *other);

/* Returns a mirror set's lock key: the OID of its schema, or of a single mirror's table. */
static inline Oid
bifang_set_id(const BifangMirrorSet *set)
{
	return OidIsValid(set->schema) ? set->schema
								   : ((const BifangMirror *) linitial(set->mirrors))->target;
}

/* True if the mirror follows no table, because its source was dropped or is excluded. */
static inline bool
bifang_mirror_has_ended(const BifangMirror *m)
{
	return m->state == BIFANG_MIRROR_DROPPED || m->state == BIFANG_MIRROR_LEFT_OUT;
}

/* Returns the stored definition of the mirror's source, with its column mapping, or NULL. */
extern BfSourceShape *bifang_mirror_shape(BifangMirror *m);
extern void bifang_mirror_set_shape(BifangMirror *m, BfSourceShape *shape);
/* Does the mirror need a copy of its whole source, or of new partitions? */
extern bool bifang_mirror_lacks_rows(const BifangMirror *m);
/* True if the mirror's decoded changes are applied or stored for later, rather than discarded. */
extern bool bifang_mirror_takes_changes(const BifangMirror *m);
/* True if the mirror has the rows of only some partitions, or has them as of different moments. */
extern bool bifang_mirror_is_incomplete(const BifangMirror *m);
/* Returns the set's mirror whose foreign table is `target`, or NULL. */
extern BifangMirror *bifang_set_mirror(const BifangMirrorSet *set, Oid target);

/* Does the snapshot see the transaction? A snapshot of a source is a list of OIDs: xmin, xmax, and
 * the running transactions. */
extern bool bifang_xids_have(const List *snapshot, TransactionId xid);

#endif
