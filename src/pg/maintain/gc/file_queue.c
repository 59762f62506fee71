/*
 * pg/maintain/gc/file_queue.c: a table's unreferenced files on their way through the queue.
 *
 *   found   --> suspect   another transaction was at the table, and may be about to name the file
 *   found   --> queued    nobody was, and the table's pointer stood
 *   suspect --> queued    those transactions have ended, and it is still not named
 *   either  --> held      in place of queued, if an archived snapshot may need the file
 *   held    --> queued    the snapshots that were archived by then have expired
 *   queued  --> removed   no snapshot is as old as its row, and bifang.garbage_grace has passed
 *   any     --> (no row)  a complete search finds it named, or gone
 *
 * A running scan may stand at metadata that named the file, and other engines and standbys hold
 * back no horizon. The file's age says nothing of this: what a snapshot named for years is garbage
 * only since it expired. A suspect's wait begins anew, since it may have been named in between.
 *
 * A table can have a snapshot in its archive (pg/catalog/tables/archive.h) for each second of five
 * days. To hold all files that they may need saves reading their manifests.
 *
 * No lock is held or waited for. Of two sweeps that queue a file at once, a later one keeps the
 * newer row.
 */
#include "pg/maintain/gc/internal.h"

#include "access/xact.h"
#include "common/string.h"
#include "miscadmin.h"
#include "utils/timestamp.h"

#include "base/sort.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/private.h"
#include "lake/maintain/times.h"
#include "pg/catalog/tables/archive.h"
#include "pg/server/changed.h"
#include "pg/server/error.h"
#include "pg/maintain/gc/outside_files.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/owner/witness.h"

#define QUEUED "not named"
/* The reason of a held file. The table's last sequence number at that time follows. */
#define HELD "held for snapshots up to "

typedef struct Step
{
	BifangFileSearch *files;
	const BifangFileQueue *waiting;		  /* its rows are sorted by path */
	bool *is_left;						  /* for each row: nothing names the file */
	List *due;							  /* queue rows, in the order of their removal */
	const BfIceArchived *oldest_archived; /* read after the pointer; NULL = there is none */
	const char *held;					  /* the reason of the files that are held now */
	TimestampTz since;
} Step;

static bool
is_in_slice(const void *slice, const char *path)
{
	return bf_slice_has(*(const BfSlice *) slice, path);
}

BifangFileQueue
bifang_file_queue_of(int64 table_id, BfSlice slice)
{
	List *rows = bifang_catalog_some_garbage(table_id, is_in_slice, &slice);

	return (BifangFileQueue){rows, bifang_table_file_writers(table_id)};
}

List *
bifang_stray_files(void)
{
	List *strays = NIL;

	bifang_foreach (BifangGarbage, g, bifang_catalog_garbage(0))
		if (!g->is_dir && !bifang_witness_is_queued(g))
			strays = lappend(strays, g);
	return strays;
}

static int
compare_rows(const ListCell *x, const ListCell *y)
{
	const BifangGarbage *a = lfirst(x);
	const BifangGarbage *b = lfirst(y);
	int order = strcmp(a->path, b->path);

	return order != 0 ? order : timestamp_cmp_internal(b->queued_at, a->queued_at);
}

static BifangGarbage *
row_at(const Step *s, int i)
{
	return list_nth(s->waiting->rows, i);
}

/* Returns the index of the path's row, or -1 if the path is not queued. */
static int
find_row(const Step *s, const char *path)
{
	const int n = list_length(s->waiting->rows);
	int at;

	BF_SEARCH(int, at, n, i, strcmp(row_at(s, i)->path, path) < 0);
	return at < n && strcmp(row_at(s, at)->path, path) == 0 ? at : -1;
}

static void
note_wait(Step *s, TimestampTz since)
{
	s->since = Min(s->since, since);
}

/* A suspect waits only for the next search. */
static void
note_suspect(Step *s)
{
	note_wait(s, GetCurrentTimestamp() - (TimestampTz) bifang_garbage_grace_s * USECS_PER_SEC);
}

static bool
pointer_stands(const BifangLakeTable *row)
{
	BifangLakeTable now;

	return bifang_catalog_table_now(row->id, &now) &&
		   strcmp(now.metadata_location, row->metadata_location) == 0;
}

static bool
may_be_named(const BifangGarbage *suspect, const BifangWriters *running)
{
	for (int i = 0; i < suspect->n_writers; i++)
		for (int k = 0; k < running->n; k++)
			if (suspect->writers[i] == running->ids[k])
				return true;
	return running->has_unknown;
}

/* The reason with which a file enters the queue. A snapshot of main needs no metadata file, offload
 * file or private file. */
static const char *
reason_of(const Step *s, const char *path)
{
	if (s->oldest_archived == NULL || pg_str_endswith(path, ".json") ||
		pg_str_endswith(path, ".bfo") || bf_path_name(path)[0] == BF_ICE_PRIVATE_PREFIX[0])
		return QUEUED;
	return s->held;
}

/* Queues the path. `suspects` are the transactions that may be about to reference it, or NULL. */
static void
enqueue(Step *s, char *path, const char *reason, const BifangWriters *suspects)
{
	BifangGarbage g = {.path = path,
					   .reason = reason,
					   .queued_at = GetCurrentTimestamp(),
					   .table_id = s->files->row->id,
					   .writers = suspects != NULL ? suspects->ids : NULL,
					   .n_writers = suspects != NULL ? suspects->n : 0};
	BfPathInfo info = BIFANG_RESULT(BfPathInfo, bf_search_stat, &s->files->core, path);

	g.bytes = info.size;
	bifang_catalog_queue(&g);
	if (suspects != NULL)
		note_suspect(s);
	else
		note_wait(s, g.queued_at);
}

static bool
is_due(const Step *s, const BifangGarbage *g)
{
	return bifang_garbage_is_invisible(s->files->run, g) && bifang_garbage_has_waited(g);
}

static void
advance_held(Step *s, BifangGarbage *g)
{
	const int64 up_to = strtoi64(g->reason + strlen(HELD), NULL, 10);

	if ((s->oldest_archived == NULL || s->oldest_archived->sequence_number > up_to) &&
		bifang_catalog_delete_garbage(g))
		enqueue(s, g->path, QUEUED, NULL);
}

static void
advance_row(Step *s, BifangGarbage *g)
{
	if (g->writers == NULL && strncmp(g->reason, HELD, strlen(HELD)) == 0)
		advance_held(s, g);
	else if (g->writers == NULL && is_due(s, g))
		s->due = lappend(s->due, g);
	else if (g->writers == NULL)
		note_wait(s, g->queued_at);
	else if (!may_be_named(g, &s->waiting->writers) && bifang_catalog_delete_garbage(g))
		enqueue(s, g->path, reason_of(s, g->path), NULL);
	else
		note_suspect(s);
}

/* The table's writers are looked up after the files were found, and its pointer after that. The xid
 * of the queue says nothing of a commit that is still open: it may be older than the committer's.
 */
static void
advance_unnamed(Step *s)
{
	List *left = bifang_unnamed_files(s->files);
	const BifangWriters writers = bifang_table_file_writers(s->files->row->id);
	const bool at_rest = writers.n == 0 && pointer_stands(s->files->row);

	bifang_foreach (char, path, left)
	{
		const int at = find_row(s, path);

		CHECK_FOR_INTERRUPTS();
		if (!bf_slice_has(s->files->core.slice, path))
			continue;
		if (at < 0)
			enqueue(s, path, reason_of(s, path), at_rest ? NULL : &writers);
		else if (!s->is_left[at])
		{
			s->is_left[at] = true;
			advance_row(s, row_at(s, at));
		}
	}
}

/* A file that the outside catalog still references leaves the queue, and the next expiry puts it
 * there again. */
static void
advance_shared(Step *s)
{
	List *unnamed = NIL;
	List *due = NIL;
	bool known;

	bifang_foreach (BifangGarbage, g, s->waiting->rows)
	{
		int at = foreach_current_index(g);

		if (s->is_left[at] || !bifang_is_outside_file(s->files->core.t, g->path) ||
			find_row(s, g->path) != at)
			continue;
		s->is_left[at] = !is_due(s, g);
		if (s->is_left[at])
			note_wait(s, g->queued_at);
		else
			due = lappend(due, g->path);
	}
	unnamed = list_copy(due);
	known = due == NIL ||
			bifang_outside_files_keep_unreferenced(s->files->run, s->files->row, &unnamed);
	bifang_foreach (const char, path, known ? unnamed : due)
	{
		int at = find_row(s, path);

		s->is_left[at] = true;
		if (known)
			s->due = lappend(s->due, row_at(s, at));
		else
			note_wait(s, row_at(s, at)->queued_at);
	}
}

/* Objects are removed together afterwards, which takes few requests. */
static bool
remove_or_collect(BifangGarbageRun *run, const BifangGarbage *g, List **objects)
{
	BifangFileId id;

	if (!bf_is_uri(g->path))
		return bifang_remove_garbage_path(run, NULL, g);
	if (bifang_file_id(g->path, &id) && bifang_is_named(bifang_garbage_referenced(run), id))
		return false;
	*objects = lappend(*objects, g->path);
	run->removed_objects = true;
	return true;
}

static void
remove_due(Step *s)
{
	List *taken = bifang_garbage_take(s->due);
	List *objects = NIL;

	if (list_length(taken) < list_length(s->due))
		note_suspect(s); /* the transaction that has locked the other rows may roll back */
	bifang_foreach (const BifangGarbage, g, taken)
	{
		CHECK_FOR_INTERRUPTS();
		if (remove_or_collect(s->files->run, g, &objects))
			s->files->run->removed += bifang_catalog_delete_garbage(g);
		else
			note_wait(s, g->queued_at);
	}
	bifang_store_remove(s->files->core.t->location.store, objects);
	if (objects != NIL)
		bifang_changed_notify(BIFANG_CHANGED_GARBAGE(s->files->row->id));
}

static void
forget_files(const Step *s)
{
	for (int i = 0; i < list_length(s->waiting->rows); i++)
	{
		CHECK_FOR_INTERRUPTS();
		if (!s->is_left[i] && s->files->complete)
			(void) bifang_catalog_delete_garbage(row_at(s, i));
	}
}

static bool
is_of_table(const BifangFileSearch *files, const char *path)
{
	return bf_path_is_below(files->core.t->location.found, path) ||
		   bifang_is_outside_file(files->core.t, path) ||
		   (files->offload_dirs != NIL && bf_path_is_below(linitial(files->offload_dirs), path));
}

/* Gives the table the queued files of no table that are its own. They keep their place in the
 * queue. */
static void
claim_strays(BifangFileQueue *waiting, const BifangFileSearch *files)
{
	bifang_foreach (BifangGarbage, g, files->run->strays)
	{
		CHECK_FOR_INTERRUPTS();
		if (g->table_id != 0 || !is_of_table(files, g->path) ||
			!bf_slice_has(files->core.slice, g->path))
			continue;
		g->table_id = files->row->id;
		if (bifang_catalog_move_garbage(g))
			waiting->rows = lappend(waiting->rows, g);
	}
	CommandCounterIncrement();
}

TimestampTz
bifang_file_queue_advance(BifangFileQueue *waiting, BifangFileSearch *files)
{
	Step s = {.files = files, .waiting = waiting, .since = DT_NOEND};

	s.oldest_archived = bifang_archive_from(files->row->id, 0, NULL);
	s.held = psprintf(HELD INT64_FORMAT, files->core.t->metadata->last_sequence_number);
	claim_strays(waiting, files);
	list_sort(waiting->rows, compare_rows);
	s.is_left = palloc0(sizeof *s.is_left * (Size) list_length(waiting->rows));
	advance_unnamed(&s);
	if (bf_ice_is_local_copy(files->core.t->metadata))
		advance_shared(&s);
	remove_due(&s);
	forget_files(&s);
	return files->core.young_since_us == INT64_MAX
			   ? s.since
			   : Min(s.since, files->core.young_since_us - BF_SERVER_EPOCH_US);
}
