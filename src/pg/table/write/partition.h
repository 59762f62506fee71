/*
 * pg/table/write/partition.h: converts between a table's partitioning or sort order and its text.
 */
#ifndef BIFANG_PG_TABLE_WRITE_PARTITION_H
#define BIFANG_PG_TABLE_WRITE_PARTITION_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/array.h"

#include "iceberg/spec/sort_order.h"
#include "iceberg/table/table.h"

/* options/layout.h has the grammar of the elements of partition specs and sort orders. */

/* Return the elements of a text array, or of a comma-separated text, as a List of char *. */
extern List *bifang_partition_list(ArrayType *elements);
extern List *bifang_partition_split(const char *text);

/*
 * Builds a partition spec, palloc'd, from its elements and a schema whose field ids are set. Raises
 * for unknown columns, unknown transforms and types that a transform does not take.
 */
extern BfIceSpec *bifang_partition_spec(const BfSchema *schema, List *elements);
/* Warns if such a new spec would make a file for nearly every row. */
extern void bifang_partition_warn(const BfSchema *schema, const BfIceSpec *spec);
/*
 * Returns a partition spec as text, or NULL if it has no fields, or a field that the grammar cannot
 * express.
 */
extern char *bifang_partition_text(const BfSchema *schema, const BfIceSpec *spec);
extern BfIceSortOrder *bifang_sort_order(const BfSchema *schema, List *elements);
/* Returns the table's sort order as text, or NULL if it has none. */
extern char *bifang_sort_order_text(const BfIceTable *t);

#endif
