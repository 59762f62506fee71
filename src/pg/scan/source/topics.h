/*
 * pg/scan/source/topics.h: what kinds share whose tables are topics of Kafka, wherever the records
 * are.
 *
 * Their columns are in read/readers/broker/kafka_columns.h and values.h; sources are partitions.
 */
#ifndef BIFANG_PG_SCAN_TOPICS_H
#define BIFANG_PG_SCAN_TOPICS_H

#include "postgres.h"

#include "pg/scan/read/import.h"
#include "pg/scan/source/records.h"

extern const BifangLogColumns bifang_topic_columns;

/* A kind's `join` and `plan`. */
extern void bifang_topic_describe(BifangWorklist *w, const BifangOptions *o);
extern void bifang_topic_plan(BifangWorklist *w, uint32 prune);
/* The command for a table with all partitions of the topic, if it is wanted. */
extern void bifang_topic_import(BifangImport *im, const char *topic);

#endif
