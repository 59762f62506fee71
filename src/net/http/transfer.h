/*
 * net/http/transfer.h: HTTP exchanges that run in the background, many at once.
 *
 * A process has one pool of kept connections and one transfer thread, which runs libcurl's multi
 * interface while there are transfers and ends when there are none. Any thread may start a transfer
 * and wait for it. A transfer has its own memory, so its caller can drop it at any time without
 * waiting.
 *
 * A transfer is one attempt: call.h adds credentials, retries and redirects. It goes where its URL
 * says, or to the given proxy. No proxy or password is taken from the environment, certificates are
 * always verified, and the addresses of address.h are refused.
 */
#ifndef BF_NET_HTTP_TRANSFER_H
#define BF_NET_HTTP_TRANSFER_H

#include "net/http/message.h"

typedef struct BfHttpTransfer BfHttpTransfer;

/* Details of a transfer that failed without a response. */
typedef struct BfHttpFailure
{
	bool may_pass; /* the failure may be transient, so a retry may succeed */
	bool was_sent; /* the request was sent, so the server may have acted on it */
} BfHttpFailure;

/* Raises the number of connections towards n, as far as the host has file descriptors. Transfers
 * beyond that number wait in a queue. */
extern void bf_http_reserve_connections(const BfNetHost *net, int32_t n);

/* Queues a copy of the request for the transfer thread, and returns without waiting. */
extern BfStatus bf_http_transfer_start(const BfNetHost *net, const BfHttpRequest *request,
									   BfHttpTransfer **out, BfError *err) BF_MUST_CHECK;
/* Moves the transfer to the front of the queue, because a caller waits for it. */
extern void bf_http_transfer_prioritize(BfHttpTransfer *t);
extern bool bf_http_transfer_is_done(const BfHttpTransfer *t);
/* Returns the time since the transfer started or last received a byte; 0 while it is queued. */
extern int64_t bf_http_transfer_silence_us(const BfHttpTransfer *t);
/* Returns the response or error of a finished transfer. The response lives as long as the
 * transfer. */
extern BfStatus bf_http_transfer_result(const BfHttpTransfer *t, BfHttpResponse *out,
										BfHttpFailure *failure, BfError *err) BF_MUST_CHECK;
/* Releases the transfer, cancelling it if it still runs. `t` may be NULL. */
extern void bf_http_transfer_drop(BfHttpTransfer *t);
/* Releases the transfer but lets it run to its end, if the process lives that long, and ignores the
 * result. */
extern void bf_http_transfer_detach(BfHttpTransfer *t);

/* Returns a counter that increases whenever a transfer of this process ends. Read it before polling
 * any transfer, and pass it to bf_http_wait. */
extern uint64_t bf_http_transfers_ended(void);
/* Increments bf_http_transfers_ended, which wakes the threads in bf_http_wait. Call it after
 * collecting results that other threads wait for. */
extern void bf_http_wake_waiters(const BfNetHost *net);
/*
 * Waits until another transfer ends (bf_http_transfers_ended exceeds `seen`), but for at most a few
 * milliseconds.
 */
extern BfStatus bf_http_wait(const BfNetHost *net, uint64_t seen, BfError *err) BF_MUST_CHECK;

#endif
