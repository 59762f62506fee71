/*
 * pg/write/witness.c: see witness.h.
 */
#include "pg/write/witness.h"

#include "access/xact.h"
#include "common/string.h"
#include "utils/memutils.h"

#include "io/source.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/remove.h"
#include "pg/write/owner.h"

#define DROPPED "\ndropped"

typedef struct Due
{
	SubTransactionId subid;
	const char *dir;
	const char *path;
	const char *next;
	const char *text; /* NULL: the file is removed */
} Due;

/* In TopTransactionContext, oldest first. */
static List *due = NIL;
static const char *first_left = NULL; /* in TopTransactionContext */

static char *
table_dir_of(const char *metadata_path)
{
	char *dir = pstrdup(metadata_path);

	Assert(dir[0] == '/');
	get_parent_directory(dir);
	get_parent_directory(dir);
	return dir;
}

static const char *
read_text(const char *table_dir)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "witness", BIFANG_ARENA_MAX_METADATA);
	const char *path = psprintf("%s/metadata/" BIFANG_WITNESS_FILE, table_dir);
	const char *text = "";
	BfError err = {0};
	BfView bytes;
	BfStatus status = bf_source_read_all(arena, path, MAXPGPATH, NULL, &bytes, &err);

	if (status == BF_ERR_CANCEL)
		bifang_report(&err);
	if (status == BF_OK && bytes.len > 0)
		text = pnstrdup((const char *) bytes.ptr, bytes.len);
	bifang_arena_free(arena);
	return text;
}

static void
say_at_commit(const char *table_uuid, const char *table_dir, const char *text)
{
	MemoryContext old;
	Due *d;

	if (table_uuid == NULL || bifang_owner_of(table_dir, table_uuid) != BIFANG_OWNER_OURS)
		return;
	old = MemoryContextSwitchTo(TopTransactionContext);
	d = palloc(sizeof *d);
	d->subid = GetCurrentSubTransactionId();
	d->dir = psprintf("%s/metadata", table_dir);
	d->path = psprintf("%s/" BIFANG_WITNESS_FILE, d->dir);
	d->next = psprintf("%s/" BIFANG_NEXT_WITNESS_FILE, d->dir);
	d->text = pstrdup(text);
	due = lappend(due, d);
	MemoryContextSwitchTo(old);
}

void
bifang_witness(const char *table_uuid, const char *metadata_path)
{
	say_at_commit(table_uuid, table_dir_of(metadata_path), strrchr(metadata_path, '/') + 1);
}

bool
bifang_move_pointer(const BifangLakeTable *row, const char *metadata_path)
{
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
bifang_witness_catch_up(const BifangLakeTable *row)
{
	const char *path = row->metadata_location;

	if (strcmp(read_text(table_dir_of(path)), strrchr(path, '/') + 1) != 0)
		bifang_witness(row->uuid, path);
}

void
bifang_witness_drop(const char *table_uuid, const char *metadata_path)
{
	say_at_commit(table_uuid, table_dir_of(metadata_path),
				  psprintf("%s" DROPPED, strrchr(metadata_path, '/') + 1));
}

void
bifang_witness_purge(const char *table_uuid, const char *table_dir)
{
	say_at_commit(table_uuid, table_dir, BIFANG_WITNESS_PURGED);
}

const char *
bifang_witness_read(const char *table_dir)
{
	const char *text = read_text(table_dir);

	return pnstrdup(text, strcspn(text, "\n"));
}

bool
bifang_witness_says_dropped(const char *table_dir)
{
	return strstr(read_text(table_dir), DROPPED) != NULL;
}

void
bifang_witness_doubt(const char *offload_path)
{
	const BfHost *host = bifang_host();
	MemoryContext old = MemoryContextSwitchTo(TopTransactionContext);
	Due *d = palloc0(sizeof *d);
	BfError err = {0};
	int file;

	d->subid = GetCurrentSubTransactionId();
	d->dir = pnstrdup(offload_path, (Size) (strrchr(offload_path, '/') - offload_path));
	d->path = psprintf("%s" BIFANG_DOUBT_SUFFIX, offload_path);
	due = lappend(due, d);
	MemoryContextSwitchTo(old);
	BIFANG_CHECK(host->mkdirs(host, d->dir, &err), &err);
	BIFANG_CHECK(host->open(host, d->path, BF_OPEN_CREATE_NEW, &file, &err), &err);
	host->close(host, file);
	bifang_remove_on_abort(d->path, 0);
	BIFANG_CHECK(host->sync_dir(host, d->dir, &err), &err);
}

bool
bifang_witness_doubts(const char *offload_path)
{
	BifangFileId id;

	return bifang_file_id(psprintf("%s" BIFANG_DOUBT_SUFFIX, offload_path), &id);
}

static BfStatus
find_doubt(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	*(bool *) arg |= pg_str_endswith(name, BIFANG_DOUBT_SUFFIX);
	return BF_OK;
}

bool
bifang_witness_doubts_any(const char *table_dir)
{
	const BfHost *host = bifang_host();
	const char *dir = psprintf("%s/" BIFANG_OFFLOAD_DIR, table_dir);
	BfError err = {0};
	bool found = false;

	return host->list(host, dir, find_doubt, &found, &err) == BF_OK && found;
}

static BfStatus
end_doubt(const Due *d, BfError *err)
{
	const BfHost *host = bifang_host();

	BF_TRY(host->unlink(host, d->path, err));
	return host->sync_dir(host, d->dir, err);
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

/* Of two that do this at once the older may win, or leave the file empty: both only say less. */
static BfStatus
replace(const Due *d, BfError *err)
{
	const BfHost *host = bifang_host();
	BfStatus status;
	int file;

	Assert(d->dir[0] == '/');
	BF_TRY(host->unlink(host, d->next, err));
	BF_TRY(host->open(host, d->next, BF_OPEN_CREATE_NEW, &file, err));
	status = host->write_at(host, file, 0, d->text, strlen(d->text), err);
	if (status == BF_OK)
		status = host->sync(host, file, err);
	host->close(host, file);
	BF_TRY(status);
	BF_TRY(host->rename(host, d->next, d->path, err));
	return host->sync_dir(host, d->dir, err);
}

void
bifang_witness_end(bool committed)
{
	List *all = committed ? due : NIL;
	ListCell *lc;

	due = NIL;
	first_left = NULL;
	foreach (lc, all)
	{
		const Due *d = lfirst(lc);
		const ListCell *later = lnext(all, lc);
		BfError err = {0};

		if (later != NULL && strcmp(((Due *) lfirst(later))->path, d->path) == 0)
			continue;
		if ((d->text != NULL ? replace(d, &err) : end_doubt(d, &err)) != BF_OK)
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
