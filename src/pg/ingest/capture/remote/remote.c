/*
 * pg/ingest/capture/remote/remote.c: the upstream of a set whose source is on another server; see
 * upstream.h.
 *
 * The set's history has these numbers, with spaces between them:
 *
 *   the system identifier, the OID of the publication, and the timeline
 *   the position and the time of a BifangLastCommit    since release 0.5
 *   the OID of the database                            since release 0.7
 */
#include "pg/ingest/capture/remote/internal.h"

#include "foreign/foreign.h"
#include "libpq-fe.h"
#include "utils/acl.h"
#include "utils/builtins.h"

#include "mirror/texts.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

#define VERSION_MIN 130000
#define VERSION_WITH_STANDBYS 160000
#define VERSION_WITH_FAILOVER 170000
#define VERSION_WITH_EXCEPT 190000
#define REPLAY_LOOK_MS 5
#define REPLAY_LOOKS_MAX 400

static List *
query(BifangUpstream *u, const char *sql, bool in_snapshot)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	BifangWire *w = in_snapshot ? &s->snapshot : &s->control;
	const int n = PQntuples(bifang_wire_run(w, sql));
	List *rows = NIL;

	for (int i = 0; i < n; i++)
		rows = lappend(rows, makeString(bifang_wire_value(w, i, 0)));
	return rows;
}

static void
close_all(BifangUpstream *u, bool after_error)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;

	bifang_remote_end_reading(u);
	bifang_wire_close(&s->snapshot);
	bifang_wire_close(&s->control);
}

/* ---- the server ---- */

static void
require(const BifangRemoteSource *s, bool holds, const char *what, const char *hint)
{
	if (!holds)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot mirror from server \"%s\": %s", s->params.server, what),
						errhint("%s", hint)));
}

static bool
is_true(const BifangWire *w, int column)
{
	return bifang_wire_value(w, 0, column)[0] == 't';
}

/* Is the WAL logical, can the user have the publication whose name is the argument, and is that for
 * all tables? */
#define SOURCE_CHECK_SQL                                                     \
	"SELECT current_setting('wal_level') = 'logical',"                       \
	" has_database_privilege(current_database(), 'CREATE') OR count(*) > 0," \
	" bool_or(puballtables) IS TRUE FROM pg_publication WHERE pubname = %s"

static void
check_server(BifangRemoteSource *s)
{
	BifangWire *w = &s->control;

	(void) bifang_wire_run(w,
						   psprintf(SOURCE_CHECK_SQL, quote_literal_cstr(s->upstream.publication)));
	require(s, s->upstream.version >= VERSION_MIN, "it is older than PostgreSQL 13", "Upgrade it.");
	require(s, !s->is_standby || s->upstream.version >= VERSION_WITH_STANDBYS,
			"it is a standby, and older than PostgreSQL 16",
			"Name the primary in the option \"host\".");
	require(s, !s->is_standby || !s->owns_publication,
			"it is a standby, where no publication can be created",
			"Create a publication on the primary and pass its name, or name the primary in the "
			"option \"host\".");
	require(s, is_true(w, 0), "its wal_level is not \"logical\"",
			"Set wal_level = logical there, and restart it.");
	require(s, is_true(w, 1) || !s->owns_publication, "the user may not create a publication",
			"Grant CREATE on the database to the user, or pass a publication.");
	/* A table that enters and leaves EXCEPT between two rounds leaves no trace in the catalog. */
	require(s, !is_true(w, 2) || s->upstream.version < VERSION_WITH_EXCEPT,
			"a publication FOR ALL TABLES can leave out changes unnoticed, by its EXCEPT list",
			"Create the publication again, FOR TABLES IN SCHEMA.");
}

/* True if the server cannot take a mirror for a synchronous standby. */
#define SOURCE_STANDBY_NAMES_SQL \
	"SELECT strpos(current_setting('synchronous_standby_names'), '*') = 0 OR pg_is_in_recovery()"

/* A reload can change the setting at any time. While the stream confirms a position, the server
 * could take that for the answer of a synchronous standby. */
static void
check_standby_names(BifangRemoteSource *s)
{
	(void) bifang_wire_run(&s->control, SOURCE_STANDBY_NAMES_SQL);
	require(s, is_true(&s->control, 0),
			"its synchronous_standby_names has a *, which would match the mirror",
			"Name its standbys in that setting.");
}

static void
check(BifangUpstream *u, const BifangMirrorSet *set)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;

	check_server(s);
	check_standby_names(s);
	if (query(u,
			  psprintf("SELECT 1 FROM pg_namespace WHERE nspname = %s",
					   quote_literal_cstr(set->asked.source_schema)),
			  false) == NIL)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_SCHEMA),
						errmsg("server \"%s\" has no schema \"%s\"", s->params.server,
							   set->asked.source_schema)));
	if (s->is_standby &&
		query(u, "SELECT 1 WHERE current_setting('hot_standby_feedback')::bool", false) == NIL)
		ereport(WARNING, (errmsg("server \"%s\" is a standby without hot_standby_feedback",
								 s->params.server),
						  errdetail("A VACUUM on its primary can invalidate the slot, and all "
									"mirrors are then copied again."),
						  errhint("Set hot_standby_feedback = on there.")));
	(void) bifang_publication_find(s);
	(void) bifang_wire_run(&s->stream, "IDENTIFY_SYSTEM");
}

/* ---- the slot ---- */

/* How far has a standby replayed, and is that all that it has received? */
#define STANDBY_REPLAY_SQL \
	"SELECT pg_last_wal_replay_lsn(), pg_last_wal_receive_lsn() = pg_last_wal_replay_lsn()"

/* A standby shows a commit a moment before its position is beyond it. That moment has passed if the
 * position has moved on, or if nothing is left to replay. Replay may also be paused or delayed. */
static XLogRecPtr
await_replay(BifangWire *w, XLogRecPtr first)
{
	XLogRecPtr replayed = first;

	for (int i = 0; i < REPLAY_LOOKS_MAX; i++)
	{
		(void) bifang_wire_run(w, STANDBY_REPLAY_SQL);
		replayed = bifang_parse_lsn(bifang_wire_value(w, 0, 0));
		if (replayed > first || is_true(w, 1))
			break;
		bifang_mirror_pause(REPLAY_LOOK_MS);
	}
	return replayed;
}

#define STANDBY_POSITIONS "NULL, pg_last_wal_replay_lsn()"

#define PRIMARY_POSITIONS "pg_current_wal_insert_lsn(), pg_current_wal_flush_lsn()"

/* Asks for a source's WAL positions and its slot's state. Its arguments: PRIMARY_POSITIONS or
 * STANDBY_POSITIONS, the name of the publication, and that of the slot. */
#define SOURCE_POSITION_SQL                                            \
	"SELECT %s, wal_status, restart_lsn, pg_is_in_recovery(),"         \
	" (SELECT NOT pubtruncate FROM pg_publication WHERE pubname = %s)" \
	" FROM (SELECT) one LEFT JOIN pg_replication_slots ON slot_name = %s"

/* The server sends only flushed WAL. A commit has its record flushed soon, and all before it. A
 * standby that was promoted has another timeline, which the next connection notes. */
static XLogRecPtr
position(BifangUpstream *u, BifangMirrorSet *set, bool is_exact)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	BifangWire *w = &s->control;
	XLogRecPtr flushed;
	XLogRecPtr inserted;
	XLogRecPtr restart;

	(void) bifang_wire_run(
		w, psprintf(SOURCE_POSITION_SQL, s->is_standby ? STANDBY_POSITIONS : PRIMARY_POSITIONS,
					quote_literal_cstr(u->publication), quote_literal_cstr(set->slot)));
	if (s->is_standby && !is_true(w, 4))
		ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
						errmsg("server \"%s\" was promoted", s->params.server)));
	inserted = bifang_parse_lsn(bifang_wire_value(w, 0, 0));
	flushed = bifang_parse_lsn(bifang_wire_value(w, 0, 1));
	restart = bifang_parse_lsn(bifang_wire_value(w, 0, 3));
	set->report.status = bifang_wire_value(w, 0, 2);
	set->report.wal_bytes = restart != InvalidXLogRecPtr ? (int64) (flushed - restart) : 0;
	set->report.wal_end = flushed;
	u->hides_truncate = is_true(w, 5);
	check_standby_names(s);
	if (is_exact && s->is_standby)
		return await_replay(w, flushed);
	if (!is_exact || inserted <= flushed)
		return flushed;
	(void) bifang_wire_run(w, "SELECT pg_current_xact_id()");
	return inserted;
}

static void
drop_slot(BifangRemoteSource *s, const char *slot)
{
	const char *find = psprintf("SELECT 1 FROM pg_replication_slots WHERE slot_name = %s",
								quote_literal_cstr(slot));

	bifang_remote_end_reading(&s->upstream);
	bifang_remote_check_ours(s);
	/* The source would log an error for a slot that it lacks. */
	if (query(&s->upstream, find, false) == NIL)
		return;
	bifang_remote_use_slot(s, slot, psprintf("DROP_REPLICATION_SLOT %s", quote_identifier(slot)));
	if (bifang_wire_failed(&s->stream, 0) &&
		!bifang_wire_failed(&s->stream, ERRCODE_UNDEFINED_OBJECT))
		bifang_wire_raise(&s->stream);
}

/* Returns the history without its timeline. */
static char *
identify(BifangRemoteSource *s, long *timeline, XLogRecPtr *end)
{
	const char *publication = bifang_publication_find(s);

	(void) bifang_wire_run(&s->stream, "IDENTIFY_SYSTEM");
	*timeline = strtol(bifang_wire_value(&s->stream, 0, 1), NULL, 10);
	*end = bifang_parse_lsn(bifang_wire_value(&s->stream, 0, 2));
	return psprintf("%s %s ", bifang_wire_value(&s->stream, 0, 0), publication);
}

/* Where the server's history leaves that timeline; invalid if it never was on it. Each line of the
 * file has a timeline and its end. */
static XLogRecPtr
end_of_timeline(BifangRemoteSource *s, long timeline, long current)
{
	(void) bifang_wire_run(&s->stream, psprintf("TIMELINE_HISTORY %ld", current));
	return bifang_parse_lsn(
		BIFANG_TEXT(bf_timeline_end, bifang_wire_value(&s->stream, 0, 1), timeline));
}

static void
set_history(BifangRemoteSource *s, BifangMirrorSet *set, const char *origin, long timeline,
			BifangLastCommit last)
{
	snprintf(s->origin, sizeof s->origin, "%s%ld", origin, timeline);
	bifang_remote_note_commit(s, last);
	set->history = pstrdup(s->history);
}

static const char *
history_problem(BifangRemoteSource *s, BifangMirrorSet *set, XLogRecPtr confirmed)
{
	BifangLastCommit last = {set->applied_lsn};
	char *rest;
	XLogRecPtr end;
	long current;
	const char *origin = identify(s, &current, &end);
	long timeline;

	if (strncmp(set->history, origin, strlen(origin)) != 0)
		return "The server or the publication was replaced.";
	timeline = strtol(set->history + strlen(origin), &rest, 10);
	if (*rest != '\0')
	{
		last.lsn = strtou64(rest, &rest, 10);
		last.time = strtoi64(rest, NULL, 10);
	}
	if (timeline != current)
		end = timeline < current ? end_of_timeline(s, timeline, current) : InvalidXLogRecPtr;
	if (end < set->applied_lsn)
		return "The server lacks transactions that the mirrors have, as after a failover.";
	set_history(s, set, origin, current, last);
	return bifang_remote_reread(s, set, confirmed);
}

static const char *
slot_problem(BifangUpstream *u, BifangMirrorSet *set)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	BifangWire *w = &s->control;
	XLogRecPtr confirmed;

	check_server(s);
	(void) position(u, set, false);
	if (PQntuples(bifang_wire_run(
			w, psprintf(BIFANG_SOURCE_SLOT_SQL, quote_literal_cstr(set->slot)))) == 0)
		return "The slot does not exist.";
	if (is_true(w, 0))
		return "The server has invalidated the slot, for example by max_slot_wal_keep_size.";
	confirmed = bifang_parse_lsn(bifang_wire_value(w, 0, 1));
	if (confirmed > set->applied_lsn)
		return "The slot was advanced beyond changes that the mirrors lack.";
	return history_problem(s, set, confirmed);
}

/* The plugin looks the publication up in the catalog of the past, so that comes first. */
static void
create_slot(BifangUpstream *u, BifangMirrorSet *set)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	const char *origin;
	XLogRecPtr end;
	long timeline;

	if (!set->is_committed)
		ereport(ERROR,
				(errcode(ERRCODE_ACTIVE_SQL_TRANSACTION),
				 errmsg("cannot create a replication slot on server \"%s\" in this transaction",
						s->params.server),
				 errdetail("A rollback would leave the slot there."),
				 errhint("Commit the call of bifang.mirror_schema() first.")));
	check_server(s);
	check_standby_names(s);
	drop_slot(s, set->slot);
	bifang_publication_choose(s, set);
	bifang_publication_create(s);
	origin = identify(s, &timeline, &end);
	(void) bifang_wire_run(&s->stream, "SET lock_timeout = 0");
	s->stream.is_patient = true;
	(void) bifang_wire_run(&s->stream,
						   psprintf("CREATE_REPLICATION_SLOT %s LOGICAL pgoutput %s",
									quote_identifier(set->slot),
									u->version >= VERSION_WITH_FAILOVER && !s->is_standby
										? "(SNAPSHOT 'nothing', FAILOVER)"
										: "NOEXPORT_SNAPSHOT"));
	s->stream.is_patient = false;
	set->applied_lsn = bifang_parse_lsn(bifang_wire_value(&s->stream, 0, 1));
	set_history(s, set, origin, timeline, (BifangLastCommit){set->applied_lsn});
}

static void
leave(BifangUpstream *u, BifangMirrorSet *set)
{
	drop_slot((BifangRemoteSource *) u, set->slot);
	bifang_publication_drop((BifangRemoteSource *) u);
}

/* Returns whether all tables of the set's own publication get REPLICA IDENTITY FULL. */
static bool
find_params(const BifangMirrorSet *set, BifangRemoteParams *params)
{
	BifangOptions o;

	bifang_server_options_get(set->asked.source_server, &o);
	if (!bifang_may_use_server(o.serverid, o.userid))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_SERVER,
					   GetForeignServer(o.serverid)->servername);
	bifang_options_check_read(&o);
	bifang_remote_params(&o, params);
	return o.replica_identity == BF_REPLICA_FULL;
}

static bool
is_current(BifangUpstream *u, const BifangMirrorSet *set)
{
	const BifangRemoteSource *s = (BifangRemoteSource *) u;
	BifangRemoteParams now;

	return find_params(set, &now) == s->wants_full && now.hash == s->params.hash;
}

static void
close_at_end(void *arg)
{
	close_all(arg, true);
}

#define SOURCE_DATABASE_SQL \
	"SELECT pg_is_in_recovery(), oid FROM pg_database WHERE datname = current_database()"

BifangUpstream *
bifang_remote_upstream(const BifangMirrorSet *set)
{
	static const BifangUpstreamCalls calls = {.query = query,
											  .is_current = is_current,
											  .check = check,
											  .slot_problem = slot_problem,
											  .create_slot = create_slot,
											  .publish = bifang_remote_publish,
											  .leave = leave,
											  .position = position,
											  .read = bifang_remote_read,
											  .end_reading = bifang_remote_end_reading,
											  .confirm = bifang_remote_confirm,
											  .begin_snapshot = bifang_remote_begin_snapshot,
											  .fetch = bifang_remote_fetch_pages,
											  .end_snapshot = bifang_remote_end_snapshot,
											  .close = close_all};
	BifangRemoteSource *s = palloc0(sizeof *s);
	MemoryContextCallback *at_end = palloc(sizeof *at_end);

	s->wants_full = find_params(set, &s->params);
	s->claim = (BifangMirrorSet){
		.schema = set->schema,
		.asked = {.server = set->asked.server, .source_server = set->asked.source_server},
		.holder = set->holder != NULL ? pstrdup(set->holder) : NULL};
	namestrcpy(&s->slot, set->slot);
	s->upstream.calls = &calls;
	s->owns_publication = set->asked.publication == NULL;
	s->control.source = s->stream.source = s->snapshot.source = s;
	s->stream.is_replication = true;
	*at_end = (MemoryContextCallback){.func = close_at_end, .arg = s};
	MemoryContextRegisterResetCallback(CurrentMemoryContext, at_end);
	(void) bifang_wire_run(&s->control, SOURCE_DATABASE_SQL);
	s->is_standby = is_true(&s->control, 0);
	s->database = atooid(bifang_wire_value(&s->control, 0, 1));
	bifang_publication_choose(s, set);
	s->upstream.publish_at = s->owns_publication ? DT_NOBEGIN : 0;
	return &s->upstream;
}

/* A set may be given its publication, so the right to create one is not asked for. */
void
bifang_remote_upstream_try(Oid server, bool *logged_in)
{
	const BifangMirrorSet set = {.asked = {.source_server = server, .publication = ""}, .slot = ""};
	BifangRemoteSource *s = (BifangRemoteSource *) bifang_remote_upstream(&set);

	*logged_in = true;
	check_server(s);
	(void) bifang_wire_run(&s->stream, "IDENTIFY_SYSTEM");
	close_all(&s->upstream, false);
}

void
bifang_remote_upstream_ping(Oid server, int timeout_s)
{
	BifangRemoteSource *s = palloc0(sizeof *s);

	(void) find_params(&(BifangMirrorSet){.asked.source_server = server}, &s->params);
	s->params.timeout = Min(s->params.timeout, timeout_s);
	s->control.source = s;
	PG_TRY();
	{
		(void) bifang_wire_run(&s->control, "SELECT");
	}
	PG_FINALLY();
	{
		bifang_wire_close(&s->control);
	}
	PG_END_TRY();
}
