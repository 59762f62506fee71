/*
 * pg/scan/source/files/tree.c: which of a location's files may be read as plain files.
 */
#include "pg/scan/source/files/internal.h"

#include "miscadmin.h"

#include "pg/scan/source/location.h"
#include "pg/scan/source/walk.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"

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

typedef struct Check
{
	int elevel;
	const char *type;
	/* Release 0.2 read such files, which is right for a table that was only appended to. */
	bool reads_anyway;
} Check;

static void
report_table(const Check *c, const char *format, const char *dir, const char *detail,
			 const char *hint)
{
	ereport(c->reads_anyway ? WARNING : c->elevel,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 c->reads_anyway
				 ? errmsg("the files of %s table \"%s\" may have deleted and outdated rows", format,
						  bifang_shown(dir))
				 : errmsg("cannot read %s table \"%s\" as plain %s files", format,
						  bifang_shown(dir), c->type),
			 detail != NULL ? errdetail("%s", detail) : 0, errhint("%s", hint)));
}

static bool
check_directory(const Check *c, const BifangListing *listing, const char *dir)
{
	warn_of_stream(listing, dir);
	for (int i = 0; i < (int) lengthof(logs); i++)
	{
		char *marker = psprintf("%s/%s", dir, logs[i].marker);
		bool found = bifang_listing_knows_directory(listing, marker);

		pfree(marker);
		if (!found)
			continue;
		report_table(c, logs[i].format, dir,
					 psprintf("Directory \"%s\" records which files belong to the table. The "
							  "other files hold deleted and outdated rows.",
							  logs[i].marker),
					 RAW_HINT);
		return false;
	}
	return true;
}

/* If the path is a symbolic link, checks the directories above its target that are not above the
 * link too. */
static bool
check_link(const Check *c, const char *path)
{
	char *target = bifang_link_target(path);

	if (target == NULL)
		return true;
	for (char *at = strrchr(target, '/'); at != NULL && at > target; at = strrchr(target, '/'))
	{
		*at = '\0';
		if (path_is_prefix_of_path(target, path))
			break;
		if (!check_directory(c, NULL, target))
			return false;
	}
	return true;
}

/* An Iceberg table is recognized only if the location includes its metadata files. */
static bool
check_iceberg(const Check *c, const char *path)
{
	const char *name = bf_path_name(path);
	const size_t n = strlen("/metadata/");

	if (strstr(name, ".metadata.json") == NULL || (size_t) (name - path) < n ||
		strncmp(name - n, "/metadata/", n) != 0)
		return true;
	report_table(c, "Iceberg", pnstrdup(path, (Size) (name - path) - n), NULL,
				 "Use format 'iceberg'. " RAW_HINT);
	return false;
}

bool
bifang_files_check_plain(BifangListing *listing, const BifangOptions *o, List *paths, int elevel)
{
	const Check c = {elevel, o->format->file_format->name, o->compatibility == BF_RULES_0_2};
	const char *previous = "";

	if (o->raw_files)
		return true;
	bifang_foreach (const char, path, paths)
	{
		size_t same = 0;

		CHECK_FOR_INTERRUPTS();
		/* The directories that a path shares with the previous one have been checked. */
		while (path[same] != '\0' && path[same] == previous[same])
			same++;
		for (const char *at = strchr(path + same, '/'); at != NULL; at = strchr(at + 1, '/'))
		{
			const char *dir = pnstrdup(path, (Size) (at - path));

			if (!check_directory(&c, listing, dir) || !check_link(&c, dir))
				return false;
		}
		/* Of files, the first of each directory stands for all, or planning would visit each. */
		if ((strchr(path + same, '/') != NULL || strchr(previous + same, '/') != NULL) &&
			!check_link(&c, path))
			return false;
		if (!check_iceberg(&c, path))
			return false;
		previous = path;
	}
	return true;
}

List *
bifang_files_of(BifangListing *listing, const BifangOptions *o)
{
	const BfFileFormat *type = o->format->file_format;
	List *paths = o->compatibility == BF_RULES_0_2
					  ? bifang_expand_location(listing, o->location, type->extensions[0], ERROR)
					  : bifang_expand_tree(listing, type, o->location, ERROR);

	(void) bifang_files_check_plain(listing, o, paths, ERROR);
	return paths;
}
