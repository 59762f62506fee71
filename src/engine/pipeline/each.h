/*
 * engine/pipeline/each.h: a loop whose rounds run on the engine's threads.
 *
 * A sink uses it for the work between its last input row and its first result, such as flushing
 * the partitions of all its workers.
 */
#ifndef BF_ENGINE_PIPELINE_EACH_H
#define BF_ENGINE_PIPELINE_EACH_H

#include "engine/pipeline/engine.h"

typedef BfStatus (*BfEachFn)(void *arg, int32_t number, BfError *err);

/*
 * Calls fn for each number from 0 to n - 1, in any order and on any thread. `rows` is the size of
 * the whole work, which decides whether threads pay. Only the owner may call this.
 */
extern BfStatus bf_engine_each(BfEngine *e, int32_t n, int64_t rows, BfEachFn fn, void *arg,
							   BfError *err) BF_MUST_CHECK;

#endif
