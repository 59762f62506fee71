/*
 * lake/inspect/rows.c: see rows.h.
 */
#include "lake/inspect/rows.h"

#include "base/text.h"
#include "lake/inspect/refs.h"

#define TEXT(value)               \
	{                             \
		BF_SHOWN_TEXT, (value), 0 \
	}
#define PATH(value)               \
	{                             \
		BF_SHOWN_PATH, (value), 0 \
	}
#define NUMBER(kind, value)            \
	{                                  \
		BF_SHOWN_##kind, NULL, (value) \
	}
#define COUNT(value) NUMBER(COUNT, value)
#define RANGES NUMBER(RANGES, 0)
#define NOTHING TEXT(NULL)
#define ROW(...)                                                                             \
	((BfShownRow){.n = (int) (sizeof((BfShownValue[]){__VA_ARGS__}) / sizeof(BfShownValue)), \
				  .values = {__VA_ARGS__}})

/* ---- a table's files ---- */

/* Of a logical file what a query reads from it, if anything: entries that main has as Parquet are
 * not named twice, those that are gone not at all. */
BfStatus
bf_shown_tier_of_file(BfArena *a, const BfShownTiers *t, const BfIceDataFile *f, BfShownRow *out,
					  BfError *err)
{
	BfRangeSet left;

	if (!f->logical)
	{
		*out =
			ROW(TEXT(f->format < BF_ICE_FORMAT_LOG ? "parquet" : bf_inspect_format_name(f->format)),
				PATH(f->path), NOTHING, NOTHING, COUNT(f->record_count), COUNT(f->file_size),
				NUMBER(INT32, f->spec_id), COUNT(f->sequence_number));
		return BF_OK;
	}
	BF_TRY(bf_inspect_logical_entries(a, t->plan, &t->lost, &f->log, &left, err));
	*out = ROW(TEXT("logical"), PATH(f->path), NUMBER(INT64, f->log.ledger_id), RANGES,
			   COUNT(bf_rangeset_count(&left)), COUNT(f->file_size), NUMBER(INT32, f->spec_id),
			   COUNT(f->sequence_number));
	out->ranges = left;
	out->n = left.n > 0 ? out->n : 0;
	return BF_OK;
}

BfStatus
bf_shown_tier_of_ledger(BfArena *a, const BfShownTiers *t, int64_t id, int64_t end_entry,
						const char *path, BfShownRow *out, BfError *err)
{
	BfRangeSet live;

	BF_TRY(bf_inspect_live_entries(a, t->plan, &t->lost, id, end_entry, &live, err));
	BF_ASSERT(live.n == 0 || live.ranges[live.n - 1].last < end_entry);
	*out = ROW(TEXT("live"), PATH(path), NUMBER(INT64, id), RANGES, COUNT(bf_rangeset_count(&live)),
			   NOTHING, NOTHING, NOTHING);
	out->ranges = live;
	out->n = live.n > 0 ? out->n : 0;
	return BF_OK;
}

/* The columns of bifang.manifest() that bifang.resolved_manifest() repeats. */
enum
{
	LISTED_FORM,
	LISTED_FILE,
	LISTED_LEDGER,
	LISTED_RANGES,
	LISTED_ROWS
};

static BfShownRow
resolved_entries(const BfShownRow *listed, BfRangeSet entries, const char *place, const char *path)
{
	const BfShownValue *v = listed->values;
	BfShownRow row = ROW(v[LISTED_FORM], v[LISTED_FILE], v[LISTED_LEDGER], RANGES,
						 COUNT(bf_rangeset_count(&entries)), TEXT(place), PATH(path));

	row.ranges = entries;
	row.n = entries.n > 0 ? row.n : 0;
	return row;
}

BfStatus
bf_shown_resolved(BfArena *a, const BfShownRow *listed, const BfLedgerRow *ledger, bool is_load,
				  BfShownRow *in_files, BfShownRow *in_tail, BfError *err)
{
	const BfShownValue *v = listed->values;
	BfRangeSet settled;
	BfRangeSet tail;

	in_files->n = in_tail->n = 0;
	if (listed->n == 0)
		return BF_OK;
	if (v[LISTED_RANGES].kind != BF_SHOWN_RANGES)
		*in_files = ROW(v[LISTED_FORM], v[LISTED_FILE], NOTHING, NOTHING, v[LISTED_ROWS],
						TEXT("data file"), v[LISTED_FILE]);
	else if (ledger == NULL || ledger->state == BF_LEDGER_STATE_TRIMMED)
		*in_files = resolved_entries(listed, listed->ranges, NULL, NULL);
	else if (ledger->state == BF_LEDGER_STATE_OFFLOADED)
		*in_files = resolved_entries(
			listed, listed->ranges, is_load ? "direct load" : "offload file", ledger->offload_path);
	else
	{
		BfRange behind_files = {ledger->files_entry, BF_ENTRY_MAX};

		BF_TRY(
			bf_rangeset_intersect(a, &listed->ranges, &(BfRangeSet){1, &behind_files}, &tail, err));
		BF_TRY(bf_rangeset_subtract(a, &listed->ranges, &tail, &settled, err));
		*in_files = resolved_entries(listed, settled, "live segments", ledger->live_dir);
		*in_tail = resolved_entries(listed, tail, "live tail", NULL);
	}
	return BF_OK;
}

BfStatus
bf_shown_file(BfArena *a, const BfIceMetadata *m, const BfIceDataFile *f, BfHiddenFields hidden,
			  BfShownRow *out, BfError *err)
{
	const char *partition;

	BF_TRY(bf_inspect_partition_text(a, m, f, hidden, &partition, err));
	*out = ROW(PATH(f->path), TEXT(bf_inspect_format_name(f->format)), TEXT(partition),
			   NUMBER(INT32, f->spec_id), COUNT(f->record_count), COUNT(f->file_size),
			   NUMBER(INT32, bf_ice_n_deletes(f)), COUNT(f->sequence_number),
			   NUMBER(INT64, f->snapshot_id), COUNT(f->first_row_id));
	return BF_OK;
}

BfShownRow
bf_shown_partition(const BfPartitionTotal *sum)
{
	return ROW(TEXT(sum->text), NUMBER(INT32, sum->spec_id), COUNT(sum->files), COUNT(sum->rows),
			   COUNT(sum->bytes), COUNT(sum->files_with_deletes));
}

BfShownRow
bf_shown_manifest(const BfIceManifest *m)
{
	return ROW(PATH(m->path), TEXT(m->deletes ? "deletes" : "data"), COUNT(m->length),
			   COUNT(m->spec_id), COUNT(m->sequence_number), NUMBER(INT64, m->added_snapshot_id),
			   COUNT(m->added_files), COUNT(m->existing_files), COUNT(m->deleted_files),
			   COUNT(m->added_rows), COUNT(m->existing_rows), COUNT(m->deleted_rows));
}

/* ---- a table's history ---- */

BfStatus
bf_shown_snapshot(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s, BfShownRow *out,
				  BfError *err)
{
	const char *refs;

	BF_TRY(bf_inspect_refs_at(a, m, s->id, &refs, err));
	*out = ROW(NUMBER(INT64, s->id), COUNT(s->parent_id), COUNT(s->sequence_number),
			   NUMBER(TIME_MS, s->timestamp_ms), TEXT(s->operation), TEXT(refs));
	return BF_OK;
}

static bool
is_shown(const char *key, BfSummaryKeys keys)
{
	if (keys == BF_SUMMARY_COUNTERS)
		return bf_inspect_is_counter(key);
	return keys == BF_SUMMARY_ALL || strncmp(key, "partitions.", strlen("partitions.")) != 0;
}

BfStatus
bf_shown_summary(const BfIceSnapshot *s, BfSummaryKeys keys, BfBuffer *out, BfError *err)
{
	const char *between = "";

	BF_TRY(bf_text_put(out, "{", err));
	for (int32_t i = 0; i < s->n_summary; i++)
	{
		if (!is_shown(s->summary_keys[i], keys))
			continue;
		BF_TRY(bf_text_put(out, between, err));
		BF_TRY(bf_text_name(out, s->summary_keys[i], err));
		BF_TRY(bf_text_put(out, ": ", err));
		BF_TRY(bf_text_name(out, s->summary_values[i], err));
		between = ", ";
	}
	return bf_text_put(out, "}", err);
}

BfShownRow
bf_shown_ref(const BfIceMetadata *m, const BfIceRef *ref)
{
	const BfIceSnapshot *s = bf_ice_snapshot(m, ref->snapshot_id);

	if (!bf_inspect_shows_ref(m, ref))
		return (BfShownRow){.n = 0};
	return ROW(TEXT(ref->name), TEXT(ref->is_branch ? "branch" : "tag"),
			   NUMBER(INT64, ref->snapshot_id), NUMBER(TIME_MS, s == NULL ? -1 : s->timestamp_ms));
}

BfShownRow
bf_shown_history(const BfIceMetadata *m, int32_t entry)
{
	const int64_t id = m->snapshot_log.ids[entry];
	const BfIceSnapshot *s = bf_ice_snapshot(m, id);

	return ROW(NUMBER(TIME_MS, m->snapshot_log.ms[entry]), NUMBER(INT64, id),
			   COUNT(s == NULL ? -1 : s->parent_id), NUMBER(BOOL, bf_inspect_is_on_main(m, id)));
}

BfShownRow
bf_shown_archived(const BfIceSnapshot *s, bool is_on_main)
{
	return ROW(NUMBER(TIME_MS, s->timestamp_ms), NUMBER(INT64, s->id), COUNT(s->parent_id),
			   NUMBER(BOOL, is_on_main));
}

/* ---- files by their paths ---- */

BfShownRow
bf_shown_chunk(const BfParquetFile *f, const char *path, int32_t row_group,
			   const BfParquetChunkInfo *c)
{
	return ROW(TEXT(path), NUMBER(INT32, row_group),
			   NUMBER(INT64, bf_parquet_row_group_rows(f, row_group)), TEXT(c->path),
			   TEXT(c->physical_type), TEXT(c->codec), TEXT(c->encodings), COUNT(c->n_values),
			   COUNT(c->null_count), COUNT(c->compressed_bytes), COUNT(c->uncompressed_bytes));
}

BfShownRow
bf_shown_offload(const BfOffloadInfo *info)
{
	return ROW(COUNT(info->n_entries), COUNT(info->n_batches), COUNT(info->n_index_blocks),
			   COUNT(info->file_bytes), NUMBER(TIME_MS, info->min_timestamp),
			   NUMBER(TIME_MS, info->max_timestamp), TEXT(info->schema_json));
}

BfStatus
bf_shown_batches_begin(BfArena *a, const char *path, BfShownBatches *out, BfError *err)
{
	const size_t n = strlen(path);
	BfRange range = {0, INT64_MAX - 1};
	BfRangeSet *all;
	BfLogDir *d;
	char *dir;

	*out = (BfShownBatches){.only = n > 4 && strcmp(path + n - 4, ".log") == 0 ? path : NULL};
	BF_TRY_PTR(a, dir, bf_arena_strdup(a, path), err);
	if (out->only != NULL)
	{
		const char *suffix;
		int64_t first;

		*strrchr(dir, '/') = '\0';
		if (bf_segment_name(strrchr(path, '/') + 1, &first, &suffix))
			out->first_offset = range.first = first;
	}
	BF_TRY(bf_log_dir_open(a, dir, NULL, &d, err));
	BF_NEW(a, all, 1, err);
	BF_TRY(bf_rangeset_make(a, &range, 1, all, err));
	return bf_log_walk_new(a, d, all, false, &out->walk, err);
}

BfStatus
bf_shown_batches_next(const BfHost *h, BfShownBatches *b, BfShownRow *out, BfError *err)
{
	BfBatchHeader is;
	const uint8_t *batch;
	const char *file;
	int64_t position;

	out->n = 0;
	for (;;)
	{
		BF_TRY(bf_check_cancel(h, err));
		BF_TRY(bf_log_walk_next(b->walk, &is, &batch, &position, &file, err));
		if (batch == NULL)
			return BF_OK;
		if (b->only == NULL || strcmp(file, b->only) == 0)
			break;
		if (is.base_offset > b->first_offset)
			return BF_OK;
	}
	*out = ROW(TEXT(file), NUMBER(INT64, position), NUMBER(INT32, is.total_bytes),
			   NUMBER(INT64, is.base_offset), NUMBER(INT64, is.last_offset),
			   NUMBER(INT32, is.n_records), TEXT(bf_codec_name(is.codec)),
			   NUMBER(TIME_MS, is.base_timestamp), NUMBER(TIME_MS, is.max_timestamp),
			   COUNT(is.producer_id), NUMBER(BOOL, is.transactional), NUMBER(BOOL, is.control));
	return BF_OK;
}
