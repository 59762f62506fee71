/*
 * net/http/message.c: see message.h.
 */
#include "net/http/message.h"

#include <stdio.h>

#include "base/ascii.h"
#include "base/civil.h"

static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";

static bool
is_header_name(const char *name)
{
	const char *p = name;

	while (bf_ascii_letter(*p) || bf_ascii_digit(*p) ||
		   (*p != '\0' && strchr("!#$%&'*+-.^_`|~", *p) != NULL))
		p++;
	return p > name && *p == '\0';
}

BfStatus
bf_http_set_header(BfHttpRequest *r, const char *name, const char *value, BfError *err)
{
	int32_t at = 0;

	if (value == NULL)
		return BF_OK;
	if (!is_header_name(name))
		BF_FAIL(err, BF_ERR_VALUE, "the name of an HTTP header has an invalid character");
	for (const uint8_t *p = (const uint8_t *) value; *p != '\0'; p++)
		if ((*p < ' ' && *p != '\t') || *p == 0x7f)
			BF_FAIL(err, BF_ERR_VALUE, "the value of HTTP header \"%s\" has a control character",
					name);
	while (at < r->n_headers && !bf_ascii_same(r->headers[at].name, name))
		at++;
	if (at == BF_HTTP_HEADERS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a request has more than %d headers", BF_HTTP_HEADERS_MAX);
	r->headers[at] = (BfHttpHeader){name, value};
	r->n_headers += at == r->n_headers;
	return BF_OK;
}

const char *
bf_http_find_header(const BfHttpHeader *headers, int32_t n, const char *name)
{
	for (int32_t i = 0; i < n; i++)
		if (bf_ascii_same(headers[i].name, name))
			return headers[i].value;
	return NULL;
}

bool
bf_http_url_split(const char *url, BfHttpUrl *out)
{
	bool tls = strncmp(url, "https://", 8) == 0;
	const char *port = tls ? ":443" : ":80";
	const char *host;
	const char *path;
	const char *query;
	size_t n;

	if (!tls && strncmp(url, "http://", 7) != 0)
		return false;
	for (const uint8_t *p = (const uint8_t *) url; *p != '\0'; p++)
		if (*p <= ' ' || *p == 0x7f || *p == '#')
			return false;
	host = url + (tls ? 8 : 7);
	n = strcspn(host, "/?");
	if (n == 0 || strcspn(host, "@\\") < n)
		return false;
	path = host + n;
	query = path + strcspn(path, "?");
	if (n > strlen(port) && memcmp(path - strlen(port), port, strlen(port)) == 0)
		n -= strlen(port);
	*out = (BfHttpUrl){tls,
					   {(const uint8_t *) host, (uint32_t) n},
					   {(const uint8_t *) path, (uint32_t) (query - path)},
					   bf_http_text(query + (*query == '?'))};
	return true;
}

bool
bf_http_url_same_origin(const char *a, const char *b)
{
	BfHttpUrl x;
	BfHttpUrl y;

	return bf_http_url_split(a, &x) && bf_http_url_split(b, &y) && x.tls == y.tls &&
		   x.host.len == y.host.len &&
		   bf_ascii_same_bytes((const char *) x.host.ptr, (const char *) y.host.ptr, x.host.len);
}

/* `to` has room for three times the text. Returns the end of what was written. */
static char *
encode(char *to, BfView text, const char *kept)
{
	for (uint32_t i = 0; i < text.len; i++)
	{
		uint8_t c = text.ptr[i];

		if (bf_ascii_letter(c) || bf_ascii_digit(c) ||
			(c != '\0' && (strchr("-._~", c) != NULL || strchr(kept, c) != NULL)))
			*to++ = (char) c;
		else
		{
			*to++ = '%';
			*to++ = "0123456789ABCDEF"[c >> 4];
			*to++ = "0123456789ABCDEF"[c & 15];
		}
	}
	return to;
}

BfStatus
bf_http_encode(BfBuffer *out, BfView text, const char *kept, BfError *err)
{
	if (text.len == 0)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(out, (size_t) text.len * 3, err));
	out->len = (size_t) (encode((char *) out->data + out->len, text, kept) - (char *) out->data);
	return BF_OK;
}

char *
bf_http_encoded(BfArena *a, const char *text, const char *kept)
{
	char *out = bf_arena_alloc(a, strlen(text) * 3 + 1);

	if (out != NULL)
		*encode(out, bf_http_text(text), kept) = '\0';
	return out;
}

char *
bf_http_decoded(BfArena *a, BfView text, bool plus_is_space)
{
	char *out = bf_arena_alloc(a, (size_t) text.len + 1);
	uint8_t *to = (uint8_t *) out;

	if (out == NULL)
		return NULL;
	for (uint32_t i = 0; i < text.len; i++)
	{
		bool escape = text.ptr[i] == '%' && text.len - i > 2;
		int high = escape ? bf_ascii_hex(text.ptr[i + 1]) : -1;
		int low = escape ? bf_ascii_hex(text.ptr[i + 2]) : -1;

		if (high >= 0 && low >= 0 && high + low > 0)
		{
			*to++ = (uint8_t) (high * 16 + low);
			i += 2;
		}
		else
			*to++ = plus_is_space && text.ptr[i] == '+' ? (uint8_t) ' ' : text.ptr[i];
	}
	*to = '\0';
	return out;
}

void
bf_http_date_text(char out[BF_HTTP_DATE_BYTES], int64_t unix_s)
{
	static const char weekdays[] = "ThuFriSatSunMonTueWed";
	int64_t days = bf_floor_div(unix_s, BF_SECONDS_PER_DAY);
	unsigned s = (unsigned) bf_floor_mod(unix_s, BF_SECONDS_PER_DAY);
	BfCivil c = bf_civil_from_days(days);

	(void) snprintf(out, BF_HTTP_DATE_BYTES, "%.3s, %02u %.3s %04u %02u:%02u:%02u GMT",
					&weekdays[bf_floor_mod(days, 7) * 3], (unsigned) c.day % 100,
					&months[(size_t) (c.month - 1) * 3], (unsigned) c.year % 10000, s / 3600 % 24,
					s / 60 % 60, s % 60);
}

/* Does the text begin like the pattern, in which 9 is any digit and * any byte? */
static bool
begins_like(const char *text, const char *pattern)
{
	for (; *pattern != '\0'; pattern++, text++)
		if (*pattern == '9' ? !bf_ascii_digit(*text)
							: *text == '\0' || (*pattern != '*' && *pattern != *text))
			return false;
	return true;
}

static int64_t
digits(const char *p, size_t n)
{
	int64_t v;

	(void) bf_ascii_number(p, n, INT32_MAX, &v);
	return v;
}

/* `time` is "08:49:37". */
static bool
to_unix(int64_t year, int64_t month, int64_t day, const char *time, int64_t *unix_us)
{
	if (month < 1 || month > 12)
		return false;
	*unix_us = (bf_days_from_civil(year, (int) month, day) * BF_SECONDS_PER_DAY +
				digits(time, 2) * 3600 + digits(time + 3, 2) * 60 + digits(time + 6, 2)) *
			   1000000;
	return true;
}

bool
bf_http_date_parse(const char *text, int64_t *unix_us)
{
	const char *p;

	if (text == NULL)
		return false;
	if (begins_like(text, "***, 99 *** 9999 99:99:99 GMT"))
	{
		int64_t month = 0;

		while (month < 12 && strncmp(&months[month * 3], text + 8, 3) != 0)
			month++;
		return to_unix(digits(text + 12, 4), month + 1, digits(text + 5, 2), text + 17, unix_us);
	}
	if (!begins_like(text, "9999-99-99T99:99:99") ||
		!to_unix(digits(text, 4), digits(text + 5, 2), digits(text + 8, 2), text + 11, unix_us))
		return false;
	p = text + 19;
	if (*p == '.')
		for (int64_t unit = 100000; bf_ascii_digit(*++p); unit /= 10)
			*unix_us += (*p - '0') * unit;
	if (begins_like(p, "+99:99") || begins_like(p, "-99:99"))
		*unix_us += (digits(p + 1, 2) * 60 + digits(p + 4, 2)) * (*p == '+' ? -60000000 : 60000000);
	return true;
}
