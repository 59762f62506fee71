/*
 * pg/catalog/log/tail_keys.h: rows of bifang.tail_keys, the key index (log/ledger/keys.h) of a
 * ledger's tail.
 *
 * A row is a run, and says where it stands in the index. It is written by the ledger's writer in
 * the transaction of its last entries and deleted with the tail, so a snapshot shows no run of
 * other entries than it shows. In case somebody empties bifang.tail by hand, it counts only beside
 * the very row that had its last entry. Runs are stored out of line, and read in slices.
 */
#ifndef BIFANG_PG_CATALOG_TAIL_KEYS_H
#define BIFANG_PG_CATALOG_TAIL_KEYS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "log/ledger/keys.h"

/* bifang_catalog_tail_written_at */
typedef int64 (*BifangWrittenAt)(int64 ledger_id, int64 entry, Snapshot snap);

/* As the snapshot shows it, which must live as long; palloc'd. Errors of the server, here and in
 * the store's functions, are raised by bifang_report as they came. */
extern BfStatus bifang_tail_keys(int64 ledger_id, Snapshot snap, BifangWrittenAt when,
								 BfKeyStore *out, BfError *err);
extern void bifang_catalog_delete_tail_keys(int64 ledger_id, Snapshot snap);

#endif
