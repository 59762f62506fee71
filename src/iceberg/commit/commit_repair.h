/*
 * iceberg/commit/commit_repair.h: commits that remove references to lost files.
 */
#ifndef BF_ICEBERG_COMMIT_REPAIR_H
#define BF_ICEBERG_COMMIT_REPAIR_H

#include "iceberg/commit/commit.h"
#include "iceberg/commit/take_back.h"
#include "iceberg/table/ledger_deletes.h"

/* Commits metadata in which `d` is the set of the ledgers' deletion vectors. */
extern BfStatus
bf_ice_set_ledger_deletes(BfArena *a, const BfIceTable *t, const BfIceLedgerDeletes *d,
						  const char **metadata_path, BfError *err) BF_MUST_CHECK;
/*
 * Commits metadata without the hidden (private) branch bifang and its snapshots. The rows that the
 * branch referenced count as live log rows until the next commit (table/private.h).
 */
extern BfStatus bf_ice_drop_private_branch(BfArena *a, const BfIceTable *t,
										   const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Commits `overwrite` snapshots of both branches, after which main has the plan's wanted files and
 * the new delete files of `deletes`. */
extern BfStatus
bf_ice_commit_take_back(BfArena *a, BfIceTakeBack *plan, const BfIceDeleting *deletes,
						const char **metadata_path, BfError *err) BF_MUST_CHECK;
/* Clears the error and returns true if it is about a missing file, and the snapshot lies between a
 * commit that was taken back and its repair. Such a snapshot stays unreadable until it expires. */
extern bool
bf_ice_excuse_repaired_loss(const BfIceMetadata *m, const BfIceSnapshot *s, BfError *err);

#endif
