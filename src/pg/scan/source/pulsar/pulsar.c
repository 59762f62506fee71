/*
 * pg/scan/source/pulsar/pulsar.c: ledgers of Pulsar as a kind; see pulsar.h.
 */
#include "pg/scan/source/pulsar/pulsar.h"

#include "read/readers/broker/pulsar_reader.h"
#include "pg/scan/source/records.h"
#include "pg/scan/read/unit.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"
#include "scan/plan_pulsar.h"

/* ---- the store ---- */

static const BfPulsarStore *
pinned_store(BfArena *a, const BifangOptions *o, Snapshot snap)
{
	const char *topic = o->topic != NULL ? o->topic : "";
	char *key = psprintf("%s %s;%zu %s %s", o->format->name, o->ledgers != NULL ? o->ledgers : "",
						 strlen(topic), topic, o->location);
	const BfPulsarStore *store;
	Size n;
	const char *pin = bifang_pin_get(snap, key, &n);

	if (pin != NULL)
		return memcpy(palloc(n), pin, n);
	store = bifang_pulsar_store(a, o, ERROR);
	bifang_pin_put(snap, key, (const char *) store, store->bytes);
	return store;
}

/* ---- the kind ---- */

static const BifangLogColumns log_columns = {"a Pulsar ledger", &bf_pulsar_schema, BF_PULSAR_VALUE,
											 BF_PULSAR_PUBLISH_TIME};

static void
describe(BifangWorklist *w, const BifangOptions *o)
{

	Assert(w->pins->own.len == bf_scan_pulsar_store(w->pins)->bytes);
	bifang_records_describe(w, o, &log_columns);
}

static void
open_ledgers(BifangWorklist *w, const BifangOptions *o)
{
	BfArena *a = bifang_arena(w->cxt, "ledgers", BIFANG_ARENA_MAX_METADATA);
	const BfPulsarStore *store = pinned_store(a, o, w->snap);

	BIFANG_CALL(bf_scan_pin_pulsar, a, store, w->pins);
	describe(w, o);
}

static void
plan_ledgers(BifangWorklist *w, uint32 prune)
{
	(void) prune;
	BIFANG_CALL(bf_scan_plan_pulsar, &w->list, w->pins);
}

static BfReader *
open_messages(BifangScan *s, BfArena *a, const BfProjection *fields, const void *part)
{
	return BIFANG_RESULT(BfReader *, bf_exec_pulsar_reader, a, part, fields,
						 s->options.out_of_range == BF_RANGE_NULL, &s->open.count->log);
}

static void
open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	const BfScanPins *pins = s->work->pins;
	const BfPulsarStore *store = bf_scan_pulsar_store(pins);
	BfPulsarPart part = {store, &store->ledgers[u->source - pins->sources], u->ranges,
						 s->options.isolation == BF_READ_COMMITTED, s->work->store};

	Assert(part.ledger->id == u->ledger_id);
	/* Ledgers share entry logs. */
	bifang_scan_keep(s, u, &u->ledger_id, sizeof u->ledger_id);
	bifang_records_read(s, a, open_messages, &part);
}

const BifangKind bifang_kind_pulsar = {
	.format = {.name = "pulsar",
			   .is = "ledgers of Pulsar",
			   .location = "directory, file or glob of offloaded ledgers and entry logs",
			   .log = true,
			   .transactions = true,
			   .log_columns = &log_columns,
			   .values = true,
			   .ledgers = true,
			   .needs_location = true},
	.tiers = bf_scan_pulsar_tiers,
	.check_columns = bifang_values_check_columns,
	.open = open_ledgers,
	.join = describe,
	.plan = plan_ledgers,
	.field_stats = bf_scan_pulsar_stats,
	.column = bifang_records_column,
	.open_unit = open_unit,
	.searches = bf_scan_pulsar_searches,
	.import = bifang_pulsar_import,
};
