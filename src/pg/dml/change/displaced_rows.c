/*
 * pg/dml/change/displaced_rows.c: the new places of displaced rows (scan/follow/follow.h) become
 * copies of their changes (catalog/changes/changes.h), so that nobody has to search again.
 */
#include "pg/dml/change/displaced_rows.h"

#include "access/xact.h"
#include "miscadmin.h"

#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/scan/follow/row_digests.h"
#include "pg/server/lists.h"

typedef struct Storing
{
	const BifangLake *lake;
	int64 seen;
	CommandId cid;
	BifangDeleted *deleted;
} Storing;

static int
compare_found(const ListCell *a, const ListCell *b)
{
	const BifangFoundRow *x = lfirst(a);
	const BifangFoundRow *y = lfirst(b);

	if (x->source.key != y->source.key)
		return x->source.key < y->source.key ? -1 : 1;
	return (x->digest.row > y->digest.row) - (x->digest.row < y->digest.row);
}

static const BifangFoundRow *
found_at(const BifangDisplaced *d, int i)
{
	return list_nth(d->found, i);
}

/* The new file may have other row ids than the one that the digests were made of. */
static void
store_digests(const Storing *s, const BifangDisplaced *d, const BifangChange *copy,
			  const BfIceDataFile *file, BfDigestedRows marks)
{
	BfDigestRecord r = bifang_digest_record(s->lake, &d->record.scheme, file, s->seen);

	if (bf_digest_record_adopt(&r, marks, d->record.has_values))
		bifang_row_digests_insert(copy->id, &r, s->cid);
}

/* Stores a copy of the change for the n rows from `start` on, which have one source. */
static void
store_copy(const Storing *s, const BifangDisplaced *d, int start, int n)
{
	const BifangFoundRow *first = found_at(d, start);
	BifangChange copy = bf_change_copy(d->change, first->source);
	BfRowAndSuccessor *rows = palloc_extended(sizeof *rows * (Size) n, MCXT_ALLOC_HUGE);
	BfDigestedRows marks = {palloc_extended(sizeof *marks.all * (Size) n, MCXT_ALLOC_HUGE), n};

	for (int i = 0; i < n; i++)
	{
		marks.all[i] = found_at(d, start + i)->digest;
		rows[i] = (BfRowAndSuccessor){marks.all[i].row, found_at(d, start + i)->ordinal};
	}
	copy.snapshot_id = s->seen;
	bifang_changes_insert(&copy, s->cid);
	bifang_deleted_insert(s->deleted, &copy, rows, n, s->cid);
	if (first->file != NULL && s->seen >= 0)
		store_digests(s, d, &copy, first->file, marks);
	pfree(marks.all);
	pfree(rows);
}

static void
store_whole(const Storing *s, const BifangDisplaced *d, const BfIceDataFile *file)
{
	BifangChange copy =
		bf_change_copy(d->change, bifang_source_of_file(s->lake->table, file->path));

	copy.kind = BIFANG_CHANGE_TRUNCATE;
	copy.end_entry = bf_change_drops_file(d->change) ? Max(file->record_count, 1) : 0;
	copy.snapshot_id = s->seen;
	bifang_changes_insert(&copy, s->cid);
	if (bf_change_drops_file(&copy))
		bifang_deleted_insert_file(s->deleted, &copy, s->cid);
}

static void
store_copies(const Storing *s, BifangDisplaced *d)
{
	const int n = list_length(d->found);

	list_sort(d->found, compare_found);
	for (int start = 0, end; start < n; start = end)
	{
		CHECK_FOR_INTERRUPTS();
		for (end = start;
			 end < n && found_at(d, end)->source.key == found_at(d, start)->source.key;)
			end++;
		store_copy(s, d, start, end - start);
	}
	for (int i = 0; i < list_length(d->whole); i++)
		store_whole(s, d, list_nth(d->whole, i));
	if (n == 0 && d->whole == NIL)
	{
		BifangChange nothing = bf_change_copy(d->change, (BifangSource){0});

		nothing.kind = BIFANG_CHANGE_AFTER;
		nothing.snapshot_id = s->seen;
		bifang_changes_insert(&nothing, s->cid);
	}
}

bool
bifang_store_displaced_rows(const BifangLake *lake, const BifangFollowed *followed)
{
	Storing s = {lake, bifang_change_seen(lake->table->metadata)};

	bifang_foreach (BifangDisplaced, displaced, followed->displaced)
	{
		if (!displaced->has_lost_file)
			continue;
		if (s.deleted == NULL)
		{
			s.cid = GetCurrentCommandId(true);
			s.deleted = bifang_deleted_open();
		}
		store_copies(&s, displaced);
	}
	if (s.deleted == NULL)
		return false;
	bifang_deleted_close(s.deleted);
	CommandCounterIncrement();
	return true;
}
