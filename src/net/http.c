/*
 * net/http.c: see http.h.
 */
#include "net/http.h"

bool
bf_http_url_is_plain(const char *url)
{
	size_t host = strncmp(url, "https://", 8) == 0 ? 8 : strncmp(url, "http://", 7) == 0 ? 7 : 0;

	return host > 0 && url[host] != '\0' && url[host] != '/' && url[strcspn(url, "@?# ")] == '\0';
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
bf_http_is_token(const char *token)
{
	const char *p = token;

	while (*p > ' ' && *p <= '~')
		p++;
	return p > token && *p == '\0';
}
