/*
 * iceberg/table/checkpoints.h: the last commit of each streaming writer of a table.
 *
 * Flink, Spark's structured streaming and Iceberg's sink for Kafka Connect record their progress in
 * the summaries of their snapshots. After a restart, a writer follows the parents from main's head
 * to its newest summary. If that chain is broken, it commits its last checkpoint a second time.
 *
 * So no expiry passes such a summary (commit/commit_expire.c). Before history is expired or
 * thinned, a snapshot that changes no file repeats the summary's checkpoint on main's head.
 *
 * That is done for the most recent writers. The checkpoint of an earlier one becomes the property
 * `bifang.checkpoint.<writer>`, by which its second commit is recognized and refused.
 */
#ifndef BF_ICEBERG_CHECKPOINTS_H
#define BF_ICEBERG_CHECKPOINTS_H

#include <jansson.h>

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
} BfIceCheckpoints;

extern BfIceCheckpoints bf_ice_checkpoints(const BfIceMetadata *m);
/* True if a summary's key is part of a checkpoint. */
extern bool bf_ice_is_checkpoint_key(const char *key);
/* Records the checkpoints of the writers that are not kept, in the tree of m's next state. */
extern BfStatus bf_ice_record_checkpoints(BfArena *a, const BfIceMetadata *m, json_t *root,
										  BfError *err) BF_MUST_CHECK;
/* Fails with CONFLICT if an engine's new snapshot repeats a checkpoint that is recorded so. */
extern BfStatus bf_ice_check_checkpoint(BfArena *a, const BfIceMetadata *old,
										const BfIceSnapshot *s, BfError *err) BF_MUST_CHECK;

#endif
