/*
 * pg/maintain/gc/orphans.c: ledgers' directories and offload files that lost transactions have
 * left.
 *
 * Such a left-over was never named by a committed row. It is told from a file of a running
 * transaction by the ledger's lock, which one that makes or offloads a ledger holds from before the
 * file exists until there is a row that names it, seen here although it is not committed.
 */
#include "pg/maintain/gc/internal.h"

#include "miscadmin.h"

#include "lake/maintain/directories.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/ledger.h"
#include "pg/table/owner/lease.h"
#include "pg/table/owner/witness.h"
#include "pg/table/table.h"
#include "lake/write/file_names.h"

/* After a warehouse or live_dir was moved or copied, a ledger's row names the old place. The file
 * or directory at the new place may then be the only copy of its rows. */
static bool
may_have_moved(const BifangLedger *l, const char *path, bool is_dir)
{
	const char *named = is_dir ? l->live_dir : l->offload_path;
	bool live = l->state == BIFANG_LEDGER_OPEN || l->state == BIFANG_LEDGER_CLOSED;
	BifangFileId id;

	if (named == NULL || (is_dir && (!live || l->in_wal)))
		return false;
	return strcmp(strrchr(named, '/'), strrchr(path, '/')) == 0 || !bifang_file_id(named, &id);
}

/* A path is an orphan if nobody writes the ledger, and the ledger's row, if there is one, names
 * another path. *known tells whether there is a row. */
static bool
is_orphan(int64 table_id, int64 ledger_id, const char *path, bool is_dir, bool *known)
{
	List *versions;
	bool orphan = true;

	if (!bifang_lock_ledger(ledger_id, false))
		return false;
	versions = bifang_catalog_ledger_versions(ledger_id);
	*known = versions != NIL;
	bifang_foreach (const BifangLedger, l, versions)
	{
		const char *named = is_dir ? l->live_dir : l->offload_path;

		/* The file of a ledger that was released after its table was looked at has to wait in the
		 * queue. */
		orphan = orphan && (is_dir || !l->released);
		orphan = orphan && (named == NULL || !bifang_same_file(named, path));
		orphan = orphan && !may_have_moved(l, path, is_dir);
	}
	orphan = orphan && !bifang_catalog_is_queued(table_id, path);
	if (!orphan)
		bifang_unlock_ledger(ledger_id);
	return orphan;
}

/* A ledger's directory gets its ownership marker first. One without a marker and without bytes is
 * left from a crash at that moment. */
static bool
is_our_ledger(const char *dir, const char *table_uuid)
{
	BifangMark mark;
	BifangMarkState state = bifang_mark_read(NULL, dir, &mark);

	/* A marker that names no catalog may be that of a dropped one. */
	if (state == BIFANG_MARK_READ)
		return mark.catalog_id[0] != '\0' &&
			   bifang_owner_by(&mark, dir, table_uuid) == BIFANG_OWNER_OURS;
	if (state != BIFANG_MARK_NONE || table_uuid != NULL)
		return false;
	return bifang_in_data_directory(dir) && bf_directory_lacks_log(bifang_host(), dir);
}

typedef struct Search
{
	const char *suffix;
	bool is_dir;
	const char *table_uuid; /* NULL: any table */
	BifangOrphanVisit visit;
	BifangOrphanVisit unknown; /* see bifang_orphan_offloads */
	void *arg;
	int64 first; /* ledgers below it were released */
	BfStore *store;
	int64 table_id; /* the table whose offload files are searched */
} Search;

static void
search(const Search *s, const char *dir, List *names)
{
	/* A file goes before the one that casts doubt on it. */
	list_sort(names, bifang_compare_texts);
	bifang_foreach (const char, name, names)
	{
		int64 id = bf_ledger_of_name(name, s->suffix);
		BifangGarbage g = {.is_dir = s->is_dir};
		bool known;
		bool ours;

		CHECK_FOR_INTERRUPTS();
		if (id < s->first || bifang_writer_has_added(id))
			continue;
		g.path = psprintf("%s/%s", dir, name);
		ours = !s->is_dir || is_our_ledger(g.path, s->table_uuid);
		if (!ours &&
			(s->table_uuid != NULL || bifang_owner_of(NULL, g.path, NULL) != BIFANG_OWNER_NONE))
			continue;
		if (!is_orphan(s->table_id, id, g.path, s->is_dir, &known))
			continue;
		Assert(bifang_ledger_is_locked(id));
		if (!s->is_dir && !known && name[bf_name_final_length(name)] == '\0' &&
			!bifang_witness_doubts(s->store, g.path))
			s->unknown(s->arg, &g);
		else if (ours)
			s->visit(s->arg, &g);
		else
			bifang_notice_path_stays(
				g.path, "It is unreferenced, but it lacks this database's ownership marker.");
		bifang_unlock_ledger(id);
	}
}

void
bifang_orphan_ledgers(const char *live_dir, const char *table_uuid, BifangOrphanVisit visit,
					  void *arg)
{
	const Search s = {
		.suffix = "", .is_dir = true, .table_uuid = table_uuid, .visit = visit, .arg = arg};

	search(&s, live_dir, bifang_names_if_readable(NULL, live_dir));
}

static void
search_offloads(BifangFileSearch *files, BifangOrphanVisit visit, BifangOrphanVisit unknown,
				void *arg)
{
	const BfIceTable *t = files->core.t;
	const Search s = {.suffix = ".bfo",
					  .visit = visit,
					  .unknown = unknown,
					  .arg = arg,
					  .first = bf_ice_released(t->metadata),
					  .store = t->location.store,
					  .table_id = files->row->id};

	bifang_foreach (const char, dir, files->offload_dirs)
		search(&s, dir, bifang_names_to_sweep(files, dir));
}

void
bifang_orphan_offloads(const BifangLakeTable *row, const BfIceTable *t, BifangOrphanVisit visit,
					   BifangOrphanVisit unknown, void *arg)
{
	BifangGarbageRun run = bifang_garbage_run();
	BifangFileSearch files = bifang_file_search(&run, row, t);

	search_offloads(&files, visit, unknown, arg);
}

static void
remove_ledger(void *arg, const BifangGarbage *g)
{
	BifangGarbageRun *run = arg;

	if (!bifang_lease_is_contested(list_make1(g->path)))
		run->removed += bifang_remove_garbage_path(run, NULL, g);
}

void
bifang_remove_orphan_ledgers(BifangGarbageRun *run)
{
	const Search s = {.suffix = "", .is_dir = true, .visit = remove_ledger, .arg = run};

	bifang_foreach (const char, dir, bifang_live_directories(bifang_catalog_all_ledgers(NULL)))
	{
		BfError err = {0};
		List *names;

		if (bifang_listing_read(NULL, dir, false, &names, &err) == BF_OK)
			search(&s, dir, names);
		else
			bifang_garbage_failed(run, WARNING, &err);
	}
}

/* The file may be a successor's, so the lease is asked for after the file was found. It may also be
 * a predecessor's, who can still take the lease back. */
static void
remove_offload(void *arg, const BifangGarbage *g)
{
	BifangFileSearch *files = arg;
	const BfIceTable *t = files->core.t;

	if (!bifang_lease_is_recent(t->location.found) &&
		bifang_table_may_remove(t, files->row->metadata_location) &&
		!bifang_lease_is_contested(list_make1(g->path)))
		files->run->removed += bifang_remove_garbage_path(files->run, t->location.store, g);
}

static void
keep_unknown(void *arg, const BifangGarbage *g)
{
	BifangFileSearch *files = arg;

	if (bf_is_load_file(g->path))
		files->kept_loads = lappend(files->kept_loads, g->path);
	bifang_notice_path_stays(
		g->path, "Its ledger is not in the catalog, so it may hold the only copy of its rows.");
}

void
bifang_remove_orphan_offloads(BifangFileSearch *files)
{
	search_offloads(files, remove_offload, keep_unknown, files);
}
