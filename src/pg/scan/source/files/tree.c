/*
 * pg/scan/source/files/tree.c: which of a location's files may be read as plain Parquet.
 */
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"

#include "pg/scan/source/location.h"
#include "pg/scan/source/walk.h"
#include "pg/server/encoding.h"

#define RAW_HINT "Set option \"raw_files\" to true to read all of its data files anyway."

/* Directories that mark a table whose log decides which of its files count. */
static const struct
{
	const char *marker;
	const char *format;
} logs[] = {{"_delta_log", "Delta Lake"}, {".hoodie", "Hudi"}};

/* The files of a stream are right unless a task has failed or is running, so they are read. */
static void
warn_of_stream(const BifangListing *listing, const char *dir)
{
	char *marker = psprintf("%s/_spark_metadata", dir);

	if (bifang_listing_knows_directory(listing, marker))
		ereport(WARNING, (errmsg("the output of a Spark stream in \"%s\" may have duplicate rows",
								 bifang_shown(dir)),
						  errdetail("Directory \"_spark_metadata\" records which files are "
									"committed, but all files are read."),
						  errhint("Set option \"raw_files\" to true if that is meant.")));
	pfree(marker);
}

static bool
check_directory(const BifangListing *listing, const char *dir, int elevel)
{
	warn_of_stream(listing, dir);
	for (int i = 0; i < (int) lengthof(logs); i++)
	{
		char *marker = psprintf("%s/%s", dir, logs[i].marker);
		bool found = bifang_listing_knows_directory(listing, marker);

		pfree(marker);
		if (!found)
			continue;
		ereport(elevel, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						 errmsg("cannot read %s table \"%s\" as plain Parquet files",
								logs[i].format, bifang_shown(dir)),
						 errdetail("Directory \"%s\" records which files belong to the table. The "
								   "other files hold deleted and outdated rows.",
								   logs[i].marker),
						 errhint(RAW_HINT)));
		return false;
	}
	return true;
}

/* If the path is a symbolic link, checks the directories above its target that are not above the
 * link too. */
static bool
check_link(const char *path, int elevel)
{
	char *target = bifang_link_target(path);

	if (target == NULL)
		return true;
	for (char *at = strrchr(target, '/'); at != NULL && at > target; at = strrchr(target, '/'))
	{
		*at = '\0';
		if (path_is_prefix_of_path(target, path))
			break;
		if (!check_directory(NULL, target, elevel))
			return false;
	}
	return true;
}

/* An Iceberg table is recognized only if the location includes its metadata files. */
static bool
check_iceberg(const char *path, int elevel)
{
	const char *name = bifang_base_name(path);
	const size_t n = strlen("/metadata/");

	if (strstr(name, ".metadata.json") == NULL || (size_t) (name - path) < n ||
		strncmp(name - n, "/metadata/", n) != 0)
		return true;
	ereport(elevel, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					 errmsg("cannot read Iceberg table \"%s\" as plain Parquet files",
							bifang_shown(pnstrdup(path, (Size) (name - path) - n))),
					 errhint("Use format 'iceberg'. " RAW_HINT)));
	return false;
}

bool
bifang_files_check_plain(BifangListing *listing, const BifangOptions *o, List *paths, int elevel)
{
	const char *previous = "";
	ListCell *lc;

	if (o->raw_files)
		return true;
	foreach (lc, paths)
	{
		const char *path = lfirst(lc);
		size_t same = 0;

		CHECK_FOR_INTERRUPTS();
		/* The directories that a path shares with the previous one have been checked. */
		while (path[same] != '\0' && path[same] == previous[same])
			same++;
		for (const char *at = strchr(path + same, '/'); at != NULL; at = strchr(at + 1, '/'))
		{
			const char *dir = pnstrdup(path, (Size) (at - path));

			if (!check_directory(listing, dir, elevel) || !check_link(dir, elevel))
				return false;
		}
		/* Of files, the first of each directory stands for all, or planning would visit each. */
		if ((strchr(path + same, '/') != NULL || strchr(previous + same, '/') != NULL) &&
			!check_link(path, elevel))
			return false;
		if (!check_iceberg(path, elevel))
			return false;
		previous = path;
	}
	return true;
}
