/*
 * store/remote/object.h: requests for single objects that all stores answer alike: a range, the
 * size and version, and removal.
 */
#ifndef BF_STORE_REMOTE_OBJECT_H
#define BF_STORE_REMOTE_OBJECT_H

#include "store/remote/request.h"

/* The data and object metadata in the response to a range request. */
typedef struct BfObjectPart
{
	BfView bytes;	  /* the data; shorter than requested if the object ends first */
	BfStoreInfo info; /* the object's size and version, which may be BF_STORE_SIZE_UNKNOWN and "" */
} BfObjectPart;

/* Builds a GET request for a byte range, without sending it. */
extern BfStatus bf_object_range_request(BfArena *a, BfTarget to, BfStoreRange range, BfRemote **out,
										BfError *err) BF_MUST_CHECK;
/* Extracts the data and metadata from a finished GET of a byte range. */
extern BfStatus bf_object_range_result(const BfRemote *r, BfStoreRange range, BfObjectPart *out,
									   BfError *err) BF_MUST_CHECK;
/* Fetches an object's first `len` bytes and its size, and sets *r to the request. A missing object
 * is BF_ERR_NOTFOUND. */
extern BfStatus bf_object_first(BfArena *a, BfTarget to, int64_t len, BfRemote **r,
								BfObjectPart *out, BfError *err) BF_MUST_CHECK;
/* Returns an object's size, time and version, like BfStoreDriver.stat. If the object exists,
 * *answer has its headers. */
extern BfStatus bf_object_stat(BfArena *a, BfTarget to, BfStoreInfo *info, BfHttpResponse *answer,
							   BfError *err) BF_MUST_CHECK;
/* Deletes the objects with one DELETE request each, several at a time. `to.uri` is ignored. */
extern BfStatus bf_object_remove_each(BfTarget to, const char *query, const BfUri *uris, int32_t n,
									  BfError *err) BF_MUST_CHECK;

/* Parses an object's size, modification time and ETag into *info. `time` and `etag` may be NULL. */
extern BfStatus bf_object_describe(const char *size, const char *time, const char *etag,
								   BfStoreInfo *info, BfError *err) BF_MUST_CHECK;
/* Calls `each` for one listed key, with its name relative to `prefix`. Skips directory markers.
 * With `info` NULL, the key is a common prefix (a directory). */
extern BfStatus
bf_object_list_entry(BfArena *a, const char *prefix, const char *key, const BfStoreInfo *info,
					 BfStoreEntry each, void *arg, BfError *err) BF_MUST_CHECK;

/* Callback that fetches one page of a listing. *marker is the continuation token, NULL at first;
 * the callback sets it for the next page, or to NULL at the end. Each page has its own arena. */
typedef BfStatus (*BfListPage)(void *arg, BfArena *a, const char **marker, BfError *err);

extern BfStatus
bf_object_list_pages(BfStore *store, BfListPage page, void *arg, BfError *err) BF_MUST_CHECK;

/* The `stat` and `remove` of a driver whose store needs only HEAD and DELETE for them. */
extern BfStatus bf_object_stat_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bf_object_remove_files(BfArena *a, BfStore *store, const BfUri *uris, int32_t n,
									   BfError *err) BF_MUST_CHECK;

#endif
