/*
 * pg/ingest/capture/remote/stream.c: reads a slot by the streaming replication protocol
 * (https://www.postgresql.org/docs/current/protocol-replication.html).
 *
 * mirror/pgoutput.h has the frames.
 *
 * The end in a 'k' says how far the server has decoded. That moves the position while the
 * publication's tables are idle.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "access/transam.h"
#include "libpq-fe.h"
#include "libpq/pqformat.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/timestamp.h"

#include "mirror/texts.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "utils/memutils.h"

#define ASK_MS 10
#define ASK_BYTES (4 << 20)
#define SLOT_PAUSE_MS 20
#define LEASE_LOOK_MS 5000
#define SLOT_TRIES 250
#define SLOT_TRIES_BEFORE_ENDING 50
#define UNANSWERED_MS_MAX 10000 /* well within the connection's tcp_user_timeout */

#define OTHER_HISTORY \
	"The server has other transactions than the mirrors, as after a restore of its files."

typedef struct Reading
{
	BifangRemoteSource *source;
	TransactionId xid; /* invalid between transactions */
	BifangLastCommit commit;
	List *xids;
	Oid described; /* the table of the layout just before; InvalidOid: another message came */
	StringInfoData layout; /* that message */
	StringInfoData message;
	const char *problem;

	/* Of bifang_remote_reread(). */
	XLogRecPtr known_until; /* invalid: the changes are new */
	bool has_met_last;
} Reading;

/* ---- the connection ---- */

static void
put_status(BifangRemoteSource *s, XLogRecPtr flushed, bool wants_reply)
{
	uint8 status[BF_PGOUTPUT_STATUS_BYTES];

	bf_pgoutput_status(s->upstream.confirmed, flushed, s->answered_at, wants_reply, status);
	bifang_wire_put(&s->stream, (const char *) status, sizeof status);
}

/* The slot keeps a flushed position, but a reader without one never becomes a synchronous standby.
 * So the position is withdrawn at once, and no commit of the source waits for the mirrors. */
static void
send_status(BifangRemoteSource *s, bool wants_reply)
{
	s->answered_at = GetCurrentTimestamp();
	if (s->told != s->upstream.confirmed)
		put_status(s, s->upstream.confirmed, false);
	s->told = s->upstream.confirmed;
	put_status(s, InvalidXLogRecPtr, wants_reply);
	bifang_wire_flush(&s->stream);
}

void
bifang_remote_end_reading(BifangUpstream *u)
{
	bifang_wire_close(&((BifangRemoteSource *) u)->stream);
	((BifangRemoteSource *) u)->is_streaming = false;
}

void
bifang_remote_check_ours(BifangRemoteSource *s)
{
	const TimestampTz now = GetCurrentTimestamp();

	bifang_set_check_ours(&s->claim);
	s->owned_at = now;
}

#define SOURCE_END_READER_SQL \
	"SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = %s"

/* This process has the set's lock and the lease, so any other reader has lost its client, or serves
 * a former primary. */
void
bifang_remote_use_slot(BifangRemoteSource *s, const char *slot, const char *command)
{
	bifang_remote_check_ours(s);
	for (int i = 0; i < SLOT_TRIES; i++)
	{
		(void) bifang_wire_try(&s->stream, command);
		if (!bifang_wire_failed(&s->stream, ERRCODE_OBJECT_IN_USE))
			return;
		if (i == SLOT_TRIES_BEFORE_ENDING)
		{
			bifang_remote_check_ours(s);
			(void) bifang_wire_try(&s->control,
								   psprintf(SOURCE_END_READER_SQL, quote_literal_cstr(slot)));
		}
		bifang_mirror_pause(SLOT_PAUSE_MS);
	}
}

/* Raises if another reader has advanced the slot since it was checked, because the server then
 * skips changes without a word. The stream has the slot by now, so the answer stays true. */
static void
check_no_gap(BifangRemoteSource *s)
{
	(void) bifang_wire_run(&s->control,
						   psprintf(BIFANG_SOURCE_SLOT_SQL, quote_literal_cstr(NameStr(s->slot))));
	if (bifang_parse_lsn(bifang_wire_value(&s->control, 0, 1)) > s->upstream.reached)
		ereport(ERROR,
				(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
				 errmsg("another reader has advanced replication slot \"%s\"", NameStr(s->slot)),
				 errhint("The next ingest copies the tables again.")));
}

/* Prepares a connection for streaming. Returns the sender's timeout and the encoding. */
#define SOURCE_STREAM_SQL                                                       \
	"SET lock_timeout = 0; SELECT setting,"                                     \
	" set_config('client_encoding', current_setting('server_encoding'), false)" \
	" FROM pg_settings WHERE name = 'wal_sender_timeout'"

/* The control connection is as old as the check of the slot. While it lives, the server is the one
 * that was checked. */
static void
start(BifangRemoteSource *s)
{
	const char *command = psprintf(
		"START_REPLICATION SLOT %s LOGICAL %X/%X (proto_version '1', publication_names %s)",
		quote_identifier(NameStr(s->slot)), LSN_FORMAT_ARGS(s->upstream.reached),
		BIFANG_TEXT(bf_command_literal, quote_identifier(s->upstream.publication)));
	int timeout_ms;

	(void) bifang_wire_run(&s->stream, SOURCE_STREAM_SQL);
	timeout_ms = (int) strtol(bifang_wire_value(&s->stream, 0, 0), NULL, 10);
	s->unanswered_ms = timeout_ms > 0 ? Min(timeout_ms / 2, UNANSWERED_MS_MAX) : UNANSWERED_MS_MAX;
	s->encoding = pg_char_to_encoding(bifang_wire_value(&s->stream, 0, 1));
	if (s->encoding < 0 || s->encoding == PG_SQL_ASCII || GetDatabaseEncoding() == PG_SQL_ASCII)
		s->encoding = GetDatabaseEncoding();
	(void) bifang_wire_run(&s->control, "SELECT");
	bifang_remote_use_slot(s, NameStr(s->slot),
						   pg_server_to_any(command, (int) strlen(command), s->encoding));
	if (PQresultStatus(s->stream.result) != PGRES_COPY_BOTH)
		bifang_wire_raise(&s->stream);
	check_no_gap(s);
	s->is_streaming = true;
	s->told = InvalidXLogRecPtr;
}

/* Nothing answers the server while changes are applied or tables are copied. It may have given up
 * meanwhile, so a stream that was left alone for long is started again. */
static void
resume(BifangRemoteSource *s)
{
	if (s->is_streaming &&
		TimestampDifferenceExceeds(s->answered_at, GetCurrentTimestamp(), s->unanswered_ms))
		bifang_remote_end_reading(&s->upstream);
	if (!s->is_streaming)
		start(s);
	/* A successor has to end this stream before it reads, so no row depends on this interval. */
	else if (s->told != s->upstream.confirmed &&
			 TimestampDifferenceExceeds(s->owned_at, GetCurrentTimestamp(), LEASE_LOOK_MS))
		bifang_remote_check_ours(s);
	send_status(s, false);
}

void
bifang_remote_confirm(BifangUpstream *u)
{
	if (((BifangRemoteSource *) u)->is_streaming)
		resume((BifangRemoteSource *) u);
}

/* ---- messages ---- */

void
bifang_remote_note_commit(BifangRemoteSource *s, BifangLastCommit last)
{
	s->last = last;
	snprintf(s->history, sizeof s->history, "%s " UINT64_FORMAT " " INT64_FORMAT " %u", s->origin,
			 last.lsn, last.time, s->database);
	s->upstream.history = s->history;
}

static void
put_truncated(Reading *r, BfView relids)
{
	r->described = InvalidOid;
	for (uint32 at = 0; at < relids.len; at += sizeof(uint32))
	{
		bifang_message_begin(&r->message, 'T', bf_load32be(relids.ptr + at));
		bifang_inbox_put(r->source->upstream.inbox, r->xid, r->message.data, r->message.len);
	}
}

/* A partition that is published as its root is named only by its layout, which comes just before
 * its first change. */
static void
put_change(Reading *r, const BfPgFrame *f)
{
	BifangUpstream *u = &r->source->upstream;
	BfView body = f->body;

	if (f->kind != 'R' && OidIsValid(r->described) && r->described != f->relid)
	{
		bifang_message_begin(&r->message, 'P', f->relid);
		pq_sendint32(&r->message, r->described);
		pq_sendbytes(&r->message, r->layout.data, r->layout.len);
		bifang_inbox_put(u->inbox, r->xid, r->message.data, r->message.len);
	}
	r->described = f->kind == 'R' ? f->relid : InvalidOid;
	if (r->source->encoding != GetDatabaseEncoding())
	{
		bifang_remote_recode(f->body, r->source->encoding, &r->message);
		body = (BfView){(const uint8_t *) r->message.data, (uint32) r->message.len};
	}
	bifang_inbox_put(u->inbox, r->xid, (const char *) body.ptr, (int) body.len);
	resetStringInfo(&r->layout);
	if (f->kind == 'R')
		pq_sendbytes(&r->layout, (const char *) body.ptr, (int) body.len);
	u->n_changes += f->kind != 'R';
}

static bool
is_last(const Reading *r)
{
	return r->commit.lsn == r->source->last.lsn && r->commit.time == r->source->last.time;
}

static void
take_change(Reading *r, const BfPgFrame *f)
{
	if (r->known_until != InvalidXLogRecPtr)
	{
		if (f->kind != 'R' && !is_last(r))
			r->problem = OTHER_HISTORY;
		return;
	}
	if (f->kind != 'R' && !is_last(r))
		bifang_remote_note_commit(r->source, r->commit);
	if (f->kind == 'T')
		put_truncated(r, f->body);
	else
		put_change(r, f);
}

static void
take_begin(Reading *r, const BfPgFrame *f)
{
	r->commit = (BifangLastCommit){f->lsn, f->time};
	r->described = InvalidOid;
	r->has_met_last |= is_last(r);
	if (r->known_until != InvalidXLogRecPtr && r->commit.lsn >= r->known_until)
	{
		r->source->upstream.reached = r->known_until;
		return;
	}
	r->xid = f->xid;
	r->xids = lappend_oid(r->xids, r->xid);
}

static void
take(Reading *r, int length)
{
	BifangUpstream *u = &r->source->upstream;
	const BfView bytes = {(const uint8_t *) r->source->stream.data, (uint32) length};
	BfPgFrame f;
	BfError err;

	bifang_message_check(bf_pgoutput_frame(bytes, &f, &err), &err);
	if (f.kind == 'k')
	{
		if (!TransactionIdIsValid(r->xid))
			u->reached = Max(u->reached, f.lsn);
		if (f.wants_reply)
			send_status(r->source, false);
	}
	else if (f.kind == 'B')
		take_begin(r, &f);
	else if (f.kind == 'C')
	{
		u->reached = f.lsn;
		u->last_commit = f.time;
		if (is_last(r))
			u->changed_lsn = f.lsn;
		r->xid = InvalidTransactionId;
	}
	else if (f.kind != '\0')
		take_change(r, &f);
}

/* ---- reading ---- */

/* These errors come from the WAL or from the catalog of its time, which nobody can change: a value
 * that is too large to send, a publication that was missing, or a segment that is gone. */
static bool
is_lasting(int sqlstate)
{
	const int category = ERRCODE_TO_CATEGORY(sqlstate);

	return category == ERRCODE_DATA_EXCEPTION || category == ERRCODE_PROGRAM_LIMIT_EXCEEDED ||
		   category == ERRCODE_INTERNAL_ERROR || category == ERRCODE_FEATURE_NOT_SUPPORTED ||
		   sqlstate == ERRCODE_UNDEFINED_OBJECT || sqlstate == ERRCODE_UNDEFINED_FILE;
}

/* Raises unless the stream would end there again. */
static const char *
reason_of_end(BifangRemoteSource *s)
{
	(void) bifang_wire_next(&s->stream);
	if (!bifang_wire_failed(&s->stream, 0))
		ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
						errmsg("server \"%s\" has ended the replication", s->params.server)));
	if (!is_lasting(bifang_wire_sqlstate(&s->stream)))
		bifang_wire_raise(&s->stream);
	return psprintf("The server cannot send a change: %s.", bifang_wire_error(&s->stream));
}

/* The server sends a commit before its snapshots see it, for as long as that waits for a
 * synchronous standby. Its catalog and its copies must not be older than the mirrors. */
static void
await_visible(BifangRemoteSource *s, List *xids)
{
	for (const TimestampTz began = GetCurrentTimestamp(); xids != NIL;)
	{
		const List *snapshot;
		List *unseen = NIL;

		(void) bifang_wire_run(&s->control, "SELECT pg_current_snapshot()");
		snapshot = bifang_parse_xids(bifang_wire_value(&s->control, 0, 0));
		bifang_foreach_oid (xid, xids)
			if (!bifang_xids_have(snapshot, xid))
				unseen = lappend_oid(unseen, xid);
		xids = unseen;
		if (xids != NIL &&
			TimestampDifferenceExceeds(began, GetCurrentTimestamp(), s->params.timeout * 1000))
			ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
							errmsg("a commit on server \"%s\" is waiting for a synchronous standby",
								   s->params.server)));
		if (xids != NIL)
			bifang_mirror_pause(ASK_MS);
	}
}

static bool
goes_on(const Reading *r, const BifangReadLimit *limit, TimestampTz now)
{
	const BifangUpstream *u = &r->source->upstream;

	return r->problem == NULL &&
		   (TransactionIdIsValid(r->xid) ||
			(u->reached < limit->end && u->n_changes < limit->changes && now < limit->deadline));
}

/* One question is under way at a time, because a busy server does not read them. */
static void
read_stream(Reading *r, const BifangMirrorSet *set, const BifangReadLimit *limit)
{
	BifangRemoteSource *s = r->source;
	TimestampTz now;
	TimestampTz heard_at;
	bool has_asked = false;
	int64 bytes = 0;

	namestrcpy(&s->slot, set->slot);
	heard_at = now = GetCurrentTimestamp();
	resume(s);
	initStringInfo(&r->message);
	initStringInfo(&r->layout);
	while (goes_on(r, limit, now))
	{
		const int length = bifang_wire_receive(&s->stream, ASK_MS);

		CHECK_FOR_INTERRUPTS();
		if (length < 0)
		{
			r->problem = reason_of_end(s);
			break;
		}
		if (length > 0)
			take(r, length);
		bytes += length;
		if (length == 0 || !TransactionIdIsValid(r->xid) || bytes > ASK_BYTES)
			now = GetCurrentTimestamp();
		if (length > 0)
			heard_at = now;
		else if (TimestampDifferenceExceeds(heard_at, now, s->params.timeout * 1000))
			bifang_wire_raise_timeout(&s->stream);
		if ((length == 0 && !has_asked) || bytes > ASK_BYTES)
			send_status(s, length == 0);
		has_asked = length == 0;
		bytes = bytes > ASK_BYTES ? 0 : bytes;
	}
	pfree(r->message.data);
	pfree(r->layout.data);
}

const char *
bifang_remote_read(BifangUpstream *u, const BifangMirrorSet *set, const List *leaves,
				   const BifangReadLimit *limit)
{
	Reading r = {.source = (BifangRemoteSource *) u};

	read_stream(&r, set, limit);
	if (r.problem != NULL)
		bifang_remote_end_reading(u);
	else
		await_visible(r.source, r.xids);
	return r.problem;
}

/* A slot that is beyond the last commit proves it, because the slot is put back with the files. */
const char *
bifang_remote_reread(BifangRemoteSource *s, const BifangMirrorSet *set, XLogRecPtr confirmed)
{
	Reading r = {.source = s,
				 .known_until = set->applied_lsn,
				 .has_met_last = s->last.time == 0 || confirmed > s->last.lsn};

	if (Max(confirmed, s->last.lsn) >= set->applied_lsn)
		return NULL;
	s->upstream.reached = Max(confirmed, s->last.lsn);
	read_stream(&r, set, &(BifangReadLimit){set->applied_lsn, PG_INT64_MAX, DT_NOEND});
	bifang_remote_end_reading(&s->upstream);
	s->upstream.reached = InvalidXLogRecPtr;
	return r.problem != NULL || r.has_met_last ? r.problem : OTHER_HISTORY;
}
