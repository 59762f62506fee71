/*
 * rest/program/http.h: the clients' connections, on libmicrohttpd with an external event loop.
 */
#ifndef BF_REST_PROGRAM_HTTP_H
#define BF_REST_PROGRAM_HTTP_H

#include "base/arena.h"
#include "rest/program/options.h"

/* Starts the HTTP server, which takes over the listening socket. *poll_fd is readable when
 * bfi_clients_work has something to do. */
extern BfStatus bfi_clients_start(BfArena *a, const BfiOptions *options, int listen_fd,
								  int *poll_fd, BfError *err) BF_MUST_CHECK;

extern void bfi_clients_work(void);
/* Must bfi_clients_work be called again without waiting for the descriptor? */
extern bool bfi_clients_are_ready(void);
/* True if any request is still in progress. */
extern bool bfi_clients_are_busy(void);

/* Closes the listening socket. New requests on open connections get 503. */
extern void bfi_clients_refuse_new(void);
/* Stops the HTTP server. No request may still be waiting for PostgreSQL. */
extern void bfi_clients_stop(void);

#endif
