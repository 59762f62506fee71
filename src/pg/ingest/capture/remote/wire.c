/*
 * pg/ingest/capture/remote/wire.c: see internal.h.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "lib/stringinfo.h"
#include "libpq-fe.h"
#include "mb/pg_wchar.h"
#include "storage/fd.h"
#include "utils/pg_lsn.h"
#include "utils/timestamp.h"

#include "pg/server/host.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

#define LOOK_MS 100

static void
forget_result(BifangWire *w)
{
	PQclear(w->result);
	PQfreemem(w->data);
	w->result = NULL;
	w->data = NULL;
}

void
bifang_wire_close(BifangWire *w)
{
	forget_result(w);
	if (w->conn != NULL)
	{
		PQfinish(w->conn);
		ReleaseExternalFD();
	}
	w->conn = NULL;
	w->is_busy = w->is_patient = false;
}

static void
refuse_lost(const BifangWire *w)
{
	ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
					errmsg("lost the connection to server \"%s\"", w->source->params.server),
					errdetail_internal("%s", bifang_remote_clean_text(&w->source->params,
																	  PQerrorMessage(w->conn)))));
}

void
bifang_wire_raise_timeout(const BifangWire *w)
{
	ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
					errmsg("no answer from server \"%s\" within %d s", w->source->params.server,
						   w->source->params.timeout)));
}

/* False: nothing came in that time. */
static bool
await_input(BifangWire *w, int wait_ms)
{
	static uint32 event = 0;
	const TimestampTz deadline = TimestampTzPlusMilliseconds(
		GetCurrentTimestamp(), wait_ms >= 0 ? wait_ms : (int64) w->source->params.timeout * 1000);

	for (;;)
	{
		const TimestampTz now = GetCurrentTimestamp();
		const TimestampTz look_at = TimestampTzPlusMilliseconds(now, LOOK_MS);
		const BifangRemoteInput input =
			bifang_remote_await(w->conn, w->is_patient ? look_at : Min(deadline, look_at),
								bifang_wait_event(&event, "BifangMirrorSource"));

		if (input == BIFANG_INPUT_LOST)
			refuse_lost(w);
		if (input == BIFANG_INPUT_READ)
			return true;
		bifang_upstream_give_way(&w->source->upstream);
		if (now >= deadline && wait_ms >= 0)
			return false;
		if (now >= deadline && !w->is_patient)
			bifang_wire_raise_timeout(w);
	}
}

static void
send_query(BifangWire *w, const char *sql)
{
	forget_result(w);
	w->is_busy = true;
	if (!PQsendQuery(w->conn, sql))
		refuse_lost(w);
}

/* Returns a statement that fixes the settings that are meant for another server, whose version may
 * lack some of them. */
static char *
settings_sql(void)
{
	StringInfoData rows;

	initStringInfo(&rows);
	for (const BifangFixedSetting *s = bifang_fixed_settings; s->name != NULL; s++)
		if (s->there)
			appendStringInfo(&rows, "%s('%s', '%s')", rows.len > 0 ? ", " : "", s->name, s->value);
	return psprintf("SELECT pg_catalog.set_config(name, value, false) FROM (VALUES %s)"
					" s (name, value) WHERE pg_catalog.current_setting(name, true) IS NOT NULL",
					rows.data);
}

static void
open_connection(BifangWire *w)
{
	BifangRemoteParams p = w->source->params;

	if (w->is_replication)
		bifang_remote_add_param(&p, "replication", "database");
	w->conn = bifang_remote_connect(&p);
	(void) PQsetnonblocking(w->conn, 1);
	w->source->upstream.version = PQserverVersion(w->conn);
	(void) bifang_wire_run(w, psprintf("%s; SET lc_monetary = 'C'", settings_sql()));
}

void
bifang_wire_send(BifangWire *w, const char *sql)
{
	if (w->is_busy)
		ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
						errmsg("the connection to server \"%s\" was lost in an earlier error",
							   w->source->params.server)));
	if (w->conn == NULL)
		open_connection(w);
	send_query(w, sql);
}

PGresult *
bifang_wire_next(BifangWire *w)
{
	PGresult *next;

	while (PQisBusy(w->conn))
		(void) await_input(w, -1);
	next = PQgetResult(w->conn);
	if (next == NULL)
	{
		w->is_busy = PQstatus(w->conn) == CONNECTION_BAD;
		return NULL;
	}
	if (bifang_wire_failed(w, 0))
	{
		PQclear(next);
		return w->result;
	}
	PQclear(w->result);
	return w->result = next;
}

PGresult *
bifang_wire_try(BifangWire *w, const char *sql)
{
	bifang_wire_send(w, sql);
	while (bifang_wire_next(w) != NULL && PQresultStatus(w->result) != PGRES_COPY_BOTH)
		if (PQresultStatus(w->result) == PGRES_COPY_IN ||
			PQresultStatus(w->result) == PGRES_COPY_OUT)
			refuse_lost(w);
	return w->result;
}

PGresult *
bifang_wire_run(BifangWire *w, const char *sql)
{
	if (bifang_wire_try(w, sql) == NULL)
		refuse_lost(w);
	if (bifang_wire_failed(w, 0))
		bifang_wire_raise(w);
	return w->result;
}

int
bifang_wire_sqlstate(const BifangWire *w)
{
	return bifang_remote_sqlstate(w->result);
}

bool
bifang_wire_failed(const BifangWire *w, int sqlstate)
{
	return w->result != NULL && PQresultStatus(w->result) == PGRES_FATAL_ERROR &&
		   (sqlstate == 0 || bifang_wire_sqlstate(w) == sqlstate);
}

static char *
field_of(const BifangWire *w, int field)
{
	const char *text = PQresultErrorField(w->result, field);

	return text != NULL ? bifang_remote_clean_text(&w->source->params, text) : NULL;
}

char *
bifang_wire_error(const BifangWire *w)
{
	char *message = field_of(w, PG_DIAG_MESSAGE_PRIMARY);

	return message != NULL ? message
						   : bifang_remote_clean_text(&w->source->params, PQerrorMessage(w->conn));
}

/* A cancel or a shutdown over there is none here, and nor is a conflict with a standby's recovery.
 */
void
bifang_wire_raise(const BifangWire *w)
{
	const char *detail = field_of(w, PG_DIAG_MESSAGE_DETAIL);
	const char *hint = field_of(w, PG_DIAG_MESSAGE_HINT);
	const bool has_ended =
		ERRCODE_TO_CATEGORY(bifang_wire_sqlstate(w)) == ERRCODE_OPERATOR_INTERVENTION ||
		bifang_wire_sqlstate(w) == ERRCODE_T_R_SERIALIZATION_FAILURE;

	ereport(ERROR,
			(errcode(has_ended ? ERRCODE_CONNECTION_FAILURE : bifang_wire_sqlstate(w)),
			 errmsg("server \"%s\" reports: %s", w->source->params.server, bifang_wire_error(w)),
			 detail != NULL ? errdetail_internal("%s", detail) : 0,
			 hint != NULL ? errhint("%s", hint) : 0));
}

char *
bifang_wire_value(const BifangWire *w, int row, int column)
{
	if (row >= PQntuples(w->result) || column >= PQnfields(w->result))
		return pstrdup("");
	(void) pg_verifymbstr(PQgetvalue(w->result, row, column), PQgetlength(w->result, row, column),
						  false);
	return pstrdup(PQgetvalue(w->result, row, column));
}

int
bifang_wire_receive(BifangWire *w, int wait_ms)
{
	int length;

	PQfreemem(w->data);
	w->data = NULL;
	while ((length = PQgetCopyData(w->conn, &w->data, true)) == 0 && await_input(w, wait_ms))
		;
	if (length < -1)
		refuse_lost(w);
	return length;
}

void
bifang_wire_put(BifangWire *w, const char *data, int length)
{
	if (PQputCopyData(w->conn, data, length) < 0)
		refuse_lost(w);
}

void
bifang_wire_flush(BifangWire *w)
{
	if (PQflush(w->conn) < 0)
		refuse_lost(w);
}

XLogRecPtr
bifang_parse_lsn(const char *text)
{
	return bifang_lsn_in(text);
}

List *
bifang_parse_xids(const char *text)
{
	List *xids = NIL;

	for (char *end; *text != '\0'; text = *end != '\0' ? end + 1 : end)
		xids = lappend_oid(xids, (TransactionId) strtou64(text, &end, 10));
	if (list_length(xids) < 2)
		ereport(ERROR, (errcode(ERRCODE_PROTOCOL_VIOLATION),
						errmsg("the source of a mirror has sent no snapshot")));
	return xids;
}
