/*
 * pg/scan/source/files/tree.c: which of a location's files may be read as plain Parquet.
 */
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"

#include "pg/scan/source/location.h"
#include "pg/server/encoding.h"

#define RAW_HINT "Set option \"raw_files\" to true to read all of its data files anyway."

/* Directories that mark a table whose log decides which of its files count. */
static const struct
{
	const char *marker;
	const char *format;
} logs[] = {{"_delta_log", "Delta Lake"}, {".hoodie", "Hudi"}};

static bool
check_directory(const BifangListing *listing, const char *dir, int elevel)
{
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
			if (!check_directory(listing, pnstrdup(path, (Size) (at - path)), elevel))
				return false;
		if (!check_iceberg(path, elevel))
			return false;
		previous = path;
	}
	return true;
}
