/*
 * pg/table/commit/driver/socket.h: a TCP connection for a client of the core.
 *
 * Every wait can be cancelled, and ends after the timeout. Looking up a host's name is done by the
 * C library and cannot be cancelled. Link-local addresses are refused, as for HTTP.
 */
#ifndef BIFANG_PG_TABLE_COMMIT_DRIVER_SOCKET_H
#define BIFANG_PG_TABLE_COMMIT_DRIVER_SOCKET_H

#include "postgres.h"

#include "catalogs/hive/connection.h"

/* Opens a TCP connection. The connection is closed with the arena. */
extern BfStatus bifang_socket_connect(BfArena *a, const char *host, const char *port,
									  int32 timeout_s, BfWire *out, BfError *err) BF_MUST_CHECK;

#endif
