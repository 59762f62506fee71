/*
 * lake/write/logical_files.c: see logical_files.h.
 *
 * A ledger's entries are noted as runs of one partition. A table with many partitions may have a
 * run for each row, so the runs are grouped by counting, and only the partitions are sorted.
 */
#include "lake/write/logical_files.h"

#include <stdio.h>
#include <string.h>

#include "base/sort.h"
#include "iceberg/commit/commit.h"

#define BYTES_MAX ((size_t) 2 << 30)
/* The bounds of as many files are gathered at once as fit into this. */
#define GROUP_BYTES ((size_t) 32 << 20)
/* A column's bounds, with the bytes that they usually keep. */
#define COLUMN_BYTES (sizeof(BfBounds) + 128)
/* The metrics of all files of a commit, as bytes of a manifest. */
#define METRICS_BYTES ((int64_t) 256 << 20)

static BfStatus
choose_sources(BfLogicalFiles *l, BfError *err)
{
	const BfSchema *schema = l->table->schema;
	BfProjection *projection;
	BfSchema *sources;
	int32_t *fields;

	BF_NEW(l->arena, projection, 1, err);
	BF_NEW(l->arena, sources, 1, err);
	BF_NEW(l->arena, fields, l->spec->n_fields, err);
	BF_NEW(l->arena, sources->fields, l->spec->n_fields, err);
	sources->schema_id = schema->schema_id;
	*projection = (BfProjection){.schema = schema, .fields = fields, .want_entry = true};
	for (int32_t i = 0; i < l->spec->n_fields; i++)
	{
		const int32_t f =
			bf_fields_find_around(schema->fields, schema->n_fields, l->spec->fields[i].source_id);

		if (f < 0 || bf_schema_find_id(sources, schema->fields[f].id) >= 0)
			continue;
		fields[projection->n_fields++] = f;
		sources->fields[sources->n_fields++] = schema->fields[f];
	}
	l->sources = projection;
	l->source_schema = sources;
	return BF_OK;
}

BfStatus
bf_logical_files_init(BfArena *a, const BfIceTable *t, BfLogicalFiles *out, BfError *err)
{
	const BfIceMetadata *m = t->metadata;

	*out = (BfLogicalFiles){.arena = a,
							.table = t,
							.spec = bf_ice_spec(m, m->specs.default_id),
							.metrics_bytes_left = METRICS_BYTES};
	BF_TRY(bf_buffer_new(a, BYTES_MAX, &out->file_bytes, err));
	BF_TRY(bf_buffer_new(a, BYTES_MAX, &out->runs, err));
	BF_TRY(bf_ice_metrics_columns(a, m, &out->metrics, &out->n_metrics, err));
	return out->spec != NULL && out->spec->n_fields > 0 ? choose_sources(out, err) : BF_OK;
}

BfStatus
bf_logical_files_begin_ledger(BfLogicalFiles *l, BfError *err)
{
	l->runs->len = 0;
	l->first_file = l->n_files;
	if (l->sources == NULL)
		return BF_OK;
	return bf_partitions_new(l->arena, l->spec, l->source_schema, false, &l->partitions, err);
}

/* ---- runs ---- */

static BfLedgerShare *
runs_of(const BfLogicalFiles *l, int32_t *n)
{
	*n = (int32_t) (l->runs->len / sizeof(BfLedgerShare));
	return (BfLedgerShare *) l->runs->data;
}

static BfStatus
add_run(BfLogicalFiles *l, BfRange range, int64_t partition, BfError *err)
{
	int32_t n;
	BfLedgerShare *runs = runs_of(l, &n);

	BF_ASSERT(range.first >= 0 && range.first <= range.last);
	BF_ASSERT(n == 0 || runs[n - 1].range.last < range.first);
	if (n > 0 && runs[n - 1].owner == partition && runs[n - 1].range.last + 1 == range.first)
	{
		runs[n - 1].range.last = range.last;
		return BF_OK;
	}
	return bf_buffer_append(l->runs, &(BfLedgerShare){range, (int32_t) partition}, sizeof *runs,
							err);
}

static BfStatus
add_runs(BfLogicalFiles *l, const BfRangeSet *ranges, int64_t partition, BfError *err)
{
	for (int32_t i = 0; i < ranges->n; i++)
		BF_TRY(add_run(l, ranges->ranges[i], partition, err));
	return BF_OK;
}

BfStatus
bf_logical_files_add_ranges(BfLogicalFiles *l, const BfRangeSet *ranges, BfError *err)
{
	BF_ASSERT(l->sources == NULL);
	return add_runs(l, ranges, 0, err);
}

/* Row by row: a batch has rows of one partition only by the spec that it was written under, and
 * another engine may have given the table a new one since. */
BfStatus
bf_logical_files_add_rows(BfLogicalFiles *l, BfReader *reader, BfError *err)
{
	const BfBatch *batch;
	int64_t partition = 0;

	for (;;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(l->arena), err));
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			return BF_OK;
		for (int32_t row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		{
			BF_TRY(bf_partitions_number(l->partitions, batch, row, &partition, err));
			BF_TRY(add_run(l, (BfRange){batch->entry[row], batch->entry[row]}, partition, err));
		}
	}
}

BfStatus
bf_logical_files_add_load(BfLogicalFiles *l, BfArena *scratch, const BfIceLoaded *load,
						  const BfRangeSet *ranges, BfError *err)
{
	for (BfIceLoadedFile *f = load->files; f < load->files + load->n_files; f++)
	{
		BfRangeSet wanted;
		int64_t partition;

		BF_TRY(bf_partitions_number_values(l->partitions, f->is.partition, &partition, err));
		BF_TRY(bf_rangeset_intersect(scratch, ranges, &(BfRangeSet){1, &f->entries}, &wanted, err));
		BF_TRY(add_runs(l, &wanted, partition, err));
	}
	return BF_OK;
}

/* ---- files ---- */

/* The runs of one partition, as a list in the order of their entries. */
typedef struct Chain
{
	BfView key;
	int32_t partition;
	int32_t first; /* -1: the partition has no run */
} Chain;

static int
compare_chains(const void *a, const void *b)
{
	const BfView x = ((const Chain *) a)->key;
	const BfView y = ((const Chain *) b)->key;
	const int order = memcmp(x.ptr, y.ptr, x.len < y.len ? x.len : y.len);

	return order != 0 ? order : (x.len > y.len) - (x.len < y.len);
}

static int
range_text_bytes(BfRange r)
{
	return snprintf(NULL, 0, "%lld-%lld_", (long long) r.first, (long long) r.last);
}

static BfStatus
add_file(BfLogicalFiles *l, const BfLogicalFile *name, int32_t partition, double row_bytes,
		 BfError *err)
{
	BfIceNewFile f = {.format = "LOG",
					  .spec_id = l->table->metadata->specs.default_id,
					  .record_count = bf_rangeset_count(&name->ranges)};

	BF_TRY(bf_check_cancel(bf_arena_host(l->arena), err));
	BF_TRY(bf_logical_format(l->arena, name, &f.path, err));
	if (l->sources != NULL)
	{
		f.n_partition = l->spec->n_fields;
		f.partition = bf_partitions_values(l->partitions, partition);
	}
	f.file_size = (int64_t) (row_bytes * (double) f.record_count);
	if (f.file_size < 1)
		f.file_size = 1;
	BF_TRY(bf_buffer_append(l->file_bytes, &f, sizeof f, err));
	l->files = (BfIceNewFile *) l->file_bytes->data;
	l->n_files++;
	l->rows += f.record_count;
	l->bytes += f.file_size;
	return BF_OK;
}

/* A file's name lists its ranges, so a partition with very many gets several files. Each run is
 * made to name its file. `name` has room for all ranges. */
static BfStatus
add_partition(BfLogicalFiles *l, BfLogicalFile *name, const Chain *chain, const int32_t *next,
			  double row_bytes, BfError *err)
{
	int32_t n_runs;
	BfLedgerShare *runs = runs_of(l, &n_runs);

	for (int32_t at = chain->first; at >= 0;)
	{
		int text = 0;

		for (name->ranges.n = 0; at >= 0; at = next[at])
		{
			text += range_text_bytes(runs[at].range);
			if (name->ranges.n > 0 && text > BF_ICE_RANGES_TEXT_MAX)
				break;
			name->ranges.ranges[name->ranges.n++] = runs[at].range;
			runs[at].owner = l->n_files;
		}
		BF_TRY(add_file(l, name, chain->partition, row_bytes, err));
	}
	return BF_OK;
}

static BfStatus
make_files(BfLogicalFiles *l, BfArena *scratch, BfLogicalFile *name, double row_bytes, BfError *err)
{
	const int32_t n = l->sources != NULL ? (int32_t) bf_partitions_count(l->partitions) : 1;
	int32_t n_runs;
	const BfLedgerShare *runs = runs_of(l, &n_runs);
	Chain *chains;
	int32_t *next;

	BF_NEW_RAW(scratch, chains, n, err);
	BF_NEW_RAW(scratch, next, n_runs, err);
	BF_NEW_RAW(scratch, name->ranges.ranges,
			   n_runs < BF_ICE_RANGES_TEXT_MAX ? n_runs : BF_ICE_RANGES_TEXT_MAX, err);
	for (int32_t i = 0; i < n; i++)
		chains[i] = (Chain){n > 1 ? bf_partitions_key(l->partitions, i) : (BfView){0}, i, -1};
	for (int32_t i = n_runs - 1; i >= 0; i--)
	{
		next[i] = chains[runs[i].owner].first;
		chains[runs[i].owner].first = i;
	}
	if (n > 1)
		bf_sort(chains, (size_t) n, sizeof *chains, compare_chains);
	for (int32_t i = 0; i < n; i++)
		BF_TRY(add_partition(l, name, &chains[i], next, row_bytes, err));
	return BF_OK;
}

BfStatus
bf_logical_files_end_ledger(BfLogicalFiles *l, BfLogicalFile name, double row_bytes, BfError *err)
{
	BfArena *scratch;
	BfStatus status;

	BF_TRY_PTR(l->arena, scratch, bf_arena_new(bf_arena_host(l->arena), "logical files", BYTES_MAX),
			   err);
	status = make_files(l, scratch, &name, row_bytes, err);
	bf_arena_free(scratch);
	return status;
}

/* ---- metrics ---- */

/* Reads the rows of n files from `first` on, once, in the order of the ledger. */
static BfStatus
measure_group(BfLogicalFiles *l, BfArena *a, const BfLedgerBytes *from, int32_t first, int32_t n,
			  BfError *err)
{
	const BfSchema *schema = bf_ice_current_schema(l->table->metadata);
	const int64_t n_bounds = (int64_t) n * l->n_metrics;
	int32_t n_runs;
	const BfLedgerShare *runs = runs_of(l, &n_runs);
	BfLedgerShare *shares;
	int32_t n_shares = 0;
	BfBounds *bounds;
	int32_t *fields;

	BF_NEW_RAW(a, fields, l->n_metrics, err);
	BF_NEW_RAW(a, shares, n_runs, err);
	BF_NEW(a, bounds, n_bounds, err);
	for (int32_t i = 0; i < l->n_metrics; i++)
		fields[i] = l->metrics[i].field;
	for (int64_t i = 0; i < n_bounds; i++)
		bf_ice_metrics_begin(schema, &l->metrics[i % l->n_metrics], &bounds[i]);
	for (int32_t i = 0; i < n_runs; i++)
		if (runs[i].owner >= first && runs[i].owner - first < n)
			shares[n_shares++] = (BfLedgerShare){runs[i].range, runs[i].owner - first};
	BF_TRY(bf_exec_ledger_bounds(
		a, from->place, from->file, from->tail,
		&(BfLedgerColumns){.schema = schema, .fields = fields, .n_fields = l->n_metrics}, shares,
		n_shares, bounds, err));
	for (int32_t i = 0; i < n && l->metrics_bytes_left > 0; i++)
	{
		BfIceNewFile *f = &l->files[first + i];

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_ice_metrics_write(l->arena, l->metrics, &bounds[(int64_t) i * l->n_metrics],
									l->n_metrics, &f->metrics, err));
		l->metrics_bytes_left -= f->metrics.len;
	}
	return BF_OK;
}

/* An error that has nothing to do with the rows ends the commit. */
static bool
must_report(BfStatus status)
{
	return status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST;
}

BfStatus
bf_logical_files_measure(BfLogicalFiles *l, const BfLedgerBytes *from, bool *all_read,
						 BfError *passed_over, BfError *err)
{
	const int32_t most =
		l->n_metrics > 0 ? (int32_t) (GROUP_BYTES / (COLUMN_BYTES * (size_t) l->n_metrics)) + 1 : 0;
	bool good = most > 0;

	for (int32_t first = l->first_file; most > 0 && first < l->n_files && l->metrics_bytes_left > 0;
		 first += most)
	{
		const int32_t n = l->n_files - first < most ? l->n_files - first : most;
		BfStatus status;
		BfArena *a;

		BF_TRY_PTR(l->arena, a, bf_arena_new(bf_arena_host(l->arena), "file metrics", BYTES_MAX),
				   err);
		status = measure_group(l, a, from, first, n, err);
		bf_arena_free(a);
		if (status != BF_OK && must_report(status))
			return status;
		if (status == BF_OK)
			continue;
		for (int32_t i = first; i < first + n; i++)
			l->files[i].metrics.len = 0;
		*passed_over = *err;
		bf_error_clear(err);
		good = false;
	}
	/* Where there was no room for more metrics, the remaining rows were not looked at. */
	*all_read = good && l->metrics_bytes_left > 0;
	return BF_OK;
}
