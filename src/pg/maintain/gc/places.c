/*
 * pg/maintain/gc/places.c: see places.h.
 */
#include "pg/maintain/gc/places.h"

#include <sys/stat.h>

#include "miscadmin.h"

#include "pg/catalog/catalog.h"
#include "pg/server/lists.h"

/* Names --------------------------------------------------------------------------------------- */

char *
bifang_parent_of(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash == path ? pstrdup("/") : pnstrdup(path, (Size) (slash - path));
}

bool
bifang_is_reached_directly(const char *root, const char *path)
{
	struct stat st;

	for (; !bf_is_uri(path) && strlen(path) > strlen(root); path = bifang_parent_of(path))
		if (lstat(path, &st) != 0 || S_ISLNK(st.st_mode))
			return false;
	return true;
}

/* Where to look ------------------------------------------------------------------------------- */

static List *
add_directory(List *dirs, char *dir)
{
	Assert(dir[0] == '/');
	return bifang_has_text(dirs, dir) ? dirs : lappend(dirs, dir);
}

List *
bifang_live_directories(List *ledgers)
{
	List *dirs = list_make1(psprintf("%s/bifang/live/%u", DataDir, MyDatabaseId));

	bifang_foreach (BifangLedger, l, ledgers)
		dirs = add_directory(dirs, bifang_parent_of(l->live_dir));
	bifang_foreach_oid (server, bifang_servers())
	{
		BifangOptions o;

		bifang_server_options_get(server, &o);
		dirs = add_directory(dirs, pstrdup(o.live_dir));
	}
	return dirs;
}
