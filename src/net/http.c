/*
 * net/http.c: see http.h.
 */
#include "net/http.h"

#include <curl/curl.h>
#include <stdatomic.h>

#include "base/ascii.h"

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
	const char *location;
	curl_off_t retry_after_s;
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

/* Is the comma at `p` inside the path of the URL that begins at `url`, and not before another? */
static bool
is_part_of_path(const char *url, const char *p)
{
	const char *host = strstr(url, "://");
	const char *next = p + 1 + strspn(p + 1, " ");
	const char *scheme_end = next + strcspn(next, ":/,");

	return host != NULL && host + 3 < p && memchr(host + 3, '/', (size_t) (p - host - 3)) != NULL &&
		   *scheme_end != ':';
}

BfView
bf_http_next_url(const char **list)
{
	const char *url = *list + strspn(*list, " ");
	const char *end = url + strcspn(url, ",");

	while (*end == ',' && is_part_of_path(url, end))
		end += 1 + strcspn(end + 1, ",");
	*list = *end == ',' ? end + 1 : NULL;
	while (end > url && end[-1] == ' ')
		end--;
	return (BfView){(const uint8_t *) url, (uint32_t) (end - url)};
}

bool
bf_http_same_origin(const char *base, const char *url)
{
	const char *host = strstr(base, "://") + 3;
	size_t n = (size_t) (host - base) + strcspn(host, "/");

	return is_http_without(url, "@# ") && strncmp(base, url, n) == 0 && url[n] == '/';
}

bool
bf_http_is_token(const char *token)
{
	const char *p = token;

	while (*p > ' ' && *p <= '~')
		p++;
	return p > token && *p == '\0';
}

BfStatus
bf_http_escape(BfBuffer *out, BfView text, BfError *err)
{
	for (const uint8_t *p = text.ptr; p < text.ptr + text.len; p++)
		BF_TRY(bf_ascii_letter(*p) || bf_ascii_digit(*p) || *p == '-' || *p == '.' || *p == '_'
				   ? bf_buffer_u8(out, *p, err)
				   : bf_buffer_printf(out, err, "%%%02X", *p));
	return BF_OK;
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

/* Some versions of the library write our own login into the URL that a relative Location leads to.
 * NULL: there is no memory. */
static const char *
without_login(BfArena *a, const char *url)
{
	const char *scheme_end = strstr(url, "://");
	const char *host = scheme_end == NULL ? url : scheme_end + 3;
	size_t n = strcspn(host, "@/?#");

	return bf_arena_printf(a, "%.*s%s", (int) (host - url), url,
						   host[n] == '@' ? host + n + 1 : host);
}

/* An errand. Cleaning up may wait too, for a name server. */
static void
perform(void *arg)
{
	Request *r = arg;
	char *location = NULL;

	r->code = curl.perform(r->handle);
	curl.getinfo(r->handle, CURLINFO_RESPONSE_CODE, &r->status);
	curl.getinfo(r->handle, CURLINFO_RETRY_AFTER, &r->retry_after_s);
	curl.getinfo(r->handle, CURLINFO_REDIRECT_URL, &location);
	r->location = location == NULL ? NULL : without_login(r->arena, location);
	curl.cleanup(r->handle);
	leave(r);
}

/* The library copies texts. */
static bool
set_texts(CURL *h, const BfHttpSettings *s)
{
	const struct
	{
		CURLoption option;
		const char *value;
	} texts[] = {
		{CURLOPT_USERNAME, s->token == NULL ? s->user : NULL},
		{CURLOPT_PASSWORD, s->token == NULL && s->user != NULL ? s->password : NULL},
		{CURLOPT_XOAUTH2_BEARER, s->token},
		{CURLOPT_COPYPOSTFIELDS, s->form},
		{CURLOPT_CAINFO, s->ca_file},
		{CURLOPT_SSLCERT, s->cert_file},
		{CURLOPT_SSLKEY, s->key_file},
		/* Without one, OpenSSL would ask on the terminal. */
		{CURLOPT_KEYPASSWD, s->key_password != NULL ? s->key_password : ""},
		/* Empty texts keep the environment out. */
		{CURLOPT_PROXY, s->proxy != NULL ? s->proxy : ""},
		{CURLOPT_NOPROXY, ""},
		{CURLOPT_PROXYUSERNAME, s->proxy_user},
		{CURLOPT_PROXYPASSWORD, s->proxy_user != NULL ? s->proxy_password : NULL},
	};

	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
		if (texts[i].value != NULL && curl.setopt(h, texts[i].option, texts[i].value) != CURLE_OK)
			return false;
	return true;
}

static bool
set_options(Request *r, const BfHttpSettings *s, const char *url)
{
	CURL *h = r->handle;

	return curl.setopt(h, CURLOPT_URL, url) == CURLE_OK && set_texts(h, s) &&
		   curl.setopt(h, CURLOPT_NOSIGNAL, 1L) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_USERAGENT, "bifang_fdw") == CURLE_OK &&
		   curl.setopt(h, CURLOPT_TIMEOUT, (long) (s->timeout_s < 86400 ? s->timeout_s : 86400)) ==
			   CURLE_OK &&
		   curl.setopt(h, CURLOPT_WRITEFUNCTION, on_bytes) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_WRITEDATA, r) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_XFERINFOFUNCTION, on_progress) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_XFERINFODATA, r) == CURLE_OK &&
		   curl.setopt(h, CURLOPT_NOPROGRESS, 0L) == CURLE_OK &&
		   (s->token == NULL || curl.setopt(h, CURLOPT_HTTPAUTH, CURLAUTH_BEARER) == CURLE_OK) &&
		   (s->ca_file == NULL || curl.setopt(h, CURLOPT_CAPATH, (char *) NULL) == CURLE_OK);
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
take_answer(const Request *r, BfArena *a, BfHttpAnswer *out, BfError *err)
{
	BfView *body = &out->body;

	if (r->body_error.code != BF_OK)
		BF_FAIL(err, r->body_error.code, "the answer is too long: at most %zu bytes are taken",
				r->body->bytes_max);
	if (r->code != CURLE_OK)
		return bf_net_unreachable(err, "%s", curl.strerror(r->code));
	BF_ASSERT(r->body->len <= r->body->bytes_max);
	*out = (BfHttpAnswer){.status = (int32_t) r->status, .retry_after_s = r->retry_after_s};
	if (r->location != NULL)
		BF_TRY_PTR(a, out->location, bf_arena_strdup(a, r->location), err);
	*body = (BfView){(const uint8_t *) "", (uint32_t) r->body->len};
	if (body->len > 0)
		BF_TRY_PTR(a, body->ptr, bf_arena_memdup(a, r->body->data, body->len), err);
	return BF_OK;
}

BfStatus
bf_http_request(const BfNetHost *net, BfArena *a, const BfHttpSettings *settings, const char *url,
				BfHttpAnswer *out, BfError *err)
{
	BfArena *own;
	Request *r;
	BfStatus result;

	BF_ASSERT(settings->timeout_s > 0 && settings->bytes_max <= UINT32_MAX);
	BF_NEVER(err, !is_http_without(url, "@# "));
	BF_NEVER(err, settings->token != NULL && !bf_http_is_token(settings->token));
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
				 ? take_answer(r, a, out, err)
				 : bf_error(err, BF_ERR_CANCEL, "cancelled on request");
	leave(r);
	return result;
}
