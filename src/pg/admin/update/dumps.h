/*
 * pg/admin/update/dumps.h: which release wrote the dump that is being restored.
 *
 * A dump creates the newest extension, then the foreign tables, and then loads the extension's
 * tables and sequences. From release 0.4 on, bifang.release has its version. An older dump is known
 * by what it loads:
 *
 *   rows of iceberg_tables without numbers                      0.1
 *   COPY of iceberg_tables, or setval of job_id_seq             0.2 or later
 *   table_alias, bad_record, or setval of catalog_intent_id_seq 0.3 or later
 *
 * A parallel restore loads them in any order, and nothing marks its end. So the foreign tables get
 * the rules of the oldest release that is still possible (releases.h), and lose them when a later
 * one shows. bifang.restored_table lists these tables, with the release that is assumed.
 *
 * A dump with INSERT has no statement for an empty table, so only its sequences tell. A session
 * that has not loaded the library would miss one, so they count only in the session that created
 * the foreign tables. A dump that tells nothing, such as one without data, gets the current rules.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_DUMPS_H
#define BIFANG_PG_ADMIN_UPDATE_DUMPS_H

#include "postgres.h"

#endif
