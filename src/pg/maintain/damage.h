/*
 * pg/maintain/damage.h: work on many ledgers, one of which is damaged.
 *
 * Its rows are an error for whoever reads them, until bifang.repair() has decided. A flush fails
 * too, because other engines would see the table without them. Other ledgers can be offloaded.
 */
#ifndef BIFANG_PG_LAKE_DAMAGE_H
#define BIFANG_PG_LAKE_DAMAGE_H

#include "postgres.h"

#include "base/status.h"
#include "pg/catalog/log/ledgers.h"

/* Reports a failure to read the ledger, which may be NULL. Only damage is reported at `elevel`, and
 * any other failure is an error. `what` is such as "cannot be flushed". */
extern void
bifang_ledger_report(int elevel, const BifangLedger *l, const BfError *err, const char *what);

#endif
