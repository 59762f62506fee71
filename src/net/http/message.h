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

/* All texts are borrowed. A copy by assignment can be changed without changing the original. */
typedef struct BfHttpRequest
{
	const char *method; /* NULL = GET */
	const char *url;	/* encoded; it is sent as it is */
	int32_t n_headers;
	BfHttpHeader headers[BF_HTTP_HEADERS_MAX];
	BfView body;
	BfHttpSettings settings; /* timeout_s is for one attempt, and 0 means none */
	int32_t stall_s;		 /* an attempt fails after so long without a byte; 0 = never */
	/* With range_len > 0, a Range header is sent. If the server ignores it and answers 200, the
	 * body is cut to the range all the same. */
	int64_t range_first;
	int64_t range_len;
	/* libcurl silently resends a request whose kept connection turns out to be dead. A request that
	 * must not arrive twice unnoticed asks for a connection of its own. */
	bool own_connection;
	/* Only for the fixed addresses of instance credentials. Implies own_connection. */
	bool link_local;
} BfHttpRequest;

typedef struct BfHttpResponse
{
	int32_t status; /* 0: there is no answer */
	int32_t n_headers;
	const BfHttpHeader *headers;
	BfView body;		   /* a NUL follows it; of a status from 300 on, only its beginning */
	int64_t bytes_skipped; /* before the body, because the server ignored the range */
	const char *location;  /* the absolute URL that it redirects to; NULL = none */
	int64_t retry_after_s; /* 0 = it does not say */
} BfHttpResponse;

/* Adds the header, or replaces the one of that name. A NULL value adds nothing. A name or value
 * that would break the header's line is BF_ERR_VALUE, and the error does not repeat the value. */
extern BfStatus bf_http_set_header(BfHttpRequest *r, const char *name, const char *value,
								   BfError *err) BF_MUST_CHECK;
/* The first of that name, in any case of letters; NULL = none. */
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
	BfView host;  /* with its port, unless that is the scheme's default */
	BfView path;  /* empty, or from its slash on */
	BfView query; /* without the question mark */
} BfHttpUrl;

/* false: it is no such URL, or has a user name, a fragment, a space or a control character. */
extern bool bf_http_url_split(const char *url, BfHttpUrl *out);
/* Are both valid, with the same scheme, host and port? */
extern bool bf_http_url_same_origin(const char *a, const char *b);

/* Appends `text` with every byte but A-Za-z0-9-._~ and those of `kept` as %XX. */
extern BfStatus
bf_http_encode(BfBuffer *out, BfView text, const char *kept, BfError *err) BF_MUST_CHECK;
/* The same as a text in the arena. NULL: there is no memory. */
extern char *bf_http_encoded(BfArena *a, const char *text, const char *kept);
/* The reverse. A percent sign without two digits stays. NULL: there is no memory. */
extern char *bf_http_decoded(BfArena *a, BfView text, bool plus_is_space);

/* "Sun, 06 Nov 1994 08:49:37 GMT" */
extern void bf_http_date_text(char out[BF_HTTP_DATE_BYTES], int64_t unix_s);
/* That form, or "1994-11-06T08:49:37[.123](Z|+01:00)". false: it is neither, or NULL. */
extern bool bf_http_date_parse(const char *text, int64_t *unix_us);

#endif
