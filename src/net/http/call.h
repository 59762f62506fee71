/*
 * net/http/call.h: a request with its credentials, retries and redirects.
 *
 *     BfHttpCall call = {.net = net, .request = {.method = "POST", .url = url, .body = json,
 *                        .settings = {.timeout_s = 30, .bytes_max = 1 << 20}}, .attempts_max = 5};
 *
 *     BF_TRY(bf_http_set_header(&call.request, "Content-Type", "application/json", err));
 *     BF_TRY(bf_http_call(&call, a, err));
 *     if (call.response.status == 200) ...
 *
 * A response with any HTTP status gives BF_OK. Network errors and the statuses 408, 429, 500, 502,
 * 503 and 504 are retried after a pause that doubles from 100 ms to 15 s, with jitter, or after
 * Retry-After. When the attempts are used up, the last answer or error is the result.
 *
 * 307 and 308 are followed, and for GET and HEAD also 301, 302 and 303, but never from https to
 * http. Another origin is followed only if `judge` says so, and gets no credentials: `authorize` is
 * not called, and the request has no login, token or client certificate, and no header but
 * Content-Type and If-Match.
 *
 * A call belongs to one thread at a time, and its callbacks run there. To run many calls at once,
 * step each of them and use bf_http_wait between rounds.
 */
#ifndef BF_NET_HTTP_CALL_H
#define BF_NET_HTTP_CALL_H

#include "net/http/transfer.h"

typedef struct BfHttpCall BfHttpCall;

/* The next action after an attempt has ended. */
typedef enum BfHttpVerdict
{
	BF_HTTP_FINAL,	/* accept the response or error as the result */
	BF_HTTP_RETRY,	/* try again after a pause */
	BF_HTTP_RESEND, /* send a corrected request at once; does not count as an attempt */
	BF_HTTP_FOLLOW	/* follow the redirect; the default within the same origin */
} BfHttpVerdict;

/* An HTTP request across its retries and redirects. The caller zeroes the struct and sets the
 * members from `net` to `arg`. */
struct BfHttpCall
{
	const BfNetHost *net;
	BfHttpRequest request;
	int32_t attempts_max; /* maximum number of attempts; 0 means 1 */
	/* Send a duplicate (hedged) request after this long without a byte; 0 = never. */
	int32_t repeat_ms;
	/* Adds credentials to a copy of the request, before each attempt. May be NULL. */
	BfStatus (*authorize)(BfHttpCall *call, BfArena *a, BfHttpRequest *attempt, BfError *err);
	/* May override the decision whether to retry after call->response, whose status is 0 after a
	 * network error, and may change call->request for the next attempt. May be NULL. */
	BfStatus (*judge)(BfHttpCall *call, BfHttpVerdict *verdict, BfError *err);
	void *arg;

	bool done;
	BfHttpResponse response; /* the last response; valid until bf_http_call_end */
	int32_t n_sent;			 /* requests sent, including redirects and hedged requests */
	int32_t n_retried;		 /* retries, resends and hedged requests among n_sent */
	int32_t n_unknown;		 /* attempts that the server may have acted on without saying so */
	int64_t bytes_received;

	/* Only call.c writes the remaining members. */
	BfHttpTransfer *transfers[2];
	BfHttpTransfer *redirect; /* the transfer whose Location header is being followed */
	const char *location;
	int32_t n_failed;
	int32_t n_resent;
	int32_t n_redirects;
	bool has_twin; /* a hedged request was sent for this attempt */
	int64_t resume_us;
};

/* Runs the call to its end. The response lives as long as the arena; the call need not. */
extern BfStatus bf_http_call(BfHttpCall *call, BfArena *a, BfError *err) BF_MUST_CHECK;

/* Starts or advances the call, without waiting. Sets call->done when the call ends or fails. */
extern BfStatus bf_http_call_step(BfHttpCall *call, BfError *err) BF_MUST_CHECK;
/* Moves the call ahead of the queued requests that nobody waits for yet. */
extern void bf_http_call_prioritize(BfHttpCall *call);
/* Runs the call, blocking until it is done. */
extern BfStatus bf_http_call_finish(BfHttpCall *call, BfError *err) BF_MUST_CHECK;
/* Cancels the call and frees the response. It may be called at any time, and more than once. */
extern void bf_http_call_end(BfHttpCall *call);

#endif
