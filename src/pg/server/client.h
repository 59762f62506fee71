/*
 * pg/server/client.h: reads the data that a client sends for a COPY FROM STDIN.
 */
#ifndef BIFANG_PG_SERVER_CLIENT_H
#define BIFANG_PG_SERVER_CLIENT_H

#include "postgres.h"

#include "lib/stringinfo.h"

/* The type of the protocol's message CopyData. */
#define BIFANG_COPY_DATA 'd'

/* Waits for the client's next bytes. Returns false if none come within so many milliseconds. */
extern bool bifang_client_sends_within(int ms);
/*
 * Replaces `data` by the client's next piece, which may be empty. Returns false at the end. The
 * message that ends the data stays unread, for PostgreSQL's COPY, which ends or raises its error.
 */
extern bool bifang_client_copy_data(StringInfo data);

#endif
