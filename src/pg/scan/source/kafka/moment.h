/*
 * pg/scan/source/kafka/moment.h: where the partitions of a topic start and end, once per snapshot.
 */
#ifndef BIFANG_PG_SCAN_KAFKA_MOMENT_H
#define BIFANG_PG_SCAN_KAFKA_MOMENT_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "net/kafka_topic.h"
#include "pg/catalog/option/options.h"

/* For a client that is needed for some questions only. */
extern MemoryContext bifang_asking_context(void);

/* Arrays are palloc'd, and the caller's own. Without a snapshot the brokers are asked each time. */
extern BfKafkaMoment bifang_moment_of(const BifangOptions *o, Snapshot snap);
/* The same, but it returns what went wrong with the brokers. */
extern BfStatus
bifang_moment_try(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m, BfError *err);
extern void bifang_moment_pin(Snapshot snap, const char *key, const BfKafkaMoment *m);
/* false: the snapshot has none under that key. */
extern bool bifang_moment_pinned(Snapshot snap, const char *key, BfKafkaMoment *out);

#endif
