/*
 * lake/maintain/damage.h: whether a failure to read a ledger means that it is damaged.
 */
#ifndef BF_LAKE_MAINTAIN_DAMAGE_H
#define BF_LAKE_MAINTAIN_DAMAGE_H

#include "base/status.h"

#include "log/ledger/row.h"

/*
 * True if the read error means that the ledger itself is damaged. `place` is its directory or its
 * offload file. With `is_load`, the ledger is a direct load, and errors in data files count too.
 */
extern bool bf_ledger_is_damaged(const char *place, bool is_load, const BfError *err);

/* True if the read error means that the ledger of this catalog row is damaged. */
extern bool bf_ledger_row_is_damaged(const BfLedgerRow *l, const BfError *err);

#endif
