/*
 * A cursor's search by time, against a stand-in for librdkafka. The library's mock cluster, which
 * TAP uses for everything else, cannot search by time.
 *
 * The topic has one partition, and the time of each record is its offset.
 */
#include "net/internal.h"
#include "net/kafka_topic.h"
#include "unit/lib/host_net.h"
#include "unit/lib/runner.h"

#define LOG_END 100

static int64_t log_start;
static rd_kafka_topic_partition_t asked;

static rd_kafka_topic_partition_list_t *
list_new(int size)
{
	static rd_kafka_topic_partition_list_t list = {.cnt = 1, .size = 1, .elems = &asked};

	(void) size;
	return &list;
}

static rd_kafka_topic_partition_t *
list_add(rd_kafka_topic_partition_list_t *list, const char *topic, int32_t partition)
{
	(void) topic, (void) partition;
	return list->elems;
}

static void
list_destroy(rd_kafka_topic_partition_list_t *list)
{
	(void) list;
}

static rd_kafka_resp_err_t
offsets_for_times(rd_kafka_t *handle, rd_kafka_topic_partition_list_t *list, int timeout_ms)
{
	(void) handle, (void) list, (void) timeout_ms;
	if (asked.offset == BF_KAFKA_END)
		asked.offset = LOG_END;
	else if (asked.offset < log_start)
		asked.offset = log_start;
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t
metadata(rd_kafka_t *handle, int all_topics, rd_kafka_topic_t *only,
		 const rd_kafka_metadata_t **out, int timeout_ms)
{
	static rd_kafka_metadata_topic_t topic = {.partition_cnt = 1};
	static const rd_kafka_metadata_t answer = {.topic_cnt = 1, .topics = &topic};

	(void) handle, (void) all_topics, (void) only, (void) timeout_ms;
	*out = &answer;
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static void
metadata_destroy(const rd_kafka_metadata_t *answer)
{
	(void) answer;
}

static const char *
topic_name(const rd_kafka_topic_t *topic)
{
	return (const char *) topic;
}

static int
version(void)
{
	return 0;
}

static int
no_events(rd_kafka_t *handle, int timeout_ms)
{
	(void) handle, (void) timeout_ms;
	return 0;
}

static bool
errand(void (*work)(void *arg), void *arg, BfErrandWait wait)
{
	(void) wait;
	work(arg);
	return true;
}

/* Reads offsets 0 to 49 from that time on. The search must end behind them: nothing can fetch. */
static const char *
outcome_of_search(int64_t start, int64_t time_ms)
{
	static const BfiRdkafka library = {.topic_partition_list_new = list_new,
									   .topic_partition_list_add = list_add,
									   .topic_partition_list_destroy = list_destroy,
									   .offsets_for_times = offsets_for_times,
									   .metadata = metadata,
									   .metadata_destroy = metadata_destroy,
									   .topic_name = topic_name,
									   .poll = no_events,
									   .version = version};
	char topic[] = "t";
	BfNetHost net = *test_net_host();
	BfKafkaClient client = {.net = &net,
							.rd = &library,
							.users = 1,
							.settings.timeout_s = 1,
							.topic = (rd_kafka_topic_t *) topic,
							.fetch.partition = -1};
	BfRange offsets = {0, 49};
	const BfKafkaPart part = {.topic = topic,
							  .offsets = {.n = 1, .ranges = &offsets},
							  .time_first_ms = time_ms,
							  .witness.partition = -1};
	BfKafkaCursor cursor = bf_kafka_cursor(&client, &part);

	net.errand = errand;
	log_start = start;
	if (bf_kafka_cursor_next(&cursor, NULL, NULL, &test_err) != BF_OK)
		return test_err.text;
	return cursor.done ? "no records" : "more to come";
}

TEST(net_kafka_search_by_time_does_not_hide_retention)
{
	EXPECT_STR(outcome_of_search(0, 60), "no records");
	EXPECT_STR(outcome_of_search(60, 10),
			   "the log was deleted up to offset 60 while it was being read");
}
