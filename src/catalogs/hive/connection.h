/*
 * catalogs/hive/connection.h: a socket as a Thrift transport (BfWire). Its waits can be cancelled,
 * and time out.
 */
#ifndef BF_CATALOGS_HIVE_CONNECTION_H
#define BF_CATALOGS_HIVE_CONNECTION_H

#include "catalogs/hive/thrift.h"

typedef struct BfConnection
{
	const BfHost *host;
	/* Waits up to `ms` for the socket to become writable (`to_send`) or readable; true if it
	 * did. */
	bool (*is_ready)(struct BfConnection *c, bool to_send, int32_t ms);
	/* Sends `from`, or receives into `to` if `from` is NULL. Returns the number of bytes, or a
	 * negated errno. */
	int64_t (*transfer)(struct BfConnection *c, const uint8_t *from, uint8_t *to, size_t n);
	int32_t timeout_s;
	int fd;		 /* the socket, which the host owns; -1 = not connected */
	bool broken; /* an exchange was cut short, so the next bytes would be misread */
} BfConnection;

extern BfStatus bf_connection_await(BfConnection *c, bool to_send, BfError *err) BF_MUST_CHECK;
/* Returns a Thrift transport that sends and receives on the connection, which it borrows. */
extern BfWire bf_connection_wire(BfConnection *c);

#endif
