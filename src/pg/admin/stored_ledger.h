/*
 * pg/admin/stored_ledger.h: a ledger as inspect/ledger.h reads it, for bifang.check() and
 * bifang.repair().
 */
#ifndef BIFANG_PG_ADMIN_STORED_LEDGER_H
#define BIFANG_PG_ADMIN_STORED_LEDGER_H

#include "postgres.h"

#include "inspect/ledger.h"
#include "pg/catalog/log/tail.h"
#include "pg/catalog/store/access.h"

/* Its bytes are read past every cache. */
static inline BfStoredLedger
bifang_stored_ledger(BfStore *store, const BifangLedger *l, Snapshot snap)
{
	return (BfStoredLedger){l->state == BIFANG_LEDGER_OFFLOADED ? BF_LEDGER_OFFLOAD
																: BF_LEDGER_LIVE,
							bifang_ledger_file_uncached(store, l),
							bifang_ledger_tail(l, snap),
							l->files_entry,
							l->end_entry,
							l->end_position};
}

#endif
