/*
 * lake/write/partition_groups.h: the rows of a batch, grouped by the partition that each belongs
 * to.
 */
#ifndef BF_LAKE_WRITE_PARTITION_GROUPS_H
#define BF_LAKE_WRITE_PARTITION_GROUPS_H

#include "iceberg/spec/metadata.h"
#include "vec/batch.h"

typedef struct BfPartitionGroups BfPartitionGroups;

/* For batches of the schema, which has all source columns. Spec and schema are borrowed. */
extern BfStatus bf_partition_groups_new(BfArena *a, const BfIceSpec *spec, const BfSchema *schema,
										BfPartitionGroups **out, BfError *err) BF_MUST_CHECK;
/* Groups are numbered in the order of their first rows. */
extern BfStatus bf_partition_groups_split(BfPartitionGroups *g, const BfBatch *batch,
										  int32_t *n_groups, BfError *err) BF_MUST_CHECK;
/* Returns the *n rows of a group, ascending. NULL: the first *n rows, which are the only group. */
extern const int32_t *bf_partition_group(const BfPartitionGroups *g, int32_t group, int32_t *n);

#endif
