/*
 * net/http/message.h: HTTP requests and responses as plain data, and the texts in them.
 */
#ifndef BF_NET_HTTP_MESSAGE_H
#define BF_NET_HTTP_MESSAGE_H

#include "net/http.h"

#define BF_HTTP_HEADERS_MAX 40
#define BF_HTTP_DATE_BYTES 32

typedef struct BfHttpHeader
{
	const char *name;
	const char *value;
} BfHttpHeader;

/* An HTTP request. All strings are borrowed. A copy by assignment can be changed without changing
 * the original. */
typedef struct BfHttpRequest
{
	const char *method; /* the HTTP method; NULL = GET */
	const char *url;	/* the URL, already percent-encoded; sent unchanged */
	int32_t n_headers;
	BfHttpHeader headers[BF_HTTP_HEADERS_MAX];
	BfView body;
	/* Connection settings; timeout_s limits one attempt, and 0 means no limit. */
	BfHttpSettings settings;
	int32_t stall_s; /* an attempt fails after so long without a byte; 0 = never */
	/* With range_len > 0, a Range header is sent. If the server ignores it and answers 200, the
	 * body is cut to the range all the same. */
	int64_t range_first;
	int64_t range_len;
	/* True to use a new connection, for a request that must not arrive twice unnoticed. libcurl
	 * silently resends a request if a reused connection turns out to be dead. */
	bool own_connection;
	/* Allows a link-local address. Only for the fixed addresses of instance credentials. Implies
	 * own_connection. */
	bool link_local;
} BfHttpRequest;

typedef struct BfHttpResponse
{
	int32_t status; /* the HTTP status; 0 if no response arrived */
	int32_t n_headers;
	const BfHttpHeader *headers;
	/* The body, followed by a NUL; may be truncated if the status is 300 or more. */
	BfView body;
	int64_t bytes_skipped; /* bytes discarded before `body` because the server ignored the range */
	const char *location;  /* the absolute URL of a redirect, or NULL */
	int64_t retry_after_s; /* value of the Retry-After header; 0 if absent */
} BfHttpResponse;

/* Adds the header, or replaces the one of that name. A NULL value adds nothing. A name or value
 * that would break the header's line is BF_ERR_VALUE, and the error does not repeat the value. */
extern BfStatus bf_http_set_header(BfHttpRequest *r, const char *name, const char *value,
								   BfError *err) BF_MUST_CHECK;
/* Returns the value of the first header with this name, ignoring case, or NULL. */
extern const char *bf_http_find_header(const BfHttpHeader *headers, int32_t n, const char *name);

static inline const char *
bf_http_header(const BfHttpResponse *r, const char *name)
{
	return bf_http_find_header(r->headers, r->n_headers, name);
}

static inline const char *
bf_http_method(const BfHttpRequest *r)
{
	return r->method != NULL ? r->method : "GET";
}

static inline BfView
bf_http_text(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

/* Parts of an absolute http:// or https:// URL. */
typedef struct BfHttpUrl
{
	bool tls;
	BfView host;  /* host and port; the scheme's default port is omitted */
	BfView path;  /* the path with its leading slash, or empty */
	BfView query; /* the query string without the question mark */
} BfHttpUrl;

/* Splits an absolute http:// or https:// URL. Returns false if it is malformed, or has a user name,
 * a fragment, a space or a control character. */
extern bool bf_http_url_split(const char *url, BfHttpUrl *out);
/* True if both URLs are valid and have the same scheme, host and port. */
extern bool bf_http_url_same_origin(const char *a, const char *b);

/* Appends `text` percent-encoded. A-Za-z0-9-._~ and the characters in `kept` stay unchanged. */
extern BfStatus
bf_http_encode(BfBuffer *out, BfView text, const char *kept, BfError *err) BF_MUST_CHECK;
/*
 * Returns `text` percent-encoded, except for A-Za-z0-9-._~ and `kept`, in the arena; NULL if out of
 * memory.
 */
extern char *bf_http_encoded(BfArena *a, const char *text, const char *kept);
/* Returns `text` percent-decoded, or NULL if out of memory. %00, and a percent sign without two
 * hexadecimal digits, are kept. */
extern char *bf_http_decoded(BfArena *a, BfView text, bool plus_is_space);

/* Formats a Unix time as an HTTP date: "Sun, 06 Nov 1994 08:49:37 GMT". */
extern void bf_http_date_text(char out[BF_HTTP_DATE_BYTES], int64_t unix_s);
/* Parses an HTTP date or "1994-11-06T08:49:37[.123](Z|+01:00)". Returns false for other text or
 * NULL. */
extern bool bf_http_date_parse(const char *text, int64_t *unix_us);

#endif
