/*
 * net/kafka_group.c: see kafka_group.h.
 */
#include "net/kafka_group.h"

#include "net/internal.h"

static BfStatus
check_answer(const BfiRdkafka *rd, rd_kafka_event_t *answer, BfError *err)
{
	rd_kafka_resp_err_t code = rd->event_error(answer);
	size_t n = 0;
	const void *const *groups =
		code == RD_KAFKA_RESP_ERR_NO_ERROR ? rd->group.results(answer, &n) : NULL;
	const rd_kafka_topic_partition_list_t *list = n > 0 ? rd->group.partitions(groups[0]) : NULL;

	if (n > 0 && rd->group.error(groups[0]) != NULL)
		code = rd->error_code(rd->group.error(groups[0]));
	for (int i = 0; list != NULL && i < list->cnt && code == RD_KAFKA_RESP_ERR_NO_ERROR; i++)
		code = list->elems[i].err;
	if (code == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID)
		BF_FAIL(err, BF_ERR_CONFLICT, "the group has members");
	if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
		BF_FAIL(err, BF_ERR_IO, "%s", rd->err2str(code));
	return BF_OK;
}

/* A coordinator that does not answer says nothing about the other brokers, so the client stays
 * usable. */
static BfStatus
await_answer(BfKafkaClient *c, rd_kafka_queue_t *queue, BfError *err)
{
	for (int ms = 0; ms < c->settings.timeout_s * 1000; ms += BFI_KAFKA_WAIT_MS)
	{
		rd_kafka_event_t *answer = c->rd->queue_poll(queue, BFI_KAFKA_WAIT_MS);

		if (answer != NULL)
		{
			const BfStatus status = check_answer(c->rd, answer, err);

			c->rd->event_destroy(answer);
			return status;
		}
		BF_TRY(bf_check_cancel(c->net->host, err));
	}
	return bf_net_unreachable(err, "the group's coordinator does not answer");
}

BfStatus
bf_kafka_group_report(BfKafkaClient *c, const char *group, const char *topic,
					  const int64_t *offsets, int32_t n, BfError *err)
{
	const BfiRdkafka *rd = c->rd;
	rd_kafka_topic_partition_list_t *list;
	rd_kafka_queue_t *queue;
	BfStatus status;
	void *request;

	if (rd->group.alter == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "reports to a group need librdkafka 2.0 or later");
	BF_TRY(bfi_kafka_renew_token(c, err));
	list = rd->topic_partition_list_new(n);
	for (int32_t p = 0; p < n; p++)
		rd->topic_partition_list_add(list, topic, p)->offset = offsets[p];
	request = rd->group.request_new(group, list);
	queue = rd->queue_new(c->handle);
	rd->group.alter(c->handle, &request, 1, NULL, queue);
	status = await_answer(c, queue, err);
	rd->queue_destroy(queue);
	rd->group.request_destroy(request);
	rd->topic_partition_list_destroy(list);
	return status;
}
