/*
 * pg/ingest/capture/upstream.h: the database that a set of mirrors follows, as a table of
 * functions.
 *
 * local.c is this database, and remote.c one on another server. Both give the messages of
 * message.h, and neither holds a lock on a source's table between two calls.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_UPSTREAM_H
#define BIFANG_PG_INGEST_CAPTURE_UPSTREAM_H

#include "postgres.h"

#include "mirror/publication.h"
#include "pg/ingest/capture/inbox.h"
#include "pg/ingest/capture/set.h"
#include "pg/server/error.h"

typedef struct BifangUpstream BifangUpstream;

/* Reading stops between two transactions. */
typedef struct BifangReadLimit
{
	XLogRecPtr end;
	int64 changes;
	TimestampTz deadline;
} BifangReadLimit;

/* Which rows of a source are read; see mirror/transactions.h. */
typedef struct BifangRowAge
{
	TransactionId since; /* invalid: all */
	bool is_recent;		 /* the recent rows, or else the others */
} BifangRowAge;

/* A leaf whose changes the source is to send. */
typedef struct BifangWantedLeaf
{
	Oid relid;
	BfIdentityNeed need;
} BifangWantedLeaf;

/* The rows of a leaf from one place up to another. Items count from 1, so 0 begins a page. */
typedef struct BifangPageRange
{
	const BfSourceShape *shape; /* columns without a target come as NULL */
	const BfSourceLeaf *leaf;
	BifangRowAge age;
	ItemPointerData first;
	ItemPointerData end;
	BifangInbox *rows; /* gets an 'I' for each row, with the shape's columns; NULL: only measure */

	/* Results. */
	int64 leaf_pages;
	int64 leaf_bytes; /* with its TOAST table */
} BifangPageRange;

typedef struct BifangUpstreamCalls
{
	/* Returns the first column of each row as a String. With `in_snapshot` the query runs under the
	 * snapshot of begin_snapshot. */
	List *(*query)(BifangUpstream *u, const char *sql, bool in_snapshot);
	/* Would a new upstream of the current user have the same connection? Raises if that user could
	 * have none. */
	bool (*is_current)(BifangUpstream *u, const BifangMirrorSet *set);
	/* Raises if the source cannot serve a new set. */
	void (*check)(BifangUpstream *u, const BifangMirrorSet *set);

	/* Why the slot cannot go on from the set's position; NULL: it can. */
	const char *(*slot_problem)(BifangUpstream *u, BifangMirrorSet *set);
	/* Replaces the set's slot, and sets its position. It waits for the source's transactions. */
	void (*create_slot)(BifangUpstream *u, BifangMirrorSet *set);
	/* Makes the source send the changes of these leaves (BifangWantedLeaf *). Returns DefElem: the
	 * OID of a leaf for which that has failed, and why. NULL: it sends all. */
	List *(*publish)(BifangUpstream *u, const List *leaves);
	/* Removes all that the set has on the source. NULL: that goes with the set's rows. */
	void (*leave)(BifangUpstream *u, BifangMirrorSet *set);

	/* The end of the WAL. `is_exact`: it is behind every commit that a snapshot has seen. */
	XLogRecPtr (*position)(BifangUpstream *u, BifangMirrorSet *set, bool is_exact);
	/* Puts changes of at least these leaves into the inbox, from `reached` on. Returns why the
	 * slot will never get beyond a change, or NULL. */
	const char *(*read)(BifangUpstream *u, const BifangMirrorSet *set, const List *leaves,
						const BifangReadLimit *limit);
	/* Lets go of the slot. */
	void (*end_reading)(BifangUpstream *u);
	/* The source may forget the transactions before `confirmed`. */
	void (*confirm)(BifangUpstream *u);

	/* Begins a snapshot (set.h) that sees every transaction that was read. NIL: it would have to
	 * wait for longer. */
	List *(*begin_snapshot)(BifangUpstream *u, int patience_ms);
	/* Reads a range of pages into an empty inbox. False: a lock is in the way, and the inbox is
	 * still empty. Raises if the leaf is not as the shape says. */
	bool (*fetch)(BifangUpstream *u, BifangPageRange *f);
	void (*end_snapshot)(BifangUpstream *u);

	/* Closes the upstream. With `after_error` it raises nothing. */
	void (*close)(BifangUpstream *u, bool after_error);
} BifangUpstreamCalls;

struct BifangUpstream
{
	const BifangUpstreamCalls *calls;
	MemoryContext cxt;
	int version;			 /* of the server, as PG_VERSION_NUM */
	const char *publication; /* NULL: the changes are decoded without one */
	Oid gives_way;			 /* the set whose BIFANG_SET_ALTER ends a wait; InvalidOid: none */
	BifangInbox *inbox;
	XLogRecPtr reached;	 /* all transactions that committed before it were read; 0: not begun */
	const char *history; /* the set's, at `reached`; NULL: it stays as it is */
	bool hides_truncate; /* no message tells of a TRUNCATE */
	XLogRecPtr confirmed;
	TimestampTz last_commit;		   /* the time of the last commit that was read */
	int64 n_changes;				   /* changes that the last read has found */
	struct BifangSourceTables *tables; /* describe.c */
	TimestampTz publish_at; /* when `publish` is due although no table has changed; 0: it is not */
	bool has_published;		/* a table has entered the publication since `tables` were read */
};

/* Lets the source forget its WAL before the position. That must be committed here, and is made
 * durable first. Another server may be told an earlier position (standbys.h). */
extern void bifang_upstream_confirm(BifangUpstream *u, BifangSetPosition stored);
/* Raises a lock timeout if somebody waits to change or drop the set, or to make its slot. */
extern void bifang_upstream_give_way(const BifangUpstream *u);
/* Raises what `fetch` does for a table that has changed. */
extern void bifang_upstream_refuse_changed(const BfSourceShape *shape) BIFANG_NORETURN;
/* Raises unless the role may read all rows of a table of this database. */
extern void bifang_source_check_rights(Oid relid, Oid role);

/* These make an upstream, whose `cxt` and `inbox` the caller sets. */
extern BifangUpstream *bifang_local_upstream(void);
extern BifangUpstream *bifang_remote_upstream(const BifangMirrorSet *set);

#endif
