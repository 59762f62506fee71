/*
 * net/http/easy.c: one transfer as an easy handle of libcurl: its options, callbacks and result.
 */
#include <stdio.h>

#include "base/ascii.h"
#include "net/http/address.h"
#include "net/http/internal.h"

#define RESPONSE_HEADERS_MAX 128
#define ERROR_BODY_BYTES_MAX ((size_t) 64 << 10)
#define RECEIVE_BYTES (256L << 10)
#define TIMEOUT_S_MAX 86400
#define CONNECT_S_MAX 10

/* Of libcurl 7.84 and 7.87. An older library refuses them, which does no harm. */
#define INFO_CA_FILE ((CURLINFO) (CURLINFO_STRING + 61))
#define OPTION_QUICK_EXIT ((CURLoption) (CURLOPTTYPE_LONG + 322))
/* The codes for a refused certificate. From 7.62 on, libcurl uses the second for both cases. */
#define CODE_WRONG_HOST_NAME ((CURLcode) 51)
#define CODE_UNKNOWN_AUTHORITY ((CURLcode) 60)

static curl_socket_t
on_socket(void *arg, curlsocktype purpose, struct curl_sockaddr *to)
{
	BfHttpTransfer *t = arg;
	const uint8_t *raw = (const uint8_t *) to + offsetof(struct curl_sockaddr, addr);
	/* The addresses in struct sockaddr_in and struct sockaddr_in6. */
	BfView address = to->family == AF_INET	  ? (BfView){raw + 4, 4}
					 : to->family == AF_INET6 ? (BfView){raw + 8, 16}
											  : (BfView){raw, 0};

	(void) purpose;
	if (!t->link_local && bf_http_address_is_refused(address))
	{
		t->refused_address = true;
		return CURL_SOCKET_BAD;
	}
	return t->net->socket(to->family, to->socktype, to->protocol);
}

static char *
trimmed(BfArena *a, const char *p, const char *end)
{
	while (p < end && bf_ascii_space(*p))
		p++;
	while (end > p && bf_ascii_space(end[-1]))
		end--;
	return bf_arena_strndup(a, p, (size_t) (end - p));
}

static size_t
on_header(char *line, size_t size, size_t n, void *arg)
{
	BfHttpTransfer *t = arg;
	const char *colon = memchr(line, ':', size * n);
	const char *space = memchr(line, ' ', size * n);
	int64_t status;

	atomic_store(&t->active_us, t->net->host->now_us(t->net->host));
	if (n > 5 && memcmp(line, "HTTP/", 5) == 0 && space != NULL)
	{
		/* Interim answers and a proxy's come before the final one. */
		(void) bf_ascii_number(space + 1, (size_t) (line + n - space - 1), 999, &status);
		t->response.status = (int32_t) status;
		t->response.n_headers = 0;
	}
	else if (colon != NULL && t->response.n_headers < RESPONSE_HEADERS_MAX)
	{
		BfHttpHeader h = {trimmed(t->arena, line, colon), trimmed(t->arena, colon + 1, line + n)};

		if (h.name == NULL || h.value == NULL)
		{
			(void) bf_arena_fail(t->arena, n, &t->error);
			return 0;
		}
		t->headers[t->response.n_headers++] = h;
	}
	return n;
}

/* The buffer is made when the status is known, with room for what is announced and a NUL. */
static BfStatus
begin_body(BfHttpTransfer *t, BfError *err)
{
	curl_off_t announced = -1;

	(void) t->curl->getinfo(t->handle, CURLINFO_CONTENT_LENGTH_DOWNLOAD_T, &announced);
	if (t->response.status >= 300)
		t->bytes_max = ERROR_BODY_BYTES_MAX;
	else if (t->range_len > 0)
		t->bytes_max = (size_t) t->range_len;
	if (announced < 0 || (uint64_t) announced > t->bytes_max)
		return bf_buffer_new(t->arena, t->bytes_max + 1, &t->body, err);
	BF_TRY(bf_buffer_new(t->arena, (size_t) announced + 1, &t->body, err));
	return bf_buffer_reserve(t->body, (size_t) announced + 1, err);
}

static size_t
on_bytes(char *bytes, size_t size, size_t n, void *arg)
{
	BfHttpTransfer *t = arg;
	size_t left = size * n;
	size_t room;

	atomic_store(&t->active_us, t->net->host->now_us(t->net->host));
	if (t->body == NULL && begin_body(t, &t->error) != BF_OK)
		return 0;
	if (t->response.status == 200 && t->range_first > 0)
	{
		size_t skipped = (uint64_t) t->range_first < left ? (size_t) t->range_first : left;

		t->range_first -= (int64_t) skipped;
		t->response.bytes_skipped += (int64_t) skipped;
		bytes += skipped;
		left -= skipped;
	}
	room = t->bytes_max - t->body->len;
	t->has_enough = left > room && (t->range_len > 0 || t->response.status >= 300);
	if (left > room && !t->has_enough)
	{
		(void) bf_error(&t->error, BF_ERR_LIMIT,
						"the answer is too long: at most %zu bytes are taken", t->bytes_max);
		return 0;
	}
	if (bf_buffer_append(t->body, bytes, left < room ? left : room, &t->error) != BF_OK)
		return 0;
	return t->has_enough ? 0 : n;
}

/* The library copies texts. */
static bool
set_texts(const BfHttpTransfer *t, const BfHttpRequest *r)
{
	const BfHttpSettings *s = &r->settings;
	const struct
	{
		CURLoption option;
		const char *value;
	} texts[] = {
		{CURLOPT_URL, r->url},
		{CURLOPT_CUSTOMREQUEST, r->method},
		{CURLOPT_USERAGENT, "bifang_fdw"},
		{CURLOPT_USERNAME, s->token == NULL ? s->user : NULL},
		{CURLOPT_PASSWORD, s->token == NULL && s->user != NULL ? s->password : NULL},
		{CURLOPT_XOAUTH2_BEARER, s->token},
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
		if (texts[i].value != NULL &&
			t->curl->setopt(t->handle, texts[i].option, texts[i].value) != CURLE_OK)
			return false;
	return true;
}

static bool
set_numbers(const BfHttpTransfer *t, const BfHttpRequest *r)
{
	const BfHttpSettings *s = &r->settings;
	bool alone = r->own_connection || r->link_local;
	const struct
	{
		CURLoption option;
		long value;
	} numbers[] = {
		{CURLOPT_NOSIGNAL, 1},
		{CURLOPT_PATH_AS_IS, 1},
		{CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1},
		{CURLOPT_TCP_KEEPALIVE, 1},
		{CURLOPT_BUFFERSIZE, r->range_len >= RECEIVE_BYTES ? RECEIVE_BYTES : 0},
		{CURLOPT_NOBODY, strcmp(bf_http_method(r), "HEAD") == 0},
		{CURLOPT_TIMEOUT, s->timeout_s < TIMEOUT_S_MAX ? s->timeout_s : TIMEOUT_S_MAX},
		{CURLOPT_CONNECTTIMEOUT, r->stall_s < CONNECT_S_MAX ? r->stall_s : CONNECT_S_MAX},
		{CURLOPT_LOW_SPEED_LIMIT, r->stall_s > 0},
		{CURLOPT_LOW_SPEED_TIME, r->stall_s},
		{CURLOPT_FRESH_CONNECT, alone},
		/* A kept connection would serve later requests without a look at its address. */
		{CURLOPT_FORBID_REUSE, alone},
		{CURLOPT_HTTPAUTH, s->token != NULL ? (long) CURLAUTH_BEARER : 0},
	};

	for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
		if (numbers[i].value != 0 &&
			t->curl->setopt(t->handle, numbers[i].option, numbers[i].value) != CURLE_OK)
			return false;
	return true;
}

static bool
set_callbacks(BfHttpTransfer *t)
{
	const BfiCurl *curl = t->curl;

	return curl->setopt(t->handle, CURLOPT_OPENSOCKETFUNCTION, on_socket) == CURLE_OK &&
		   curl->setopt(t->handle, CURLOPT_OPENSOCKETDATA, t) == CURLE_OK &&
		   curl->setopt(t->handle, CURLOPT_HEADERFUNCTION, on_header) == CURLE_OK &&
		   curl->setopt(t->handle, CURLOPT_HEADERDATA, t) == CURLE_OK &&
		   curl->setopt(t->handle, CURLOPT_WRITEFUNCTION, on_bytes) == CURLE_OK &&
		   curl->setopt(t->handle, CURLOPT_WRITEDATA, t) == CURLE_OK;
}

/* A given file replaces the system's directory of certificates. The system's own file has the same
 * content as that directory, and libcurl keeps it parsed between connections only if it is alone.
 */
static bool
set_authorities(const BfHttpTransfer *t, const BfHttpSettings *s)
{
	const char *file = s->ca_file;

	if (file == NULL)
		(void) t->curl->getinfo(t->handle, INFO_CA_FILE, &file);
	return file == NULL || t->curl->setopt(t->handle, CURLOPT_CAPATH, (char *) NULL) == CURLE_OK;
}

static BfStatus
add_line(BfHttpTransfer *t, const char *line, BfError *err)
{
	struct curl_slist *list = line == NULL ? NULL : t->curl->list_append(t->sent, line);

	if (list == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	t->sent = list;
	return BF_OK;
}

/* For libcurl, "Name:" removes a header of its own and "Name;" sends an empty one. */
static BfStatus
list_headers(BfHttpTransfer *t, const BfHttpRequest *r, BfError *err)
{
	BfArena *a = t->arena;

	BF_TRY(add_line(t, "Expect:", err));
	if (bf_http_find_header(r->headers, r->n_headers, "Content-Type") == NULL)
		BF_TRY(add_line(t, "Content-Type:", err));
	if (r->range_len > 0 && bf_http_find_header(r->headers, r->n_headers, "Range") == NULL)
		BF_TRY(add_line(t,
						bf_arena_printf(a, "Range: bytes=%lld-%lld", (long long) r->range_first,
										(long long) (r->range_first + r->range_len - 1)),
						err));
	for (const BfHttpHeader *h = r->headers; h < r->headers + r->n_headers; h++)
		BF_TRY(add_line(
			t, bf_arena_printf(a, "%s%s%s", h->name, h->value[0] != '\0' ? ": " : ";", h->value),
			err));
	return BF_OK;
}

BfStatus
bfi_http_easy_prepare(BfHttpTransfer *t, const BfHttpRequest *r, BfError *err)
{
	const BfiCurl *curl = t->curl;
	const char *method = bf_http_method(r);
	const void *body = r->body.len > 0 || method[0] == 'P' ? "" : NULL;
	BfHttpUrl url;

	BF_ASSERT(r->settings.bytes_max < UINT32_MAX && r->range_len < UINT32_MAX);
	if (!bf_http_url_split(r->url, &url))
		BF_FAIL(err, BF_ERR_VALUE, "the address of the request is no valid HTTP URL");
	if (r->settings.token != NULL && !bf_http_is_token(r->settings.token))
		BF_FAIL(err, BF_ERR_VALUE, "the bearer token has an invalid character");
	t->link_local = r->link_local;
	t->range_first = r->range_first;
	t->range_len = r->range_len;
	t->bytes_max = r->settings.bytes_max;
	BF_NEW_RAW(t->arena, t->headers, RESPONSE_HEADERS_MAX, err);
	BF_TRY(list_headers(t, r, err));
	if (r->body.len > 0)
		BF_TRY_PTR(t->arena, body, bf_arena_memdup(t->arena, r->body.ptr, r->body.len), err);
	t->handle = curl->init();
	if (t->handle == NULL || !set_texts(t, r) || !set_numbers(t, r) || !set_callbacks(t) ||
		!set_authorities(t, &r->settings) ||
		curl->setopt(t->handle, CURLOPT_HTTPHEADER, t->sent) != CURLE_OK ||
		(body != NULL && (curl->setopt(t->handle, CURLOPT_POSTFIELDSIZE_LARGE,
									   (curl_off_t) r->body.len) != CURLE_OK ||
						  curl->setopt(t->handle, CURLOPT_POSTFIELDS, body) != CURLE_OK)))
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "libcurl cannot make the request");
	/* A dropped transfer must not make the others wait for its name server. */
	(void) curl->setopt(t->handle, OPTION_QUICK_EXIT, 1L);
	return BF_OK;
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

/* Reads the header Retry-After, which has seconds or a date. libcurl does so only from 7.66 on. */
static int64_t
retry_after_s(const BfHttpTransfer *t)
{
	const char *value = bf_http_header(&t->response, "Retry-After");
	int64_t seconds;

	if (value == NULL)
		return 0;
	if (bf_ascii_number(value, strlen(value), INT32_MAX, &seconds) > 0)
		return seconds < 0 ? INT32_MAX : seconds;
	seconds = t->curl->getdate(value, NULL) - t->net->host->now_us(t->net->host) / 1000000;
	return seconds > 0 ? seconds : 0;
}

void
bfi_http_easy_finish(BfHttpTransfer *t, CURLcode code)
{
	BfHttpResponse *r = &t->response;
	char *location = NULL;
	long sent = 0;

	(void) t->curl->getinfo(t->handle, CURLINFO_REDIRECT_URL, &location);
	(void) t->curl->getinfo(t->handle, CURLINFO_REQUEST_SIZE, &sent);
	t->code = t->has_enough ? CURLE_OK : code;
	t->was_sent = sent > 0;
	r->headers = t->headers;
	r->retry_after_s = retry_after_s(t);
	r->location = location == NULL ? NULL : without_login(t->arena, location);
	r->body = bf_http_text("");
	if (t->body != NULL && t->error.code == BF_OK && bf_buffer_u8(t->body, 0, &t->error) == BF_OK)
		r->body = (BfView){t->body->data, (uint32_t) t->body->len - 1};
}

void
bfi_http_easy_free(BfHttpTransfer *t)
{
	t->curl->cleanup(t->handle);
	t->curl->list_free(t->sent);
}

static bool
may_pass(CURLcode code)
{
	return code != CODE_WRONG_HOST_NAME && code != CODE_UNKNOWN_AUTHORITY &&
		   code != CURLE_SSL_CERTPROBLEM && code != CURLE_SSL_CACERT_BADFILE &&
		   code != CURLE_URL_MALFORMAT && code != CURLE_UNSUPPORTED_PROTOCOL &&
		   code != CURLE_WEIRD_SERVER_REPLY;
}

BfStatus
bf_http_transfer_result(const BfHttpTransfer *t, BfHttpResponse *out, BfHttpFailure *failure,
						BfError *err)
{
	BF_ASSERT(atomic_load(&t->done));
	*out = (BfHttpResponse){.body = bf_http_text("")};
	*failure = (BfHttpFailure){.was_sent = t->was_sent};
	if (t->error.code != BF_OK)
		BF_FAIL(err, t->error.code, "%s", t->error.text);
	if (t->code == CURLE_OK)
	{
		*out = t->response;
		return BF_OK;
	}
	if (t->refused_address && !t->was_sent)
		BF_FAIL(err, BF_ERR_AUTH, "the host has a link-local address, which is not allowed");
	failure->may_pass = may_pass(t->code);
	return bf_net_unreachable(err, "%s", t->curl->strerror(t->code));
}
