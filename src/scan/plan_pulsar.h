/*
 * scan/plan_pulsar.h: units of a table over Pulsar's ledgers, one for each or pieces of it.
 *
 * The pins have the store as their own bytes, and for each of its ledgers a source whose path is
 * the topic. Columns are those of read/readers/broker/pulsar_reader.h.
 */
#ifndef BF_SCAN_PLAN_PULSAR_H
#define BF_SCAN_PLAN_PULSAR_H

#include "log/pulsar/store.h"
#include "manifest/work.h"

extern const BfScanTier bf_scan_pulsar_tiers[3];

/* The store is borrowed. */
extern BfStatus bf_scan_pin_pulsar(BfArena *a, const BfPulsarStore *s, BfScanPins *pins,
								   BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_scan_plan_pulsar(BfScanList *l, const BfScanPins *pins, BfError *err) BF_MUST_CHECK;
extern bool bf_scan_pulsar_stats(const BfScanUnit *u, int32_t field, BfColumnStats *stats);
/* Does an index of the store answer a condition on that column? */
extern bool bf_scan_pulsar_searches(const char *name);

static inline const BfPulsarStore *
bf_scan_pulsar_store(const BfScanPins *pins)
{
	return (const BfPulsarStore *) (const void *) pins->own.ptr;
}

#endif
