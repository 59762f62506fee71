/* rest/program/connection.c: see connection.h. */
#include "rest/program/connection.h"

#include <libpq-fe.h>
#include <stdio.h>
#include <sys/epoll.h>

#include "rest/program/clock.h"
#include "rest/program/conninfo.h"
#include "rest/program/memory.h"
#include "rest/program/statement.h"
#include "rest/protocol/errors.h"

#define CANNOT_CONNECT_NOW "57P03"
#define INSUFFICIENT_PRIVILEGE "42501"
#define GREETING "SELECT FROM bifang.rest_request(NULL, 'checkLogin', NULL, NULL)"
#define READ_COMMITTED "SET default_transaction_isolation = 'read committed'; "
/* For so long, new connections try a silent host last. */
#define AVOID_S 60

static struct
{
	int32_t next_host;
	int64_t until_ms;
} avoided;

/* While it connects, libpq can replace its socket, which also takes it out of the set. */
static bool
watch(BfiConnection *c, uint32_t events)
{
	struct epoll_event event = {.events = events, .data.ptr = c};

	return epoll_ctl(c->epoll_fd, EPOLL_CTL_MOD, PQsocket(c->pg), &event) == 0 ||
		   epoll_ctl(c->epoll_fd, EPOLL_CTL_ADD, PQsocket(c->pg), &event) == 0;
}

static void
ignore_notice(void *arg, const PGresult *notice)
{
	(void) arg;
	(void) notice;
}

static void
note_host(BfiConnection *c)
{
	bf_host_search_note(&c->search, PQhost(c->pg), PQport(c->pg), bfi_clock_ms());
}

static BfiConnectionEvent
start_login(BfiConnection *c)
{
	PQfinish(c->pg);
	c->pg = bfi_conninfo_connect(&c->search, &c->login);
	if (PQstatus(c->pg) == CONNECTION_BAD)
		return BFI_EVENT_REFUSED;
	note_host(c);
	/* The verbose message is the only place where libpq gives the SQLSTATE of a refusal. */
	PQsetErrorVerbosity(c->pg, PQERRORS_VERBOSE);
	PQsetNoticeReceiver(c->pg, ignore_notice, NULL);
	return watch(c, EPOLLOUT) ? BFI_EVENT_NONE : BFI_EVENT_REFUSED;
}

BfiConnectionEvent
bfi_connection_open(BfiConnection *c, int epoll_fd, int32_t first_host, const BfApiLogin *login)
{
	const BfiServers *servers = bfi_conninfo_servers();
	const int64_t now_ms = bfi_clock_ms();

	if (first_host == BFI_ANY_HOST)
		first_host = now_ms < avoided.until_ms ? avoided.next_host : 0;
	*c = (BfiConnection){
		.state = BFI_STATE_CONNECTING,
		.epoll_fd = epoll_fd,
		.login = *login,
		.search = bf_host_search_begin(servers->lists, first_host, servers->patience_ms, now_ms),
		.since_ms = now_ms,
		.opened = bfi_clock_event()};
	return start_login(c);
}

BfiConnectionEvent
bfi_connection_check_host(BfiConnection *c)
{
	const BfHostVerdict verdict =
		c->is_greeting ? BF_HOST_WAIT : bf_host_search_judge(&c->search, bfi_clock_ms());

	if (verdict != BF_HOST_TRY_NEXT)
		return verdict == BF_HOST_WAIT ? BFI_EVENT_NONE : BFI_EVENT_REFUSED;
	c->since_ms = bfi_clock_ms();
	avoided.next_host = c->search.first;
	avoided.until_ms = bfi_clock_after(AVOID_S);
	return start_login(c);
}

void
bfi_connection_close(BfiConnection *c)
{
	PQclear(c->held);
	PQfinish(c->pg);
	explicit_bzero(c, sizeof *c);
}

static void
become_idle(BfiConnection *c)
{
	c->state = BFI_STATE_IDLE;
	c->since_ms = bfi_clock_ms();
}

static bool
write_pending(BfiConnection *c)
{
	const int left = PQflush(c->pg);

	return left >= 0 && watch(c, left > 0 ? EPOLLIN | EPOLLOUT : EPOLLIN);
}

/* The server compares each request's login with that of the session's first call. An error is left
 * for the next call to report. */
static BfiConnectionEvent
advance_greeting(BfiConnection *c)
{
	if (!write_pending(c) || !PQconsumeInput(c->pg))
		return BFI_EVENT_REFUSED;
	while (!PQisBusy(c->pg))
	{
		PGresult *result = PQgetResult(c->pg);

		if (result == NULL)
		{
			become_idle(c);
			return BFI_EVENT_CONNECTED;
		}
		PQclear(result);
	}
	return BFI_EVENT_NONE;
}

static BfiConnectionEvent
advance_login(BfiConnection *c)
{
	const PostgresPollingStatusType polled = PQconnectPoll(c->pg);

	if (polled == PGRES_POLLING_FAILED ||
		!watch(c, polled == PGRES_POLLING_WRITING ? EPOLLOUT : EPOLLIN))
		return BFI_EVENT_REFUSED;
	note_host(c);
	if (polled != PGRES_POLLING_OK)
		return BFI_EVENT_NONE;
	/* Otherwise the server has trusted the program, and nobody has checked the caller. */
	if (!PQconnectionUsedPassword(c->pg))
		return BFI_EVENT_REFUSED;
	if (c->login.password[0] == '\0' || PQsetnonblocking(c->pg, 1) != 0)
		return BFI_EVENT_REFUSED;
	c->is_greeting = true;
	return PQsendQuery(c->pg, GREETING) ? advance_greeting(c) : BFI_EVENT_REFUSED;
}

static BfiConnectionEvent
run(BfiConnection *c)
{
	c->state = BFI_STATE_RUNNING;
	c->call->sent = bfi_clock_event();
	return bfi_statement_send(c->pg, c->call) && write_pending(c) ? BFI_EVENT_NONE
																  : BFI_EVENT_BROKEN;
}

/* The query that goes before a call, or NULL. A commit needs the newest state of its table. A flush
 * is the table's work and not the role's, so the role's defaults must not stop it. */
static const char *
probe_of(const BfiCall *call)
{
	if (call->kind == BFI_CALL_FLUSH)
		return READ_COMMITTED "SET default_transaction_read_only = off; SET statement_timeout = 0";
	if (call->kind == BFI_CALL_CHANGE)
		return READ_COMMITTED "RESET default_transaction_read_only; RESET statement_timeout";
	return call->lost_once ? "" : NULL;
}

BfiConnectionEvent
bfi_connection_send(BfiConnection *c, BfiCall *call)
{
	const char *probe = probe_of(call);

	c->call = call;
	c->since_ms = bfi_clock_ms();
	bfi_reply_clear(call->reply);
	if (probe == NULL)
		return run(c);
	c->state = BFI_STATE_PROBING;
	return PQsendQuery(c->pg, probe) && write_pending(c) ? BFI_EVENT_NONE : BFI_EVENT_BROKEN;
}

/* A change holds locks until its answer is read, so it never waits. */
static bool
must_wait_for_memory(const BfiConnection *c, const PGresult *result)
{
	return c->call->kind == BFI_CALL_READ && c->call->reply->status == 0 &&
		   bfi_statement_answer_size(result) > BFI_PIECE_BYTES && !bfi_memory_admits_answer();
}

/* Only a server that is ready for the next query has said all about the transaction. An error
 * before the connection's end proves nothing, since a backend can be terminated after its commit.
 */
static BfiConnectionEvent
end_statement(BfiConnection *c)
{
	if (PQstatus(c->pg) != CONNECTION_OK || PQtransactionStatus(c->pg) != PQTRANS_IDLE)
		return BFI_EVENT_BROKEN;
	if (c->state == BFI_STATE_PROBING)
		return run(c);
	become_idle(c);
	return BFI_EVENT_ANSWERED;
}

static BfiConnectionEvent
take_results(BfiConnection *c)
{
	while (c->held != NULL || !PQisBusy(c->pg))
	{
		PGresult *result = c->held != NULL ? c->held : PQgetResult(c->pg);
		bool is_taken;

		if (result == NULL)
			return end_statement(c);
		if (must_wait_for_memory(c, result))
		{
			c->held = result;
			c->since_ms = bfi_clock_ms();
			/* The socket stays silent, also after an error, until it is watched again. */
			return watch(c, EPOLLONESHOT) ? BFI_EVENT_NONE : BFI_EVENT_BROKEN;
		}
		is_taken = c->state == BFI_STATE_PROBING || bfi_statement_take(result, c->call);
		c->held = NULL;
		PQclear(result);
		if (!is_taken)
			return BFI_EVENT_BROKEN;
	}
	return BFI_EVENT_NONE;
}

BfiConnectionEvent
bfi_connection_advance(BfiConnection *c)
{
	if (c->state == BFI_STATE_CLOSED || (c->held != NULL && !bfi_memory_admits_answer()))
		return BFI_EVENT_NONE;
	if (c->state == BFI_STATE_CONNECTING)
		return c->is_greeting ? advance_greeting(c) : advance_login(c);
	if (!write_pending(c) || !PQconsumeInput(c->pg))
		return BFI_EVENT_BROKEN;
	return c->state == BFI_STATE_IDLE ? BFI_EVENT_NONE : take_results(c);
}

/* A TLS library can keep the rest of a record for which libpq's buffer had no room. */
bool
bfi_connection_is_ready(const BfiConnection *c)
{
	return c->held != NULL ? bfi_memory_admits_answer()
						   : c->state == BFI_STATE_RUNNING && PQsslInUse(c->pg);
}

bool
bfi_connection_has_reached_server(const BfiConnection *c)
{
	char sqlstate[BF_API_SQLSTATE_BYTES];

	bf_api_connect_sqlstate(PQerrorMessage(c->pg), sqlstate);
	return PQstatus(c->pg) == CONNECTION_OK || PQconnectionUsedPassword(c->pg) ||
		   (sqlstate[0] != '\0' && strcmp(sqlstate, CANNOT_CONNECT_NOW) != 0);
}

/* The client learns neither the server's address nor whether a role exists. */
void
bfi_connection_refusal(const BfiConnection *c, BfiReply *reply)
{
	const char *cause = PQerrorMessage(c->pg);
	const bool is_trusted = PQstatus(c->pg) == CONNECTION_OK && !c->is_greeting;
	char sqlstate[BF_API_SQLSTATE_BYTES];
	bool is_forbidden;

	bf_api_connect_sqlstate(cause, sqlstate);
	is_forbidden = strcmp(sqlstate, INSUFFICIENT_PRIVILEGE) == 0;
	if (is_forbidden && PQconnectionUsedPassword(c->pg))
		bfi_reply_fail(reply, 403, "role \"%s\" lacks the privilege CONNECT on the database",
					   c->login.role);
	else if (is_trusted || is_forbidden || bf_api_sql_status(sqlstate, false) == 401)
		bfi_reply_fail(reply, 401,
					   "the login of role \"%s\" failed: the role or the password is wrong, or "
					   "pg_hba.conf does not ask this role for a password",
					   c->login.role);
	else
		bfi_reply_fail(reply, 503,
					   "PostgreSQL does not accept a connection; see the log of bifang_rest");
	if (is_trusted)
		cause =
			"PostgreSQL accepted the login without a password; use scram-sha-256 in pg_hba.conf";
	else if (PQstatus(c->pg) != CONNECTION_BAD)
		cause = "PostgreSQL did not answer in time";
	snprintf(reply->cause, sizeof reply->cause, "%.*s", (int) strcspn(cause, "\n"), cause);
}
