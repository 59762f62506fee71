/*
 * pg/scan/source/offload_files/offload_files.c: see offload_files.h.
 */
#include "pg/scan/source/offload_files/offload_files.h"

#include "miscadmin.h"

#include "base/ascii.h"
#include "exec/read/ledger_schema.h"
#include "pg/scan/read/import.h"
#include "pg/scan/source/location.h"
#include "pg/scan/read/unit.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define SUFFIX ".bfo"

/* ---- files ---- */

/* The number with which the name begins; 0 where it was given another. */
static int64
ledger_of(const char *path)
{
	const char *name = bf_path_name(path);
	int64_t id;

	return bf_ascii_number(name, strlen(name), BF_ENTRY_MAX - 1, &id) > 0 ? id : 0;
}

static char *
directory_of(const char *path)
{
	return pnstrdup(path, bf_path_name(path) - path);
}

static int
compare_files(const ListCell *a, const ListCell *b)
{
	int64 x = ledger_of(lfirst(a));
	int64 y = ledger_of(lfirst(b));

	return (x > y) - (x < y);
}

/* Field ids of two tables mean different things, and two files of a ledger have the same rows. */
static void
check_neighbours(const char *a, const char *b)
{
	if (strcmp(directory_of(a), directory_of(b)) != 0 || ledger_of(a) == ledger_of(b))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("\"%s\" and \"%s\" are not two ledgers of one table",
							   bifang_shown(a), bifang_shown(b)),
						errhint("Let option \"location\" name files of one directory, each with a "
								"number of its own.")));
}

static BfStatus
measure(BfArena *a, BfStore *store, const char *path, BfScanLedger *out, BfError *err)
{
	const BfOffloadInfo *info;
	BfOffloadFile *file;

	BF_TRY(bf_offload_open(a, bf_file_ref(store, path), NULL, &file, err));
	info = bf_offload_info(file);
	*out = (BfScanLedger){.id = ledger_of(path),
						  .place = BF_SCAN_IN_FILE,
						  .path = path,
						  .end = info->n_entries,
						  .entry_bytes = info->file_bytes / Max(info->n_entries, 1) + 1};
	return BF_OK;
}

/* ---- the work list ---- */

static void
join_files(BifangWorklist *w, const BifangOptions *o)
{
	BfArena *a = bifang_arena(w->cxt, "columns", BIFANG_ARENA_MAX_METADATA);
	BfSchema *schema;
	BfError err = {0};

	Assert(w->pins->n_ledgers > 0);
	BIFANG_CHECK(
		bf_exec_ledger_schema(a, BF_LEDGER_OFFLOAD,
							  bf_file_ref(w->store, w->pins->ledgers[w->pins->n_ledgers - 1].path),
							  NULL, &schema, &err),
		&err);
	w->schema = schema;
}

static void
open_files(BifangWorklist *w, const BifangOptions *o)
{
	List *paths = bifang_pinned_location(bifang_listing(w->store), o->location, SUFFIX,
										 o->format->name, w->snap);
	BfArena *a = bifang_arena(w->cxt, "offload file", BIFANG_ARENA_MAX_METADATA);
	BfScanPins *pins = w->pins;
	BfError err = {0};
	ListCell *lc;

	list_sort(paths, compare_files);
	pins->ledgers = palloc((Size) list_length(paths) * sizeof *pins->ledgers);
	foreach (lc, paths)
	{
		CHECK_FOR_INTERRUPTS();
		if (pins->n_ledgers > 0)
			check_neighbours(pins->ledgers[pins->n_ledgers - 1].path, lfirst(lc));
		BIFANG_CHECK(measure(a, w->store, lfirst(lc), &pins->ledgers[pins->n_ledgers++], &err),
					 &err);
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
	join_files(w, o);
}

static void
plan_files(BifangWorklist *w, uint32 prune)
{
	BfError err = {0};

	Assert(w->list.n_units == 0);
	w->list.totals.exact = true;
	for (const BfScanLedger *l = w->pins->ledgers; l < w->pins->ledgers + w->pins->n_ledgers; l++)
	{
		BfRangeSet all = {l->end > 0, palloc(sizeof(BfRange))};

		all.ranges[0] = (BfRange){0, l->end - 1};
		BIFANG_CHECK(bf_scan_add_ledger(&w->list, l, &all, NULL, &err), &err);
	}
}

static double
table_rows(const BifangWorklist *w)
{
	double rows = 0;

	for (int32 i = 0; i < w->pins->n_ledgers; i++)
		rows += (double) w->pins->ledgers[i].end;
	return rows;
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
		bifang_scan_read_ledger(s, a, u, f, NULL, false);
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
