/*
 * store/remote/object.c: see object.h.
 *
 * The size comes from a GET of the first bytes, not from HEAD: an error of HEAD has no body to tell
 * its cause, and some web servers refuse HEAD or give it no length.
 */
#include "store/remote/object.h"

#include <stdio.h>

#include "base/map.h"

#define REMOVALS_AT_ONCE 32
#define FOLDER_SUFFIX "_$folder$"
#define BEYOND_ANY_END (INT64_C(1) << 62)

static bool
read_number(const char **p, int64_t *out)
{
	size_t n = bf_ascii_number(*p, strlen(*p), INT64_MAX, out);

	*p += n;
	return n > 0 && *out >= 0;
}

/* Listings and headers differ in whether an ETag has its quotes. */
static void
set_version(BfStoreInfo *info, const char *etag)
{
	size_t n;

	if (etag == NULL)
		return;
	etag += strncmp(etag, "W/", 2) == 0 ? 2 : 0;
	etag += etag[0] == '"';
	n = strcspn(etag, "\"");
	if (n < sizeof info->version)
		(void) snprintf(info->version, sizeof info->version, "%.*s", (int) n, etag);
	else
		(void) snprintf(info->version, sizeof info->version, "%016llx",
						(unsigned long long) bf_hash(0, etag, n));
}

BfStatus
bf_object_describe(const char *size, const char *time, const char *etag, BfStoreInfo *info,
				   BfError *err)
{
	*info = (BfStoreInfo){.file.kind = BF_PATH_FILE};
	if (size == NULL || !read_number(&size, &info->file.size))
		BF_FAIL(err, BF_ERR_IO, "the store gives no size for an object");
	if (!bf_http_date_parse(time, &info->file.mtime_us))
		info->file.mtime_us = 0;
	/* A listing can have milliseconds, which the header of the same object lacks. */
	info->file.mtime_us -= info->file.mtime_us % 1000000;
	set_version(info, etag != NULL ? etag : time);
	return BF_OK;
}

BfStatus
bf_object_range_request(BfArena *a, BfTarget to, BfStoreRange range, BfRemote **out, BfError *err)
{
	const char *text;
	BfHttpRequest *request;

	BF_ASSERT(range.pos >= 0 && range.len > 0);
	if (to.protocol->range_query != NULL)
	{
		BF_TRY_PTR(a, text, to.protocol->range_query(a, range), err);
		BF_TRY(bf_remote_new(a, to, "GET", text, out, err));
		(*out)->call.request.settings.bytes_max = (size_t) range.len;
	}
	else
	{
		BF_TRY_PTR(a, text,
				   bf_arena_printf(a, "bytes=%lld-%lld", (long long) range.pos,
								   (long long) (range.pos + range.len - 1)),
				   err);
		BF_TRY(bf_remote_new(a, to, "GET", NULL, out, err));
		request = &(*out)->call.request;
		request->range_first = range.pos;
		request->range_len = range.len;
		BF_TRY(bf_http_set_header(request, "Range", text, err));
	}
	(*out)->call.repeat_ms = to.store->host->repeat_ms;
	return BF_OK;
}

/* "bytes 0-9/100", or with an asterisk for an unknown size. */
static BfStatus
check_content_range(const BfHttpResponse *answer, BfStoreRange range, int64_t *size, BfError *err)
{
	const char *p = bf_http_header(answer, "Content-Range");
	int64_t first;
	int64_t last;
	bool valid = p != NULL && strncmp(p, "bytes ", 6) == 0;

	/* Some servers answer for an empty object with 206 and a range that makes no sense. */
	*size = 0;
	if (valid && answer->body.len == 0 && strcmp(p + strlen(p) - 2, "/0") == 0)
		return BF_OK;
	p = valid ? p + 6 : "";
	if (!read_number(&p, &first) || *p++ != '-' || !read_number(&p, &last) || *p++ != '/' ||
		first != range.pos || last - first != (int64_t) answer->body.len - 1)
		BF_FAIL_AT(err, BF_ERR_IO, range.pos, "the store sends another range than was asked for");
	if (!read_number(&p, size))
		*size = BF_STORE_SIZE_UNKNOWN;
	return BF_OK;
}

BfStatus
bf_object_range_result(const BfRemote *r, BfStoreRange range, BfObjectPart *out, BfError *err)
{
	const BfHttpResponse *answer = &r->call.response;
	const char *length = bf_http_header(answer, "Content-Length");
	int64_t *size = &out->info.file.size;

	*out = (BfObjectPart){.info.file = {.kind = BF_PATH_FILE, .size = BF_STORE_SIZE_UNKNOWN}};
	if (answer->status == 416)
	{
		*size = range.pos == 0 ? 0 : BF_STORE_SIZE_UNKNOWN;
		return BF_OK;
	}
	if ((answer->status != 200 && answer->status != 206) || r->code != NULL)
		return bf_remote_failure(r, err);
	out->bytes = answer->body;
	if (r->to.protocol->range_query != NULL)
		return BF_OK;
	BF_TRY(bf_object_describe("0", bf_http_header(answer, "Last-Modified"),
							  bf_http_header(answer, "ETag"), &out->info, err));
	if (answer->status == 206)
		return check_content_range(answer, range, size, err);
	if (length == NULL || !read_number(&length, size))
		*size = answer->body.len < range.len ? answer->bytes_skipped + answer->body.len
											 : BF_STORE_SIZE_UNKNOWN;
	return BF_OK;
}

static BfStatus
get_range(BfArena *a, BfTarget to, BfStoreRange range, BfRemote **r, BfObjectPart *out,
		  BfError *err)
{
	*r = NULL;
	BF_TRY(bf_object_range_request(a, to, range, r, err));
	BF_ASSERT(*r != NULL);
	BF_TRY(bf_remote_finish(*r, err));
	return bf_object_range_result(*r, range, out, err);
}

BfStatus
bf_object_first(BfArena *a, BfTarget to, int64_t len, BfRemote **r, BfObjectPart *out, BfError *err)
{
	BfObjectPart rest;
	BfRemote *counting;

	BF_TRY(get_range(a, to, (BfStoreRange){0, len}, r, out, err));
	if (out->info.file.size != BF_STORE_SIZE_UNKNOWN)
		return BF_OK;
	/* A server that tells no size and ignores ranges sends everything, which is counted. */
	BF_TRY(get_range(a, to, (BfStoreRange){BEYOND_ANY_END, 1}, &counting, &rest, err));
	out->info.file.size = rest.info.file.size;
	if (out->info.file.size < out->bytes.len)
		BF_FAIL(err, BF_ERR_IO, "the server does not tell the size of the file");
	return BF_OK;
}

BfStatus
bf_object_stat(BfArena *a, BfTarget to, BfStoreInfo *info, BfHttpResponse *answer, BfError *err)
{
	BfObjectPart part;
	BfRemote *r = NULL;
	BfError why;

	*info = (BfStoreInfo){.file.kind = BF_PATH_MISSING};
	*answer = (BfHttpResponse){0};
	if (to.uri->key[0] == '\0')
		return BF_OK;
	if (bf_object_first(a, to, 1, &r, &part, &why) != BF_OK)
	{
		if (r != NULL && bf_remote_is_missing(r))
			return BF_OK;
		*err = why;
		return bf_failed_(why.code);
	}
	/* An empty object has no range, and only HEAD tells more about it. */
	if (r->call.response.status == 416)
	{
		BF_TRY(bf_remote_new(a, to, "HEAD", NULL, &r, err));
		BF_TRY(bf_remote_finish(r, err));
		if (bf_remote_is_missing(r))
			return BF_OK;
		BF_TRY(bf_object_describe("0", bf_http_header(&r->call.response, "Last-Modified"),
								  bf_http_header(&r->call.response, "ETag"), &part.info, err));
	}
	*info = part.info;
	*answer = r->call.response;
	return BF_OK;
}

static BfStatus
remove_some(BfArena *a, BfTarget to, const char *query, const BfUri *uris, int32_t n, BfError *err)
{
	BfRemote *requests[REMOVALS_AT_ONCE];

	for (int32_t i = 0; i < n; i++)
	{
		to.uri = &uris[i];
		/* Such a request would remove the bucket. */
		if (to.uri->key[0] == '\0')
			BF_FAIL(err, BF_ERR_VALUE, "the URI names no file");
		BF_TRY(bf_remote_new(a, to, "DELETE", query, &requests[i], err));
		BF_TRY(bf_remote_step(requests[i], err));
	}
	for (int32_t i = 0; i < n; i++)
	{
		BF_TRY(bf_remote_finish(requests[i], err));
		if (!bf_remote_succeeded(requests[i]) && !bf_remote_is_missing(requests[i]))
		{
			(void) bf_remote_failure(requests[i], err);
			return bf_error_object(err, uris[i].text);
		}
	}
	return BF_OK;
}

BfStatus
bf_object_remove_each(BfTarget to, const char *query, const BfUri *uris, int32_t n, BfError *err)
{
	BfStatus status = BF_OK;

	for (int32_t first = 0; first < n && status == BF_OK; first += REMOVALS_AT_ONCE)
	{
		BfArena *a;

		BF_TRY(bf_remote_arena(to.store, &a, err));
		status = remove_some(a, to, query, uris + first,
							 n - first < REMOVALS_AT_ONCE ? n - first : REMOVALS_AT_ONCE, err);
		bf_arena_free(a);
	}
	return status;
}

/* Consoles mark a folder with the key "dir/", and Hadoop on EMR with an empty "dir_$folder$". */
static bool
marks_folder(const char *name, size_t n, const BfStoreInfo *info)
{
	size_t suffix = strlen(FOLDER_SUFFIX);

	return name[n - 1] == '/' ||
		   (info->file.size == 0 && n >= suffix && strcmp(name + n - suffix, FOLDER_SUFFIX) == 0);
}

BfStatus
bf_object_list_entry(BfArena *a, const char *prefix, const char *key, const BfStoreInfo *info,
					 BfStoreEntry each, void *arg, BfError *err)
{
	static const BfStoreInfo directory = {.file.kind = BF_PATH_DIR};
	const char *name;
	size_t n;

	if (key == NULL || strncmp(key, prefix, strlen(prefix)) != 0)
		BF_FAIL(err, BF_ERR_IO, "the store lists a key outside of the prefix");
	name = key + strlen(prefix);
	n = strlen(name);
	if (n == 0 || (info != NULL && marks_folder(name, n, info)))
		return BF_OK;
	if (info == NULL && n > 1)
		BF_TRY_PTR(a, name, bf_arena_strndup(a, name, n - (name[n - 1] == '/')), err);
	return each(arg, name, info != NULL ? info : &directory, err);
}

/* Each page has its arena, which also holds the marker of the next one. */
BfStatus
bf_object_list_pages(BfStore *store, BfListPage page, void *arg, BfError *err)
{
	const char *marker = NULL;
	BfArena *before = NULL;
	BfStatus status;

	do
	{
		const char *used = marker;
		BfArena *a = NULL;

		status = bf_remote_arena(store, &a, err);
		if (status == BF_OK)
			status = page(arg, a, &marker, err);
		if (status == BF_OK && used != NULL && marker != NULL && strcmp(used, marker) == 0)
			status = bf_error(err, BF_ERR_IO, "the store lists the same page again");
		bf_arena_free(before);
		before = a;
	} while (status == BF_OK && marker != NULL);
	bf_arena_free(before);
	return status;
}

BfStatus
bf_object_stat_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err)
{
	BfHttpResponse answer;

	return bf_object_stat(a, bf_target_of(store, uri), info, &answer, err);
}

BfStatus
bf_object_remove_files(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err)
{
	(void) a;
	return n > 0 ? bf_object_remove_each(bf_target_of(store, uris), NULL, uris, n, err) : BF_OK;
}
