/*
 * net/kafka_retention.c: see kafka_retention.h.
 */
#include "net/kafka_retention.h"

#include "base/ascii.h"
#include "net/internal.h"

typedef struct Retention
{
	int64_t ms; /* -1: none is known */
	bool by_size;
} Retention;

static void
read_config(const BfiRdkafka *rd, rd_kafka_event_t *answer, Retention *out)
{
	const char *policy = bfi_kafka_config_value(rd, answer, "cleanup.policy");
	const char *ms = bfi_kafka_config_value(rd, answer, "retention.ms");
	const char *bytes = bfi_kafka_config_value(rd, answer, "retention.bytes");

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
	rd_kafka_event_t *answer;

	*out = (Retention){-1, true};
	BF_TRY(bfi_kafka_ask_config(c, topic, &answer, err));
	if (answer == NULL)
		return BF_OK;
	read_config(c->rd, answer, out);
	c->rd->event_destroy(answer);
	return BF_OK;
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
