/*
 * pg/server/embedded.c: where the embedded warehouse's directories are; see embedded.h.
 */
#include "pg/server/embedded.h"

#include <glob.h>
#include <unistd.h>

#include "access/xlog.h"
#include "common/file_utils.h"
#include "common/relpath.h"
#include "miscadmin.h"
#include "storage/fd.h"

#include "base/names.h"
#include "pg/server/lists.h"

/* Empty until the backend has asked for it, which it does before it gives a thread any path. */
static char root[MAXPGPATH];

const char *
bifang_embedded_root(void)
{
	if (root[0] == '\0' && DatabasePath != NULL)
		snprintf(root, sizeof root, "%s/%s/" BIFANG_EMBEDDED_DIR, DataDir, DatabasePath);
	return root;
}

bool
bifang_is_embedded(const char *path)
{
	return bifang_embedded_root()[0] != '\0' && bf_path_is_within(root, path);
}

const char *
bifang_embedded_stored_path(const char *path)
{
	const char *at = path[0] == '/' ? strstr(path, "/" BIFANG_EMBEDDED_DIR "/") : NULL;

	return at != NULL ? at + 1 : NULL;
}

char *
bifang_embedded_full_path(const char *stored)
{
	return bf_path_is_below(BIFANG_EMBEDDED_DIR, stored)
			   ? psprintf("%s%s", bifang_embedded_root(), stored + strlen(BIFANG_EMBEDDED_DIR))
			   : NULL;
}

char *
bifang_embedded_former_root(void)
{
	return psprintf("%s/" BIFANG_FORMER_EMBEDDED_DIR, DataDir);
}

static List *
add_files(List *files, const char *dir)
{
	DIR *d = AllocateDir(dir);
	List *dirs = NIL;
	const struct dirent *entry;
	ListCell *lc;

	if (d == NULL && errno == ENOENT)
		return files;
	check_stack_depth();
	while ((entry = ReadDir(d, dir)) != NULL)
	{
		char *path = psprintf("%s/%s", dir, entry->d_name);
		const PGFileType type = get_dirent_type(path, entry, false, DEBUG1);

		CHECK_FOR_INTERRUPTS();
		if (type == PGFILETYPE_REG)
			files = lappend(files, path);
		else if (type == PGFILETYPE_DIR && strcmp(entry->d_name, ".") != 0 &&
				 strcmp(entry->d_name, "..") != 0)
			dirs = lappend(dirs, path);
	}
	FreeDir(d);
	foreach (lc, dirs)
		files = add_files(files, lfirst(lc));
	return files;
}

List *
bifang_files_below(const char *dir)
{
	return add_files(NIL, dir);
}

/* ---- the directories of all databases ---- */

/* Returns their paths (char *) relative to the data directory, in which the server runs. */
static List *
all_directories(void)
{
	static const char *const patterns[] = {"base/*/" BIFANG_EMBEDDED_DIR,
										   "pg_tblspc/*/" TABLESPACE_VERSION_DIRECTORY
										   "/*/" BIFANG_EMBEDDED_DIR};
	List *dirs = NIL;

	for (size_t i = 0; i < lengthof(patterns); i++)
	{
		glob_t found = {0};
		const int status = glob(patterns[i], GLOB_NOSORT, NULL, &found);

		for (size_t k = 0; status == 0 && k < found.gl_pathc; k++)
			dirs = lappend(dirs, pstrdup(found.gl_pathv[k]));
		globfree(&found);
		if (status != 0 && status != GLOB_NOMATCH)
			ereport(ERROR, (errcode(ERRCODE_IO_ERROR),
							errmsg("could not list the directories \"%s\"", patterns[i])));
	}
	return dirs;
}

List *
bifang_embedded_databases(void)
{
	List *dirs = all_directories();
	List *databases = NIL;

	bifang_foreach (char, dir, dirs)
	{
		get_parent_directory(dir);
		databases = lappend_oid(databases, atooid(bf_path_name(dir)));
	}
	list_free_deep(dirs);
	return databases;
}

void
bifang_embedded_discard_stale(void)
{
	if (!process_shared_preload_libraries_in_progress ||
		(access(STANDBY_SIGNAL_FILE, F_OK) != 0 && access(RECOVERY_SIGNAL_FILE, F_OK) != 0 &&
		 access(BACKUP_LABEL_FILE, F_OK) != 0))
		return;
	bifang_foreach (const char, dir, all_directories())
		if (!rmtree(dir, true))
			ereport(FATAL,
					(errcode(ERRCODE_IO_ERROR), errmsg("could not remove directory \"%s\"", dir),
					 errdetail("It is a cache, which may be outdated."),
					 errhint("Remove the directory, and start the server again.")));
}
