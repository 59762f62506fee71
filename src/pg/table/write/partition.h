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

/* options/layout.h has the grammar of the elements of both. */

/* Elements as a List of char *. */
extern List *bifang_partition_list(ArrayType *elements);
extern List *bifang_partition_split(const char *text);

/* The spec over a schema whose field ids are set; palloc'd. Raises for unknown columns, unknown
 * transforms and types that a transform does not take. */
extern BfIceSpec *bifang_partition_spec(const BfSchema *schema, List *elements);
/* Returns a spec as such a text, or NULL if it has no fields, or one that cannot be written so. */
extern char *bifang_partition_text(const BfSchema *schema, const BfIceSpec *spec);
extern BfIceSortOrder *bifang_sort_order(const BfSchema *schema, List *elements);
/* The table's order as such a text, or NULL if it has none. */
extern char *bifang_sort_order_text(const BfIceTable *t);

#endif
