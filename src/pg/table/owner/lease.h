/*
 * pg/table/owner/lease.h: does this server own what the database has outside of itself?
 */
#ifndef BIFANG_PG_TABLE_OWNER_LEASE_H
#define BIFANG_PG_TABLE_OWNER_LEASE_H

#include "postgres.h"

/* The name under which this server owns new things. A successor inherits it, and a copy does not.
 * It is stored with the thing, beside bifang_catalog_origin(). */
extern const char *bifang_lease_name(void);
/* Does this server own what was stored under that name? `place` is a warehouse, or a path in one.
 * The answer comes from the warehouse, at the cost of one request, whose error is raised. */
extern bool bifang_lease_is_held(const char *name, const char *place);

#endif
