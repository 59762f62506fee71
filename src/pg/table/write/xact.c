/*
 * pg/table/write/xact.c: see modify.h.
 */
#include "pg/table/write/modify.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/server/files.h"
#include "pg/table/ledger/ledger.h"
#include "pg/table/owner/witness.h"

/* The transaction is being prepared: its outcome is no longer ours, so the files stay as they are
 * even when the backend fails from here on. */
static bool handed_over = false;

void
bifang_writes_make_durable(void)
{
	Assert(!handed_over);
	bifang_modify_flush(0);
	bifang_writers_sync();
}

static void
end_all(BifangFate fate)
{
	bifang_writers_end(fate);
	bifang_modify_forget();
	bifang_on_abort_end(fate == BIFANG_FATE_CUT);
	bifang_witness_end(fate == BIFANG_FATE_KEEP);
	handed_over = false;
}

void
bifang_writes_hand_over(void)
{
	handed_over = true;
}

/* An error after the sync comes before the commit record (after it the server would panic), so an
 * abort can cut again what was synced. */
void
bifang_writes_end(XactEvent event)
{
	if (event == XACT_EVENT_COMMIT)
		end_all(BIFANG_FATE_KEEP);
	else
		end_all(event == XACT_EVENT_PREPARE || handed_over ? BIFANG_FATE_CLOSE : BIFANG_FATE_CUT);
}

void
bifang_writes_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort)
{
	if (abort)
		bifang_witness_abort_sub(subid);
	bifang_modify_end_sub(subid, parent, abort);
	bifang_on_abort_end_sub(subid, parent, abort);
	bifang_writers_end_sub(subid, parent, abort);
}

void
bifang_write_init(void)
{
	bifang_catalog_before_ledgers = bifang_modify_flush;
}
