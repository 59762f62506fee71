/*
 * pg/scan/source/tree.c: see tree.h.
 */
#include "pg/scan/source/tree.h"

#include "pg/scan/source/location.h"
#include "pg/scan/source/walk.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

static bool
is_directory(void *listing, const char *path)
{
	return bifang_listing_knows_directory(listing, path);
}

static void
report_table(const BifangOptions *o, const BfTableMarkers *table, int elevel)
{
	ereport(elevel,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot read %s table \"%s\" as plain %s files", table->format,
					bifang_shown(table->dir), o->format->file_format->name),
			 table->log != NULL
				 ? errdetail("Directory \"%s\" records which files belong to the table. The "
							 "other files hold deleted and outdated rows.",
							 table->log)
				 : 0,
			 errhint("%sSet option \"raw_files\" to true to read all of its data files anyway.",
					 table->log == NULL ? "Use format 'iceberg'. " : "")));
}

bool
bifang_files_check_plain(BifangListing *listing, const BifangOptions *o, List *paths, int elevel)
{
	const BfMarkerProbe probe = {is_directory, bifang_link_target, listing};
	BfTableMarkers found;
	BfArena *a;

	if (o->raw_files)
		return true;
	a = bifang_arena(CurrentMemoryContext, "table markers", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_find_table_markers, a, &probe, bifang_names_of_list(paths), &found);
	/* The files of a stream are right unless a task has failed or is running, so they are read. */
	for (int32 i = 0; i < found.streams.n; i++)
		ereport(WARNING, (errmsg("the output of a Spark stream in \"%s\" may have duplicate rows",
								 bifang_shown(found.streams.all[i])),
						  errdetail("Directory \"_spark_metadata\" records which files are "
									"committed, but all files are read."),
						  errhint("Set option \"raw_files\" to true if that is meant.")));
	if (found.format != NULL)
		report_table(o, &found, elevel);
	bifang_arena_free(a);
	return found.format == NULL;
}

List *
bifang_files_of(BifangListing *listing, const BifangOptions *o)
{
	const BfFileFormat *type = o->format->file_format;
	List *paths = bifang_expand_tree(listing, type, o->location, ERROR);

	(void) bifang_files_check_plain(listing, o, paths, ERROR);
	return paths;
}
