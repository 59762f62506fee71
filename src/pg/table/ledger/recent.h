/*
 * pg/table/ledger/recent.h: the ledgers that this backend wrote last, one for each of a few tables.
 *
 * A writer tries that ledger first, so that concurrent sessions each stay with one.
 */
#ifndef BIFANG_PG_TABLE_LEDGER_RECENT_H
#define BIFANG_PG_TABLE_LEDGER_RECENT_H

#include "postgres.h"

#include "pg/catalog/log/ledgers.h"

/* 0 = none. */
extern int64 bifang_recent_ledger_id(int64 table_id);
/* Does the ledger end where this backend left it? */
extern bool bifang_recent_is_unchanged(const BifangLedger *l);
/* A commit leaves the ledger so. Raises nothing. */
extern void bifang_recent_leave(const BifangLedger *l);

#endif
