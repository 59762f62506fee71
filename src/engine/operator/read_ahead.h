/*
 * engine/operator/read_ahead.h: runs readers on threads, ahead of an owner that wants their
 * batches.
 *
 * The owner gets the batches and the errors in the order in which it would get them alone. The
 * batches stay vectors, so a host that makes its own values of them pays for no lanes. This is an
 * engine of one source and one stream (engine/pipeline/driver.h).
 */
#ifndef BF_ENGINE_OPERATOR_READ_AHEAD_H
#define BF_ENGINE_OPERATOR_READ_AHEAD_H

#include "engine/operator/scan.h"
#include "engine/pipeline/driver.h"

/*
 * The host's callbacks that open and close splits (the parts of a scan). Only the main thread calls
 * them.
 */
typedef struct BfSplitSupply
{
	/*
	 * Opens the next split. Sets the task's data to a BfScanSplit, and owner_only. The data stays
	 * NULL at the end.
	 */
	BfStatus (*open)(struct BfSplitSupply *s, BfTask *task, BfError *err);
	void (*close)(struct BfSplitSupply *s, BfScanSplit *split);
} BfSplitSupply;

typedef struct BfReadAhead BfReadAhead;

/*
 * Creates a read-ahead queue with up to n_threads threads. The callbacks in `supply` are borrowed.
 * bf_read_ahead_halt or _end must be called before the arena is freed.
 */
extern BfStatus
bf_read_ahead_new(BfArena *a, BfSplitSupply *supply, int32_t n_threads, BfStreamLimits limits,
				  BfReadAhead **out, BfError *err) BF_MUST_CHECK;
/*
 * Returns the next batch and its split. Each split comes once with a NULL batch, and then with each
 * of its batches. A batch is valid until the next call. *split is NULL at the end.
 */
extern BfStatus bf_read_ahead_next(BfReadAhead *r, BfScanSplit **split, const BfBatch **batch,
								   BfError *err) BF_MUST_CHECK;
/* Cancels and joins the threads, but does not close the open splits. */
extern void bf_read_ahead_halt(BfReadAhead *r);
/*
 * Stops the threads, and closes the open splits. Returns the number of threads that it has stopped.
 */
extern int64_t bf_read_ahead_end(BfReadAhead *r);

#endif
