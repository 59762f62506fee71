/*
 * iceberg/commit/commit_repair.h: commits that remove references to lost files.
 */
#ifndef BF_ICEBERG_COMMIT_REPAIR_H
#define BF_ICEBERG_COMMIT_REPAIR_H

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

/* Summary key that marks a snapshot of main which removed lost delete files. */
#define BF_ICE_REPAIR "bifang.repair"

typedef struct BfIceLostDeletes
{
	int64_t files;
	int64_t records; /* number of position or equality deletes in the lost files */
	const char *first_path;
} BfIceLostDeletes;

/*
 * Takes the delete files that the store lacks out of main, by `overwrite` snapshots of both
 * branches. The rows that they deleted are in the table again. *metadata_path is NULL if no file is
 * lost.
 */
extern BfStatus bf_ice_drop_lost_deletes(BfArena *a, const BfIceTable *t, BfIceLostDeletes *lost,
										 const char **metadata_path, BfError *err) BF_MUST_CHECK;

#endif
