/*
 * pg/dml/keys/verify.h: compares the index of a primary key with the rows.
 */
#ifndef BIFANG_PG_DML_KEYS_VERIFY_H
#define BIFANG_PG_DML_KEYS_VERIFY_H

#include "postgres.h"

#include "pg/scan/source/key_index.h"

/* The indexes into the plan of the data files whose runs do not have exactly their keys. */
extern List *bifang_keys_wrong_files(const BifangKeyIndex *x);
/* How many rows of the log cannot be found by their keys. */
extern int64 bifang_keys_missing_entries(BifangKeyIndex *x);

#endif
