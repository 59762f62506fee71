/*
 * rest/program/flush.h: lets concurrent loadTable requests share one flush of their table.
 *
 * A load must see every transaction that committed before the request arrived. So it needs a flush
 * that was sent after that moment. A table has at most one flush at a time, with the login of one
 * waiting load. Loads that arrive while it runs share the next one.
 */
#ifndef BF_REST_PROGRAM_FLUSH_H
#define BF_REST_PROGRAM_FLUSH_H

#include "rest/program/call.h"
#include "rest/protocol/routes.h"

/* A loadTable request that waits for a flush of its table. All pointers are borrowed until `done`
 * is called. */
typedef struct BfiFlushWaiter
{
	const BfApiRequest *request;
	const BfApiLogin *login;
	uint64_t arrived; /* event sequence number from when the request arrived */
	int32_t timeout_s;
	int64_t deadline_ms;
	/* Receives 204 with the table's id as its ETag, or the error of a failed flush or a timed-out
	 * wait. */
	BfiReply *reply;
	void (*done)(void *owner);
	void *owner;
	struct BfiFlushWaiter *next;
} BfiFlushWaiter;

/* Registers a request to wait for a flush of its table. `done` is called once, possibly before this
 * function returns. */
extern void bfi_flush_wait(BfiFlushWaiter *waiter);

/* Times out the waiters that are past their deadline. The flush itself continues. */
extern void bfi_flush_work(void);

#endif
