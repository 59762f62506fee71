/*
 * scan/plan_pulsar.c: see plan_pulsar.h.
 */
#include "scan/plan_pulsar.h"

#include "read/readers/broker/pulsar_reader.h"

enum
{
	OFFLOADED,
	ON_BOOKIE
};

const BfScanTier bf_scan_pulsar_tiers[3] = {
	[OFFLOADED] = {"offload", "Offloaded Ledgers", "Offloaded Rows", true},
	[ON_BOOKIE] = {"bookie", "Bookie Ledgers", "Bookie Rows", true}};

BfStatus
bf_scan_pin_pulsar(BfArena *a, const BfPulsarStore *s, BfScanPins *pins, BfError *err)
{
	pins->own = (BfView){(const uint8_t *) s, s->bytes};
	pins->n_sources = s->n_ledgers;
	BF_NEW(a, pins->sources, s->n_ledgers, err);
	for (int32_t i = 0; i < s->n_ledgers; i++)
	{
		const BfPulsarLedger *l = &s->ledgers[i];

		pins->sources[i] = (BfScanSource){.path = bf_pulsar_text(s, l->topic),
										  .bytes = l->bytes,
										  .rows = l->end - l->first,
										  .partition = l->partition,
										  .offset_start = l->first,
										  .offset_end = l->end};
	}
	return BF_OK;
}

bool
bf_scan_pulsar_stats(const BfScanUnit *u, int32_t field, BfColumnStats *stats)
{
	const BfScanSource *s = u->source;
	BfValue v;

	if (field == BF_PULSAR_LEDGER)
		v = (BfValue){.type = BF_TYPE(INT64), .v.i64 = u->ledger_id};
	else if (field == BF_PULSAR_PARTITION && s->partition != BF_PULSAR_PARTITION_UNKNOWN)
		v = (BfValue){.type = BF_TYPE(INT32), .v.i32 = s->partition};
	else if (field == BF_PULSAR_TOPIC && s->path[0] != '\0')
		v = (BfValue){.type = BF_TYPE(STRING),
					  .v.view = {(const uint8_t *) s->path, (uint32_t) strlen(s->path)}};
	else
		return false;
	stats->has_min = stats->has_max = true;
	stats->min = stats->max = v;
	stats->null_count = 0;
	return true;
}

/* Where an offloaded ledger ends has no checksum: of what is wanted past the end one number stays,
 * for which the reader makes sure that there is nothing. */
static BfStatus
wanted_entries(BfScanList *l, const BfScanUnit *u, BfRangeSet *out, BfError *err)
{
	const BfScanSource *s = u->source;
	BfRange there = {s->offset_start, s->offset_end - 1};
	BfRangeSet known = {1, &there}, by_column, by_fact;
	int32_t past;

	BF_ASSERT(there.first <= there.last);
	BF_TRY(bf_scan_unit_ranges(l, u, BF_PULSAR_ENTRY, &by_column, err));
	BF_TRY(bf_scan_unit_ranges(l, u, bf_scan_fact_field(l, BF_FACT_ENTRY), &by_fact, err));
	BF_TRY(bf_rangeset_intersect(l->arena, &by_column, &by_fact, out, err));
	past = bf_rangeset_seek(out, s->offset_end);
	if (u->tier == OFFLOADED && past < out->n)
		there.last =
			out->ranges[past].first > s->offset_end ? out->ranges[past].first : s->offset_end;
	return bf_rangeset_intersect(l->arena, out, &known, out, err);
}

BfStatus
bf_scan_plan_pulsar(BfScanList *l, const BfScanPins *pins, BfError *err)
{
	const BfPulsarStore *store = bf_scan_pulsar_store(pins);

	BF_ASSERT(l->n_units == 0 && pins->n_sources == store->n_ledgers);
	for (int32_t i = 0; i < store->n_ledgers; i++)
	{
		const BfPulsarLedger *ledger = &store->ledgers[i];
		int64_t entries = ledger->end - ledger->first;
		int64_t wanted;
		double part;
		BfScanUnit *u;

		BF_TRY(bf_scan_unit_add(l, ledger->form == BF_PULSAR_ENTRY_LOGS ? ON_BOOKIE : OFFLOADED,
								bf_pulsar_text(store, ledger->path), &u, err));
		u->source = &pins->sources[i];
		u->ledger_id = ledger->id;
		BF_TRY(wanted_entries(l, u, &u->ranges, err));
		wanted = bf_rangeset_count(&u->ranges);
		part = wanted < entries ? (double) wanted / (double) entries : 1;
		u->rows = (int64_t) ((double) u->source->rows * part + 0.5);
		u->bytes = (int64_t) ((double) u->source->bytes * part);
		if (wanted == 0)
			bf_scan_unit_drop(l);
		else if (bf_scan_unit_keep(l))
			BF_TRY(bf_scan_unit_cut_ranges(l, err));
	}
	return BF_OK;
}

bool
bf_scan_pulsar_searches(const char *name)
{
	int32_t found = bf_schema_find_name(&bf_pulsar_schema, name);

	return found >= 0 && bf_pulsar_searchable((BfPulsarColumn) found);
}
