/*
 * lake/inspect/contents.c: see contents.h.
 */
#include "lake/inspect/contents.h"

#include "base/ascii.h"
#include "base/sort.h"
#include "base/text.h"
#include "iceberg/table/history.h"

#define VALUE_BYTES_MAX ((size_t) 1 << 20)
#define TEXT_BYTES_MAX ((size_t) 1 << 30)

/* ---- files ---- */

BfStatus
bf_inspect_files(BfArena *a, const BfIceTable *t, BfIceScan scan, BfIcePlan **out, BfError *err)
{
	const BfStatus status = bf_ice_plan_scan(a, t, &scan, out, err);

	if (status != BF_ERR_UNSUPPORTED)
		return status;
	scan.cache = NULL;
	scan.listing = true;
	bf_error_clear(err);
	return bf_ice_plan_scan(a, t, &scan, out, err);
}

BfStatus
bf_inspect_manifests(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s, BfIceManifest **out,
					 int32_t *n, BfError *err)
{
	const char *path;

	*n = 0;
	if (s == NULL || s->manifest_list == NULL)
		return BF_OK;
	BF_TRY(bf_location_resolve(a, &t->location, s->manifest_list, &path, err));
	return bf_ice_read_list_of(a, s, bf_ice_file(t, path, 0), NULL, out, n, err);
}

const char *
bf_inspect_format_name(BfIceFormat format)
{
	switch (format)
	{
		case BF_ICE_FORMAT_PARQUET: return "parquet";
		case BF_ICE_FORMAT_AVRO: return "avro";
		case BF_ICE_FORMAT_LOG: return "log";
		case BF_ICE_FORMAT_ORC: return "orc";
		case BF_ICE_FORMAT_OTHER: return "other";
	}
	return "?";
}

BfStatus
bf_inspect_logical_entries(BfArena *a, const BfIcePlan *plan, const BfCoverage *lost,
						   const BfLogicalFile *f, BfRangeSet *out, BfError *err)
{
	BfRangeSet left;

	BF_TRY(bf_rangeset_subtract(a, &f->ranges, bf_coverage_of(&plan->covered_parquet, f->ledger_id),
								&left, err));
	return bf_rangeset_subtract(a, &left, bf_coverage_of(lost, f->ledger_id), out, err);
}

BfStatus
bf_inspect_live_entries(BfArena *a, const BfIcePlan *plan, const BfCoverage *lost,
						int64_t ledger_id, int64_t end_entry, BfRangeSet *out, BfError *err)
{
	BfRange whole = {0, end_entry - 1};
	BfRangeSet all;
	BfRangeSet left;

	*out = (BfRangeSet){0};
	if (end_entry <= 0)
		return BF_OK;
	BF_TRY(bf_rangeset_make(a, &whole, 1, &all, err));
	BF_TRY(bf_rangeset_subtract(a, &all, bf_coverage_of(&plan->covered, ledger_id), &left, err));
	return bf_rangeset_subtract(a, &left, bf_coverage_of(lost, ledger_id), out, err);
}

/* ---- partitions ---- */

static bool
is_hidden(BfHiddenFields hidden, int32_t id)
{
	for (int32_t i = 0; i < hidden.n; i++)
		if (hidden.ids[i] == id)
			return true;
	return false;
}

/* A value that has no text is shown as a question mark. */
static BfStatus
put_value(BfBuffer *text, BfTransform transform, const BfValue *value, BfError *err)
{
	BfError ignored;
	BfStatus status;
	BfBuffer b;

	bf_buffer_init(&b, text->host, VALUE_BYTES_MAX);
	if (bf_transform_human(transform, value, &b, &ignored) == BF_OK)
		status = bf_buffer_append(text, b.data, b.len, err);
	else
		status = bf_text_put(text, "?", err);
	bf_buffer_free(&b);
	return status;
}

static BfStatus
put_partition(BfBuffer *text, const BfIceSpec *spec, const BfIceDataFile *f, BfHiddenFields hidden,
			  BfError *err)
{
	for (int32_t i = 0; spec != NULL && i < f->n_partition && i < spec->n_fields; i++)
	{
		if (is_hidden(hidden, spec->fields[i].source_id))
			continue;
		BF_TRY(
			bf_buffer_printf(text, err, "%s%s=", text->len == 0 ? "" : "/", spec->fields[i].name));
		BF_TRY(put_value(text, spec->fields[i].transform, &f->partition[i], err));
	}
	return BF_OK;
}

BfStatus
bf_inspect_partition_text(BfArena *a, const BfIceMetadata *m, const BfIceDataFile *f,
						  BfHiddenFields hidden, const char **out, BfError *err)
{
	BfStatus status;
	BfBuffer text;

	*out = NULL;
	bf_buffer_init(&text, bf_arena_host(a), TEXT_BYTES_MAX);
	status = put_partition(&text, bf_ice_spec(m, f->spec_id), f, hidden, err);
	if (status == BF_OK && text.len > 0)
	{
		*out = bf_arena_strndup(a, (const char *) text.data, text.len);
		status = *out != NULL ? BF_OK : bf_arena_fail(a, text.len, err);
	}
	bf_buffer_free(&text);
	return status;
}

static int
compare_partitions(const void *a, const void *b)
{
	const BfPartitionTotal *x = a;
	const BfPartitionTotal *y = b;

	if (x->spec_id != y->spec_id)
		return x->spec_id < y->spec_id ? -1 : 1;
	return strcmp(x->text == NULL ? "" : x->text, y->text == NULL ? "" : y->text);
}

static void
add_total(BfPartitionTotal *sum, const BfPartitionTotal *more)
{
	sum->files += more->files;
	sum->rows = sum->rows < 0 || more->rows < 0 ? -1 : sum->rows + more->rows;
	sum->bytes += more->bytes;
	sum->files_with_deletes += more->files_with_deletes;
	BF_ASSERT(sum->files_with_deletes <= sum->files);
}

BfStatus
bf_inspect_partitions(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
					  BfHiddenFields hidden, BfPartitionTotal **out, int32_t *n, BfError *err)
{
	BfPartitionTotal *all;

	BF_NEW_RAW(a, all, plan->n_files, err);
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *f = &plan->files[i];

		all[i] = (BfPartitionTotal){
			NULL, f->spec_id, 1, f->record_count, f->file_size, bf_ice_n_deletes(f) > 0};
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_inspect_partition_text(a, m, f, hidden, &all[i].text, err));
	}
	bf_sort(all, (size_t) plan->n_files, sizeof *all, compare_partitions);
	*out = all;
	*n = 0;
	for (int32_t i = 0; i < plan->n_files; i++)
		if (*n > 0 && compare_partitions(&all[*n - 1], &all[i]) == 0)
			add_total(&all[*n - 1], &all[i]);
		else
			all[(*n)++] = all[i];
	return BF_OK;
}

/* ---- snapshots ---- */

bool
bf_inspect_is_on_main(const BfIceMetadata *m, int64_t snapshot_id)
{
	const BfIceSnapshot *s = bf_ice_snapshot(m, m->snapshots.current_id);

	for (int32_t i = 0; s != NULL && i <= m->snapshots.n; i++)
	{
		if (s->id == snapshot_id)
			return true;
		s = bf_ice_ancestor(m, s);
	}
	return false;
}

/* Each snapshot's summary says what it has removed. What the oldest one removed is garbage already.
 */
int64_t
bf_inspect_history_bytes(const BfIceMetadata *m)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	int64_t bytes = 0;

	for (int32_t i = 0; s != NULL && i < m->snapshots.n; i++)
	{
		const char *text = bf_ice_summary(s, "removed-files-size");
		int64_t removed = 0;

		if (text != NULL)
			(void) bf_ascii_number(text, strlen(text), INT64_MAX, &removed);
		s = bf_ice_snapshot(m, s->parent_id);
		if (s != NULL && removed > 0)
			bytes = removed < INT64_MAX - bytes ? bytes + removed : INT64_MAX;
	}
	return bytes;
}

bool
bf_inspect_is_counter(const char *key)
{
	static const char *const counters[] = {"added-", "deleted-", "removed-", "total-"};

	for (size_t i = 0; i < sizeof counters / sizeof *counters; i++)
		if (strncmp(key, counters[i], strlen(counters[i])) == 0)
			return true;
	return false;
}
