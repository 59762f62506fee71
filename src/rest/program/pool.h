/*
 * rest/program/pool.h: the connections to PostgreSQL, and the queue of calls that wait for one.
 *
 * A call runs on a connection with its own role and password. The rules are in ../README.md.
 */
#ifndef BF_REST_PROGRAM_POOL_H
#define BF_REST_PROGRAM_POOL_H

#include "rest/program/call.h"
#include "rest/program/options.h"

/* Initializes the connection pool. Its sockets join the epoll set, with non-NULL event data. */
extern BfStatus
bfi_db_pool_start(BfArena *a, const BfiOptions *options, int epoll_fd, BfError *err) BF_MUST_CHECK;

/* Should a new request with this login be refused, because too many calls wait? */
extern bool bfi_db_pool_is_full(const BfApiLogin *login);
/* Has PostgreSQL accepted this login for a connection that is still open? */
extern bool bfi_db_pool_knows(const BfApiLogin *login);
/* Closes the connections of this login once they are idle, so that its next call logs in anew. */
extern void bfi_db_pool_retire(const BfApiLogin *login);

/* Queues a call. The call's `done` is called once, by a later bfi_db_pool_work, when its reply has
 * a status. */
extern void bfi_db_pool_submit(BfiCall *call);

/* Handles an epoll event on a socket of the pool. `data` is the event's data pointer. */
extern void bfi_db_pool_event(void *data);
/* Enforces timeouts, starts waiting calls, and runs the `done` callbacks of finished calls. */
extern void bfi_db_pool_work(void);

/* Closes all connections. All pending and future calls fail. */
extern void bfi_db_pool_stop(void);

#endif
