/*
 * pg/scan/source/files/columns.c: where the columns of a table are in one Parquet file.
 *
 * Columns are found by name: exactly, else without regard to case when only one matches; of several
 * of one name the first, or the one that the option occurrence says. They come in the file's own
 * types, which may differ from file to file; the scan converts from those.
 *
 * A directory's key and a missing column become fields that the file lacks. The reader fills them
 * with their initial default.
 */
#include "pg/scan/source/files/internal.h"

#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"

/* Nested fields too: in files of tables their ids would be looked for, and some files have none. */
static BfStatus
without_ids(BfArena *a, BfField *f, BfError *err)
{
	BfField *children;

	f->id = 0;
	if (f->n_children == 0)
		return BF_OK;
	BF_NEW(a, children, f->n_children, err);
	memcpy(children, f->children, (size_t) f->n_children * sizeof *children);
	f->children = children;
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(without_ids(a, &children[i], err));
	return BF_OK;
}

/* -1: there are not as many of exactly that name. */
static int32_t
find_occurrence(const BfSchema *s, const char *name, int32_t occurrence)
{
	for (int32_t i = 0; i < s->n_fields; i++)
		if (strcmp(s->fields[i].name, name) == 0 && --occurrence == 0)
			return i;
	return -1;
}

/* One that its name doesn't find: by its id, or by its place where the file has no ids at all. */
static BfStatus
by_place(BfArena *a, BfParquetFile *file, int32_t column, BfField *f, BfError *err)
{
	if (bf_parquet_has_field_ids(file))
		return BF_OK;
	BF_TRY(without_ids(a, f, err));
	f->id = column + 1;
	return BF_OK;
}

const BifangHiveKey *
bifang_files_key_for(List *keys, const BifangFileColumn *c, bool in_file)
{
	const BifangHiveKey *key = c->occurrence == 1 ? bifang_hive_find(keys, c->name) : NULL;

	return key != NULL && (!in_file || (key->wins && !key->may_be_null)) ? key : NULL;
}

BfField
bifang_files_key_field(BfArena *a, const char *path, const BifangFileColumn *c,
					   const BifangHiveKey *key)
{
	/* The name must not find a column of the file. */
	BfField f = {.name = psprintf("%s/", key->directory)};

	if (!bifang_hive_value(a, key, c->typid, c->typmod, &f.initial_default))
		ereport(
			ERROR,
			(errcode(ERRCODE_INVALID_TEXT_REPRESENTATION),
			 errmsg("\"%s\": directory \"%s\" has no valid value for type %s", bifang_shown(path),
					bifang_shown(key->directory), bifang_pg_type_text(c->typid, c->typmod)),
			 errhint("Declare column \"%s\" as text, or set option \"hive_partitioning\" to "
					 "false to ignore the names of directories.",
					 bifang_shown(c->name))));
	f.type = f.initial_default.type;
	f.has_default = !f.initial_default.is_null;
	return f;
}

void
bifang_files_check_missing(const BifangOptions *o, const char *path, const BifangFileColumn *c)
{
	if (o->missing_columns == BIFANG_MISSING_ERROR)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_FILE),
				 c->occurrence == 1
					 ? errmsg("\"%s\": the file has no column \"%s\"", bifang_shown(path),
							  bifang_shown(c->name))
					 : errmsg("\"%s\": the file has no %d columns \"%s\"", bifang_shown(path),
							  c->occurrence, bifang_shown(c->name)),
				 errhint("Set option \"missing_columns\" to '%s' to read NULL from "
						 "files that lack a column.",
						 bifang_format_takes(o->format, BIFANG_OPTIONS_DELIMITED) ? "per_file"
																				  : "null")));
}

static BfField
missing_field(const BifangOptions *o, const char *path, const BifangFileColumn *c)
{
	bifang_files_check_missing(o, path, c);
	/* With its own name, a column that matches several columns of the file stays an error. */
	return (BfField){.name = c->occurrence == 1 ? c->name : psprintf("%s/", c->name),
					 .type = BF_TYPE(NULL)};
}

static BfStatus
new_schema(BfArena *a, int32 n, BfSchema **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	BF_NEW(a, (*out)->fields, n, err);
	(*out)->n_fields = n;
	return BF_OK;
}

BfSchema *
bifang_files_columns(BfArena *a, const BifangOptions *o, const BifangHiveLayout *layout,
					 const char *path, BfParquetFile *file, const BifangFileColumn *columns,
					 int32 n)
{
	const BfSchema *from = bf_parquet_schema(file);
	List *keys = bifang_hive_keys(layout, path);
	BfSchema *schema;
	BfError err = {0};

	BIFANG_CHECK(new_schema(a, n, &schema, &err), &err);
	for (int32 i = 0; i < n; i++)
	{
		const BifangFileColumn *c = &columns[i];
		bool first = c->occurrence == 1;
		int32 column = first ? bf_fields_find(from->fields, from->n_fields, c->name)
							 : find_occurrence(from, c->name, c->occurrence);
		const BifangHiveKey *key = bifang_files_key_for(keys, c, column >= 0);
		BfField *f = &schema->fields[i];

		if (key != NULL)
		{
			*f = bifang_files_key_field(a, path, c, key);
			f->has_default &=
				!key->may_be_null || strncmp(bf_parquet_created_by(file), "DuckDB", 6) != 0;
		}
		else if (column < 0)
			*f = missing_field(o, path, c);
		else
		{
			*f = from->fields[column];
			BIFANG_CHECK(first ? without_ids(a, f, &err) : by_place(a, file, column, f, &err),
						 &err);
		}
	}
	return schema;
}
