/* A ledger's row: its states and the sizes of its entries. */
#include "log/ledger/row.h"

#include "manifest/pins.h"
#include "unit/lib/runner.h"

TEST(ledger_states_lead_only_forward)
{
	EXPECT(bf_ledger_may_become(BF_LEDGER_STATE_OPEN, BF_LEDGER_STATE_CLOSED));
	EXPECT(bf_ledger_may_become(BF_LEDGER_STATE_CLOSED, BF_LEDGER_STATE_TRIMMED));
	EXPECT(!bf_ledger_may_become(BF_LEDGER_STATE_OPEN, BF_LEDGER_STATE_OFFLOADED));
	EXPECT(!bf_ledger_may_become(BF_LEDGER_STATE_OFFLOADED, BF_LEDGER_STATE_CLOSED));
}

TEST(ledger_rows_are_sized_by_the_last_segment_and_the_tail)
{
	BfLedgerRow l = {.state = BF_LEDGER_STATE_OPEN,
					 .live_dir = "/live/7",
					 .end_entry = 110,
					 .files_entry = 108,
					 .end_segment = 100,
					 .end_position = 400,
					 .tail_bytes = 100};

	EXPECT(bf_ledger_bytes_of(&l, l.end_entry) == 5500);
	EXPECT(bf_scan_ledger_of(&l).entry_bytes == 50);
	EXPECT(bf_scan_ledger_of(&l).tail == 2);
	EXPECT(bf_ledger_has_rows(&l));
	l.state = BF_LEDGER_STATE_TRIMMED;
	EXPECT(bf_scan_ledger_of(&l).path == NULL);
	EXPECT(!bf_ledger_has_rows(&l));
}
