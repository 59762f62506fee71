/*
 * read/readers/retyped.h: rows of the log in a table that another engine has replaced.
 *
 * CREATE OR REPLACE TABLE keeps the field id of a column whose name stays, whatever its new type
 * is. A column of an unfit type is another column, as if it had been dropped and added again, so
 * the rows that were written before have no value in it.
 */
#ifndef BF_READ_READERS_RETYPED_H
#define BF_READ_READERS_RETYPED_H

#include "read/reader.h"

/* Returns a projection in which columns whose type changed incompatibly have ids that `stored`
 * lacks, so that old rows have no value for them. *out may be `wanted`. */
extern BfStatus
bf_hide_retyped_columns(BfArena *a, const BfSchema *stored, const BfProjection *wanted,
						const BfProjection **out, BfError *err) BF_MUST_CHECK;

#endif
