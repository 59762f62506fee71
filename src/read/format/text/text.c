/*
 * read/format/text/text.c: see text.h. The reader is read/flat/flat.h.
 */
#include "read/format/text/text.h"

#include "read/format/file_set.h"
#include "base/minmax.h"
#include "io/stream.h"

/* A schema is guessed from many records of the first files, and from a few of the rest. JSON files
 * are read whole, because any object can have a new member. */
#define CLOSELY_READ_FILES 4
#define CLOSE_READ_BYTES ((int64_t) 4 << 20)
#define BRIEF_READ_BYTES ((int64_t) 32 << 10)
/* Files that are searched for decimal commas: if a value is in doubt, and if a later one may be. */
#define SURVEY_FILES 500
#define BRIEF_SURVEY_FILES 8
#define SURVEY_BYTES_MAX ((size_t) 2 << 30)

static int64_t
bytes_to_read(int32_t n_earlier)
{
	return n_earlier < CLOSELY_READ_FILES ? CLOSE_READ_BYTES : BRIEF_READ_BYTES;
}

static BfStatus
guess_schema(BfArena *a, BfFileRef ref, const BfFlatOptions *text, int32_t n_earlier,
			 BfFileSchema *out, BfError *err)
{
	BfSource *source;

	BF_TRY(bf_source_open_file(a, ref, NULL, &source, err));
	return bf_flat_guess(a, source, text, text->json ? INT64_MAX : bytes_to_read(n_earlier), out,
						 err);
}

static BfStatus
find_column(BfArena *a, const BfOpenFile *f, const BfFileColumn *c, BfField *out, bool *found,
			BfError *err)
{
	(void) a;
	(void) err;
	*out = f->access.set->declared.columns[c->declared].field;
	*found = bf_flat_has(f->own, c->declared);
	return BF_OK;
}

static BfStoreRange
first_read(const BfFooterCache *footers, BfFileRef ref)
{
	(void) footers;
	(void) ref;
	return (BfStoreRange){0, BF_STREAM_HEAD_BYTES};
}

/* The last column of that name, since a file may have one too. */
static void
mark_reason(const BfFlatOptions *options, BfFlatColumn *columns, int32_t n)
{
	while (options->bad_records != BF_BAD_ERROR && n-- > 0)
		if (columns[n].field.type.kind == BF_KIND_STRING &&
			strcmp(columns[n].field.name, BF_TEXT_REASON_COLUMN) == 0)
		{
			columns[n].is_reason = true;
			return;
		}
}

static BfStatus
open_head(BfArena *a, const BfFileAccess *access, BfFlatFile **out, BfError *err)
{
	BfFlatTable table = access->set->declared;
	BfFlatColumn *columns;
	BfSource *source;
	BfHiveKeys keys;

	BF_TRY(bf_hive_keys(a, &access->set->layout, access->ref.uri, &keys, err));
	BF_NEW(a, columns, table.n_columns, err);
	for (int32_t i = 0; i < table.n_columns; i++)
	{
		columns[i] = table.columns[i];
		columns[i].in_path =
			columns[i].occurrence == 1 && bf_hive_find(keys, columns[i].field.name) != NULL;
	}
	mark_reason(table.options, columns, table.n_columns);
	table.columns = columns;
	BF_TRY(bf_source_open_file(a, access->ref, access->io, &source, err));
	return bf_flat_open(a, source, table, out, err);
}

BfStatus
bf_text_survey(BfArena *a, BfFileSet *set, int32_t file, int32_t n_earlier, BfFileSchema *out,
			   BfError *err)
{
	BfFlatFile *f;

	BF_TRY(open_head(a, &(BfFileAccess){.ref = set->files[file], .set = set}, &f, err));
	return bf_flat_survey(f, bytes_to_read(n_earlier), out, err);
}

static BfStatus
open_file(BfArena *a, BfOpenFile *f, BfError *err)
{
	BfFlatFile *file;

	BF_TRY(open_head(a, &f->access, &file, err));
	f->own = file;
	f->needs_columns = bf_flat_needs_columns(file);
	return BF_OK;
}

static bool
has_declared(const BfOpenFile *f, int32_t column)
{
	return bf_flat_has(f->own, column);
}

static bool
is_by_position(const BfOpenFile *f, int32_t column)
{
	return bf_flat_is_by_position(f->own, column);
}

/* A file that cannot be read fails only the scans that need it. */
static bool
has_decimal_comma(BfFileSet *set, BfFileRef ref)
{
	BfArena *a = bf_arena_new(set->host, "head of a file", SURVEY_BYTES_MAX);
	BfError ignored = {0};
	BfFlatFile *file;
	bool counts = false;
	const bool has_comma =
		a != NULL &&
		bf_file_belongs_to_set(set->host, set->format, set->location, ref, &counts, &ignored) ==
			BF_OK &&
		counts && open_head(a, &(BfFileAccess){.ref = ref, .set = set}, &file, &ignored) == BF_OK &&
		bf_flat_has_comma(file);

	bf_arena_free(a);
	return has_comma;
}

/* Reads the heads of up to `most` files, which are spread over the set. */
static BfStatus
survey(BfFileSet *set, int32_t most, BfError *err)
{
	const int32_t n = BF_MIN(set->n_files, most);

	for (int32_t i = 0; i < n && n > 1 && set->n_surveyed < n; i++)
	{
		set->has_decimal_comma |=
			has_decimal_comma(set, set->files[(int64_t) i * (set->n_files - 1) / (n - 1)]);
		BF_TRY(bf_check_cancel(set->host, err));
	}
	set->n_surveyed = BF_MAX(set->n_surveyed, n);
	return BF_OK;
}

/* 1.234 is ambiguous if another file of the set has decimal commas. Where bad records are read
 * past, all columns are read. */
static BfStatus
settle_points(const BfOpenFile *f, const BfFileRead *r, BfError *err)
{
	const BfFlatTable *table = &f->access.set->declared;
	BfFlatPoint point = BF_POINT_SETTLED;

	for (int32_t i = 0; i < r->projection->schema->n_fields; i++)
		if (r->declared[i] >= 0)
			point = BF_MAX(point, bf_flat_point(f->own, r->declared[i]));
	for (int32_t i = 0; table->options->bad_records != BF_BAD_ERROR && i < table->n_columns; i++)
		point = BF_MAX(point, bf_flat_point(f->own, i));
	if (point == BF_POINT_SETTLED)
		return BF_OK;
	BF_TRY(
		survey(f->access.set, point == BF_POINT_GUESSED ? SURVEY_FILES : BRIEF_SURVEY_FILES, err));
	if (f->access.set->has_decimal_comma)
		bf_flat_doubt_point(f->own);
	return BF_OK;
}

static BfStatus
read_file(BfArena *a, const BfOpenFile *f, const BfFileRead *r, BfReader **out, BfError *err)
{
	(void) a;
	BF_TRY(settle_points(f, r, err));
	bf_flat_count_in(f->own, r->flat_counters);
	bf_flat_judge_by(f->own, r->judge);
	return bf_flat_reader(f->own, r->projection, r->declared, r->piece, out, err);
}

const BfFileFormat bf_format_csv = {
	.name = "CSV",
	.extensions = {".csv", ".tsv", ".psv", ".tab", ".txt"},
	.in_manifests = BF_ICE_FORMAT_OTHER,
	.is_text = true,
	.needs_common_columns = true,
	.splits = true,
	.schema = guess_schema,
	.column = find_column,
	.is_by_position = is_by_position,
	.has_declared = has_declared,
	.same_name = bf_flat_same_name,
	.wider_guess = bf_flat_wider,
	.add_obstacles = bf_flat_obstacles_add,
	.first_read = first_read,
	.open = open_file,
	.read = read_file,
};

const BfFileFormat bf_format_json = {
	.name = "JSON",
	.extensions = {".json", ".jsonl", ".ndjson"},
	.in_manifests = BF_ICE_FORMAT_OTHER,
	.is_text = true,
	.is_sparse = true,
	.splits = true,
	.schema = guess_schema,
	.column = find_column,
	.has_declared = has_declared,
	.same_name = bf_flat_same_name,
	.wider_guess = bf_flat_wider,
	.add_obstacles = bf_flat_obstacles_add,
	.first_read = first_read,
	.open = open_file,
	.read = read_file,
};
