/*
 * pg/ingest/capture/remote/internal.h: what the files of a source on another server share.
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

typedef struct BifangWire
{
	struct BifangRemoteSource *source;
	bool is_replication;
	struct pg_conn *conn;	  /* NULL until it is used */
	struct pg_result *result; /* the last one; owned */
	char *data;				  /* likewise, of a COPY */
	bool is_busy;			  /* an error has ended an exchange, if a later one finds this */
	bool is_patient;		  /* the answer may take any time */
} BifangWire;

/* The last transaction with changes that was read. A source that was put back to an earlier moment
 * lacks it, or has later ones that were not read. */
typedef struct BifangLastCommit
{
	XLogRecPtr lsn;	  /* where its commit record begins */
	TimestampTz time; /* 0: it is not known, but committed before `lsn` */
} BifangLastCommit;

#define BIFANG_HISTORY_BYTES 128

typedef struct BifangRemoteSource
{
	BifangUpstream upstream;
	BifangRemoteParams params;
	BifangMirrorSet claim; /* what bifang_set_check_ours() needs of the set */
	TimestampTz owned_at;  /* when that check last passed */
	bool owns_publication;
	bool wants_full;  /* all tables of its own publication get REPLICA IDENTITY FULL */
	bool reads_money; /* its connections send money as the locale C writes it */
	bool is_standby;
	BifangWire control;
	BifangWire stream;
	BifangWire snapshot;
	int publish_failures; /* in a row */

	char origin[BIFANG_HISTORY_BYTES]; /* the history without its last commit */
	char history[2 * BIFANG_HISTORY_BYTES];
	BifangLastCommit last;

	/* The state of the stream. */
	bool is_streaming;
	NameData slot;
	int encoding;			 /* the encoding of the stream's texts */
	int unanswered_ms;		 /* after so long without a status, the server may end the stream */
	TimestampTz answered_at; /* when the server last got a status */
	XLogRecPtr told;		 /* the position that the server has as confirmed */
} BifangRemoteSource;

/* wire.c */

/* Several statements may stand in `sql`. Returns the last result, or the first error. */
extern struct pg_result *bifang_wire_try(BifangWire *w, const char *sql);
/* Raises the error. */
extern struct pg_result *bifang_wire_run(BifangWire *w, const char *sql);
/* Is the last result an error with that SQLSTATE? 0: with any. */
extern bool bifang_wire_failed(const BifangWire *w, int sqlstate);
/* The SQLSTATE of that error. */
extern int bifang_wire_sqlstate(const BifangWire *w);
extern void bifang_wire_raise(const BifangWire *w);
/* The message of that error. */
extern char *bifang_wire_error(const BifangWire *w);
/* Of the last result, palloc'd; "" if it is NULL or missing. */
extern char *bifang_wire_value(const BifangWire *w, int row, int column);
extern void bifang_wire_close(BifangWire *w);

/* An exchange in steps: bifang_wire_next() gives each result, and then NULL. */
extern void bifang_wire_send(BifangWire *w, const char *sql);
extern struct pg_result *bifang_wire_next(BifangWire *w);
/* The length of the next message of a COPY, which is in w->data. 0: none came in that time; -1:
 * the COPY has ended. A negative time is the server's option timeout, after which it raises. */
extern int bifang_wire_receive(BifangWire *w, int wait_ms);
/* Messages of a COPY are sent together, by the next flush. */
extern void bifang_wire_put(BifangWire *w, const char *data, int length);
extern void bifang_wire_flush(BifangWire *w);
extern void bifang_wire_refuse_silence(const BifangWire *w);
extern XLogRecPtr bifang_parse_lsn(const char *text);
/* From the text of a pg_snapshot. */
extern List *bifang_parse_xids(const char *text);

/* stream.c */

/* Raises unless this server still owns the slot and the publication. */
extern void bifang_remote_check_ours(BifangRemoteSource *s);
/* Runs a command on the replication connection, when the slot's last reader has let go of it. */
extern void bifang_remote_use_slot(BifangRemoteSource *s, const char *slot, const char *command);
extern const char *bifang_remote_read(BifangUpstream *u, const BifangMirrorSet *set,
									  const List *leaves, const BifangReadLimit *limit);
extern void bifang_remote_confirm(BifangUpstream *u);
extern void bifang_remote_end_reading(BifangUpstream *u);
/* Sets s->last and the upstream's history. */
extern void bifang_remote_note_commit(BifangRemoteSource *s, BifangLastCommit last);
/* Reads again what lies between the slot's position and the set's, before anything is confirmed.
 * Returns why the slot cannot go on, or NULL if it has the transactions that were read before. */
extern const char *
bifang_remote_reread(BifangRemoteSource *s, const BifangMirrorSet *set, XLogRecPtr confirmed);

/* recode.c */

/* Writes a layout or a change with texts in this database's
 * encoding. A value that has none there becomes unreadable, and a name empty. */
extern void bifang_remote_recode(BfView message, int encoding, StringInfo to);

/* publication.c */

/* Sets the upstream's publication: a given one, the one that the set's history names, or a name for
 * the next one. */
extern void bifang_publication_choose(BifangRemoteSource *s, const BifangMirrorSet *set);
/* The publication's OID as text; "" if there is none. Raises if a given one does not publish all
 * changes. */
extern char *bifang_publication_find(BifangRemoteSource *s);
extern void bifang_publication_create(BifangRemoteSource *s);
extern void bifang_publication_drop(BifangRemoteSource *s);
extern List *bifang_remote_publish(BifangUpstream *u, const List *leaves);

/* fetch.c */

extern List *bifang_remote_begin_snapshot(BifangUpstream *u, int patience_ms);
extern bool bifang_remote_fetch_pages(BifangUpstream *u, BifangPageRange *f);
extern void bifang_remote_end_snapshot(BifangUpstream *u);

/* Is the slot of this name invalid, and what has it confirmed? */
#define BIFANG_SOURCE_SLOT_SQL                                                   \
	"SELECT wal_status = 'lost' OR restart_lsn IS NULL"                          \
	" OR to_jsonb(s) ->> 'invalidation_reason' IS NOT NULL, confirmed_flush_lsn" \
	" FROM pg_replication_slots s"                                               \
	" WHERE slot_name = %s AND database = current_database() AND NOT temporary"

#endif
