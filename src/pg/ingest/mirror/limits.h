/*
 * pg/ingest/mirror/limits.h: the option bad_values, for values that convert/in.h would refuse.
 *
 * The limits of dates and timestamps are the years 1 and 9999, which every engine reads. NaN,
 * arrays of another form and documents that a variant cannot hold have no limit, and become NULL.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_LIMITS_H
#define BIFANG_PG_INGEST_MIRROR_LIMITS_H

#include "postgres.h"

#include "catalog/pg_attribute.h"

#include "pg/catalog/option/options.h"

typedef struct BifangValueLimits BifangValueLimits;

/* Prepares the mapping of a column's values. NULL: none of them is mapped. */
extern BifangValueLimits *bifang_value_limits(Form_pg_attribute att, BfBadValues how);
/* Returns the value itself if the lake can hold it, and otherwise its substitute. */
extern Datum bifang_value_map(const BifangValueLimits *l, Datum value, bool *isnull);

#endif
