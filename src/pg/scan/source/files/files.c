/*
 * pg/scan/source/files/files.c: plain files as kinds; see files.h.
 */
#include "pg/scan/source/files/files.h"

#include "access/parallel.h"
#include "miscadmin.h"

#include "pg/scan/source/files/internal.h"
#include "pg/scan/source/location.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* A guess for files that this backend has not opened yet. */
#define COMPRESSED_ROW_BYTES 24
#define TEXT_ROW_BYTES 100

static const BfScanTier csv_tiers[2] = {{"csv", "CSV Files", "CSV Rows", false}};
static const BfScanTier json_tiers[2] = {{"json", "JSON Files", "JSON Rows", false}};

static int64
guess_rows(const BifangOptions *o, const BfScanSource *f)
{
	bool is_text = bifang_format_takes(o->format, BIFANG_OPTIONS_TEXT) &&
				   bifang_uncompressed_length(f->path) == strlen(f->path);

	return f->bytes / (is_text ? TEXT_ROW_BYTES : COMPRESSED_ROW_BYTES) + 1;
}

static void
join_files(BifangWorklist *w, const BifangOptions *o)
{
	BifangFilesWork *work = palloc(sizeof *work);
	Size n = (Size) w->pins->n_sources;

	*work = (BifangFilesWork){
		.location = pstrdup(o->location),
		.layout = bifang_hive_layout(o, w->pins->sources[0].path),
		.flat = bifang_format_takes(o->format, BIFANG_OPTIONS_TEXT) ? bifang_flat_table(o) : NULL,
		.pruned = palloc0(n * sizeof(bool)),
		.checked = palloc0(n * sizeof(bool)),
		.foreign = palloc0(n * sizeof(bool))};
	w->own = work;
	w->announce_unit =
		bifang_format_takes(o->format, BIFANG_OPTIONS_TEXT) ? NULL : bifang_files_announce_unit;
}

static List *
pinned_tree(const BifangWorklist *w, const BifangOptions *o)
{
	const char *what = psprintf("tree %d %d", (int) o->compatibility, (int) o->raw_files);
	List *files = bifang_pinned_files(w->store, o->location, what, w->snap);
	BifangListing *listing = bifang_listing(w->store);

	if (files != NIL)
		return files;
	return bifang_pin_files(listing, o->location, what, w->snap, bifang_files_of(listing, o));
}

static void
open_files(BifangWorklist *w, const BifangOptions *o)
{
	List *files = pinned_tree(w, o);
	BfScanPins *pins = w->pins;
	BfError err = {0};
	ListCell *lc;

	pins->sources =
		palloc_extended((Size) list_length(files) * sizeof *pins->sources, MCXT_ALLOC_HUGE);
	foreach (lc, files)
	{
		BfScanSource *f = &pins->sources[pins->n_sources++];
		const BfFileRef *file = lfirst(lc);
		BfFileKey key;

		CHECK_FOR_INTERRUPTS();
		*f = (BfScanSource){.path = file->uri, .version = file->version};
		BIFANG_CHECK(bf_file_key(bifang_host(), *file, &key, &err), &err);
		f->bytes = bf_is_uri(file->uri) ? file->size : key.info.size;
		f->counted = bifang_files_remembered(&key, &f->rows);
		if (!f->counted)
			f->rows = guess_rows(o, f);
	}
	join_files(w, o);
}

/* Files are checked after pruning, so that the files of other partitions stay closed. */
static void
check_contents(const BifangWorklist *w)
{
	BifangFilesWork *work = bifang_files_work(w);
	const BifangFileType *type = bifang_file_type(&w->kind->format);
	List *skipped = NIL;
	int32 n_foreign = 0;

	for (int32 i = 0; i < w->pins->n_sources; i++)
	{
		const char *path = w->pins->sources[i].path;

		if (!work->pruned[i] && !work->checked[i])
		{
			work->checked[i] = true;
			work->foreign[i] = !bifang_file_counts(type, work->location,
												   bifang_source_file(w, &w->pins->sources[i]));
			if (work->foreign[i])
				skipped = lappend(skipped, unconstify(char *, path));
		}
		n_foreign += work->foreign[i];
	}
	if (!IsParallelWorker())
		bifang_report_other_files(type, work->location, skipped, n_foreign == w->pins->n_sources);
}

static void
plan_files(BifangWorklist *w, uint32 prune)
{
	const BifangFilesWork *work = bifang_files_work(w);
	BfScanPins left = {0};
	BfError err = {0};

	(void) prune;
	if (w->list.how != BF_SCAN_ESTIMATE)
		check_contents(w);
	left.sources =
		palloc_extended((Size) w->pins->n_sources * sizeof *left.sources, MCXT_ALLOC_HUGE);
	for (int32 i = 0; i < w->pins->n_sources; i++)
		if (work->pruned[i])
			w->list.totals.pruned++;
		else if (!work->foreign[i])
			left.sources[left.n_sources++] = w->pins->sources[i];
	BIFANG_CHECK(bf_scan_plan_files(&w->list, &left, true, &err), &err);
}

const BifangKind bifang_kind_files = {
	.format = {.name = "parquet",
			   .is = "plain Parquet files",
			   .location = "file, directory or glob",
			   .option_groups = BIFANG_OPTIONS_PLAIN_FILES | BIFANG_OPTIONS_CHECKSUMS,
			   .read_path = bifang_files_read_path,
			   .needs_location = true},
	.tiers = bf_scan_file_tiers,
	.open = open_files,
	.join = join_files,
	.prune = bifang_files_prune,
	.look = bifang_files_look,
	.plan = plan_files,
	.open_unit = bifang_files_open_unit,
	.news = bifang_files_news,
	.known = bifang_files_known,
	.import = bifang_files_import,
};

const BifangKind bifang_kind_csv = {
	.format = {.name = "csv",
			   .is = "CSV files",
			   .location = "file, directory or glob",
			   .option_groups =
				   BIFANG_OPTIONS_PLAIN_FILES | BIFANG_OPTIONS_TEXT | BIFANG_OPTIONS_DELIMITED,
			   .needs_location = true},
	.tiers = csv_tiers,
	.open = open_files,
	.join = join_files,
	.prune = bifang_files_prune,
	.plan = plan_files,
	.open_unit = bifang_files_open_unit,
	.import = bifang_files_import,
};

const BifangKind bifang_kind_json = {
	.format = {.name = "json",
			   .is = "JSON files",
			   .location = "file, directory or glob",
			   .option_groups =
				   BIFANG_OPTIONS_PLAIN_FILES | BIFANG_OPTIONS_TEXT | BIFANG_OPTIONS_MEMBERS,
			   .needs_location = true},
	.tiers = json_tiers,
	.open = open_files,
	.join = join_files,
	.prune = bifang_files_prune,
	.plan = plan_files,
	.open_unit = bifang_files_open_unit,
	.import = bifang_files_import,
};
