/* The engine's parser of IPv6 addresses, beside that of C's library. */
#include <arpa/inet.h>

#include "engine/compute/network.h"
#include "engine/compute/parse_values.h"
#include "unit/lib/runner.h"

#define PIECES_MAX 6

/* Tries each text of up to PIECES_MAX pieces. */
TEST(parse_ipv6_like_inet_pton)
{
	static const char *const pieces[] = {"", ":", "::", "a", "Ff01:", "1:2:3:", "12345", "1.2.3.4"};
	int32_t n_valid = 0;

	for (uint32_t choice = 0; choice < 1U << 3 * PIECES_MAX; choice++)
	{
		uint8_t ours[BF_PARSED_BYTES_MAX];
		uint8_t theirs[BF_IPV6_BYTES];
		char text[8 * PIECES_MAX];
		uint32_t len = 0;
		bool is_valid;

		for (int32_t i = 0; i < PIECES_MAX; i++)
			len += (uint32_t) snprintf(text + len, sizeof text - len, "%s",
									   pieces[choice >> 3 * i & 7]);
		is_valid = inet_pton(AF_INET6, text, theirs) == 1;
		len = bf_parse_inet((BfView){(const uint8_t *) text, len}, ours);
		REQUIRE(is_valid == (len == BF_NETWORK_HEAD_BYTES + BF_IPV6_BYTES));
		REQUIRE(!is_valid || memcmp(ours + BF_NETWORK_HEAD_BYTES, theirs, sizeof theirs) == 0);
		n_valid += is_valid;
	}
	EXPECT(n_valid > 1000);
}
