/*
 * rest/program/connection.h: one connection to PostgreSQL, which never blocks.
 *
 *   CLOSED     -> CONNECTING   bfi_connection_open
 *   CONNECTING -> IDLE         bfi_connection_advance: BFI_EVENT_CONNECTED
 *   IDLE       -> RUNNING      bfi_connection_send
 *   IDLE       -> PROBING      bfi_connection_send, if the call must not meet a dead connection
 *   PROBING    -> RUNNING      bfi_connection_advance, when the probe has come back
 *   RUNNING    -> IDLE         bfi_connection_advance: BFI_EVENT_ANSWERED
 *   any        -> CLOSED       bfi_connection_close, which must follow the other events
 */
#ifndef BF_REST_PROGRAM_CONNECTION_H
#define BF_REST_PROGRAM_CONNECTION_H

#include "base/host_search.h"
#include "rest/program/call.h"

struct pg_conn;
struct pg_result;

typedef enum BfiConnectionState
{
	BFI_STATE_CLOSED,
	BFI_STATE_CONNECTING,
	BFI_STATE_IDLE,
	BFI_STATE_PROBING,
	BFI_STATE_RUNNING
} BfiConnectionState;

typedef enum BfiConnectionEvent
{
	BFI_EVENT_NONE,
	BFI_EVENT_CONNECTED,
	BFI_EVENT_REFUSED, /* see bfi_connection_refusal */
	BFI_EVENT_ANSWERED,
	BFI_EVENT_BROKEN /* in the state RUNNING, the server may have run the call */
} BfiConnectionEvent;

typedef struct BfiConnection
{
	BfiConnectionState state;
	int epoll_fd;
	struct pg_conn *pg; /* owned */
	BfApiLogin login;
	BfHostSearch search;	/* after the login, `at` is the connection's host */
	bool is_greeting;		/* the login has succeeded, and the server takes note of it */
	BfiCall *call;			/* borrowed */
	struct pg_result *held; /* owned: the first row of a large answer that waits for memory */
	int64_t since_ms;		/* when it was opened, became idle, or began a call or a wait */
	uint64_t opened;		/* an event of clock.h */

	/* These are the pool's. */
	bool is_new; /* no call has had the chance to take it */
	const BfiCall
		*claimed_by;		  /* the waiting call that counts on it, during one pass of the queue */
	bool is_obsolete;		  /* it is closed when it is idle */
	int64_t no_more_until_ms; /* the server has refused a further connection for this login */
} BfiConnection;

/* The socket joins the epoll set, with the connection's address as its data. The search begins at
 * `first_host`. BFI_ANY_HOST is the first of the list, or the one behind a host that was just
 * silent. */
#define BFI_ANY_HOST (-1)
extern BfiConnectionEvent
bfi_connection_open(BfiConnection *c, int epoll_fd, int32_t first_host, const BfApiLogin *login);
extern void bfi_connection_close(BfiConnection *c);

extern BfiConnectionEvent bfi_connection_send(BfiConnection *c, BfiCall *call);

/* For when the socket is ready, or bfi_connection_is_ready says so. */
extern BfiConnectionEvent bfi_connection_advance(BfiConnection *c);
/* Goes on to the next host if the present one has not accepted the login in time. */
extern BfiConnectionEvent bfi_connection_check_host(BfiConnection *c);
/* Can the connection have work that its socket does not announce? */
extern bool bfi_connection_is_ready(const BfiConnection *c);

/* What a client is told of a connection that was refused, or that is still being made. */
extern void bfi_connection_refusal(const BfiConnection *c, BfiReply *reply);
/* Does such a connection show that the server is up? */
extern bool bfi_connection_has_reached_server(const BfiConnection *c);

#endif
