/*
 * lake/maintain/file_ages.h: the ages of a data file's rows, for a retention
 * (lake/policy/retention.h).
 *
 * Times are microseconds since 2000.
 */
#ifndef BF_LAKE_MAINTAIN_FILE_AGES_H
#define BF_LAKE_MAINTAIN_FILE_AGES_H

#include "iceberg/table/table.h"
#include "lake/policy/retention.h"

/* The file's statistics are those of the retention's column. If that column is declared as a date,
 * a value counts as the last microsecond of its day. */
extern BfRetentionFile bf_file_ages(const BfIceDataFile *f, bool is_date);

#endif
