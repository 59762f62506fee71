/*
 * rest/protocol/address.h: the value of --listen.
 *
 *   address = ( IPv4 address | "[" IPv6 address "]" | "localhost" ) ":" port
 *
 * Host names are not looked up, so whether an address is loopback never depends on a resolver.
 */
#ifndef BF_REST_PROTOCOL_ADDRESS_H
#define BF_REST_PROTOCOL_ADDRESS_H

#include "base/bytes.h"

typedef struct BfApiAddress
{
	char host[48]; /* the IP address without brackets; not yet validated by inet_pton */
	bool is_ipv6;
	uint16_t port;
} BfApiAddress;

extern BfStatus bf_api_address(const char *text, BfApiAddress *out, BfError *err) BF_MUST_CHECK;

#endif
