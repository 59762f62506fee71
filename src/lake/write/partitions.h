/*
 * lake/write/partitions.h: the partitions of rows, by a table's partition spec.
 */
#ifndef BF_LAKE_WRITE_PARTITIONS_H
#define BF_LAKE_WRITE_PARTITIONS_H

#include "base/bytes.h"
#include "iceberg/spec/metadata.h"
#include "vec/batch.h"

/* Computes the partition of a row: spec->n_fields values, and the same as bytes appended to `key`,
 * equal for equal partitions. Columns of the batch are those of `schema` in its order; a source
 * column that it lacks counts as NULL. Views point into the batch. */
extern BfStatus
bf_partition_of_row(const BfIceSpec *spec, const BfSchema *schema, const BfBatch *batch,
					int32_t row, BfValue *values, BfBuffer *key, BfError *err) BF_MUST_CHECK;
/* Copies a partition's values, with the bytes that they point to. */
extern BfStatus bf_partition_copy(BfArena *a, const BfValue *values, int32_t n, BfValue **out,
								  BfError *err) BF_MUST_CHECK;

/* Numbers the partitions of any number of rows from 0, in the order in which they first appear. */
typedef struct BfPartitions BfPartitions;

/*
 * Creates an empty numbering of partitions. The spec and the schema are borrowed. With `are_new`, a
 * row is refused if its partition values are not valid for new data (bf_transform_check_result).
 * Pass false for rows that the table already has.
 */
extern BfStatus bf_partitions_new(BfArena *a, const BfIceSpec *spec, const BfSchema *schema,
								  bool are_new, BfPartitions **out, BfError *err) BF_MUST_CHECK;
/* Returns the number of a row's partition, adding the partition if it is new. */
extern BfStatus bf_partitions_number(BfPartitions *p, const BfBatch *batch, int32_t row,
									 int64_t *out, BfError *err) BF_MUST_CHECK;
/* Returns the number of the partition with these field values, adding it if it is new. */
extern BfStatus bf_partitions_number_values(BfPartitions *p, const BfValue *values, int64_t *out,
											BfError *err) BF_MUST_CHECK;
extern int64_t bf_partitions_count(const BfPartitions *p);
/* Returns a partition's value for each field of the spec. The values live as long as the arena. */
extern BfValue *bf_partitions_values(const BfPartitions *p, int64_t number);
/* Returns the bytes that tell the partition from all others. */
extern BfView bf_partitions_key(const BfPartitions *p, int64_t number);

#endif
