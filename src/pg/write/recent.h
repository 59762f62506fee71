/*
 * pg/write/recent.h: the ledgers that this backend wrote last, one for each of a few tables.
 *
 * Most likely nobody else has had such a ledger since, and then it ends where it was left. Its row
 * tells: whoever takes a ledger over signs the row (catalog/stamp.h) before any end moves, and all
 * else that can happen to a ledger changes the row.
 */
#ifndef BIFANG_PG_WRITE_RECENT_H
#define BIFANG_PG_WRITE_RECENT_H

#include "postgres.h"

#include "pg/catalog/ledgers.h"

/* 0 = none. */
extern int64 bifang_recent_ledger_id(int64 table_id);
/* For who has its lock: the ledger as of now, palloc'd, without names and origin. NULL: the catalog
 * has to be asked, as it has from now on until the next bifang_recent_leave(). */
extern BifangLedger *bifang_recent_take(int64 table_id, int64 ledger_id);
/* A commit leaves the ledger so. Raises nothing. */
extern void bifang_recent_leave(const BifangLedger *l);

#endif
