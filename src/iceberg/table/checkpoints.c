/*
 * iceberg/table/checkpoints.c: see checkpoints.h.
 */
#include "iceberg/table/checkpoints.h"

#include "iceberg/table/history.h"

#define FLINK_JOB "flink.job-id"
#define FLINK_OPERATOR "flink.operator-id"
#define FLINK_CHECKPOINT "flink.max-committed-checkpoint-id"
/* The checkpoint of a job whose input has ended. */
#define FLINK_END "9223372036854775807"
#define SPARK_QUERY "spark.sql.streaming.queryId"
#define SPARK_EPOCH "spark.sql.streaming.epochId"
/* The control topic and the connector's group follow. */
#define CONNECT_OFFSETS "kafka.connect.offsets."

typedef struct Writer
{
	const char *name; /* NULL = the snapshot has no checkpoint */
	const char *part;
} Writer;

static bool
is_of_connect(const char *key)
{
	return strncmp(key, CONNECT_OFFSETS, strlen(CONNECT_OFFSETS)) == 0;
}

bool
bf_ice_is_checkpoint_key(const char *key)
{
	static const char *const keys[] = {FLINK_JOB, FLINK_OPERATOR, FLINK_CHECKPOINT, SPARK_QUERY,
									   SPARK_EPOCH};

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (strcmp(key, keys[i]) == 0)
			return true;
	return is_of_connect(key);
}

static Writer
writer_of(const BfIceSnapshot *s)
{
	const char *checkpoint = bf_ice_summary(s, FLINK_CHECKPOINT);
	const char *part = bf_ice_summary(s, FLINK_OPERATOR);

	if (checkpoint != NULL && strcmp(checkpoint, FLINK_END) != 0)
		return (Writer){bf_ice_summary(s, FLINK_JOB), part != NULL ? part : ""};
	for (int32_t i = 0; i < s->n_summary; i++)
		if (is_of_connect(s->summary_keys[i]))
			return (Writer){s->summary_keys[i], ""};
	return (Writer){bf_ice_summary(s, SPARK_QUERY), ""};
}

static bool
is_among(const Writer *all, int32_t n, Writer w)
{
	for (int32_t i = 0; i < n; i++)
		if (strcmp(all[i].name, w.name) == 0 && strcmp(all[i].part, w.part) == 0)
			return true;
	return false;
}

/* The walk crosses gaps, so that a chain which an earlier release has broken is mended. */
BfIceCheckpoints
bf_ice_checkpoints(const BfIceMetadata *m)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	BfIceCheckpoints found = {.are_at_head = true};
	Writer writers[BF_ICE_WRITERS_MAX];

	for (int32_t i = 0; s != NULL && i < m->snapshots.n && found.surplus == NULL;
		 i++, s = bf_ice_ancestor(m, s))
	{
		const Writer w = writer_of(s);

		if (w.name == NULL || is_among(writers, found.n, w))
			continue;
		if (found.n == BF_ICE_WRITERS_MAX)
		{
			found.surplus = s;
			continue;
		}
		found.are_at_head = found.n == i;
		writers[found.n] = w;
		found.last[found.n++] = s;
	}
	return found;
}
