/*
 * scan/caches.h: a process's caches of manifests, footers and pages, which follow their settings.
 *
 * Each call gives the size that is wanted now. With 0 there is no cache.
 */
#ifndef BF_SCAN_CACHES_H
#define BF_SCAN_CACHES_H

#include "read/readers/footer_cache.h"
#include "iceberg/plan/cache.h"

/* It begins zeroed. */
typedef struct BfScanCaches
{
	BfIceCache *manifests;
	size_t manifest_bytes;
	BfFooterCache *footers;
	size_t footer_bytes;
	BfPageCache *pages; /* is never freed: scans that are open may still leave their pages */
	size_t page_bytes;
} BfScanCaches;

/* Both set the member of that name. A cache of another size is made anew. */
extern BfStatus bf_scan_caches_manifests(BfScanCaches *c, const BfHost *h, size_t bytes,
										 BfError *err) BF_MUST_CHECK;
extern BfStatus bf_scan_caches_footers(BfScanCaches *c, const BfHost *h, size_t bytes,
									   size_t page_bytes, BfError *err) BF_MUST_CHECK;

#endif
