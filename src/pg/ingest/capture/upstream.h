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

/* Limits for one read of changes. Reading stops only between two transactions. */
typedef struct BifangReadLimit
{
	XLogRecPtr end;
	int64 changes;
	TimestampTz deadline;
} BifangReadLimit;

/* A filter on the xmin of a source's rows; see mirror/transactions.h. */
typedef struct BifangRowAge
{
	TransactionId since; /* the first transaction that counts as recent; invalid: read all rows */
	bool is_recent;		 /* true selects the recent rows, and false the older rows */
} BifangRowAge;

/* A table to be published on the source, and the replica identity that its mirror needs. */
typedef struct BifangWantedLeaf
{
	Oid relid;
	BfIdentityNeed need;
} BifangWantedLeaf;

/* A request for a leaf table's rows in a ctid range. Items count from 1, so 0 begins a page. */
typedef struct BifangPageRange
{
	const BfSourceShape *shape; /* the columns to read; unmirrored columns come as NULL */
	const BfSourceLeaf *leaf;
	BifangRowAge age;
	ItemPointerData first;
	ItemPointerData end;
	/* gets an Insert message with the shape's columns for each row; NULL: only measure the leaf */
	BifangInbox *rows;
	/*
	 * Only for another server: a query that stands around the range's FROM and WHERE clauses, and
	 * whose `n_results` columns come in place of the rows. NULL: there is none.
	 */
	const char *query_head;
	const char *query_tail;
	int n_results;

	/* Output: the size of the whole leaf table. */
	int64 leaf_pages;
	int64 leaf_bytes; /* the leaf's size, including its TOAST table */
} BifangPageRange;

typedef struct BifangUpstreamCalls
{
	/*
	 * Runs a query on the source, and returns the first column of each row as a String. With
	 * `in_snapshot` the query runs under the snapshot of begin_snapshot.
	 */
	List *(*query)(BifangUpstream *u, const char *sql, bool in_snapshot);
	/*
	 * True if the connection can be reused: the current user would connect with the same
	 * parameters. Raises if that user may not connect.
	 */
	bool (*is_current)(BifangUpstream *u, const BifangMirrorSet *set);
	/* Raises if the source cannot serve a new set of mirrors. */
	void (*check)(BifangUpstream *u, const BifangMirrorSet *set);

	/* Returns the reason why the slot cannot continue from the mirrors' position, or NULL. */
	const char *(*slot_problem)(BifangUpstream *u, BifangMirrorSet *set);
	/*
	 * Replaces the mirrors' replication slot, and sets their WAL position. It waits for the
	 * source's transactions.
	 */
	void (*create_slot)(BifangUpstream *u, BifangMirrorSet *set);
	/*
	 * Makes the source publish these leaves (BifangWantedLeaf *). Returns a DefElem for each
	 * failure, with the leaf's OID and the reason. The callback is NULL if the source needs no
	 * publication.
	 */
	List *(*publish)(BifangUpstream *u, const List *leaves);
	/*
	 * Drops the mirrors' slot and publication on the source. The callback is NULL if deleting the
	 * mirrors' catalog rows does that.
	 */
	void (*leave)(BifangUpstream *u, BifangMirrorSet *set);

	/*
	 * Returns the end of the WAL. With `is_exact` it is past every commit that a snapshot has seen.
	 */
	XLogRecPtr (*position)(BifangUpstream *u, BifangMirrorSet *set, bool is_exact);
	/*
	 * Reads the changes of at least these leaf tables into u->inbox, from u->reached on. Returns
	 * NULL, or the reason why the slot is stuck for good at a change.
	 */
	const char *(*read)(BifangUpstream *u, const BifangMirrorSet *set, const List *leaves,
						const BifangReadLimit *limit);
	/* Stops decoding, and releases the replication slot. */
	void (*end_reading)(BifangUpstream *u);
	/* Advances the slot to u->confirmed, so that the source may free older WAL. */
	void (*confirm)(BifangUpstream *u);

	/*
	 * Opens a snapshot that sees every transaction read so far, and returns its transaction ids
	 * (set.h). Returns NIL if that would take longer than `patience_ms`.
	 */
	List *(*begin_snapshot)(BifangUpstream *u, int patience_ms);
	/*
	 * Reads a range of pages into the empty queue f->rows. Returns false, with the queue still
	 * empty, if the table is locked. Raises if the table's definition differs from f->shape.
	 */
	bool (*fetch)(BifangUpstream *u, BifangPageRange *f);
	void (*end_snapshot)(BifangUpstream *u);

	/* Closes the connection to the source. With `after_error` it raises nothing. */
	void (*close)(BifangUpstream *u, bool after_error);
} BifangUpstreamCalls;

struct BifangUpstream
{
	const BifangUpstreamCalls *calls;
	MemoryContext cxt;
	int version;			 /* the source's server version, as PG_VERSION_NUM */
	const char *publication; /* the publication's name; NULL: changes are decoded without one */
	/*
	 * The id of the mirror set for which this process yields: its waits fail when another process
	 * wants to alter that set or to replace its slot. InvalidOid: it never yields.
	 */
	Oid gives_way;
	BifangInbox *inbox;
	XLogRecPtr reached;	 /* all commits before this LSN were read; 0: reading has not begun */
	const char *history; /* identifies the source's WAL up to `reached`; NULL: unchanged */
	bool hides_truncate; /* the publication does not publish TRUNCATE */
	XLogRecPtr confirmed;
	TimestampTz last_commit;		   /* the time of the last commit that was read */
	XLogRecPtr changed_lsn;			   /* the end of the last commit with a change */
	int64 n_changes;				   /* number of changes that the last read found */
	struct BifangSourceTables *tables; /* the cached definitions of the source's tables */
	TimestampTz publish_at; /* when to update the publication even if no table changes; 0: never */
	bool has_published;		/* a table has entered the publication since `tables` were read */
};

/*
 * Confirms a stored position to the slot, so that the source may free older WAL. The position must
 * be committed here, and is made durable first. A remote source may be told an earlier position
 * (standbys.h).
 */
extern void bifang_upstream_confirm(BifangUpstream *u, BifangSetPosition stored);
/*
 * Makes a background worker yield: raises a lock timeout if another process wants to change or drop
 * the mirror set, or to replace its slot.
 */
extern void bifang_upstream_give_way(const BifangUpstream *u);
/* Raises the serialization failure for a source table that was altered while it was read. */
extern void bifang_upstream_refuse_changed(const BfSourceShape *shape) BIFANG_NORETURN;
/* Raises unless the role may read all rows of a table of this database. */
extern void bifang_source_check_rights(Oid relid, Oid role);

/* These connect to a local or a remote source. The caller sets `cxt` and `inbox`. */
extern BifangUpstream *bifang_local_upstream(void);
extern BifangUpstream *bifang_remote_upstream(const BifangMirrorSet *set);

#endif
