/*
 * pg/scan/source/files/schema.c: the columns of a set of files.
 *
 * Every footer is read, because later files often have more columns. A column has the widest of its
 * types. If the types cannot be reconciled, the first one stays and the scan names the other file.
 *
 * Of CSV and JSON files the first records are read: many of the first files, and a few of the rest.
 * Nothing marks a CSV file as part of a table, so its files must be linked by common names.
 */
#include "pg/convert/out.h"
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "base/ascii.h"
#include "exec/read/parquet_reader.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/scan/source/location.h"

#define CLOSELY_READ_FILES 4
#define CLOSE_READ_BYTES ((int64) 4 << 20)
#define BRIEF_READ_BYTES ((int64) 32 << 10)
#define TOLD_COLUMNS_MAX 10

typedef struct Column
{
	BfField *field;
	int32 n_files; /* that have it, in themselves or in their path */
	int32 last_file;
	int32 first_without; /* the first file that lacks it; -1: none does */
} Column;

typedef struct Nameless
{
	int32 file;
	BfField all; /* its children are the columns */
} Nameless;

typedef struct Union
{
	MemoryContext cxt;
	const BfFlatOptions *flat; /* NULL: the files are Parquet */
	int32 n_files;			   /* that have columns */
	const List *paths;
	int32 first_file; /* that has columns */
	int32 *links;	  /* by file: an earlier one that common names lead to, or itself */
	List *nameless;	  /* Nameless *, of the CSV files without a header */
	bool told_of_titles;
	bool told_of_header;
	bool told_of_units;
	List *columns; /* Column *, of the files */
	List *keys;	   /* Column *, of the directories */
} Union;

static void
copy_field(const BfField *from, BfField *to)
{
	*to =
		(BfField){.name = pstrdup(from->name), .type = from->type, .n_children = from->n_children};
	to->children = bifang_fields_new(from->n_children);
	for (int32 i = 0; i < from->n_children; i++)
		copy_field(&from->children[i], &to->children[i]);
}

static Column *
find_exactly(List *columns, const char *name, int32 file)
{
	ListCell *lc;

	foreach (lc, columns)
	{
		Column *c = lfirst(lc);

		if (c->last_file != file && strcmp(c->field->name, name) == 0)
			return c;
	}
	return NULL;
}

static bool
has_name(const BfSchema *schema, const char *name)
{
	for (int32 i = 0; i < schema->n_fields; i++)
		if (strcmp(schema->fields[i].name, name) == 0)
			return true;
	return false;
}

/* Finds a column as the scan does, among those that file number `file` has not matched yet. `own`
 * has that file's columns, and is NULL for the key of a directory. */
static Column *
find_column(const Union *u, List *columns, const char *name, const BfSchema *own, int32 file)
{
	Column *exact = find_exactly(columns, name, file);
	ListCell *lc;

	foreach (lc, exact == NULL ? columns : NIL)
	{
		Column *c = lfirst(lc);

		if (c->last_file != file &&
			(u->flat != NULL && own != NULL ? bf_flat_same_name(u->flat, c->field->name, name)
											: bf_ascii_same(c->field->name, name)) &&
			(own == NULL || !has_name(own, c->field->name)))
			return c;
	}
	return exact;
}

/* Decimal digits before the point; -1: the type is no integer or decimal. */
static int32
whole_digits(BfType t)
{
	static const int32 digits[] = {
		[BF_KIND_INT8] = 3,	 [BF_KIND_INT16] = 5,  [BF_KIND_INT32] = 10,  [BF_KIND_INT64] = 19,
		[BF_KIND_UINT8] = 3, [BF_KIND_UINT16] = 5, [BF_KIND_UINT32] = 10, [BF_KIND_UINT64] = 20};

	if (t.kind == BF_KIND_DECIMAL)
		return Max(t.precision - t.scale, 0);
	return t.kind >= BF_KIND_INT8 && t.kind <= BF_KIND_UINT64 ? digits[t.kind] : -1;
}

static bool
can_read_as(BfType from, BfType as)
{
	Oid typid;
	int32 typmod;

	return bifang_type_default(&(BfField){.type = as}, &typid, &typmod) &&
		   bifang_out_can_read(&(BfField){.type = from}, typid, typmod);
}

/* A decimal without a precision stands for numeric of any size. */
static BfType
wider_exact(BfType a, BfType b)
{
	const BfType any = BF_TYPE(DECIMAL);
	int32 scale = Max(Max(a.scale, b.scale), 0);
	int32 digits = Max(whole_digits(a), whole_digits(b));

	if (bf_type_equal(a, any) || bf_type_equal(b, any))
		return any;
	if (a.kind == BF_KIND_DECIMAL || b.kind == BF_KIND_DECIMAL || digits > 19)
		return (BfType){.kind = BF_KIND_DECIMAL, .precision = digits + scale, .scale = scale};
	if (digits < 10)
		return a.kind == BF_KIND_UINT16 || b.kind == BF_KIND_UINT16 ? BF_TYPE(INT32)
																	: BF_TYPE(INT16);
	return digits > 10 || a.kind == BF_KIND_UINT32 || b.kind == BF_KIND_UINT32 ? BF_TYPE(INT64)
																			   : BF_TYPE(INT32);
}

/* A type whose column reads both; else the first. */
static BfType
wider_type(BfType a, BfType b)
{
	bool a_float = a.kind >= BF_KIND_FLOAT16 && a.kind <= BF_KIND_FLOAT64;
	bool b_float = b.kind >= BF_KIND_FLOAT16 && b.kind <= BF_KIND_FLOAT64;

	if (bf_type_equal(a, b))
		return a;
	if (whole_digits(a) >= 0 && whole_digits(b) >= 0)
		return wider_exact(a, b);
	if (a_float && b_float)
		return a.kind > b.kind ? a : b;
	if (a_float || b_float)
	{
		BfType both =
			can_read_as(a_float ? b : a, BF_TYPE(FLOAT64)) ? BF_TYPE(FLOAT64) : BF_TYPE(DECIMAL);

		return can_read_as(a, both) && can_read_as(b, both) ? both : a;
	}
	/* A timestamp with a zone can be read without one, but then it is another type's value. */
	if (a.kind == BF_KIND_TIMESTAMPTZ || a.kind == BF_KIND_TIMESTAMPTZ_NS)
		return b.kind == BF_KIND_STRING ? b : a;
	return !can_read_as(b, a) && can_read_as(a, b) ? b : a;
}

static void
widen(BfField *f, const BfField *other)
{
	if (f->type.kind == BF_KIND_NULL)
	{
		const char *name = f->name;

		copy_field(other, f);
		f->name = name;
	}
	else if (f->type.kind == BF_KIND_LIST && other->type.kind == BF_KIND_LIST)
		widen(f->children, other->children);
	else if (f->n_children == 0 && other->n_children == 0)
		f->type = wider_type(f->type, other->type);
}

/* The first of the files that are linked with this one. */
static int32
first_linked(const Union *u, int32 file)
{
	while (u->links[file] != file)
		file = u->links[file] = u->links[u->links[file]];
	return file;
}

static void
link_files(const Union *u, int32 a, int32 b)
{
	a = first_linked(u, a);
	b = first_linked(u, b);
	u->links[Max(a, b)] = Min(a, b);
}

static Column *
add_field(const Union *u, List **columns, const BfField *f, const BfSchema *own, int32 file)
{
	MemoryContext old = MemoryContextSwitchTo(u->cxt);
	Column *c = find_column(u, *columns, f->name, own, file);

	if (c != NULL && own != NULL)
		link_files(u, c->last_file, file);
	if (c == NULL)
	{
		c = palloc0(sizeof *c);
		c->field = bifang_fields_new(1);
		copy_field(f, c->field);
		c->first_without = file != u->first_file ? u->first_file : -1;
		*columns = lappend(*columns, c);
	}
	else if (u->flat != NULL)
		c->field->type = bf_flat_wider(c->field->type, f->type);
	else if (f->type.kind != BF_KIND_NULL)
		widen(c->field, f);
	c->n_files++;
	c->last_file = file;
	MemoryContextSwitchTo(old);
	return c;
}

static void
add_keys(Union *u, List *keys, int32 file)
{
	ListCell *lc;

	foreach (lc, keys)
	{
		const BifangHiveKey *key = lfirst(lc);
		BfType *type;

		if (!key->below || bifang_hive_find(keys, key->name) != key)
			continue;
		type = &add_field(u, &u->keys, &(BfField){.name = key->name}, NULL, file)->field->type;
		type->kind = bifang_hive_infer(type->kind, key);
	}
}

/* Each for the first file that has it. */
static void
tell_of_layout(Union *u, const char *uri, const BfFlatGuess *guess)
{
	if (guess->n_titles > 0 && !u->told_of_titles)
		ereport(NOTICE, (errmsg_plural("\"%s\": %d line above the header is skipped",
									   "\"%s\": %d lines above the header are skipped",
									   guess->n_titles, bifang_shown(uri), guess->n_titles)));
	u->told_of_titles |= guess->n_titles > 0;
	if (guess->lacks_header && !u->told_of_header)
		ereport(
			NOTICE,
			(errmsg("\"%s\": the first line is read as data", bifang_shown(uri)),
			 errhint("If it is a header, create the table with option \"header\" set to true.")));
	if (guess->doubts_header && !u->told_of_header)
		ereport(NOTICE,
				(errmsg("\"%s\": the first line is read as the header", bifang_shown(uri)),
				 errhint("If it is data, create the table with option \"header\" set to false.")));
	u->told_of_header |= guess->lacks_header || guess->doubts_header;
	if (guess->has_units && !u->told_of_units)
		ereport(NOTICE, (errmsg("\"%s\": the first row may hold units, but is read as data",
								bifang_shown(uri)),
						 errhint("If it does, remove the line and create the table again, so that "
								 "its columns become numbers.")));
	u->told_of_units |= guess->has_units;
}

static void
add_columns(Union *u, const BfSchema *schema, int32 file)
{
	ListCell *lc;

	if (u->columns == NIL)
		u->first_file = file;
	for (int32 i = 0; i < schema->n_fields; i++)
		(void) add_field(u, &u->columns, &schema->fields[i], schema, file);
	foreach (lc, u->columns)
	{
		Column *c = lfirst(lc);

		if (c->last_file != file && c->first_without < 0)
			c->first_without = file;
	}
}

/* The scan reads a file without a header by position, so it has the columns of those with one. */
static void
add_nameless(Union *u)
{
	const int32 n_named = list_length(u->columns);
	ListCell *lc;

	foreach (lc, u->nameless)
	{
		const Nameless *n = lfirst(lc);

		for (int32 i = 0; i < n_named && n->all.n_children == n_named; i++)
			n->all.children[i].name = ((Column *) list_nth(u->columns, i))->field->name;
		add_columns(u, &(BfSchema){.n_fields = n->all.n_children, .fields = n->all.children},
					n->file);
	}
}

static BfStatus
add_flat_file(Union *u, BfArena *a, BfFileRef ref, int32 number, BfError *err)
{
	BfFlatGuess guess;
	BfSource *source;

	BF_TRY(bf_source_open_file(a, ref, NULL, &source, err));
	if (bf_flat_guess(a, source, u->flat,
					  u->n_files < CLOSELY_READ_FILES ? CLOSE_READ_BYTES : BRIEF_READ_BYTES, &guess,
					  err) != BF_OK)
		/* As a damaged file, it keeps no other table from being imported. */
		return err->code = err->code == BF_ERR_VALUE ? BF_ERR_CORRUPT : err->code;
	tell_of_layout(u, ref.uri, &guess);
	u->n_files += guess.schema.n_fields > 0;
	if (guess.schema.n_fields == 0)
		u->links[number] = -1;
	else if (guess.lacks_header)
	{
		MemoryContext old = MemoryContextSwitchTo(u->cxt);
		Nameless *n = palloc(sizeof *n);

		n->file = number;
		copy_field(&(BfField){.name = "",
							  .children = guess.schema.fields,
							  .n_children = guess.schema.n_fields},
				   &n->all);
		u->nameless = lappend(u->nameless, n);
		MemoryContextSwitchTo(old);
	}
	else
		add_columns(u, &guess.schema, number);
	return BF_OK;
}

static BfStatus
add_parquet_file(Union *u, BfArena *a, BfFileRef ref, int32 number, BfError *err)
{
	BfParquetFile *file;

	BF_TRY(bf_exec_parquet_open(a, ref, NULL, &file, err));
	u->n_files++;
	add_columns(u, bf_parquet_schema(file), number);
	return BF_OK;
}

static BfStatus
add_file(Union *u, const BifangHiveLayout *layout, BfFileRef ref, int32 number, BfError *err)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "footer", BIFANG_ARENA_MAX_METADATA);

	u->links[number] = number;
	if ((u->flat != NULL ? add_flat_file : add_parquet_file)(u, a, ref, number, err) != BF_OK)
		return bf_error_object(err, ref.uri);
	add_keys(u, bifang_hive_keys(layout, ref.uri), number);
	return BF_OK;
}

static BfStatus
check_linked(const Union *u, BfError *err)
{
	for (int32 i = 0; i < list_length(u->paths); i++)
		if (u->links[i] >= 0 && first_linked(u, i) != first_linked(u, u->first_file))
		{
			bf_error(err, BF_ERR_CORRUPT, "the file has no column in common with \"%s\"",
					 bifang_base_name(list_nth(u->paths, u->first_file)));
			err->hint =
				"Choose the table's files by a pattern such as *.csv. Set option \"header\" "
				"to false if they have no header, or option \"missing_columns\" to "
				"'per_file' to combine them anyway.";
			return bf_error_object(err, list_nth(u->paths, i));
		}
	return BF_OK;
}

static void
tell_of_missing(const Union *u)
{
	StringInfoData detail;
	int n = 0;
	ListCell *lc;

	initStringInfo(&detail);
	foreach (lc, u->columns)
	{
		const Column *c = lfirst(lc);

		if (c->n_files < u->n_files && n++ < TOLD_COLUMNS_MAX)
			appendStringInfo(
				&detail, "%sColumn \"%s\" is missing in %d of %d files, such as \"%s\".",
				n > 1 ? "\n" : "", bifang_shown(c->field->name), u->n_files - c->n_files,
				u->n_files, bifang_shown(list_nth(u->paths, c->first_without)));
	}
	if (n > 0)
		ereport(NOTICE,
				(errmsg_plural("%d column is not in all files, and is NULL in the others",
							   "%d columns are not in all files, and are NULL in the others", n, n),
				 errdetail_internal("%s", detail.data)));
}

/* A key that the files also have as a column keeps the column's place and type. */
static List *
all_columns(const Union *u)
{
	List *all = list_copy(u->columns);
	ListCell *lc;

	foreach (lc, u->keys)
	{
		Column *key = lfirst(lc);
		Column *same = find_column(u, u->columns, key->field->name, NULL, -1);

		if (same == NULL)
			all = lappend(all, key);
		else
			same->n_files = Max(same->n_files, key->n_files);
	}
	return all;
}

const BfSchema *
bifang_files_schema(BifangListing *listing, const BifangOptions *o, const BifangHiveLayout *layout,
					List *paths, bool *uneven, BfError *err)
{
	const BfFlatOptions flat = bifang_format_takes(o->format, BIFANG_OPTIONS_TEXT)
								   ? bifang_flat_options(o)
								   : (BfFlatOptions){0};
	Union u = {.cxt = CurrentMemoryContext,
			   .flat = bifang_format_takes(o->format, BIFANG_OPTIONS_TEXT) ? &flat : NULL,
			   .paths = paths,
			   .links = palloc((Size) list_length(paths) * sizeof(int32))};
	MemoryContext cxt = AllocSetContextCreate(u.cxt, "bifang footer", ALLOCSET_DEFAULT_SIZES);
	BfSchema *schema = palloc0(sizeof *schema);
	BfStatus status = BF_OK;
	List *all;
	ListCell *lc;

	MemoryContextSwitchTo(cxt);
	for (int32 i = 0; status == BF_OK && i < list_length(paths); i++)
	{
		CHECK_FOR_INTERRUPTS();
		status = add_file(&u, layout, bifang_listing_file(listing, list_nth(paths, i)), i, err);
		MemoryContextReset(cxt);
	}
	MemoryContextSwitchTo(u.cxt);
	MemoryContextDelete(cxt);
	if (status != BF_OK)
		return NULL;
	add_nameless(&u);
	if (bifang_format_takes(o->format, BIFANG_OPTIONS_DELIMITED) && !flat.allows_narrow &&
		check_linked(&u, err) != BF_OK)
		return NULL;
	all = all_columns(&u);
	if (bifang_format_takes(o->format, BIFANG_OPTIONS_DELIMITED))
		tell_of_missing(&u);
	schema->fields = bifang_fields_new(list_length(all));
	*uneven = false;
	foreach (lc, all)
	{
		const Column *c = lfirst(lc);

		schema->fields[schema->n_fields++] = *c->field;
		*uneven |= c->n_files < u.n_files && !flat.json;
	}
	return schema;
}
