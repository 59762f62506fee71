/*
 * rest/program/pool.c: see pool.h.
 *
 * A waiting call is bound to no connection. It takes the first one of its login that is idle, and
 * meanwhile has another one opened. A login in progress does not count toward the pool's size, and
 * an idle connection makes room only after that login has succeeded. So wrong passwords cannot take
 * connections from other roles.
 *
 * A slow call and a frozen server look alike. So if there are several hosts, a slow call gets a
 * trial login, which begins at the call's host. If that login ends at another host, all connections
 * to the first one count as broken. Nothing is given up while no other host could serve.
 */
#include "rest/program/pool.h"

#include "base/minmax.h"
#include "rest/program/clock.h"
#include "rest/program/connection.h"
#include "rest/program/conninfo.h"
#include "rest/program/log.h"

#define LOGINS_MAX 8
#define LOGINS_OF_ROLE_MAX 4
/* How long a login makes do with its connections after the server has refused it another one. */
#define BACK_OFF_S 1
/* After so long without an answer, and so often, a call's host gets a trial login. */
#define TRIAL_MS 3000
/* PostgreSQL checks pg_hba.conf, an outside password and its limits only at a login. */
#define LOGIN_LIFE_S 60
/* libpq keeps the buffer of the largest body, so a connection is closed after a body this large. */
#define KEPT_BODY_BYTES_MAX (512 * 1024)

typedef struct Calls
{
	BfiCall *first;
	BfiCall **end;
	int32_t n;
} Calls;

static const BfiOptions *options;
static int epoll_set;
static BfiConnection *slots;
static BfiConnection *slots_end;
static Calls waiting = {NULL, &waiting.first, 0};
static Calls finished = {NULL, &finished.first, 0};
static bool has_changed; /* so that a waiting call may be able to start */
static bool is_stopped;
static struct
{
	BfiConnection connection; /* serves no call */
	int32_t host;
	int64_t next_ms;
} trial;

BfStatus
bfi_db_pool_start(BfArena *a, const BfiOptions *with, int epoll_fd, BfError *err)
{
	options = with;
	epoll_set = epoll_fd;
	BF_NEW(a, slots, options->pool_size + LOGINS_MAX, err);
	slots_end = slots + options->pool_size + LOGINS_MAX;
	return BF_OK;
}

static void
insert_at(Calls *calls, BfiCall **link, BfiCall *call)
{
	call->next = *link;
	*link = call;
	if (calls->end == link)
		calls->end = &call->next;
	calls->n++;
}

static BfiCall *
remove_at(Calls *calls, BfiCall **link)
{
	BfiCall *call = *link;

	*link = call->next;
	if (calls->end == &call->next)
		calls->end = link;
	calls->n--;
	return call;
}

static void
finish(BfiCall *call)
{
	insert_at(&finished, finished.end, call);
}

static void
enqueue(BfiCall *call, BfiCall **link)
{
	call->submitted = bfi_clock_event();
	call->sent = 0;
	insert_at(&waiting, link, call);
	has_changed = true;
}

void
bfi_db_pool_submit(BfiCall *call)
{
	bfi_reply_clear(call->reply);
	call->deadline_ms = bfi_clock_after(options->queue_timeout_s);
	enqueue(call, waiting.end);
}

static bool
is_logged_in(const BfiConnection *c)
{
	return c->state != BFI_STATE_CLOSED && c->state != BFI_STATE_CONNECTING;
}

static bool
serves(const BfiConnection *c, const BfApiLogin *login)
{
	return c->state != BFI_STATE_CLOSED && !c->is_obsolete && bf_api_login_same(&c->login, login);
}

bool
bfi_db_pool_knows(const BfApiLogin *login)
{
	for (const BfiConnection *c = slots; c < slots_end; c++)
		if (is_logged_in(c) && serves(c, login))
			return true;
	return false;
}

/* Half of the queue is kept for logins that are known to be right. */
bool
bfi_db_pool_is_full(const BfApiLogin *login)
{
	return waiting.n >= options->queue_size ||
		   (waiting.n >= options->queue_size / 2 && !bfi_db_pool_knows(login));
}

void
bfi_db_pool_retire(const BfApiLogin *login)
{
	for (BfiConnection *c = slots; c < slots_end; c++)
		if (is_logged_in(c) && serves(c, login))
			c->is_obsolete = true;
}

/* Tells the login's other connections to open no more for a while. Returns false if it has none. */
static bool
make_do(const BfiConnection *refused)
{
	bool has_others = false;

	for (BfiConnection *c = slots; c < slots_end; c++)
		if (c != refused && serves(c, &refused->login))
		{
			c->no_more_until_ms = bfi_clock_after(BACK_OFF_S);
			has_others = true;
		}
	return has_others;
}

/* The pool's own idle connections may be what fills the server. Returns false if it has none. */
static bool
give_up_idle(void)
{
	for (BfiConnection *c = slots; c < slots_end; c++)
		if (c->state == BFI_STATE_IDLE)
		{
			bfi_connection_close(c);
			return true;
		}
	return false;
}

/* A call that came after the attempt had begun gets an attempt of its own. */
static void
answer_waiting_calls(const BfiConnection *c, const BfiReply *reply)
{
	for (BfiCall **link = &waiting.first; *link != NULL;)
	{
		BfiCall *call = *link;

		if (call->submitted > c->opened || !bf_api_login_same(call->login, &c->login))
		{
			link = &call->next;
			continue;
		}
		bfi_reply_copy(call->reply, reply);
		call->login_failed = true;
		finish(remove_at(&waiting, link));
	}
}

static void
on_refused(BfiConnection *c)
{
	const bool is_ping = c->login.password[0] == '\0';
	BfiReply reply;

	bfi_reply_init(&reply);
	if (is_ping && bfi_connection_has_reached_server(c))
		reply.status = 204;
	else
		bfi_connection_refusal(c, &reply);
	if (reply.status != 503)
		bfi_db_pool_retire(&c->login);
	if (reply.status != 503 || is_ping || !(make_do(c) || give_up_idle()))
		answer_waiting_calls(c, &reply);
	bfi_reply_clear(&reply);
	bfi_connection_close(c);
}

static void
on_answered(BfiConnection *c)
{
	BfiCall *call = c->call;

	c->call = NULL;
	if (call->body.len > KEPT_BODY_BYTES_MAX)
		c->is_obsolete = true;
	/* The role has changed since this connection's login. A new login decides. */
	if (call->reply->status == 401)
		bfi_db_pool_retire(call->login);
	if (call->reply->status == 401 && !call->logged_in_again)
	{
		call->logged_in_again = true;
		enqueue(call, &waiting.first);
	}
	else
		finish(call);
}

static void
on_broken(BfiConnection *c)
{
	const bool was_sent = c->state == BFI_STATE_RUNNING;
	BfiCall *call = c->call;

	bfi_connection_close(c);
	if (call == NULL)
		return;
	if (was_sent && call->kind == BFI_CALL_CHANGE)
		bfi_reply_fail_as(call->reply, 500, "CommitStateUnknownException",
						  "the connection to PostgreSQL ended, and the change may have been made");
	else if (was_sent && call->lost_once)
		bfi_reply_fail(call->reply, 503, "the connection to PostgreSQL ended");
	else
	{
		call->lost_once |= was_sent;
		bfi_reply_clear(call->reply);
		enqueue(call, &waiting.first);
		return;
	}
	finish(call);
}

static void
end_trial(bool has_succeeded)
{
	const BfHostSearch search = trial.connection.search;
	const bool met_silence = search.n_given < bf_host_count(&search.all);

	bfi_connection_close(&trial.connection);
	trial.next_ms = bfi_clock_ms() + TRIAL_MS;
	if (!has_succeeded || search.at == trial.host ||
		!(bfi_conninfo_servers()->is_ordered || met_silence))
		return;
	bfi_log("giving up the connections to host %d of the list, since host %d serves in its place",
			trial.host + 1, search.at + 1);
	for (BfiConnection *c = slots; c < slots_end; c++)
		if (c->state != BFI_STATE_CLOSED && c->search.at == trial.host)
			on_broken(c);
}

static void
handle(BfiConnection *c, BfiConnectionEvent event)
{
	has_changed |= event != BFI_EVENT_NONE;
	if (c == &trial.connection && event != BFI_EVENT_NONE)
		end_trial(event == BFI_EVENT_CONNECTED);
	else if (event == BFI_EVENT_CONNECTED)
	{
		c->is_new = true;
		c->expires_ms = bfi_clock_after(BF_MIN(LOGIN_LIFE_S, options->token_lifetime_s));
	}
	else if (event == BFI_EVENT_REFUSED)
		on_refused(c);
	else if (event == BFI_EVENT_ANSWERED)
		on_answered(c);
	else if (event == BFI_EVENT_BROKEN)
		on_broken(c);
}

void
bfi_db_pool_event(void *data)
{
	handle(data, bfi_connection_advance(data));
}

static bool
needs_sql(const BfiCall *call)
{
	return call->kind != BFI_CALL_PING && call->kind != BFI_CALL_LOGIN;
}

/* Calls that wait for locks must leave connections for the others. With `counts_claims`, the
 * login's calls for which a connection is being made count as running. */
static bool
is_within_share(const BfiCall *call, bool counts_claims)
{
	int32_t of_kind = 0;
	int32_t of_table = 0;

	for (const BfiConnection *c = slots; c < slots_end; c++)
	{
		const BfiCall *other = c->call;

		if (counts_claims && c->claimed_by != NULL && serves(c, call->login))
			other = c->claimed_by;
		if (other == NULL || other->kind != call->kind)
			continue;
		of_kind++;
		of_table += call->table_key != NULL && other->table_key != NULL &&
					strcmp(call->table_key, other->table_key) == 0;
	}
	return of_table < BF_MAX(1, options->pool_size / 4) &&
		   (call->kind == BFI_CALL_READ || of_kind < options->pool_size * 3 / 8);
}

/* The one that was used last, so that the others can time out. */
static BfiConnection *
find_idle(const BfApiLogin *login)
{
	BfiConnection *found = NULL;

	for (BfiConnection *c = slots; c < slots_end; c++)
		if (c->state == BFI_STATE_IDLE && (found == NULL || c->since_ms > found->since_ms) &&
			serves(c, login))
			found = c;
	return found;
}

/* Calls without SQL need no connection of their own. */
static void
claim(BfiConnection *c, const BfiCall *call)
{
	c->claimed_by = needs_sql(call) ? call : NULL;
}

/* Claims a connection that is being made for the call's login, or returns a slot for a new one. */
static BfiConnection *
claim_or_find_slot(const BfiCall *call, int64_t now_ms)
{
	BfiConnection *slot = NULL;
	int32_t in_use = 0;
	int32_t logins = 0;
	int32_t logins_of_role = 0;

	for (BfiConnection *c = slots; c < slots_end; c++)
	{
		const bool is_connecting = c->state == BFI_STATE_CONNECTING;

		if (is_connecting && c->claimed_by == NULL && serves(c, call->login))
		{
			claim(c, call);
			return NULL;
		}
		if (c->no_more_until_ms > now_ms && serves(c, call->login))
			return NULL;
		if (c->state == BFI_STATE_CLOSED)
			slot = c;
		in_use += c->call != NULL || (is_connecting && serves(c, call->login));
		logins += is_connecting;
		logins_of_role += is_connecting && strcmp(c->login.role, call->login->role) == 0;
	}
	if (logins >= LOGINS_MAX || logins_of_role >= LOGINS_OF_ROLE_MAX)
		return NULL;
	return in_use < options->pool_size || call->kind == BFI_CALL_PING ? slot : NULL;
}

/* Returns true if the queue has changed. */
static bool
try_to_start(BfiCall **link, int64_t now_ms)
{
	BfiCall *call = *link;
	BfiConnectionEvent event;
	BfiConnection *c;

	if (call->kind == BFI_CALL_LOGIN && bfi_db_pool_knows(call->login))
	{
		call->reply->status = 204;
		finish(remove_at(&waiting, link));
		return true;
	}
	if (needs_sql(call) && !is_within_share(call, false))
		return false;
	if ((c = find_idle(call->login)) != NULL)
	{
		handle(c, bfi_connection_send(c, remove_at(&waiting, link)));
		return true;
	}
	if (!is_within_share(call, true) || (c = claim_or_find_slot(call, now_ms)) == NULL)
		return false;
	event = bfi_connection_open(c, epoll_set, BFI_ANY_HOST, call->login);
	claim(c, call);
	handle(c, event);
	return event != BFI_EVENT_NONE;
}

static void
start_calls(int64_t now_ms)
{
	/* A failure can take any call out of the queue, so the caller begins again after one. */
	for (BfiCall **link = &waiting.first; *link != NULL && !has_changed;)
		if (!try_to_start(link, now_ms))
			link = &(*link)->next;
	for (BfiConnection *c = slots; c < slots_end; c++)
	{
		c->is_new = false;
		c->claimed_by = NULL;
	}
}

static void
retire_old_connections(int64_t now_ms)
{
	for (BfiConnection *c = slots; c < slots_end; c++)
		c->is_obsolete |= is_logged_in(c) && !c->is_new && now_ms >= c->expires_ms;
}

static void
close_spare_connections(int64_t now_ms)
{
	for (;;)
	{
		BfiConnection *oldest = NULL;
		int32_t n = 0;

		for (BfiConnection *c = slots; c < slots_end; c++)
		{
			const bool is_spare = c->state == BFI_STATE_IDLE && !c->is_new;

			if (is_spare &&
				(c->is_obsolete || now_ms - c->since_ms >= options->pool_idle_timeout_s * 1000))
				bfi_connection_close(c);
			else if (is_spare && (oldest == NULL || c->since_ms < oldest->since_ms))
				oldest = c;
			n += is_logged_in(c);
		}
		if (n <= options->pool_size || oldest == NULL)
			return;
		bfi_connection_close(oldest);
	}
}

/* Such a login goes on after its calls have given up, so that later ones avoid a silent host. */
static bool
has_other_hosts(const BfiConnection *c)
{
	return !c->is_greeting && c->search.n_given > 1;
}

static void
check_connection(BfiConnection *c, int64_t now_ms)
{
	const bool is_late = now_ms - c->since_ms >= options->queue_timeout_s * 1000;

	if (bfi_connection_is_ready(c))
		bfi_db_pool_event(c);
	else if (c->state == BFI_STATE_CONNECTING)
		handle(c,
			   is_late && !has_other_hosts(c) ? BFI_EVENT_REFUSED : bfi_connection_check_host(c));
	else if (is_late && c->held != NULL)
	{
		bfi_reply_fail(c->call->reply, 503, "too many large answers wait for their clients");
		finish(c->call);
		bfi_connection_close(c);
	}
}

/* Begins a trial login for the call that has gone longest without an answer or a trial. */
static void
begin_trial(int64_t now_ms)
{
	BfiConnection *slowest = NULL;

	for (BfiConnection *c = slots; c < slots_end; c++)
		if (c->call != NULL && c->held == NULL &&
			(slowest == NULL || c->since_ms < slowest->since_ms))
			slowest = c;
	if (slowest == NULL || now_ms - slowest->since_ms < TRIAL_MS ||
		bf_host_count(&slowest->search.all) == 1)
		return;
	slowest->since_ms = now_ms;
	trial.host = slowest->search.at;
	handle(&trial.connection,
		   bfi_connection_open(&trial.connection, epoll_set, trial.host, &slowest->login));
}

static void
check_connections(int64_t now_ms)
{
	for (BfiConnection *c = slots; c < slots_end; c++)
		check_connection(c, now_ms);
	if (trial.connection.state != BFI_STATE_CLOSED)
		check_connection(&trial.connection, now_ms);
	else if (now_ms >= trial.next_ms)
		begin_trial(now_ms);
}

static void
fail_late_calls(int64_t now_ms)
{
	for (BfiCall **link = &waiting.first; *link != NULL;)
	{
		if (!is_stopped && (*link)->deadline_ms > now_ms)
		{
			link = &(*link)->next;
			continue;
		}
		bfi_reply_fail((*link)->reply, 503, "%s",
					   is_stopped ? "bifang_rest is stopping"
								  : "no connection to PostgreSQL became free in time");
		finish(remove_at(&waiting, link));
	}
}

void
bfi_db_pool_work(void)
{
	check_connections(bfi_clock_ms());
	do
	{
		const int64_t now_ms = bfi_clock_ms();

		has_changed = false;
		fail_late_calls(now_ms);
		retire_old_connections(now_ms);
		close_spare_connections(now_ms);
		start_calls(now_ms);
		while (finished.first != NULL)
		{
			BfiCall *call = remove_at(&finished, &finished.first);

			call->done(call->owner);
		}
	} while (has_changed);
}

void
bfi_db_pool_stop(void)
{
	is_stopped = true;
	bfi_connection_close(&trial.connection);
	for (BfiConnection *c = slots; c < slots_end; c++)
		on_broken(c);
	bfi_db_pool_work();
}
