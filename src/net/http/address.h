/*
 * net/http/address.h: the network addresses that requests must not reach.
 *
 * Cloud machines hand out their identity at a link-local address. A URL can come from a user, a
 * manifest, a catalog or a redirect, and any name can resolve to such an address. So the address is
 * judged after name resolution, just before each connection is made.
 */
#ifndef BF_NET_HTTP_ADDRESS_H
#define BF_NET_HTTP_ADDRESS_H

#include "base/bytes.h"

/* True if requests must not connect to this IP address. `address` has 4 bytes (IPv4) or 16 (IPv6)
 * in network order; any other length is refused. */
extern bool bf_http_address_is_refused(BfView address);

#endif
