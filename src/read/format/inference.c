/*
 * read/format/inference.c: see inference.h.
 */
#include "read/format/inference.h"

#include "base/minmax.h"
#include "read/format/text/text.h"

#define SCRATCH_BYTES_MAX ((size_t) 2 << 30)
#define REPORTED_COLUMNS_MAX 10
/* Declared columns need no file, so a large folder must not slow their creation down. */
#define SURVEYED_FILES_MAX 32

static void
add_line(BfNotices *n, const char **lines, const char *line)
{
	if (line != NULL && *lines != NULL)
		line = bf_arena_printf(n->arena, "%s\n%s", *lines, line);
	n->has_failed |= line == NULL;
	*lines = line;
}

static BfStatus
check_notices(const BfInference *out, BfError *err)
{
	if (out->notices.has_failed)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	return BF_OK;
}

/* ---- columns that some files lack ---- */

static void
tell_of_missing(const BfFileSet *set, const BfUnionResult *all, BfNotices *out)
{
	const char *detail = NULL;
	int32_t n = 0;

	for (int32_t i = 0; i < all->n_file_columns; i++)
	{
		const BfColumnPresence *in = &all->presence[i];

		if (in->n_files < all->n_files && n++ < REPORTED_COLUMNS_MAX)
			add_line(out, &detail,
					 bf_arena_printf(out->arena,
									 "Column \"%s\" is missing in %d of %d files, such as \"%s\".",
									 all->schema.fields[i].name, all->n_files - in->n_files,
									 all->n_files, set->files[in->first_without].uri));
	}
	if (detail == NULL)
		return;
	bf_notice(out, "%d %s not in all files, and %s NULL in the others", n,
			  n == 1 ? "column is" : "columns are", n == 1 ? "is" : "are");
	bf_notice_detail(out, "%s", detail);
}

/* ---- columns that have become text ---- */

static const char *
why_text(BfArena *a, const BfFileSet *set, const char *name, const BfColumnPresence *in)
{
	const char *advice = bf_text_advice(a, &in->obstacles);

	if (advice == NULL)
		return NULL;
	if (in->obstacles.first[0] == '\0')
		return bf_arena_printf(a, "Column \"%s\" has another type in each file.", name);
	return bf_arena_printf(a, "Column \"%s\" has the value%s in \"%s\". %s", name,
						   in->obstacles.first, set->files[in->first_obstacle].uri, advice);
}

static void
tell_of_texts(const BfFileSet *set, const BfUnionResult *all, const char *table, BfNotices *out)
{
	const char *detail = NULL;
	int32_t n = 0;

	for (int32_t i = 0; i < all->n_file_columns; i++)
	{
		const BfField *f = &all->schema.fields[i];
		const BfFlatObstacles *o = &all->presence[i].obstacles;

		if (f->type.kind == BF_KIND_STRING && o->n_values > 0 && o->n_values >= o->n_words &&
			n++ < REPORTED_COLUMNS_MAX)
			add_line(out, &detail, why_text(out->arena, set, f->name, &all->presence[i]));
	}
	if (detail == NULL)
		return;
	bf_notice(out, "%d %s of table \"%s\" mostly %s numbers or dates, but %s text", n,
			  n == 1 ? "column" : "columns", table, n == 1 ? "has" : "have", n == 1 ? "is" : "are");
	bf_notice_detail(out, "%s", detail);
	bf_notice_hint(out, "To change that, create the table again. ALTER of its options changes no "
						"column's type.");
}

static bool
has_no_value(const BfField *f, const BfFlatObstacles *o)
{
	return f->type.kind == BF_KIND_NULL ||
		   (f->type.kind == BF_KIND_STRING && o->n_values == 0 && o->n_words == 0);
}

static void
tell_of_empty(const BfUnionResult *all, const char *table, BfNotices *out)
{
	const char *detail = NULL;
	int32_t n = 0;

	for (const BfField *f = all->schema.fields; f < all->schema.fields + all->n_file_columns; f++)
		if (has_no_value(f, &all->presence[f - all->schema.fields].obstacles) &&
			n++ < REPORTED_COLUMNS_MAX)
			add_line(
				out, &detail,
				bf_arena_printf(
					out->arena,
					"Column \"%s\" is empty in the first rows, or has only words such as null.",
					f->name));
	if (detail == NULL)
		return;
	bf_notice(out, "%d %s of table \"%s\" %s no value yet, and %s text", n,
			  n == 1 ? "column" : "columns", table, n == 1 ? "has" : "have", n == 1 ? "is" : "are");
	bf_notice_detail(out, "%s", detail);
	bf_notice_hint(out,
				   "If later rows have numbers or dates there, change the type with ALTER FOREIGN "
				   "TABLE. Option \"null_words\" lists the words that stand for NULL.");
}

/* ---- the spellings of columns ---- */

/* Leaves out the readings that an option has settled. */
static uint32_t
open_readings(uint32_t readings, const BfFlatOptions *o, BfFlatSpelling given)
{
	if (o->decimal_separator != 0 || given.decimal_separator != 0)
		readings &= ~(uint32_t) BF_READS_OF_NUMBERS;
	if (o->date_order != BF_DATES_UNORDERED || given.date_order != BF_DATES_UNORDERED ||
		o->date_format != NULL)
		readings &= BF_READS_OF_NUMBERS;
	return readings;
}

static BfStatus
spellings_of_inferred(const BfUnionResult *all, BfLayoutChoice *c, BfError *err)
{
	c->spellings.n = all->n_file_columns;
	BF_NEW(c->arena, c->spellings.columns, c->spellings.n, err);
	for (int32_t i = 0; i < c->spellings.n; i++)
	{
		const BfField *f = &all->schema.fields[i];

		c->spellings.columns[i].name = f->name;
		if (f->type.kind != BF_KIND_STRING)
			c->spellings.columns[i].readings =
				open_readings(all->presence[i].readings, c->options, (BfFlatSpelling){0});
	}
	return BF_OK;
}

/* ---- a table without columns ---- */

static BfStatus
add_file(BfSchemaUnion *u, const BfFileSet *set, int32_t file, BfLayoutChoice *choice, BfError *err)
{
	BfArena *scratch = bf_arena_new(set->host, "head of a file", SCRATCH_BYTES_MAX);
	BfFileSchema own;
	BfStatus status;

	if (scratch == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = bf_schema_union_add(u, scratch, &own, err);
	if (status == BF_OK && set->format->is_text)
		status = bf_layout_choice_add(choice, set->files[file].uri, &own, err);
	bf_arena_free(scratch);
	return status != BF_OK ? status : bf_check_cancel(set->host, err);
}

static BfStatus
add_reason_column(BfArena *a, BfSchema *schema, BfError *err)
{
	BfField *fields;

	BF_NEW(a, fields, schema->n_fields + 1, err);
	memcpy(fields, schema->fields, (size_t) schema->n_fields * sizeof *fields);
	fields[schema->n_fields++] = (BfField){.name = BF_TEXT_REASON_COLUMN, .type = BF_TYPE(STRING)};
	schema->fields = fields;
	return BF_OK;
}

static BfStatus
infer_table(BfArena *a, const BfFileSet *set, BfTypeReads reads, const char *table,
			BfInference *out, BfError *err)
{
	BfLayoutChoice choice = {.arena = a, .options = set->declared.options};
	BfUnionResult all;
	BfSchemaUnion *u;

	BF_TRY(bf_schema_union_new(a, set, reads, &u, err));
	for (int32_t i = 0; i < set->n_files; i++)
		BF_TRY(add_file(u, set, i, &choice, err));
	BF_TRY(bf_schema_union_finish(u, &all, err));
	*out = (BfInference){.schema = all.schema, .is_uneven = all.is_uneven, .notices.arena = a};
	if (!set->format->is_text || all.schema.n_fields == 0)
	{
		tell_of_missing(set, &all, &out->notices);
		return check_notices(out, err);
	}
	BF_TRY(spellings_of_inferred(&all, &choice, err));
	out->spellings = choice.spellings;
	BF_TRY(bf_layout_choice_finish(&choice, table, &out->options, &out->notices, err));
	tell_of_missing(set, &all, &out->notices);
	tell_of_texts(set, &all, table, &out->notices);
	tell_of_empty(&all, table, &out->notices);
	if (choice.options->bad_records == BF_BAD_NULL)
		BF_TRY(add_reason_column(a, &out->schema, err));
	return check_notices(out, err);
}

/* ---- declared columns ---- */

typedef struct Survey
{
	BfFileSet *set;
	BfLayoutChoice choice;
	int32_t n_files;
	bool *has_column; /* in a JSON object, or in a path */
	bool has_objects;
} Survey;

static BfStatus
survey_file(BfArena *scratch, Survey *s, int32_t file, BfError *err)
{
	const BfFlatTable *table = &s->set->declared;
	const BfFileRef ref = s->set->files[file];
	BfFileSchema own;
	BfHiveKeys keys;

	BF_TRY(bf_text_survey(scratch, s->set, file, s->n_files++, &own, err));
	BF_TRY(bf_hive_keys(scratch, &s->set->layout, ref.uri, &keys, err));
	for (int32_t i = 0; i < table->n_columns; i++)
	{
		s->has_objects |= own.has_column[i];
		s->has_column[i] |=
			own.has_column[i] || bf_hive_find(keys, table->columns[i].field.name) != NULL;
		s->choice.spellings.columns[i].readings |=
			open_readings(own.readings[i], table->options, table->columns[i].given);
	}
	return bf_layout_choice_add(&s->choice, ref.uri, &own, err);
}

static void
tell_of_members(const Survey *s, BfNotices *out)
{
	const BfFlatTable *table = &s->set->declared;

	for (int32_t i = 0; s->has_objects && i < table->n_columns; i++)
	{
		const char *name = table->columns[i].field.name;

		if (!s->has_column[i] && strcmp(name, BF_TEXT_REASON_COLUMN) != 0)
		{
			bf_notice(out, "none of the first objects has a member for column \"%s\"", name);
			bf_notice_hint(out, "Check the column's name, or set its option \"member\".");
		}
	}
}

static BfStatus
infer_layout(BfArena *a, BfFileSet *set, const char *table, BfInference *out, BfError *err)
{
	const int32_t n = BF_MIN(set->n_files, SURVEYED_FILES_MAX);
	Survey s = {set, {.arena = a, .options = set->declared.options}, 0, NULL, false};

	BF_NEW(a, s.has_column, set->declared.n_columns, err);
	BF_TRY(bf_spellings_of_declared(a, &set->declared, &s.choice.spellings, err));
	for (int32_t i = 0; i < n; i++)
	{
		BfArena *scratch = bf_arena_new(set->host, "head of a file", SCRATCH_BYTES_MAX);
		BfStatus status;

		if (scratch == NULL)
			BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
		status = survey_file(scratch, &s,
							 (int32_t) ((int64_t) i * (set->n_files - 1) / BF_MAX(n - 1, 1)), err);
		bf_arena_free(scratch);
		BF_TRY(status);
	}
	*out = (BfInference){.spellings = s.choice.spellings, .notices.arena = a};
	BF_TRY(bf_layout_choice_finish(&s.choice, table, &out->options, &out->notices, err));
	tell_of_members(&s, &out->notices);
	return check_notices(out, err);
}

BfStatus
bf_infer(BfArena *a, BfFileSet *set, BfTypeReads reads, const char *table, BfInference *out,
		 BfError *err)
{
	return set->declared.n_columns > 0 ? infer_layout(a, set, table, out, err)
									   : infer_table(a, set, reads, table, out, err);
}
