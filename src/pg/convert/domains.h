/*
 * pg/convert/domains.h: the constraints that a stored value of a domain has to meet.
 *
 * A constraint that is NOT VALID is left out, because older rows may violate it.
 */
#ifndef BIFANG_PG_CONVERT_DOMAINS_H
#define BIFANG_PG_CONVERT_DOMAINS_H

#include "postgres.h"

/* Checks a value as domain_check() does. *state begins as NULL, and then lives in cxt. */
extern void
bifang_domain_check(Datum value, bool is_null, Oid domain, void **state, MemoryContext cxt);

#endif
