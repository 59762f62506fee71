/*
 * net/http.c: see http.h.
 */
#include "net/http.h"

#include <curl/curl.h>
#include <stdatomic.h>

#define LIBRARY "libcurl.so.4"
#define REQUEST_BYTES_MAX ((size_t) 16 << 20)

static struct
{
	CURL *(*init)(void);
	CURLcode (*setopt)(CURL *handle, CURLoption option, ...);
	CURLcode (*perform)(CURL *handle);
	CURLcode (*getinfo)(CURL *handle, CURLINFO info, ...);
	const char *(*strerror)(CURLcode code);
	void (*cleanup)(CURL *handle);
} curl;

/* It has all that the errand needs, which may outlive the caller's memory. */
typedef struct Request
{
	BfArena *arena;	  /* owned; the request itself is in it */
	atomic_int users; /* the caller and the errand */
	CURL *handle;
	BfBuffer *body;
	BfError body_error;
	CURLcode code;
	long status;
} Request;

static bool
is_http_without(const char *url, const char *characters)
{
	size_t host = strncmp(url, "https://", 8) == 0 ? 8 : strncmp(url, "http://", 7) == 0 ? 7 : 0;

	return host > 0 && url[host] != '\0' && url[host] != '/' &&
		   url[strcspn(url, characters)] == '\0';
}

bool
bf_http_url_is_plain(const char *url)
{
	return is_http_without(url, "@?# ");
}

static BfStatus
load(const BfNetHost *net, BfError *err)
{
	static const BfNetFunction functions[] = {
		{"curl_easy_init", &curl.init},			{"curl_easy_setopt", &curl.setopt},
		{"curl_easy_perform", &curl.perform},	{"curl_easy_getinfo", &curl.getinfo},
		{"curl_easy_strerror", &curl.strerror}, {"curl_easy_cleanup", &curl.cleanup}};

	return curl.cleanup != NULL
			   ? BF_OK
			   : bf_net_load(net, LIBRARY, functions, sizeof functions / sizeof *functions, err);
}

static size_t
on_bytes(char *bytes, size_t size, size_t n, void *arg)
{
	Request *r = arg;

	BF_ASSERT(size == 1);
	return bf_buffer_append(r->body, bytes, size * n, &r->body_error) == BF_OK ? n : 0;
}

static int
on_progress(void *arg, curl_off_t down, curl_off_t got, curl_off_t up, curl_off_t sent)
{
	const BfHost *host = bf_arena_host(((Request *) arg)->arena);

	(void) down, (void) got, (void) up, (void) sent;
	return host->cancelled(host);
}

static void
leave(Request *r)
{
	BF_ASSERT(atomic_load(&r->users) >= 1);
	if (atomic_fetch_sub(&r->users, 1) == 1)
		bf_arena_free(r->arena);
}

/* An errand. Cleaning up may wait too, for a name server. */
static void
perform(void *arg)
{
	Request *r = arg;

	r->code = curl.perform(r->handle);
	curl.getinfo(r->handle, CURLINFO_RESPONSE_CODE, &r->status);
	curl.cleanup(r->handle);
	leave(r);
}

/* The library copies texts. */
static bool
set_options(Request *r, const BfHttpSettings *s, const char *url)
{
	CURL *h = r->handle;

	return curl.setopt(h, CURLOPT_URL, url) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_PROXY, "") == CURLE_OK &&
		   curl.setopt(h, CURLOPT_NOSIGNAL, 1L) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_USERAGENT, "bifang_fdw") == CURLE_OK &&
		   curl.setopt(h, CURLOPT_TIMEOUT, (long) (s->timeout_s < 86400 ? s->timeout_s : 86400)) ==
			   CURLE_OK &&
		   curl.setopt(h, CURLOPT_WRITEFUNCTION, on_bytes) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_WRITEDATA, r) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_XFERINFOFUNCTION, on_progress) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_XFERINFODATA, r) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_NOPROGRESS, 0L) == CURLE_OK &&
		   (s->user == NULL || (curl.setopt(h, CURLOPT_USERNAME, s->user) == CURLE_OK &&
								curl.setopt(h, CURLOPT_PASSWORD, s->password) == CURLE_OK)) &&
		   (s->ca_file == NULL || (curl.setopt(h, CURLOPT_CAINFO, s->ca_file) == CURLE_OK &&
								   curl.setopt(h, CURLOPT_CAPATH, (char *) NULL) == CURLE_OK));
}

static BfStatus
prepare(BfArena *own, const BfHttpSettings *s, const char *url, Request **out, BfError *err)
{
	Request *r;

	BF_NEW(own, r, 1, err);
	*out = r;
	*r = (Request){.arena = own, .users = 2};
	BF_TRY(bf_buffer_new(own, s->bytes_max, &r->body, err));
	r->handle = curl.init();
	if (r->handle != NULL && set_options(r, s, url))
		return BF_OK;
	curl.cleanup(r->handle);
	BF_FAIL(err, BF_ERR_UNSUPPORTED, "libcurl cannot make the request");
}

static BfStatus
take_answer(const Request *r, BfArena *a, int32_t *status, BfView *body, BfError *err)
{
	if (r->body_error.code != BF_OK)
		BF_FAIL(err, r->body_error.code, "the answer is too long: at most %zu bytes are taken",
				r->body->bytes_max);
	if (r->code != CURLE_OK)
		return bf_net_unreachable(err, "%s", curl.strerror(r->code));
	BF_ASSERT(r->body->len <= r->body->bytes_max);
	*status = (int32_t) r->status;
	*body = (BfView){(const uint8_t *) "", (uint32_t) r->body->len};
	if (body->len > 0)
		BF_TRY_PTR(a, body->ptr, bf_arena_memdup(a, r->body->data, body->len), err);
	return BF_OK;
}

BfStatus
bf_http_get(const BfNetHost *net, BfArena *a, const BfHttpSettings *settings, const char *url,
			int32_t *status, BfView *body, BfError *err)
{
	BfArena *own;
	Request *r;
	BfStatus result;

	BF_ASSERT(settings->timeout_s > 0 && settings->bytes_max <= UINT32_MAX);
	BF_NEVER(err, !is_http_without(url, "@# "));
	BF_TRY(load(net, err));
	own = bf_arena_new(net->host, "request", REQUEST_BYTES_MAX);
	if (own == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	if (prepare(own, settings, url, &r, err) != BF_OK)
	{
		bf_arena_free(own);
		return err->code;
	}
	result = net->errand(perform, r, BF_ERRAND_UNTIL_CANCELLED)
				 ? take_answer(r, a, status, body, err)
				 : bf_error(err, BF_ERR_CANCEL, "cancelled on request");
	leave(r);
	return result;
}
