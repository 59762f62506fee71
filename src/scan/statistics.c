/*
 * scan/statistics.c: see statistics.h.
 */
#include "scan/statistics.h"

#include <string.h>

#include "base/ascii.h"
#include "read/format/formats.h"

#include "base/map.h"
#include "base/minmax.h"
#include "iceberg/plan/known.h"
#include "iceberg/table/columns.h"

/* Of a larger table, a sample of so many files is used, and so many row groups of all columns. */
#define FILES_MAX 512
#define PARTS_MAX 8192

/* Begins the column's summary, unless it is begun or the field is nested. */
static BfStatus
begin_column(BfArena *a, BfStatisticsColumn *c, const BfField *from, BfError *err)
{
	BfField *field;

	if (c->field != NULL || from->n_children > 0)
		return BF_OK;
	BF_NEW(a, field, 1, err);
	BF_NEW_RAW(a, c->summary, 1, err);
	*field = (BfField){.id = from->id, .type = from->type};
	BF_TRY_PTR(a, field->name, bf_arena_strdup(a, from->name), err);
	bf_summary_begin(c->summary, a, from->type);
	c->field = field;
	return BF_OK;
}

static bool
peek(const BfStatisticsFiles *from, const char *path, int64_t size, BfOpenFile *out)
{
	return bf_file_peek(from->footers, (BfFileRef){.store = from->store, .uri = path, .size = size},
						out);
}

/* How much the cached footers know of a table. */
typedef struct Knowledge
{
	uint64_t hash;	 /* of the files, and of which ones are cached */
	int64_t groups;	 /* a file that is not cached counts as one */
	int64_t learned; /* column chunks to whose statistics a reader has added */
} Knowledge;

static void
note_file(Knowledge *known, const BfStatisticsFiles *from, const char *path, int64_t size)
{
	BfOpenFile file;
	const bool is_cached = peek(from, path, size, &file);

	known->hash = bf_hash(known->hash, &is_cached, sizeof is_cached);
	known->groups += is_cached ? file.n_groups : 1;
	known->learned += is_cached ? file.format->row_groups->statistics_version(&file) : 0;
}

/*
 * What readers add counts in steps of a sixteenth of a column. Otherwise each look-up in a large
 * table would have the next plan summarize all row groups again.
 */
static uint64_t
version_of(const Knowledge *known)
{
	const int64_t steps = known->learned * 16 / BF_MAX(known->groups, 1);

	return bf_hash(known->hash, &steps, sizeof steps);
}

/* ---- plain files ---- */

static int64_t
files_step(const BfScanPins *pins)
{
	return BF_MAX(pins->n_sources - 1, 0) / FILES_MAX + 1;
}

uint64_t
bf_statistics_files_version(const BfStatisticsFiles *from)
{
	const BfScanPins *pins = from->pins;
	Knowledge known = {.hash = (uint64_t) pins->n_sources};

	for (int64_t i = 0; i < pins->n_sources; i += files_step(pins))
	{
		const BfScanSource *s = &pins->sources[i];

		known.hash = bf_hash(known.hash, &s->bytes, sizeof s->bytes);
		known.hash = bf_hash(known.hash, s->path, strlen(s->path));
		note_file(&known, from, s->path, s->bytes);
	}
	return version_of(&known);
}

/* Finds the column as a scan does. A later column of a repeated name gets no statistics. */
static BfStatus
add_column(BfArena *a, BfStatisticsColumn *c, const BfOpenFile *file, int32_t step, BfError *err)
{
	const BfSchema *schema = file->schema;
	const int32_t field =
		c->occurrence == 1 ? bf_fields_find(schema->fields, schema->n_fields, c->name) : -1;

	if (field < 0)
		return BF_OK;
	BF_TRY(begin_column(a, c, &schema->fields[field], err));
	if (c->field == NULL || !bf_type_equal(c->field->type, schema->fields[field].type))
		return BF_OK;
	return bf_summary_add_file(c->summary, file, field, step, err);
}

BfStatus
bf_statistics_of_files(const BfStatisticsFiles *from, BfStatistics *k, BfError *err)
{
	const BfScanPins *pins = from->pins;
	int64_t groups = 0;
	BfOpenFile file;
	int32_t step;

	for (int64_t i = 0; i < pins->n_sources; i += files_step(pins))
		if (peek(from, pins->sources[i].path, pins->sources[i].bytes, &file))
			groups += file.n_groups;
	step = (int32_t) (groups * k->n / PARTS_MAX + 1);
	for (int64_t i = 0; i < pins->n_sources; i += files_step(pins))
		if (peek(from, pins->sources[i].path, pins->sources[i].bytes, &file))
			for (int c = 0; c < k->n; c++)
				BF_TRY(add_column(k->arena, &k->columns[c], &file, step, err));
	return BF_OK;
}

/* ---- lake tables ---- */

typedef struct Adding
{
	const BfStatisticsLake *from;
	BfStatisticsColumn **columns; /* those that the table has */
	int n;
	int32_t step; /* of row groups */
	Knowledge known;
} Adding;

/* Calls `visit` for the files that cached manifests name, with their statistics of the fields. */
static BfStatus
each_file(Adding *a, const int32_t *fields, int n, BfIceKnownVisit visit, BfError *err)
{
	const BfStatisticsLake *from = a->from;

	if (from->point->main == NULL)
		return BF_OK;
	return bf_ice_known_files(from->scratch, from->table, from->point->main, from->schema,
							  from->manifests, fields, n, FILES_MAX, visit, a, err);
}

static BfStatus
count_file(void *arg, const BfIceKnownFile *f, BfError *err)
{
	Adding *a = arg;

	(void) err;
	note_file(&a->known, &a->from->files, f->path, f->size);
	return BF_OK;
}

BfStatus
bf_statistics_lake_version(const BfStatisticsLake *from, uint64_t *out, BfError *err)
{
	const BfScanPins *pins = from->files.pins;
	Adding a = {.from = from};

	a.known.hash =
		bf_hash((uint64_t) pins->snapshot_id, pins->metadata_path, strlen(pins->metadata_path));
	BF_TRY(each_file(&a, NULL, 0, count_file, err));
	*out = version_of(&a.known);
	return BF_OK;
}

static BfStatus
add_file(void *arg, const BfIceKnownFile *f, BfError *err)
{
	const Adding *a = arg;
	BfOpenFile file;
	const bool is_cached = peek(&a->from->files, f->path, f->size, &file);

	for (int i = 0; i < a->n; i++)
	{
		const BfStatisticsColumn *c = a->columns[i];
		const int32_t field = is_cached ? bf_schema_find_id(file.schema, c->field->id) : -1;
		const BfColumnPart part = {.stats = f->stats[i], .distinct = -1, .bytes = -1};

		if (field >= 0 && bf_type_equal(file.schema->fields[field].type, c->field->type))
			BF_TRY(bf_summary_add_file(c->summary, &file, field, a->step, err));
		else
			BF_TRY(bf_summary_add(c->summary, &part, err));
	}
	return BF_OK;
}

BfStatus
bf_statistics_of_lake(const BfStatisticsLake *from, BfStatistics *k, BfError *err)
{
	const BfIceSnapshot *main = from->point->main;
	Adding a = {.from = from};
	int32_t *fields;

	BF_NEW(from->scratch, fields, k->n, err);
	BF_NEW(from->scratch, a.columns, k->n, err);
	for (int i = 0; i < k->n; i++)
	{
		BfStatisticsColumn *c = &k->columns[i];
		const int32_t field =
			bf_ice_column_find(from->table, from->point, from->schema, c->field_id, c->name);

		if (field < 0 || main == NULL)
			continue;
		BF_TRY(begin_column(k->arena, c, &from->schema->fields[field], err));
		if (c->field == NULL)
			continue;
		if (!bf_ice_known_distinct(from->table->metadata, main, c->field->id, &c->distinct,
								   &c->distinct_rows))
			c->distinct = -1;
		fields[a.n] = field;
		a.columns[a.n++] = c;
	}
	BF_TRY(each_file(&a, NULL, 0, count_file, err));
	a.step = (int32_t) (a.known.groups * a.n / PARTS_MAX + 1);
	return each_file(&a, fields, a.n, add_file, err);
}

/* Where the plan left files out: what the snapshot's summary says. */
double
bf_scan_table_rows(const BfScanTotals *t, const BfIcePlanCounters *c, const BfIceSnapshot *main)
{
	const char *total;
	int64_t rows = -1;
	double left;

	if (c->files_by_partition + c->files_by_bounds + c->manifests_skipped == 0)
		return (double) t->rows;
	total = main == NULL ? NULL : bf_ice_summary(main, "total-records");
	if (total != NULL && bf_ascii_number(total, strlen(total), INT64_MAX, &rows) > 0 && rows > 0)
		return BF_MAX((double) t->rows, (double) rows + (double) t->live_rows);
	left = (double) (c->files - c->files_by_partition - c->files_by_bounds);
	BF_ASSERT(left >= 0);
	return (double) t->rows * (double) c->files / BF_MAX(left, 1.0);
}
