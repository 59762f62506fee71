/*
 * log/ledger/remote_batches.h: batches of a live ledger that another database serves.
 *
 * A request names ranges of entries, and its answer has whole batches of any of them, in order.
 */
#ifndef BF_LOG_LEDGER_REMOTE_BATCHES_H
#define BF_LOG_LEDGER_REMOTE_BATCHES_H

#include "base/bytes.h"
#include "log/ledger/live.h"
#include "log/rangeset.h"

/* Appends a NUL-terminated request for the ranges from entry `first` on. The ranges must contain
 * `first`. */
extern BfStatus bf_remote_batches_request(const BfRangeSet *all, int64_t first, BfBuffer *out,
										  BfError *err) BF_MUST_CHECK;
/* Appends the answer's batches from *at on that begin no later than entry `last`, and moves *at
 * behind them. */
extern BfStatus bf_remote_batches_take(const BfBuffer *answer, size_t *at, int64_t last,
									   BfBuffer *out, BfError *err) BF_MUST_CHECK;

/* Builds an answer in the serving database: appends the walk's batches, at least one, until the
 * answer has enough bytes. */
extern BfStatus bf_remote_batches_answer(BfLiveWalk *walk, size_t enough, BfBuffer *out,
										 BfError *err) BF_MUST_CHECK;

#endif
