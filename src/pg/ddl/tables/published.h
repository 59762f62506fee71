/*
 * pg/ddl/tables/published.h: a table that is mirrored or published has no lake partition.
 *
 * Logical decoding does not see a lake table's changes, so a copy of the parent would lack rows.
 */
#ifndef BIFANG_PG_DDL_TABLES_PUBLISHED_H
#define BIFANG_PG_DDL_TABLES_PUBLISHED_H

#include "postgres.h"

#include "nodes/nodes.h"

/* Raises if the partition, or a table above it, is mirrored or published. */
extern void bifang_check_unpublished(Oid partition);
/* Raises if the statement, which has just run, has put a lake partition below such a table. */
extern void bifang_published_check_statement(const Node *stmt);

#endif
