/*
 * pg/scan/follow/suspects.c: which rows of which changes are displaced, and their marks.
 *
 * A change without usable marks gets them from its data file, as long as a snapshot has that.
 */
#include "pg/scan/follow/internal.h"

#include "miscadmin.h"

#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define FIRST_ROWS 4
/* So many rows of files that were deleted whole are followed one by one. */
#define WHOLE_ROWS_MAX 5000000

static bool
is_whole(const BifangSuspect *s)
{
	return s->is.change->kind == BIFANG_CHANGE_TRUNCATE;
}

/* ---- suspects ---- */

static bool
has_later_deletes(const BfIceDataFile *file, int64 seen)
{
	for (int32 i = 0; i < bf_ice_n_deletes(file); i++)
		if (bf_ice_delete(file, i)->sequence_number > seen)
			return true;
	return false;
}

/* TRUNCATE means every row, whatever has become of it. */
static bool
may_share_rows(const BifangChange *c, const BfIceDataFile *file, int64 seen)
{
	return (c->kind != BIFANG_CHANGE_TRUNCATE || bifang_change_drops_file(c)) &&
		   has_later_deletes(file, seen);
}

List *
bifang_suspects(const BifangFollowing *in)
{
	BifangSuspect last = {.seen = PG_INT64_MIN};
	List *suspects = NIL;
	BfArena *a = NULL;
	BfMap files;
	ListCell *lc;

	foreach (lc, in->changes)
	{
		const BifangChange *c = lfirst(lc);
		BifangSuspect s = {.is.change = c, .seen = in->seen >= 0 ? in->seen : c->snapshot_id};

		if (c->source.file == NULL || bifang_change_is_superseded(c))
			continue;
		if (a == NULL)
		{
			a = bifang_arena(CurrentMemoryContext, "files", BIFANG_ARENA_MAX_METADATA);
			bifang_index_files(a, in->lake, &files);
		}
		s.file = bifang_file_in(&files, c->source);
		if (s.file != NULL && !may_share_rows(c, s.file, s.seen))
			continue;
		s.is.has_lost_file = s.file == NULL;
		s.others = s.seen == last.seen ? last.others
									   : bf_ice_others_since(in->lake->table->metadata, s.seen);
		last = s;
		if (s.file == NULL || bf_ice_others_change_rows(&s.others))
			suspects = lappend(suspects, memcpy(palloc(sizeof s), &s, sizeof s));
	}
	if (a != NULL)
		bifang_arena_free(a);
	return suspects;
}

/* ---- their rows ---- */

typedef struct Collecting
{
	BifangSuspect *suspect;
	const BfRows *only; /* NULL = all */
	int64 n_max;
} Collecting;

static void
collect_row(void *arg, int64 row, int64 ordinal)
{
	Collecting *c = arg;
	BifangSuspect *s = c->suspect;

	if (c->only != NULL && !bf_rows_has(c->only, (uint64) row))
		return;
	if (s->n_rows == c->n_max)
	{
		c->n_max *= 2;
		s->rows = repalloc_huge(s->rows, sizeof *s->rows * (Size) c->n_max);
	}
	s->rows[s->n_rows++] = (BifangTakenRow){row, ordinal};
}

static Collecting
begin_collecting(BifangFollow *f, BifangSuspect *s)
{
	s->rows = palloc(sizeof *s->rows * FIRST_ROWS);
	return (Collecting){s, s->file != NULL ? bifang_follow_deleted(f, s->file) : NULL, FIRST_ROWS};
}

/* A whole file has the rows that were marked, without those that earlier changes have taken. */
static void
collect_whole(BifangFollow *f, BifangSuspect *s)
{
	Collecting c = begin_collecting(f, s);
	const BfDigestedRows *marks = &s->is.record.digests;
	BfRows earlier;

	bf_rows_init(&earlier, f->arena);
	bifang_deleted_rows(bifang_touched_find(f->touched, s->is.change->source)->changes, 0,
						f->in->snap, &earlier);
	for (int64 i = 0; i < marks->n; i++)
		if (!bf_rows_has(&earlier, (uint64) marks->all[i].row))
			collect_row(&c, marks->all[i].row, -1);
}

/* ---- stored marks ---- */

static void
find_returned(BifangFollow *f, BifangSuspect *s)
{
	const char *text = s->is.record.covered;
	BfError err = {0};
	int32 n = 0;

	BIFANG_CHECK(bf_coverage_parse(f->arena, text, strlen(text), &s->returned, &err), &err);
	for (int32 i = 0; i < s->returned.n; i++)
	{
		struct BfCoverageItem item = s->returned.items[i];

		BIFANG_CHECK(bf_rangeset_subtract(
						 f->arena, &s->returned.items[i].ranges,
						 bf_coverage_of(&f->in->lake->plan->covered_parquet, item.ledger_id),
						 &item.ranges, &err),
					 &err);
		if (item.ranges.n > 0)
			s->returned.items[n++] = item;
	}
	s->returned.n = n;
}

static void
load_marks(BifangFollow *f, BifangSuspect *s)
{
	const BfSchema *schema = f->table->schema;
	BfDigestRecord *r = &s->is.record;

	if (!bifang_marks_find(f->arena, s->is.change->id, f->in->snap, r))
		return;
	r->has_values &= r->shape == bf_digest_shape(schema, r->scheme.last_id);
	s->has_marks = bf_digest_scheme_fit(&r->scheme, schema) &&
				   (r->has_values || r->scheme.kind != BF_DIGEST_VALUES);
	r->shape = bf_digest_shape(schema, r->scheme.last_id);
	if (s->file != NULL)
		return;
	if (r->seen != s->seen)
		s->others = bf_ice_others_since(f->table->metadata, r->seen);
	s->seen = r->seen;
	s->was_set_back =
		s->others.before >= 0 && s->others.before < r->file_sequence && r->file_sequence <= r->seen;
	find_returned(f, s);
}

/* ---- marks from the data file ---- */

/* An upsert has marked only the key. The values are needed where the row may have been updated. */
static bool
lacks_marks(const BifangSuspect *s)
{
	return !s->has_marks ||
		   (s->file == NULL && !s->is.record.has_values && bf_ice_others_change_rows(&s->others));
}

/* False: the file is gone, or too large. */
static bool
read_marks(BifangFollow *f, const BfIceDataFile *file, const BfRows *rows, BfDigestRecord *r)
{
	BfError err = {0};

	f->n_whole_rows += rows == NULL ? bf_ice_rows(file->record_count, file->file_size) : 0;
	if (rows == NULL && f->n_whole_rows > WHOLE_ROWS_MAX)
		return false;
	if (OidIsValid(f->in->relid))
		bifang_check_file_access(f->in->relid, f->table, file);
	if (bifang_digests_of_file(f->arena, f->table, file, (BfDigestRequest){&r->scheme, true, rows},
							   true, &r->digests, &err) == BF_OK)
		return true;
	if (err.code != BF_ERR_NOTFOUND && err.code != BF_ERR_UNSUPPORTED)
		bifang_report(&err);
	return false;
}

/* The suspects name one file, and are in the order of their changes. */
static void
mark_from_file(BifangFollow *f, const List *suspects)
{
	const BifangSuspect *first = linitial(suspects);
	const BfDigestScheme scheme =
		bifang_digest_scheme(f->in->table_id, f->table->schema, f->in->snap);
	const BifangLake *lake = NULL;
	const BfIceDataFile *file = bifang_former_file(f, first, &lake);
	BfError err = {0};
	bool whole = false;
	BfDigestRecord r;
	ListCell *lc;
	BfRows rows;

	if (file == NULL)
		return;
	bf_rows_init(&rows, f->arena);
	foreach (lc, suspects)
	{
		const BifangSuspect *s = lfirst(lc);

		whole |= is_whole(s);
		for (int64 i = 0; i < s->n_rows; i++)
			BIFANG_CHECK(bf_rows_add(&rows, (uint64) s->rows[i].row, &err), &err);
	}
	r = bifang_digest_record(lake, &scheme, file, first->seen);
	if (!read_marks(f, file, whole ? NULL : &rows, &r))
		return;
	bf_rows_init(&rows, f->arena);
	bifang_file_deleted_rows(f->table, file, &rows);
	bf_digests_remove(&r.digests, &rows);
	foreach (lc, suspects)
	{
		BifangSuspect *s = lfirst(lc);

		s->is.record = r;
		s->has_marks = true;
	}
}

static int
compare_suspects(const ListCell *a, const ListCell *b)
{
	const BifangChange *x = ((const BifangSuspect *) lfirst(a))->is.change;
	const BifangChange *y = ((const BifangSuspect *) lfirst(b))->is.change;
	const int order = bifang_source_compare(x->source, y->source);

	return order != 0 ? order : (x->id > y->id) - (x->id < y->id);
}

static void
mark_from_files(BifangFollow *f, List *suspects)
{
	List *of_file = NIL;

	list_sort(suspects, compare_suspects);
	for (int i = 0; i < list_length(suspects); i++)
	{
		BifangSuspect *s = list_nth(suspects, i);

		of_file = lappend(of_file, s);
		if (i + 1 < list_length(suspects) &&
			((const BifangSuspect *) list_nth(suspects, i + 1))->is.change->source.key ==
				s->is.change->source.key)
			continue;
		mark_from_file(f, of_file);
		of_file = NIL;
	}
}

List *
bifang_suspects_examine(BifangFollow *f, const List *suspects)
{
	BifangDeleted *deleted = bifang_deleted_open_to_read();
	List *displaced = NIL, *unmarked = NIL;
	ListCell *lc;

	foreach (lc, suspects)
	{
		BifangSuspect *s = lfirst(lc);

		CHECK_FOR_INTERRUPTS();
		if (!is_whole(s))
		{
			Collecting c = begin_collecting(f, s);

			bifang_deleted_visit(deleted, s->is.change->id, f->in->snap, collect_row, &c);
			if (s->n_rows == 0)
				continue;
		}
		load_marks(f, s);
		s->is_settled = s->others.replaces;
		displaced = lappend(displaced, s);
	}
	bifang_deleted_close(deleted);
	bifang_follow_whole(f, displaced);
	foreach (lc, displaced)
		if (!((const BifangSuspect *) lfirst(lc))->is_settled && lacks_marks(lfirst(lc)))
			unmarked = lappend(unmarked, lfirst(lc));
	mark_from_files(f, unmarked);
	foreach (lc, displaced)
	{
		BifangSuspect *s = lfirst(lc);

		if (is_whole(s) && s->has_marks && !s->is_settled)
			collect_whole(f, s);
	}
	return displaced;
}
