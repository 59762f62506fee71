/*
 * engine/pipeline/operator.h: the interface that all operators implement.
 *
 * A query is a tree of operators, and any operator can be the input of any other. Rows are pulled
 * in chunks, one task at a time. A task is a share of the rows of one source, such as some row
 * groups of a file or one partition of a hash table. The driver (driver.h) runs several tasks at
 * once, each through the same operators but with states of its own, which a slot number selects.
 *
 *   source      makes tasks and gives their chunks
 *   streaming   passes its input's tasks on, and makes chunks of their chunks
 *   sink        reads all of an input when it starts, through the driver; then it is a source
 *
 *   new --start--> running --next_task, next, end_task--> running --stop--> new
 */
#ifndef BF_ENGINE_PIPELINE_OPERATOR_H
#define BF_ENGINE_PIPELINE_OPERATOR_H

#include <stdatomic.h>

#include "engine/compute/chunk.h"
#include "engine/pipeline/runtime_filter.h"
#include "engine/spill/spool.h"

#define BF_SLOTS_MAX 64

typedef struct BfEngine BfEngine;
typedef struct BfOperator BfOperator;

typedef struct BfTask
{
	BfOperator *source; /* the operator that made the task; NULL if there is no task */
	bool later;			/* true if there is no task yet: ask again when all open tasks have ended */
	bool owner_only;
	int64_t rows; /* estimated number of rows that the task reads */
	/* The following members are for the source's private use, and start as 0. */
	int64_t number;
	int64_t position;
	void *data;
} BfTask;

/* Hints that the driver gives a source when it asks for a task. */
typedef struct BfTaskHints
{
	bool idle;	  /* true if all earlier tasks have ended */
	bool ordered; /* true if chunks wait in queues, so small tasks are better */
	bool whole;	  /* true if all rows will be read */
} BfTaskHints;

/* One worker's state in an operator. The operator's own members follow this struct. */
typedef struct BfState
{
	BfArena *arena; /* holds this state and the worker's buffers */
	int32_t slot;
	int64_t rows;
	int64_t time_us;
	BfFilterSelectivity *trials; /* observed selectivity of each runtime filter */
	BfChunk filtered;
} BfState;

/*
 * An operator's methods. All but `begin`, `next`, `copy_bytes` and `copy` run on the main thread.
 * Any but `next` may be NULL.
 */
typedef struct BfMethods
{
	size_t state_bytes;
	/*
	 * Prepares an execution of the operator, before its first chunk. The default starts the first
	 * input.
	 */
	BfStatus (*start)(BfOperator *op, BfError *err);
	/* Describes the next task in *task, which is zeroed. The default asks the first input. */
	BfStatus (*next_task)(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err);
	/* Initializes one worker's state, which is zeroed. */
	BfStatus (*begin)(BfOperator *op, BfState *state, BfError *err);
	/*
	 * Returns the task's next chunk, or NULL at its end. It must return soon, with an empty chunk
	 * if necessary.
	 */
	BfStatus (*next)(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out,
					 BfError *err);
	/* Ends a task that the operator has made or passed on. The task's source is told first. */
	void (*end_task)(BfOperator *op, BfTask *task);
	/* Cleans up when the operator stops, before its worker states and memory are freed. */
	void (*stop)(BfOperator *op);
	/*
	 * Pushes a runtime filter on an output column down to the inputs. Returns false if the filter
	 * must still be applied to this operator's output.
	 */
	bool (*push_filter)(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter);
	/*
	 * These measure and copy a chunk that carries more than columns; other operators leave them
	 * NULL. A stream's queue calls these two, on any thread, in place of its own copy of the
	 * columns. SIZE_MAX: the chunk cannot be copied.
	 */
	size_t (*copy_bytes)(const BfChunk *chunk);
	const BfChunk *(*copy)(const BfChunk *chunk, const BfTask *task, void *to);
} BfMethods;

/* An operator's counters, for EXPLAIN. */
typedef struct BfCounters
{
	int64_t starts;
	int64_t rows;
	int64_t time_us;   /* time spent here and in the inputs, summed over all threads */
	int64_t threads;   /* greatest number of pool threads while the operator's tasks ran */
	int64_t reversals; /* number of executions in which a join swapped its build and probe sides */
	_Atomic int64_t spilled_bytes;
	_Atomic int64_t partitioned_rows;
	_Atomic int64_t filtered_rows; /* rows removed by runtime filters */
	_Atomic int64_t rejected_rows; /* rows removed by the operator's condition */
	_Atomic int64_t fallback_rows; /* rows that PostgreSQL had to compute one by one */
} BfCounters;

struct BfOperator
{
	const BfMethods *methods;
	BfEngine *engine;
	BfShape shape;
	int32_t n_inputs;
	BfOperator **inputs;
	BfOperator *parent;
	/* True if the operator keeps running when its parent stops, as its rows never change. */
	bool keeps;
	BfCounters count;
	/* The members from here on last for one execution, from start to stop. */
	BfArena *arena; /* the execution's memory, for the main thread only; NULL while not running */
	int32_t n_filters;
	BfLaneFilter filters[BF_FILTERS_MAX];
	BfState *states[BF_SLOTS_MAX];
};

/*
 * Allocates a zeroed struct of `bytes` that begins with a BfOperator, and links it to its inputs.
 * It lives as long as the engine.
 */
extern BfStatus
bf_operator_new(BfEngine *e, const BfMethods *methods, size_t bytes, BfOperator *const *inputs,
				int32_t n_inputs, void *out, BfError *err) BF_MUST_CHECK;
/* Sets the number of the operator's output columns. The caller fills in their *kinds. */
extern BfStatus
bf_operator_shape(BfOperator *op, int32_t n_lanes, BfLaneKind **kinds, BfError *err) BF_MUST_CHECK;

/* Starts the operator, unless it is running. */
extern BfStatus bf_operator_start(BfOperator *op, BfError *err) BF_MUST_CHECK;
/* Gets the next task, and starts the operator if need be. */
extern BfStatus
bf_operator_next_task(BfOperator *op, BfTaskHints demand, BfTask *task, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_operator_next(BfOperator *op, int32_t slot, BfTask *task, const BfChunk **out,
								 BfError *err) BF_MUST_CHECK;
/* Returns the operator's worker state for a slot in *out, and creates it on first use. */
extern BfStatus
bf_operator_state(BfOperator *op, int32_t slot, void *out, BfError *err) BF_MUST_CHECK;
/*
 * Stops the operator and its inputs, and frees their working memory. An operator with `keeps` stays
 * running, with its inputs. No task of theirs may be running.
 */
extern void bf_operator_stop(BfOperator *op);
/* Frees the operator's worker states, and adds their rows and time to its counters. */
extern void bf_operator_drop_states(BfOperator *op);

/*
 * Lets the operator drop the rows that fail the filter, as early as it can, until it is stopped.
 * Does nothing if the operator is running already, or has `keeps`.
 */
extern void bf_operator_push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter);
/*
 * The push_filter method of an operator that tests its filters itself. It adds the filter to
 * op->filters if there is room, and returns true.
 */
extern bool bf_operator_keep_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter);

/* A chunk without rows. */
extern const BfChunk bf_empty_chunk;

#endif
