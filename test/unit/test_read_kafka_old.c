/* Old message formats, damage to them, and directories that change under a reader. */
#include "unit/lib/runner.h"

#include <fcntl.h>
#include <unistd.h>

#include "read/readers/broker/kafka_reader.h"

#define FIRST "00000000000000000000.log"

static const BfKafkaRange everything = {
	.offset_end = INT64_MAX, .time_first_ms = INT64_MIN, .time_last_ms = INT64_MAX};

static BfStatus
begin(BfArena *a, const BfKafkaRange *range, BfReader **r)
{
	static const BfKafkaColumn value = BF_KAFKA_VALUE;

	return bf_exec_kafka_reader(a, test_dir(), 0, false, range, &value, 1, NULL, r, &test_err);
}

static BfStatus
finish(BfReader *r, uint64_t *sum)
{
	for (*sum = 0;;)
	{
		const BfBatch *b;

		BF_TRY(r->next(r, &b, &test_err));
		if (b == NULL)
			return BF_OK;
		for (int32_t i = 0; i < b->n_rows; i++)
		{
			BfView v = b->cols[0].data.view[i];

			*sum = *sum * 31 + (uint64_t) (b->entry[i] + b->timestamp[i]) +
				   (v.ptr != NULL ? bf_crc32c(v.ptr, v.len) : 7);
		}
	}
}

static BfStatus
scan(const BfKafkaRange *range, uint64_t *sum)
{
	BfArena *a = bf_arena_new(test_host(), "scan", (size_t) 1 << 30);
	BfReader *r;
	BfStatus status = begin(a, range, &r);

	if (status == BF_OK)
		status = finish(r, sum);
	bf_arena_free(a);
	return status;
}

static void
put(const char *name, const uint8_t *p, size_t n, size_t at)
{
	int fd = open(test_path(name), O_WRONLY | O_CREAT, 0600);

	EXPECT_EQ(pwrite(fd, p, n, (off_t) at), n);
	close(fd);
}

static BfView
put_topic(const char *topic, const char *name)
{
	const char *path = bf_arena_printf(test_arena(), "test/data/records/%s-0/" FIRST, topic);
	BfView log = {NULL, 0};

	EXPECT_EQ(bf_source_read_all(test_arena(), path, 1 << 20, NULL, &log, &test_err), BF_OK);
	put(name, log.ptr, log.len, 0);
	return log;
}

TEST(kafka_old_damage_is_an_error_or_harmless)
{
	BfView log = put_topic("old", FIRST);
	uint64_t right, sum;

	REQUIRE_OK(scan(&everything, &right));
	for (size_t at = 0; at < log.len; at++)
	{
		for (int bit = 0; bit < 8; bit++)
		{
			uint8_t wrong = (uint8_t) (log.ptr[at] ^ 1 << bit);

			put(FIRST, &wrong, 1, at);
			if (scan(&everything, &sum) == BF_OK && sum != right)
				test_fail(__FILE__, __LINE__, "other rows for bit %d of byte %zu", bit, at);
		}
		put(FIRST, log.ptr + at, 1, at);
	}
}

TEST(kafka_old_may_end_anywhere_unless_it_was_seen_longer)
{
	BfView log = put_topic("old", FIRST);
	BfKafkaRange seen = everything;
	uint64_t sum;

	seen.pinned = true;
	seen.offset_end = 30;
	REQUIRE_OK(scan(&seen, &sum));
	for (off_t n = log.len; n-- > 0;)
	{
		REQUIRE(truncate(test_path(FIRST), n) == 0);
		REQUIRE_OK(scan(&everything, &sum));
		EXPECT_FAIL(scan(&seen, &sum), BF_ERR_CONFLICT, -1);
	}
	/* Retention has taken it all. */
	REQUIRE(rename(test_path(FIRST), test_path("00000000000000000030.log")) == 0);
	EXPECT_FAIL(scan(&seen, &sum), BF_ERR_CONFLICT, -1);
}

TEST(kafka_old_segment_is_read_after_a_compaction)
{
	BfReader *early, *late, *swapped;
	uint64_t before, after, sum;

	put_topic("old", FIRST);
	REQUIRE_OK(scan(&everything, &before));
	REQUIRE_OK(begin(test_arena(), &everything, &early));
	REQUIRE_OK(begin(test_arena(), &everything, &late));
	put_topic("json", FIRST ".swap");
	REQUIRE(rename(test_path(FIRST), test_path(FIRST ".deleted")) == 0);
	REQUIRE_OK(begin(test_arena(), &everything, &swapped));
	REQUIRE(rename(test_path(FIRST ".swap"), test_path(FIRST)) == 0);
	REQUIRE_OK(scan(&everything, &after));
	REQUIRE_OK(finish(early, &sum));
	EXPECT(sum == before && sum != after);
	REQUIRE_OK(finish(swapped, &sum));
	EXPECT(sum == after);
	REQUIRE(unlink(test_path(FIRST ".deleted")) == 0);
	EXPECT_FAIL(finish(late, &sum), BF_ERR_CONFLICT, -1);
}

TEST(kafka_old_is_no_ledger)
{
	BfRange range = {0, 0};
	BfRangeSet set = {1, &range};
	BfLogDir *d;
	BfLogWalk *w;
	BfBatchHeader h;
	const uint8_t *batch;
	const char *path;
	int64_t at;

	put_topic("old", FIRST);
	REQUIRE_OK(bf_log_dir_open(test_arena(), test_dir(), NULL, &d, &test_err));
	REQUIRE_OK(bf_log_walk_new(test_arena(), d, &set, true, &w, &test_err));
	EXPECT_FAIL(bf_log_walk_next(w, &h, &batch, &at, &path, &test_err), BF_ERR_UNSUPPORTED, 0);
}
