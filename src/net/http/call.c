/*
 * net/http/call.c: see call.h.
 */
#include "net/http/call.h"

#include "base/ascii.h"

#define ATTEMPT_BYTES_MAX ((size_t) 64 << 20)
#define FIRST_PAUSE_MS 100
#define PAUSE_MS_MAX 15000
#define RETRY_AFTER_S_MAX 60
#define RESENDS_MAX 8
#define REDIRECTS_MAX 5

static int64_t
now_us(const BfHttpCall *call)
{
	return call->net->host->now_us(call->net->host);
}

static void
strip_credentials(BfHttpRequest *r)
{
	BfHttpSettings *s = &r->settings;
	int32_t n = 0;

	s->user = s->password = s->token = s->cert_file = s->key_file = s->key_password = NULL;
	r->link_local = false;
	for (int32_t i = 0; i < r->n_headers; i++)
		if (bf_ascii_same(r->headers[i].name, "Content-Type") ||
			bf_ascii_same(r->headers[i].name, "If-Match"))
			r->headers[n++] = r->headers[i];
	r->n_headers = n;
}

static BfStatus
send_attempt(BfHttpCall *call, BfHttpTransfer **out, BfError *err)
{
	BfArena *a = bf_arena_new(call->net->host, "attempt", ATTEMPT_BYTES_MAX);
	BfHttpRequest attempt = call->request;
	BfStatus status = BF_OK;

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	if (call->location != NULL)
		attempt.url = call->location;
	if (call->location != NULL && !bf_http_url_same_origin(call->request.url, call->location))
		strip_credentials(&attempt);
	else if (call->authorize != NULL)
		status = call->authorize(call, a, &attempt, err);
	if (status == BF_OK)
		status = bf_http_transfer_start(call->net, &attempt, out, err);
	call->n_sent += status == BF_OK;
	bf_arena_free(a);
	return status;
}

static bool
may_follow(const BfHttpCall *call)
{
	const BfHttpResponse *r = &call->response;
	const char *method = bf_http_method(&call->request);
	bool reads = strcmp(method, "GET") == 0 || strcmp(method, "HEAD") == 0;
	BfHttpUrl to;

	return (r->status == 307 || r->status == 308 ||
			(reads && r->status >= 301 && r->status <= 303)) &&
		   r->location != NULL && call->n_redirects < REDIRECTS_MAX &&
		   bf_http_url_split(r->location, &to) &&
		   (to.tls || strncmp(call->request.url, "https:", 6) != 0);
}

static BfHttpVerdict
default_verdict(const BfHttpCall *call)
{
	int32_t status = call->response.status;

	if (may_follow(call) && bf_http_url_same_origin(call->request.url, call->response.location))
		return BF_HTTP_FOLLOW;
	return status == 0 || status == 408 || status == 429 || status == 500 ||
				   (status >= 502 && status <= 504)
			   ? BF_HTTP_RETRY
			   : BF_HTTP_FINAL;
}

/* Sessions that were turned away together do not come back together. */
static int64_t
pause_us(const BfHttpCall *call)
{
	int64_t after_s = call->response.retry_after_s;
	int64_t ms = FIRST_PAUSE_MS;
	uint32_t chance = 0;
	BfError ignored;

	for (int32_t i = 1; i < call->n_failed; i++)
		ms = ms * 2 < PAUSE_MS_MAX ? ms * 2 : PAUSE_MS_MAX;
	(void) call->net->host->random(call->net->host, &chance, sizeof chance, &ignored);
	after_s = after_s < 0 ? 0 : after_s < RETRY_AFTER_S_MAX ? after_s : RETRY_AFTER_S_MAX;
	return after_s * 1000000 + ms * 500 + chance % (ms * 500);
}

/* Prepares the next request, or tells that the verdict allows none. */
static bool
go_on(BfHttpCall *call, BfHttpVerdict verdict)
{
	bool follows = verdict == BF_HTTP_FOLLOW;

	if (verdict == BF_HTTP_FINAL || (follows && !may_follow(call)) ||
		(verdict == BF_HTTP_RETRY && ++call->n_failed >= call->attempts_max) ||
		(verdict == BF_HTTP_RESEND && ++call->n_resent > RESENDS_MAX))
		return false;
	call->resume_us = verdict == BF_HTTP_RETRY ? now_us(call) + pause_us(call) : 0;
	call->n_retried += !follows;
	call->n_redirects = follows ? call->n_redirects + 1 : 0;
	call->location = follows ? call->response.location : NULL;
	bf_http_transfer_drop(call->redirect);
	call->redirect = follows ? call->transfers[0] : NULL;
	if (!follows)
		bf_http_transfer_drop(call->transfers[0]);
	call->transfers[0] = NULL;
	call->response = (BfHttpResponse){0};
	call->has_twin = false;
	return true;
}

/* Of the first transfer, which is done. */
static BfStatus
take_result(BfHttpCall *call, BfError *err)
{
	BfHttpFailure failure;
	BfHttpVerdict verdict;
	BfError why;
	BfStatus status = bf_http_transfer_result(call->transfers[0], &call->response, &failure, &why);

	call->bytes_received += call->response.body.len;
	call->n_unknown += status != BF_OK ? failure.was_sent : call->response.status >= 500;
	if (status != BF_OK && call->transfers[1] != NULL)
	{
		bf_http_transfer_drop(call->transfers[0]);
		call->transfers[0] = call->transfers[1];
		call->transfers[1] = NULL;
		return BF_OK;
	}
	bf_http_transfer_drop(call->transfers[1]);
	call->transfers[1] = NULL;
	verdict = status == BF_OK || failure.may_pass ? default_verdict(call) : BF_HTTP_FINAL;
	if (call->judge != NULL && (status == BF_OK || failure.may_pass))
		BF_TRY(call->judge(call, &verdict, err));
	call->done = !go_on(call, verdict);
	if (!call->done || status == BF_OK)
		return BF_OK;
	*err = why;
	return status;
}

static BfStatus
step(BfHttpCall *call, BfError *err)
{
	BfHttpTransfer **t = call->transfers;

	if (t[1] != NULL && bf_http_transfer_is_done(t[1]) && !bf_http_transfer_is_done(t[0]))
	{
		BfHttpTransfer *slower = t[0];

		t[0] = t[1];
		t[1] = slower;
	}
	if (t[0] != NULL && bf_http_transfer_is_done(t[0]))
		BF_TRY(take_result(call, err));
	if (call->done)
		return BF_OK;
	if (t[0] == NULL)
	{
		/* A clock that was set back does not lengthen the pause. */
		int64_t left_us = call->resume_us - now_us(call);

		return left_us > 0 && left_us <= (int64_t) (RETRY_AFTER_S_MAX * 1000 + PAUSE_MS_MAX) * 1000
				   ? BF_OK
				   : send_attempt(call, &t[0], err);
	}
	if (call->repeat_ms == 0 || call->has_twin ||
		bf_http_transfer_silence_us(t[0]) < (int64_t) call->repeat_ms * 1000)
		return BF_OK;
	call->has_twin = true;
	call->n_retried++;
	BF_TRY(send_attempt(call, &t[1], err));
	bf_http_transfer_prioritize(t[1]);
	return BF_OK;
}

BfStatus
bf_http_call_step(BfHttpCall *call, BfError *err)
{
	BfStatus status = call->done ? BF_OK : step(call, err);

	call->done |= status != BF_OK;
	return status;
}

void
bf_http_call_prioritize(BfHttpCall *call)
{
	if (call->transfers[0] != NULL)
		bf_http_transfer_prioritize(call->transfers[0]);
}

BfStatus
bf_http_call_finish(BfHttpCall *call, BfError *err)
{
	for (;;)
	{
		uint64_t seen = bf_http_transfers_ended();

		BF_TRY(bf_http_call_step(call, err));
		if (call->done)
			return BF_OK;
		bf_http_call_prioritize(call);
		BF_TRY(bf_http_wait(call->net, seen, err));
	}
}

void
bf_http_call_end(BfHttpCall *call)
{
	bf_http_transfer_drop(call->transfers[0]);
	bf_http_transfer_drop(call->transfers[1]);
	bf_http_transfer_drop(call->redirect);
	call->transfers[0] = call->transfers[1] = call->redirect = NULL;
	call->location = NULL;
}

static void
drop_transfer(void *transfer)
{
	bf_http_transfer_drop(transfer);
}

BfStatus
bf_http_call(BfHttpCall *call, BfArena *a, BfError *err)
{
	BfStatus status = bf_http_call_finish(call, err);

	if (status == BF_OK && !bf_arena_on_cleanup(a, drop_transfer, call->transfers[0]))
		status = bf_arena_fail(a, 0, err);
	if (status == BF_OK)
		call->transfers[0] = NULL;
	else
	{
		call->n_unknown += !call->done && call->transfers[0] != NULL;
		call->response = (BfHttpResponse){0};
	}
	bf_http_call_end(call);
	return status;
}
