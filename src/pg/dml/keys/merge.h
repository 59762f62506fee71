/*
 * pg/dml/keys/merge.h: keeps the runs of a primary key's index few.
 *
 * A look-up searches every run. So the smallest runs are merged until each is more than eight times
 * as large as all smaller ones together. The keys of files that are gone are left out on the way,
 * and a run of which more than half is about such files is written again.
 */
#ifndef BIFANG_PG_DML_KEYS_MERGE_H
#define BIFANG_PG_DML_KEYS_MERGE_H

#include "postgres.h"

#include "pg/scan/source/key_index.h"

/* The caller had the lock of the index before it opened `x`, which is out of date afterwards. With
 * `purge`, no key of a file that is gone stays. */
extern void bifang_keys_merge(const BifangKeyIndex *x, bool purge);

#endif
