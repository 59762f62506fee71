/*
 * log/ledger/recent.h: the ledgers that a process wrote last, one for each of a few tables.
 *
 * A writer tries that ledger first, so that concurrent sessions each stay with one.
 */
#ifndef BF_LOG_LEDGER_RECENT_H
#define BF_LOG_LEDGER_RECENT_H

#include "base/status.h"
#include "log/ledger/row.h"

#define BF_RECENT_TABLES_MAX 16

typedef struct BfRecentLedger
{
	int64_t table_id;
	int64_t ledger_id;
	int64_t end_entry;
	int64_t files_entry;
} BfRecentLedger;

/* The ledger that this process wrote last, for each of a few tables. Starts zeroed. */
typedef struct BfRecentLedgers
{
	BfRecentLedger tables[BF_RECENT_TABLES_MAX];
	unsigned int turn;
} BfRecentLedgers;

/* Returns the table's ledger that this process wrote last, or zeroes if none is known. */
extern BfRecentLedger bf_recent_ledger(const BfRecentLedgers *all, int64_t table_id);
/* Does the ledger end where this process left it? */
extern bool bf_recent_is_as_left(const BfRecentLedgers *all, const BfLedgerRow *l);
/* Records a ledger's end after a commit of this process. */
extern void bf_recent_record_end(BfRecentLedgers *all, BfRecentLedger left);

#endif
