/*
 * options/location.h: paths and URIs as users write them.
 *
 * A local path is /x, file:/x or file:///x. A URI names a place in a store whose scheme is known.
 */
#ifndef BF_OPTIONS_LOCATION_H
#define BF_OPTIONS_LOCATION_H

#include "options/refusal.h"

extern bool bf_location_is_valid(const char *text, bool may_be_uri);
/* Validates a path or URI, and fills *r if it is invalid. `what` names the value in the message. A
 * rejected URI is not quoted, because it may hold a secret. */
extern BfStatus
bf_location_check(const char *text, bool may_be_uri, const char *what, BfRefusal *r) BF_MUST_CHECK;
/* Normalizes a valid location in place, and returns it. A path loses file: and repeated slashes, a
 * URI gets its scheme in lower case, and both lose trailing slashes. */
extern char *bf_location_normalize(char *text);

#endif
