/*
 * net/kafka_produce.c: see kafka_produce.h.
 */
#include "net/kafka_produce.h"

#include "base/ascii.h"
#include "net/internal.h"

#define FIXED_ARGUMENTS 6
/* The library's batch.size. */
#define USUAL_BATCH_BYTES 1000000
/* The library refuses what its queue could never hold as if there were no room yet. */
#define VALUE_BYTES_MAX ((uint32_t) BFI_KAFKA_QUEUE_KB * 1024)

static BfStatus
not_taken(BfKafkaClient *c, rd_kafka_resp_err_t code, BfError *err)
{
	char why[BF_ERROR_TEXT_MAX];
	rd_kafka_resp_err_t fatal = c->rd->fatal_error(c->handle, why, sizeof why);
	bool large = code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE ||
				 code == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE;

	BF_ASSERT(code != RD_KAFKA_RESP_ERR_NO_ERROR);
	c->broken = true;
	/* After a fatal error, the records' own code says only that they were purged. */
	if (fatal != RD_KAFKA_RESP_ERR_NO_ERROR)
		BF_FAIL(err,
				bfi_kafka_refused(c, fatal, &(BfError){0}) == BF_ERR_AUTH ? BF_ERR_AUTH : BF_ERR_IO,
				"the producer has failed: %s", why);
	BF_TRY(bfi_kafka_refused(c, code, err));
	BF_FAIL(err, large ? BF_ERR_LIMIT : BF_ERR_IO, "a record was not taken: %s",
			c->rd->err2str(code));
}

/* Until no more than so many are on their way. The timeout is for each step forward. */
static BfStatus
await_deliveries(BfKafkaClient *c, int64_t left, BfError *err)
{
	int64_t deadline = bfi_kafka_deadline(c);

	BF_ASSERT(left >= 0);
	while (c->produce.given - c->produce.delivered > left)
	{
		int64_t before = c->produce.delivered;

		if (left == 0)
			c->rd->flush(c->handle, BFI_KAFKA_WAIT_MS);
		else
			c->rd->poll(c->handle, BFI_KAFKA_WAIT_MS);
		if (c->produce.failure != RD_KAFKA_RESP_ERR_NO_ERROR)
			return not_taken(c, c->produce.failure, err);
		if (c->produce.given == c->produce.delivered)
			break;
		if (c->produce.delivered > before)
			deadline = bfi_kafka_deadline(c);
		BF_TRY(bfi_kafka_go_on(c, 0, deadline, RD_KAFKA_RESP_ERR__MSG_TIMED_OUT, err));
	}
	return BF_OK;
}

static BfStatus
hand_over(BfKafkaClient *c, const rd_kafka_vu_t *arguments, size_t n, BfError *err)
{
	for (;;)
	{
		rd_kafka_error_t *error = c->rd->produceva(c->handle, arguments, n);
		rd_kafka_resp_err_t code;

		if (error == NULL)
			break;
		code = c->rd->error_code(error);
		c->rd->error_destroy(error);
		if (code != RD_KAFKA_RESP_ERR__QUEUE_FULL || c->produce.given == c->produce.delivered)
			return not_taken(c, code, err);
		BF_TRY(await_deliveries(c, c->produce.given - c->produce.delivered - 1, err));
	}
	c->produce.given++;
	return BF_OK;
}

static rd_kafka_vu_t
bytes_argument(rd_kafka_vtype_t type, BfView bytes)
{
	return (rd_kafka_vu_t){type, .u.mem = {(void *) bytes.ptr, bytes.len}};
}

BfStatus
bf_kafka_produce(BfKafkaClient *c, BfArena *scratch, const BfKafkaNewRecord *r, BfError *err)
{
	BfArenaMark mark = bf_arena_mark(scratch);
	rd_kafka_vu_t *v;
	BfStatus status;

	BF_ASSERT(c->settings.produces && r->n_headers >= 0 && r->timestamp_ms >= 0);
	if (r->value.len > VALUE_BYTES_MAX)
		return not_taken(c, RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, err);
	BF_TRY(bfi_kafka_use_topic(c, r->topic, err));
	BF_NEW_RAW(scratch, v, FIXED_ARGUMENTS + r->n_headers, err);
	v[0] = (rd_kafka_vu_t){RD_KAFKA_VTYPE_RKT, .u.rkt = c->topic};
	v[1] = (rd_kafka_vu_t){RD_KAFKA_VTYPE_PARTITION, .u.i32 = r->partition};
	v[2] = (rd_kafka_vu_t){RD_KAFKA_VTYPE_TIMESTAMP, .u.i64 = r->timestamp_ms};
	v[3] = (rd_kafka_vu_t){RD_KAFKA_VTYPE_MSGFLAGS, .u.i = RD_KAFKA_MSG_F_COPY};
	v[4] = bytes_argument(RD_KAFKA_VTYPE_KEY, r->key);
	v[5] = bytes_argument(RD_KAFKA_VTYPE_VALUE, r->value);
	for (int32_t i = 0; i < r->n_headers; i++)
		v[FIXED_ARGUMENTS + i] = (rd_kafka_vu_t){
			RD_KAFKA_VTYPE_HEADER,
			.u.header = {r->headers[i].key, r->headers[i].value.ptr, r->headers[i].value.len}};
	status = hand_over(c, v, (size_t) (FIXED_ARGUMENTS + r->n_headers), err);
	bf_arena_rewind(scratch, mark);
	return status;
}

BfStatus
bf_kafka_flush(BfKafkaClient *c, BfError *err)
{
	BF_ASSERT(c->settings.produces);
	return await_deliveries(c, 0, err);
}

BfStatus
bf_kafka_batch_limit(BfKafkaClient *c, const char *topic, int32_t *bytes, BfError *err)
{
	rd_kafka_event_t *answer;
	const char *text;
	int64_t limit = 0;
	int32_t n_partitions;

	/* This waits for a connection as long as the timeout allows. */
	BF_TRY(bf_kafka_partitions(c, topic, &n_partitions, err));
	BF_TRY(bfi_kafka_ask_config(c, topic, &answer, err));
	text = answer == NULL ? NULL : bfi_kafka_config_value(c->rd, answer, "max.message.bytes");
	if (text != NULL && bf_ascii_digit(text[0]))
		(void) bf_ascii_number(text, strlen(text), INT64_MAX, &limit);
	if (answer != NULL)
		c->rd->event_destroy(answer);
	*bytes = limit > 0 && limit < USUAL_BATCH_BYTES ? (int32_t) limit : 0;
	return BF_OK;
}
