/*
 * pg/scan/source/kafka_dir/kafka_dir.h: partition directories of a Kafka broker, one or those of a
 * glob.
 *
 * Their columns are in read/readers/broker/kafka_columns.h and values.h. Where a log ends is
 * decided by the first pass over it, or before other processes help, and kept for the whole
 * snapshot: with isolation read_committed it is the last stable offset, for what was open then may
 * have committed since.
 */
#ifndef BIFANG_PG_SCAN_KAFKA_DIR_KAFKA_DIR_H
#define BIFANG_PG_SCAN_KAFKA_DIR_KAFKA_DIR_H

#include "pg/scan/read/import.h"
#include "pg/scan/read/kind.h"

extern const BifangKind bifang_kind_kafka_dir;

/* kafka_dir.c */
/* Is it the directory of a partition? *topic is palloc'd. */
extern bool bifang_kafka_dir_partition(const char *path, char **topic, int32 *partition);
/* Fixes where the log ends, for all scans of the snapshot. What was read for that is added to `io`,
 * unless it is NULL. */
extern void bifang_kafka_dir_fix_end(const BifangWorklist *w, const BifangOptions *o,
									 BfScanSource *f, BfIoCounters *io);

/* unit.c */
extern void bifang_kafka_dir_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u);

/* import.c */
extern void bifang_kafka_dir_import(BifangImport *im);

#endif
