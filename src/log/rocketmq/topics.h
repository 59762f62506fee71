/*
 * log/rocketmq/topics.h: the topics that have queues or messages in some stores.
 */
#ifndef BF_LOG_ROCKETMQ_TOPICS_H
#define BF_LOG_ROCKETMQ_TOPICS_H

#include "base/map.h"
#include "base/names.h"
#include "log/rocketmq/store.h"

typedef struct BfRocketTopics
{
	BfMap known;   /* the caller initializes it; its arena gets the names */
	BfNames names; /* in the order in which they were found */
} BfRocketTopics;

/* After a failure, the topics that were found until then are there. */
extern BfStatus
bf_rocket_add_topics(BfRocketTopics *t, BfRocketStore *store, BfError *err) BF_MUST_CHECK;

#endif
