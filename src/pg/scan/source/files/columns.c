/*
 * pg/scan/source/files/columns.c: where the columns of a table are in one plain file.
 *
 * The file's format finds a column. A directory's key and a missing column become fields that the
 * file lacks, which the reader fills with their initial default.
 */
#include "pg/scan/source/files/internal.h"

#include "pg/convert/typemap.h"
#include "pg/scan/read/state.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"

static BfField
key_field(BfArena *a, const BifangOptions *o, const char *path, const BifangFileColumn *c,
		  const BfHiveKey *key)
{
	/* The name must not find a column of the file. */
	BfField f = {.name = psprintf("%s/", key->directory)};

	if (!bifang_hive_value(a, key, c, o, &f.initial_default))
		ereport(
			ERROR,
			(errcode(ERRCODE_INVALID_TEXT_REPRESENTATION),
			 errmsg("\"%s\": directory \"%s\" has no valid value for type %s", bifang_shown(path),
					bifang_shown(key->directory), bifang_pg_type_text(c->typid, c->typmod)),
			 errhint("Declare column \"%s\" as text, or set option \"hive_partitioning\" to "
					 "false to ignore the names of directories.",
					 bifang_shown(c->is.name))));
	f.type = f.initial_default.type;
	f.has_default = !f.initial_default.is_null;
	return f;
}

static void
check_missing(const BifangOptions *o, const char *path, const BfFileColumn *c)
{
	if (o->missing_columns == BF_MISSING_ERROR)
		ereport(
			ERROR,
			(errcode(ERRCODE_UNDEFINED_FILE),
			 c->occurrence == 1 ? errmsg("\"%s\": the file has no column \"%s\"",
										 bifang_shown(path), bifang_shown(c->name))
								: errmsg("\"%s\": the file has no %d columns \"%s\"",
										 bifang_shown(path), c->occurrence, bifang_shown(c->name)),
			 errhint("Set option \"missing_columns\" to '%s' to read NULL from "
					 "files that lack a column.",
					 bifang_format_takes(o->format, BF_OPTIONS_DELIMITED) ? "per_file" : "null")));
}

BfSchema *
bifang_files_columns(BfArena *a, const BifangOptions *o, const BfOpenFile *file,
					 const BifangFileColumn *columns, int32 n, BfFileRead *read)
{
	const BfFileFormat *format = file->format;
	const char *path = file->access.ref.uri;
	int32 *declared = palloc((Size) (n + 1) * sizeof *declared);
	BfSchema *schema = palloc(sizeof *schema);
	BfHiveKeys keys;

	*schema = (BfSchema){.n_fields = n, .fields = bifang_fields_new(n)};
	BIFANG_CALL(bf_hive_keys, a, &file->access.set->layout, path, &keys);
	for (int32 i = 0; i < n; i++)
	{
		const BifangFileColumn *c = &columns[i];
		BfField *f = &schema->fields[i];
		const BfHiveKey *key;
		bool found;

		BIFANG_CALL(format->column, a, file, &c->is, f, &found);
		key = bf_file_key_for(keys, &c->is, found);
		declared[i] = key != NULL ? -1 : c->is.declared;
		if (key != NULL)
		{
			*f = key_field(a, o, path, c, key);
			f->has_default &= !key->may_be_null || format->means_null_key == NULL ||
							  !format->means_null_key(file);
		}
		else if (!found && file->needs_columns && !format->is_sparse)
			check_missing(o, path, &c->is);
		else if (!format->is_text)
			bifang_files_check_unit(file, c, f);
	}
	read->declared = declared;
	return schema;
}

BifangFileColumn
bifang_files_column_of(const BifangScan *s, const BifangColumn *c)
{
	const BifangFilesWork *work = bifang_files_work(s->work);
	const BfFlatTable *text = &work->set.declared;
	BifangFileColumn out = {{s->cols.names[c->vector], c->occurrence, -1}, c->typid, c->typmod};

	if (work->declared == NULL)
		return out;
	out.is.declared = work->declared[c->attnum];
	out.date_order = text->columns[out.is.declared].given.date_order;
	if (out.date_order == BF_DATES_UNORDERED)
		out.date_order = text->options->date_order;
	return out;
}
