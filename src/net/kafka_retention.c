/*
 * net/kafka_retention.c: see kafka_retention.h.
 */
#include "net/kafka_retention.h"

#include "base/ascii.h"
#include "net/internal.h"

/* Whoever does not answer at once is taken not to tell. */
#define CONFIG_WAITS 40

typedef struct Retention
{
	int64_t ms; /* -1: none is known */
	bool by_size;
} Retention;

/* NULL: the answer lacks it. */
static const char *
config_value(const BfiRdkafka *rd, rd_kafka_event_t *answer, const char *name)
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

static void
read_config(const BfiRdkafka *rd, rd_kafka_event_t *answer, Retention *out)
{
	const char *policy = config_value(rd, answer, "cleanup.policy");
	const char *ms = config_value(rd, answer, "retention.ms");
	const char *bytes = config_value(rd, answer, "retention.bytes");

	if (policy == NULL || ms == NULL || bytes == NULL)
		return;
	*out = (Retention){-1, false};
	if (strstr(policy, "delete") == NULL)
		return;
	out->by_size = bf_ascii_digit(bytes[0]);
	if (bf_ascii_digit(ms[0]))
		(void) bf_ascii_number(ms, strlen(ms), INT64_MAX, &out->ms);
}

static BfStatus
ask_retention(BfKafkaClient *c, const char *topic, Retention *out, BfError *err)
{
	rd_kafka_ConfigResource_t *what = c->rd->ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic);
	rd_kafka_queue_t *queue = c->rd->queue_new(c->handle);
	rd_kafka_event_t *answer = NULL;
	BfStatus status = BF_OK;

	BF_ASSERT(what != NULL && queue != NULL);
	*out = (Retention){-1, true};
	c->rd->DescribeConfigs(c->handle, &what, 1, NULL, queue);
	for (int i = 0; i < CONFIG_WAITS && answer == NULL && status == BF_OK; i++)
	{
		answer = c->rd->queue_poll(queue, BFI_KAFKA_WAIT_MS);
		status = bf_check_cancel(bf_arena_host(c->arena), err);
	}
	if (answer != NULL)
	{
		read_config(c->rd, answer, out);
		c->rd->event_destroy(answer);
	}
	c->rd->queue_destroy(queue);
	c->rd->ConfigResource_destroy(what);
	return status;
}

BfStatus
bf_kafka_retention_is_near(BfKafkaClient *c, const char *topic, const BfKafkaMoment *m,
						   const int64_t *unread, int64_t now_ms, bool *near, BfError *err)
{
	Retention r;

	BF_TRY(ask_retention(c, topic, &r, err));
	*near = false;
	for (int32_t p = 0; p < m->n_partitions && !*near; p++)
	{
		BfiKafkaFirst first;

		BF_ASSERT(m->starts[p] <= unread[p] && unread[p] <= m->ends[p]);
		*near = r.by_size && m->starts[p] > 0 && unread[p] - m->starts[p] < m->ends[p] - unread[p];
		if (*near || r.ms < 0 || unread[p] == m->ends[p])
			continue;
		BF_TRY(bfi_kafka_fetch_first(c, topic, p, unread[p], &first, err));
		*near = first.offset >= 0 && first.time_ms >= 0 && first.time_ms < now_ms - r.ms / 2;
	}
	return BF_OK;
}
