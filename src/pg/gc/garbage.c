/*
 * pg/gc/garbage.c: bifang.remove_garbage() and the search for left-overs.
 *
 * A queued path was named by rows until transaction `xid` changed them. Once xid is older than what
 * any snapshot of the database may still need (running transactions, prepared ones, physical
 * slots and standbys that report), nobody can be shown the path any more and the files go. The
 * queue row is deleted in the same transaction; should that roll back, the next run finds nothing
 * to remove and deletes the row again.
 *
 * A left-over was never named by a committed row. It is told from a file of a running transaction
 * by the ledger's lock, which one that makes or offloads a ledger holds from before the file exists
 * until there is a row that names it, seen here although it is not committed.
 *
 * Files of commits that never came about, and of snapshots that have expired, are found by
 * pg/gc/commits.c, data, delete and offload files by unnamed.c. They wait in the queue, since a
 * running scan may stand at metadata that named them, and for bifang.garbage_grace: other engines
 * and standbys read too, and hold back no horizon. Their age, for which commits.c looks because of
 * commits that still go on, says nothing of this: what a snapshot named for years is garbage only
 * since it expired. Whether something names them is looked at again whenever garbage is removed;
 * what was named meanwhile begins anew. Where that cannot be known, a file keeps its place.
 *
 * What a row of any table names stays, by whatever path it is reached, and so does what lies in
 * directories that are not marked as this database's own (pg/write/owner.h).
 */
#include "pg/gc/garbage.h"

#include "access/table.h"
#include "access/transam.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "fmgr.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/procarray.h"
#include "tcop/utility.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "base/sort.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/walls.h"
#include "pg/gc/named.h"
#include "pg/gc/objects.h"
#include "pg/gc/places.h"
#include "pg/gc/purge.h"
#include "pg/gc/shared.h"
#include "pg/gc/unnamed.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/storage/cache_file.h"
#include "pg/write/ledger.h"
#include "pg/write/locks.h"
#include "pg/write/owner.h"
#include "pg/write/table.h"
#include "pg/write/witness.h"

PG_FUNCTION_INFO_V1(bifang_remove_garbage);

/* Removing ------------------------------------------------------------------------------------ */

BF_PRINTF(2, 3)
static void
notice(const char *path, const char *fmt, ...)
{
	char why[200];
	va_list args;

	va_start(args, fmt);
	vsnprintf(why, sizeof why, fmt, args);
	va_end(args);
	ereport(NOTICE, (errmsg("\"%s\" is not removed", bifang_shown(path)), errdetail("%s", why)));
}

/* Does the directory say that it is ours? One in the data directory that says nothing is, too. */
static bool
is_our_directory(BfStore *store, const char *dir)
{
	BifangOwner owner = bifang_owner_of(store, dir, NULL);

	return owner == BIFANG_OWNER_OURS ||
		   (owner == BIFANG_OWNER_NONE && bifang_in_data_directory(dir));
}

static BfStatus
only_owner(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	bool *only = arg;

	(void) kind;
	(void) err;
	*only &= strcmp(name, BIFANG_OWNER_FILE) == 0 || strcmp(name, BIFANG_OLD_OWNER_FILE) == 0;
	return BF_OK;
}

/* A table's directory goes when nothing but our mark is left in it. */
static void
remove_table_directory(const char *dir)
{
	const BfHost *host = bifang_host();
	bool only = true;
	BfError err = {0};

	Assert(dir[0] == '/' && dir[1] != '\0');
	if (host->list(host, dir, only_owner, &only, &err) == BF_OK && only &&
		host->unlink(host, psprintf("%s/" BIFANG_OLD_OWNER_FILE, dir), &err) == BF_OK &&
		host->unlink(host, psprintf("%s/" BIFANG_OWNER_FILE, dir), &err) == BF_OK &&
		host->rmdir(host, dir, &err) == BF_OK &&
		host->sync_dir(host, bifang_parent_of(dir), &err) == BF_OK)
		return;
	bf_error_clear(&err); /* something else is in it */
}

/* An object, or a part of a table in a store. Raises the store's errors. */
static bool
remove_remote(BfStore *store, const BifangGarbage *g, HTAB *named)
{
	const char *dir = bifang_parent_of(g->path);
	BifangRemoved removed = {0};
	BifangFileId id;

	(void) bifang_file_id(g->is_dir ? dir : g->path, &id);
	if (bifang_is_named(named, id))
	{
		notice(g->path, "The catalog still references it or its table or ledger.");
		return false;
	}
	if (!g->is_dir)
		bifang_store_remove(store, list_make1(g->path));
	else if (is_our_directory(store, dir))
		bifang_remove_table_part(store, g->path, named, &removed);
	else if (bifang_names_in(bifang_listing(store), g->path) != NIL)
	{
		notice(g->path, "It is not marked as a directory of this database.");
		return false;
	}
	if (removed.kept > 0)
		notice(removed.first, INT64_FORMAT " such entries are none that this database makes.",
			   removed.kept);
	return true;
}

/* True: nothing of ours is there any more. */
static bool
remove_path(const BifangGarbage *g, HTAB *named)
{
	const char *name = strrchr(g->path, '/') + 1;
	bool part = g->is_dir && bifang_is_table_part(name);
	char *parent = bifang_parent_of(g->path);
	const char *marked = part ? parent : g->path;
	BifangRemoveKind kind = !g->is_dir ? BIFANG_REMOVE_FILE
							: part	   ? BIFANG_REMOVE_TABLE
									   : BIFANG_REMOVE_LEDGER;
	BifangRemoved removed;
	BifangFileId id;
	BfError err = {0};

	Assert(g->path[0] == '/');
	if (!bifang_file_id(g->path, &id))
	{
		if (errno != ENOENT && errno != ENOTDIR)
		{
			(void) bf_error_errno(&err, errno, g->path, "stat");
			bifang_warn(WARNING, &err);
			return false;
		}
		if (part)
			remove_table_directory(parent);
		return true;
	}
	if (bifang_is_named(named, id) ||
		(part && bifang_file_id(parent, &id) && bifang_is_named(named, id)))
	{
		notice(g->path, "The catalog still references it or its table or ledger.");
		return false;
	}
	if (g->is_dir && !is_our_directory(NULL, marked))
	{
		notice(g->path, "It is not marked as a directory of this database.");
		return false;
	}
	if (bifang_remove(g->path, kind, bifang_is_named, named, &removed, &err) != BF_OK)
	{
		if (err.code == BF_ERR_CANCEL)
			bifang_report(&err);
		bifang_warn(WARNING, &err);
		return false;
	}
	if (removed.kept > 0)
		notice(removed.first, INT64_FORMAT " such entries are none that this database makes.",
			   removed.kept);
	else if (part)
		remove_table_directory(parent);
	return true;
}

/* A store that does not answer must not keep other tables' garbage. Returns whether it did. */
static bool
try_in_store(void (*work)(void *arg), void *arg, const char *path)
{
	const ErrorData *error = bifang_attempt(work, arg);

	if (error != NULL)
		ereport(WARNING, (errcode(error->sqlerrcode),
						  errmsg("garbage of \"%s\" stays for a later run", bifang_shown(path)),
						  errdetail("%s", error->message)));
	return error == NULL;
}

/* The queue ----------------------------------------------------------------------------------- */

/* The horizon of this database's ordinary tables. That of system catalogs would also wait for the
 * logical replication slots of every database, which read no files of ours. */
static FullTransactionId
oldest_visible_horizon(void)
{
	Relation queue = bifang_rows_open("garbage", AccessShareLock);
	TransactionId horizon = GetOldestNonRemovableTransactionId(queue);
	FullTransactionId next = ReadNextFullTransactionId();
	uint32 epoch = EpochFromFullTransactionId(next);

	table_close(queue, AccessShareLock);
	if (horizon > XidFromFullTransactionId(next))
		epoch--;
	return FullTransactionIdFromEpochAndXid(epoch, horizon);
}

/* Has it been queued for the time that readers elsewhere have? */
static bool
has_waited(const BifangGarbage *g)
{
	return GetCurrentTimestamp() - g->queued_at >=
		   (TimestampTz) bifang_garbage_grace_s * USECS_PER_SEC;
}

typedef struct Queued
{
	const BifangGarbage *garbage;
	HTAB *named;
	bool done;
} Queued;

static void
do_queued(void *arg)
{
	Queued *q = arg;
	BfStore *store = bifang_store_of_place(q->garbage->path);

	if (store == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_OBJECT),
				 errmsg("no server has this location as its warehouse or offload_location")));
	if (bifang_witness_is_queued(q->garbage))
		bifang_witness_write_queued(store, q->garbage);
	q->done = bifang_witness_is_queued(q->garbage) || remove_remote(store, q->garbage, q->named);
}

static bool
remove_queued_path(const BifangGarbage *g, HTAB *named)
{
	Queued q = {g, named, false};

	if (!bf_is_uri(g->path))
		return remove_path(g, named);
	return try_in_store(do_queued, &q, g->path) && q.done;
}

/* Before anything is removed, or a marker would come back into an empty directory. Nothing is ours
 * to mark outside a server's warehouse. Returns the other rows. */
static List *
write_markers(List *queued)
{
	ListCell *lc;

	foreach (lc, queued)
	{
		const BifangGarbage *g = lfirst(lc);

		if (!bifang_witness_is_queued(g))
			continue;
		if (bifang_store_of_place(g->path) == NULL || remove_queued_path(g, NULL))
			bifang_catalog_delete_garbage(g);
		queued = foreach_delete_current(queued, lc);
	}
	return queued;
}

/*
 * A transaction that queued a path may have been committed with synchronous_commit off: were its
 * files gone and its commit lost, committed rows would be missing. Its record stands before those
 * of our row locks, so WAL is written out up to there. What can't be removed stays in the queue.
 * Files wait for their table to be looked at, a purged table for backups that still have it.
 */
static int64
remove_queued(HTAB *named, List **files)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	FullTransactionId horizon = oldest_visible_horizon();
	List *queued = bifang_catalog_take_garbage(horizon, snap);
	int64 removed = 0;
	ListCell *lc;

	*files = NIL;
	UnregisterSnapshot(snap);
	Assert(queued == NIL || TransactionIdIsValid(GetTopTransactionIdIfAny()));
	if (queued != NIL)
		XLogFlush(XactLastRecEnd);
	queued = write_markers(queued);
	foreach (lc, queued)
	{
		BifangGarbage *g = lfirst(lc);

		CHECK_FOR_INTERRUPTS();
		if (!g->is_dir)
			*files = lappend(*files, g);
		else if (bifang_is_table_part(strrchr(g->path, '/') + 1) && !has_waited(g))
			continue;
		if (!g->is_dir || !remove_queued_path(g, named))
			continue;
		bifang_catalog_delete_garbage(g);
		removed++;
	}
	return removed;
}

/* Looking for left-overs ---------------------------------------------------------------------- */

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

/* Nobody writes the ledger, and its row, if there is one, names another path. *known: there is. */
static bool
is_orphan(int64 ledger_id, const char *path, bool is_dir, bool *known)
{
	Snapshot snap;
	List *versions;
	ListCell *lc;
	bool orphan = true;

	if (!bifang_lock_ledger(ledger_id, false))
		return false;
	versions = bifang_catalog_ledger_versions(ledger_id);
	*known = versions != NIL;
	foreach (lc, versions)
	{
		const BifangLedger *l = lfirst(lc);
		const char *named = is_dir ? l->live_dir : l->offload_path;

		/* The file of one that was released after its table was looked at has to wait like others.
		 */
		orphan = orphan && (is_dir || !l->released);
		orphan = orphan && (named == NULL || !bifang_same_file(named, path));
		orphan = orphan && !may_have_moved(l, path, is_dir);
	}
	snap = RegisterSnapshot(GetLatestSnapshot());
	orphan = orphan && !bifang_catalog_is_queued(path, snap);
	UnregisterSnapshot(snap);
	if (!orphan)
		bifang_unlock_ledger(ledger_id);
	return orphan;
}

static BfStatus
no_log(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	bool *none = arg;
	size_t n = strlen(name);

	(void) kind;
	(void) err;
	*none &= n < 4 || strcmp(name + n - 4, ".log") != 0;
	return BF_OK;
}

/* Whoever makes a ledger's directory says first whose it is: one that says nothing, and has no
 * bytes yet, is left from a crash just then. */
static bool
is_our_ledger(const char *dir, const char *table_uuid)
{
	const BfHost *host = bifang_host();
	BifangMark mark;
	BifangMarkState state = bifang_mark_read(NULL, dir, &mark);
	bool none = true;
	BfError err = {0};

	/* What does not say which catalog had it may be of one that was dropped. */
	if (state == BIFANG_MARK_READ)
		return mark.catalog_id[0] != '\0' &&
			   bifang_owner_by(&mark, dir, table_uuid) == BIFANG_OWNER_OURS;
	if (state != BIFANG_MARK_NONE || table_uuid != NULL)
		return false;
	return bifang_in_data_directory(dir) && host->list(host, dir, no_log, &none, &err) == BF_OK &&
		   none;
}

typedef struct Search
{
	const char *suffix;
	bool is_dir;
	const char *table_uuid; /* NULL = of any */
	BifangOrphanVisit visit;
	BifangOrphanVisit unknown; /* garbage.h */
	void *arg;
	int64 first; /* ledgers below it were released */
	BfStore *store;
} Search;

static int
compare_names(const ListCell *a, const ListCell *b)
{
	return strcmp(lfirst(a), lfirst(b));
}

static void
search(const Search *s, const char *dir)
{
	List *names = bifang_names_if_readable(bifang_listing(s->store), dir);
	ListCell *lc;

	/* A file goes before the one that casts doubt on it. */
	list_sort(names, compare_names);
	foreach (lc, names)
	{
		const char *name = lfirst(lc);
		int64 id = bifang_ledger_of_name(name, s->suffix);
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
		if (!is_orphan(id, g.path, s->is_dir, &known))
			continue;
		Assert(bifang_ledger_is_locked(id));
		if (!s->is_dir && !known && name[bifang_final_length(name)] == '\0' &&
			!bifang_witness_doubts(s->store, g.path))
			s->unknown(s->arg, &g);
		else if (ours)
			s->visit(s->arg, &g);
		else
			notice(g.path, "It is unreferenced, but it lacks this database's ownership marker.");
		bifang_unlock_ledger(id);
	}
}

void
bifang_orphan_ledgers(const char *live_dir, const char *table_uuid, BifangOrphanVisit visit,
					  void *arg)
{
	Search s = {"", true, table_uuid, visit, NULL, arg, 0};

	search(&s, live_dir);
}

void
bifang_orphan_offloads(const BifangLakeTable *row, const BfIceTable *t, BifangOrphanVisit visit,
					   BifangOrphanVisit unknown, void *arg)
{
	Search s = {".bfo",			  false, NULL, visit, unknown, arg, bf_ice_released(t->metadata),
				t->location.store};

	if (bifang_table_is_own(t) && bifang_table_may_remove(t, row->metadata_location))
	{
		const char *dirs[] = {bifang_table_offload_dir(t),
							  psprintf("%s/" BIFANG_OLD_OFFLOAD_DIR, t->location.found)};

		for (int i = 0; i < (int) lengthof(dirs); i++)
			if (bifang_is_reached_directly(bifang_parent_of(dirs[i]), dirs[i]))
				search(&s, dirs[i]);
	}
}

/* A file of the queue that no snapshot of this cluster can lead to any more. */
typedef struct Waiting
{
	BifangGarbage *garbage;
	bool is_left;	/* and that nothing names */
	bool is_judged; /* its table was looked at completely */
} Waiting;

typedef struct Sweep
{
	HTAB *named;
	Waiting *waiting; /* by path */
	int n_waiting;
	char **queued; /* paths of all files of the queue, sorted */
	int n_queued;
	int64 removed;
	bool removed_objects; /* of tables in stores */
	bool orphans_only;
	bool unread;				/* a table could not be looked at completely */
	const BifangLakeTable *row; /* the table at hand */
	BfStore *store;				/* its store */
} Sweep;

static void
sweep_orphan(void *arg, const BifangGarbage *g)
{
	Sweep *s = arg;

	s->removed +=
		bf_is_uri(g->path) ? remove_remote(s->store, g, s->named) : remove_path(g, s->named);
}

static void
keep_unknown(void *arg, const BifangGarbage *g)
{
	(void) arg;
	notice(g->path, "Its ledger is not in the catalog, so it may hold the only copy of its rows.");
}

static int
compare_waiting(const void *a, const void *b)
{
	const Waiting *x = a;
	const Waiting *y = b;

	return strcmp(x->garbage->path, y->garbage->path);
}

static int
compare_paths(const void *a, const void *b)
{
	return strcmp(*(const char *const *) a, *(const char *const *) b);
}

static void
sort_queue(Sweep *s, const List *files)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	List *queued = bifang_catalog_queued_files(snap);
	ListCell *lc;

	UnregisterSnapshot(snap);
	s->waiting = palloc0(sizeof *s->waiting * (Size) Max(1, list_length(files)));
	foreach (lc, files)
		s->waiting[s->n_waiting++].garbage = lfirst(lc);
	qsort(s->waiting, (size_t) s->n_waiting, sizeof *s->waiting, compare_waiting);
	s->queued = palloc(sizeof *s->queued * (Size) Max(1, list_length(queued)));
	Assert(s->n_waiting == list_length(files));
	foreach (lc, queued)
		s->queued[s->n_queued++] = lfirst(lc);
	qsort(s->queued, (size_t) s->n_queued, sizeof *s->queued, compare_paths);
}

/* Asked after files were found that the row's metadata does not name. They are no commit's that
 * is still open, or has ended since, if nobody works on the table and the pointer stands. The xid
 * of the queue says nothing of that: it may be older than the committer's. */
static bool
is_at_rest(const BifangLakeTable *row)
{
	const BifangOptions name = {.ns = row->ns, .table = row->name};
	BifangLakeTable now;
	Snapshot snap;
	bool found;

	if (bifang_table_is_staging(row->id))
		return false;
	if (!bifang_table_is_locked(row->id, BIFANG_TABLE_MAINTAIN))
	{
		if (!bifang_try_lock_table(row->id, BIFANG_TABLE_MAINTAIN))
			return false;
		bifang_unlock_table(row->id, BIFANG_TABLE_MAINTAIN);
	}
	snap = RegisterSnapshot(GetLatestSnapshot());
	found = bifang_catalog_find_table(row->catalog, &name, snap, &now);
	UnregisterSnapshot(snap);
	return found && strcmp(now.metadata_location, row->metadata_location) == 0;
}

/* Objects are removed together afterwards, which takes few requests. */
static bool
remove_or_collect(Sweep *s, const BifangGarbage *g, List **objects)
{
	BifangFileId id;

	if (!bf_is_uri(g->path))
		return remove_path(g, s->named);
	if (bifang_file_id(g->path, &id) && bifang_is_named(s->named, id))
		return false;
	*objects = lappend(*objects, g->path);
	s->removed_objects = true;
	return true;
}

/* False: not all of the table's files could be looked at. */
static bool
sweep_commits(Sweep *s, const BifangLakeTable *row, const BfIceTable *t)
{
	bool complete = true;
	List *left = bifang_unnamed_files(row, t, &complete);
	bool at_rest = left != NIL && is_at_rest(row);
	List *objects = NIL;
	ListCell *lc;

	foreach (lc, left)
	{
		char *path = lfirst(lc);
		BifangGarbage g = {.path = path};
		Waiting key = {.garbage = &g};
		Waiting *waiting =
			bsearch(&key, s->waiting, (size_t) s->n_waiting, sizeof key, compare_waiting);

		CHECK_FOR_INTERRUPTS();
		if (waiting == NULL)
		{
			if (at_rest &&
				bsearch(&path, s->queued, (size_t) s->n_queued, sizeof path, compare_paths) == NULL)
				bifang_catalog_insert_garbage(path, false, "not named");
			continue;
		}
		Assert(!waiting->garbage->is_dir);
		waiting->is_left = true;
		if (!has_waited(waiting->garbage) || !remove_or_collect(s, waiting->garbage, &objects))
			continue;
		bifang_catalog_delete_garbage(waiting->garbage);
		s->removed++;
	}
	bifang_store_remove(s->store, objects);
	return complete;
}

/* They stay in the queue: those that have not waited yet, or all. */
static void
keep_shared(Sweep *s, const BfIceTable *t, bool all)
{
	for (int i = 0; i < s->n_waiting; i++)
		if (bifang_is_shared(t, s->waiting[i].garbage->path) &&
			(all || !has_waited(s->waiting[i].garbage)))
			s->waiting[i].is_left = true;
}

/* What the catalog still names leaves the queue, and the next expiry puts it there again. */
static void
sweep_shared(Sweep *s, const BifangLakeTable *row, const BfIceTable *t)
{
	List *due = NIL;
	List *objects = NIL;

	for (int i = 0; i < s->n_waiting; i++)
		if (!s->waiting[i].is_left && bifang_is_shared(t, s->waiting[i].garbage->path) &&
			has_waited(s->waiting[i].garbage))
			due = lappend(due, s->waiting[i].garbage->path);
	if (due != NIL && !bifang_shared_keep_unnamed(row, &due))
	{
		keep_shared(s, t, true);
		return;
	}
	keep_shared(s, t, false);
	for (int i = 0, at = 0; i < s->n_waiting && at < list_length(due); i++)
	{
		Waiting *w = &s->waiting[i];

		if (w->garbage->path != list_nth(due, at))
			continue;
		at++;
		w->is_left = true;
		if (!remove_or_collect(s, w->garbage, &objects))
			continue;
		bifang_catalog_delete_garbage(w->garbage);
		s->removed++;
	}
	bifang_store_remove(s->store, objects);
}

void
bifang_update_marked_name(const BifangLakeTable *row, const BfIceTable *t)
{
	const BifangMark ours = bifang_mark_ours(t->metadata->uuid, row->ns, row->name);
	BifangMark m;

	if (bifang_table_may_remove(t, row->metadata_location) &&
		bifang_mark_read(t->location.store, t->location.found, &m) == BIFANG_MARK_READ &&
		!bifang_mark_has_left(&m) && m.name[0] != '\0' &&
		(strcmp(m.ns, ours.ns) != 0 || strcmp(m.name, ours.name) != 0))
		bifang_mark_write(t->location.store, t->location.found, &ours);
}

/* Files outside the table's directory are judged only by a run that has looked at all tables. */
static void
note_judged(Sweep *s, const BfIceTable *t)
{
	const char *prefix = psprintf("%s/", t->location.found);
	int at;

	BF_SEARCH(int, at, s->n_waiting, i, strcmp(s->waiting[i].garbage->path, prefix) < 0);
	for (; at < s->n_waiting && strncmp(s->waiting[at].garbage->path, prefix, strlen(prefix)) == 0;
		 at++)
		s->waiting[at].is_judged = true;
}

static void
sweep_row(void *arg)
{
	Sweep *s = arg;
	const BifangLakeTable *row = s->row;
	BfArena *arena =
		bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	BfIceTable *t;
	bool complete;
	BfError err = {0};

	/* What can't be read is check()'s to report. */
	if (bf_ice_load(arena, s->store, row->metadata_location, NULL, &t, &err) != BF_OK)
	{
		if (err.code == BF_ERR_CANCEL)
			bifang_report(&err);
		s->unread = true;
		return;
	}
	bifang_orphan_offloads(row, t, sweep_orphan, keep_unknown, s);
	complete = s->orphans_only || sweep_commits(s, row, t);
	if (!s->orphans_only && bf_ice_is_mirror(t->metadata))
		sweep_shared(s, row, t);
	bifang_witness_catch_up(s->store, row);
	bifang_update_marked_name(row, t);
	s->unread |= !complete;
	if (complete)
		note_judged(s, t);
}

/* There may be very many tables: nothing stays of one. */
static bool
sweep_table(void *arg, const BifangLakeTable *row)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang swept table", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	Sweep *s = arg;
	int64 removed = s->removed;

	s->row = row;
	s->store = bifang_store_of_row(row);
	if (!bf_is_uri(row->metadata_location))
		sweep_row(s);
	else if (!try_in_store(sweep_row, s,
						   bifang_parent_of(bifang_parent_of(row->metadata_location))))
	{
		s->removed = removed;
		s->unread = true;
	}
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
	return true;
}

/* What was waiting and is not left over after all, or whose table is gone. */
static void
forget_files(const Sweep *s)
{
	for (int i = 0; i < s->n_waiting; i++)
	{
		CHECK_FOR_INTERRUPTS();
		if (!s->waiting[i].is_left && (s->waiting[i].is_judged || !s->unread))
			bifang_catalog_delete_garbage(s->waiting[i].garbage);
	}
}

static void
sweep_live(Sweep *s, List *ledgers)
{
	List *dirs = bifang_live_directories(ledgers);
	ListCell *lc;

	foreach (lc, dirs)
		bifang_orphan_ledgers(lfirst(lc), NULL, sweep_orphan, s);
}

void
bifang_remove_orphans(void)
{
	List *ledgers = bifang_ledgers_now();
	Sweep s = {.named = bifang_named(ledgers, false), .orphans_only = true};

	sweep_live(&s, ledgers);
	bifang_catalog_visit_tables(sweep_table, &s);
}

Datum
bifang_remove_garbage(PG_FUNCTION_ARGS)
{
	List *ledgers;
	List *files;
	Sweep s = {0};

	PreventCommandIfReadOnly("bifang.remove_garbage()");
	bifang_catalog_check_adopted();
	bifang_catalog_refresh_names();
	bifang_purge_dropped_tables();
	ledgers = bifang_ledgers_now();
	s.named = bifang_named(ledgers, false);
	s.removed = remove_queued(s.named, &files);
	sort_queue(&s, files);
	sweep_live(&s, ledgers);
	bifang_catalog_visit_tables(sweep_table, &s);
	forget_files(&s);
	/* Whoever waits for no reader may be erasing rows. The cache cannot tell which file had them.
	 */
	if (s.removed_objects && bifang_garbage_grace_s == 0 && MyBackendType != B_BG_WORKER)
		bifang_cache_file_empty(bifang_store_cache_directory);
	CommandCounterIncrement();
	PG_RETURN_INT32((int32) s.removed);
}
