/*
 * pg/scan/source/offload_files/offload_files.c: see offload_files.h.
 */
#include "pg/scan/source/offload_files/offload_files.h"

#include "miscadmin.h"

#include "read/readers/ledger_schema.h"
#include "pg/scan/read/import.h"
#include "pg/scan/source/location.h"
#include "pg/scan/read/unit.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/cost.h"
#include "scan/offload_files.h"

#define SUFFIX ".bfo"

/* ---- files ---- */

static int
compare_files(const ListCell *a, const ListCell *b)
{
	int64 x = bf_scan_offload_ledger(lfirst(a));
	int64 y = bf_scan_offload_ledger(lfirst(b));

	return (x > y) - (x < y);
}

static void
check_neighbours(const char *a, const char *b)
{
	if (!bf_scan_offloads_fit(a, b))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("\"%s\" and \"%s\" are not two ledgers of one table",
							   bifang_shown(a), bifang_shown(b)),
						errhint("Let option \"location\" name files of one directory, each with a "
								"number of its own.")));
}

/* ---- the work list ---- */

static void
join_files(BifangWorklist *w, const BifangOptions *o)
{
	BfArena *a = bifang_arena(w->cxt, "columns", BIFANG_ARENA_MAX_METADATA);

	Assert(w->pins->n_ledgers > 0);
	w->schema =
		BIFANG_RESULT(BfSchema *, bf_exec_ledger_schema, a, BF_LEDGER_OFFLOAD,
					  bf_file_ref(w->store, w->pins->ledgers[w->pins->n_ledgers - 1].path), NULL);
}

static void
open_files(BifangWorklist *w, const BifangOptions *o)
{
	List *paths = bifang_pinned_location(bifang_listing(w->store), o->location, SUFFIX,
										 o->format->name, w->snap);
	BfArena *a = bifang_arena(w->cxt, "offload file", BIFANG_ARENA_MAX_METADATA);
	BfScanPins *pins = w->pins;
	ListCell *lc;

	list_sort(paths, compare_files);
	pins->ledgers = palloc((Size) list_length(paths) * sizeof *pins->ledgers);
	foreach (lc, paths)
	{
		CHECK_FOR_INTERRUPTS();
		if (pins->n_ledgers > 0)
			check_neighbours(pins->ledgers[pins->n_ledgers - 1].path, lfirst(lc));
		BIFANG_CALL(bf_scan_offload_pin, a, w->store, lfirst(lc),
					&pins->ledgers[pins->n_ledgers++]);
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
	join_files(w, o);
}

static void
plan_files(BifangWorklist *w, uint32 prune)
{
	BIFANG_CALL(bf_scan_plan_offloads, &w->list, w->pins);
}

static double
table_rows(const BifangWorklist *w)
{
	return bf_scan_ledger_rows(w->pins);
}

/* ---- rows ---- */

static int32
column(const BifangWorklist *w, const char *relname, int32 field_id, const char *name)
{
	return bifang_scan_fixed_column(w->schema, "the newest offload file", name);
}

static void
open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	BfProjection wanted = {.schema = s->cols.schema,
						   .fields = s->cols.numbers,
						   .n_fields = s->cols.n_vectors,
						   .want_entry = s->cols.want_entry};
	BfFilter *f = bifang_scan_filter(s, a, &wanted, s->work->schema->n_fields, NULL);

	Assert(u->tier == BF_SCAN_OFFLOAD);
	bifang_scan_keep(s, u, NULL, 0);
	if (!bifang_scan_read_again(s, a, f))
		bifang_scan_read_ledger(s, a, u, f, &(BifangLedgerAccess){0});
	s->open.schema = s->cols.schema;
}

/* ---- people ---- */

/* One table, called as the remote schema is. */
static void
import_files(BifangImport *im)
{
	const BifangWorklist *w = bifang_worklist_open(CurrentMemoryContext, &im->options, NULL);

	if (bifang_import_begin(im, im->stmt->remote_schema, w->schema) &&
		bifang_import_location(im, im->options.location))
		bifang_import_end(im);
}

const BifangKind bifang_kind_offload_files = {
	.format = {.name = "offload",
			   .is = "offload files by themselves",
			   .location = "file, directory or glob",
			   .needs_location = true},
	.tiers = bf_scan_lake_tiers,
	.open = open_files,
	.join = join_files,
	.plan = plan_files,
	.column = column,
	.open_unit = open_unit,
	.table_rows = table_rows,
	.import = import_files,
};
