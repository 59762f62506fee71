/*
 * iceberg/table/checkpoints.h: the last commit of each streaming writer of a table.
 *
 * Flink, Spark's structured streaming and Iceberg's sink for Kafka Connect record their progress in
 * the summaries of their snapshots. After a restart, a writer follows the parents from main's head
 * to its newest summary. If that chain is broken, it commits its last checkpoint a second time.
 *
 * So no expiry passes such a summary (commit/commit_expire.c). Before history is expired or
 * thinned, a snapshot that changes no file repeats the summary's checkpoint on main's head.
 */
#ifndef BF_ICEBERG_CHECKPOINTS_H
#define BF_ICEBERG_CHECKPOINTS_H

#include "iceberg/table/table.h"

/* Each restart of a Flink job is another writer, and nothing tells that a writer has ended. */
#define BF_ICE_WRITERS_MAX 8

typedef struct BfIceCheckpoints
{
	int32_t n;
	/* For each writer, main's last snapshot with its checkpoint; the newest first. */
	const BfIceSnapshot *last[BF_ICE_WRITERS_MAX];
	/* True if main has no other snapshot from the oldest of those on. */
	bool are_at_head;
	/* The last checkpoint of the next writer, which is not kept; NULL = there is none. */
	const BfIceSnapshot *surplus;
} BfIceCheckpoints;

extern BfIceCheckpoints bf_ice_checkpoints(const BfIceMetadata *m);
/* True if a summary's key is part of a checkpoint. */
extern bool bf_ice_is_checkpoint_key(const char *key);

#endif
