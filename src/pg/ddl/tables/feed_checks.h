/*
 * pg/ddl/tables/feed_checks.h: refuses the declarations that a feed which inherits cannot follow.
 */
#ifndef BIFANG_PG_DDL_TABLES_FEED_CHECKS_H
#define BIFANG_PG_DDL_TABLES_FEED_CHECKS_H

#include "postgres.h"

#include "nodes/nodes.h"

/* At the end of a command. A feed that cannot be read yet is only a warning, because the command
 * may be a step towards one that works. */
extern void bifang_feed_checks_follow(const Node *command);

#endif
