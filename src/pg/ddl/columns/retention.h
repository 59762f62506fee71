/*
 * pg/ddl/columns/retention.h: keeps a table's retention valid when its columns change.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_RETENTION_H
#define BIFANG_PG_DDL_COLUMNS_RETENTION_H

#include "postgres.h"

#include "nodes/nodes.h"

/*
 * Updates the option retention_column after a command has renamed that column. Raises if the
 * command has left a table with a retention that the worker cannot apply.
 */
extern void bifang_retention_follow(const Node *command);

#endif
