/*
 * exec/group/percentile.h: percentiles of the groups of one partition, by selection.
 *
 * The partition's rows have been counted into a table, and are read again. If a fold's values do
 * not fit in memory, histograms first narrow each group's range of candidates, one for each pass.
 * A percentile of INT values can be a FLOAT.
 */
#ifndef BF_EXEC_GROUP_PERCENTILE_H
#define BF_EXEC_GROUP_PERCENTILE_H

#include "exec/compute/aggregate.h"
#include "exec/group/parts.h"

/* Sets the results of the table's percentiles. The reader is at the partition. */
extern BfStatus bf_percentiles_select(BfArena *a, const BfAggregation *what, BfAggregate *table,
									  BfPartsReader *reader, BfError *err) BF_MUST_CHECK;
/* Makes each of n states of single rows the percentile of its value. `room` has a batch of numbers
 * for each fold. */
extern void
bf_percentiles_of_rows(const BfAggregation *what, BfLane *lanes, int32_t n, double *room);

#endif
