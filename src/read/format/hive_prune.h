/*
 * read/format/hive_prune.h: the keys of directories (hive.h) as bounds of their columns.
 */
#ifndef BF_READ_FORMAT_HIVE_PRUNE_H
#define BF_READ_FORMAT_HIVE_PRUNE_H

#include "read/format/hive.h"
#include "vec/pred.h"

/* Builds column statistics from a partition key. A key's value is the lower and the upper bound of
 * its column in all files below the directory. Returns false for NaN, which bounds nothing. */
extern bool bf_hive_key_stats(const BfHiveKey *key, const BfValue *value, BfColumnStats *out);

#endif
