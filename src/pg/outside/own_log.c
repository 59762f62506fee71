/*
 * pg/outside/own_log.c: the ledgers of a table, for comparing them with a catalog's snapshots.
 */
#include "pg/outside/internal.h"

#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/server/lists.h"

#define EPOCH_MS ((int64) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * SECS_PER_DAY * 1000)

BfIceOwnLog
bifang_outside_own_log(int64 table_id)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	const List *rows = bifang_catalog_ledgers(table_id, snap);
	BfIceOwnLedger *ledgers = palloc((Size) list_length(rows) * sizeof *ledgers);
	int32 n = 0;

	bifang_foreach (const BifangLedger, l, rows)
		ledgers[n++] = (BfIceOwnLedger){l->id, l->end_entry, l->created_at / 1000 + EPOCH_MS};
	UnregisterSnapshot(snap);
	return (BfIceOwnLog){ledgers, n};
}
