/*
 * store/https/https.c: see https.h.
 *
 * Unlike the key of an object, the path is a URL's: its percent signs and its query are sent as
 * they are. Requests carry no credentials, so redirects are followed to any host.
 */
#include "store/https/https.h"

#include "store/remote/fetch.h"
#include "store/remote/object.h"

static BfStatus
address(BfRemote *r, BfError *err)
{
	const BfUri *uri = r->to.uri;
	BfView path = {(const uint8_t *) uri->key, (uint32_t) strcspn(uri->key, "?")};
	const char *decoded;
	const char *encoded;

	/* The server would resolve them, and the request could leave an allowed location. */
	BF_TRY_PTR(r->arena, decoded, bf_http_decoded(r->arena, path, false), err);
	for (const char *p = decoded; *p != '\0'; p += *p != '\0')
	{
		size_t n = strcspn(p, "/\\;");

		if (n == 2 && p[0] == '.' && p[1] == '.')
			BF_FAIL(err, BF_ERR_VALUE, "a URI cannot have the component \"..\"");
		p += n;
	}
	BF_TRY_PTR(r->arena, encoded, bf_http_encoded(r->arena, uri->key, "%/?&=+:@!$'()*,;"), err);
	BF_TRY_PTR(r->arena, r->call.request.url,
			   bf_arena_printf(r->arena, "%s://%s/%s", uri->scheme, uri->authority, encoded), err);
	return BF_OK;
}

static BfStatus
judge(BfRemote *r, BfHttpVerdict *verdict, BfError *err)
{
	(void) err;
	if (r->call.response.location != NULL)
		*verdict = BF_HTTP_FOLLOW;
	return BF_OK;
}

static const BfProtocol protocol = {.name = "the web server", .address = address, .judge = judge};

const BfStoreDriver bf_store_https = {BF_FETCH_MEMBERS, .protocol = &protocol,
									  .stat = bf_object_stat_file};
