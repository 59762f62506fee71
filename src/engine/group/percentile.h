/*
 * engine/group/percentile.h: percentiles of the groups of one partition, by selection.
 *
 * The partition's rows have been counted into a table, and are read again. If a fold's values do
 * not fit in memory, histograms first narrow each group's range of candidates, one for each pass.
 * A percentile of INT values can be a FLOAT.
 */
#ifndef BF_ENGINE_GROUP_PERCENTILE_H
#define BF_ENGINE_GROUP_PERCENTILE_H

#include "engine/compute/aggregate.h"
#include "engine/spill/parts.h"

/*
 * Computes the percentiles of all groups in the table, and stores them there. The reader must be
 * positioned at the table's partition.
 */
extern BfStatus bf_percentiles_select(BfArena *a, const BfAggregation *what, BfAggregate *table,
									  BfPartsReader *reader, BfError *err) BF_MUST_CHECK;
#endif
