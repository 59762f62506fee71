/*
 * net/kafka_tier.c: which offsets a broker may have only in tiered storage; see internal.h.
 *
 * ListOffsets tells where the log on a broker's own disks starts (KIP-405). The library cannot send
 * the version of the request that this is meant for, but Kafka 3.6 and 3.7 answer it in any
 * version. Brokers that refuse it are newer, and give a remote read its own time. Those that know
 * nothing of tiers take it for a time, and answer with their first record.
 */
#include "base/minmax.h"
#include "net/internal.h"

#define EARLIEST_LOCAL_TIMESTAMP (-4)
/* For how long an answer serves, so that a small query asks once. */
#define FRESH_US 1000000
#define ANSWER_MS 2000

static BfStatus
ask_local_starts(BfKafkaClient *c, int32_t n, BfError *err)
{
	const int ms = (int) BF_MIN(ANSWER_MS, c->settings.timeout_s * INT64_C(500));
	rd_kafka_resp_err_t code;

	c->local.n = 0;
	if (n > c->local.room)
	{
		BF_NEW_RAW(c->arena, c->local.starts, 2 * (size_t) n, err);
		c->local.room = 2 * (int64_t) n;
	}
	BF_TRY(bfi_kafka_try_offsets(c, n, EARLIEST_LOCAL_TIMESTAMP, ms, c->local.starts, &code, err));
	/* Without an answer, any offset may be tiered. */
	for (int32_t p = 0; p < n && code != RD_KAFKA_RESP_ERR_NO_ERROR; p++)
		c->local.starts[p] = code == RD_KAFKA_RESP_ERR_UNSUPPORTED_VERSION ? 0 : INT64_MAX;
	c->local.n = n;
	c->local.asked_us = c->net->host->now_us(c->net->host);
	return BF_OK;
}

BfStatus
bfi_kafka_may_be_tiered(BfKafkaClient *c, int32_t partition, int64_t offset, bool *out,
						BfError *err)
{
	const BfHost *host = c->net->host;

	if (partition >= c->local.n || host->now_us(host) - c->local.asked_us >= FRESH_US)
		BF_TRY(ask_local_starts(c, BF_MAX(c->n_partitions, partition + 1), err));
	*out = offset < c->local.starts[partition];
	return BF_OK;
}
