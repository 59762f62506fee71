/*
 * rest/protocol/url.h: names in paths, query strings and forms.
 *
 * A name is decoded once, after its path or form was split, so %2F and ".." are ordinary text. The
 * result must be UTF-8 without a NUL. Every failure is BF_ERR_VALUE, and no message quotes a value,
 * which may be a password.
 *
 * The prefix of a warehouse is its foreign server's name, with each byte other than a letter, a
 * digit, "_" and "-" written as "~" and two hexadecimal digits: "my lake" is my~20lake. Some
 * clients percent-encode a prefix and others do not, and both kinds leave these characters alone.
 */
#ifndef BF_REST_PROTOCOL_URL_H
#define BF_REST_PROTOCOL_URL_H

#include "base/bytes.h"

static inline BfView
bf_api_view(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

/* Removes the text up to the first separator from *rest, and returns it. If there is no separator,
 * it returns all of the text and sets rest->ptr to NULL. */
extern BfView bf_api_split(BfView *rest, char separator);

/* Is the text UTF-8 without a NUL? */
extern bool bf_api_is_text(BfView text);

extern BfStatus bf_api_decode(BfArena *a, BfView text, bool plus_is_space, const char **out,
							  BfError *err) BF_MUST_CHECK;

/* Returns the decoded value of a key in a query string or form, or NULL. A repeated key is an
 * error. */
extern BfStatus bf_api_form_value(BfArena *a, BfView form, const char *key, const char **out,
								  BfError *err) BF_MUST_CHECK;

extern BfStatus
bf_api_prefix_encode(BfArena *a, const char *server, const char **out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_api_prefix_decode(BfArena *a, BfView segment, const char **out, BfError *err) BF_MUST_CHECK;

#endif
