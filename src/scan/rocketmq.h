/*
 * scan/rocketmq.h: units of RocketMQ stores, and what a predicate wants of their messages.
 *
 * A source is a store; its offsets and the ranges of its units are positions in the commit log. A
 * unit has the records that begin in its ranges, so it can be cut anywhere.
 */
#ifndef BF_SCAN_ROCKETMQ_H
#define BF_SCAN_ROCKETMQ_H

#include "read/readers/broker/rocketmq_reader.h"
#include "manifest/work.h"

extern const BfScanTier bf_scan_rocket_tiers[2];

extern BfStatus
bf_scan_plan_stores(BfScanList *l, const BfScanPins *pins, BfError *err) BF_MUST_CHECK;
/* Of all pieces of the unit's store, whose end is fixed. In the list's arena. */
extern BfStatus bf_scan_rocket_wants(const BfScanList *l, const BfScanUnit *u, BfRocketWants *out,
									 BfError *err) BF_MUST_CHECK;

/* Does an index of the store answer a condition on that column? */
extern bool bf_scan_rocket_searches(const char *name);

#endif
