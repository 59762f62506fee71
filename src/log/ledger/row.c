/*
 * log/ledger/row.c: see row.h.
 */
#include "log/ledger/row.h"

bool
bf_ledger_may_become(char from, char to)
{
	return (from == BF_LEDGER_STATE_OPEN && to == BF_LEDGER_STATE_CLOSED) ||
		   (from == BF_LEDGER_STATE_CLOSED &&
			(to == BF_LEDGER_STATE_OFFLOADED || to == BF_LEDGER_STATE_TRIMMED));
}

bool
bf_ledger_has_rows(const BfLedgerRow *l)
{
	return l->end_entry > 0 && l->state != BF_LEDGER_STATE_TRIMMED;
}

BfFileRef
bf_ledger_file(BfStore *store, const BfLedgerRow *l)
{
	return l->state == BF_LEDGER_STATE_OFFLOADED ? bf_file_ref_immutable(store, l->offload_path, 0)
												 : bf_file_ref(NULL, l->live_dir);
}

BfFileRef
bf_ledger_file_uncached(BfStore *store, const BfLedgerRow *l)
{
	return bf_file_ref(store, bf_ledger_file(store, l).uri);
}

int64_t
bf_ledger_bytes_of(const BfLedgerRow *l, int64_t rows)
{
	int64_t known = l->end_entry - l->end_segment;

	BF_ASSERT(rows >= 0 && rows <= l->end_entry);
	return known <= 0 ? 0
					  : (int64_t) ((double) (l->end_position + l->tail_bytes) / (double) known *
								   (double) rows);
}

double
bf_ledger_row_bytes(const BfLedgerRow *l)
{
	BF_ASSERT(l->end_entry > l->end_segment);
	return (double) (l->end_position + l->tail_bytes) / (double) (l->end_entry - l->end_segment);
}

const char *
bf_ledger_path(const BfLedgerRow *l)
{
	return l->state == BF_LEDGER_STATE_OFFLOADED ? l->offload_path : l->live_dir;
}

void
bf_ledger_take_ends(BfLedgerRow *l, const BfLedgerRow *latest)
{
	l->end_entry = latest->end_entry;
	l->files_entry = latest->files_entry;
	l->end_segment = latest->end_segment;
	l->end_position = latest->end_position;
	l->tail_bytes = latest->tail_bytes;
	l->has_own_end = latest->has_own_end;
}
