/*
 * pg/admin/inspect/check_missed.c: the part of bifang.check() that looks for rows which a delete of
 * another engine did not see.
 *
 * It read main, so it knew nothing of rows that had come before and were still in the log. Whether
 * its condition meant any of them a snapshot does not say: they are told of, and stay.
 */
#include "pg/admin/inspect/check.h"

#include "miscadmin.h"

#include "iceberg/table/boundary.h"
#include "lake/inspect/ledger.h"
#include "lake/inspect/refs.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* The newest; an engine that streams upserts makes one a minute. */
#define SNAPSHOTS_MAX 10

/* Entries that main lacked and that had come by then. They stand in the order of their coming. */
static BfStatus
count_missed(BifangCheck *c, BfArena *arena, const BifangLedger *l, const BfCoverage *covered,
			 int64 until_ms, int64 *n, BfError *err)
{
	const BfProjection projection = {.schema = c->t.ice->schema, .want_entry = true};
	const BfRangeSet ranges = bifang_ledger_entries(arena, l, bf_coverage_of(covered, l->id));
	BfReader *reader;

	Assert(l->end_entry > 0);
	if (ranges.n == 0)
		return BF_OK;
	BF_TRY(bifang_ledger_rows(arena, c->t.options.relid, c->t.ice, l, c->snap, &ranges, &projection,
							  &reader, err));
	return bf_inspect_count_until(reader, until_ms, n, err);
}

static void
check_snapshot(BifangCheck *c, const BfIceSnapshot *s)
{
	BfCoverage covered;
	BfError err = {0};
	int64 n = 0;

	bf_arena_reset(c->scratch);
	BIFANG_CALL(bf_ice_covered_parquet, c->scratch, c->t.ice, s, &covered);
	for (int32 i = 0; i < c->n_ledgers; i++)
	{
		const BifangLedger *l = c->ledgers[i];
		BfArena *arena;
		BfStatus status;

		CHECK_FOR_INTERRUPTS();
		if (l->end_entry == 0 || l->state == BIFANG_LEDGER_TRIMMED)
			continue;
		arena = bifang_arena(c->cxt, "check", BIFANG_ARENA_MAX_SCAN);
		status = count_missed(c, arena, l, &covered, s->timestamp_ms, &n, &err);
		/* Of damage check_bytes.c tells. */
		if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST)
			bifang_report(&err);
		bifang_arena_free(arena);
	}
	if (n > 0)
		bifang_check_found(c, "notice", psprintf("snapshot " INT64_FORMAT, s->id),
						   "missed: another engine deleted from main while " INT64_FORMAT
						   " older rows were in the log alone; it deleted none of these",
						   n);
}

void
bifang_check_missed(BifangCheck *c)
{
	const BfIceSnapshot *overwrites[SNAPSHOTS_MAX];
	const int32 n = bf_inspect_overwrites(c->t.ice->metadata, overwrites, SNAPSHOTS_MAX);

	for (int32 i = 0; i < n; i++)
		check_snapshot(c, overwrites[i]);
}
