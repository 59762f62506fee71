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

/* What is known of a transfer that got no answer. */
typedef struct BfHttpFailure
{
	bool may_pass; /* another attempt may succeed */
	bool was_sent; /* the server may have acted on it */
} BfHttpFailure;

/* Raises the number of connections towards n, as far as the host has file descriptors. Transfers
 * beyond that number wait in a queue. */
extern void bf_http_reserve_connections(const BfNetHost *net, int32_t n);

/* Copies the request. */
extern BfStatus bf_http_transfer_start(const BfNetHost *net, const BfHttpRequest *request,
									   BfHttpTransfer **out, BfError *err) BF_MUST_CHECK;
/* Moves it to the front of the queue, because somebody waits for it. */
extern void bf_http_transfer_hurry(BfHttpTransfer *t);
extern bool bf_http_transfer_is_done(const BfHttpTransfer *t);
/* For how long nothing has arrived; 0 while it is queued. */
extern int64_t bf_http_transfer_silence_us(const BfHttpTransfer *t);
/* Of one that is done. The response lives as long as the transfer. */
extern BfStatus bf_http_transfer_result(const BfHttpTransfer *t, BfHttpResponse *out,
										BfHttpFailure *failure, BfError *err) BF_MUST_CHECK;
/* Stops it if it still runs. NULL is allowed. */
extern void bf_http_transfer_drop(BfHttpTransfer *t);
/* Lets it run to its end, if the process lives that long, and ignores the result. */
extern void bf_http_transfer_detach(BfHttpTransfer *t);

/* Counts the transfers of the process that have ended. Read it before looking at any. */
extern uint64_t bf_http_transfers_ended(void);
/* Raises that count, for a thread that has taken results which others wait for. */
extern void bf_http_wake_waiters(const BfNetHost *net);
/* Waits until that count is beyond `seen`, but no more than some milliseconds. */
extern BfStatus bf_http_wait(const BfNetHost *net, uint64_t seen, BfError *err) BF_MUST_CHECK;

#endif
