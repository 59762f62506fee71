/*
 * pg/scan/source/rocketmq/rocketmq.h: store directories of RocketMQ brokers, one or those of a
 * glob.
 *
 * Their columns are in exec/read/broker/rocketmq_reader.h and values.h. Where a commit log ends is
 * decided by the first pass over it, or before other processes help, and kept for the whole
 * snapshot and all topics.
 */
#ifndef BIFANG_PG_SCAN_ROCKETMQ_ROCKETMQ_H
#define BIFANG_PG_SCAN_ROCKETMQ_ROCKETMQ_H

#include "pg/scan/read/kind.h"

extern const BifangKind bifang_kind_rocketmq;

#endif
