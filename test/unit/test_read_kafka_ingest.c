/* Ingestion goes on at its offsets, and tells which records it can no longer get. */
#include "read/readers/broker/kafka_ingest.h"

#include "unit/lib/runner.h"

TEST(exec_kafka_ingest_witness)
{
	char *texts[] = {"7:ab:c", "-1:0:c", "9:ab:c", "7:ab", "7::c", ""};
	const BfIngestOffsets mark = {6, (int64_t[]){9, 9, 9, 9, 9, 9}, .witnesses = texts};
	const BfKafkaWitness w = bf_ingest_probe_record(&mark, 0);

	EXPECT(w.partition == 0 && w.offset == 7 && w.end == 9 && w.hash == 0xab);
	for (int32_t p = 1; p <= mark.n; p++)
		EXPECT_EQ(bf_ingest_probe_record(&mark, p).partition, -1);
}

/* The caller vouches for the first partition and the others end early or start late, so the brokers
 * are not asked. */
TEST(exec_kafka_ingest_loss)
{
	char *texts[] = {"", "-1:0:0", "-1:0:0", "-1:0:5", "-1:0:0"};
	const BfIngestOffsets mark = {5, (int64_t[]){10, 10, 10, 10, 10}, .witnesses = texts};
	BfIngestTopic t = {test_arena(), "t",
					   .m = {4, (int64_t[]){2, 13, 2, 0}, (int64_t[]){20, 20, 6, 0}}};
	const char *loss;

	REQUIRE_OK(bf_ingest_find_loss(&t, &mark, true, &loss, &test_err));
	EXPECT_STR(loss, "offsets 10 to 12 of partition 1 are gone, partition 2 was truncated before "
					 "offset 10, partition 3 was made again, partition 4 is gone");
	EXPECT(t.m.starts[0] == 10 && t.m.starts[1] == 13 && t.m.starts[2] == 6);
}

TEST(exec_kafka_ingest_limits)
{
	BfKafkaMoment m = {.n_partitions = 2, (int64_t[]){100, 5}, (int64_t[]){199, 6}};

	m = bf_moment_unpack(bf_moment_pack(&m, bf_arena_alloc(test_arena(), bf_moment_bytes(&m))));
	bf_moment_limit(&m, 10);
	EXPECT(m.ends[0] == 110 && m.ends[1] == 6);
	bf_moment_keep_within(&m, &(BfKafkaMoment){.n_partitions = 1, .ends = (int64_t[]){103}});
	EXPECT_EQ(bf_moment_offsets(&m), 3);
}
