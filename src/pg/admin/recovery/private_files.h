/*
 * pg/admin/recovery/private_files.h: the part of bifang.repair() for files that no public manifest
 * names.
 *
 * Another engine may have removed them as orphans: vectors of ledgers, and the manifests of a
 * private branch. They hold no rows.
 */
#ifndef BIFANG_PG_ADMIN_RECOVERY_PRIVATE_FILES_H
#define BIFANG_PG_ADMIN_RECOVERY_PRIVATE_FILES_H

#include "postgres.h"

/* The caller has begun work on the table. */
extern void bifang_repair_private_files(Oid relid);

#endif
