/*
 * net/kafka_group.c: see kafka_group.h.
 *
 * A report is a consumer's plain commit. The admin call AlterConsumerGroupOffsets would need no
 * client of its own, but librdkafka frees such a request too early if it times out or cannot be
 * sent, and then aborts the process (confluentinc/librdkafka, pull request 5397).
 */
#include "net/kafka_group.h"

#include "net/internal.h"

static BfStatus
check_answer(const BfiRdkafka *rd, rd_kafka_event_t *answer, BfError *err)
{
	const rd_kafka_topic_partition_list_t *list = rd->event_topic_partition_list(answer);
	rd_kafka_resp_err_t code = rd->event_error(answer);

	for (int i = 0; list != NULL && i < list->cnt && code == RD_KAFKA_RESP_ERR_NO_ERROR; i++)
		code = list->elems[i].err;
	if (code == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID)
		BF_FAIL(err, BF_ERR_CONFLICT, "the group has members");
	if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
		BF_FAIL(err, BF_ERR_IO, "%s", rd->err2str(code));
	return BF_OK;
}

static BfStatus
commit(BfKafkaClient *c, const rd_kafka_topic_partition_list_t *list, rd_kafka_queue_t *queue,
	   BfError *err)
{
	const rd_kafka_resp_err_t code = c->rd->commit_queue(c->handle, list, queue, NULL, NULL);
	rd_kafka_event_t *answer;
	BfStatus status;

	if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
		BF_FAIL(err, BF_ERR_IO, "%s", c->rd->err2str(code));
	BF_TRY(bfi_kafka_await(c, queue, &answer, err));
	if (answer == NULL)
		return bf_net_unreachable(err, "the group's coordinator does not answer");
	status = check_answer(c->rd, answer, err);
	c->rd->event_destroy(answer);
	return status;
}

BfStatus
bf_kafka_group_report(BfKafkaClient *c, const char *topic, const int64_t *offsets, int32_t n,
					  BfError *err)
{
	rd_kafka_topic_partition_list_t *list;
	rd_kafka_queue_t *queue;
	int32_t n_partitions;
	BfStatus status;

	BF_ASSERT(c->settings.group != NULL);
	/* The first connection has a timeout of its own, and tells why a login fails. */
	if (!c->answered)
		BF_TRY(bf_kafka_partitions(c, topic, &n_partitions, err));
	BF_TRY(bfi_kafka_renew_token(c, err));
	list = c->rd->topic_partition_list_new(n);
	for (int32_t p = 0; p < n; p++)
		c->rd->topic_partition_list_add(list, topic, p)->offset = offsets[p];
	queue = c->rd->queue_new(c->handle);
	status = commit(c, list, queue, err);
	c->rd->queue_destroy(queue);
	c->rd->topic_partition_list_destroy(list);
	return status;
}
