/*
 * store/s3/bucket.c: see bucket.h.
 */
#include "store/s3/bucket.h"

#include "base/text.h"
#include "net/memo.h"
#include "store/remote/object.h"

#define QUERY_BYTES_MAX ((size_t) 1 << 20)
#define SKEW_US_MAX INT64_C(240000000)

/* ---- listing ---- */

typedef struct Listing
{
	BfTarget to;
	const char *prefix; /* empty, or with a final slash */
	bool recursive;
	bool by_key; /* the server gives no continuation token, so the marker is the last key */
	BfStoreEntry each;
	void *arg;
} Listing;

static BfStatus
ask_page(const Listing *l, BfArena *a, const char *marker, BfRemote **out, BfError *err)
{
	const char *text;
	BfBuffer *query;

	BF_TRY(bf_buffer_new(a, QUERY_BYTES_MAX, &query, err));
	BF_TRY(bf_text_put(query, "list-type=2&encoding-type=url", err));
	BF_TRY(bf_remote_put_parameter(query, "prefix", l->prefix, err));
	BF_TRY(bf_remote_put_parameter(query, "delimiter", l->recursive ? NULL : "/", err));
	BF_TRY(
		bf_remote_put_parameter(query, l->by_key ? "marker" : "continuation-token", marker, err));
	BF_TRY(bf_remote_put_parameter(query, "start-after", l->by_key ? marker : NULL, err));
	BF_TRY(bf_text_end(query, &text, err));
	return bf_remote_new(a, l->to, "GET", text, out, err);
}

static bool
says(const BfXml *e, const char *path, const char *text)
{
	const char *found = bf_xml_text(e, path);

	return found != NULL && bf_ascii_same(found, text);
}

static BfStatus
list_page(void *arg, BfArena *a, const char **marker, BfError *err)
{
	Listing *l = arg;
	const char *last = NULL;
	const BfXml *root;
	BfRemote *r;
	bool encoded;

	BF_TRY(ask_page(l, a, *marker, &r, err));
	BF_TRY(bf_remote_run_xml(r, "ListBucketResult", &root, err));
	encoded = says(root, "EncodingType", "url");
	for (const BfXml *e = root->first; e != NULL; e = e->next)
	{
		bool is_file = strcmp(e->name, "Contents") == 0;
		const char *key = bf_xml_text(e, is_file ? "Key" : "Prefix");
		BfStoreInfo info;

		if (!is_file && strcmp(e->name, "CommonPrefixes") != 0)
			continue;
		if (encoded && key != NULL)
			BF_TRY_PTR(a, key, bf_http_decoded(a, bf_http_text(key), true), err);
		if (is_file)
			BF_TRY(bf_object_describe(bf_xml_text(e, "Size"), bf_xml_text(e, "LastModified"),
									  bf_xml_text(e, "ETag"), &info, err));
		BF_TRY(
			bf_object_list_entry(a, l->prefix, key, is_file ? &info : NULL, l->each, l->arg, err));
		if (key != NULL && (last == NULL || strcmp(key, last) > 0))
			last = key;
	}
	*marker = NULL;
	if (!says(root, "IsTruncated", "true"))
		return BF_OK;
	*marker = bf_xml_text(root, "NextContinuationToken");
	l->by_key = *marker == NULL;
	if (l->by_key)
		*marker = last;
	if (*marker == NULL)
		BF_FAIL(err, BF_ERR_IO, "the store's listing is incomplete and does not say how to go on");
	return BF_OK;
}

BfStatus
bf_bucket_list(BfArena *a, BfStore *store, const BfUri *uri, bool recursive, BfStoreEntry each,
			   void *arg, BfError *err)
{
	const BfTarget to = {uri->protocol, store, uri, true};
	Listing l = {.to = to, .prefix = "", .recursive = recursive, .each = each, .arg = arg};

	if (to.uri->key[0] != '\0')
		BF_TRY_PTR(a, l.prefix, bf_arena_printf(a, "%s/", to.uri->key), err);
	return bf_object_list_pages(to.store, list_page, &l, err);
}

/* ---- uploads ---- */

static BfStatus
describe(const BfUpload *u, BfRemote *r, BfError *err)
{
	r->creates_object = true;
	BF_TRY(bf_http_set_header(&r->call.request, "Content-Type", "application/octet-stream", err));
	return bf_http_set_header(&r->call.request, u->to.protocol->upload->mark_header, u->mark, err);
}

BfStatus
bf_bucket_put_request(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out, BfError *err)
{
	BF_TRY(bf_remote_new(a, u->to, "PUT", NULL, out, err));
	(*out)->call.request.body = bytes;
	return describe(u, *out, err);
}

BfStatus
bf_bucket_begin_request(BfUpload *u, BfArena *a, BfRemote **out, BfError *err)
{
	BF_TRY(bf_remote_new(a, u->to, "POST", "uploads=", out, err));
	return describe(u, *out, err);
}

BfStatus
bf_bucket_run_begin(BfUpload *u, BfRemote *r, BfError *err)
{
	const BfXml *root;
	const char *id;

	BF_TRY(bf_remote_run_xml(r, "InitiateMultipartUploadResult", &root, err));
	id = bf_xml_text(root, "UploadId");
	if (id == NULL)
		BF_FAIL(err, BF_ERR_IO, "the store gives no id for an upload in parts");
	BF_TRY_PTR(r->arena, id, bf_http_encoded(r->arena, id, ""), err);
	BF_TRY(bf_buffer_printf(u->id, err, "uploadId=%s", id));
	BF_TRY(bf_text_end(u->id, &id, err));
	return bf_text_put(u->parts, "<CompleteMultipartUpload>", err);
}

static const char *
id_query(const BfUpload *u)
{
	return (const char *) u->id->data;
}

BfStatus
bf_bucket_part(BfUpload *u, BfArena *a, int32_t number, BfView bytes, BfRemote **out, BfError *err)
{
	const char *query;

	BF_TRY_PTR(a, query, bf_arena_printf(a, "partNumber=%d&%s", number, id_query(u)), err);
	BF_TRY(bf_remote_new(a, u->to, "PUT", query, out, err));
	(*out)->call.request.body = bytes;
	return BF_OK;
}

BfStatus
bf_bucket_part_done(BfUpload *u, int32_t number, const BfRemote *r, BfError *err)
{
	const char *etag = bf_http_header(&r->call.response, "ETag");

	if (etag == NULL)
		BF_FAIL(err, BF_ERR_IO, "the store gives no ETag for a part of an upload");
	BF_TRY(bf_buffer_printf(u->parts, err, "<Part><PartNumber>%d</PartNumber>", number));
	BF_TRY(bf_xml_put(u->parts, "ETag", etag, err));
	return bf_text_put(u->parts, "</Part>", err);
}

BfStatus
bf_bucket_complete_request(BfUpload *u, BfArena *a, BfRemote **out, BfError *err)
{
	const char *list;

	BF_TRY_PTR(a, list,
			   bf_arena_printf(a, "%.*s</CompleteMultipartUpload>", (int) u->parts->len,
							   (const char *) u->parts->data),
			   err);
	BF_TRY(bf_remote_new(a, u->to, "POST", id_query(u), out, err));
	(*out)->call.request.body = bf_http_text(list);
	(*out)->xml_answer = true;
	return bf_http_set_header(&(*out)->call.request, "Content-Type", "application/xml", err);
}

BfStatus
bf_bucket_undo(BfUpload *u, BfArena *a, BfRemote **out, BfError *err)
{
	return bf_remote_new(a, u->to, "DELETE", id_query(u), out, err);
}

/* ---- answers ---- */

int64_t
bf_bucket_now_us(const BfRemote *r, BfArena *a)
{
	const BfNetHost *net = r->call.net;
	const char *text = bf_memo_get(net, a, bf_remote_cache_key(r->to, a, "clock"));
	int64_t skew_us = 0;

	if (text != NULL)
		(void) bf_ascii_integer(text, strlen(text), &skew_us);
	return net->host->now_us(net->host) + skew_us;
}

static bool
corrects_clock(BfRemote *r)
{
	const BfNetHost *net = r->call.net;
	int64_t theirs_us;
	int64_t off_us;

	if (r->call.response.status != 403 ||
		!bf_http_date_parse(bf_http_header(&r->call.response, "Date"), &theirs_us))
		return false;
	off_us = theirs_us - bf_bucket_now_us(r, r->arena);
	if (!bf_remote_code_is(r, "RequestTimeTooSkewed") && off_us < SKEW_US_MAX &&
		off_us > -SKEW_US_MAX)
		return false;
	bf_memo_put(
		net, bf_remote_cache_key(r->to, r->arena, "clock"),
		bf_arena_printf(r->arena, "%lld", (long long) (theirs_us - net->host->now_us(net->host))));
	return true;
}

void
bf_bucket_judge(BfRemote *r, BfHttpVerdict *verdict)
{
	static const char *const passing[] = {"RequestTimeout",		"InternalError",
										  "SlowDown",			"OperationAborted",
										  "IncompleteBody",		"ConditionalRequestConflict",
										  "ServiceUnavailable", BF_REMOTE_CUT_SHORT};

	for (size_t i = 0; i < sizeof passing / sizeof *passing; i++)
		if (bf_remote_code_is(r, passing[i]))
			*verdict = BF_HTTP_RETRY;
	if (bf_remote_code_is(r, "RequestTimeTooSkewed"))
		r->hint = "Set the clock of the database server's machine.";
	if (r->n_corrections < BF_REMOTE_CORRECTIONS_MAX && corrects_clock(r))
	{
		r->n_corrections++;
		*verdict = BF_HTTP_RESEND;
	}
}
