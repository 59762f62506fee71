/*
 * net/kafka_config.c: the configuration of a topic, by DescribeConfigs; see internal.h.
 */
#include "net/internal.h"

/* Whoever does not answer at once is taken not to tell. */
#define CONFIG_WAITS 40

const char *
bfi_kafka_config_value(const BfiRdkafka *rd, rd_kafka_event_t *answer, const char *name)
{
	const rd_kafka_DescribeConfigs_result_t *result = rd->event_DescribeConfigs_result(answer);
	const rd_kafka_ConfigResource_t **topics;
	const rd_kafka_ConfigEntry_t **entries;
	size_t n = 0;

	if (result == NULL || rd->event_error(answer) != RD_KAFKA_RESP_ERR_NO_ERROR)
		return NULL;
	topics = rd->DescribeConfigs_result_resources(result, &n);
	if (n != 1)
		return NULL;
	entries = rd->ConfigResource_configs(topics[0], &n);
	for (size_t i = 0; i < n; i++)
		if (strcmp(rd->ConfigEntry_name(entries[i]), name) == 0)
			return rd->ConfigEntry_value(entries[i]);
	return NULL;
}

BfStatus
bfi_kafka_ask_config(BfKafkaClient *c, const char *topic, rd_kafka_event_t **answer, BfError *err)
{
	rd_kafka_ConfigResource_t *what = c->rd->ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic);
	rd_kafka_queue_t *queue = c->rd->queue_new(c->handle);
	BfStatus status = BF_OK;

	BF_ASSERT(what != NULL && queue != NULL);
	*answer = NULL;
	c->rd->DescribeConfigs(c->handle, &what, 1, NULL, queue);
	for (int i = 0; i < CONFIG_WAITS && *answer == NULL && status == BF_OK; i++)
	{
		*answer = c->rd->queue_poll(queue, BFI_KAFKA_WAIT_MS);
		if (*answer == NULL)
			status = bf_check_cancel(c->net->host, err);
	}
	c->rd->queue_destroy(queue);
	c->rd->ConfigResource_destroy(what);
	return status;
}
