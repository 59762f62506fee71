/*
 * lake/maintain/damage.h: whether a failure to read a ledger is its own fault.
 */
#ifndef BF_LAKE_MAINTAIN_DAMAGE_H
#define BF_LAKE_MAINTAIN_DAMAGE_H

#include "base/status.h"

#include "log/ledger/row.h"

/* `place` is its directory or its offload file. The ledger of a direct load has data files too. */
extern bool bf_ledger_is_damaged(const char *place, bool is_load, const BfError *err);

/* The same for the place that a ledger's row names. */
extern bool bf_ledger_row_is_damaged(const BfLedgerRow *l, const BfError *err);

#endif
