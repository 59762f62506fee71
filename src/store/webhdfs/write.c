/*
 * store/webhdfs/write.c: writing to HDFS.
 *
 * A file is visible while it is written, so it gets a hidden name beside its own, and RENAME
 * publishes it. RENAME answers a taken name with `false`. So does a resent RENAME whose first
 * attempt succeeded, but then the hidden file is gone.
 */
#include "store/webhdfs/internal.h"

/* Gives a copy of the upload's target the hidden name. */
static BfStatus
hidden_target(const BfUpload *u, BfArena *a, BfTarget *out, BfError *err)
{
	const char *key = u->to.uri->key;
	const char *slash = strrchr(key, '/');
	BfUri *uri;

	BF_NEW(a, uri, 1, err);
	*uri = *u->to.uri;
	BF_TRY_PTR(a, uri->key,
			   bf_arena_printf(a, "%.*s.%s.tmp", slash != NULL ? (int) (slash + 1 - key) : 0, key,
							   u->mark),
			   err);
	out->uri = uri;
	return BF_OK;
}

static BfStatus
ask_hidden(const BfUpload *u, BfArena *a, const char *method, const char *query, BfRemote **out,
		   BfError *err)
{
	BfTarget hidden = u->to;

	BF_TRY(hidden_target(u, a, &hidden, err));
	BF_TRY(bf_remote_new(a, hidden, method, query, out, err));
	return bf_http_set_header(&(*out)->call.request, "Content-Type", "application/octet-stream",
							  err);
}

/* Only a datanode can have taken the bytes. */
static BfStatus
create(BfUpload *u, BfArena *a, BfView bytes, BfError *err)
{
	BfRemote *r;

	BF_TRY(ask_hidden(u, a, "PUT", "op=CREATE&overwrite=true", &r, err));
	r->call.request.body = bytes;
	BF_TRY(bf_remote_run(r, err));
	if (r->call.location == NULL && bytes.len > 0)
		BF_FAIL(err, BF_ERR_IO, "WebHDFS names no datanode to write to");
	return BF_OK;
}

static BfStatus
undo(BfUpload *u, BfArena *a, BfRemote **out, BfError *err)
{
	return ask_hidden(u, a, "DELETE", "op=DELETE", out, err);
}

static BfStatus
rename_hidden(BfUpload *u, BfArena *a, bool *renamed, BfError *err)
{
	const char *query;
	const json_t *answer;
	BfStoreInfo info;
	BfRemote *r;

	BF_TRY_PTR(a, query, bf_http_encoded(a, u->to.uri->key, "/"), err);
	BF_TRY_PTR(a, query,
			   bf_arena_printf(a, "op=RENAME&destination=/%s%s", query,
							   u->how == BF_STORE_REPLACE ? "&renameoptions=OVERWRITE" : ""),
			   err);
	BF_TRY(ask_hidden(u, a, "PUT", query, &r, err));
	r->call.request.own_connection = true;
	BF_TRY(bf_remote_finish(r, err));
	/* With an option, RENAME answers nothing. */
	*renamed = bf_remote_succeeded(r) && r->call.response.body.len == 0;
	if (!*renamed && !bf_remote_code_is(r, "FileNotFoundException"))
	{
		BF_TRY(bfi_hdfs_answer(r, "boolean", &answer, err));
		*renamed = json_is_true(answer);
	}
	if (*renamed || r->call.n_unknown == 0)
		return BF_OK;
	BF_TRY(bfi_hdfs_status(a, r->to, &info, err));
	*renamed = info.file.kind == BF_PATH_MISSING;
	return BF_OK;
}

static BfStatus
publish(BfUpload *u, BfArena *a, BfError *err)
{
	BfStoreInfo info;
	bool renamed = false;

	BF_TRY(rename_hidden(u, a, &renamed, err));
	if (renamed)
		return BF_OK;
	BF_TRY(bfi_hdfs_status(a, u->to, &info, err));
	if (info.file.kind == BF_PATH_FILE && u->how == BF_STORE_IF_ABSENT)
		return bf_upload_conflict(err);
	BF_FAIL(err, BF_ERR_IO, "WebHDFS does not give the written file its name");
}

static BfStatus
put(BfUpload *u, BfArena *a, BfView bytes, BfError *err)
{
	BF_TRY(create(u, a, bytes, err));
	return publish(u, a, err);
}

static BfStatus
begin(BfUpload *u, BfArena *a, BfError *err)
{
	return create(u, a, (BfView){0}, err);
}

static BfStatus
part(BfUpload *u, BfArena *a, int32_t number, BfView bytes, BfRemote **out, BfError *err)
{
	(void) number;
	BF_TRY(ask_hidden(u, a, "POST", "op=APPEND", out, err));
	(*out)->call.request.body = bytes;
	(*out)->call.request.own_connection = true;
	return BF_OK;
}

static BfStatus
complete(BfUpload *u, BfArena *a, BfError *err)
{
	BfStoreInfo info;
	BfTarget hidden = u->to;

	BF_TRY(hidden_target(u, a, &hidden, err));
	BF_TRY(bfi_hdfs_status(a, hidden, &info, err));
	if (info.file.size != u->size)
		BF_FAIL(err, BF_ERR_IO, "HDFS has %lld bytes of the %lld that were written",
				(long long) info.file.size, (long long) u->size);
	return publish(u, a, err);
}

const BfUploadSteps bfi_hdfs_upload = {.put = put,
									   .begin = begin,
									   .part = part,
									   .complete = complete,
									   .undo = undo,
									   .put_needs_undo = true,
									   .parts_at_once = 1};
