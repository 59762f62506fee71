/* Packed headers keep the difference between an empty value and none. */
#include "net/kafka_headers.h"

#include "unit/lib/runner.h"

TEST(net_kafka_headers)
{
	static const uint8_t packed[] = {'a', 0, 255, 255, 255, 255, 0, 0, 0, 0, 0};
	BfKafkaHeader headers[2];

	REQUIRE(bf_kafka_headers_unpack((BfView){packed, sizeof packed}, NULL) == 2);
	EXPECT_EQ(bf_kafka_headers_unpack((BfView){packed, sizeof packed}, headers), 2);
	EXPECT_STR(headers[0].key, "a");
	EXPECT(headers[0].value.ptr == NULL && headers[1].value.ptr != NULL &&
		   headers[1].value.len == 0);
}
