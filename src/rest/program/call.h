/*
 * rest/program/call.h: one piece of work for a connection to PostgreSQL.
 */
#ifndef BF_REST_PROGRAM_CALL_H
#define BF_REST_PROGRAM_CALL_H

#include "rest/program/reply.h"
#include "rest/protocol/login.h"

typedef enum BfiCallKind
{
	BFI_CALL_PING,	/* tests whether PostgreSQL accepts connections; replies 204 or 503 */
	BFI_CALL_LOGIN, /* tests a login; replies 204 once the pool has a connection with it */
	/* The other kinds call bifang.rest_request or bifang.rest_flush. */
	BFI_CALL_READ,
	BFI_CALL_FLUSH,
	BFI_CALL_CHANGE /* a write; resent only if the first attempt has certainly failed */
} BfiCallKind;

/* One request for the connection pool to run in PostgreSQL. All pointers are borrowed until `done`
 * is called. */
typedef struct BfiCall
{
	BfiCallKind kind;
	const BfApiLogin *login;
	const char *warehouse; /* the foreign server that the request names, or NULL */
	const char *operation;
	const char *parameters;
	BfView body;
	const char *table_key; /* identifies the request's table; NULL if it names none */
	bool is_commit;
	BfiReply *reply;
	void (*done)(void *owner);
	void *owner;

	/* The connection pool sets the remaining members. */
	uint64_t submitted; /* event sequence number from when the call was submitted */
	uint64_t sent;		/* event sequence number from when the call was sent; 0 = not sent */
	int64_t deadline_ms;
	bool login_failed;
	bool lost_once; /* a connection broke after the call was sent on it */
	bool logged_in_again;
	struct BfiCall *next;
} BfiCall;

#endif
