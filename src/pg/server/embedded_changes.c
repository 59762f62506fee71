/*
 * pg/server/embedded_changes.c: the rows of the embedded warehouse follow the files that a
 * transaction has written and removed; see embedded.h.
 *
 * A new file is noted and stored later, because a job replaces many of its files before it commits.
 * A rollback to a savepoint does not take back a change of a file, so the notes last for the whole
 * transaction, and the last note of a path counts.
 *
 * The rows of a removed file are deleted at once. By the commit, its name may be another file's.
 */
#include "pg/server/embedded_internal.h"

#include <unistd.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "utils/memutils.h"

#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/host_internal.h"
#include "pg/server/lists.h"

typedef enum Change
{
	CHANGE_FOUND, /* another program has written the file */
	CHANGE_WRITTEN,
	CHANGE_REMOVED
} Change;

typedef struct Note
{
	struct Note *next;
	int64 number; /* 0 for CHANGE_FOUND, so that it replaces no other note */
	Change change;
	SubTransactionId stored_in; /* invalid until the rows have followed */
	char path[FLEXIBLE_ARRAY_MEMBER];
} Note;

/* In TopTransactionContext, youngest first. */
static Note *notes = NULL;
static int64 n_notes = 0;

/* ---- noting ---- */

static BfStatus
note(const char *path, Change change, BfError *err)
{
	const size_t bytes = strlen(path) + 1;
	Note *n;

	if (!bifang_embedded_needs_rows(path) || bifang_embedded_is_filling() ||
		TopTransactionContext == NULL)
		return BF_OK;
	Assert(!bifang_host_is_on_thread());
	n = MemoryContextAllocExtended(TopTransactionContext, offsetof(Note, path) + bytes,
								   MCXT_ALLOC_NO_OOM | MCXT_ALLOC_ZERO);
	if (n == NULL)
		return bf_error(err, BF_ERR_NOMEM, "out of memory");
	n->next = notes;
	n->number = change == CHANGE_FOUND ? 0 : ++n_notes;
	n->change = change;
	memcpy(n->path, path, bytes);
	notes = n;
	return BF_OK;
}

BfStatus
bifang_embedded_note_written(const char *path, BfError *err)
{
	return note(path, CHANGE_WRITTEN, err);
}

static void
delete_rows(const char *path)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang removed files");
	char *below = NULL;

	bifang_embedded_delete_rows(path);
	while ((below = bifang_embedded_next_stored(path, below)) != NULL)
		if (access(below, F_OK) != 0 && errno == ENOENT)
			bifang_embedded_delete_rows(below);
	bifang_scratch_end(scratch);
}

/* An abort removes only files whose rows it takes back anyway. */
BfStatus
bifang_embedded_note_removed(const char *path, BfError *err)
{
	volatile BfStatus status = note(path, CHANGE_REMOVED, err);

	if (status == BF_OK && bifang_embedded_needs_rows(path) && IsTransactionState())
		BIFANG_GUARDED_BY(bifang_pend_error, status, delete_rows(path), err);
	return status;
}

void
bifang_embedded_take_in(const char *dir)
{
	BifangScratch scratch;

	if (!bifang_is_embedded(dir))
		return;
	scratch = bifang_scratch_begin("bifang engine files");
	bifang_foreach (const char, path, bifang_files_below(dir))
		if (!bifang_embedded_is_stored(path))
			BIFANG_CALL(note, path, CHANGE_FOUND);
	bifang_scratch_end(scratch);
}

/* ---- storing ---- */

/* By path, and then the youngest first. */
static int
compare_notes(const ListCell *x, const ListCell *y)
{
	const Note *a = lfirst(x);
	const Note *b = lfirst(y);
	const int order = strcmp(a->path, b->path);

	return order != 0 ? order : (a->number < b->number) - (a->number > b->number);
}

/* A found file may be another transaction's, which removes it if it rolls back. */
static void
store(const Note *n)
{
	if (n->change != CHANGE_REMOVED && !bifang_embedded_store_as(n->path, n->path) &&
		n->change == CHANGE_WRITTEN)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
						errmsg("file \"%s\" was removed before its transaction ended",
							   bifang_shown(n->path)),
						errhint("Run the transaction again.")));
}

void
bifang_embedded_store_changes(void)
{
	const char *last = "";
	BifangScratch scratch;
	List *sorted = NIL;

	if (notes == NULL || RecoveryInProgress() || !bifang_embedded_is_available())
		return;
	scratch = bifang_scratch_begin("bifang embedded changes");
	for (Note *n = notes; n != NULL; n = n->next)
		if (n->stored_in == InvalidSubTransactionId)
			sorted = lappend(sorted, n);
	list_sort(sorted, compare_notes);
	bifang_foreach (Note, n, sorted)
	{
		n->stored_in = GetCurrentSubTransactionId();
		if (strcmp(n->path, last) != 0)
			store(n);
		last = n->path;
	}
	bifang_scratch_end(scratch);
}

void
bifang_embedded_end(void)
{
	notes = NULL;
}

/* The subtransactions inside of it have higher numbers. */
void
bifang_embedded_abort_sub(SubTransactionId subid)
{
	for (Note *n = notes; n != NULL; n = n->next)
		if (n->stored_in >= subid)
			n->stored_in = InvalidSubTransactionId;
}
