/*
 * catalogs/hive/connection.h: a socket of the host as a wire, whose waits can be cancelled and end
 * after a timeout.
 */
#ifndef BF_CATALOGS_HIVE_CONNECTION_H
#define BF_CATALOGS_HIVE_CONNECTION_H

#include "catalogs/hive/thrift.h"

typedef struct BfConnection
{
	const BfHost *host;
	/* Waits for at most so long until the socket can send, or else receive. */
	bool (*is_ready)(struct BfConnection *c, bool to_send, int32_t ms);
	/* Sends `from`, or receives if that is NULL. Returns the number of bytes, or a negated errno.
	 */
	int64_t (*transfer)(struct BfConnection *c, const uint8_t *from, uint8_t *to, size_t n);
	int32_t timeout_s;
	int fd;		 /* the host's; -1 = none */
	bool broken; /* an exchange was cut short, so the next bytes would be misread */
} BfConnection;

extern BfStatus bf_connection_await(BfConnection *c, bool to_send, BfError *err) BF_MUST_CHECK;
/* The wire borrows the connection. */
extern BfWire bf_connection_wire(BfConnection *c);

#endif
