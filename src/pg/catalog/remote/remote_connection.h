/*
 * pg/catalog/remote/remote_connection.h: connections to the databases that hold other catalogs.
 *
 * One per server, user and what their options are now; it ends with the transaction, one in the
 * middle of an exchange when an error or a cancel broke in with the subtransaction, a failed one at
 * once. What invariants hold is said in remote.h.
 *
 * A transaction over there has a connection to itself, and is known by a number: should the
 * connection end, nothing dangles, and who asks on is told that its snapshot is gone.
 */
#ifndef BIFANG_PG_CATALOG_REMOTE_CONNECTION_H
#define BIFANG_PG_CATALOG_REMOTE_CONNECTION_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "lib/ilist.h"

#include "base/bytes.h"
#include "pg/catalog/option/options.h"

#define BIFANG_REMOTE_PARAMS_MAX 18
#define BIFANG_REMOTE_ANSWER_MAX (64 << 20) /* bytes; some 300,000 tables of a namespace */

/* Of a row with the largest batch. */
#define BIFANG_REMOTE_BATCHES_MAX (512 << 20)

typedef struct BifangRemoteParams
{
	Oid serverid;
	Oid userid;
	const char *server; /* name of the foreign server */
	const char *what;	/* stands before it in messages */
	const char *host;
	const char *port;
	const char *dbname;
	const char *schema; /* NULL = the login's search_path */
	int timeout;		/* seconds */
	BifangLoginOptions login;
	const char *keywords[BIFANG_REMOTE_PARAMS_MAX + 1]; /* for libpq, NULL at the end */
	const char *values[BIFANG_REMOTE_PARAMS_MAX + 1];
	int n;
	uint64 hash; /* of all of it */
} BifangRemoteParams;

typedef struct BifangRemote
{
	dlist_node node;
	Oid serverid;
	Oid userid;
	uint64 hash;
	uint64 transaction; /* that is open there; 0 = none */
	bool ending;		/* a ROLLBACK is on its way */
	struct pg_conn *conn;
	struct pg_result *result; /* the last answer; owned */
	bool busy;			  /* an error or a cancel broke in when this is still set at the next use */
	int64 longest_notice; /* bytes */
} BifangRemote;

/* Raises when there is no user mapping, it names no user, or a password is needed and not there. */
extern void bifang_remote_params(const BifangOptions *o, BifangRemoteParams *p);
/* Does nothing for a NULL value. */
extern void bifang_remote_add_param(BifangRemoteParams *p, const char *keyword, const char *value);
/* Text of the other side as the client may get it: valid, and without the password. */
extern char *bifang_remote_clean_text(const BifangRemoteParams *p, const char *text);
/* A connection that belongs to the caller, who ends it with PQfinish() and ReleaseExternalFD(). */
extern struct pg_conn *bifang_remote_connect(const BifangRemoteParams *p);

typedef enum BifangRemoteInput
{
	BIFANG_INPUT_READ,
	BIFANG_INPUT_NONE, /* by the deadline */
	BIFANG_INPUT_LOST
} BifangRemoteInput;

/* The one way to wait for another server: sends what libpq has buffered, and reads what arrives.
 * It serves interrupts. */
extern BifangRemoteInput
bifang_remote_await(struct pg_conn *conn, TimestampTz deadline, uint32 wait_event);
/* Of an error result; that of a connection failure if it has none. */
extern int bifang_remote_sqlstate(const struct pg_result *result);

/* Asks, over the transaction's connection or a new one. The answer is r->result until the next; one
 * that is longer than the maximum raises when it is. The limit is looked at by rows; a single
 * message has only the limit of libpq, so the question bounds what it asks for in each. */
extern BifangRemote *
bifang_remote_ask(const BifangRemoteParams *p, const char *sql, int n, const char *const *args);

/* A transaction that reads one snapshot, the exported one unless that is NULL, and ends with cxt.
 */
extern uint64
bifang_remote_begin(const BifangRemoteParams *p, MemoryContext cxt, const char *exported);
/* Asks in it, for an answer in binary whose first row may have any record batch. */
extern BifangRemote *bifang_remote_fetch(const BifangRemoteParams *p, uint64 transaction,
										 const char *sql, int n, const char *const *args);

/* How many rows the answer has; -1 where it has not so many columns. */
extern int bifang_remote_rows(const BifangRemote *r, int columns);
/* A value as it came, until the next answer; no pointer for NULL. */
extern BfView bifang_remote_bytes(const BifangRemote *r, int row, int column);
/* A value of the answer, palloc'd and valid in this database's encoding; NULL for NULL. */
extern char *bifang_remote_value(const BifangRemote *r, int row, int column);

/* At the end of a transaction: closes all connections. */
extern void bifang_remotes_close(void);
/* After the rollback of a subtransaction: closes those that were in an exchange. */
extern void bifang_remotes_close_busy(void);

#endif
