/* The partitions of a topic as the sources of a scan. */
#include "scan/kafka_pins.h"

#include <string.h>

#include "scan/plan_pulsar.h"
#include "unit/lib/runner.h"

TEST(kafka_pins_prefer_the_witness_of_a_partition)
{
	int64_t starts[] = {0, 10};
	int64_t ends[] = {5, 30};
	const BfKafkaMoment m = {
		.n_partitions = 2, .starts = starts, .ends = ends, .witness.partition = 7};
	const BfKafkaWitness of_each[] = {{.partition = -1}, {.partition = 1}};
	BfScanPins pins = {0};

	REQUIRE_OK(bf_kafka_pins_fill(test_arena(), "t", &m, of_each, &pins, &test_err));
	EXPECT(strcmp(pins.sources[1].path, "t-1") == 0 && pins.sources[1].rows == 20);
	EXPECT(bf_kafka_pinned_witness(&pins, 1, true).partition == 1);
	EXPECT(bf_kafka_pinned_witness(&pins, 0, true).partition == 7);
	EXPECT(bf_kafka_pinned_witness(&pins, 0, false).partition == -1);
	ends[1] = 34;
	bf_kafka_pins_read_rest(&pins, &m);
	EXPECT(pins.sources[1].offset_start == 30 && pins.sources[1].rows == 4);
}

TEST(logs_search_by_their_indexes)
{
	EXPECT(bf_scan_topic_searches("offset") && bf_scan_topic_searches("timestamp"));
	EXPECT(!bf_scan_topic_searches("value") && !bf_scan_topic_searches("no such column"));
	EXPECT(bf_scan_pulsar_searches("topic"));
	EXPECT(!bf_scan_pulsar_searches("value") && !bf_scan_pulsar_searches("no such column"));
}
