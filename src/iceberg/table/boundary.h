/*
 * iceberg/table/boundary.h: what main has of the log, through whatever other engines do to its
 * history.
 *
 * Their snapshots lack the key bifang.covered-parquet and inherit it from the nearest ancestor that
 * has it. Expiry takes ancestors away, and PyIceberg even the id of the parent; then the table's
 * property counts. Two rules make that the same answer:
 *
 *   1. Whenever we write metadata, each snapshot that inherits something else than the property
 *      says gets the key itself.
 *   2. A commit of another engine that would change the answer is refused. That takes a snapshot
 *      that was made since, on top of an old one, and the expiry of what it inherits from.
 */
#ifndef BF_ICEBERG_BOUNDARY_H
#define BF_ICEBERG_BOUNDARY_H

#include "iceberg/table/table.h"

/* The text of the coverage before main's first snapshot. An engine that replaces the table can
 * remove main. The entries that it had then stay covered, and are gone. A local copy also loses
 * main when its first snapshots are withdrawn. Their entries are live again. */
extern const char *bf_ice_covered_without_main(const BfIceMetadata *m);
/* The entries that main has as Parquet where `head` (NULL = none) is its head. */
extern BfStatus bf_ice_covered_parquet(BfArena *a, const BfIceTable *t, const BfIceSnapshot *head,
									   BfCoverage *out, BfError *err) BF_MUST_CHECK;
/* May another engine commit `next` after `old`? BF_ERR_CONFLICT says by which snapshot or property
 * rows of the log would be lost or doubled. */
extern BfStatus bf_ice_check_successor(BfArena *a, const BfIceMetadata *old,
									   const BfIceMetadata *next, BfError *err) BF_MUST_CHECK;

#endif
