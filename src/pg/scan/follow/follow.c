/*
 * pg/scan/follow/follow.c: displaced rows are paired with the rows that have their marks.
 *
 * Files that were added after the change are searched first. Older files and the log are searched
 * only for rows that no delete of another engine can explain.
 */
#include "pg/scan/follow/internal.h"

#include "miscadmin.h"

#include "pg/scan/follow/follow.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* The displaced rows whose marks have one scheme. */
typedef struct Group
{
	BfDigestScheme scheme;
	BifangSought *all;
	int64 n;
} Group;

/* The matches of one identity. The cursors pass over those that cannot be used any more. */
typedef struct Run
{
	BifangMatch *first;
	BifangMatch *end;
	BifangMatch *next_free;
	BifangMatch *next_taken;
	bool compares; /* the matches have their values */
} Run;

/* ---- outcomes ---- */

static const char *
reason_of(const BifangFollow *f, const BifangSuspect *s)
{
	const BfIceSnapshot *culprit = s->others.culprit;

	if (culprit == NULL || s->was_set_back)
		return psprintf("main %s snapshot " INT64_FORMAT
						", which lacks data files from which rows were deleted or updated here",
						s->others.is_cut ? "is at" : "was set to",
						f->table->metadata->snapshots.current_id);
	return psprintf(
		"snapshot " INT64_FORMAT
		" (%s) changed data files from which rows were deleted or updated here, and %s",
		culprit->id, culprit->operation != NULL ? bifang_shown(culprit->operation) : "unknown",
		s->has_marks ? "one of those rows too" : "nothing tells where those rows are now");
}

/* A state that is older than the change says nothing about it. */
static void
add_conflict(BifangFollow *f, const BifangSuspect *s)
{
	const BfIceMetadata *m = f->table->metadata;
	const BfIceSnapshot *head = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);

	if (f->out.conflict != NULL)
		return;
	f->out.conflict = reason_of(f, s);
	if (bf_ice_is_local_copy(m) && bf_ice_local_sequence(m) > s->seen && head != NULL &&
		!s->was_set_back)
		bifang_store_row_conflict(f->table, s->is.change,
								  s->others.culprit != NULL
									  ? s->others.culprit->sequence_number
									  : Min(head->sequence_number, bf_ice_local_sequence(m)),
								  f->out.conflict);
}

static BfRows *
found_in(BifangFollow *f, BifangSource source)
{
	BifangTouched *place = bifang_touched_find(f->out.places, source);
	BfRows *rows;

	if (place != NULL)
		return unconstify(BfRows *, place->followed);
	rows = palloc(sizeof *rows);
	bf_rows_init(rows, f->arena);
	place = palloc(sizeof *place);
	*place = (BifangTouched){.source = source, .followed = rows};
	f->out.places = bifang_touched_with(f->out.places, list_make1(place));
	return rows;
}

static void
add_found(BifangFollow *f, const BifangSought *w, const BifangMatch *m)
{
	BifangFoundRow *found = palloc(sizeof *found);
	BfError err = {0};

	*found = (BifangFoundRow){m->source, m->file, w->is.ordinal, w->digest};
	found->digest.row = m->digest.row;
	w->of->is.found = lappend(w->of->is.found, found);
	BIFANG_CHECK(bf_rows_add(found_in(f, m->source), (uint64) m->digest.row, &err), &err);
}

/* Can the row be anywhere but in a file that was added after the change? */
static bool
may_be_older(const BifangSuspect *s)
{
	return s->file == NULL && (!bf_ice_others_change_rows(&s->others) || s->was_set_back ||
							   s->returned.n > 0 || s->is.record.file_sequence > s->seen);
}

/* Without a key, only the other engine's snapshots tell a delete from an update. */
static void
settle_missing(BifangFollow *f, const BifangSuspect *s)
{
	if (s->is.change->kind == BIFANG_CHANGE_BEFORE || !bf_ice_others_change_rows(&s->others) ||
		s->was_set_back || s->returned.n > 0 ||
		(s->is.record.scheme.kind != BF_DIGEST_KEY && s->others.updates))
		add_conflict(f, s);
}

/* ---- pairing ---- */

/* A copy's row may be in the log again, where the copy's origin has taken it. */
static bool
claim_own_entry(Run *r, const BifangSought *w)
{
	const BifangSource origin = bifang_change_origin(w->of->is.change)->source;

	while (r->next_taken < r->end &&
		   (!r->next_taken->is_taken || r->next_taken->is_claimed || r->next_taken->file != NULL))
		r->next_taken++;
	for (BifangMatch *m = r->next_taken; origin.file == NULL && m < r->end; m++)
		if (m->is_taken && !m->is_claimed && m->source.key == origin.key)
			return m->is_claimed = true;
	return false;
}

/* A change has taken only what main had then. Later versions of its row may be in the log too. */
static bool
could_be_taken(const BifangMatch *m, const BifangSuspect *by)
{
	return m->file != NULL ||
		   bf_rangeset_contains(bf_coverage_of(&by->returned, m->source.key), m->digest.row);
}

static BifangMatch *
claim_free(Run *r, const BifangSought *w)
{
	const bool compares = r->compares && w->of->is.record.has_values;

	while (r->next_free < r->end && (r->next_free->is_taken || r->next_free->is_claimed))
		r->next_free++;
	for (BifangMatch *m = r->next_free; m < r->end; m++)
		if (!m->is_taken && !m->is_claimed && (!compares || m->digest.values == w->digest.values) &&
			could_be_taken(m, w->of))
		{
			m->is_claimed = true;
			return m;
		}
	return NULL;
}

/* Two changes may have taken one row, each under another state of the table. */
static void
pair_run(BifangFollow *f, const Group *g, BifangSought *first, const BifangSought *end, Run r)
{
	bool has_free = false, has_gone = false;

	for (BifangSought *w = first; w < end; w++)
	{
		const bool is_own = claim_own_entry(&r, w);
		const BifangMatch *m = is_own ? NULL : claim_free(&r, w);

		if (m != NULL && w->of->file != NULL)
			add_conflict(f, w->of);
		else if (m != NULL)
			add_found(f, w, m);
		w->of = is_own || m != NULL ? NULL : w->of;
	}
	for (const BifangMatch *m = r.first; m < r.end; m++)
	{
		has_free |= !m->is_taken && !m->is_claimed;
		has_gone |= m->is_taken || g->scheme.kind != BF_DIGEST_VALUES;
	}
	for (BifangSought *w = first; w < end; w++)
	{
		w->has_met_other |= has_free;
		w->has_met_taken |= has_gone;
	}
}

/* Values tell whether a row was updated, and which of several with one key is meant. */
static bool
needs_values(const Group *g, const BifangMatches *m)
{
	bool has_values = false, is_doubtful = false;

	for (const BifangSought *w = g->all; w < g->all + g->n; w++)
	{
		const bool compares = w->of->is.record.has_values && w->of->file == NULL;

		has_values |= compares;
		is_doubtful |=
			compares && (bf_ice_others_change_rows(&w->of->others) || w->of->was_set_back);
	}
	for (int64 i = 1; i < m->n; i++)
		is_doubtful |= m->all[i].digest.identity == m->all[i - 1].digest.identity;
	return g->scheme.kind != BF_DIGEST_VALUES && has_values && is_doubtful;
}

static void
pair(BifangFollow *f, const Group *g, BifangMatches m)
{
	Run r = {.end = m.all, .compares = needs_values(g, &m)};

	if (r.compares)
		bifang_follow_values(f, &g->scheme, &m);
	for (BifangSought *first = g->all, *end; first < g->all + g->n; first = end)
	{
		CHECK_FOR_INTERRUPTS();
		for (end = first; end < g->all + g->n && end->digest.identity == first->digest.identity;)
			end++;
		r.first = r.next_free = r.next_taken = r.end;
		while (r.end < m.all + m.n && r.end->digest.identity == first->digest.identity)
			r.end++;
		pair_run(f, g, first, end, r);
	}
	pfree(m.all);
}

/* ---- searching ---- */

static int
compare_wanted(const void *a, const void *b)
{
	const BifangSought *x = a;
	const BifangSought *y = b;

	CHECK_FOR_INTERRUPTS();
	if (x->digest.identity != y->digest.identity)
		return x->digest.identity < y->digest.identity ? -1 : 1;
	if (x->of != y->of)
		return x->of->is.change->id < y->of->is.change->id ? -1 : 1;
	return (x->is.row > y->is.row) - (x->is.row < y->is.row);
}

/* Leaves the rows that are not settled, and that `stays` accepts. The others are updated, taken
 * twice or missing. Only a row id is unique among the versions of a row. */
static void
narrow(BifangFollow *f, Group *g, bool (*stays)(const BifangSuspect *s))
{
	int64 n = 0;

	for (const BifangSought *w = g->all; w < g->all + g->n; w++)
	{
		const bool is_decided =
			g->scheme.kind == BF_DIGEST_ROW_ID && (w->has_met_other || w->has_met_taken);

		if (w->of == NULL)
			continue;
		if (!is_decided && stays != NULL && stays(w->of))
			g->all[n++] = *w;
		else if (w->has_met_other)
			add_conflict(f, w->of);
		else if (!w->has_met_taken)
			settle_missing(f, w->of);
	}
	g->n = n;
}

static BfCoverage
returned_entries(BifangFollow *f, const Group *g)
{
	BfCoverage all = {0};
	BfError err = {0};

	for (const BifangSought *w = g->all; w < g->all + g->n; w++)
		for (int32 i = 0; (w == g->all || w[-1].of != w->of) && i < w->of->returned.n; i++)
		{
			const struct BfCoverageItem *item = &w->of->returned.items[i];

			if (!bf_rangeset_equal(bf_coverage_of(&all, item->ledger_id), &item->ranges))
				BIFANG_CHECK(
					bf_coverage_add(f->arena, &all, item->ledger_id, &item->ranges, &all, &err),
					&err);
		}
	return all;
}

/* Sorts the group. */
static BfDigestRequest
marking_of(Group *g)
{
	BfRowDigest *identities = palloc_extended(sizeof *identities * (Size) g->n, MCXT_ALLOC_HUGE);
	BfDigestRequest what = {&g->scheme, .identities = identities};

	qsort(g->all, (size_t) g->n, sizeof *g->all, compare_wanted);
	for (int64 i = 0; i < g->n; i++)
		if (i == 0 || g->all[i].digest.identity != g->all[i - 1].digest.identity)
			identities[what.n_identities++] = g->all[i].digest.identity;
	return what;
}

static void
search(BifangFollow *f, Group *g, int64 seen, bool older)
{
	BfCoverage returned = {0};
	BfDigestRequest what;

	if (g->n == 0)
		return;
	what = marking_of(g);
	if (older)
		returned = returned_entries(f, g);
	pair(f, g, bifang_follow_search(f, &what, seen, older, &returned));
}

static void
use_values(Group *g)
{
	g->scheme.kind = BF_DIGEST_VALUES;
	for (BifangSought *w = g->all; w < g->all + g->n; w++)
		w->digest.identity = w->digest.values;
}

/* Could a deleted row have been inserted again, or a missing one have been updated? */
static bool
needs_history(const Group *g)
{
	bool is_doubtful = false;

	for (const BifangSought *w = g->all; w < g->all + g->n; w++)
	{
		if (g->scheme.kind == BF_DIGEST_ROW_ID && !w->of->is.record.has_values)
			return false;
		is_doubtful |= w->of->others.deletes && (w->of->others.appends || w->of->others.updates);
	}
	return is_doubtful;
}

/* Settles the rows that a snapshot of another engine has deleted. Row ids cannot prove that,
 * because not every engine keeps them. */
static void
ask_history(BifangFollow *f, Group *g, int64 seen)
{
	BfDigestRequest what;
	bool is_known;

	if (g->scheme.kind == BF_DIGEST_ROW_ID)
		use_values(g);
	what = marking_of(g);
	is_known = bifang_follow_deleters(f, &what, seen, g->all, g->n);
	for (BifangSought *w = g->all; w < g->all + g->n; w++)
	{
		w->of->others.updates &= !is_known;
		if (w->deleter == NULL)
			continue;
		if (w->of->is.change->kind == BIFANG_CHANGE_BEFORE ||
			(g->scheme.kind != BF_DIGEST_KEY && bf_ice_updates_rows(w->deleter)))
		{
			w->of->others.culprit = w->deleter;
			add_conflict(f, w->of);
		}
		w->of = NULL;
	}
}

/* Where its file is still there, another row with the same values is not the row. */
static bool
can_be_elsewhere(const BifangSuspect *s)
{
	return s->file == NULL || s->is.record.scheme.kind == BF_DIGEST_KEY ||
		   (s->is.record.scheme.kind == BF_DIGEST_ROW_ID && s->others.is_cut && !s->others.deletes);
}

static bool
can_go_by_values(const BifangSuspect *s)
{
	return s->file == NULL && s->is.record.has_values;
}

/* Not every engine keeps row ids when it rewrites a file, and rows of the log have none. */
static void
go_by_values(BifangFollow *f, Group *g, int64 seen)
{
	narrow(f, g, can_go_by_values);
	use_values(g);
	search(f, g, seen, false);
}

/* Another engine's delete of a row that was updated here is a conflict, wherever its key is. */
static void
add_wanted(BifangFollow *f, Group *g, BifangSuspect *s)
{
	const bool is_searched = s->file == NULL || s->is.change->kind != BIFANG_CHANGE_BEFORE;

	for (int64 i = 0; i < s->n_rows; i++)
	{
		const BfDigestedRow *mark = bf_digests_find(s->is.record.digests, s->rows[i].row);

		if (mark != NULL && is_searched)
			g->all[g->n++] = (BifangSought){s, s->rows[i], *mark};
		else if (mark != NULL || s->is.change->kind == BIFANG_CHANGE_BEFORE)
			settle_missing(f, s);
	}
}

static bool
is_of_group(const Group *g, const BifangSuspect *s)
{
	return memcmp(&s->is.record.scheme, &g->scheme, sizeof g->scheme) == 0;
}

/* Follows the suspects that have the first one's scheme, and returns the others. */
static List *
follow_group(BifangFollow *f, const List *suspects)
{
	Group g = {((const BifangSuspect *) linitial(suspects))->is.record.scheme};
	int64 seen = PG_INT64_MAX, n = 0;
	List *others = NIL;
	ListCell *lc;

	foreach (lc, suspects)
		n += is_of_group(&g, lfirst(lc)) ? ((const BifangSuspect *) lfirst(lc))->n_rows : 0;
	g.all = palloc_extended(sizeof *g.all * (Size) n, MCXT_ALLOC_HUGE);
	foreach (lc, suspects)
	{
		BifangSuspect *s = lfirst(lc);

		if (!is_of_group(&g, s))
			others = lappend(others, s);
		else
		{
			seen = Min(seen, s->seen);
			add_wanted(f, &g, s);
		}
	}
	if (needs_history(&g))
		ask_history(f, &g, seen);
	narrow(f, &g, can_be_elsewhere);
	search(f, &g, seen, false);
	if (g.scheme.kind == BF_DIGEST_ROW_ID)
		go_by_values(f, &g, seen);
	narrow(f, &g, may_be_older);
	search(f, &g, seen, true);
	narrow(f, &g, NULL);
	pfree(g.all);
	return others;
}

BifangFollowed
bifang_follow(const BifangFollowing *in)
{
	BifangFollow *f;
	List *suspects = bifang_suspects(in), *marked = NIL;
	ListCell *lc;

	if (suspects == NIL)
		return (BifangFollowed){0};
	f = palloc(sizeof *f);
	*f = (BifangFollow){
		.in = in,
		.table = in->lake->table,
		.arena = bifang_arena(CurrentMemoryContext, "displaced rows", BIFANG_ARENA_MAX_SCAN),
		.touched = bifang_touched(in->changes),
		.spared = bifang_touched(in->spared)};
	f->deletes = bifang_delete_set_new(CurrentMemoryContext, f->table, true, NULL, &f->counters);
	f->taken = bifang_taken_new(CurrentMemoryContext, f->table, NULL, f->touched, in->snap);
	bf_map_init(&f->deleted, f->arena, 0);
	suspects = bifang_suspects_examine(f, suspects);
	if (suspects != NIL && bf_ice_is_local_copy(f->table->metadata))
		f->out.conflict = bifang_stored_conflict_of(f->table, in->changes);
	foreach (lc, suspects)
	{
		BifangSuspect *s = lfirst(lc);

		f->out.displaced = lappend(f->out.displaced, &s->is);
		if (s->is_settled)
			continue;
		if (s->has_marks)
			marked = lappend(marked, s);
		else if (s->file != NULL)
			settle_missing(f, s);
		else
			add_conflict(f, s);
	}
	while (marked != NIL)
		marked = follow_group(f, marked);
	return f->out;
}
