/*
 * pg/scan/follow/search.c: the rows of the table that have certain identities.
 */
#include "pg/scan/follow/internal.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define FIRST_MATCHES 64

static void
check_inside(const BifangFollow *f, const BfIceDataFile *file)
{
	if (OidIsValid(f->in->relid))
		bifang_check_file_access(f->in->relid, f->table, file);
}

const BfRows *
bifang_follow_deleted(BifangFollow *f, const BfIceDataFile *file)
{
	BfError err = {0};
	int64_t *known;
	BfRows *rows;

	BIFANG_CHECK(bf_map_put_number(&f->deleted, (intptr_t) file, 0, &known, &err), &err);
	if (*known != 0)
		return (const BfRows *) (intptr_t) *known;
	rows = palloc(sizeof *rows);
	*known = (intptr_t) rows;
	bf_rows_init(rows, f->arena);
	check_inside(f, file);
	bifang_file_deleted_rows(f->table, file, rows);
	return rows;
}

static bool
is_truncated(const BifangTouched *of)
{
	return of != NULL && of->truncated != NULL;
}

/* The rows that are taken at their own places, or by an earlier search. NULL: all are. */
static const BfRows *
taken_rows(BifangFollow *f, BifangSource source, const BfIceDataFile *file)
{
	const BifangTouched *touched = bifang_touched_find(f->touched, source);
	const BifangTouched *found = bifang_touched_find(f->out.places, source);
	BfRows *rows = palloc(sizeof *rows);
	const BfDeletes *deletes;
	BfError err = {0};

	if (file != NULL && (is_truncated(touched) || is_truncated(found)))
		return NULL;
	bf_rows_init(rows, f->arena);
	deletes = file != NULL ? bifang_taken_of_file(f->taken, f->arena, file, NULL)
						   : bifang_taken_of_ledger(f->taken, source.key);
	if (deletes != NULL)
		BIFANG_CHECK(bf_deletes_rows(deletes, rows, &err), &err);
	if (found != NULL)
		BIFANG_CHECK(bf_rows_add_all(rows, found->followed, &err), &err);
	return rows;
}

static const BfRows *
spared_rows(BifangFollow *f, BifangSource source)
{
	const BifangTouched *of = bifang_touched_find(f->spared, source);
	BfRows *rows = palloc(sizeof *rows);
	SnapshotData dirty;

	InitDirtySnapshot(dirty);
	bf_rows_init(rows, f->arena);
	if (of != NULL)
		bifang_deleted_rows(of->changes, 0, &dirty, rows);
	return rows;
}

static void
add_matches(BifangFollow *f, BifangMatches *m, BifangSource source, const BfIceDataFile *file,
			BfDigestedRows marks)
{
	const BfRows *taken = marks.n > 0 ? taken_rows(f, source, file) : NULL;
	const BfRows *spared = marks.n > 0 ? spared_rows(f, source) : NULL;

	if (m->n + marks.n > m->n_max)
	{
		m->n_max = 2 * (m->n + marks.n);
		m->all = repalloc_huge(m->all, sizeof *m->all * (Size) m->n_max);
	}
	for (int64 i = 0; i < marks.n; i++, m->n++)
		m->all[m->n] = (BifangMatch){marks.all[i],
									 source,
									 file,
									 m->n,
									 taken == NULL || bf_rows_has(taken, (uint64) marks.all[i].row),
									 bf_rows_has(spared, (uint64) marks.all[i].row)};
}

static BfDigestedRows
marks_of_file(BifangFollow *f, BfArena *a, const BfIceDataFile *file, const BfDigestRequest *what)
{
	BfError err = {0};
	BfDigestedRows marks;

	CHECK_FOR_INTERRUPTS();
	check_inside(f, file);
	BIFANG_CHECK(bifang_digests_of_file(a, f->table, file, *what, true, &marks, &err), &err);
	return marks;
}

/* The log is read only once, so with the values. */
static void
search_ledger(BifangFollow *f, BfArena *a, BfDigestRequest what,
			  const struct BfCoverageItem *returned, BifangMatches *out)
{
	const BifangLedger *l = bifang_catalog_ledger(returned->ledger_id, f->in->snap);
	BfRangeSet lost, entries;
	BfProjection columns;
	BfError err = {0};
	BfReader *reader;
	BfDigestedRows marks;

	if (l == NULL || l->state == BIFANG_LEDGER_TRIMMED || !OidIsValid(f->in->relid))
		return;
	lost = bifang_ledger_lost(a, l);
	BIFANG_CHECK(bf_rangeset_subtract(a, &returned->ranges, &lost, &entries, &err), &err);
	if (entries.n == 0)
		return;
	what.values = true;
	BIFANG_CHECK(bf_digest_columns(a, &what, f->table->schema, &columns, &err), &err);
	BIFANG_CHECK(bifang_ledger_rows(a, f->in->relid, f->table, l, f->in->snap, &entries, &columns,
									&reader, &err),
				 &err);
	BIFANG_CHECK(bf_digests_read(a, &what, &columns, reader, &marks, &err), &err);
	add_matches(f, out, (BifangSource){l->id, NULL}, NULL, marks);
}

static int64
sequence_of(const BifangMatch *m)
{
	return m->file != NULL ? m->file->file_sequence_number : PG_INT64_MAX;
}

/* Older files come first. A later change searches only newer files, and must still find a row. */
static int
compare_identities(const void *a, const void *b)
{
	const BifangMatch *x = a;
	const BifangMatch *y = b;

	CHECK_FOR_INTERRUPTS();
	if (x->digest.identity != y->digest.identity)
		return x->digest.identity < y->digest.identity ? -1 : 1;
	if (x->is_spared != y->is_spared)
		return x->is_spared ? 1 : -1;
	if (sequence_of(x) != sequence_of(y))
		return sequence_of(x) < sequence_of(y) ? -1 : 1;
	return (x->order > y->order) - (x->order < y->order);
}

BifangMatches
bifang_follow_search(BifangFollow *f, const BfDigestRequest *what, int64 seen, bool older,
					 const BfCoverage *returned)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "matches", BIFANG_ARENA_MAX_SCAN);
	BifangMatches m = {palloc(sizeof *m.all * FIRST_MATCHES), 0, FIRST_MATCHES};
	const BfIcePlan *plan = f->in->lake->plan;

	for (const BfIceDataFile *file = plan->files; file < plan->files + plan->n_files; file++)
	{
		BfDigestedRows marks;

		if (file->logical ||
			older == (file->file_sequence_number > seen || file->file_sequence_number < 1))
			continue;
		marks = marks_of_file(f, a, file, what);
		if (marks.n > 0)
			bf_digests_remove(&marks, bifang_follow_deleted(f, file));
		add_matches(f, &m, bifang_source_of_file(f->table, file->path), file, marks);
		bf_arena_reset(a);
	}
	for (int32 i = 0; older && i < returned->n; i++)
	{
		search_ledger(f, a, *what, &returned->items[i], &m);
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
	qsort(m.all, (size_t) m.n, sizeof *m.all, compare_identities);
	return m;
}

void
bifang_follow_values(BifangFollow *f, const BfDigestScheme *scheme, BifangMatches *m)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "matches", BIFANG_ARENA_MAX_SCAN);
	BifangMatch **ordered = palloc_extended(sizeof *ordered * (Size) m->n, MCXT_ALLOC_HUGE);
	BfError err = {0};

	for (int64 i = 0; i < m->n; i++)
		ordered[m->all[i].order] = &m->all[i];
	for (int64 start = 0, end; start < m->n && ordered[start]->file != NULL; start = end)
	{
		BfDigestedRows marks;
		BfRows rows;

		bf_rows_init(&rows, a);
		for (end = start; end < m->n && ordered[end]->file == ordered[start]->file; end++)
			BIFANG_CHECK(bf_rows_add(&rows, (uint64) ordered[end]->digest.row, &err), &err);
		marks = marks_of_file(f, a, ordered[start]->file, &(BfDigestRequest){scheme, true, &rows});
		for (int64 i = 0; i < Min(marks.n, end - start); i++)
			ordered[start + i]->digest.values = marks.all[i].values;
		bf_arena_reset(a);
	}
	pfree(ordered);
	bifang_arena_free(a);
}
