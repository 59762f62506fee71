/*
 * store/webhdfs/webhdfs.c: see webhdfs.h.
 *
 *   GET    /webhdfs/v1/path?op=OPEN&offset=N&length=N    the Range header is ignored
 *   GET    /webhdfs/v1/path?op=GETFILESTATUS
 *   GET    /webhdfs/v1/path?op=LISTSTATUS_BATCH[&startAfter=name]
 *   DELETE /webhdfs/v1/path?op=DELETE
 */
#include "store/webhdfs/webhdfs.h"

#include "store/remote/fetch.h"
#include "store/remote/object.h"
#include "store/webhdfs/internal.h"

#define DEPTH_MAX 64

static const char *
range_query(BfArena *a, BfStoreRange range)
{
	return bf_arena_printf(a, "op=OPEN&offset=%lld&length=%lld", (long long) range.pos,
						   (long long) range.len);
}

static const BfProtocol protocol = {.name = "WebHDFS",
									.address = bfi_hdfs_address,
									.authorize = bfi_hdfs_authorize,
									.explain = bfi_hdfs_explain,
									.judge = bfi_hdfs_judge,
									.range_query = range_query,
									.stat = bfi_hdfs_status,
									.upload = &bfi_hdfs_upload};

static BfStatus
stat_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err)
{
	BF_TRY(bfi_hdfs_status(a, (BfTarget){&protocol, store, uri, false}, info, err));
	if (info->file.kind != BF_PATH_FILE)
		*info = (BfStoreInfo){.file.kind = BF_PATH_MISSING};
	return BF_OK;
}

/* Of one directory. */
typedef struct Listing
{
	BfStore *store;
	BfUri directory;
	const char *below; /* its path from the listed prefix on: empty, or with a final slash */
	int32_t depth;
	bool recursive;
	BfStoreEntry each;
	void *arg;
} Listing;

static BfStatus
list_entry(const Listing *l, BfArena *a, BfListPage page, const json_t *status, const char **suffix,
		   BfError *err)
{
	const char *key = l->directory.key;
	Listing inner = *l;
	BfStoreInfo info;
	const char *name;

	*suffix = json_string_value(json_object_get(status, "pathSuffix"));
	BF_TRY(bfi_hdfs_describe(status, &info, err));
	/* The listing of a file is that file, without a name. */
	if (*suffix == NULL || (*suffix)[0] == '\0' || info.file.kind == BF_PATH_OTHER)
		return BF_OK;
	BF_TRY_PTR(a, name, bf_arena_printf(a, "%s%s", l->below, *suffix), err);
	if (info.file.kind == BF_PATH_FILE || !l->recursive)
		return l->each(l->arg, name, &info, err);
	if (++inner.depth > DEPTH_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "directories are nested more than %d deep", DEPTH_MAX);
	BF_TRY_PTR(a, inner.below, bf_arena_printf(a, "%s/", name), err);
	BF_TRY_PTR(a, inner.directory.key,
			   bf_arena_printf(a, "%s%s%s", key, key[0] != '\0' ? "/" : "", *suffix), err);
	return bf_object_list_pages(l->store, page, &inner, err);
}

static BfStatus
list_page(void *arg, BfArena *a, const char **marker, BfError *err)
{
	const Listing *l = arg;
	const char *query = "op=LISTSTATUS_BATCH";
	const json_t *listing;
	const json_t *entries;
	BfRemote *r;

	if (*marker != NULL)
	{
		BF_TRY_PTR(a, *marker, bf_http_encoded(a, *marker, ""), err);
		BF_TRY_PTR(a, query, bf_arena_printf(a, "%s&startAfter=%s", query, *marker), err);
	}
	*marker = NULL;
	BF_TRY(bf_remote_new(a, (BfTarget){&protocol, l->store, &l->directory, false}, "GET", query, &r,
						 err));
	BF_TRY(bf_remote_finish(r, err));
	if (bf_remote_code_is(r, "FileNotFoundException"))
		return BF_OK;
	BF_TRY(bfi_hdfs_answer(r, "DirectoryListing", &listing, err));
	entries = json_object_get(
		json_object_get(json_object_get(listing, "partialListing"), "FileStatuses"), "FileStatus");
	if (!json_is_array(entries))
		BF_FAIL(err, BF_ERR_IO, "WebHDFS gives an invalid listing");
	for (size_t i = 0; i < json_array_size(entries); i++)
		BF_TRY(list_entry(l, a, list_page, json_array_get(entries, i), marker, err));
	if (json_integer_value(json_object_get(listing, "remainingEntries")) <= 0)
		*marker = NULL;
	else if (*marker == NULL)
		BF_FAIL(err, BF_ERR_IO, "the store's listing is incomplete and does not say how to go on");
	return BF_OK;
}

static BfStatus
list_files(BfArena *a, BfStore *store, const BfUri *uri, bool recursive, BfStoreEntry each,
		   void *arg, BfError *err)
{
	Listing l = {store, *uri, "", 0, recursive, each, arg};

	(void) a;
	return bf_object_list_pages(store, list_page, &l, err);
}

static BfStatus
remove_files(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err)
{
	(void) a;
	return bf_object_remove_each((BfTarget){&protocol, store, uris, false}, "op=DELETE", uris, n,
								 err);
}

const BfStoreDriver bf_store_webhdfs = {BF_FETCH_MEMBERS,	   BF_UPLOAD_MEMBERS,
										.protocol = &protocol, .stat = stat_file,
										.list = list_files,	   .remove = remove_files};
