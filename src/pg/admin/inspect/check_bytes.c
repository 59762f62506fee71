/*
 * pg/admin/inspect/check_bytes.c: the part of bifang.check() that reads ledgers.
 *
 * Each batch is walked and its checksum verified; entries must follow each other without a gap, up
 * to what was acknowledged. The schema must be there too: rows can be read only under it.
 */
#include "pg/admin/inspect/check.h"

#include "utils/memutils.h"

#include "lake/inspect/ledger.h"
#include "log/offload/gone.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "lake/write/file_names.h"

/* Nothing is left of it but what Parquet has. */
static void
check_trimmed(BifangCheck *c, BfArena *arena, const BifangLedger *l, const BfRangeSet *have)
{
	BfRangeSet trimmed;

	BIFANG_CALL(bf_rangeset_subtract, arena, have, bf_coverage_of(&c->lake.audit.parquet, l->id),
				&trimmed);
	if (trimmed.n > 0)
		bifang_check_found(c, "error", bf_ledger_subject(l->id).text,
						   "lost: entries %s were trimmed", bf_ranges_text(&trimmed).text);
}

static void
check_kept(BifangCheck *c, BfArena *arena, const BifangLedger *l, const BfRangeSet *have)
{
	const BfStoredLedger stored =
		bf_stored_ledger(c->t.ice->location.store, l, bifang_ledger_tail(l, c->snap));
	const char *problem;

	BIFANG_CALL(bf_inspect_batches, arena, &stored, have, &problem);
	if (problem != NULL)
		bifang_check_found(c, "error", bf_ledger_subject(l->id).text, "lost: %s", problem);
}

/* Files that have moved to main are the lake's, and may have been compacted and removed. */
static void
check_load(BifangCheck *c, BfArena *arena, const BifangLedger *l, const BfRangeSet *have)
{
	BfRangeSet left;
	BfGoneList gone;

	BIFANG_CALL(bf_rangeset_subtract, arena, have, bf_coverage_of(&c->lake.audit.parquet, l->id),
				&left);
	bifang_load_gone(arena, c->t.options.relid, c->t.ice, l, &left, &gone);
	for (int32 i = 0; i < gone.n; i++)
		bifang_check_found(c, "error", bf_ledger_subject(l->id).text, "lost: %s",
						   gone.items[i].why);
}

void
bifang_check_bytes(BifangCheck *c, const BifangLedger *l)
{
	MemoryContext cxt = AllocSetContextCreate(c->cxt, "bifang check", ALLOCSET_DEFAULT_SIZES);
	BfArena *arena = bifang_arena(cxt, "check", BIFANG_ARENA_MAX_SCAN);
	const BfRangeSet have = bifang_ledger_entries(arena, l, NULL);

	Assert(l->end_entry > 0);
	if (l->state == BIFANG_LEDGER_TRIMMED)
		check_trimmed(c, arena, l, &have);
	else if (bf_ledger_is_load(l))
		check_load(c, arena, l, &have);
	else
		check_kept(c, arena, l, &have);
	MemoryContextDelete(cxt);
}
