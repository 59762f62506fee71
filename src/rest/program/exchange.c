/* rest/program/exchange.c: see exchange.h. */
#include "rest/program/exchange.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/map.h"
#include "base/text.h"
#include "rest/program/clock.h"
#include "rest/program/memory.h"
#include "rest/program/pool.h"
#include "rest/program/seal.h"
#include "rest/protocol/config.h"
#include "rest/protocol/errors.h"
#include "rest/protocol/url.h"

#define REQUEST_BYTES_MAX ((size_t) 2 << 20)
/* The server's answer to a fresh load of a table that needs a flush. */
#define TOO_EARLY 425

static const BfApiLogin no_login = {.role = "bifang_rest_health"};

BfiExchange *
bfi_exchange_new(const BfiOptions *options, const char *target)
{
	BfArena *a = bf_arena_new(bfi_memory(BFI_MEMORY_OTHER), "request", REQUEST_BYTES_MAX);
	BfiExchange *x = a != NULL ? bf_arena_alloc(a, sizeof *x) : NULL;
	const char *copy = x != NULL ? bf_arena_strdup(a, target) : NULL;

	if (copy == NULL)
	{
		bf_arena_free(a);
		return NULL;
	}
	*x = (BfiExchange){
		.arena = a, .options = options, .head.target = copy, .arrived_ms = bfi_clock_ms()};
	bf_buffer_init(&x->body, bfi_memory(BFI_MEMORY_BODIES), BFI_BODY_BYTES_MAX);
	bfi_reply_init(&x->reply);
	return x;
}

void
bfi_exchange_free(BfiExchange *x)
{
	BF_ASSERT(!x->is_waiting);
	bf_buffer_free(&x->body);
	bfi_reply_clear(&x->reply);
	explicit_bzero(&x->login, sizeof x->login);
	bf_arena_free(x->arena);
}

static void
wake(void *owner)
{
	BfiExchange *x = owner;

	x->is_waiting = false;
	x->wake(x->owner);
}

static void
submit(BfiExchange *x, BfiCallKind kind, const char *operation, const char *parameters,
	   void (*done)(void *owner))
{
	x->call = (BfiCall){.kind = kind,
						.login = kind == BFI_CALL_PING ? &no_login : &x->login,
						.warehouse = x->request.warehouse,
						.operation = operation,
						.parameters = parameters,
						.table_key = x->request.table_key,
						.is_commit = x->request.route->kind == BF_API_COMMIT,
						.reply = &x->reply,
						.done = done,
						.owner = x};
	if (kind == BFI_CALL_CHANGE)
		x->call.body = (BfView){x->body.data, (uint32_t) x->body.len};
	x->is_waiting = true;
	bfi_db_pool_submit(&x->call);
}

/* Calls the route's own operation. `more` has further members of the parameters. */
static BfStatus
submit_operation(BfiExchange *x, BfiCallKind kind, const char *more, void (*done)(void *owner),
				 BfError *err)
{
	const char *parameters;

	if (x->request.members[0] == '\0' && more[0] == ',')
		more++;
	BF_TRY_PTR(x->arena, parameters, bf_arena_printf(x->arena, "{%s%s}", x->request.members, more),
			   err);
	submit(x, kind, x->request.route->operation, parameters, done);
	return BF_OK;
}

static BfStatus
check_queue(const BfApiLogin *login, BfError *err)
{
	if (bfi_db_pool_is_full(login))
		BF_FAIL(err, BF_ERR_NOMEM, "too many requests wait for a connection to PostgreSQL");
	return BF_OK;
}

static BfStatus
accept_credentials(BfiExchange *x, const BfApiCredentials *credentials, BfError *err)
{
	if (credentials->token != NULL)
		return bfi_seal_open(x->arena, credentials->token, &x->login, err);
	x->login = credentials->login;
	return BF_OK;
}

static void
on_login_checked(void *owner)
{
	BfiExchange *x = owner;

	if (x->reply.status == 204)
		bfi_reply_clear(&x->reply);
	wake(x);
}

static BfStatus
begin(BfiExchange *x, bool has_body, BfError *err)
{
	BfApiCredentials credentials;

	BF_TRY(bf_api_route(x->arena, &x->head, &x->request, err));
	if (x->request.route == NULL && x->request.allow[0] != '\0')
		bfi_reply_fail(&x->reply, 405, "this path takes only %s", x->request.allow);
	else if (x->request.route == NULL)
		bfi_reply_fail(&x->reply, 404,
					   "this catalog has no such route; its paths begin with one /v1, which most "
					   "clients add to the URI");
	if (x->request.route == NULL || x->request.route->kind == BF_API_HEALTH ||
		x->request.route->kind == BF_API_TOKEN)
		return BF_OK;
	BF_TRY(bf_api_authorization(x->arena, x->head.authorization, &credentials, err));
	BF_TRY(accept_credentials(x, &credentials, err));
	if (has_body && !bfi_db_pool_knows(&x->login))
	{
		BF_TRY(check_queue(&x->login, err));
		submit(x, BFI_CALL_LOGIN, NULL, NULL, on_login_checked);
	}
	return BF_OK;
}

void
bfi_exchange_begin(BfiExchange *x, bool has_body)
{
	BfError err = {0};

	x->arrived = bfi_clock_event();
	if (strlen(x->head.target) > BF_API_TARGET_BYTES_MAX)
		bfi_reply_fail(&x->reply, 414, "the URL is longer than %d bytes", BF_API_TARGET_BYTES_MAX);
	else if (begin(x, has_body, &err) != BF_OK)
		bfi_reply_error(&x->reply, &err);
}

void
bfi_exchange_add(BfiExchange *x, BfView piece)
{
	BfError ignored = {0};
	BfApiKind kind;

	if (x->reply.status != 0)
		return;
	kind = x->request.route->kind;
	if (kind != BF_API_TOKEN && kind != BF_API_CHANGE && kind != BF_API_COMMIT)
		return;
	if (kind == BF_API_TOKEN)
		x->body.host = bfi_memory(BFI_MEMORY_OTHER);
	if (kind != BF_API_TOKEN && !bf_api_nesting_add(&x->nesting, piece))
		bfi_reply_fail(&x->reply, 400, "the body is nested more than %d levels deep",
					   BF_API_NESTING_MAX);
	else if (bf_buffer_append(&x->body, piece.ptr, piece.len, &ignored) != BF_OK)
		bfi_reply_fail(&x->reply, 503, "too many large requests are in progress");
	if (x->reply.status != 0)
		bf_buffer_free(&x->body);
}

/* --- Health and configuration --- */

static void
on_pinged(void *owner)
{
	BfiExchange *x = owner;
	BfError err = {0};

	if (x->reply.status == 204)
	{
		x->reply.status = 200;
		if (bf_text_put(&x->reply.body, "{\"status\":\"ok\"}", &err) != BF_OK)
			bfi_reply_error(&x->reply, &err);
	}
	wake(x);
}

static void
on_config(void *owner)
{
	BfiExchange *x = owner;
	const BfView from_server = bfi_reply_body(&x->reply);
	BfError err = {0};

	if (x->reply.status == 200)
	{
		BfBuffer old = x->reply.body;

		bf_buffer_init(&x->reply.body, old.host, old.bytes_max);
		if (bf_api_config(x->arena, from_server, &x->reply.body, &err) != BF_OK)
			bfi_reply_error(&x->reply, &err);
		bf_buffer_free(&old);
	}
	wake(x);
}

/* --- Tokens --- */

static void
use_oauth_error(BfiReply *reply, const char *code)
{
	BfError ignored = {0};

	reply->body.len = 0;
	if (bf_api_oauth_error(&reply->body, code, reply->message, &ignored) != BF_OK)
		reply->body.len = 0;
}

static BfStatus
write_token(BfiExchange *x, BfError *err)
{
	const char *token;

	BF_TRY(bfi_seal_login(x->arena, &x->login, x->options->token_lifetime_s, &token, err));
	bfi_reply_clear(&x->reply);
	x->reply.status = 200;
	return bf_buffer_printf(
		&x->reply.body, err,
		"{\"access_token\":\"%s\",\"token_type\":\"bearer\",\"expires_in\":%d,"
		"\"issued_token_type\":\"urn:ietf:params:oauth:token-type:access_token\"}",
		token, x->options->token_lifetime_s);
}

static void on_token_login(void *owner);

/* A pooled connection would not show that PostgreSQL refuses the login by now. */
static void
log_in_afresh(BfiExchange *x)
{
	bfi_db_pool_retire(&x->login);
	submit(x, BFI_CALL_READ, "checkLogin", "{}", on_token_login);
}

static void
on_token_login(void *owner)
{
	BfiExchange *x = owner;
	BfError err = {0};

	if (x->reply.status == 401 && x->second_login != NULL)
	{
		x->login = *x->second_login;
		x->second_login = NULL;
		bfi_reply_clear(&x->reply);
		log_in_afresh(x);
		return;
	}
	if (x->reply.status == 401 || (x->reply.status == 403 && x->call.login_failed))
	{
		x->reply.status = 401;
		use_oauth_error(&x->reply, "invalid_client");
	}
	else if (x->reply.status < 500 && write_token(x, &err) != BF_OK)
		bfi_reply_error(&x->reply, &err);
	wake(x);
}

static BfStatus
request_token(BfiExchange *x, BfError *err)
{
	const BfView form =
		x->body.len > 0 ? (BfView){x->body.data, (uint32_t) x->body.len} : x->request.query;
	BfApiCredentials credentials;

	BF_TRY(bf_api_token_request(x->arena, x->head.authorization, form, &credentials, err));
	BF_TRY(accept_credentials(x, &credentials, err));
	BF_TRY(check_queue(&x->login, err));
	x->second_login = credentials.decoded;
	log_in_afresh(x);
	return BF_OK;
}

static void
refuse_token(BfiReply *reply, const BfError *err)
{
	bfi_reply_error(reply, err);
	if (reply->status == 401)
		use_oauth_error(reply, "invalid_client");
	else if (reply->status == 400)
		use_oauth_error(reply, err->code == BF_ERR_UNSUPPORTED ? "unsupported_grant_type"
															   : "invalid_request");
}

/* --- Fresh loads --- */

static void on_loaded(void *owner);

/* A client's clock may be so much behind. */
#define CLIENT_CLOCK_MS 500

/* DuckDB ignores a snapshot that is younger than its transaction, as the flush of its own load is.
 * So the server dates its snapshots back (iceberg/serve/backdate.h). */
static bool
is_duckdb(const BfiExchange *x)
{
	return x->head.user_agent != NULL &&
		   strncasecmp(x->head.user_agent, "duckdb", strlen("duckdb")) == 0;
}

static BfStatus
submit_load(BfiExchange *x, const char *more, BfError *err)
{
	if (is_duckdb(x))
		BF_TRY_PTR(x->arena, more,
				   bf_arena_printf(x->arena, "%s,\"clientAgeMs\":%lld", more,
								   (long long) (bfi_clock_ms() - x->arrived_ms + CLIENT_CLOCK_MS)),
				   err);
	return submit_operation(x, BFI_CALL_READ, more, on_loaded, err);
}

static BfStatus
begin_load(BfiExchange *x, BfError *err)
{
	return submit_load(x, ",\"fresh\":true", err);
}

static BfStatus
load_flushed_state(BfiExchange *x, BfError *err)
{
	const char *more = ",\"fresh\":false";

	if (x->reply.status == 204)
		BF_TRY_PTR(x->arena, more,
				   bf_arena_printf(x->arena, "%s,\"flushed\":%lld", more,
								   strtoll(x->reply.etag, NULL, 10)),
				   err);
	else
		BF_TRY_PTR(x->arena, x->why_stale, bf_arena_printf(x->arena, "stale: %s", x->reply.message),
				   err);
	/* If the name has gone to another table, only a later flush will do. */
	x->arrived = bfi_clock_event();
	return submit_load(x, more, err);
}

static void
on_flushed(void *owner)
{
	BfiExchange *x = owner;
	const int32_t status = x->reply.status;
	const bool is_final = status == 401 || status == 404;
	char reason[sizeof x->reply.message];
	BfError err = {0};

	if (status == 204 || (x->options->allow_stale && !is_final))
	{
		if (load_flushed_state(x, &err) == BF_OK)
			return;
		bfi_reply_error(&x->reply, &err);
	}
	else if (!is_final && status != 403)
	{
		memcpy(reason, x->reply.message, sizeof reason);
		bfi_reply_fail(&x->reply, 503, "could not flush the table's latest commits: %s", reason);
	}
	wake(x);
}

static void
on_loaded(void *owner)
{
	BfiExchange *x = owner;

	if (x->reply.status != TOO_EARLY)
	{
		wake(x);
		return;
	}
	x->waiter = (BfiFlushWaiter){.request = &x->request,
								 .login = &x->login,
								 .arrived = x->arrived,
								 .timeout_s = x->options->flush_timeout_s,
								 .deadline_ms = x->waiter.deadline_ms != 0
													? x->waiter.deadline_ms
													: bfi_clock_after(x->options->flush_timeout_s),
								 .reply = &x->reply,
								 .done = on_flushed,
								 .owner = x};
	bfi_flush_wait(&x->waiter);
}

static BfStatus
run(BfiExchange *x, BfError *err)
{
	const BfApiKind kind = x->request.route->kind;

	BF_TRY(check_queue(kind == BF_API_HEALTH ? &no_login : &x->login, err));
	if (kind == BF_API_HEALTH)
		submit(x, BFI_CALL_PING, NULL, NULL, on_pinged);
	else if (kind == BF_API_METRICS)
		submit(x, BFI_CALL_LOGIN, NULL, NULL, wake);
	else if (kind == BF_API_CONFIG)
		return submit_operation(x, BFI_CALL_READ, "", on_config, err);
	else if (kind == BF_API_LOAD)
		return begin_load(x, err);
	else
		return submit_operation(x, kind == BF_API_READ ? BFI_CALL_READ : BFI_CALL_CHANGE,
								is_duckdb(x) ? ",\"bareSchemas\":true" : "", wake, err);
	return BF_OK;
}

void
bfi_exchange_run(BfiExchange *x)
{
	BfError err = {0};

	if (x->reply.status != 0)
		return;
	if (x->request.route->kind == BF_API_TOKEN)
	{
		if (request_token(x, &err) != BF_OK)
			refuse_token(&x->reply, &err);
	}
	else if (run(x, &err) != BF_OK)
		bfi_reply_error(&x->reply, &err);
}
