/*
 * pg/scan/source/files/effects.c: the options that would have no effect on a column of CSV or JSON
 * files.
 *
 * The reader's own description of the column says which spellings it looks at. Only the files can
 * say whether it looks for the column's name.
 */
#include "pg/scan/source/files/internal.h"

#include "options/files.h"
#include "pg/catalog/store/access.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/tree.h"
#include "pg/scan/source/values.h"
#include "pg/server/attempt.h"
#include "pg/server/columns.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define SURVEYED_FILES_MAX 32

/* ---- types ---- */

static bool
has_content(const BfFlatLiteral *literal, BfFlatContent content)
{
	for (int32 i = 0; i < literal->n_parts; i++)
		if (has_content(&literal->parts[i], content))
			return true;
	return literal->content == content;
}

static bool
has_date(const BfField *f)
{
	return f->type.kind == BF_KIND_DATE || f->type.kind == BF_KIND_TIMESTAMP ||
		   f->type.kind == BF_KIND_TIMESTAMPTZ;
}

static void
check_spellings(const BifangOptions *o, Form_pg_attribute att, const BifangColumnOptions *co)
{
	BfFlatColumn c = {.field.name = NameStr(att->attname)};

	bifang_flat_describe(&c, o, att);
	bf_options_flat_column(co, &c);
	bifang_values_check_column(co, &c.field, att);
	if (c.given.date_order != BF_DATES_UNORDERED && !bifang_values_has_leaf(&c.field, has_date) &&
		!has_content(&c.literal, BF_FLAT_DATES))
		bifang_values_refuse_option("date_order", att, "dates and timestamps");
	if (c.given.decimal_separator != 0 && !bf_value_wants_number(&c.field) &&
		!has_content(&c.literal, BF_FLAT_MONEY))
		bifang_values_refuse_option("decimal_separator", att, "single numbers and money");
}

/* ---- names ---- */

typedef struct Survey
{
	Oid relid;
	List *columns; /* the attributes that no file so far has given by name */
	bool has_rows;
} Survey;

static void
survey_file(BfArena *a, Survey *s, BifangFilesWork *work, BfFileRef ref)
{
	const BfArenaMark mark = bf_arena_mark(a);
	const BfFileAccess access = {.ref = ref, .set = &work->set};
	BfOpenFile *file = BIFANG_RESULT(BfOpenFile *, bf_file_open, a, work->set.format, access);
	List *left = NIL;

	bifang_foreach (FormData_pg_attribute, att, s->columns)
		if (!file->needs_columns || file->format->is_by_position(file, work->declared[att->attnum]))
			left = lappend(left, att);
	s->columns = left;
	s->has_rows |= file->needs_columns;
	bf_arena_rewind(a, mark);
}

static void
survey_files(void *arg)
{
	Survey *s = arg;
	BfArena *a = bifang_arena(CurrentMemoryContext, "heads of files", BIFANG_ARENA_MAX_METADATA);
	BifangListing *listing;
	BifangFilesWork work;
	BifangOptions o;
	List *paths;
	int n;

	bifang_options_get(s->relid, &o);
	listing = bifang_listing(bifang_store_of(&o));
	paths = bifang_require_files(listing, o.format->file_format, o.location,
								 bifang_files_of(listing, &o));
	work = (BifangFilesWork){.set = {bifang_host(), o.format->file_format, o.location,
									 bifang_hive_layout(&o, linitial(paths))}};
	bifang_flat_declare(&work, &o);
	n = Min(list_length(paths), SURVEYED_FILES_MAX);
	for (int i = 0; i < n && s->columns != NIL; i++)
	{
		const int at = (int) ((int64) i * (list_length(paths) - 1) / Max(n - 1, 1));

		survey_file(a, s, &work, bifang_listing_file(listing, list_nth(paths, at)));
	}
	bifang_arena_free(a);
}

/* Columns may come before their files, and a query reports what is wrong with those. */
static void
check_names(Oid relid, List *columns)
{
	Survey s = {relid, columns, false};
	BifangColumnOptions co;
	Form_pg_attribute att;

	if (columns == NIL || bifang_attempt(survey_files, &s) != NULL || !s.has_rows ||
		s.columns == NIL)
		return;
	att = linitial(s.columns);
	bifang_column_options_get(relid, att->attnum, &co);
	ereport(ERROR,
			(errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
			 errmsg("option \"%s\" has no effect on column \"%s\"",
					co.column_name != NULL ? "column_name" : "occurrence", NameStr(att->attname)),
			 errdetail("No header has the table's names, so the files are read by position."),
			 errhint("Drop the option, and declare the columns in the order of the fields. If the "
					 "files have a header, check the names and option \"header\".")));
}

void
bifang_files_check_columns(const BifangOptions *o, List *columns)
{
	List *named = NIL;

	bifang_foreach (FormData_pg_attribute, att, columns)
	{
		BifangColumnOptions co;

		bifang_column_options_get(o->relid, att->attnum, &co);
		check_spellings(o, att, &co);
		if ((co.column_name != NULL || co.occurrence > 1) && co.meta == BF_FACT_NONE &&
			!bifang_is_virtual(att->attgenerated))
			named = lappend(named, att);
	}
	if (bifang_format_takes(o->format, BF_OPTIONS_DELIMITED))
		check_names(o->relid, named);
}
