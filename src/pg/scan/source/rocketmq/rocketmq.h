/*
 * pg/scan/source/rocketmq/rocketmq.h: store directories of RocketMQ brokers, one or those of a
 * glob.
 *
 * Their columns are in read/readers/broker/rocketmq_reader.h and values.h. Where a commit log ends
 * is decided by the first pass over it, or before other processes help, and kept for the whole
 * snapshot and all topics.
 */
#ifndef BIFANG_PG_SCAN_ROCKETMQ_ROCKETMQ_H
#define BIFANG_PG_SCAN_ROCKETMQ_ROCKETMQ_H

#include "pg/scan/read/import.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/records.h"
#include "pg/server/error.h"
#include "scan/rocketmq.h"

extern const BifangKind bifang_kind_rocketmq;

/* A work list's `own`. */
typedef struct BifangRocket
{
	BifangRecords records; /* first: it is taken for the whole */
	const char *topic;	   /* in UTF-8; NULL = all */
	/* What the pieces of a store share, as long as the plan lasts. */
	const BfScanSource *selected; /* NULL = none */
	BfRangeSet spans;
	int64 reached;
} BifangRocket;

/* store.c */
/* NULL: the path is no store. `topic` and `counters` may be NULL. */
extern BfRocketStore *
bifang_rocket_open(BfArena *a, const char *path, const char *topic, BfLogCounters *counters);
extern void bifang_rocket_no_store(const char *location) BIFANG_NORETURN;
/* Fixes where the commit log ends, for all scans of the snapshot. */
extern void bifang_rocket_fix_end(const BifangWorklist *w, BfScanSource *f, BfRocketStore *store);

/* unit.c */
extern void bifang_rocket_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u);

/* import.c */
extern void bifang_rocket_import(BifangImport *im);

#endif
