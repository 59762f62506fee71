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
	BFI_EVENT_REFUSED, /* connecting failed; bfi_connection_refusal gives the reason */
	BFI_EVENT_ANSWERED,
	/* The connection was lost; if it was RUNNING, the server may have run the call. */
	BFI_EVENT_BROKEN
} BfiConnectionEvent;

typedef struct BfiConnection
{
	BfiConnectionState state;
	int epoll_fd;
	struct pg_conn *pg; /* the libpq connection; owned */
	BfApiLogin login;
	/* Progress through the host list; after login, search.at is the connected host. */
	BfHostSearch search;
	bool is_greeting; /* logged in, and waiting for the initial checkLogin query */
	BfiCall *call;	  /* the call that is running; borrowed */
	/* The first row of a large result, held until memory is available; owned. */
	struct pg_result *held;
	/* When the connection was opened, became idle, or began a call or a wait. */
	int64_t since_ms;
	uint64_t opened; /* event sequence number from when the connection was opened */

	/* The connection pool maintains the remaining members. */
	bool is_new; /* no waiting call has had a chance to use the connection yet */
	/* The waiting call that has reserved this connection, during one pass over the queue. */
	const BfiCall *claimed_by;
	int64_t expires_ms; /* when the login must be checked again, by a new connection */
	bool is_obsolete;	/* close the connection as soon as it is idle */
	/* Until this time, open no more connections for this login, because the server refused the last
	 * attempt. */
	int64_t no_more_until_ms;
} BfiConnection;

/* A value for `first_host`: start at the first host of the list, but if a host has recently timed
 * out, at the host that follows it. */
#define BFI_ANY_HOST (-1)
/* Starts to connect, trying the hosts from index `first_host` on. The socket joins the epoll set,
 * with `c` as its data. */
extern BfiConnectionEvent
bfi_connection_open(BfiConnection *c, int epoll_fd, int32_t first_host, const BfApiLogin *login);
extern void bfi_connection_close(BfiConnection *c);

extern BfiConnectionEvent bfi_connection_send(BfiConnection *c, BfiCall *call);

/* Continues the login or the running call. Call it when the socket is ready or
 * bfi_connection_is_ready is true. */
extern BfiConnectionEvent bfi_connection_advance(BfiConnection *c);
/* Goes on to the next host if the present one has not accepted the login in time. */
extern BfiConnectionEvent bfi_connection_check_host(BfiConnection *c);
/* True if bfi_connection_advance may make progress even without an event on the socket. */
extern bool bfi_connection_is_ready(const BfiConnection *c);

/* Sets the client's error reply for a connection attempt that failed or has not finished. */
extern void bfi_connection_refusal(const BfiConnection *c, BfiReply *reply);
/* True if a connection attempt, even a failed or unfinished attempt, shows that PostgreSQL is
 * up. */
extern bool bfi_connection_has_reached_server(const BfiConnection *c);

#endif
