/*
 * pg/scan/source/lake/pins.c: the ledgers of a scan, as its snapshot shows them.
 *
 * Most scans pin all ledgers when they open. A search of a table with a primary key waits for its
 * plan, because a look-up needs only the ledgers that have its rows. Reading the catalog rows and
 * ends of all others would be most of its cost. The snapshot gives the same answer at any time.
 */
#include "pg/scan/source/lake/internal.h"

#include "access/xact.h"

#include "iceberg/table/boundary.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/log/segment_cache.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/ledger.h"

static BfScanLedger
pinned_ledger(const BifangLedger *l)
{
	BfScanLedger pin = bf_scan_ledger_of(l);

	if (l->has_own_end)
		pin.committed = Min(bifang_writer_start(l->id), pin.end);
	if (l->lost != NULL)
		pin.lost = bifang_ledger_lost(
			bifang_arena(CurrentMemoryContext, "lost", BIFANG_ARENA_MAX_METADATA), l);
	return pin;
}

/* A ledger that is pinned already stays as it is. */
static void
add_pins(BifangWorklist *w, const List *ledgers)
{
	BfScanPins *pins = w->pins;
	int32 n = pins->n_ledgers;
	Size bytes = (Size) (n + list_length(ledgers) + 1) * sizeof *pins->ledgers;

	bifang_ledgers_check_released(ledgers,
								  bf_ice_released(bifang_lake_work(w)->point.table->metadata));
	pins->ledgers = pins->ledgers == NULL ? palloc_extended(bytes, MCXT_ALLOC_HUGE)
										  : repalloc_huge(pins->ledgers, bytes);
	bifang_foreach (BifangLedger, l, ledgers)
		if (bf_scan_pins_ledger(pins, l->id) == NULL)
			pins->ledgers[n++] = pinned_ledger(l);
	pins->n_ledgers = n;
	bf_scan_pins_sort(pins);
}

void
bifang_lake_begin_pins(BifangWorklist *w)
{
	BifangLakeWork *lake = bifang_lake_work(w);

	if (lake->point.table_id == 0)
		return;
	bifang_segment_cache_sweep();
	lake->lacks_pins = w->primary != NULL && w->searches && !IsolationIsSerializable();
	if (!lake->lacks_pins)
		add_pins(w, bifang_catalog_read_ledgers(lake->point.table_id, w->snap));
	else if (bifang_catalog_before_ledgers != NULL)
		bifang_catalog_before_ledgers(lake->point.table_id);
}

/* Days of history keep hundreds of ledgers that are all in Parquet. Those are left out. */
void
bifang_lake_pin_all(BifangWorklist *w)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BifangPoint *p = &lake->point;
	MemoryContext caller;
	BfCoverage moved;

	if (!lake->lacks_pins)
		return;
	caller = MemoryContextSwitchTo(w->cxt);
	BIFANG_CALL(bf_ice_covered_parquet, bifang_arena(w->cxt, "coverage", BIFANG_ARENA_MAX_METADATA),
				p->table, p->at.main, &moved);
	add_pins(w, bifang_catalog_ledgers_from(p->table_id, moved.whole_below, w->snap));
	lake->lacks_pins = false;
	MemoryContextSwitchTo(caller);
}

const BfScanLedger *
bifang_lake_pin(BifangWorklist *w, int64 ledger_id)
{
	if (bifang_lake_work(w)->lacks_pins && bf_scan_pins_ledger(w->pins, ledger_id) == NULL)
	{
		MemoryContext caller = MemoryContextSwitchTo(w->cxt);
		BifangLedger *l = bifang_catalog_ledger(ledger_id, w->snap);

		if (l != NULL && l->table_id == bifang_lake_work(w)->point.table_id)
			add_pins(w, list_make1(l));
		MemoryContextSwitchTo(caller);
	}
	return bf_scan_pins_ledger(w->pins, ledger_id);
}
