/*
 * net/kafka_fetch.c: see kafka_fetch.h.
 */
#include "net/kafka_fetch.h"

#include <stdio.h>

#include "base/minmax.h"
#include "base/sort.h"
#include "net/internal.h"
#include "vec/batch.h"

/* How long bf_kafka_fetch_rest collects records. */
#define REST_MS 500
/* After so many fetches without records, a client with a longer wait takes over. */
#define EMPTY_FETCHES 3
/* Generous, because a read that is cancelled late can damage the broker's cache (KAFKA-15931). */
#define LONG_WAIT_MS 2000
#define LONG_WAIT_GROWTH 4
#define LONG_WAIT_MS_MAX 8000

typedef struct Taking
{
	BfKafkaClient *client;
	BfKafkaEach each;
	void *arg;
	BfKafkaFetched *out;
	BfStatus status;
	BfError *err;
	bool needs_time; /* the broker may have given up a read of tiered storage */
} Taking;

/* As bf_kafka_fetch_start, if the client's window has the offset. */
static bool
start_in_window(BfKafkaClient *c, int32_t partition, int64_t offset)
{
	const BfiKafkaHeld *h;

	if (!bfi_kafka_window_has(c->window, partition, offset))
		return false;
	h = c->fetch.copies = &c->window->partitions[partition];
	BF_SEARCH(int32_t, c->fetch.next_copy, h->n, i, h->records[i].offset < offset);
	c->fetch.partition = partition;
	c->fetch.halted = true;
	return true;
}

static BfStatus
fetch_from_window(BfKafkaClient *c, BfKafkaEach each, void *arg, BfKafkaFetched *out, BfError *err)
{
	const BfiKafkaHeld *h = c->fetch.copies;

	for (int32_t i = 0; i < BF_BATCH_ROWS && c->fetch.next_copy < h->n; i++)
	{
		const BfiKafkaCopy *r = &h->records[c->fetch.next_copy++];

		BF_TRY(each(arg, &(BfKafkaRecord){r->offset, r->timestamp_ms, r->key, r->value, c, NULL, r},
					err));
	}
	if (c->fetch.next_copy < h->n)
		return BF_OK;
	out->log_end = h->end;
	out->of_window = true;
	bfi_kafka_fetch_stop(c);
	return BF_OK;
}

static BfStatus
start_library(BfKafkaClient *c, const char *topic, int32_t partition, int64_t offset, BfError *err)
{
	c->fetch.queue = c->rd->queue_get_partition(c->handle, topic, partition);
	BF_NEVER(err, c->fetch.queue == NULL);
	c->rd->queue_forward(c->fetch.queue, NULL);
	if (c->rd->consume_start(c->topic, partition, offset) != 0)
		BF_FAIL(err, BF_ERR_IO, "%s", c->rd->err2str(c->rd->last_error()));
	return BF_OK;
}

/* 0: the timeout leaves no room for one. */
static int32_t
longer_wait_ms(const BfKafkaClient *c)
{
	const int32_t present = c->settings.fetch_wait_ms;
	const int64_t most = BF_MIN((int64_t) c->settings.timeout_s * 1000 / 2, LONG_WAIT_MS_MAX);
	const int64_t ms = BF_MIN(present > 0 ? present * LONG_WAIT_GROWTH : LONG_WAIT_MS, most);

	return ms > present ? (int32_t) ms : 0;
}

/* Lets a client with a longer wait go on from the next offset. It is a new one, because the last
 * may still be waiting at the end of a log. */
static BfStatus
pass_on(BfKafkaClient *c, BfError *err)
{
	BfKafkaSettings settings = c->settings;
	BfKafkaClient *patient;

	settings.fetch_wait_ms = longer_wait_ms(c);
	BF_ASSERT(settings.fetch_wait_ms > 0);
	bfi_kafka_fetch_halt(c);
	if (c->patient != NULL)
		bf_kafka_close(c->patient);
	c->patient = NULL;
	BF_TRY(bf_kafka_open(c->net, &settings, &patient, err));
	c->patient = patient;
	c->fetch.is_passed_on = true;
	patient->answered = true;
	return bf_kafka_fetch_start(patient, c->rd->topic_name(c->topic), c->fetch.partition,
								c->fetch.offset, err);
}

BfStatus
bf_kafka_fetch_start(BfKafkaClient *c, const char *topic, int32_t partition, int64_t offset,
					 BfError *err)
{
	bool is_tiered = false;

	BF_ASSERT(!c->settings.produces && partition >= 0 && offset >= 0);
	bfi_kafka_fetch_stop(c);
	if (start_in_window(c, partition, offset))
		return BF_OK;
	BF_TRY(bfi_kafka_use_topic(c, topic, err));
	if (c->settings.fetch_wait_ms == 0)
		BF_TRY(bfi_kafka_may_be_tiered(c, partition, offset, &is_tiered, err));
	if (!is_tiered)
		BF_TRY(start_library(c, topic, partition, offset, err));
	c->fetch.halted = is_tiered;
	c->fetch.partition = partition;
	c->fetch.offset = offset;
	c->fetch.records = c->fetch.bytes = 0;
	return is_tiered ? pass_on(c, err) : BF_OK;
}

/* After a call that was passed on, the client has the state of the one that took it. */
static BfStatus
take_back(BfKafkaClient *c, BfStatus status)
{
	c->broken |= c->patient->broken;
	if (c->patient->trouble[0] != '\0')
		memcpy(c->trouble, c->patient->trouble, sizeof c->trouble);
	if (c->patient->fetch.partition < 0)
		bfi_kafka_fetch_stop(c);
	return status;
}

BfKafkaRecord
bfi_kafka_record(const BfKafkaClient *c, const rd_kafka_message_t *m)
{
	return (BfKafkaRecord){.offset = m->offset,
						   .timestamp_ms = c->rd->message_timestamp(m, NULL),
						   .key = {m->key, (uint32_t) m->key_len},
						   .value = {m->payload, (uint32_t) m->len},
						   .client = c,
						   .message = m};
}

static void
take(rd_kafka_message_t *m, void *arg)
{
	Taking *t = arg;
	BfKafkaClient *c = t->client;

	/* The library goes on behind a batch that it could not read. */
	if (t->status != BF_OK || t->out->lost || t->needs_time)
		return;
	if (BF_LIKELY(m->err == RD_KAFKA_RESP_ERR_NO_ERROR))
	{
		const BfKafkaRecord r = bfi_kafka_record(c, m);

		BF_ASSERT(m->partition == c->fetch.partition);
		c->fetch.bytes += (int64_t) m->len;
		c->fetch.offset = m->offset + (m->offset < INT64_MAX);
		t->status = t->each(t->arg, &r, t->err);
	}
	else if (m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF)
		t->out->log_end = m->offset;
	else if (m->err == RD_KAFKA_RESP_ERR_UNKNOWN && longer_wait_ms(c) > 0)
		t->needs_time = true;
	else
	{
		t->status = bfi_kafka_refused(c, m->err, t->err);
		t->out->lost = true;
		snprintf(c->trouble, sizeof c->trouble, "%s", c->rd->err2str(m->err));
	}
}

/* Before version 2.2 a thread that has filled the queue sleeps for a second, however soon there is
 * room again, unless it has a request to send. So it gets one whose answer nobody waits for. */
static void
wake(BfKafkaClient *c)
{
	rd_kafka_topic_partition_list_t *list = c->rd->topic_partition_list_new(1);

	c->rd->topic_partition_list_add(list, c->rd->topic_name(c->topic), c->fetch.partition)->offset =
		BF_KAFKA_START;
	c->rd->offsets_for_times(c->handle, list, 0);
	c->rd->topic_partition_list_destroy(list);
	c->fetch.records = c->fetch.bytes = 0;
}

BfStatus
bf_kafka_fetch_rest(BfKafkaClient *c, int64_t last, BfError *err)
{
	const BfHost *host = c->net->host;
	int64_t until_us = host->now_us(host) + REST_MS * 1000;
	size_t bytes = 0;
	bool more = true;

	BF_ASSERT(c->fetch.partition >= 0);
	if (c->fetch.is_passed_on)
		return take_back(c, bf_kafka_fetch_rest(c->patient, last, err));
	if (c->fetch.halted)
		return BF_OK;
	if (c->fetch.held == NULL)
		BF_NEW_RAW(c->arena, c->fetch.held, BFI_KAFKA_QUEUE_RECORDS, err);
	while (more && c->fetch.n_held < BFI_KAFKA_QUEUE_RECORDS &&
		   bytes < (size_t) BFI_KAFKA_QUEUE_KB / 2 * 1000)
	{
		rd_kafka_message_t *m = c->rd->consume(c->topic, c->fetch.partition, BFI_KAFKA_WAIT_MS);

		if (m != NULL)
		{
			c->fetch.held[c->fetch.n_held++] = m;
			bytes += m->len + m->key_len;
			more = m->err == RD_KAFKA_RESP_ERR_NO_ERROR && m->offset < last;
		}
		if (m == NULL || c->fetch.n_held % BF_BATCH_ROWS == 0)
			more &= host->now_us(host) < until_us;
		BF_TRY(bf_check_cancel(host, err));
	}
	bfi_kafka_fetch_halt(c);
	if (c->fetch.n_held == 0)
		bfi_kafka_fetch_stop(c);
	return BF_OK;
}

static BfStatus
take_held(Taking *t)
{
	BfKafkaClient *c = t->client;

	for (int32_t i = 0; i < BF_BATCH_ROWS && c->fetch.next < c->fetch.n_held; i++)
	{
		take(c->fetch.held[c->fetch.next], t);
		c->rd->message_destroy(c->fetch.held[c->fetch.next++]);
	}
	if (c->fetch.next == c->fetch.n_held || t->needs_time)
		bfi_kafka_fetch_stop(c);
	return t->status;
}

BfStatus
bf_kafka_fetch(BfKafkaClient *c, BfKafkaEach each, void *arg, BfKafkaFetched *out, BfError *err)
{
	Taking t = {c, each, arg, out, BF_OK, err, false};
	int64_t deadline = bfi_kafka_deadline(c);
	unsigned mark = atomic_load(&c->n_empty_fetches);
	int n;

	BF_ASSERT(c->fetch.partition >= 0);
	*out = (BfKafkaFetched){.log_end = -1};
	BF_TRY(bf_check_cancel(c->net->host, err));
	if (c->fetch.copies != NULL)
		return fetch_from_window(c, each, arg, out, err);
	if (c->fetch.is_passed_on)
		return take_back(c, bf_kafka_fetch(c->patient, each, arg, out, err));
	if (c->fetch.halted)
		return take_held(&t);
	while ((n = c->rd->consume_callback(c->topic, c->fetch.partition, BFI_KAFKA_WAIT_MS, take,
										&t)) == 0)
	{
		BF_TRY(bfi_kafka_go_on(c, 0, deadline, RD_KAFKA_RESP_ERR__TIMED_OUT, err));
		if (bfi_kafka_fetches_nothing(c, &mark, EMPTY_FETCHES) && longer_wait_ms(c) > 0)
			return pass_on(c, err);
	}
	if (t.needs_time && t.status == BF_OK)
		return pass_on(c, err);
	out->lost |= n < 0;
	c->fetch.records += n;
	if (c->sleeps && (c->fetch.records >= BFI_KAFKA_QUEUE_RECORDS / 2 ||
					  c->fetch.bytes >= BFI_KAFKA_QUEUE_KB / 2 * 1000))
		wake(c);
	return t.status;
}

static rd_kafka_resp_err_t
header_of_copy(const BfiKafkaCopy *r, size_t i, BfView *key, BfView *value)
{
	if (r->n_headers < 0)
		return RD_KAFKA_RESP_ERR__BAD_MSG;
	if (i >= (size_t) r->n_headers)
		return RD_KAFKA_RESP_ERR__NOENT;
	*key = r->headers[2 * i];
	*value = r->headers[2 * i + 1];
	return RD_KAFKA_RESP_ERR_NO_ERROR;
}

static rd_kafka_resp_err_t
header_of_message(const BfKafkaRecord *r, size_t i, BfView *key, BfView *value)
{
	const BfiRdkafka *rd = r->client->rd;
	rd_kafka_headers_t *headers;
	rd_kafka_resp_err_t code = rd->message_headers(r->message, &headers);
	const char *name;
	const void *bytes;
	size_t n;

	if (code == RD_KAFKA_RESP_ERR_NO_ERROR)
		code = rd->header_get_all(headers, i, &name, &bytes, &n);
	if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
		return code;
	BF_ASSERT(name != NULL && n <= INT32_MAX);
	*key = (BfView){(const uint8_t *) name, (uint32_t) strlen(name)};
	*value = (BfView){bytes, (uint32_t) n};
	return code;
}

BfStatus
bf_kafka_record_header(const BfKafkaRecord *r, size_t i, BfView *key, BfView *value, bool *found,
					   BfError *err)
{
	const rd_kafka_resp_err_t code = r->copy != NULL ? header_of_copy(r->copy, i, key, value)
													 : header_of_message(r, i, key, value);

	*found = code == RD_KAFKA_RESP_ERR_NO_ERROR;
	BF_DATA(err, *found || code == RD_KAFKA_RESP_ERR__NOENT, -1,
			"the headers of the record at offset %lld are damaged", (long long) r->offset);
	return BF_OK;
}

BfStatus
bf_kafka_record_epoch(const BfKafkaRecord *r, int32_t *epoch, BfError *err)
{
	if (r->client->rd->message_leader_epoch == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "leader epochs need librdkafka 2.1 or later");
	*epoch = r->copy != NULL ? r->copy->epoch : r->client->rd->message_leader_epoch(r->message);
	return BF_OK;
}
