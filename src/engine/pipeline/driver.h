/*
 * engine/pipeline/driver.h: runs the tasks of an operator, on the owner's thread and on others.
 *
 * There are two ways to read an operator. A drain hands each chunk to a sink on the thread that
 * has made it. A stream gives the chunks to the owner in the order of their tasks, while threads
 * fill queues with those of the next tasks.
 *
 * All functions are for the owner. It opens and ends the tasks, serves the calls that threads
 * cannot make (base/owner.h), and works on tasks itself. So it needs no thread, and a source or a
 * call may use the driver again.
 */
#ifndef BF_ENGINE_PIPELINE_DRIVER_H
#define BF_ENGINE_PIPELINE_DRIVER_H

#include "engine/pipeline/engine.h"

/*
 * A sink's callback that receives each non-empty chunk. No two calls for one worker slot overlap.
 */
typedef BfStatus (*BfConsume)(BfOperator *sink, int32_t slot, const BfChunk *chunk, BfError *err);

/*
 * Passes all chunks of the input to `consume`, and then stops the input. With `in_order`, the main
 * thread consumes them in task order, in slot 0.
 */
extern BfStatus bf_drain(BfOperator *input, bool in_order, BfConsume consume, BfOperator *sink,
						 BfError *err) BF_MUST_CHECK;

typedef struct BfStream BfStream;

/*
 * Starts the input, and opens an ordered stream of its chunks. Set `whole` if all rows will be
 * read; otherwise threads start only after the first few chunks.
 */
extern BfStatus
bf_stream_open(BfOperator *input, bool whole, BfStream **out, BfError *err) BF_MUST_CHECK;
/* Opens a stream whose reader has threads of its own, and takes all rows. The input starts with all
 * workers, and then leaves half of them to the reader. */
extern BfStatus
bf_stream_open_halved(BfOperator *input, BfStream **out, BfError *err) BF_MUST_CHECK;

typedef struct BfStreamLimits
{
	int32_t n_tasks;	/* most tasks that are open at once */
	size_t queue_bytes; /* size limit of each task's queue of chunks */
} BfStreamLimits;

/*
 * Opens an ordered stream of the input's chunks, for a caller that has much to do with each. The
 * main thread leaves all tasks to pool threads if it can.
 */
extern BfStatus bf_stream_open_delegating(BfOperator *input, BfStreamLimits limits, BfStream **out,
										  BfError *err) BF_MUST_CHECK;
/*
 * Returns the next non-empty chunk, or NULL at the end. A task's error comes after its earlier
 * rows.
 */
extern BfStatus bf_stream_next(BfStream *s, const BfChunk **out, BfError *err) BF_MUST_CHECK;
/* Closes the stream and stops its input. *s may be NULL, and is NULL afterwards. */
extern void bf_stream_close(BfStream **s);

#endif
