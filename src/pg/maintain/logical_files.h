/*
 * pg/maintain/logical_files.h: option logical_files, which says whether other engines see the
 * bifang branch (iceberg/table/private.h).
 *
 * The lake table itself records which way it is. It follows the option whenever work on it begins,
 * so a table catches up with a server's option that another role has changed. Without the option it
 * stays as it is: several foreign tables may be bound to it.
 */
#ifndef BIFANG_PG_MAINTAIN_LOGICAL_FILES_H
#define BIFANG_PG_MAINTAIN_LOGICAL_FILES_H

#include "postgres.h"

#include "pg/table/table.h"

/* The table is locked for maintenance. */
extern void bifang_logical_files_follow(const BifangTable *t);
/* The same, whatever the option says. */
extern void bifang_logical_files_set(Oid relid, bool private_branch);

#endif
