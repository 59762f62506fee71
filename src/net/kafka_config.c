/*
 * net/kafka_config.c: the configuration of a topic, by DescribeConfigs; see internal.h.
 */
#include "net/internal.h"

#include "base/minmax.h"

/* Whoever does not answer at once is taken not to tell. */
#define CONFIG_MS 2000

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

/* The library itself ends a request that takes too long, and answers with an error. So the client
 * is left without an open request, and stays usable. */
BfStatus
bfi_kafka_ask_config(BfKafkaClient *c, const char *topic, rd_kafka_event_t **answer, BfError *err)
{
	rd_kafka_ConfigResource_t *what = c->rd->ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic);
	rd_kafka_AdminOptions_t *options = c->rd->AdminOptions_new(c->handle, RD_KAFKA_ADMIN_OP_ANY);
	rd_kafka_queue_t *queue = c->rd->queue_new(c->handle);
	BfStatus status;

	BF_ASSERT(what != NULL && options != NULL && queue != NULL);
	c->rd->AdminOptions_set_request_timeout(
		options, (int) BF_MIN(CONFIG_MS, c->settings.timeout_s * INT64_C(500)), NULL, 0);
	c->rd->DescribeConfigs(c->handle, &what, 1, options, queue);
	status = bfi_kafka_await(c, queue, answer, err);
	c->rd->queue_destroy(queue);
	c->rd->AdminOptions_destroy(options);
	c->rd->ConfigResource_destroy(what);
	return status;
}
