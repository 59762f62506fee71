/*
 * engine/compute/network.h: PostgreSQL's inet and cidr, and the functions of BF_OP_NETWORK.
 *
 * A value stands in a BYTES lane as its family, the length of its mask, and 4 or 16 bytes of the
 * address.
 */
#ifndef BF_ENGINE_COMPUTE_NETWORK_H
#define BF_ENGINE_COMPUTE_NETWORK_H

#include "engine/compute/lane.h"

#define BF_NETWORK_IPV4 2
#define BF_NETWORK_IPV6 3
#define BF_NETWORK_HEAD_BYTES 2
#define BF_IPV4_BYTES 4
#define BF_IPV6_BYTES 16

typedef enum BfNetworkFunction
{
	/* These functions return an INT. The tests return 0 or 1. */
	BF_NETWORK_COMPARE,
	BF_NETWORK_CONTAINS, /* the first value is the second, or a network around it */
	BF_NETWORK_CONTAINS_STRICTLY,
	BF_NETWORK_OVERLAPS,
	BF_NETWORK_FAMILY,
	BF_NETWORK_MASK_BITS,
	/* These functions return a value. */
	BF_NETWORK_WITH_MASK, /* the second argument is the new mask's length */
	BF_NETWORK_PREFIX	  /* clears the bits behind the mask */
} BfNetworkFunction;

typedef struct BfNetwork
{
	bf_u128 address; /* its first bit is the highest */
	int32_t family;
	int32_t bits;
} BfNetwork;

/* Bytes of another length, as a NULL row may have, give zero. */
static inline BfNetwork
bf_network_of(BfView v)
{
	if (v.len == BF_NETWORK_HEAD_BYTES + BF_IPV4_BYTES)
		return (BfNetwork){(bf_u128) bf_load32be(v.ptr + 2) << 96, v.ptr[0], v.ptr[1]};
	if (v.len == BF_NETWORK_HEAD_BYTES + BF_IPV6_BYTES)
		return (BfNetwork){(bf_u128) bf_load64be(v.ptr + 2) << 64 | bf_load64be(v.ptr + 10),
						   v.ptr[0], v.ptr[1]};
	return (BfNetwork){0};
}

/* Returns the address with only its first bits. */
static inline bf_u128
bf_network_prefix(BfNetwork n, int32_t bits)
{
	return bits >= 128 ? n.address : n.address & ~(~(bf_u128) 0 >> bits);
}

extern const struct BfCollation bf_network_order;

#endif
