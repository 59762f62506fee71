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
	BfMap known; /* the set of topics found; the caller initializes it; its arena gets the names */
	BfNames names; /* the topics' names, in the order in which they were found */
} BfRocketTopics;

/* Adds the topics of a RocketMQ store. After a failure, the topics found so far remain. */
extern BfStatus
bf_rocket_add_topics(BfRocketTopics *t, BfRocketStore *store, BfError *err) BF_MUST_CHECK;

#endif
