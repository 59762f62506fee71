/*
 * pg/scan/source/files/files.c: plain files as kinds; see files.h.
 */
#include "pg/scan/source/files/files.h"

#include "access/parallel.h"
#include "read/format/parquet/parquet.h"
#include "read/format/text/text.h"
#include "miscadmin.h"

#include "pg/catalog/cache.h"
#include "pg/scan/source/files/internal.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/tree.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

static const BfScanTier csv_tiers[2] = {{"csv", "CSV Files", "CSV Rows", false}};
static const BfScanTier json_tiers[2] = {{"json", "JSON Files", "JSON Rows", false}};

static void
join_files(BifangWorklist *w, const BifangOptions *o)
{
	const BfFileFormat *format = o->format->file_format;
	BifangFilesWork *work = palloc(sizeof *work);
	Size n = (Size) w->pins->n_sources;
	BfFileRef *files = palloc_extended(n * sizeof *files, MCXT_ALLOC_HUGE);

	for (Size i = 0; i < n; i++)
		files[i] = bifang_source_file(w, &w->pins->sources[i]);
	*work = (BifangFilesWork){.set = {bifang_host(), format, pstrdup(o->location),
									  bifang_hive_layout(o, w->pins->sources[0].path), files,
									  (int32) n},
							  .numbers = palloc_extended(n * sizeof(int32), MCXT_ALLOC_HUGE),
							  .pruned = palloc0(n * sizeof(bool)),
							  .checked = palloc0(n * sizeof(bool)),
							  .foreign = palloc0(n * sizeof(bool))};
	if (format->is_text)
		bifang_flat_declare(work, o);
	w->own = work;
	w->files = &work->set;
	w->announce_unit = format->row_groups != NULL ? bifang_files_announce_unit : NULL;
}

static List *
pinned_tree(const BifangWorklist *w, const BifangOptions *o)
{
	const char *what = psprintf("tree %d", (int) o->raw_files);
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
		BIFANG_CALL(bf_file_key, bifang_host(), *file, &key);
		f->bytes = bf_is_uri(file->uri) ? file->size : key.info.size;
		f->counted = bifang_files_remembered(&key, &f->rows);
		if (!f->counted)
			f->rows = bf_file_guess_rows(o->format->file_format, f->path, f->bytes);
	}
	join_files(w, o);
}

/* Files are checked after pruning, so that the files of other partitions stay closed. */
static void
check_contents(const BifangWorklist *w)
{
	BifangFilesWork *work = bifang_files_work(w);
	const BfFileFormat *type = w->kind->format.file_format;
	int32 n_foreign = 0;

	for (int32 i = 0; i < w->pins->n_sources; i++)
	{
		if (!work->pruned[i] && !work->checked[i])
		{
			work->checked[i] = true;
			work->foreign[i] = !bifang_file_counts(
				type, work->set.location, bifang_source_file(w, &w->pins->sources[i]), ERROR);
		}
		n_foreign += work->foreign[i];
	}
	if (n_foreign == w->pins->n_sources)
		bifang_report_no_files(type, work->set.location);
}

static void
plan_files(BifangWorklist *w, uint32 prune)
{
	BifangFilesWork *work = bifang_files_work(w);
	BfScanPins left = {0};

	(void) prune;
	if (w->list.how != BF_SCAN_ESTIMATE)
		check_contents(w);
	left.sources =
		palloc_extended((Size) w->pins->n_sources * sizeof *left.sources, MCXT_ALLOC_HUGE);
	for (int32 i = 0; i < w->pins->n_sources; i++)
		if (work->pruned[i])
			w->list.totals.pruned++;
		else if (!work->foreign[i])
		{
			work->numbers[left.n_sources] = i;
			left.sources[left.n_sources++] = w->pins->sources[i];
		}
	work->planned = left.sources;
	BIFANG_CALL(bf_scan_plan_files, &w->list, &left, work->set.format->splits);
}

static uint64
statistics_version(const BifangWorklist *w)
{
	return bf_statistics_files_version(
		&(BfStatisticsFiles){bifang_footer_cache(), w->store, w->pins});
}

static void
statistics(const BifangWorklist *w, BfStatistics *k)
{
	const BfStatisticsFiles from = {bifang_footer_cache(), w->store, w->pins};

	BIFANG_CALL(bf_statistics_of_files, &from, k);
}

/* The members that all kinds of plain files have, and those of a format with row groups. */
#define LOCATION .location = "file, directory or glob", .needs_location = true
#define FUNCTIONS                                                                            \
	.open = open_files, .join = join_files, .prune = bifang_files_prune, .plan = plan_files, \
	.open_unit = bifang_files_open_unit, .import = bifang_files_import,                      \
	.tell_left_out = bifang_files_tell_left_out
#define FOOTERS .look = bifang_files_look, .news = statistics_version, .known = statistics
#define TEXT_OPTIONS (BF_OPTIONS_PLAIN_FILES | BF_OPTIONS_TEXT)

const BifangKind bifang_file_kinds[] = {
	{.format = {.name = "parquet",
				.is = "plain Parquet files",
				.file_format = &bf_format_parquet,
				.option_groups = BF_OPTIONS_PLAIN_FILES | BF_OPTIONS_CHECKSUMS,
				.paths = &bifang_parquet_paths,
				LOCATION},
	 .tiers = bf_scan_file_tiers,
	 FUNCTIONS,
	 FOOTERS},
	{.format = {.name = "csv",
				.is = "CSV files",
				.file_format = &bf_format_csv,
				.option_groups = TEXT_OPTIONS | BF_OPTIONS_DELIMITED,
				LOCATION},
	 .tiers = csv_tiers,
	 .check_columns = bifang_files_check_columns,
	 FUNCTIONS},
	{.format = {.name = "json",
				.is = "JSON files",
				.file_format = &bf_format_json,
				.option_groups = TEXT_OPTIONS | BF_OPTIONS_MEMBERS,
				LOCATION},
	 .tiers = json_tiers,
	 .check_columns = bifang_files_check_columns,
	 FUNCTIONS},
	{.format.name = NULL},
};
