/*
 * pg/table/owner/witness.c: see witness.h.
 */
#include "pg/table/owner/witness.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "access/xloginsert.h"
#include "catalog/pg_control.h"
#include "common/string.h"
#include "utils/memutils.h"

#include "iceberg/table/private.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/tables/last_file.h"
#include "pg/server/embedded.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/storage/storage.h"
#include "pg/table/owner/owner.h"
#include "lake/maintain/commit_marker.h"

#define DROPPED "\ndropped"
#define UNTIL_PURGED "\nuntil purged"
/* The reason of a queued row; the table's uuid, a space and the text follow. */
#define QUEUED "commit marker "

typedef struct Due
{
	SubTransactionId subid;
	BfMarkerFile file;
	const char *text; /* NULL: the file is removed */
} Due;

/* In TopTransactionContext, oldest first. */
static List *due = NIL;
static bool moved_in_store = false;	  /* a pointer to a store is not committed yet */
static const char *first_left = NULL; /* in TopTransactionContext */

static char *
path_in(const char *table_dir)
{
	return psprintf("%s/" BF_ICE_PRIVATE_DIR "/" BF_COMMIT_MARKER_FILE, table_dir);
}

/* NULL: there is no such file. */
static const char *
read_file(BfStore *store, const char *path)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "witness", BIFANG_ARENA_MAX_METADATA);
	const char *text;

	BIFANG_CALL(bf_commit_marker_read, arena, store, path, &text);
	text = text != NULL ? pstrdup(text) : NULL;
	bifang_arena_free(arena);
	return text;
}

/* Up to release 0.4 the marker lay in `metadata`. */
static const char *
read_text(BfStore *store, const char *table_dir)
{
	const char *text = read_file(store, path_in(table_dir));

	if (text == NULL)
		text = read_file(store, psprintf("%s/metadata/" BF_COMMIT_MARKER_FILE, table_dir));
	return text != NULL ? text : "";
}

static void
say_at_commit(const char *table_uuid, const char *table_dir, const char *text)
{
	MemoryContext old;
	Due *d;

	if (table_uuid != NULL && bf_is_uri(table_dir))
	{
		bifang_catalog_insert_garbage(path_in(table_dir), false,
									  psprintf(QUEUED "%s %s", table_uuid, text));
		return;
	}
	if (table_uuid == NULL || bifang_owner_of(NULL, table_dir, table_uuid) != BIFANG_OWNER_OURS)
		return;
	old = MemoryContextSwitchTo(TopTransactionContext);
	d = palloc(sizeof *d);
	d->subid = GetCurrentSubTransactionId();
	d->file.dir = psprintf("%s/" BF_ICE_PRIVATE_DIR, table_dir);
	d->file.path = psprintf("%s/" BF_COMMIT_MARKER_FILE, d->file.dir);
	d->file.next = psprintf("%s/" BF_NEXT_COMMIT_MARKER_FILE, d->file.dir);
	d->text = pstrdup(text);
	due = lappend(due, d);
	MemoryContextSwitchTo(old);
}

void
bifang_witness(const char *table_uuid, const char *metadata_path)
{
	if (bf_is_uri(metadata_path))
		moved_in_store = true;
	else
		say_at_commit(table_uuid, bifang_table_directory(metadata_path),
					  strrchr(metadata_path, '/') + 1);
}

bool
bifang_witness_is_ahead(BfStore *store, const char *metadata_path, int commits)
{
	return strtoi64(read_text(store, bifang_table_directory(metadata_path)), NULL, 10) - commits >=
		   strtoi64(strrchr(metadata_path, '/') + 1, NULL, 10);
}

/* A row that an engine has made has no uuid. */
static const char *
uuid_of(BfStore *store, const BifangLakeTable *row)
{
	return bifang_lake_table(CurrentMemoryContext, store, row->metadata_location)->metadata->uuid;
}

bool
bifang_owner_has_released(BfStore *store, const char *dir, const BfOwnerMarker *m)
{
	return bifang_mark_has_left(m) || pg_str_endswith(read_text(store, dir), DROPPED);
}

/* Whether another cluster lives only bifang.adopt() or bifang.recover() can say. A table that has
 * gone on beyond that cluster's last commit needs neither, as up to release 0.4. Nor does a new
 * table in the directory of a former one, whose marker neither call would take. A database that has
 * dropped the table leaves its directory to others, unless it will purge it. */
bool
bifang_is_guest(BfStore *store, const BifangLakeTable *row)
{
	const char *dir = bifang_table_directory(row->metadata_location);
	BifangMark m;

	if (bifang_is_embedded(dir) || (bf_is_uri(dir) && store == NULL) ||
		bifang_mark_read(store, dir, &m) != BIFANG_MARK_READ ||
		bifang_owner_has_released(store, dir, &m))
		return false;
	if (bifang_owner_is_in_cluster(m.origin))
		return bifang_owner_lives(m.origin);
	return !bifang_in_data_directory(dir) &&
		   (m.heir == NULL || strcmp(m.heir, bifang_catalog_origin()) != 0) &&
		   (bf_is_uri(dir) || bifang_witness_is_ahead(NULL, row->metadata_location, 0)) &&
		   strcmp(m.uuid, uuid_of(store, row)) == 0;
}

void
bifang_report_guest(const BifangLakeTable *row, int level)
{
	ereport(level, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("the directory of lake table %s.%s belongs to another database", row->ns,
						   row->name),
					errdetail("That database would delete new files there."),
					errhint("If that database is gone for good, call bifang.adopt().")));
}

void
bifang_refuse_guest(const BifangLakeTable *row)
{
	if (bifang_is_guest(NULL, row))
		bifang_report_guest(row, ERROR);
}

bool
bifang_move_pointer(const BifangLakeTable *row, const char *metadata_path)
{
	bifang_refuse_guest(row);
	if (!bifang_catalog_move_pointer(row, metadata_path))
		return false;
	if (first_left == NULL)
		first_left = MemoryContextStrdup(TopTransactionContext, row->metadata_location);
	bifang_witness(row->uuid, metadata_path);
	return true;
}

const char *
bifang_pointer_first_left(void)
{
	return first_left;
}

void
bifang_pointer_forget_moves(void)
{
	first_left = NULL;
}

/* A record of its own, because the insert position can lie behind a page header that is not
 * written yet. */
static void
flush_wal(void)
{
	char nothing = 0;

	XLogBeginInsert();
	XLogRegisterData(&nothing, 1);
	XLogFlush(XLogInsert(RM_XLOG_ID, XLOG_NOOP));
}

/* What the text says was committed, but perhaps with synchronous_commit off. */
static void
say_now(BfStore *store, const char *table_uuid, const char *table_dir, const char *text)
{
	if (table_uuid == NULL || bifang_owner_of(store, table_dir, table_uuid) != BIFANG_OWNER_OURS)
		return;
	flush_wal();
	(void) bifang_store_put(store, path_in(table_dir), text, BF_STORE_REPLACE);
}

void
bifang_witness_catch_up(BfStore *store, const BifangLakeTable *row)
{
	const char *path = row->metadata_location;
	const char *name = strrchr(path, '/') + 1;
	const char *said = read_file(store, path_in(bifang_table_directory(path)));

	if (said != NULL && strcmp(said, name) == 0)
		return;
	if (!bf_is_uri(path))
		bifang_witness(row->uuid, path);
	else if (!moved_in_store)
		say_now(store, row->uuid, bifang_table_directory(path), name);
}

bool
bifang_witness_is_queued(const BifangGarbage *g)
{
	return strncmp(g->reason, QUEUED, strlen(QUEUED)) == 0 &&
		   strchr(g->reason + strlen(QUEUED), ' ') != NULL;
}

void
bifang_witness_write_queued(BfStore *store, const BifangGarbage *g)
{
	const char *uuid = g->reason + strlen(QUEUED);
	size_t n = strcspn(uuid, " ");

	say_now(store, pnstrdup(uuid, n), bifang_table_directory(g->path), uuid + n + 1);
}

void
bifang_witness_drop(const BifangLakeTable *row, bool until_purged)
{
	const char *dir = bifang_table_directory(row->metadata_location);
	const List *log = row->uuid == NULL ? bifang_catalog_ledgers(row->id, NULL) : NIL;
	const char *uuid = log != NIL ? ((BifangLedger *) linitial(log))->table_uuid : row->uuid;

	bifang_last_file_set(dir, NULL);
	bifang_last_file_set(uuid != NULL ? uuid : dir, row->metadata_location);
	say_at_commit(row->uuid, dir,
				  psprintf("%s" DROPPED "%s", strrchr(row->metadata_location, '/') + 1,
						   until_purged ? UNTIL_PURGED : ""));
}

void
bifang_witness_purge(const char *table_uuid, const char *table_dir)
{
	bifang_last_file_set(table_dir, NULL);
	bifang_last_file_set(table_uuid, NULL);
	say_at_commit(table_uuid, table_dir, BIFANG_WITNESS_PURGED);
}

const char *
bifang_witness_read(BfStore *store, const char *table_dir)
{
	const char *text = read_text(store, table_dir);

	return pnstrdup(text, strcspn(text, "\n"));
}

bool
bifang_witness_says_dropped(BfStore *store, const char *table_dir)
{
	return strstr(read_text(store, table_dir), DROPPED) != NULL;
}

void
bifang_witness_doubt(BfStore *store, const char *offload_path)
{
	const BfHost *host = bifang_host();
	MemoryContext old;
	Due *d;
	int file;

	if (bf_is_uri(offload_path))
	{
		(void) bifang_store_put(store, psprintf("%s" BIFANG_DOUBT_SUFFIX, offload_path), "",
								BF_STORE_IF_ABSENT);
		return;
	}
	old = MemoryContextSwitchTo(TopTransactionContext);
	d = palloc0(sizeof *d);

	d->subid = GetCurrentSubTransactionId();
	d->file.dir = pnstrdup(offload_path, (Size) (strrchr(offload_path, '/') - offload_path));
	d->file.path = psprintf("%s" BIFANG_DOUBT_SUFFIX, offload_path);
	due = lappend(due, d);
	MemoryContextSwitchTo(old);
	BIFANG_CALL(host->mkdirs, host, d->file.dir);
	BIFANG_CALL(host->open, host, d->file.path, BF_OPEN_CREATE_NEW, &file);
	host->close(host, file);
	bifang_remove_on_abort(d->file.path, 0);
	BIFANG_CALL(host->sync_dir, host, d->file.dir);
}

bool
bifang_witness_doubts(BfStore *store, const char *offload_path)
{
	return bifang_store_stat(store, psprintf("%s" BIFANG_DOUBT_SUFFIX, offload_path)).file.kind !=
		   BF_PATH_MISSING;
}

bool
bifang_witness_doubts_any(BfStore *store, const char *table_dir)
{
	BfError err = {0};
	List *names;
	ListCell *lc;

	if (bifang_listing_read(bifang_listing(store), psprintf("%s/" BF_OFFLOAD_DIR, table_dir), false,
							&names, &err) != BF_OK)
		return false;
	foreach (lc, names)
		if (pg_str_endswith(lfirst(lc), BIFANG_DOUBT_SUFFIX))
			return true;
	return false;
}

/* A commit record that is flushed, whatever synchronous_commit says. It stands behind those of all
 * transactions whose pointers this one has seen. */
void
bifang_witness_before_commit(void)
{
	if (due == NIL)
		return;
	(void) GetTopTransactionId();
	ForceSyncCommit();
}

void
bifang_witness_end(bool committed)
{
	List *all = committed ? due : NIL;
	ListCell *lc;

	due = NIL;
	first_left = NULL;
	moved_in_store = false;
	foreach (lc, all)
	{
		const Due *d = lfirst(lc);
		const ListCell *later = lnext(all, lc);
		BfError err = {0};

		if (later != NULL && strcmp(((Due *) lfirst(later))->file.path, d->file.path) == 0)
			continue;
		if ((d->text != NULL ? bf_marker_replace(bifang_host(), &d->file, d->text, &err)
							 : bf_marker_remove(bifang_host(), &d->file, &err)) != BF_OK)
			bifang_warn(LOG, &err);
	}
}

/* Those inside of it have higher numbers. */
void
bifang_witness_abort_sub(SubTransactionId subid)
{
	while (due != NIL && ((Due *) llast(due))->subid >= subid)
		due = list_delete_last(due);
}
