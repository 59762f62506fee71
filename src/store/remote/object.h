/*
 * store/remote/object.h: requests for single objects that all stores answer alike: a range, the
 * size and version, and removal.
 */
#ifndef BF_STORE_REMOTE_OBJECT_H
#define BF_STORE_REMOTE_OBJECT_H

#include "store/remote/request.h"

/* What the answer to a request for a range says. */
typedef struct BfObjectPart
{
	BfView bytes;	  /* fewer than were asked for at the end of the object */
	BfStoreInfo info; /* the size may be BF_STORE_SIZE_UNKNOWN, and the version "" */
} BfObjectPart;

extern BfStatus bf_object_ask_range(BfArena *a, BfTarget to, BfStoreRange range, BfRemote **out,
									BfError *err) BF_MUST_CHECK;
/* Of such a request that is done. */
extern BfStatus bf_object_take_range(const BfRemote *r, BfStoreRange range, BfObjectPart *out,
									 BfError *err) BF_MUST_CHECK;
/* The first bytes, and always the size. A missing object is BF_ERR_NOTFOUND. `r` is the request. */
extern BfStatus bf_object_first(BfArena *a, BfTarget to, int64_t len, BfRemote **r,
								BfObjectPart *out, BfError *err) BF_MUST_CHECK;
/* As the driver's stat. If the object exists, *answer has its headers. */
extern BfStatus bf_object_stat(BfArena *a, BfTarget to, BfStoreInfo *info, BfHttpResponse *answer,
							   BfError *err) BF_MUST_CHECK;
/* One DELETE for each, several at once. `to.uri` is not used. */
extern BfStatus bf_object_remove_each(BfTarget to, const char *query, const BfUri *uris, int32_t n,
									  BfError *err) BF_MUST_CHECK;

/* Fills in an entry of a listing from its texts; the time and the ETag may be NULL. */
extern BfStatus bf_object_describe(const char *size, const char *time, const char *etag,
								   BfStoreInfo *info, BfError *err) BF_MUST_CHECK;
/* Hands on a listed key, or with `info` NULL a common prefix, by its name below `prefix`. */
extern BfStatus
bf_object_list_entry(BfArena *a, const char *prefix, const char *key, const BfStoreInfo *info,
					 BfStoreEntry each, void *arg, BfError *err) BF_MUST_CHECK;

/* Lists one page. It reads *marker, which is NULL at first, and sets it to that of the next page or
 * to NULL. The arena is that of the page. */
typedef BfStatus (*BfListPage)(void *arg, BfArena *a, const char **marker, BfError *err);

extern BfStatus
bf_object_list_pages(BfStore *store, BfListPage page, void *arg, BfError *err) BF_MUST_CHECK;

/* The `stat` and `remove` of a driver whose store needs only HEAD and DELETE for them. */
extern BfStatus bf_object_stat_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bf_object_remove_files(BfArena *a, BfStore *store, const BfUri *uris, int32_t n,
									   BfError *err) BF_MUST_CHECK;

#endif
