/*
 * pg/scan/source/walk.c: glob patterns and directory trees; see walk.h.
 */
#include "pg/scan/source/walk.h"

#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <sys/stat.h>

#include "miscadmin.h"
#include "storage/fd.h"

#include "read/format/patterns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

typedef struct Walk
{
	BifangListing *listing;
	bool hide;
	int elevel;
	List *paths;
} Walk;

typedef struct Entry
{
	char *path;
	const char *name; /* the end of the path */
	bool is_directory;
	bool leads_up; /* it is a link to a directory that contains it */
} Entry;

/* The directories through which the walk has descended, for detecting loops of links. */
typedef struct Ancestor
{
	struct stat st;
	const struct Ancestor *up;
} Ancestor;

static bool
is_directory(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

static bool
leads_up(const char *dir, const char *link)
{
	char here[PATH_MAX];
	char target[PATH_MAX];

	return realpath(dir, here) != NULL && realpath(link, target) != NULL &&
		   (strcmp(target, "/") == 0 || path_is_prefix_of_path(target, here));
}

static List *
read_remote_entries(const Walk *w, const char *dir, bool deep)
{
	List *entries = NIL;
	BfError err = {0};
	List *names;

	if (bifang_listing_keys(w->listing, dir, deep, &names, &err) != BF_OK)
	{
		if (w->elevel >= ERROR || err.code == BF_ERR_CANCEL)
			bifang_report(&err);
		bifang_warn(w->elevel, &err);
	}
	bifang_foreach (const char, name, names)
	{
		Entry *e = palloc0(sizeof *e);

		e->path = psprintf("%s/%s", dir, name);
		e->name = strrchr(e->path, '/') + 1;
		e->is_directory = bifang_listing_knows_directory(w->listing, e->path);
		entries = lappend(entries, e);
	}
	return entries;
}

/* The root directory is the empty string here. */
static List *
read_local_entries(const Walk *w, const char *dir)
{
	const char *shown = bifang_shown(dir);
	DIR *d = AllocateDir(dir[0] == '\0' ? "/" : dir);
	List *entries = NIL;
	const struct dirent *de;

	if (d == NULL)
	{
		if (errno != ENOENT && errno != ENOTDIR)
			ereport(w->elevel, (errcode_for_file_access(),
								errmsg("could not open directory \"%s\": %m", shown)));
		return NIL;
	}
	while ((de = ReadDir(d, shown)) != NULL)
	{
		Entry *e;

		CHECK_FOR_INTERRUPTS();
		if (strcmp(de->d_name, ".") == 0 || strcmp(de->d_name, "..") == 0)
			continue;
		e = palloc(sizeof *e);
		e->path = psprintf("%s/%s", dir, de->d_name);
		e->name = e->path + strlen(dir) + 1;
		e->is_directory = de->d_type == DT_DIR || (de->d_type != DT_REG && is_directory(e->path));
		e->leads_up = e->is_directory && de->d_type != DT_DIR && leads_up(dir, e->path);
		entries = lappend(entries, e);
	}
	FreeDir(d);
	return entries;
}

/* With `deep`, the walk will go on below the entries. */
static List *
read_entries(const Walk *w, const char *dir, bool deep)
{
	return bf_is_uri(dir) ? read_remote_entries(w, dir, deep) : read_local_entries(w, dir);
}

static bool
is_hidden(const Walk *w, const Entry *e)
{
	return e->name[0] == '.' ||
		   (w->hide && (e->leads_up || bf_name_is_bookkeeping(e->name, e->is_directory)));
}

/* Returns false if the walk is inside this directory already. */
static bool
enter(const char *dir, const Ancestor *up, Ancestor *self)
{
	check_stack_depth();
	*self = (Ancestor){.up = up};
	if (bf_is_uri(dir) || stat(dir, &self->st) != 0)
		return true; /* reading it reports the error */
	for (; up != NULL; up = up->up)
		if (up->st.st_ino == self->st.st_ino && up->st.st_dev == self->st.st_dev)
			return false;
	return true;
}

static void match(Walk *w, const char *dir, const char *pattern, const Ancestor *up);

/* `pattern` begins with the component "**", and `rest` is what follows that. */
static void
match_any_depth(Walk *w, const char *dir, const char *pattern, const char *rest, const Ancestor *up)
{
	Ancestor self;
	List *entries;

	if (!enter(dir, up, &self))
		return;
	entries = read_entries(w, dir, true);
	match(w, dir, rest, up);
	bifang_foreach (const Entry, e, entries)
		if (e->is_directory && !is_hidden(w, e))
			match(w, e->path, pattern, &self);
}

/* `pattern` is relative to `dir`, and is empty or begins with a slash. */
static void
match(Walk *w, const char *dir, const char *pattern, const Ancestor *up)
{
	const char *rest;
	const char *component;
	struct stat st;

	check_stack_depth();
	if (pattern[0] == '\0')
	{
		if (bf_is_uri(dir) ? bifang_listing_stat(w->listing, dir).kind != BF_PATH_MISSING
						   : lstat(dir, &st) == 0)
			w->paths = lappend(w->paths, pstrdup(dir));
		return;
	}
	rest = pattern + 1 + strcspn(pattern + 1, "/");
	component = pnstrdup(pattern + 1, (Size) (rest - pattern - 1));
	if (strcmp(component, "**") == 0 && rest[0] != '\0')
		match_any_depth(w, dir, pattern, rest, up);
	else if (strpbrk(component, BF_PATTERN_WILDCARDS) == NULL)
		match(w, psprintf("%s/%s", dir, component), rest, up);
	else
		bifang_foreach (const Entry, e, read_entries(w, dir, rest[0] != '\0'))
		{
			if ((is_hidden(w, e) && component[0] != e->name[0]) ||
				fnmatch(component, e->name, 0) != 0)
				continue;
			if (rest[0] == '\0')
				w->paths = lappend(w->paths, e->path);
			else if (e->is_directory)
				match(w, e->path, rest, up);
		}
}

static void
add_tree(Walk *w, const char *dir, const Ancestor *up)
{
	Ancestor self;

	if (!enter(dir, up, &self))
		return;
	bifang_foreach (const Entry, e, read_entries(w, dir, true))
	{
		if (is_hidden(w, e))
			continue;
		if (e->is_directory)
			add_tree(w, e->path, &self);
		else
			w->paths = lappend(w->paths, e->path);
	}
}

static List *
sorted_paths(Walk *w)
{
	List *unique = NIL;

	list_sort(w->paths, bifang_compare_texts);
	bifang_foreach (char, path, w->paths)
		if (unique == NIL || strcmp(llast(unique), path) != 0)
			unique = lappend(unique, path);
	list_free(w->paths);
	return unique;
}

List *
bifang_walk_pattern(BifangListing *listing, const char *pattern, bool hide, int elevel)
{
	Walk w = {listing, hide, elevel, NIL};
	size_t root = bf_pattern_root(pattern);

	match(&w, pnstrdup(pattern, root), pattern + root, NULL);
	return sorted_paths(&w);
}

List *
bifang_walk_directory(BifangListing *listing, const char *dir, int elevel)
{
	Walk w = {listing, true, elevel, NIL};

	match(&w, dir, "/*", NULL);
	return sorted_paths(&w);
}

List *
bifang_walk_trees(BifangListing *listing, List *paths, int elevel)
{
	Walk w = {listing, true, elevel, NIL};

	bifang_foreach (char, path, paths)
	{
		CHECK_FOR_INTERRUPTS();
		if (bifang_listing_knows_directory(listing, path))
			add_tree(&w, path, NULL);
		else
			w.paths = lappend(w.paths, path);
	}
	return sorted_paths(&w);
}

bool
bifang_link_target(const char *path, char target[BF_LINK_TARGET_BYTES])
{
	struct stat st;

	StaticAssertStmt(PATH_MAX <= BF_LINK_TARGET_BYTES, "realpath() may fill PATH_MAX bytes");
	return !bf_is_uri(path) && lstat(path, &st) == 0 && S_ISLNK(st.st_mode) &&
		   realpath(path, target) != NULL;
}
