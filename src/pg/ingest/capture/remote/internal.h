/*
 * pg/ingest/capture/remote/internal.h: private declarations for mirroring from another server.
 *
 *   wire.c          connections that wait without blocking interrupts
 *   remote.c        the table of functions, and the slot
 *   stream.c        the replication protocol
 *   recode.c        changes in another encoding
 *   publication.c   the set's own publication
 *   fetch.c         snapshots and copies
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_REMOTE_INTERNAL_H
#define BIFANG_PG_INGEST_CAPTURE_REMOTE_INTERNAL_H

#include "postgres.h"

#include "pg/ingest/capture/upstream.h"
#include "pg/catalog/remote/remote_connection.h"

/* A connection to a remote source, whose waits serve interrupts. */
typedef struct BifangWire
{
	struct BifangRemoteSource *source;
	bool is_replication;
	struct pg_conn *conn;	  /* the libpq connection; NULL until its first use */
	struct pg_result *result; /* the last result; owned */
	char *data;				  /* the last message of a COPY; owned */
	/* a query is in progress; if the next query finds this set, an error broke the connection */
	bool is_busy;
	bool is_patient; /* wait for the answer without a timeout */
} BifangWire;

/*
 * The last transaction with changes that was read from the source. It reveals a source that was
 * restored to an earlier point: that source lacks it, or has later ones that were not read.
 */
typedef struct BifangLastCommit
{
	XLogRecPtr lsn; /* the start of the commit record */
	/* the commit time; 0: the transaction is unknown, but committed before `lsn` */
	TimestampTz time;
} BifangLastCommit;

#define BIFANG_HISTORY_BYTES 128

typedef struct BifangRemoteSource
{
	BifangUpstream upstream;
	BifangRemoteParams params;
	BifangMirrorSet claim; /* a partial copy of the mirror set, to verify the slot's owner */
	TimestampTz owned_at;  /* when the ownership of the slot was last verified */
	bool owns_publication;
	bool wants_full; /* all tables of our own publication get REPLICA IDENTITY FULL */
	bool is_standby;
	Oid database; /* its OID on the source */
	BifangWire control;
	BifangWire stream;
	BifangWire snapshot;
	int publish_failures; /* consecutive failures to update the publication */

	/* identifies the source's WAL: `history` up to the timeline */
	char origin[BIFANG_HISTORY_BYTES];
	char history[2 * BIFANG_HISTORY_BYTES];
	BifangLastCommit last;

	/* The state of the replication stream. */
	bool is_streaming;
	NameData slot;
	int encoding;	   /* the encoding of the stream's texts */
	int unanswered_ms; /* time without a status update after which the source may disconnect */
	TimestampTz answered_at; /* when the last status update was sent */
	XLogRecPtr told;		 /* the confirmed position that was last sent to the source */
} BifangRemoteSource;

/* Connections to the source. See wire.c. */

/* Runs one or more statements. Returns the last result, or the first error without raising it. */
extern struct pg_result *bifang_wire_try(BifangWire *w, const char *sql);
/* Runs one or more statements, and returns the last result. Raises the source's error. */
extern struct pg_result *bifang_wire_run(BifangWire *w, const char *sql);
/* True if the last result is an error with this SQLSTATE; 0 matches any error. */
extern bool bifang_wire_failed(const BifangWire *w, int sqlstate);
/* Returns the SQLSTATE of the last result, which is an error. */
extern int bifang_wire_sqlstate(const BifangWire *w);
extern void bifang_wire_raise(const BifangWire *w);
/* Returns the message of the connection's last error. */
extern char *bifang_wire_error(const BifangWire *w);
/* Returns a palloc'd copy of a field of the last result; "" if it is NULL or missing. */
extern char *bifang_wire_value(const BifangWire *w, int row, int column);
extern void bifang_wire_close(BifangWire *w);

/* Sends a query without waiting. bifang_wire_next() then returns each result, and finally NULL. */
extern void bifang_wire_send(BifangWire *w, const char *sql);
extern struct pg_result *bifang_wire_next(BifangWire *w);
/*
 * Receives the next COPY message into w->data, and returns its length. Returns 0 if none came
 * within `wait_ms`, and -1 if the COPY has ended. With a negative `wait_ms` it waits for the
 * foreign server's option timeout, and then raises.
 */
extern int bifang_wire_receive(BifangWire *w, int wait_ms);
/* Queues a COPY message. bifang_wire_flush() sends the queued messages together. */
extern void bifang_wire_put(BifangWire *w, const char *data, int length);
extern void bifang_wire_flush(BifangWire *w);

/* Raises the error for a source that has not answered within its timeout. */
extern void bifang_wire_raise_timeout(const BifangWire *w);
extern XLogRecPtr bifang_parse_lsn(const char *text);
/* Parses the text of a pg_snapshot into a list: xmin, xmax and the running transactions. */
extern List *bifang_parse_xids(const char *text);

/* The replication protocol. See stream.c. */

/* Raises unless this server still owns the slot and the publication. */
extern void bifang_remote_check_ours(BifangRemoteSource *s);
/*
 * Runs a replication command on the slot. While the slot is in use it retries, and after some
 * attempts terminates the slot's former reader.
 */
extern void bifang_remote_use_slot(BifangRemoteSource *s, const char *slot, const char *command);
extern const char *bifang_remote_read(BifangUpstream *u, const BifangMirrorSet *set,
									  const List *leaves, const BifangReadLimit *limit);
extern void bifang_remote_confirm(BifangUpstream *u);
extern void bifang_remote_end_reading(BifangUpstream *u);
/* Records the last commit that was read, in s->last and in s->upstream.history. */
extern void bifang_remote_note_commit(BifangRemoteSource *s, BifangLastCommit last);
/*
 * Verifies that the source still has the transactions that were applied, by reading again from the
 * slot's position to the mirrors' applied position. Call it before anything is confirmed. Returns
 * NULL, or the reason why the slot is unusable.
 */
extern const char *
bifang_remote_reread(BifangRemoteSource *s, const BifangMirrorSet *set, XLogRecPtr confirmed);

/* Conversion between encodings. See recode.c. */

/*
 * Copies a message to `to`, converting its strings from `encoding` to this database's. A value that
 * cannot be converted is marked unreadable, and such a name becomes empty.
 */
extern void bifang_remote_recode(BfView message, int encoding, StringInfo to);

/* The publication on the source. See publication.c. */

/*
 * Chooses the name of the publication on the source: the user's, our own that set->history records,
 * or a name for a new publication.
 */
extern void bifang_publication_choose(BifangRemoteSource *s, const BifangMirrorSet *set);
/*
 * Returns the publication's OID as text, or "" if our own does not exist. Raises if the user's is
 * missing, or if the publication omits inserts, updates or deletes.
 */
extern char *bifang_publication_find(BifangRemoteSource *s);
extern void bifang_publication_create(BifangRemoteSource *s);
extern void bifang_publication_drop(BifangRemoteSource *s);
extern List *bifang_remote_publish(BifangUpstream *u, const List *leaves);

/* Snapshots, and reading rows for a copy. See fetch.c. */

extern List *bifang_remote_begin_snapshot(BifangUpstream *u, int patience_ms);
extern bool bifang_remote_fetch_pages(BifangUpstream *u, BifangPageRange *f);
extern void bifang_remote_end_snapshot(BifangUpstream *u);

/* A query that returns whether the named slot is invalidated, and its confirmed position. */
#define BIFANG_SOURCE_SLOT_SQL                                                   \
	"SELECT wal_status = 'lost' OR restart_lsn IS NULL"                          \
	" OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL, confirmed_flush_lsn" \
	" FROM pg_replication_slots s"                                               \
	" WHERE slot_name = %s AND database = current_database() AND NOT temporary"

#endif
