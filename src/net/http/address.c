/*
 * net/http/address.c: see address.h.
 */
#include "net/http/address.h"

typedef struct Network
{
	uint8_t prefix[16];
	uint32_t bits;
} Network;

static const Network refused_v4[] = {
	{{169, 254}, 16},			/* link-local, RFC 3927 */
	{{100, 100, 100, 200}, 32}, /* Alibaba Cloud's metadata service */
	{{168, 63, 129, 16}, 32},	/* Azure's platform address */
};

static const Network refused_v6[] = {
	{{0xfe, 0x80}, 10},				/* link-local, RFC 4291 */
	{{0xfd, 0x00, 0x0e, 0xc2}, 32}, /* the instance services of EC2 */
	{{0xfd, 0x20, 0x00, 0xce}, 32}, /* those of Compute Engine */
};

/* The last four bytes of these are an IPv4 address: mapped, compatible, and NAT64. */
static const Network carrying_v4[] = {
	{{[10] = 0xff, [11] = 0xff}, 96},
	{{0}, 96},
	{{0x00, 0x64, 0xff, 0x9b}, 96},
};

static bool
is_in_any(const uint8_t *address, const Network *networks, size_t n)
{
	for (const Network *net = networks; net < networks + n; net++)
	{
		uint32_t whole = net->bits / 8;
		uint32_t rest = net->bits % 8;

		if (memcmp(address, net->prefix, whole) == 0 &&
			(rest == 0 || (address[whole] ^ net->prefix[whole]) >> (8 - rest) == 0))
			return true;
	}
	return false;
}

#define IS_IN(address, list) is_in_any((address), (list), sizeof(list) / sizeof *(list))

bool
bf_http_address_is_refused(BfView address)
{
	if (address.len == 4)
		return IS_IN(address.ptr, refused_v4);
	return address.len != 16 || IS_IN(address.ptr, refused_v6) ||
		   (IS_IN(address.ptr, carrying_v4) && IS_IN(address.ptr + 12, refused_v4));
}
