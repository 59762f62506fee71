/*
 * pg/scan/source/files/import.c: foreign tables for plain files.
 *
 * Each file and each subdirectory of the location becomes a table that is named after it. The whole
 * location becomes one table if the option as_table names it, or if it consists of key=value
 * directories.
 */
#include "pg/scan/source/files/internal.h"

#include "commands/defrem.h"
#include "miscadmin.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/store/access.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/walk.h"
#include "pg/scan/source/tree.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

#define AS_TABLE_HINT "Set option \"as_table\" to a name to import all files as one table."

static const BfFileFormat *
type_of(const BifangImport *im)
{
	return im->options.format->file_format;
}

static const char *
table_name(const BifangImport *im, const char *path)
{
	const char *base = bf_path_name(path);

	return bifang_import_name(pnstrdup(base, bf_file_stem_length(type_of(im), base)));
}

/* Tables read their files as the import did. */
static void
pass_options(BifangImport *im)
{
	bifang_foreach_node (DefElem, option, im->stmt->options)
		if (bifang_option_is_of_text(option->defname))
			bifang_import_option(im, option->defname, defGetString(option));
}

static bool
has_timestamps(const BfSchema *schema)
{
	for (int32 i = 0; i < schema->n_fields; i++)
	{
		const BfKind kind = schema->fields[i].type.kind;

		if (kind == BF_KIND_TIMESTAMP || kind == BF_KIND_TIMESTAMP_NS ||
			kind == BF_KIND_TIMESTAMPTZ || kind == BF_KIND_TIMESTAMPTZ_NS)
			return true;
	}
	return false;
}

/* `paths` are the files of `location`. */
static void
import_table(BifangImport *im, BifangListing *listing, const char *name, const char *location,
			 List *paths)
{
	BifangOptions o = im->options;
	const BfInference *found;
	BfError err = {0};

	o.location = location;
	found = bifang_files_schema(listing, &o, name, paths, &err);
	if (found == NULL && im->own_table != NULL)
		bifang_report(&err);
	if (found == NULL)
	{
		/* As a damaged file, it keeps no other table from being imported. */
		err.code = err.code == BF_ERR_VALUE ? BF_ERR_CORRUPT : err.code;
		bifang_import_unread(name, location, "its file cannot be read", &err);
		return;
	}
	im->spellings = found->spellings;
	im->valid_json = bifang_format_takes(o.format, BF_OPTIONS_MEMBERS);
	if (!bifang_import_begin(im, name, &found->schema) || !bifang_import_location(im, location))
		return;
	for (int32 i = 0; i < found->options.n; i++)
		bifang_import_option(im, found->options.all[i].name, found->options.all[i].value);
	if (found->is_uneven || o.missing_columns != BF_MISSING_ERROR)
		bifang_import_option(im, "missing_columns",
							 bifang_format_takes(o.format, BF_OPTIONS_DELIMITED) &&
									 o.missing_columns != BF_MISSING_NULL
								 ? "per_file"
								 : "null");
	if (o.hive_partitioning != BF_HIVE_AUTO)
		bifang_import_option(im, "hive_partitioning",
							 o.hive_partitioning == BF_HIVE_ON ? "true" : "false");
	if (o.raw_files)
		bifang_import_option(im, "raw_files", "true");
	pass_options(im);
	bifang_import_end(im);
	if (im->own_table == NULL && o.time_zone == NULL && has_timestamps(&found->schema))
		bifang_import_tell_zone(name);
}

static void
import_whole(BifangImport *im, BifangListing *listing, const char *name)
{
	const char *location = im->options.location;

	if (bifang_import_wants(im, name))
		import_table(im, listing, name, location,
					 bifang_require_files(listing, type_of(im), location,
										  bifang_files_of(listing, &im->options)));
}

static void
import_directory(BifangImport *im, BifangListing *listing, char *dir)
{
	const char *name = table_name(im, dir);
	List *paths;

	if (!bifang_import_wants(im, name))
		return;
	paths = bifang_walk_trees(listing, list_make1(dir), WARNING);
	if (!bifang_files_check_plain(listing, &im->options, paths, WARNING))
		return;
	paths = bifang_files_among(listing, type_of(im), dir, paths, WARNING);
	if (paths == NIL)
		bifang_import_left_out(name, "its directory has no %s files", type_of(im)->name);
	else
		import_table(im, listing, name, dir, paths);
}

/* Returns whether the files look like the parts of one table. */
static bool
import_files(BifangImport *im, BifangListing *listing, List *files)
{
	bool parts = false;

	bifang_foreach (char, file,
					bifang_files_among(listing, type_of(im), im->options.location, files, WARNING))
	{
		const char *name = table_name(im, file);

		if (!bifang_import_wants(im, name))
			continue;
		parts |= im->names != NIL &&
				 (strncmp(name, "part-", 5) == 0 || bifang_has_text(im->names, name));
		import_table(im, listing, name, file, list_make1(file));
	}
	return parts;
}

static void
import_entries(BifangImport *im, BifangListing *listing)
{
	List *entries = bifang_location_entries(listing, type_of(im), im->options.location, WARNING);
	const BfHiveLayout layout = bifang_hive_layout(&im->options, linitial(entries));
	List *files = NIL;
	List *directories = NIL;
	bool partitions = false;
	bool named_files = false;

	bifang_foreach (char, entry, entries)
	{
		const char *name = bf_path_name(entry);

		CHECK_FOR_INTERRUPTS();
		if (bifang_path_kind(listing, entry) != BF_PATH_DIR)
		{
			files = lappend(files, entry);
			named_files |= bf_file_stem_length(type_of(im), name) < strlen(name);
		}
		else if (!layout.is_off && bf_hive_is_key(name))
			partitions = true;
		else
			directories = lappend(directories, entry);
		/* The subdirectories of an Iceberg table must not become tables. */
		if (strcmp(name, "metadata") == 0)
			(void) bifang_files_check_plain(listing, &im->options,
											bifang_walk_trees(listing, list_make1(entry), WARNING),
											ERROR);
	}
	if (partitions && !named_files)
	{
		import_whole(im, listing, table_name(im, pnstrdup(im->options.location, layout.base)));
		return;
	}
	(void) bifang_files_check_plain(listing, &im->options, files, ERROR);
	if (import_files(im, listing, files) && !partitions)
		ereport(NOTICE,
				(errmsg("each %s file is imported as a table of its own", type_of(im)->name),
				 errhint(AS_TABLE_HINT)));
	if (partitions)
		ereport(WARNING, (errmsg("the key=value directories of location \"%s\" are left out",
								 bifang_shown(im->options.location)),
						  errhint(AS_TABLE_HINT)));
	bifang_foreach (char, directory, directories)
		import_directory(im, listing, directory);
}

void
bifang_files_import(BifangImport *im)
{
	BifangListing *listing = bifang_listing(bifang_store_of(&im->options));

	if (im->own_table != NULL)
		import_whole(im, listing, im->own_table);
	else if (im->options.as_table != NULL)
		import_whole(im, listing, bifang_import_name(bifang_to_utf8(im->options.as_table)));
	else
		import_entries(im, listing);
}
