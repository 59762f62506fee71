/*
 * store/azure/azure.c: see azure.h.
 *
 *   PUT /container/key                           a small blob
 *   PUT /container/key?comp=block&blockid=B      a block; Azure discards unused ones after a week
 *   PUT /container/key?comp=blocklist
 *   GET /container?restype=container&comp=list
 *
 * Accounts with a hierarchical namespace, and Hadoop, keep directories as empty blobs with the
 * metadata hdi_isfolder.
 */
#include "store/azure/azure.h"

#include <stdio.h>

#include "base/text.h"
#include "store/azure/internal.h"
#include "store/remote/fetch.h"
#include "store/remote/object.h"
#include "store/remote/upload.h"

#define MARK_HEADER "x-ms-meta-bifangupload"
#define BLOCK_ID_BYTES 25
#define QUERY_BYTES_MAX ((size_t) 1 << 20)

static BfStatus
describe(const BfUpload *u, BfRemote *r, BfView body, BfError *err)
{
	BfHttpRequest *request = &r->call.request;

	request->body = body;
	BF_TRY(bf_http_set_header(request, MARK_HEADER, u->mark, err));
	return bf_http_set_header(request, "If-None-Match", u->how == BF_STORE_IF_ABSENT ? "*" : NULL,
							  err);
}

static BfStatus
publish(const BfUpload *u, BfRemote *r, BfError *err)
{
	BF_TRY(bf_remote_finish(r, err));
	return bf_upload_outcome(u, r, err);
}

static BfStatus
ask_put(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out, BfError *err)
{
	BF_TRY(bf_remote_new(a, u->to, "PUT", NULL, out, err));
	BF_TRY(bf_http_set_header(&(*out)->call.request, "x-ms-blob-type", "BlockBlob", err));
	return describe(u, *out, bytes, err);
}

static BfStatus
put(BfUpload *u, BfArena *a, BfView bytes, BfError *err)
{
	BfRemote *r;

	BF_TRY(ask_put(u, a, bytes, &r, err));
	return publish(u, r, err);
}

/* Any 24 digits are base64. The mark keeps two writers of one name apart. */
static void
block_id(const BfUpload *u, int32_t number, char id[BLOCK_ID_BYTES])
{
	(void) snprintf(id, BLOCK_ID_BYTES, "%.16s%08x", u->mark, (unsigned) number);
}

static BfStatus
part(BfUpload *u, BfArena *a, int32_t number, BfView bytes, BfRemote **out, BfError *err)
{
	char id[BLOCK_ID_BYTES];
	const char *query;

	block_id(u, number, id);
	BF_TRY(bf_xml_put(u->parts, "Latest", id, err));
	BF_TRY_PTR(a, query, bf_arena_printf(a, "comp=block&blockid=%s", id), err);
	BF_TRY(bf_remote_new(a, u->to, "PUT", query, out, err));
	(*out)->call.request.body = bytes;
	return BF_OK;
}

static BfStatus
complete(BfUpload *u, BfArena *a, BfError *err)
{
	const char *list;
	BfRemote *r;

	BF_TRY_PTR(
		a, list,
		bf_arena_printf(a, "<?xml version=\"1.0\" encoding=\"utf-8\"?><BlockList>%.*s</BlockList>",
						(int) u->parts->len, (const char *) u->parts->data),
		err);
	BF_TRY(bf_remote_new(a, u->to, "PUT", "comp=blocklist", &r, err));
	BF_TRY(describe(u, r, bf_http_text(list), err));
	return publish(u, r, err);
}

static const BfUploadSteps upload = {.put = put,
									 .ask_put = ask_put,
									 .part = part,
									 .complete = complete,
									 .mark_header = MARK_HEADER,
									 .parts_at_once = 3};

static const BfProtocol protocol = {.name = "Azure Storage",
									.address = bfi_azure_address,
									.authorize = bfi_azure_authorize,
									.upload = &upload};

static bool
is_true(const char *text)
{
	return text != NULL && bf_ascii_same(text, "true");
}

static BfStatus
stat_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err)
{
	BfHttpResponse answer;

	BF_TRY(bf_object_stat(a, (BfTarget){&protocol, store, uri, false}, info, &answer, err));
	if (is_true(bf_http_header(&answer, "x-ms-meta-hdi_isfolder")))
		*info = (BfStoreInfo){.file.kind = BF_PATH_MISSING};
	return BF_OK;
}

typedef struct Listing
{
	BfTarget to;
	const char *prefix; /* empty, or with a final slash */
	bool recursive;
	BfStoreEntry each;
	void *arg;
} Listing;

static BfStatus
list_entry(const Listing *l, BfArena *a, const BfXml *e, BfError *err)
{
	const BfXml *properties = bf_xml_find(e, "Properties");
	const char *key = bf_xml_text(e, "Name");
	BfStoreInfo info;

	if (strcmp(e->name, "BlobPrefix") == 0)
		return bf_object_list_entry(a, l->prefix, key, NULL, l->each, l->arg, err);
	if (strcmp(e->name, "Blob") != 0 || is_true(bf_xml_text(e, "Metadata/hdi_isfolder")))
		return BF_OK;
	BF_TRY(bf_object_describe(bf_xml_text(properties, "Content-Length"),
							  bf_xml_text(properties, "Last-Modified"),
							  bf_xml_text(properties, "Etag"), &info, err));
	return bf_object_list_entry(a, l->prefix, key, &info, l->each, l->arg, err);
}

static BfStatus
list_page(void *arg, BfArena *a, const char **marker, BfError *err)
{
	const Listing *l = arg;
	const BfXml *root;
	const BfXml *blobs;
	const char *text;
	BfBuffer *query;
	BfRemote *r;

	BF_TRY(bf_buffer_new(a, QUERY_BYTES_MAX, &query, err));
	BF_TRY(bf_text_put(query, "restype=container&comp=list&include=metadata", err));
	BF_TRY(bf_remote_put_parameter(query, "prefix", l->prefix[0] != '\0' ? l->prefix : NULL, err));
	BF_TRY(bf_remote_put_parameter(query, "delimiter", l->recursive ? NULL : "/", err));
	BF_TRY(bf_remote_put_parameter(query, "marker", *marker, err));
	BF_TRY(bf_text_end(query, &text, err));
	BF_TRY(bf_remote_new(a, l->to, "GET", text, &r, err));
	BF_TRY(bf_remote_run_xml(r, "EnumerationResults", &root, err));
	blobs = bf_xml_find(root, "Blobs");
	for (const BfXml *e = blobs != NULL ? blobs->first : NULL; e != NULL; e = e->next)
		BF_TRY(list_entry(l, a, e, err));
	*marker = bf_xml_text(root, "NextMarker");
	return BF_OK;
}

static BfStatus
list_files(BfArena *a, BfStore *store, const BfUri *uri, bool recursive, BfStoreEntry each,
		   void *arg, BfError *err)
{
	Listing l = {{&protocol, store, uri, true}, "", recursive, each, arg};

	if (uri->key[0] != '\0')
		BF_TRY_PTR(a, l.prefix, bf_arena_printf(a, "%s/", uri->key), err);
	return bf_object_list_pages(store, list_page, &l, err);
}

const BfStoreDriver bf_store_azure = {BF_FETCH_MEMBERS,		 BF_UPLOAD_MEMBERS,
									  .protocol = &protocol, .stat = stat_file,
									  .list = list_files,	 .remove = bf_object_remove_files};
