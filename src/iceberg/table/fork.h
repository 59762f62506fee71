/*
 * iceberg/table/fork.h: detects whether main was rolled back between two states of a table.
 *
 *            .--- dropped --- from          main as it was
 *   common -<
 *            '--- returned --- head         main as it is
 *
 * Either state may have expired snapshots that the other one still has, so both are consulted.
 */
#ifndef BF_ICEBERG_FORK_H
#define BF_ICEBERG_FORK_H

#include "iceberg/table/table.h"

typedef enum BfIceMove
{
	BF_ICE_MOVE_AHEAD,	/* main's new head descends from its old head */
	BF_ICE_MOVE_BACK,	/* main was rolled back: the old head is not an ancestor */
	BF_ICE_MOVE_UNKNOWN /* the snapshots that would link both heads have expired */
} BfIceMove;

/*
 * Describes how main has moved between two states. The snapshots are borrowed from the old state.
 */
typedef struct BfIceFork
{
	BfIceMove move;
	/* After a rollback, the sequence number of the common ancestor, or a lower bound for it. */
	int64_t common_sequence;
	/* The newest rolled-back snapshot that has deletes of ours; NULL if none is known. */
	const BfIceSnapshot *publisher;
	bool incomplete; /* true if some rolled-back snapshots have expired */
	/* Our newest snapshot that had been rolled back and is on main again, or NULL. */
	const BfIceSnapshot *returned;
} BfIceFork;

/*
 * Finds how main has moved from its head `from` in `old` to its head in `next`. `from` is NULL if
 * main had no snapshot.
 */
extern BfStatus bf_ice_fork(BfArena *a, const BfIceMetadata *old, const BfIceSnapshot *from,
							const BfIceMetadata *next, BfIceFork *out, BfError *err) BF_MUST_CHECK;
/* Returns true if a snapshot of a later state is not new, but back from the archive (archive.h). */
extern bool bf_ice_is_restored(const BfIceMetadata *old, const BfIceSnapshot *s);

#endif
