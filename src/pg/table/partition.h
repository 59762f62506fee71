/*
 * pg/table/partition.h: how SQL writes the partitioning and the order of a lake table.
 *
 *   sorted := element [ ASC | DESC ] [ NULLS FIRST | NULLS LAST ]      as in ORDER BY
 *   element := column | transform '(' argument [ ',' argument ] ')'
 *   transform := identity | year | month | day | hour | void | bucket | truncate   (years, ... too)
 *
 * bucket and truncate take a number beside the column, in either order: bucket(16, id). A column
 * may be written in double quotes. In one text, elements are separated by commas.
 */
#ifndef BIFANG_PG_TABLE_PARTITION_H
#define BIFANG_PG_TABLE_PARTITION_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/array.h"

#include "iceberg/spec/sort_order.h"

/* Elements as a List of char *. */
extern List *bifang_partition_list(ArrayType *elements);
extern List *bifang_partition_split(const char *text);

/* The spec over a schema whose field ids are set; palloc'd. Raises for unknown columns, unknown
 * transforms and types that a transform does not take. */
extern BfIceSpec *bifang_partition_spec(const BfSchema *schema, List *elements);
/* The other way. NULL: it has no fields, or one that cannot be written so. */
extern char *bifang_partition_text(const BfSchema *schema, const BfIceSpec *spec);
extern BfIceSortOrder *bifang_sort_order(const BfSchema *schema, List *elements);

#endif
