/*
 * log/rocketmq/topics.c: see topics.h.
 */
#include "log/rocketmq/topics.h"

#include <string.h>

/* Light queues name messages of other topics. */
#define LIGHT_QUEUE_PREFIX "%LMQ%"

static BfStatus
add_topic(BfRocketTopics *t, const void *name, size_t n, BfError *err)
{
	const uint32_t before = t->known.n;
	BfArena *a = t->known.arena;
	int64_t *unused;

	BF_TRY(bf_map_put(&t->known, name, n, bf_map_hash(&t->known, name, n), 0, &unused, err));
	return t->known.n == before ? BF_OK
								: bf_names_add(a, &t->names, bf_arena_strndup(a, name, n), err);
}

static BfStatus
add_directory(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	if (kind != BF_PATH_DIR || strncmp(name, LIGHT_QUEUE_PREFIX, strlen(LIGHT_QUEUE_PREFIX)) == 0)
		return BF_OK;
	return add_topic(arg, name, strlen(name), err);
}

/* Directories of queues may be missing, so all messages are looked at. */
BfStatus
bf_rocket_add_topics(BfRocketTopics *t, BfRocketStore *store, BfError *err)
{
	BfRange all = {bf_rocket_start(store), -1};
	BfRangeSet spans = {0, &all};
	int64_t reached = -1;
	BfRocketShare share = {&spans, &spans, 0, &reached};
	const BfRocketMessage *m;
	BfRocketWalk *walk;

	BF_TRY(bf_rocket_queued_topics(store, add_directory, t, err));
	BF_TRY(bf_rocket_end(store, &share.end, err));
	all.last = share.end - 1;
	spans.n = all.first <= all.last;
	BF_TRY(bf_rocket_walk_new(store, &share, &walk, err));
	for (;;)
	{
		BF_TRY(bf_rocket_walk_next(walk, &m, err));
		if (m == NULL)
			return BF_OK;
		BF_TRY(add_topic(t, m->topic.ptr, m->topic.len, err));
	}
}
