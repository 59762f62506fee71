/*
 * scan/cache_key.h: keys of a cache of results for data files.
 *
 * Two scans get the same rows of a task if both parts of their keys are equal, and the same rows of
 * the file are deleted by pending changes. The functions append to `key`.
 */
#ifndef BF_SCAN_CACHE_KEY_H
#define BF_SCAN_CACHE_KEY_H

#include "read/reader.h"
#include "manifest/work.h"

/* Appends to a cache key the table's UUID, the store's principal, and the columns that are read. */
extern BfStatus bf_scan_key_of_columns(const BfIceTable *t, const BfProjection *columns,
									   BfBuffer *key, BfError *err) BF_MUST_CHECK;
/*
 * Appends to a cache key the identity of a whole data file or a section of it, with its delete
 * files.
 */
extern BfStatus bf_scan_key_of_unit(const BfScanUnit *u, BfBuffer *key, BfError *err) BF_MUST_CHECK;

/* Hashes that identity. It leaves `scratch` empty. */
extern BfStatus bf_scan_digest_of_unit(const BfScanUnit *u, BfBuffer *scratch, uint64_t digest[2],
									   BfError *err) BF_MUST_CHECK;

#endif
