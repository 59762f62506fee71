/*
 * engine/operator/pause.h: lets a sink stop in the middle of its input and return its rows, as a
 * join does to swap its sides.
 *
 * The operator passes its input's rows on. Once the sink puts a row back, the drain ends within a
 * chunk of each task, but the input keeps running. After bf_pause_resume the operator gives the
 * rows that were put back and the input's remaining rows, in any order. No row is computed twice.
 */
#ifndef BF_ENGINE_OPERATOR_PAUSE_H
#define BF_ENGINE_OPERATOR_PAUSE_H

#include "engine/pipeline/operator.h"

extern BfStatus bf_pause_new(BfOperator *input, BfOperator **out, BfError *err) BF_MUST_CHECK;
/*
 * Returns a chunk's rows to the operator, and pauses it. The consumer passes its worker slot. Once
 * bf_drain has returned, the main thread may use any slot.
 */
extern BfStatus
bf_pause_put_back(BfOperator *op, int32_t slot, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
/*
 * Resumes the operator, which then outputs the returned rows and the rest of its input. No task may
 * be running. Until this call, a paused operator has `keeps` and cannot be stopped.
 */
extern BfStatus bf_pause_resume(BfOperator *op, BfError *err) BF_MUST_CHECK;

#endif
