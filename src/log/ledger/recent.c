/*
 * log/ledger/recent.c: see recent.h.
 */
#include "log/ledger/recent.h"

/* -1: the table has no place. */
static int
find(const BfRecentLedgers *all, int64_t table_id)
{
	BF_ASSERT(table_id > 0);
	for (int i = 0; i < BF_RECENT_TABLES_MAX; i++)
		if (all->tables[i].table_id == table_id)
			return i;
	return -1;
}

BfRecentLedger
bf_recent_ledger(const BfRecentLedgers *all, int64_t table_id)
{
	const int at = find(all, table_id);

	return at >= 0 ? all->tables[at] : (BfRecentLedger){0};
}

bool
bf_recent_is_as_left(const BfRecentLedgers *all, const BfLedgerRow *l)
{
	const BfRecentLedger r = bf_recent_ledger(all, l->table_id);

	return r.ledger_id == l->id && r.end_entry == l->end_entry && r.files_entry == l->files_entry;
}

void
bf_recent_record_end(BfRecentLedgers *all, BfRecentLedger left)
{
	const int at = find(all, left.table_id);

	all->tables[at >= 0 ? at : (int) (all->turn++ % BF_RECENT_TABLES_MAX)] = left;
}
