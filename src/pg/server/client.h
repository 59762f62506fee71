/*
 * pg/server/client.h: the server's functions that read the client's messages.
 *
 * They are those of libpq/libpq.h. That header needs the headers of GSSAPI and OpenSSL, which the
 * server's packages do not bring.
 */
#ifndef BIFANG_PG_SERVER_CLIENT_H
#define BIFANG_PG_SERVER_CLIENT_H

#include "postgres.h"

#include "lib/stringinfo.h"
#include "storage/latch.h"

#define BIFANG_SMALL_MESSAGE_BYTES 10000
#define BIFANG_LARGE_MESSAGE_BYTES ((int) MaxAllocSize - 1)
/* The socket's position in FeBeWaitSet. */
#define BIFANG_CLIENT_SOCKET_EVENT 0

extern PGDLLIMPORT WaitEventSet *FeBeWaitSet;

extern void pq_startmsgread(void);
extern void pq_endmsgread(void);
extern int pq_peekbyte(void);
extern int pq_getbyte(void);
extern int pq_getmessage(StringInfo s, int maxlen);
/* A server has one of these; see bifang_client_has_buffered_data. */
extern bool pq_buffer_has_data(void);
extern ssize_t pq_buffer_remaining_data(void);

#endif
