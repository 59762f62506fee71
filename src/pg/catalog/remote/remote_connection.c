/*
 * pg/catalog/remote/remote_connection.c: see remote_connection.h.
 */
#include "pg/catalog/remote/remote_connection.h"

#include <poll.h>
#include <stdatomic.h>

#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "foreign/foreign.h"
#include "lib/stringinfo.h"
#include "libpq-fe.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/fd.h"
#include "storage/latch.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "base/host_search.h"
#include "pg/server/error.h"
#include "pg/server/net.h"

/* A cancel request to a silent server may wait long, on a thread of its own. */
#define CANCELS_MAX 4
#define LAST_ANSWER_MS 300
/* The longest wait for one host of a list. */
#define LISTED_HOST_S_MAX 10

static dlist_head remotes = DLIST_STATIC_INIT(remotes);
static atomic_int n_cancels;

/* Options ------------------------------------------------------------------------------------- */

void
bifang_remote_add_param(BifangRemoteParams *p, const char *keyword, const char *value)
{
	if (value == NULL)
		return;
	Assert(p->n < BIFANG_REMOTE_PARAMS_MAX);
	p->keywords[p->n] = keyword;
	p->values[p->n++] = value;
}

static uint64
params_hash(const BifangRemoteParams *p)
{
	StringInfoData s;
	uint64 hash;

	initStringInfo(&s);
	appendStringInfo(&s, "%s%c%d%c%d", p->schema == NULL ? "" : p->schema, 0, p->timeout, 0,
					 p->login.password_required);
	for (int i = 0; i < p->n; i++)
		appendStringInfo(&s, "%c%s=%s", 0, p->keywords[i], p->values[i]);
	hash = hash_bytes_extended((const unsigned char *) s.data, s.len, 0);
	memset(s.data, 0, (size_t) s.len);
	pfree(s.data);
	return hash;
}

static void
add_catalog_params(const BifangOptions *o, BifangRemoteParams *p)
{
	p->what = "the catalog of ";
	p->schema = o->catalog_schema;
	p->timeout = o->catalog_timeout;
	bifang_remote_add_param(p, "host", p->host = o->catalog_host);
	bifang_remote_add_param(p, "port", p->port = o->catalog_port);
	bifang_remote_add_param(p, "dbname", p->dbname = o->catalog_dbname);
	bifang_remote_add_param(p, "sslmode", o->catalog_sslmode);
	bifang_remote_add_param(p, "sslrootcert", o->catalog_sslrootcert);
}

/* A connection that waits for a new slot is silent, so only the kernel can find it lost. */
static void
add_source_params(const BifangOptions *o, BifangRemoteParams *p)
{
	if (o->host == NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("server \"%s\" has no option \"host\"", p->server)));
	p->what = "";
	p->timeout = o->timeout;
	bifang_remote_add_param(p, "host", p->host = o->host);
	bifang_remote_add_param(p, "port", p->port = o->port);
	bifang_remote_add_param(p, "dbname", p->dbname = o->dbname);
	bifang_remote_add_param(p, "sslmode", o->sslmode);
	bifang_remote_add_param(p, "sslrootcert", o->sslrootcert);
	bifang_remote_add_param(p, "target_session_attrs",
							strchr(o->host, ',') != NULL ? "primary" : NULL);
	bifang_remote_add_param(p, "keepalives_idle", "30");
	bifang_remote_add_param(p, "keepalives_interval", "5");
}

void
bifang_remote_params(const BifangOptions *o, BifangRemoteParams *p)
{
	const BifangLoginOptions *login = &p->login;

	memset(p, 0, sizeof *p);
	bifang_login_options_get(o->userid, o->serverid, &p->login);
	p->serverid = o->serverid;
	p->userid = o->userid;
	p->server = GetForeignServer(o->serverid)->servername;
	if (o->format->database)
		add_source_params(o, p);
	else
		add_catalog_params(o, p);
	bifang_remote_add_param(p, "user", login->user);
	bifang_remote_add_param(p, "password", login->password);
	bifang_remote_add_param(p, "sslcert", login->sslcert);
	bifang_remote_add_param(p, "sslkey", login->sslkey);
	bifang_remote_add_param(p, "client_encoding", GetDatabaseEncodingName());
	bifang_remote_add_param(p, "application_name", "bifang_fdw");
	bifang_remote_add_param(p, "gssencmode",
							"disable"); /* the server's tickets are nobody else's */
	p->hash = params_hash(p);
	if (p->login.user == NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
						errmsg("user mapping for \"%s\" on server \"%s\" has no option \"user\"",
							   GetUserNameFromId(o->userid, false), p->server)));
	if (superuser_arg(o->userid))
		p->login.password_required = false;
	if (p->login.password_required && p->login.password == NULL)
		ereport(ERROR, (errcode(ERRCODE_S_R_E_PROHIBITED_SQL_STATEMENT_ATTEMPTED),
						errmsg("password is required"),
						errdetail("Non-superusers must provide a password in the user mapping.")));
}

/* Connections --------------------------------------------------------------------------------- */

/* An errand. */
static void
send_cancel(void *arg)
{
	char ignored[256];

	(void) PQcancel(arg, ignored, sizeof ignored);
	PQfreeCancel(arg);
	atomic_fetch_sub(&n_cancels, 1);
}

/* A backend that waits for a lock does not notice that its client has gone. */
static void
cancel_query(const BifangRemote *r)
{
	PGcancel *cancel;

	if (PQtransactionStatus(r->conn) != PQTRANS_ACTIVE || r->ending ||
		atomic_load(&n_cancels) >= CANCELS_MAX)
		return;
	cancel = PQgetCancel(r->conn);
	if (cancel == NULL)
		return;
	atomic_fetch_add(&n_cancels, 1);
	(void) bifang_net_host()->errand(send_cancel, cancel, BF_ERRAND_BRIEFLY);
}

/* The other server logs a FATAL error if its answer to ROLLBACK finds the connection closed. This
 * runs in commit and abort, so it waits briefly and serves no interrupt. */
static void
await_rollback(const BifangRemote *r)
{
	struct pollfd answer = {.fd = PQsocket(r->conn), .events = POLLIN};

	if (r->ending && !r->busy && answer.fd >= 0 && poll(&answer, 1, LAST_ANSWER_MS) > 0)
		(void) PQconsumeInput(r->conn);
}

static void
close_remote(BifangRemote *r)
{
	dlist_delete(&r->node);
	await_rollback(r);
	cancel_query(r);
	PQclear(r->result);
	PQfinish(r->conn);
	ReleaseExternalFD();
	pfree(r);
}

void
bifang_remotes_close(void)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &remotes) close_remote(dlist_container(BifangRemote, node, it.cur));
	Assert(dlist_is_empty(&remotes));
}

/* A savepoint's rollback frees what a cancelled or failed exchange left behind. */
void
bifang_remotes_close_busy(void)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &remotes)
	{
		BifangRemote *r = dlist_container(BifangRemote, node, it.cur);

		if (r->busy)
			close_remote(r);
	}
}

char *
bifang_remote_clean_text(const BifangRemoteParams *p, const char *text)
{
	char *copy = pchomp(text);

	if (p->login.password != NULL && strstr(copy, p->login.password) != NULL &&
		strstr(p->login.user, p->login.password) == NULL &&
		strstr(p->host, p->login.password) == NULL &&
		(p->dbname == NULL || strstr(p->dbname, p->login.password) == NULL))
		return pstrdup("(text that has the password in it is left out)");
	if (!pg_verifymbstr(copy, (int) strlen(copy), true))
		for (char *c = copy; *c != '\0'; c++)
			if (IS_HIGHBIT_SET(*c))
				*c = '?';
	return copy;
}

/* Ends the connection, then says why. */
BIFANG_NORETURN static void
fail_remote(BifangRemote *r, const BifangRemoteParams *p, int sqlstate, const char *what,
			const char *why)
{
	char *detail = bifang_remote_clean_text(p, why != NULL ? why : PQerrorMessage(r->conn));

	close_remote(r);
	ereport(ERROR, (errcode(sqlstate),
					errmsg("%s %sserver \"%s\" on host \"%s\", port %s", what, p->what, p->server,
						   p->host, p->port == NULL ? DEF_PGPORT_STR : p->port),
					detail[0] == '\0' ? 0 : errdetail_internal("%s", detail)));
}

static void
check_length(BifangRemote *r, const BifangRemoteParams *p, int64 bytes, int most)
{
	if (bytes > most)
		fail_remote(r, p, ERRCODE_PROGRAM_LIMIT_EXCEEDED, "too long an answer from",
					psprintf("At most %d MB are taken.", most >> 20));
}

/* Sleeps until the socket is ready, and looks at it at least once. Returns the events that it is
 * ready for, or 0 at the deadline. */
static int
wait_socket(PGconn *conn, int wanted, TimestampTz deadline, uint32 wait_event)
{
	for (;;)
	{
		const long left = TimestampDifferenceMilliseconds(GetCurrentTimestamp(), deadline);
		const int rc =
			WaitLatchOrSocket(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH | wanted,
							  PQsocket(conn), left, wait_event);

		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
		if ((rc & wanted) != 0 || left <= 0)
			return rc & wanted;
	}
}

BifangRemoteInput
bifang_remote_await(PGconn *conn, TimestampTz deadline, uint32 wait_event)
{
	int ready;

	do
	{
		const int flushed = PQflush(conn);

		if (flushed < 0 || PQsocket(conn) < 0)
			return BIFANG_INPUT_LOST;
		ready = wait_socket(conn, WL_SOCKET_READABLE | (flushed > 0 ? WL_SOCKET_WRITEABLE : 0),
							deadline, wait_event);
	} while (ready == WL_SOCKET_WRITEABLE);
	return ready == 0			  ? BIFANG_INPUT_NONE
		   : PQconsumeInput(conn) ? BIFANG_INPUT_READ
								  : BIFANG_INPUT_LOST;
}

static TimestampTz
deadline_of(const BifangRemoteParams *p)
{
	return TimestampTzPlusMilliseconds(GetCurrentTimestamp(), (int64) p->timeout * 1000);
}

/* They would go to the server's log as they are. */
static void
ignore_notice(void *arg, const char *message)
{
	BifangRemote *r = arg;

	r->longest_notice = Max(r->longest_notice, (int64) strlen(message));
}

/* In place of the connection that there may be. */
static void
start_connecting(BifangRemote *r, const BifangRemoteParams *p, const BfHostSearch *search)
{
	const char *hosts = bf_host_search_list(search, p->host, palloc(bf_host_list_bytes(p->host)));
	const char *values[lengthof(p->values)];

	for (size_t i = 0; i < lengthof(values); i++)
		values[i] = p->values[i] == p->host ? hosts : p->values[i];
	PQfinish(r->conn);
	r->conn = PQconnectStartParams(p->keywords, values, 0);
	if (r->conn == NULL)
	{
		close_remote(r);
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
	}
	PQsetNoticeProcessor(r->conn, ignore_notice, r);
}

static int64
now_ms(void)
{
	return GetCurrentTimestamp() / 1000;
}

/* False: a host was silent, and the search has others. */
static bool
poll_connection(BifangRemote *r, const BifangRemoteParams *p, BfHostSearch *search)
{
	PostgresPollingStatusType state =
		PQstatus(r->conn) == CONNECTION_BAD ? PGRES_POLLING_FAILED : PGRES_POLLING_WRITING;

	while (state != PGRES_POLLING_OK)
	{
		BfHostVerdict verdict;

		if (state == PGRES_POLLING_FAILED)
			fail_remote(r, p, ERRCODE_SQLCLIENT_UNABLE_TO_ESTABLISH_SQLCONNECTION,
						"could not connect to", NULL);
		bf_host_search_note(search, PQhost(r->conn), PQport(r->conn), now_ms());
		verdict = bf_host_search_judge(search, now_ms());
		if (verdict == BF_HOST_TRY_NEXT)
			return false;
		if (verdict == BF_HOST_NONE_LEFT)
			fail_remote(
				r, p, ERRCODE_SQLCLIENT_UNABLE_TO_ESTABLISH_SQLCONNECTION, "could not connect to",
				psprintf("There was no answer within %d s.", (int) (search->patience_ms / 1000)));
		if (wait_socket(r->conn,
						state == PGRES_POLLING_READING ? WL_SOCKET_READABLE : WL_SOCKET_WRITEABLE,
						search->deadline_ms * 1000, PG_WAIT_EXTENSION) != 0)
			state = PQconnectPoll(r->conn);
	}
	return true;
}

static void
establish(BifangRemote *r, const BifangRemoteParams *p)
{
	const BfHostLists hosts = {.host = p->host};
	const int64 seconds =
		bf_host_count(&hosts) > 1 ? Min(p->timeout, LISTED_HOST_S_MAX) : p->timeout;
	BfHostSearch search = bf_host_search_begin(hosts, 0, seconds * 1000, now_ms());

	do
		start_connecting(r, p, &search);
	while (!poll_connection(r, p, &search));
	if (p->login.password_required && !PQconnectionUsedPassword(r->conn))
	{
		close_remote(r);
		ereport(ERROR, (errcode(ERRCODE_S_R_E_PROHIBITED_SQL_STATEMENT_ATTEMPTED),
						errmsg("password is required"),
						errdetail("Non-superusers cannot connect if the other server does not "
								  "request a password."),
						errhint("Its authentication method must be changed, or a superuser sets "
								"password_required 'false' in the user mapping.")));
	}
}

static BifangRemote *
connect_remote(const BifangRemoteParams *p)
{
	BifangRemote *r = MemoryContextAllocZero(TopMemoryContext, sizeof *r);

	r->serverid = p->serverid;
	r->userid = p->userid;
	r->hash = p->hash;
	if (!AcquireExternalFD())
	{
		pfree(r);
		ereport(ERROR, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
						errmsg("too many open files for a connection to %sserver \"%s\"", p->what,
							   p->server),
						errhint("Raise max_files_per_process.")));
	}
	dlist_push_head(&remotes, &r->node);
	r->busy = true;
	establish(r, p);
	r->busy = false;
	return r;
}

static void
drop_notice(void *arg, const char *message)
{
}

struct pg_conn *
bifang_remote_connect(const BifangRemoteParams *p)
{
	BifangRemote *r = connect_remote(p);
	PGconn *conn = r->conn;

	PQsetNoticeProcessor(conn, drop_notice, NULL);
	dlist_delete(&r->node);
	pfree(r);
	return conn;
}

/* NULL = none that can be used. */
static BifangRemote *
open_remote(const BifangRemoteParams *p)
{
	dlist_iter it;

	bifang_remotes_close_busy();
	dlist_foreach(it, &remotes)
	{
		BifangRemote *r = dlist_container(BifangRemote, node, it.cur);

		if (r->serverid == p->serverid && r->userid == p->userid && r->hash == p->hash &&
			r->transaction == 0)
			return r;
	}
	return NULL;
}

/* Questions ----------------------------------------------------------------------------------- */

static bool
is_answer(const PGresult *result)
{
	ExecStatusType status = PQresultStatus(result);

	return status == PGRES_SINGLE_TUPLE || status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK;
}

/* Adds a row to the answer, or ends the connection: what the other side sends is as long as it
 * likes. */
static void
keep_row(BifangRemote *r, const BifangRemoteParams *p, PGresult *row)
{
	int at = PQntuples(r->result);
	bool kept = true;

	Assert(PQntuples(row) == 1);
	if (r->result == NULL)
	{
		r->result = row;
		check_length(r, p, (int64) PQresultMemorySize(row),
					 r->transaction != 0 ? BIFANG_REMOTE_BATCHES_MAX : BIFANG_REMOTE_ANSWER_MAX);
		return;
	}
	for (int i = 0; kept && i < PQnfields(row); i++)
		kept = PQgetisnull(row, 0, i)
				   ? PQsetvalue(r->result, at, i, NULL, -1)
				   : PQsetvalue(r->result, at, i, PQgetvalue(row, 0, i), PQgetlength(row, 0, i));
	PQclear(row);
	if (!kept)
		fail_remote(r, p, ERRCODE_OUT_OF_MEMORY, "no memory for the answer of", "");
	check_length(r, p, (int64) PQresultMemorySize(r->result), BIFANG_REMOTE_ANSWER_MAX);
}

/* All that was asked for. False: the connection was lost before there was an answer. */
static bool
receive(BifangRemote *r, const BifangRemoteParams *p)
{
	TimestampTz deadline = deadline_of(p);
	PGresult *next;

	Assert(r->busy); /* so that an error closes it */
	PQclear(r->result);
	r->result = NULL;
	for (;;)
	{
		while (PQisBusy(r->conn))
		{
			const BifangRemoteInput input =
				GetCurrentTimestamp() < deadline
					? bifang_remote_await(r->conn, deadline, PG_WAIT_EXTENSION)
					: BIFANG_INPUT_NONE;

			if (input == BIFANG_INPUT_NONE)
				fail_remote(r, p, ERRCODE_CONNECTION_FAILURE, "no answer from",
							psprintf("There was none within %d s.", p->timeout));
			if (input == BIFANG_INPUT_LOST)
				return false;
		}
		check_length(r, p, r->longest_notice, BIFANG_REMOTE_ANSWER_MAX);
		next = PQgetResult(r->conn);
		if (next == NULL)
			return r->result != NULL && PQstatus(r->conn) != CONNECTION_BAD;
		if (PQresultStatus(next) == PGRES_SINGLE_TUPLE)
			keep_row(r, p, next);
		else if (PQresultStatus(next) == PGRES_TUPLES_OK && r->result != NULL)
			PQclear(next); /* the end of the rows */
		else
		{
			PQclear(r->result);
			r->result = next;
			/* Of a COPY there is no last result. */
			if (!is_answer(next) && PQresultStatus(next) != PGRES_FATAL_ERROR)
				return true;
		}
	}
}

static bool
exchange(BifangRemote *r, const BifangRemoteParams *p, const char *sql, int n,
		 const char *const *args)
{
	static const Oid types[] = {TEXTOID, TEXTOID, TEXTOID, TEXTOID, TEXTOID, TEXTOID};

	Assert(n <= (int) lengthof(types));
	r->busy = true;
	if (r->ending && !receive(r, p))
		return false;
	r->ending = false;
	return PQsendQueryParams(r->conn, sql, n, types, args, NULL, NULL, r->transaction != 0) &&
		   PQsetSingleRowMode(r->conn) && receive(r, p);
}

int
bifang_remote_sqlstate(const PGresult *result)
{
	const char *s = PQresultErrorField(result, PG_DIAG_SQLSTATE);

	return s != NULL && strlen(s) == 5 ? MAKE_SQLSTATE(s[0], s[1], s[2], s[3], s[4])
									   : ERRCODE_CONNECTION_FAILURE;
}

static int
hint_of(int sqlstate)
{
	switch (sqlstate)
	{
		case ERRCODE_UNDEFINED_TABLE:
			return errhint("Option \"catalog_schema\" says where the catalog's tables "
						   "are, \"catalog_dbname\" in which database.");
		case ERRCODE_UNDEFINED_SCHEMA:
		case ERRCODE_UNDEFINED_FUNCTION:
			return errhint("Option \"remote\" needs bifang_fdw 0.2 or later in that database.");
		default: return 0;
	}
}

/* The other server's refusal, under its own SQLSTATE. */
BIFANG_NORETURN static void
refuse(BifangRemote *r, const BifangRemoteParams *p)
{
	const char *primary = PQresultErrorField(r->result, PG_DIAG_MESSAGE_PRIMARY);
	const int sqlstate = bifang_remote_sqlstate(r->result);
	char *text = bifang_remote_clean_text(p, primary != NULL ? primary : PQerrorMessage(r->conn));

	close_remote(r);
	ereport(ERROR, (errcode(sqlstate),
					errmsg("could not read the catalog of server \"%s\": %s", p->server, text),
					hint_of(sqlstate)));
}

static BifangRemote *
answered(BifangRemote *r, const BifangRemoteParams *p, bool connected)
{
	if (!connected)
		fail_remote(r, p, ERRCODE_CONNECTION_FAILURE, "lost the connection to", NULL);
	if (!is_answer(r->result))
		refuse(r, p);
	r->busy = false;
	return r;
}

BifangRemote *
bifang_remote_ask(const BifangRemoteParams *p, const char *sql, int n, const char *const *args)
{
	BifangRemote *r;

	CHECK_FOR_INTERRUPTS();
	r = open_remote(p);
	if (r != NULL && exchange(r, p, sql, n, args))
		return answered(r, p, true);
	/* The other server may have been restarted since the last question. */
	if (r != NULL)
		close_remote(r);
	r = connect_remote(p);
	return answered(r, p, exchange(r, p, sql, n, args));
}

/* Transactions -------------------------------------------------------------------------------- */

typedef struct Transaction
{
	MemoryContextCallback end;
	uint64 number;
} Transaction;

/* NULL: its connection has ended. */
static BifangRemote *
remote_of(uint64 transaction)
{
	dlist_iter it;

	Assert(transaction != 0);
	dlist_foreach(it, &remotes)
	{
		BifangRemote *r = dlist_container(BifangRemote, node, it.cur);

		if (r->transaction == transaction)
			return r;
	}
	return NULL;
}

/* Nothing is waited for here: who asks next takes the answer. */
static void
end_transaction(void *arg)
{
	BifangRemote *r = remote_of(((Transaction *) arg)->number);

	if (r == NULL)
		return;
	r->transaction = 0;
	r->ending = true;
	if (r->busy || !PQsendQuery(r->conn, "ROLLBACK"))
		close_remote(r);
}

uint64
bifang_remote_begin(const BifangRemoteParams *p, MemoryContext cxt, const char *exported)
{
	static uint64 last = 0;
	Transaction *t = MemoryContextAlloc(cxt, sizeof *t);

	*t = (Transaction){{end_transaction, t}, ++last};
	MemoryContextRegisterResetCallback(cxt, &t->end);
	bifang_remote_ask(p, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", 0, NULL)->transaction =
		t->number;
	if (exported != NULL)
		bifang_remote_fetch(p, t->number,
							psprintf("SET TRANSACTION SNAPSHOT %s", quote_literal_cstr(exported)),
							0, NULL);
	return t->number;
}

BifangRemote *
bifang_remote_fetch(const BifangRemoteParams *p, uint64 transaction, const char *sql, int n,
					const char *const *args)
{
	BifangRemote *r = remote_of(transaction);

	CHECK_FOR_INTERRUPTS();
	if (r == NULL || r->busy)
		ereport(ERROR,
				(errcode(ERRCODE_CONNECTION_FAILURE),
				 errmsg("the snapshot of server \"%s\" was lost in an earlier error", p->server),
				 errhint("Run the transaction again.")));
	return answered(r, p, exchange(r, p, sql, n, args));
}

/* Answers ------------------------------------------------------------------------------------- */

int
bifang_remote_rows(const BifangRemote *r, int columns)
{
	return PQnfields(r->result) == columns ? PQntuples(r->result) : -1;
}

BfView
bifang_remote_bytes(const BifangRemote *r, int row, int column)
{
	Assert(row >= 0 && row < PQntuples(r->result) && column < PQnfields(r->result));
	if (PQgetisnull(r->result, row, column))
		return (BfView){NULL, 0};
	return (BfView){(const uint8_t *) PQgetvalue(r->result, row, column),
					(uint32) PQgetlength(r->result, row, column)};
}

char *
bifang_remote_value(const BifangRemote *r, int row, int column)
{
	const char *value;

	Assert(row >= 0 && row < PQntuples(r->result) && column < PQnfields(r->result));
	if (PQgetisnull(r->result, row, column))
		return NULL;
	value = PQgetvalue(r->result, row, column);
	(void) pg_verifymbstr(value, PQgetlength(r->result, row, column), false);
	return pstrdup(value);
}
