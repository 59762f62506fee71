/*
 * rest/program/exchange.h: handles one HTTP request, from its headers to its reply.
 *
 * The caller makes three steps: bfi_exchange_begin with the head, bfi_exchange_add for each piece
 * of the body, and bfi_exchange_run. After the first and the last step the request may be waiting;
 * then `wake` is called when it waits no more. Once the reply has a status, the remaining steps do
 * nothing, so the body of a refused request is not kept.
 */
#ifndef BF_REST_PROGRAM_EXCHANGE_H
#define BF_REST_PROGRAM_EXCHANGE_H

#include "rest/program/flush.h"
#include "rest/program/options.h"
#include "rest/protocol/nesting.h"

#define BFI_BODY_BYTES_MAX ((size_t) 8 << 20)
/* Size limit for the body of a token request. It is small because that body is buffered before any
 * login is checked. */
#define BFI_FORM_BYTES_MAX ((size_t) 16 * 1024)

typedef struct BfiExchange
{
	BfArena *arena; /* holds this struct; owned */
	const BfiOptions *options;
	BfApiHead head; /* the request line and headers; borrowed, except for head.target */
	uint64_t arrived;
	int64_t arrived_ms;
	BfApiRequest request;
	BfApiLogin login;				/* the client's login; the role is "" until it is known */
	const BfApiLogin *second_login; /* the other reading of a token request's login, or NULL */
	BfBuffer body;
	BfApiNesting nesting;
	BfiCall call;
	BfiFlushWaiter waiter;
	BfiReply reply;
	/* Why the reply has the last flushed state instead of the latest commits, or NULL. */
	const char *why_stale;
	bool is_waiting;
	void (*wake)(void *owner);
	void *owner;
} BfiExchange;

/* Creates the state of a request. Returns NULL if there is no memory. The caller sets `wake`,
 * `owner` and the rest of `head`. */
extern BfiExchange *bfi_exchange_new(const BfiOptions *options, const char *target);
/* Frees the request's state. x->is_waiting must be false. */
extern void bfi_exchange_free(BfiExchange *x);

extern void bfi_exchange_begin(BfiExchange *x, bool has_body);
extern void bfi_exchange_add(BfiExchange *x, BfView piece);
extern void bfi_exchange_run(BfiExchange *x);

#endif
