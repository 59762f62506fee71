/*
 * pg/ddl/tables/feed_checks.h: reports the declarations that a feed which inherits cannot follow.
 */
#ifndef BIFANG_PG_DDL_TABLES_FEED_CHECKS_H
#define BIFANG_PG_DDL_TABLES_FEED_CHECKS_H

#include "postgres.h"

#include "nodes/nodes.h"

/* At the end of a command. A new feed that can never work is an error, and the rest are warnings.
 */
extern void bifang_feed_checks_follow(const Node *command);

#endif
