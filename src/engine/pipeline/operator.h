/*
 * engine/pipeline/operator.h: what all operators have in common.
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
	BfOperator *source; /* NULL: there is no task */
	bool later;			/* then: ask again when all tasks so far have ended */
	bool owner_only;
	int64_t rows; /* about how many it reads */
	/* The source's own; they start as 0. */
	int64_t number;
	int64_t position;
	void *data;
} BfTask;

/* What the driver tells a source when it asks for a task. */
typedef struct BfDemand
{
	bool idle;	  /* all earlier tasks have ended */
	bool ordered; /* chunks wait in queues, so small tasks are better */
	bool whole;	  /* all rows will be read */
} BfDemand;

/* One worker's part of an operator. The operator's own members follow it. */
typedef struct BfState
{
	BfArena *arena; /* has the state */
	int32_t slot;
	int64_t rows;
	int64_t time_us;
	BfFilterTrial *trials; /* by runtime filter */
	BfChunk filtered;
} BfState;

/* The owner's thread calls all but `begin`, `next` and the last two. Any but `next` may be NULL. */
typedef struct BfMethods
{
	size_t state_bytes;
	/* Does what must precede the first chunk. The default starts the first input. */
	BfStatus (*start)(BfOperator *op, BfError *err);
	/* Fills a task that is all zeros. The default asks the first input. */
	BfStatus (*next_task)(BfOperator *op, BfDemand demand, BfTask *task, BfError *err);
	/* Prepares a state that is all zeros. */
	BfStatus (*begin)(BfOperator *op, BfState *state, BfError *err);
	/* Gives the task's next chunk, or NULL at its end. It returns soon, if need be with no row. */
	BfStatus (*next)(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out,
					 BfError *err);
	/* Ends a task that the operator has made or passed on. The task's source is told first. */
	void (*end_task)(BfOperator *op, BfTask *task);
	/* Forgets the run, before its states and its memory are freed. */
	void (*stop)(BfOperator *op);
	/* Hands a filter of one of its lanes to the inputs. Returns false if its own rows need it. */
	bool (*push_filter)(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter);
	/* Only for an operator whose chunks have more than lanes. A stream's queue calls these two, on
	 * any thread, in place of its own copy of the lanes. SIZE_MAX: the chunk cannot be copied. */
	size_t (*copy_bytes)(const BfChunk *chunk);
	const BfChunk *(*copy)(const BfChunk *chunk, const BfTask *task, void *to);
} BfMethods;

/* An operator's counters, for EXPLAIN. */
typedef struct BfCounters
{
	int64_t starts;
	int64_t rows;
	int64_t time_us;   /* with its inputs, of all threads together */
	int64_t threads;   /* the most that have helped with one of its tasks' runs */
	int64_t reversals; /* the runs in which a join has exchanged its sides */
	_Atomic int64_t spilled_bytes;
	_Atomic int64_t partitioned_rows;
	_Atomic int64_t filtered_rows; /* by runtime filters */
	_Atomic int64_t rejected_rows; /* by its condition */
	_Atomic int64_t fallback_rows; /* that the host has computed */
} BfCounters;

struct BfOperator
{
	const BfMethods *methods;
	BfEngine *engine;
	BfShape shape;
	int32_t n_inputs;
	BfOperator **inputs;
	BfOperator *parent;
	bool keeps; /* its run outlasts those of its parents, because its rows never change */
	BfCounters count;
	/* The members of one run. */
	BfArena *arena; /* only the owner's thread allocates there; NULL: it is not running */
	int32_t n_filters;
	BfLaneFilter filters[BF_FILTERS_MAX];
	BfState *states[BF_SLOTS_MAX];
};

/* Makes an operator for a constructor. It has `bytes` of zeros, and lives as long as the engine. */
extern BfStatus
bf_operator_new(BfEngine *e, const BfMethods *methods, size_t bytes, BfOperator *const *inputs,
				int32_t n_inputs, void *out, BfError *err) BF_MUST_CHECK;
/* Gives the operator a shape, whose kinds the constructor fills in. */
extern BfStatus
bf_operator_shape(BfOperator *op, int32_t n_lanes, BfLaneKind **kinds, BfError *err) BF_MUST_CHECK;

/* Starts the operator, unless it is running. */
extern BfStatus bf_operator_start(BfOperator *op, BfError *err) BF_MUST_CHECK;
/* Gets the next task, and starts the operator if need be. */
extern BfStatus
bf_operator_next_task(BfOperator *op, BfDemand demand, BfTask *task, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_operator_next(BfOperator *op, int32_t slot, BfTask *task, const BfChunk **out,
								 BfError *err) BF_MUST_CHECK;
/* Makes the state if the slot has none. */
extern BfStatus
bf_operator_state(BfOperator *op, int32_t slot, void *out, BfError *err) BF_MUST_CHECK;
/* Ends its run and those of its inputs. No task of theirs may be running. */
extern void bf_operator_stop(BfOperator *op);
/* Frees its states, and counts their rows. */
extern void bf_operator_drop_states(BfOperator *op);

/* Lets the operator drop the rows that fail the filter, as early as it can, until it is stopped. */
extern void bf_operator_push_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter);
/* The push_filter method of an operator that tests its filters itself. It only notes the filter. */
extern bool bf_operator_keep_filter(BfOperator *op, int32_t lane, const BfRuntimeFilter *filter);

/* A chunk without rows. */
extern const BfChunk bf_empty_chunk;

#endif
