/*
 * scan/caches.c: see caches.h.
 */
#include "scan/caches.h"

BfStatus
bf_scan_caches_manifests(BfScanCaches *c, const BfHost *h, size_t bytes, BfError *err)
{
	if (c->manifests != NULL && c->manifest_bytes != bytes)
	{
		bf_ice_cache_free(c->manifests);
		c->manifests = NULL;
	}
	if (c->manifests == NULL && bytes > 0)
		BF_TRY(bf_ice_cache_new(h, bytes, &c->manifests, err));
	c->manifest_bytes = bytes;
	return BF_OK;
}

static BfStatus
size_pages(BfScanCaches *c, const BfHost *h, size_t bytes, BfError *err)
{
	if (c->pages == NULL && bytes > 0)
		BF_TRY(bf_page_cache_new(h, 0, &c->pages, err));
	if (c->pages != NULL && c->page_bytes != bytes)
		bf_page_cache_limit(c->pages, bytes);
	c->page_bytes = bytes;
	return BF_OK;
}

BfStatus
bf_scan_caches_footers(BfScanCaches *c, const BfHost *h, size_t bytes, size_t page_bytes,
					   BfError *err)
{
	BF_TRY(size_pages(c, h, page_bytes, err));
	if (c->footers != NULL && c->footer_bytes != bytes)
	{
		bf_footer_cache_free(c->footers);
		c->footers = NULL;
	}
	if (c->footers == NULL && bytes > 0)
		BF_TRY(bf_footer_cache_new(h, bytes, &c->footers, err));
	c->footer_bytes = bytes;
	if (c->footers != NULL)
		bf_footer_cache_keep_pages(c->footers, page_bytes > 0 ? c->pages : NULL);
	return BF_OK;
}
