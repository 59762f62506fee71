/*
 * pg/admin/recovery/private_files.h: the part of bifang.repair() for lost files that hold no rows.
 *
 * Another engine may have removed the deletion vectors of ledgers, or the manifests of the Iceberg
 * branch that is hidden from it, as orphans.
 */
#ifndef BIFANG_PG_ADMIN_RECOVERY_PRIVATE_FILES_H
#define BIFANG_PG_ADMIN_RECOVERY_PRIVATE_FILES_H

#include "postgres.h"

/*
 * Repairs a table that has lost deletion vectors or the manifests of the Iceberg
 * branch that is hidden from other engines. The caller has called bifang_table_begin_work().
 */
extern void bifang_repair_private_files(Oid relid);

#endif
