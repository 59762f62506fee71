/*
 * iceberg/serve/pages.h: the pages of the REST catalog's lists.
 *
 * A page's token is the last name of the page before, in hexadecimal. So a table that is made or
 * dropped between two pages shifts no other.
 */
#ifndef BF_ICEBERG_SERVE_PAGES_H
#define BF_ICEBERG_SERVE_PAGES_H

#include "base/names.h"

/* Sorts the names, and keeps only the requested page, without repetitions. *next gets the token of
 * the following page, or NULL. The protocol wants all names for a request whose token is NULL.
 * BF_ERR_VALUE for an invalid token or size. */
extern BfStatus bf_ice_serve_page(BfArena *a, BfNames *names, const char *token, int64_t size,
								  const char **next, BfError *err) BF_MUST_CHECK;

#endif
