/*
 * store/webhdfs/protocol.c: namenodes, identity and the JSON of WebHDFS.
 *
 * Requests go to the namenode that answered last. After a StandbyException or no answer, they go to
 * the next one of hdfs_namenodes. The namenode redirects reads and writes to a datanode, with an
 * address that it has completed itself; nothing is added to it.
 */
#include <stdio.h>

#include "net/memo.h"
#include "store/webhdfs/internal.h"

#define API_PATH "/webhdfs/v1"

static int32_t
count_namenodes(const char *list)
{
	int32_t n = 0;

	for (; list != NULL; n++)
		(void) bf_http_next_url(&list);
	return n > 0 ? n : 1;
}

/* NULL: there is no memory. */
static const char *
namenode_url(const BfRemote *r, const char *list)
{
	BfView url = {0};

	if (list == NULL)
		return bf_arena_printf(r->arena, "%s://%s" API_PATH,
							   r->to.uri->scheme[0] == 's' ? "https" : "http",
							   r->to.uri->authority);
	for (int32_t i = 0; i <= r->node && list != NULL; i++)
		url = bf_http_next_url(&list);
	while (url.len > 0 && url.ptr[url.len - 1] == '/')
		url.len--;
	if (url.len >= strlen(API_PATH) &&
		memcmp(url.ptr + url.len - strlen(API_PATH), API_PATH, strlen(API_PATH)) == 0)
		url.len -= (uint32_t) strlen(API_PATH);
	return bf_arena_printf(r->arena, "%.*s" API_PATH, (int) url.len, (const char *) url.ptr);
}

static BfStatus
set_url(BfRemote *r, BfError *err)
{
	const char *base;

	BF_TRY_PTR(r->arena, base, namenode_url(r, r->to.store->config.settings.hdfs_namenodes), err);
	return bf_remote_set_url(r, base, NULL, err);
}

static BfStatus
need_namenodes(const char *what, BfError *err)
{
	(void) bf_error(err, BF_ERR_VALUE, "%s needs the server's option hdfs_namenodes", what);
	err->hint = "Set it to the namenodes' web addresses, such as http://namenode:9870.";
	return BF_ERR_VALUE;
}

BfStatus
bfi_hdfs_address(BfRemote *r, BfError *err)
{
	const char *list = r->to.store->config.settings.hdfs_namenodes;
	const char *known =
		bf_memo_get(r->call.net, r->arena, bf_remote_cache_key(r->to, r->arena, "namenode"));
	int64_t node = 0;

	if (list == NULL && strcmp(r->to.uri->scheme, "hdfs") == 0)
		return need_namenodes("an hdfs:// location", err);
	if (known != NULL)
		(void) bf_ascii_number(known, strlen(known), INT32_MAX, &node);
	r->node = (int32_t) node % count_namenodes(list);
	return set_url(r, err);
}

BfStatus
bfi_hdfs_authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *c, BfHttpRequest *attempt,
				   BfError *err)
{
	const char *token = c->hdfs_delegation_token;
	const char *value = token != NULL ? token : c->hdfs_user;

	/* HttpFS and Knox redirect to themselves. */
	if (r->call.location != NULL)
		return BF_OK;
	attempt->body = (BfView){0};
	/* Otherwise a manifest could name the host that gets the token. */
	if (token != NULL && r->to.store->config.settings.hdfs_namenodes == NULL)
		return need_namenodes("a delegation token", err);
	if (value == NULL)
		return BF_OK;
	BF_TRY_PTR(a, value, bf_http_encoded(a, value, ""), err);
	BF_TRY_PTR(a, attempt->url,
			   bf_arena_printf(a, "%s&%s=%s", attempt->url,
							   token != NULL ? "delegation" : "user.name", value),
			   err);
	return BF_OK;
}

static const char *
copy_member(BfArena *a, const json_t *object, const char *name)
{
	const char *text = json_string_value(json_object_get(object, name));

	return text == NULL ? NULL : bf_arena_strdup(a, text);
}

void
bfi_hdfs_explain(BfRemote *r)
{
	json_t *root = json_loads((const char *) r->call.response.body.ptr, 0, NULL);
	const json_t *exception = json_object_get(root, "RemoteException");

	r->code = copy_member(r->arena, exception, "exception");
	r->message = copy_member(r->arena, exception, "message");
	json_decref(root);
	if (bf_remote_code_is(r, "EOFException") ||
		(r->message != NULL && strstr(r->message, " out of the range [") != NULL))
		r->call.response.status = 416;
}

/* With a token, a standby wraps its exception in a SecurityException. */
static bool
is_standby(const BfRemote *r)
{
	return bf_remote_code_is(r, "StandbyException") ||
		   (r->message != NULL && strstr(r->message, "StandbyException") != NULL);
}

BfStatus
bfi_hdfs_judge(BfRemote *r, BfHttpVerdict *verdict, BfError *err)
{
	int32_t n = count_namenodes(r->to.store->config.settings.hdfs_namenodes);
	const BfHttpResponse *answer = &r->call.response;
	bool at_datanode = r->call.location != NULL;

	if (answer->status == 307)
		*verdict = BF_HTTP_FOLLOW;
	else if (at_datanode && strcmp(bf_http_method(&r->call.request), "POST") == 0)
		*verdict = BF_HTTP_FINAL; /* a second APPEND could double the bytes */
	else if (bf_remote_code_is(r, "RetriableException") ||
			 bf_remote_code_is(r, "SafeModeException") ||
			 bf_remote_code_is(r, "AlreadyBeingCreatedException"))
		*verdict = BF_HTTP_RETRY;
	else if (!at_datanode && (answer->status == 0 || is_standby(r)))
	{
		r->node = (r->node + 1) % n;
		bf_memo_put(r->call.net, bf_remote_cache_key(r->to, r->arena, "namenode"),
					bf_arena_printf(r->arena, "%d", r->node));
		*verdict = ++r->n_corrections < n ? BF_HTTP_RESEND : BF_HTTP_RETRY;
		return set_url(r, err);
	}
	return BF_OK;
}

static void
free_json(void *json)
{
	json_decref(json);
}

BfStatus
bfi_hdfs_answer(const BfRemote *r, const char *name, const json_t **out, BfError *err)
{
	json_t *root;

	if (!bf_remote_succeeded(r))
		return bf_remote_failure(r, err);
	root = json_loads((const char *) r->call.response.body.ptr, 0, NULL);
	if (!bf_arena_on_cleanup(r->arena, free_json, root))
	{
		json_decref(root);
		return bf_arena_fail(r->arena, 0, err);
	}
	*out = json_object_get(root, name);
	if (*out == NULL)
		BF_FAIL(err, BF_ERR_IO, "the answer is not a %s of WebHDFS", name);
	return BF_OK;
}

BfStatus
bfi_hdfs_describe(const json_t *status, BfStoreInfo *info, BfError *err)
{
	const char *type = json_string_value(json_object_get(status, "type"));
	const json_t *length = json_object_get(status, "length");
	long long size = json_integer_value(length);
	long long time_ms = json_integer_value(json_object_get(status, "modificationTime"));

	if (type == NULL || !json_is_integer(length) || size < 0 || time_ms < 0 ||
		time_ms > INT64_MAX / 1000)
		BF_FAIL(err, BF_ERR_IO, "WebHDFS gives an invalid status of a file");
	*info = (BfStoreInfo){.file = {.kind = strcmp(type, "FILE") == 0		? BF_PATH_FILE
										   : strcmp(type, "DIRECTORY") == 0 ? BF_PATH_DIR
																			: BF_PATH_OTHER,
								   .size = size,
								   .mtime_us = time_ms * 1000}};
	(void) snprintf(info->version, sizeof info->version, "%lld-%lld-%lld",
					(long long) json_integer_value(json_object_get(status, "fileId")), time_ms,
					size);
	return BF_OK;
}

BfStatus
bfi_hdfs_status(BfArena *a, BfTarget to, BfStoreInfo *info, BfError *err)
{
	const json_t *status = NULL;
	BfRemote *r;

	*info = (BfStoreInfo){.file.kind = BF_PATH_MISSING};
	BF_TRY(bf_remote_new(a, to, "GET", "op=GETFILESTATUS", &r, err));
	BF_TRY(bf_remote_finish(r, err));
	if (bf_remote_code_is(r, "FileNotFoundException"))
		return BF_OK;
	BF_TRY(bfi_hdfs_answer(r, "FileStatus", &status, err));
	return bfi_hdfs_describe(status, info, err);
}
