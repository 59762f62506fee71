/*
 * pg/catalog/policies.h: keeps time travel out of the tables that row-level security reads.
 *
 * Every role can set the point of history. A policy that read its memberships at that point would
 * open today's rows to a former member.
 */
#ifndef BIFANG_PG_CATALOG_POLICIES_H
#define BIFANG_PG_CATALOG_POLICIES_H

#include "postgres.h"

/*
 * Call it before a setting selects the history of a table. It raises if a policy reads that table,
 * the session's role is subject to it, and the transaction uses the table that it protects.
 */
extern void bifang_check_policy_time_travel(Oid relid);

#endif
